import Cluster
import Gateway
import Payments
import Primitives
import Records

/// The changes of coupons and promotion codes in one entry.
///
/// A session counts its redemption before its card is tried, so that no more payers are charged
/// the lower amount than the coupon allows.
struct Redemptions {
    private let shard: ShardGateway
    /// The next versions.
    private(set) var rows: [MerchantRecord] = []

    /// Covers a challenge at the payer's bank. A longer one prolongs it.
    static let holdMilliseconds: Int64 = 15 * 60_000

    init(_ shard: ShardGateway) { self.shard = shard }

    static func lanes(of coupon: Coupon?, _ code: PromotionCodeID?) -> [Lane] {
        [coupon.map { RecordID(.coupon, $0.stem) }, code.map { RecordID(.promotionCode, $0.stem) }]
            .compactMap { $0.map(Lane.record) }
    }

    var facts: [ShardEvent] { rows.map { .recordChanged($0, told: nil) } }

    mutating func giveBack(of session: CheckoutSession) async {
        guard let order = session.terms.quoted, order.agreement?.heldUntil != nil else {
            return
        }
        await count(-1, of: order.quote)
    }

    mutating func take(_ quote: SubscriptionQuote) async { await count(1, of: quote) }

    private mutating func count(_ change: Int64, of quote: SubscriptionQuote) async {
        // A coupon of another `created` has only reused the id.
        if let known = quote.coupon, var coupon = await next(known.stem, \Coupon.version),
            coupon.created == known.created
        {
            coupon.redemptionCount = max(0, coupon.redemptionCount + change)
            put(.coupon(coupon))
        }
        if let id = quote.promotionCode, var code = await next(id.stem, \PromotionCode.version) {
            code.redemptionCount = max(0, code.redemptionCount + change)
            put(.promotionCode(code))
        }
    }

    /// The version that this entry stores.
    private func next<Record: StoredRecord>(
        _ stem: IdentifierStem, _ version: WritableKeyPath<Record, UInt64>
    ) async -> Record? {
        if let changed = rows.first(where: { $0.stem == stem }) { return Record(record: changed) }
        var stored: Record? = await shard.replica.stored(stem)
        stored?[keyPath: version] += 1
        return stored
    }

    private mutating func put(_ record: MerchantRecord) {
        rows = rows.filter { $0.stem != record.stem } + [record]
    }
}
