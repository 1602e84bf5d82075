import Node
import Packs
import Payments
import Primitives
import Vault

/// Exchange rates that move while a shop lives, and the checks of its converted payments.
enum MovingRates {
    /// The prices of a euro, in tenths of the invented ones.
    private static let levels: [Int64] = [10, 13, 8, 11]
    /// The largest factor between such a price and the invented one.
    static let swingMax = 1.3

    /// Installs other rates at every third step.
    static func move(at step: Int, _ desk: SimulatedOperator) {
        guard step.isMultiple(of: 3) else { return }
        desk.begin { try await install(ofStep: step, at: $0) }
    }

    static func install(ofStep step: Int, at node: isolated Node) async throws {
        let (level, today) = (levels[step / 3 % levels.count], CivilDay(node.now))
        let rates = InventedRates.table.rates.compactMap {
            EuroRate($0.currency, millionths: $0.millionths * level / 10, on: today)
        }
        let pack = try PackFile(
            .rates, date: today, entryCount: rates.count, content: RateTable(rates).encoded,
            sha256: sha256Digest)
        let id = pack.head.id(sha256: sha256Digest)
        let staged = ShelvedPack(pack.head, id: id, signer: "operator", at: node.now)
        _ = try await PackStore(node).packShelf(.rates, after: .stage(staged))
        try await PackStore(node).storePiece(pack.pieces[0], at: 0, of: .rates)
        try await PackStore(node).installPack(id, of: .rates)
    }

    /// For a payment from before its merchant settled in euros. It keeps its currency, and its
    /// later fees are converted into that.
    static func feeFault(ofEarlier payment: Payment) -> String? {
        guard let perCent = minorUnitsPerCent(of: payment.terms.amount.currency) else { return nil }
        let fees = [MoneyChecks.fees.fixedMinorUnits, MoneyChecks.fees.disputeMinorUnits, 0]
        let factors = [1] + levels.map { perCent * Double($0) / 10 }
        let due = fees.flatMap { fee in factors.map { Double(fee) * $0 } }
        return BalanceTransaction.Source.payment(payment).transactions.first { one in
            // Another workload's small capture pays no more than it brings.
            let most =
                one.entry.cause.dispute == nil ? Double(abs(one.entry.merchantGross)) : .infinity
            return !due.contains { abs(min($0, most) - Double(abs(one.entry.fee))) < 0.501 }
        }.map { "P6 \($0.id) has a fee of \($0.entry.fee), at none of the rates" }
    }

    static func minorUnitsPerCent(of currency: Currency) -> Double? {
        let minorUnits = [1.0, 10, 100, 1000][currency.apiExponent]
        return InventedRates.table[currency].map { Double($0.millionths) / 1e6 * minorUnits / 100 }
    }

    /// Reckons in floating point, without the ledger's code.
    static func fault(of payment: Payment) -> String? {
        let all = BalanceTransaction.Source.payment(payment).transactions
        guard
            all.isEmpty || payment.isPaidToMerchant || payment.settlementCurrency == RateTable.euro
        else { return "P6 \(payment.id) is not settled in euros" }
        guard payment.conversion != nil, !all.isEmpty,
            let perCent = minorUnitsPerCent(of: payment.terms.amount.currency)
        else { return nil }
        for one in all {
            let cents = Double(one.entry.merchantGross)
            let usual = Double(one.presentedAmount?.minorUnits ?? 0) / perCent
            guard levels.contains(where: { abs(usual * 10 / Double($0) - cents) < 0.501 }) else {
                return "P6 \(one.id) has \(cents) cents, at none of the rates"
            }
            let fixed = one.entry.fee - one.conversionFee
            let fees = MoneyChecks.fees
            let charge = min(fees.fixedMinorUnits, abs(one.entry.merchantGross))
            guard
                [0, one.entry.cause.dispute == nil ? charge : fees.disputeMinorUnits].contains(
                    abs(fixed))
            else { return "P6 \(one.id) has a fixed fee of \(fixed) of its \(cents) cents" }
            let fee = one.words.type == "charge" ? cents / 100 : 0
            guard abs(Double(one.conversionFee) - fee) < 0.501 else {
                return "P6 \(one.id) has a conversion fee of \(one.conversionFee), not \(fee)"
            }
        }
        let pending = payment.settlementLedger.filter(\.isPosted)
            .reduce(0) { $0 - $1.sum(of: .merchantPending) }
        let unsettled = all.filter { $0.availableSince == nil }.reduce(0) {
            $0 + $1.entry.merchantNet
        }
        return pending == unsettled ? nil : "P6 \(payment.id) leaves \(pending - unsettled) pending"
    }
}
