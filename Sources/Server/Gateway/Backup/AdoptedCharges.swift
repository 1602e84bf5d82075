import Cluster
package import Payments
import Primitives

/// The adopted sales whose records name no payment, as those of ISO 8583 hosts. An invoice may
/// claim one. Each is in two linked lists of `BackupRow.adopted` rows, oldest first. Loop only.
package struct AdoptedCharges {
    package enum List {
        case all(MerchantMode)
        case alike(Money, lastFour: String, MerchantMode)

        fileprivate var name: String {
            switch self {
            case .all(let owner): owner.listText
            case .alike(let amount, let digits, let owner):
                AdoptedRequests.likeness(of: amount, digits, owner)
            }
        }
    }

    let shard: ShardGateway

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// The facts that list the new charges of an adoption's entry. Adoptions do not overlap.
    package func listing(_ facts: [ShardEvent]) async -> [ShardEvent] {
        var (ends, listed) = ([String: PaymentID](), [ShardEvent]())
        for case .payment(_, _, let events) in facts {
            guard case .created(let new)? = events.first, new.terms.capture == .automatic,
                let digits = new.method?.instrument.lastFour, !Self.namesPayment(events)
            else { continue }
            let owner = MerchantMode(merchant: new.merchant, isLive: new.isLive)
            for list in [List.all(owner), .alike(new.terms.amount, lastFour: digits, owner)] {
                let name = list.name
                var last = ends.updateValue(new.id, forKey: name)
                if last == nil { last = await find("last \(name)") }
                listed.append(fact(last.map { "after \($0) \(name)" } ?? "first \(name)", new.id))
                listed.append(fact("last \(name)", new.id))
            }
        }
        return listed
    }

    private static func namesPayment(_ events: [PaymentEvent]) -> Bool {
        for case .attemptStarted(let start) in events {
            if case .payment? = start.arrangement?.naming { return true }
        }
        return false
    }

    /// The first of a list for nil.
    package func charge(after id: PaymentID?, in list: List) async -> PaymentID? {
        await find(id.map { "after \($0) \(list.name)" } ?? "first \(list.name)")
    }

    /// The fact that drops the charges before this one from a list.
    package func beginning(_ list: List, at id: PaymentID) -> ShardEvent {
        fact("first \(list.name)", id)
    }

    package func claims(_ id: PaymentID, for card: PaymentMethodID) -> [ShardEvent] {
        [fact("claim \(id)", id), fact("claim \(id) \(card)", id)]
    }

    /// - Parameter card: nil for any.
    package func isClaimed(_ id: PaymentID, for card: PaymentMethodID? = nil) async -> Bool {
        await find("claim \(id)" + (card.map { " \($0)" } ?? "")) != nil
    }

    private func find(_ key: String) async -> PaymentID? {
        await AdoptedRequests(shard: shard).find(AdoptedRequests.digest(key))
    }

    private func fact(_ key: String, _ id: PaymentID) -> ShardEvent {
        .backup(.adopted(request: AdoptedRequests.digest(key), id))
    }
}
