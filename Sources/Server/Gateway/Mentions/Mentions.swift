import Cluster
import Payments
import Primitives
import Records
package import StateStore

// An index of the objects that name another one, from version 26 of the cluster on. Erasure finds a
// person's rows by it, and retention the users of a card or a customer.
//
//   row id: NAMED:KIND:OBJECT, with the stems of both objects
//
// These mentions have no row, as `MentionSearch` finds them otherwise:
//
//   a payment, or a card, names its customer     the customer's lists
//   a payment names a card of its own seconds    both ids begin alike, so a sale writes no row
//   a subscription names its latest invoice      that invoice names the subscription
//   mails, events and stored answers             they expire, and are read whole

/// The progress of a shard's index of mentions.
public enum MentionState: UInt8, Hashable, Sendable {
    case absent
    /// Entries write the index, and older objects may still be missing from it.
    case building
    case complete
}

package enum Mentions {
    /// The characters of a stem that give its slot and its time.
    static let timeLength = 7

    /// Kinds with personal data, whose rows are not indexed.
    package static let unindexedKinds = AggregateKind.all.filter {
        $0.policy.step == .copies || $0 == AggregateKind(.mail)
    }

    /// The kinds that can have rows in the index.
    package static let indexedKinds = AggregateKind.all.filter {
        ($0.policy.step != nil || $0 == AggregateKind(.handover)) && !unindexedKinds.contains($0)
            && $0 != .method && $0 != .customer
    }

    /// The index's rows for an object.
    package static func rows(of key: AggregateKey, _ aggregate: GatewayAggregate) -> [OpaqueRow] {
        names(in: aggregate).map { row($0, in: key) }
    }

    static func names(in aggregate: GatewayAggregate) -> [IdentifierStem] {
        if case .payment(let recorded) = aggregate { return names(in: recorded.payment) }
        return names(in: aggregate.record)
    }

    /// Allocates nothing for a sale with a new card.
    static func names(in payment: Payment) -> [IdentifierStem] {
        let own = payment.id.stem
        var names: [IdentifierStem] = []
        payment.forEachCard { card in
            if !areOfOneTime(card.stem, own), !names.contains(card.stem) { names.append(card.stem) }
        }
        if let session = payment.terms.details.session { names.append(session.stem) }
        if let invoice = payment.terms.details.invoice { names.append(invoice.stem) }
        return names
    }

    static func names(in record: MerchantRecord?) -> [IdentifierStem] {
        if case .invoice(let invoice)? = record { return [invoice.customer.stem] }
        if case .subscription(let one)? = record { return [one.customer.stem] }
        guard let record, indexedKinds.contains(AggregateKind(record.kind)) else { return [] }
        let person = record.header.person
        var names = Array(person?.objects.dropFirst() ?? [])
        if let customer = person?.customer { names.append(customer.stem) }
        if let used = record.aging.uses { names.append(used) }
        if case .money(.file(let file)) = record { names += file.payments.map(\.stem) }
        return names
    }

    /// Writes the difference, in the entry that changes the object.
    static func update(
        _ key: AggregateKey, from old: [IdentifierStem], to new: [IdentifierStem],
        _ table: inout GatewayMachine.Table
    ) {
        guard old != new else { return }
        for name in old where !new.contains(name) {
            table.remove(row(name, in: key).key(in: key.group))
        }
        for name in new where !old.contains(name) {
            let row = row(name, in: key)
            table.set(row.key(in: key.group), .opaque(row))
        }
    }

    /// The object that a row of the index leads to.
    static func object(ofRow key: AggregateKey) -> AggregateKey? {
        let parts = key.id.split(separator: ":")
        guard parts.count == 3, let kind = UInt8(parts[1]) else { return nil }
        return AggregateKey(
            group: key.group, kind: AggregateKind(rawValue: kind), id: String(parts[2]))
    }

    private static func row(_ name: IdentifierStem, in object: AggregateKey) -> OpaqueRow {
        let id = "\(name.text):\(object.kind.rawValue):\(object.id)"
        return OpaqueRow(kind: .mention, id: id, created: 0, bytes: [])
    }

    private static func areOfOneTime(_ one: IdentifierStem, _ other: IdentifierStem) -> Bool {
        one.withBytes { first in
            other.withBytes { first.prefix(timeLength).elementsEqual($0.prefix(timeLength)) }
        }
    }
}

extension ShardFacts {
    /// A shard without any entry has nothing to catch up on. The state stands still during a
    /// handover, as the child inherits it with the rows of the fence.
    mutating func advanceMentions(to state: MentionState, isFirstEntry: Bool) {
        guard tenure?.holding?.handover == nil else { return }
        switch (mentions, state) {
        case (.absent, .building): mentions = isFirstEntry ? .complete : .building
        case (.building, .complete): mentions = .complete
        case (.absent, _), (.building, _), (.complete, _): break
        }
    }
}
