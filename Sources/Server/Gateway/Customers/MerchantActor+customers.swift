import Payments
import Primitives

extension MerchantActor {
    func customer(_ id: CustomerID, _ request: MerchantRequest) async -> Customer? {
        guard let customer = await shard.replica.customer(id), customer.merchant == self.id,
            customer.isLive == request.isLive
        else { return nil }
        return customer
    }

    func createCustomer(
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
        return put(.customer(created), &facts)
    }

    func updateCustomer(
        _ id: CustomerID, _ update: CustomerUpdate, _ request: MerchantRequest,
        _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard let customer = await customer(id, request), let details = customer.details else {
            return .failure(.object(.noSuchRecord(RecordID(.customer, id.stem))))
        }
        if let refusal = await refusal(ofDefault: update, id, request) {
            return .failure(refusal)
        }
        let next = update.applied(to: details)
        guard next != details else { return .success(.customer(customer)) }
        return put(.customer(customer.with(next)), &facts)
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

    /// A method that is detached is its customer's default no longer.
    func clearDefault(
        _ method: PaymentMethod, _ request: MerchantRequest, _ facts: inout [ShardEvent]
    ) async {
        guard let id = method.customer, let customer = await customer(id, request),
            var details = customer.details, details.defaultMethod == method.id
        else { return }
        details.defaultMethod = nil
        facts.append(.recordChanged(.customer(customer.with(details)), told: .customerUpdated))
    }
}
