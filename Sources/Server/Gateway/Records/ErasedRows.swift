import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// Removes personal data from rows, on every replica.

extension GatewayAggregate {
    package var erased: GatewayAggregate {
        switch self {
        case .payment(let recorded): return .payment(recorded.erased)
        case .method(let method): return .method(method.erased)
        case .record(let record): return .record(record.erased)
        case .eventCopy(let copy):
            return .eventCopy(
                EventCopy(record: copy.record.erased, before: copy.before?.erased, at: copy.at))
        case .idempotency(var record, let merchant):
            if case .completed(let outcome) = record.state {
                record.state = .completed(outcome.erased)
            }
            return .idempotency(record, merchant: merchant)
        case .books, .backup, .shard, .attempt, .due, .feed, .delivery, .place, .money, .totals,
            .turnover, .auditPlace, .changes, .postings, .opaque:
            return self
        }
    }
}

extension GatewayMachine {
    /// Entries name files and their copies from version 8 of the cluster on, and customers'
    /// aliases and findings from version 26 on.
    static func erase(_ key: AggregateKey, _ context: EntryContext, _ table: inout Table) {
        if case .record(.money(.file(let file)))? = table[key] {
            guard file.state != .removed else { return }
            return change(
                .money(.file(file.kept(for: [], at: context.stamp))), nil, context, &table)
        }
        if case .record(.moveFinding)? = table[key] { return table.remove(key) }
        if case .record(.alias(let old))? = table[key] {
            // The row stays, so that the customer is never imported again.
            let id = CustomerID(stem: old.stem).description
            var alias = Alias(stem: old.stem, owner: old.owner, created: old.created, foreign: id)
            (alias.version, alias.target) = (old.version, id)
            return table.set(key, .record(.alias(alias)))
        }
        guard let erased = table[key]?.erased else { return }
        if case .record(let record) = erased, context.namesDueOwners || record.kind == .reportRun {
            schedule(record, after: table[key]?.record, context, &table)
        }
        if case .method(let old)? = table[key] { index(old.erased, after: old, context, &table) }
        if context.keepsMentions, let old = table[key] {
            Mentions.update(
                key, from: Mentions.names(in: old), to: Mentions.names(in: erased), &table)
        }
        if expiringKinds.contains(key.kind) {
            table.amend(key, erased)
        } else {
            table.set(key, erased)
        }
    }
}

extension Payment {
    package var person: DataSubject {
        var objects = [id.stem]
        forEachCard { objects.append($0.stem) }
        return DataSubject(customer: terms.details.customer, objects: objects)
    }

    /// Visits some more than once.
    func forEachCard(_ visit: (PaymentMethodID) -> Void) {
        for place in attempts.indices { visit(attempts[place].method.id) }
        if let id = method?.id { visit(id) }
        if let id = facts.method?.id { visit(id) }
        if case .requiresPaymentMethod(.authentication(let failed)?) = status { visit(failed.id) }
        if let id = deferral?.method.id { visit(id) }
    }
}
