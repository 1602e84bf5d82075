import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Creates or updates a customer, and has the engine apply the parameters that belong to billing.
struct ChangeCustomerBilling: RecordCommand {
    /// Decides the other parameters.
    let plain: any RecordCommand
    /// Nil for a new one.
    let id: CustomerID?
    let update: CustomerBillingUpdate

    func lanes(in context: CommandContext) async -> [Lane] {
        // The lanes of a discount and of a test clock do not depend on the other parameters.
        var customer = Customer(
            id: CustomerID(stem: context.merchant.stem), merchant: context.merchant,
            isLive: context.owner.isLive, created: context.shard.clock.nextStamp(),
            details: Customer.Details())
        if let id, let stored = await context.replica.customer(id),
            stored.header.owner == context.owner, stored.details != nil
        {
            customer = stored.with(stored.details)
        }
        let further = await desk(for: customer, context).lanes(for: .customer(customer, update))
        return await plain.lanes(in: context) + further.filter { $0 != .customer(customer.id) }
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let change = try await plain.decide(in: context)
        guard case .commit(let facts, showing: .customer(var customer)) = change else {
            return change
        }
        let others = facts.filter {
            if case .recordChanged(.customer, _) = $0 { false } else { true }
        }
        if others.count == facts.count { customer = customer.with(customer.details) }
        let desk = desk(for: customer, context)
        let decision: BillingDecision
        do { decision = try await desk.decide(.customer(customer, update)) } catch {
            if error.kind == .busy { return .reply(.failure(.lockTimeout)) }
            throw Refusal(error)
        }
        // A new customer needs no lane.
        guard context.holds(decision.lanes.filter { $0 != .customer(customer.id) }) else {
            return .reply(.failure(.lockTimeout))
        }
        let shown = decision.stored.first { $0.kind == .customer } ?? decision.shown
        return .commit(
            await desk.facts(of: decision) + others, showing: shown ?? .customer(customer))
    }

    private func desk(for customer: Customer, _ context: CommandContext) -> BillingDesk {
        var desk = BillingDesk(context)
        if id == nil { desk.given = [.customer(customer)] }
        return desk
    }
}
