/// The facts of an attempt that need no profile: its countries, and how its form was filled. Nil
/// is not known.
public struct Signals: Hashable, Sendable {
    /// Of the issuer.
    public var card: Place?
    /// Of the payer's IP address.
    public var address: Place?
    public var billing: Place?
    public var shipping: Place?
    public var pastedCount: UInt8?
    public var filledCount: UInt8?
    /// `RecentTraces.count`.
    public var repeatCount: UInt8?

    public init() {}

    func write(to features: inout FeatureVector) {
        // Without card ranges the billing address stands for the card's home.
        let home = card ?? billing
        features[.cardPlace] = home.map { Int64($0.number) }
        features[.addressPlace] = address.map { Int64($0.number) }
        features[.addressAbroad] = Self.distance(address, home)
        features[.billingAbroad] = Self.distance(billing, card)
        features[.shippingAbroad] = Self.distance(shipping, home)
        features[.fieldsPasted] = pastedCount.map { Int64($0) }
        features[.fieldsFilled] = filledCount.map { Int64($0) }
        features[.traceRepeats] = repeatCount.map { Int64($0) }
    }

    /// 0 within a country, 1 within a region, and 2 beyond it.
    private static func distance(_ one: Place?, _ other: Place?) -> Int64? {
        guard let one, let other else { return nil }
        return one == other ? 0 : one.number / 100 == other.number / 100 ? 1 : 2
    }
}
