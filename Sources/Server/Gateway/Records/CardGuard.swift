import Cluster
import Payments
import Primitives
import Records
import StateStore

extension Replica where Machine == GatewayMachine {
    /// The refusal of a caller's command whose facts would store a card number in a record.
    ///
    /// Texts that the stored version has already do not count, or an old text would block every
    /// update. Facts that follow from a processor's answer must not be refused.
    func cardNumberRefusal(of facts: [ShardEvent]) async -> Refusal? {
        // Older nodes cannot read the refusal.
        guard host.clusterVersion.supports(.kindPolicies) else { return nil }
        for record in facts.flatMap(\.guardedRecords) {
            guard record.fieldWithCardNumber(after: nil) != nil else { continue }
            let stored = await fetch(.record(record, in: group))?.record
            let exempt = await account(record.merchant)?.exemptFields ?? []
            if let field = record.fieldWithCardNumber(after: stored, except: exempt) {
                return .object(.cardNumber(field: field))
            }
        }
        return nil
    }
}

extension ShardEvent {
    fileprivate var guardedRecords: [MerchantRecord] {
        switch self {
        // The answer to its payment will store that version of the subscription.
        case .recordChanged(.invoice(let invoice), _):
            [.invoice(invoice)] + (invoice.tentative?.later.map { [.subscription($0)] } ?? [])
        case .recordChanged(let record, _): [record]
        case .methodCreated(let method): [.method(method)]
        default: []
        }
    }
}
