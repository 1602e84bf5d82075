public import Payments
import Primitives

extension PayoutPlan: StoredRecord {
    public static var kind: RecordKind { .plan }

    public init?(record: MerchantRecord) {
        guard case .money(.plan(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "payout schedule and bank accounts" }
    public var texts: FreeTexts {
        FreeTexts().with("account_holder_name", accounts.map { $0.holder })
    }
}
