import Cluster
import Payments
import Primitives
import Records
import StateStore

/// Keeps the mandates of payment methods in step with their debits. It is a part of applying the
/// log, as answers, notices, books and bank statements all end debits.
enum Mandates {
    static func follow(
        _ payment: Payment, debiting id: PaymentMethodID, _ context: EntryContext,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        let key = AggregateKey.method(id, in: context.group)
        guard case .method(let old) = table[key] else { return }
        let next = old.following(payment)
        guard next != old else { return }
        table.set(key, .method(next))
        if context.keepsEvents { tellEnd(from: old, to: next, context, &table) }
    }

    static func tellEnd(
        from old: PaymentMethod, to next: PaymentMethod, _ context: EntryContext,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        guard old.hasActiveMandate, !next.hasActiveMandate else { return }
        GatewayMachine.tell(.mandateUpdated, of: .method(next), .method(old), context, &table)
    }
}
