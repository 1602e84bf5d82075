public import Payments
import Primitives

/// A host's charge of any amount that a restore has lost, and whose line awaits a merchant.
public struct NamelessCharge: Sendable {
    private let currency: Currency
    private let digits: Int64

    /// - Parameter digits: the card's last four, or zero.
    public init(in currency: Currency, ofCardEndingIn digits: Int64) {
        (self.currency, self.digits) = (currency, digits)
    }

    /// - Parameters:
    ///   - isCut: whether the list may lack open breaks.
    ///   - hasMode: false for a link of the other mode.
    public func mayBe(among breaks: [ClearingBreak], isCut: Bool, hasMode: (String) -> Bool) -> Bool
    {
        isCut || breaks.contains { mayBe($0) && hasMode($0.source) }
    }

    private func mayBe(_ found: ClearingBreak) -> Bool {
        guard let lost = found.line, case .host(let line) = lost, found.resolution == nil,
            PaymentID(found.subject) == nil, !lost.isRefund, lost.mayBeOfCard(endingIn: digits)
        else { return false }
        return Currency(code: line.currency) ?? currency == currency
    }
}
