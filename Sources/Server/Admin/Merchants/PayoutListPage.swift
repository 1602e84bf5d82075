import Node
import Payments
import Primitives
import Records

/// `/admin/payout-list?merchant=ID&mode=live&after=po_…`: a merchant's payouts, the newest first.
struct PayoutListPage: Encodable, Sendable {
    struct Entry: Encodable, Sendable {
        let id: String
        let amount: Int64
        let currency: String
        let state: PayoutRecord.State
        /// Seconds since 1970.
        let created: Int64
        let isScheduled: Bool
        /// The first day on which it may be sent to the bank.
        let departure: String
        let accountEndsIn: String
        /// The bank's reason; left out unless it has failed.
        let failureCode: String?

        fileprivate init(_ payout: Payout) {
            let (record, terms) = (PayoutRecord(payout), payout.terms)
            (id, state) = (record.id, record.state)
            (amount, currency) = (record.amount, record.currency)
            (created, isScheduled) = (terms.created.seconds, terms.period != nil)
            departure = "\(terms.departure)"
            accountEndsIn = String(terms.destination.number.suffix(4))
            failureCode = if case .failed(let code) = payout.state { code } else { nil }
        }
    }

    let payouts: [Entry]
    /// The `after` of the next page; left out on the last.
    let next: String?

    /// A month of daily payouts.
    private static let countMax = 30

    /// Nil when the shard does not answer, or the merchant has no payout `after`.
    init?(_ node: Node, of owner: MerchantMode, after: PayoutID? = nil) async {
        guard
            let records = await node.records(
                .payout, of: owner.merchant, isLive: owner.isLive, after: after?.stem,
                count: Self.countMax + 1)
        else { return nil }
        let shown = records.prefix(Self.countMax).compactMap { Payout(record: $0) }
        payouts = shown.map { Entry($0) }
        next = records.count > Self.countMax ? shown.last?.id.description : nil
    }

    init?(_ node: Node, _ parameters: [String: String]) async {
        // A text that is no id has no payouts, as the operators have none.
        let merchant = MerchantID(parameters["merchant"] ?? "") ?? .operators
        let owner = MerchantMode(merchant: merchant, isLive: parameters["mode"] == "live")
        await self.init(node, of: owner, after: PayoutID(parameters["after"] ?? ""))
    }
}
