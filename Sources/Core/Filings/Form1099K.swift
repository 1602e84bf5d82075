package import Payments
import Primitives

/// The boxes of one Form 1099-K: gross amounts, without deducting refunds or fees.
package struct Form1099K {
    private var count = 0
    private var months = [Int128](repeating: 0, count: 12)
    private var gross: Int128 { months.reduce(0, +) }

    package static let dollar = Currency(number: 840)!

    private static let columns =
        ["account", "name", "tin", "line1", "line2", "city", "state", "zip", "transactions"]
        + ["1a_gross", "1b_card_not_present", "2_category", "3_count"]
        + zip(
            "abcdefghijkl", "jan feb mar apr may jun jul aug sep oct nov dec".split(separator: " ")
        )
        .map { "5\($0)_\($1)" }

    /// A form for the card payments of each merchant in the United States, and another for its
    /// other payments if those of its taxpayer exceed both thresholds.
    package static func sheet(
        of ledger: FilingLedger, threshold: (dollars: Int64, count: Int64), _ rates: FilingRates
    ) throws -> FilingSheet {
        var sheet = FilingSheet(columns: columns, currency: dollar)
        var withoutTIN: [FilingMerchant] = []
        let taxpayers = Dictionary(grouping: try ledger.merchants { $0.code == "US" }) {
            $0.profile.taxID.isEmpty ? "\($0.id)" : $0.profile.taxID
        }
        for (_, merchants) in taxpayers.sorted(by: { $0.key < $1.key }) {
            // Few taxpayers exceed the threshold, and only those are read a second time.
            var tie = sheet.summary.tie
            var forms = try merchants.map { try fill($0, ledger, rates, &tie, .belowThreshold) }
            let isOver =
                forms.reduce(0) { $0 + $1.network.count } > threshold.count
                && forms.reduce(0) { $0 + $1.network.gross } > Int128(threshold.dollars) * 100
            if isOver {
                tie = sheet.summary.tie
                forms = try merchants.map { try fill($0, ledger, rates, &tie, .reported) }
            }
            sheet.summary.tie = tie
            for (merchant, form) in zip(merchants, forms) {
                let rows = [
                    form.cards.row(of: merchant, isByCard: true),
                    isOver ? form.network.row(of: merchant, isByCard: false) : nil,
                ].compactMap { $0 }
                sheet.rows += rows
                let tin = merchant.profile.taxID
                if !rows.isEmpty, tin.count != 9 || !tin.allSatisfy(\.isNumber) {
                    withoutTIN.append(merchant)
                }
            }
        }
        if !withoutTIN.isEmpty {
            sheet.summary.warnings.append(
                "payees have no TIN of nine digits: \(FilingLedger.list(withoutTIN))")
        }
        return sheet
    }

    private static func fill(
        _ merchant: FilingMerchant, _ ledger: FilingLedger, _ rates: FilingRates,
        _ tie: inout LedgerTie, _ networkClass: LedgerTie.Class
    ) throws -> (cards: Self, network: Self) {
        var forms = [Self(), Self()]
        try ledger.classify(merchant, into: &tie) { line in
            guard line.kind == .payment else { return .init(unreported: line) }
            let place = line.isByCard ? 0 : 1
            forms[place].count += 1
            forms[place].months[CivilTime(line.at).month - 1] += try rates.value(of: line)
            return line.isByCard ? .reported : networkClass
        }
        return (forms[0], forms[1])
    }

    private func row(of merchant: FilingMerchant, isByCard: Bool) -> [FilingSheet.Cell]? {
        guard count > 0 else { return nil }
        let profile = merchant.profile
        let payee = [
            "\(merchant.id)", merchant.name, profile.taxID, profile.line1, profile.line2,
            profile.city, profile.state, profile.postalCode,
            isByCard ? "payment_card" : "third_party_network",
        ]
        let boxes: [FilingSheet.Cell] = [
            .amount(gross), isByCard ? .amount(gross) : .text(""), .text(merchant.category ?? ""),
            .text("\(count)"),
        ]
        return payee.map { .text($0) } + boxes + months.map { .amount($0) }
    }
}
