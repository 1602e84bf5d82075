/// Finds a recording of a hand that a script plays for one card after another.
public struct RecentTraces: Sendable {
    private struct Key: Hashable {
        let merchant: UInt64
        let trace: UInt32
    }

    private var newer: [Key: (card: UInt64, count: UInt8)] = [:]
    private var older: [Key: (card: UInt64, count: UInt8)] = [:]

    /// Of each generation: half a MiB.
    private static let countMax = 10_000

    public init() {}

    /// How often the trace has come back at this merchant with another card, this time included.
    /// A payer who sends one form again repeats nothing.
    public mutating func count(_ trace: UInt32, card: UInt64, merchant: UInt64) -> UInt8 {
        let key = Key(merchant: merchant, trace: trace)
        let last = newer[key] ?? older[key] ?? (card, 0)
        let count = UInt8(clamping: Int(last.count) + (last.card == card ? 0 : 1))
        if newer.count >= Self.countMax { (older, newer) = (newer, [:]) }
        newer[key] = (card, count)
        return count
    }
}
