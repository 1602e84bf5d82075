import Gateway
import Payments
import Primitives
import Records

/// The payments that began in one entry with a carried record, such as a device's sale, in a part
/// of the later log that is not replayed. The record names their ids, so adoption keeps those.
struct NamedPayments {
    /// Without personal data, which the later log may erase.
    private(set) var creations: [PaymentID: PaymentCreated] = [:]
    /// By link and reference. Each attempt is adopted as a payment, and the last one gets the id.
    fileprivate var payments: [String: PaymentID] = [:]
    /// Approved, or sent to a processor, whose books may have them only days later.
    private(set) var possiblyCharged: Set<PaymentID> = []
    private var lastAttempts: [PaymentID: String] = [:]

    /// Takes the events of one entry.
    mutating func note(_ events: [ShardEvent], in shard: ShardGateway) {
        let isNamed = events.contains {
            if case .recordChanged(let record, _) = $0 { record.outlivesRestore } else { false }
        }
        for case .payment(let scope, _, let facts) in events
        where shard.serves(scope.merchant.stem.slot) {
            if isNamed, case .created(let old)? = facts.first {
                let terms = PaymentTerms(
                    amount: old.terms.amount, capture: .automatic, description: nil,
                    receiptEmail: nil, statementDescriptor: nil, statementDescriptorSuffix: nil,
                    metadata: [MetadataEntry(key: "sunny_lost", value: "true")])
                creations[old.id] = PaymentCreated(
                    id: old.id, merchant: old.merchant, isLive: old.isLive, at: old.at,
                    terms: terms, clientSecret: old.clientSecret, method: nil)
            }
            for case .attemptStarted(let start) in facts where creations[scope.payment] != nil {
                let key = "\(start.trace.link) \(start.trace.reference)"
                if let earlier = lastAttempts.updateValue(key, forKey: scope.payment) {
                    payments[earlier] = nil
                }
                payments[key] = scope.payment
                if start.arrangement != nil { possiblyCharged.insert(scope.payment) }
            }
            for case .approved in facts where creations[scope.payment] != nil {
                possiblyCharged.insert(scope.payment)
            }
        }
    }
}

extension Adopter {
    /// The same creation under the id that a carried record names. Each id is given out once.
    func keepingID(_ new: PaymentCreated, of reference: String, at link: String) async
        -> PaymentCreated
    {
        guard let id = named?.payments.removeValue(forKey: "\(link) \(reference)"),
            named?.creations[id]?.merchant == new.merchant, await replica.payment(id) == nil
        else { return new }
        return PaymentCreated(
            id: id, merchant: new.merchant, isLive: new.isLive, at: new.at, terms: new.terms,
            clientSecret: new.clientSecret, method: new.method)
    }
}
