package import Payments

/// Payments, and the fraudulent ones among them.
package struct FraudTally: Hashable, Sendable {
    package private(set) var count = 0
    package private(set) var value: Int128 = 0
    package private(set) var fraudCount = 0
    package private(set) var fraudValue: Int128 = 0

    mutating func add(_ amount: Int128, isFraud: Bool) {
        (count, value) = (count + 1, value + amount)
        if isFraud { (fraudCount, fraudValue) = (fraudCount + 1, fraudValue + amount) }
    }

    /// By value, in thousandths of a per cent. Rounded up, so that no limit is met by rounding.
    package var rate: Int128? { value > 0 ? (fraudValue * 100_000 + value - 1) / value : nil }
}

/// The figures of the EBA's guidelines on fraud reporting (EBA/GL/2018/05, Annex 2) that fall to a
/// payee's provider: direct debits, and acquired card payments.
package enum FraudFigures {
    /// The raw value is the item's number and its text.
    private enum Item: String, CaseIterable {
        case debits = "2|Direct debits"
        case electronicMandate = "2.1|with an electronic mandate"
        case otherMandate = "2.2|with another form of consent"
        case cards = "4|Card payments acquired"
        case mailOrder = "4.1|initiated non-electronically"
        case electronic = "4.2|initiated electronically"
        case remote = "4.2.1|by a remote channel"
        case debit = "4.2.1.1.1|cards with a debit function"
        case credit = "4.2.1.1.2|cards with a credit or delayed debit function"
        case unknownFunding = "4.2.1.1.x|cards of unknown function"
        case strong = "4.2.1.2|with strong customer authentication"
        case notStrong = "4.2.1.3|without strong customer authentication"
        case lowValue = "4.2.1.3.4|low value"
        case recurring = "4.2.1.3.5|recurring transaction"
        case riskAnalysis = "4.2.1.3.6|transaction risk analysis"
        case merchantInitiated = "4.2.1.3.7|merchant-initiated"
        case otherReason = "4.2.1.3.8|other reasons"
    }

    private enum Area: String, CaseIterable { case domestic, eea, outside, unknown }

    /// - Parameter home: the provider's country.
    package static func sheet(of ledger: FilingLedger, home: Country, _ rates: FilingRates) throws
        -> FilingSheet
    {
        var sheet = FilingSheet(
            columns: ["item", "text", "area", "volume", "value", "fraud_volume", "fraud_value"],
            currency: rates.currency)
        var tallies: [Area: [Item: FraudTally]] = [:]
        var losses: [Item: (provider: Int128, payee: Int128)] = [:]
        for merchant in try ledger.merchants(in: Union.eea.contains) {
            try ledger.classify(merchant, into: &sheet.summary.tie) { line in
                let items = items(of: line)
                if line.kind == .dispute, line.isFraud, let table = items.first {
                    losses[table, default: (0, 0)].provider += try rates.value(
                        line.ownLoss, in: line)
                    losses[table, default: (0, 0)].payee -= try rates.value(of: line)
                }
                guard line.kind == .payment, !items.isEmpty else { return .init(unreported: line) }
                let (area, value) = (area(of: line.payer, home), try rates.value(of: line))
                for item in items {
                    tallies[area, default: [:]][item, default: FraudTally()]
                        .add(value, isFraud: line.isFraud)
                }
                return .reported
            }
        }
        for item in Item.allCases {
            for area in Area.allCases where area != .unknown || tallies[area] != nil {
                let tally = tallies[area]?[item] ?? FraudTally()
                sheet.rows.append(
                    cells("\(item.rawValue)|\(area)|\(tally.count)")
                        + [
                            .amount(tally.value), .text("\(tally.fraudCount)"),
                            .amount(tally.fraudValue),
                        ])
            }
        }
        for table in [Item.debits, .cards] {
            let (provider, payee) = losses[table] ?? (0, 0)
            for (bearer, loss) in [("provider", provider), ("payee", payee)] {
                sheet.rows.append(
                    cells("\(table.rawValue.prefix(1)).\(bearer)|losses of the \(bearer)|all|||")
                        + [.amount(loss)])
            }
        }
        sheet.summary.warn(
            ofUnknownPayers: tallies[.unknown]?[.cards]?.count ?? 0, "are in the area unknown")
        return sheet
    }

    /// The payments of the fraud rate that permits the exemption by risk analysis: remote card
    /// payments that a payer in the area has initiated.
    package static func rate(of ledger: FilingLedger, in area: Set<Country>, _ rates: FilingRates)
        throws -> (tally: FraudTally, summary: FilingSummary)
    {
        var (tally, summary) = (FraudTally(), FilingSummary())
        for merchant in try ledger.merchants(in: area.contains) {
            try ledger.classify(merchant, into: &summary.tie) { line in
                guard line.kind == .payment, line.isByCard, !line.isOffline,
                    line.exemption != .merchantInitiated
                else { return .init(unreported: line) }
                guard line.payer.map(area.contains) ?? true else { return .payerOutside }
                tally.add(try rates.value(of: line), isFraud: line.isFraud)
                return .reported
            }
        }
        return (tally, summary)
    }

    private static func area(of payer: Country?, _ home: Country) -> Area {
        guard let payer else { return .unknown }
        return payer == home ? .domestic : Union.eea.contains(payer) ? .eea : .outside
    }

    /// From its table's total down; none for credit transfers, which the payer's bank reports.
    private static func items(of line: FilingLine) -> [Item] {
        if line.method == .sepaDebit {
            return [.debits, line.isOffline ? .otherMandate : .electronicMandate]
        }
        guard line.isByCard else { return [] }
        if line.isOffline { return [.cards, .mailOrder] }
        let function: Item =
            switch line.funding {
            case .debit, .prepaid: .debit
            case .credit: .credit
            case .unknown: .unknownFunding
            }
        if line.isAuthenticated { return [.cards, .electronic, .remote, function, .strong] }
        let reason: Item =
            switch line.exemption {
            case .lowValue: .lowValue
            case .mandate: .recurring
            case .riskAnalysis: .riskAnalysis
            case .merchantInitiated: .merchantInitiated
            case .oneLegOut, .mailOrder, nil: .otherReason
            }
        return [.cards, .electronic, .remote, function, .notStrong, reason]
    }

    private static func cells(_ texts: String) -> [FilingSheet.Cell] {
        texts.split(separator: "|", omittingEmptySubsequences: false).map { .text(String($0)) }
    }
}
