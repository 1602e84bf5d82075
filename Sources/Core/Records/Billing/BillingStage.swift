/// The facts of a subscription or an invoice that change in the lake's rows.
///
/// Records keep no history, so a row that is taken back is made again from its stage and from the
/// record's fixed facts. The stage is also the row's version, and only rises.
package struct BillingStage: Hashable, Sendable {
    package let version: UInt64

    /// The place of a status is stored: add new ones at the end, up to eight.
    private static let subscriptionStatuses = [
        "incomplete", "incomplete_expired", "trialing", "active", "past_due", "unpaid", "paused",
        "canceled",
    ]
    /// In the order in which they can follow each other. A stage is never 0.
    private static let invoiceStatuses = ["draft", "open", "uncollectible", "paid", "void"]

    package init(version: UInt64) { self.version = version }

    /// Nil for another record, and for one that its merchant does not know or that is a draft.
    package init?(_ record: MerchantRecord) {
        let (count, place): (UInt64, Int?)
        switch record {
        case .subscription(let one) where one.visibility == .announced:
            (count, place) = (
                one.version, Self.subscriptionStatuses.firstIndex(of: one.status.name)
            )
        case .invoice(let one)
        where one.finalization != nil && one.tentative == nil && one.status != .deleted:
            count = UInt64(clamping: one.failureCount)
            place = Self.invoiceStatuses.firstIndex(of: one.status.name)
        default: return nil
        }
        version = count &* 8 &+ UInt64(place ?? 0)
    }

    package var subscriptionStatus: String { Self.subscriptionStatuses[Int(version % 8)] }
    package var invoiceStatus: String { Self.invoiceStatuses[min(Int(version % 8), 4)] }
    package var failureCount: Int64 { Int64(version / 8) }
}
