/// The references of a host that assigns its own. The book and the journal keep those that the
/// gateway sent; answers and settlement files have these.
struct HostReferences: Sendable {
    private var byGateways: [String: String]
    private var byOwn: [String: String]

    /// Has no factor in common with 10, so that all numbers come once before one repeats.
    private static let stride: UInt64 = 61_803_398_877

    init(_ byGateways: [String: String]) {
        self.byGateways = byGateways
        byOwn = Dictionary(byGateways.map { ($1, $0) }, uniquingKeysWith: max)
    }

    /// The host's reference for the gateway's.
    func own(for reference: String) -> String? { byGateways[reference] }

    /// The gateway's reference for the host's.
    func gateways(for own: String) -> String? { byOwn[own] }

    /// The reference that `assign` gives next.
    func next(digitCount: Int) -> String {
        Self.text(UInt64(byGateways.count + 1), digitCount: digitCount)
    }

    mutating func assign(to reference: String, digitCount: Int) -> String {
        let own = next(digitCount: digitCount)
        (byGateways[reference], byOwn[own]) = (own, reference)
        return own
    }

    /// Digits that do not show the order of their numbers.
    static func text(_ number: UInt64, digitCount: Int) -> String {
        let scattered = String(1_000_000_000_000 + (number &* stride) % 1_000_000_000_000)
        return String(repeating: "7", count: max(0, digitCount - 12))
            + scattered.suffix(min(digitCount, 12))
    }
}
