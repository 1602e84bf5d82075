package import Clearing
package import Cluster
import Connectors
package import Payments
package import Primitives
package import StateStore

// An attempt has up to three lines in the index of attempts:
//
//   by                     written with            finds
//   ---------------------  ----------------------  ----------------------------------------------
//   our reference          every attempt           whatever repeats DE 37 of the request
//   the host's reference   its approval            the host's files
//   terminal and STAN      an assigned terminal    a sale or a late answer whose approval is lost
//
// The last two names return in time: their lines have the newest attempt. One that was adopted from
// a merchant's own account stands under that account, so a forged reference displaces no other.

extension AggregateKey {
    package static func attempt(
        _ trace: AcquirerTrace, _ way: Arrangement?, of merchant: MerchantID, in group: GroupID
    ) -> AggregateKey {
        let source = BookSource(
            link: trace.link, merchant: way?.isIndexedByAccount == true ? merchant : nil)
        return attempt(link: source.description, reference: trace.reference, in: group)
    }

    package static func attempt(link: String, hostReference: String, in group: GroupID)
        -> AggregateKey
    {
        AggregateKey(
            group: group, kind: .attempt, id: "~\(hostReference.withoutLeadingZeros):\(link)")
    }

    package static func attempt(link: String, message: MessageName, in group: GroupID)
        -> AggregateKey
    {
        AggregateKey(group: group, kind: .attempt, id: "~\(message.key)@\(link)")
    }
}

extension GatewayMachine {
    /// Adds the names that an acquirer has assigned to the index. They are in no merchant's list.
    static func index(
        _ event: PaymentEvent, of payment: Payment, _ group: GroupID,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        func set(_ key: AggregateKey, _ number: Int) {
            let place = PaymentIndexEntry(
                payment: payment.id, number: number,
                created: payment.attempts[number].trace.transmittedAt)
            table.set(key, .attempt(place))
        }
        switch event {
        case .attemptStarted(let start) where start.trace.assigned != nil:
            let name = MessageName(start.trace)
            set(.attempt(link: start.trace.link, message: name, in: group), start.number)
        case .incrementStarted(let number, _, let trace, _) where trace.assigned != nil:
            set(.attempt(link: trace.link, message: MessageName(trace), in: group), number)
        case .processor(.identified(let number, let facts)):
            let attempt = payment.attempts[number]
            guard attempt.arrangement == nil, facts.id != attempt.trace.reference else { return }
            set(.attempt(link: attempt.trace.link, hostReference: facts.id, in: group), number)
        default: return
        }
    }
}

extension ShardGateway {
    /// The attempt with this reference. A merchant's own account finds only that merchant's.
    package func indexEntry(of reference: String, at source: BookSource) async -> PaymentIndexEntry?
    {
        for name in source.merchant == nil ? [source.link] : [source.link, source.description] {
            let key = AggregateKey.attempt(link: name, reference: reference, in: group)
            guard case .attempt(let place)? = await replica.fetch(key) else { continue }
            guard let merchant = source.merchant else { return place }
            if await replica.payment(place.payment)?.merchant == merchant { return place }
        }
        return nil
    }
}

/// Finds attempts by what a host with references of its own says about them.
package struct AttemptFinder: Sendable {
    let replica: Replica<GatewayMachine>
    let link: String

    package init(replica: Replica<GatewayMachine>, link: String) {
        (self.replica, self.link) = (replica, link)
    }

    package func keys(_ reference: String?, _ name: MessageName?) -> [AggregateKey] {
        let group = replica.group
        var keys: [AggregateKey] = []
        if let reference { keys.append(.attempt(link: link, hostReference: reference, in: group)) }
        if let name { keys.append(.attempt(link: link, message: name, in: group)) }
        for case let own? in [name?.ownReference, reference] {
            keys.append(.attempt(link: link, reference: own, in: group))
        }
        return keys
    }

    /// The first attempt under one of the names that passes a check.
    package func first(
        reference: String?, name: MessageName?, where fits: (Attempt, Payment) -> Bool
    ) async -> (place: PaymentIndexEntry, attempt: Attempt)? {
        for key in keys(reference, name) {
            guard case .attempt(let place)? = await replica.fetch(key),
                let payment = await replica.payment(place.payment),
                payment.attempts.indices.contains(place.number),
                fits(payment.attempts[place.number], payment)
            else { continue }
            return (place, payment.attempts[place.number])
        }
        return nil
    }

    /// The request that a late approval answers.
    func request(of approval: UnmatchedApproval) async -> (PaymentID, AcquirerRequest)? {
        let name = MessageName(terminal: approval.series, stan: approval.number)
        let found = await first(reference: approval.reference, name: name) { attempt, _ in
            name.request(of: attempt) != nil
        }
        guard let found, let request = name.request(of: found.attempt) else { return nil }
        return (found.place.payment, request)
    }
}
