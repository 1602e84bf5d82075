import Cluster
package import Payments
import Primitives
package import Records

package struct CreateCustomer: RecordCommand {
    let update: CustomerUpdate
    let source: MethodSource?

    package init(update: CustomerUpdate, source: MethodSource?) {
        (self.update, self.source) = (update, source)
    }

    package func lanes(in context: CommandContext) async -> [Lane] {
        await context.replica.lanes(ofMethod: source?.storedID)
    }

    package func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let id = CustomerID(stem: context.newStem())
        var details = update.applied(to: Customer.Details())
        var method: PaymentMethod?
        if let source {
            method = try await MethodResolver(context).attaching(source, to: id)
            if details.defaultMethod == .ofSameCommand { details.defaultMethod = method?.id }
        }
        if let other = details.defaultMethod, other != method?.id {
            throw .noSuchPaymentMethod(other)
        }
        let customer = MerchantRecord.customer(
            Customer(
                id: id, merchant: context.merchant, isLive: context.owner.isLive,
                created: context.shard.clock.recordTime(isLive: context.owner.isLive),
                details: details))
        // No event names the customer before the one that tells of its creation.
        var facts = [try ShardEvent.storing(customer)]
        if let method { facts.append(.recordChanged(.method(method), told: .methodAttached)) }
        return .commit(facts, showing: customer)
    }
}

package struct UpdateCustomer: RecordCommand {
    let id: CustomerID
    let update: CustomerUpdate

    package init(id: CustomerID, update: CustomerUpdate) { (self.id, self.update) = (id, update) }

    package func lanes(in context: CommandContext) -> [Lane] { [.customer(id)] }

    package func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let customer = await context.customer(id), let details = customer.details else {
            throw .noSuch(.customer, id.stem)
        }
        if details.billing.isAtSource { throw .object(.move(.billedAtStripe)) }
        if case .set(let method?) = update.defaultMethod,
            await context.method(method)?.customer != id
        {
            throw .noSuchPaymentMethod(method)
        }
        let next = update.applied(to: details)
        guard next != details else { return .commit([], showing: .customer(customer)) }
        return try .storing(.customer(customer.with(next)))
    }
}

/// A deletion drops the customer's details, which a legal hold preserves.
package struct DeleteCustomer: RecordCommand {
    let id: CustomerID
    /// Whether Stripe has deleted it already.
    let isMirrored: Bool

    package init(id: CustomerID, isMirrored: Bool = false) {
        (self.id, self.isMirrored) = (id, isMirrored)
    }

    package func lanes(in context: CommandContext) async -> [Lane] {
        [.customer(id), .settings(context.merchant)]
            + (await context.shard.services.lanes(for: .deletion(id), of: context.owner))
    }

    package func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let deleted = try await EditRecord(edit: .deleteCustomer(id)).next(in: context).record
        let billing = await context.customer(id)?.details?.billing
        var isAtSource = billing?.isAtSource == true
        for id in billing?.subscriptions ?? [] where id.stem.text.hasSuffix(Alias.mark) {
            let one: Subscription? = await context.replica.stored(id.stem)
            if one?.custody == .source { isAtSource = true }
        }
        if isAtSource, !isMirrored { throw .object(.move(.billedAtStripe)) }
        if await context.replica.isHeld([id.stem], of: context.merchant) {
            throw .object(.privacy(.legalHold))
        }
        let facts = await context.shard.services.facts(for: .deletion(id), of: context.owner)
        return try .storing(deleted, after: facts)
    }
}

struct AttachMethod: RecordCommand {
    let source: MethodSource
    let customer: CustomerID

    func lanes(in context: CommandContext) async -> [Lane] {
        [.customer(customer)] + (await context.replica.lanes(ofMethod: source.storedID))
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        try await context.requireCustomer(customer)
        if let id = source.storedID, let method = await context.method(id),
            method.customer == customer
        {
            return .commit([], showing: .method(method))
        }
        let method = try await MethodResolver(context).attaching(source, to: customer)
        return try .storing(.method(method), as: .methodAttached)
    }
}

/// Attaches a card as a source. A customer without a default gets it as that.
struct AddSource: RecordCommand {
    let source: MethodSource
    let customer: CustomerID

    func lanes(in context: CommandContext) async -> [Lane] {
        await AttachMethod(source: source, customer: customer).lanes(in: context)
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let found = await context.customer(customer), var details = found.details else {
            throw .noSuch(.customer, customer.stem)
        }
        let change = try await AttachMethod(source: source, customer: customer).decide(in: context)
        guard case .commit(let facts, showing: .method(let method)) = change,
            !details.billing.sources.contains(method.id)
        else { return change }
        let countMax = CustomerBilling.sourceCountMax
        guard method.instrument.card != nil, details.billing.sources.count < countMax else {
            let message = "A source is a card, and a customer can have up to \(countMax) of them."
            throw .object(.billing(BillingRefusal(.invalid, message, param: "source")))
        }
        details.billing.sources.append(method.id)
        if details.defaultMethod == nil {
            (details.defaultMethod, details.billing.chosenSource) = (method.id, method.id)
        }
        context.shard.host.noteInUse(.billing)
        let next = ShardEvent.recordChanged(.customer(found.with(details)), told: .customerUpdated)
        return .commit(facts + [next], showing: .method(method))
    }
}

package struct DetachMethod: RecordCommand {
    let id: PaymentMethodID

    package init(id: PaymentMethodID) { self.id = id }

    package func lanes(in context: CommandContext) async -> [Lane] {
        await context.replica.lanes(ofMethod: id)
    }

    package func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let method = await context.method(id) else { throw .noSuchPaymentMethod(id) }
        guard let owner = method.customer else { throw .object(.methodNotAttached(id)) }
        let detached = MerchantRecord.method(method.owned(by: .detached))
        var facts = [try ShardEvent.storing(detached, as: .methodDetached)]
        if let customer = await context.customer(owner), var details = customer.details,
            details.defaultMethod == id || details.billing.sources.contains(id)
        {
            if details.defaultMethod == id { details.defaultMethod = nil }
            details.billing.sources.removeAll { $0 == id }
            facts.append(.recordChanged(.customer(customer.with(details)), told: .customerUpdated))
        }
        return .commit(facts, showing: detached)
    }
}
