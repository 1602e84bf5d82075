import Payments
import Primitives

/// An operator's booking of a break, for reconciliation: a line of `/admin/adjustments`.
public struct AdjustmentRecord: Codable, Hashable, Sendable {
    public var id: String
    /// The payments, payouts and references whose difference it explains; none where it is void.
    public var subjects: [String]
    /// In the API's units: the source has moved so much more than the ledger had.
    public var amount: Int64
    public var currency: String
    /// The part of `amount` that the gateway keeps or loses.
    public var writtenOff: Int64
    /// The id of the adjustment that it takes back.
    public var undone: String?

    init(_ adjustment: Adjustment) {
        id = adjustment.stem.text(prefix: "ad_")
        subjects = adjustment.isVoid ? [] : adjustment.subjects
        // No source has moved a fee that goes back, a reserve, or a merchant's debt.
        let isOwn = adjustment.from == .fees || adjustment.isReserve || adjustment.endsDebt
        amount = isOwn ? 0 : adjustment.amount.minorUnits
        currency = adjustment.amount.currency.code
        writtenOff = adjustment.to == .losses ? amount : 0
        undone = adjustment.undone?.text(prefix: "ad_")
    }
}
