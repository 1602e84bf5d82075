/// The unit of the amounts that a model has learned from. Amounts are compared within one unit
/// only: 4,000 cents and 4,000 paise have nothing in common.
public struct AmountUnit: Hashable, Sendable {
    /// The number of ISO 4217; 0 for `cents`.
    public let currency: UInt32

    /// The minor unit of the dollar, and those that are worth from half to twice as much. Also the
    /// unit of models that name none.
    public static let cents = AmountUnit(currency: 0)

    /// - Parameter currency: the number of ISO 4217, or 0 where it is not known.
    public init(currency: UInt32) {
        switch currency {
        // USD, EUR, GBP, CHF, CAD, AUD, NZD, SGD.
        case 840, 978, 826, 756, 124, 36, 554, 702: self.currency = 0
        default: self.currency = currency
        }
    }
}
