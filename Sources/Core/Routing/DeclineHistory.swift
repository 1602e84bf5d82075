public import Payments
public import Primitives

/// The declines of each card since its last approval, for the schemes' limits on retries.
public struct DeclineHistory: Sendable {
    /// A fingerprint is of one number at one account.
    private var young: [String: [PastDecline]] = [:]
    private var old: [String: [PastDecline]] = [:]

    /// Of one generation: when it is full, the older one is evicted. About 2 MiB, and 12 MiB if
    /// every card is at its limit.
    private static let cardCountMax = 10_000

    public init() {}

    public mutating func approved(_ card: CardFacts) {
        if !young.isEmpty { young[card.fingerprint] = nil }
        if !old.isEmpty { old[card.fingerprint] = nil }
    }

    public mutating func declined(_ card: CardFacts, _ decline: PastDecline) {
        let key = card.fingerprint
        var declines = young.removeValue(forKey: key) ?? old.removeValue(forKey: key) ?? []
        if declines.count > RetryPolicy.mastercardMonthCountMax {
            // The issuer's "never" outlasts other declines.
            declines.remove(at: declines.firstIndex { $0.category != .never } ?? 0)
        }
        declines.append(decline)
        if young.count >= Self.cardCountMax { (old, young) = (young, [:]) }
        young[key] = declines
    }

    public func allowsAttempt(_ card: CardFacts, amount: Int64, at now: Timestamp) -> Bool {
        let declines = young[card.fingerprint] ?? old[card.fingerprint] ?? []
        return RetryPolicy.allowsAttempt(card.brand, amount: amount, after: declines, at: now)
    }
}
