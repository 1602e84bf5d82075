import Payments
import Primitives

/// The merchants that are paid to one account: CESOP rejects a message that has a payee twice.
struct CESOPPayee {
    private(set) var merchants: [FilingMerchant]
    let account: String?
    /// That of the IBAN, or else the merchant's (Directive 2006/112/EC, Article 243c).
    let country: Country
    /// Cross-border payments, counted only until they exceed the threshold.
    private var count = 0
    private var hasRefunds = false
    private(set) var isReported = false

    var key: String { merchants.map { "\($0.id)" }.joined(separator: " ") }

    /// Those with transactions in the period, in the order of their merchants.
    static func all(of merchants: [FilingMerchant], in ledger: FilingLedger, threshold: Int64)
        throws -> [CESOPPayee]
    {
        var (payees, places, byTaxpayer) = ([CESOPPayee](), [String: Int](), [String: Int]())
        func taxpayer(_ one: FilingMerchant) -> String {
            one.profile.taxID.isEmpty ? "\(one.id)" : one.profile[.country] + one.profile.taxID
        }
        for merchant in merchants {
            guard let found = try survey(merchant, ledger, threshold) else { continue }
            byTaxpayer[taxpayer(merchant), default: 0] += found.count
            let identifier = "\(found.country) \(found.account ?? found.key)"
            if let place = places[identifier] {
                payees[place].merchants.append(merchant)
                payees[place].count += found.count
                if found.hasRefunds { payees[place].hasRefunds = true }
            } else {
                places[identifier] = payees.count
                payees.append(found)
            }
        }
        // A payee's accounts count together (Article 243b(2)).
        for (place, payee) in payees.enumerated() where payee.count > 0 || payee.hasRefunds {
            let counts = payee.merchants.compactMap { byTaxpayer[taxpayer($0)] } + [payee.count]
            payees[place].isReported = counts.contains { $0 > threshold }
        }
        return payees
    }

    private static func survey(_ merchant: FilingMerchant, _ ledger: FilingLedger, _ limit: Int64)
        throws -> CESOPPayee?
    {
        var found: CESOPPayee?
        try ledger.read(merchant) { portion in
            let bank = portion.account.flatMap { Country(code: String($0.prefix(2))) }
            guard !portion.lines.isEmpty, let country = bank ?? merchant.profile.country else {
                return true
            }
            var payee =
                found
                ?? CESOPPayee(merchants: [merchant], account: portion.account, country: country)
            for line in portion.lines where payee.classify(line) == .belowThreshold {
                if line.kind == .payment { payee.count += 1 } else { payee.hasRefunds = true }
            }
            found = payee
            return payee.count <= limit
        }
        return found
    }

    private func classify(_ line: FilingLine) -> LedgerTie.Class {
        guard line.kind == .payment || line.kind == .refund else { return .init(unreported: line) }
        guard let payer = line.payer else { return .payerUnknown }
        guard Union.eu.contains(payer) else { return .payerOutside }
        return payer == country ? .domestic : isReported ? .reported : .belowThreshold
    }

    /// Passes the XML of each reported transaction.
    func read(_ ledger: FilingLedger, into tie: inout LedgerTie, _ body: (String) throws -> Void)
        throws
    {
        for merchant in merchants {
            try ledger.classify(merchant, into: &tie) { line in
                let kind = classify(line)
                if kind == .reported { try body(CESOPText.transaction(line)) }
                return kind
            }
        }
    }
}
