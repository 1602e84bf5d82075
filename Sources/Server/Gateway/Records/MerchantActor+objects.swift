import Cluster
import Environment
import Payments
import Primitives
import StateStore
import Vault

// Commands about a merchant's objects other than payments. They run one at a time, so that each is
// decided on the newest version of all of them.

extension MerchantActor {
    func change(
        _ command: ObjectCommand, _ request: MerchantRequest, _ key: KeyFacts
    ) async -> CommandReply {
        if case .setUp(let order) = command { return await setUp(order, request, key) }
        if case .checkout(let command) = command { return await checkOut(command, request, key) }
        guard await enterObjects() else { return .failure(.overloaded) }
        defer { leaveObjects() }
        guard loop.now < request.deadline else { return .failure(.lockTimeout) }
        if case .money(let command) = command {
            return await shard.treasury?.perform(command, request, key) ?? .failure(.unavailable)
        }
        var facts: [ShardEvent] = []
        switch await decide(command, request, &facts) {
        case .failure(let refusal):
            return await refuse(refusal, key)
        case .success(let record):
            let shown = record.withoutSecrets
            facts.append(.keyCompleted(key, .record(shown), payment: nil))
            guard await shard.propose(facts) else { return .failure(.unavailable) }
            if case .endpoint(let endpoint) = record {
                await shard.deliveries?.endpointChanged(endpoint)
            }
            return .outcome(.record(shown), replayOf: nil)
        }
    }

    /// Disables an endpoint that has failed for days. Its merchant is told by an event, which goes
    /// to its other endpoints.
    func disable(_ id: EndpointID) async {
        guard await enterObjects() else { return }
        defer { leaveObjects() }
        guard let endpoint = await shard.replica.endpoint(id), endpoint.isEnabled else { return }
        let disabled = endpoint.disabledForFailures(at: shard.clock.nextStamp())
        let fact = ShardEvent.recordChanged(.endpoint(disabled), told: .endpointDisabled)
        guard await shard.proposeCertainly([fact]) else { return }
        await shard.deliveries?.endpointChanged(disabled)
        shard.onNotice(.endpointDisabled(id, of: self.id))
    }

    /// The object in its next version, with the facts that lead there.
    private func decide(
        _ command: ObjectCommand, _ request: MerchantRequest, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        switch command {
        case .account(let command):
            return await decide(command, &facts)
        case .team(let command):
            return await decide(command, &facts)
        case .rules(let change):
            return await decide(change, isLive: request.isLive, &facts)
        case .createCustomer(let update, let source):
            return await createCustomer(update, source, request, &facts)
        case .updateCustomer(let id, let update):
            guard let customer = await customer(id, request), let details = customer.details else {
                return .failure(.object(.noSuchCustomer(id)))
            }
            if let refusal = await refusal(ofDefault: update, id, request) {
                return .failure(refusal)
            }
            let next = update.applied(to: details)
            guard next != details else { return .success(.customer(customer)) }
            return put(.customer(customer.with(next)), .customerUpdated, &facts)
        case .deleteCustomer(let id):
            guard let customer = await customer(id, request), customer.details != nil else {
                return .failure(.object(.noSuchCustomer(id)))
            }
            return put(.customer(customer.with(nil)), .customerDeleted, &facts)
        case .attachMethod(let source, let id):
            return await attach(source, to: id, request, &facts)
        case .detachMethod(let id):
            guard let method = await ownMethod(id, request) else {
                return .failure(.noSuchPaymentMethod(id))
            }
            guard method.customer != nil else { return .failure(.object(.methodNotAttached(id))) }
            let detached = put(.method(method.owned(by: .detached)), .methodDetached, &facts)
            await clearDefault(method, request, &facts)
            return detached
        case .updateMethod(let id, let update):
            guard let method = await ownMethod(id, request) else {
                return .failure(.noSuchPaymentMethod(id))
            }
            guard method.customer != nil else { return .failure(.object(.methodNotAttached(id))) }
            let next = method.applying(update)
            guard next.snapshot != method.snapshot || next.metadata != method.metadata else {
                return .success(.method(method))
            }
            return put(.method(next), .methodUpdated, &facts)
        case .createEndpoint(let new):
            return await createEndpoint(new, request, &facts)
        case .updateEndpoint(let id, let update):
            guard let endpoint = await endpoint(id, request) else {
                return .failure(.object(.noSuchEndpoint(id)))
            }
            let next = endpoint.applying(update, at: shard.clock.nextStamp())
            return put(.endpoint(next), nil, &facts)
        case .deleteEndpoint(let id):
            guard let endpoint = await endpoint(id, request) else {
                return .failure(.object(.noSuchEndpoint(id)))
            }
            return put(.endpoint(endpoint.deleted), nil, &facts)
        case .resendEvent(let number, let id):
            guard let endpoint = await endpoint(id, request),
                await shard.deliveries?.resend(number, to: id) == true
            else { return .failure(.object(.noSuchEndpoint(id))) }
            return .success(.endpoint(endpoint))
        case .log(let entry):
            guard id == .operators else { return .failure(.object(.account(.missing))) }
            let last = await shard.replica.lastAuditLine()
            let line = AuditLine(
                number: (last?.number ?? 0) + 1, at: shard.clock.nextStamp(),
                previous: last.map { sha256Digest(of: $0.encoded) } ?? AuditLine.noDigest,
                entry: entry)
            if let place = await shard.replica.place(of: line) { facts.append(.auditPlaced(place)) }
            return put(.auditLine(line), nil, &facts)
        case .money: preconditionFailure("the treasury decides on the money of \(id)")
        case .checkout: preconditionFailure("\(id) decides on sessions and links elsewhere")
        case .setUp(let order):
            preconditionFailure("\(id) decides on \(order.action) elsewhere")
        }
    }

    private func put(
        _ record: MerchantRecord, _ type: EventType?, _ facts: inout [ShardEvent]
    ) -> Result<MerchantRecord, Refusal> {
        // Longer metadata could not be read again.
        guard record.metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        facts.append(.recordChanged(record, told: type))
        return .success(record)
    }

    private func decide(
        _ command: AccountCommand, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard id != .operators else { return .failure(.object(.account(.missing))) }
        let account = await shard.replica.account(id)
        switch Account.decide(command, on: account, id: id, now: shard.clock.nextStamp()) {
        case .success(let next):
            // Nothing new in the nodes' files.
            if let account, next.version == account.version { return .success(.account(account)) }
            return put(.account(next), nil, &facts)
        case .failure(let refusal): return .failure(.object(.account(refusal)))
        }
    }

    private func decide(
        _ command: TeamCommand, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard await shard.replica.account(id) != nil else {
            return .failure(.object(.account(.missing)))
        }
        let team = await shard.replica.team(of: id, only: command.onlyMember)
        let newID = TeamMemberID(stem: shard.newStem(in: id.stem.slot))
        let now = shard.clock.nextStamp()
        do throws(TeamRefusal) {
            let member = try command.decide(on: team, of: id, newID: newID, now: now)
            return put(.teamMember(member), nil, &facts)
        } catch {
            return .failure(.object(.team(error)))
        }
    }

    // MARK: Customers and their methods

    private func createCustomer(
        _ update: CustomerUpdate, _ source: MethodSource?, _ request: MerchantRequest,
        _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        let customer = CustomerID(stem: shard.newStem(in: id.stem.slot))
        var details = update.applied(to: Customer.Details())
        var attachment: [ShardEvent] = []
        if let source {
            let attached = await owned(source, by: customer, request)
            switch attached {
            case .failure(let refusal): return .failure(refusal)
            case .success(let method):
                attachment = [.recordChanged(.method(method), told: .methodAttached)]
                if details.defaultMethod == .ofSameCommand { details.defaultMethod = method.id }
                if let other = details.defaultMethod, other != method.id {
                    return .failure(.noSuchPaymentMethod(other))
                }
            }
        } else if let method = details.defaultMethod {
            // A new customer has no methods yet.
            return .failure(.noSuchPaymentMethod(method))
        }
        let created = Customer(
            id: customer, merchant: id, isLive: request.isLive, created: shard.clock.nextStamp(),
            details: details)
        // No event names the customer before the one that tells of its creation.
        defer { facts += attachment }
        return put(.customer(created), .customerCreated, &facts)
    }

    /// A method that is detached is its customer's default no longer.
    private func clearDefault(
        _ method: PaymentMethod, _ request: MerchantRequest, _ facts: inout [ShardEvent]
    ) async {
        guard let id = method.customer, let customer = await customer(id, request),
            var details = customer.details, details.defaultMethod == method.id
        else { return }
        details.defaultMethod = nil
        facts.append(.recordChanged(.customer(customer.with(details)), told: .customerUpdated))
    }

    private func attach(
        _ source: MethodSource, to customer: CustomerID, _ request: MerchantRequest,
        _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard await self.customer(customer, request)?.details != nil else {
            return .failure(.object(.noSuchCustomer(customer)))
        }
        if case .stored(let id) = source, let method = await ownMethod(id, request),
            method.customer == customer
        {
            return .success(.method(method))
        }
        return await owned(source, by: customer, request).flatMap { method in
            put(.method(method), .methodAttached, &facts)
        }
    }

    /// The source's method with its new owner.
    private func owned(
        _ source: MethodSource, by customer: CustomerID, _ request: MerchantRequest
    ) async -> Result<PaymentMethod, Refusal> {
        switch source {
        case .new(let new):
            return .success(await register(new, request, owner: .customer(customer)))
        case .stored(let id):
            guard let method = await ownMethod(id, request) else {
                return .failure(.noSuchPaymentMethod(id))
            }
            switch method.owner {
            case .none: return .success(method.owned(by: .customer(customer)))
            case .customer: return .failure(.object(.methodHasCustomer(id)))
            case .detached: return .failure(.object(.methodWasDetached(id)))
            }
        }
    }

    /// A customer's default has to be a method of its own.
    private func refusal(
        ofDefault update: CustomerUpdate, _ customer: CustomerID, _ request: MerchantRequest
    ) async -> Refusal? {
        guard case .set(let id?) = update.defaultMethod else { return nil }
        guard let method = await ownMethod(id, request), method.customer == customer else {
            return .noSuchPaymentMethod(id)
        }
        return nil
    }

    /// Why a payment of this customer, or of none, cannot be made with a stored method.
    func refusal(
        of method: PaymentMethod, for customer: CustomerID?, _ request: MerchantRequest
    ) async -> Refusal? {
        switch method.owner {
        case .none: return nil
        case .detached: return .object(.methodWasDetached(method.id))
        case .customer(let owner):
            // Deleting a customer takes its methods away.
            guard await self.customer(owner, request)?.details != nil else {
                return .object(.methodWasDetached(method.id))
            }
            return owner == customer ? nil : .object(.otherCustomer(method.id, owner))
        }
    }

    func customer(_ id: CustomerID, _ request: MerchantRequest) async -> Customer? {
        guard let customer = await shard.replica.customer(id), customer.merchant == self.id,
            customer.isLive == request.isLive
        else { return nil }
        return customer
    }

    func ownMethod(_ id: PaymentMethodID, _ request: MerchantRequest) async -> PaymentMethod? {
        guard let method = await shard.replica.method(id), method.merchant == self.id,
            method.isLive == request.isLive
        else { return nil }
        return method
    }

    // MARK: Webhook endpoints

    private func endpoint(_ id: EndpointID, _ request: MerchantRequest) async -> WebhookEndpoint? {
        guard let endpoint = await shard.replica.endpoint(id), endpoint.merchant == self.id,
            endpoint.isLive == request.isLive, !endpoint.isDeleted
        else { return nil }
        return endpoint
    }

    private func createEndpoint(
        _ new: NewEndpoint, _ request: MerchantRequest, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        let count = await shard.replica.endpoints(of: id, isLive: request.isLive).count
        guard count < WebhookEndpoint.countMax else {
            return .failure(.object(.endpointsExhausted))
        }
        let endpoint = WebhookEndpoint(
            id: EndpointID(stem: shard.newStem(in: id.stem.slot)), merchant: id,
            isLive: request.isLive, created: shard.clock.nextStamp(), url: new.url,
            events: new.events, description: new.description, metadata: new.metadata,
            secret: new.secret, apiVersion: new.apiVersion)
        // It is sent what happens from now on.
        let next = await shard.replica.feed(MerchantMode(merchant: id, isLive: request.isLive)).next
        facts.append(.delivered([DeliveryProgress(endpoint: endpoint.id, next: next)]))
        return put(.endpoint(endpoint), nil, &facts)
    }
}
