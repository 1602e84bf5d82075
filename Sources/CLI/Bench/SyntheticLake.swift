import Lake
import Primitives

/// Rows of invented payments: 9 in 10 are approved, 1 in 40 of those is refunded, and 1 in 200 has
/// a dispute and a fraud warning.
struct SyntheticLake {
    let accounts: [String]
    let isLive: Bool
    let payerCount: Int
    var random = SeededRandom(seed: 1)
    var rows = LakeTable.allCases.map(LakeRows.init)

    mutating func take() -> [LakeRows] {
        defer { rows = LakeTable.allCases.map(LakeRows.init) }
        return rows
    }

    mutating func pay(at time: Timestamp) throws(LakeError) {
        let stem = String(random.next(), radix: 36) + String(random.next() >> 8, radix: 36)
        let common: [LakeValue] = [
            .number(1), .number(1), one(of: accounts), .flag(isLive), .time(time),
            one(of: ["usd", "usd", "usd", "eur"]), .text("card"),
            one(of: ["visa", "visa", "mastercard", "amex"]),
            one(of: ["US", "US", "US", "GB", "DE", "FR", "BR", "IN", "JP", "NG"]),
            one(of: ["first", "second"]),
        ]
        func add(_ table: LakeTable, _ prefix: String, _ own: LakeValue...) throws(LakeError) {
            for index in rows.indices where rows[index].table == table {
                try rows[index].append([.text(prefix + stem)] + common + own)
            }
        }
        let (cents, isPaid) = (100 + number(below: 20_000), random.chance(9, in: 10))
        let (amount, charge) = (LakeValue.number(cents), LakeValue.text("ch_" + stem))
        let payer = number(below: payerCount) &* 0x1E37_79B9_7F4A_7C15
        try add(
            .charges, "ch_", amount, isPaid ? amount : .number(0),
            .text(isPaid ? "succeeded" : "failed"), isPaid ? .null : .text("card_declined"),
            .text(isPaid ? "authorized" : "issuer_declined"), .number(number(below: 65)),
            one(of: ["credit", "debit"]), .flag(false), .number(payer), .text("pi_" + stem))
        guard isPaid else { return }
        let fee = 30 + cents * 29 / 1000
        try add(
            .balanceTransactions, "txn_", charge, .text("charge"), .text("charge"), amount,
            .number(fee), .number(cents - fee))
        if random.chance(1, in: 40) {
            try add(.refunds, "re_", charge, amount, .text("succeeded"), .null)
        } else if random.chance(1, in: 200) {
            try add(.disputes, "dp_", charge, amount, .text("lost"), .text("fraudulent"))
            try add(.earlyFraudWarnings, "issfr_", charge, amount)
        }
    }

    private mutating func number(below end: Int) -> Int64 { Int64(random.next() % UInt64(end)) }

    private mutating func one(of texts: [String]) -> LakeValue {
        .text(texts[Int(number(below: texts.count))])
    }
}
