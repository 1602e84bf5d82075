import Payments
import Primitives

extension MerchantActor {
    func ownMethod(_ id: PaymentMethodID, _ request: MerchantRequest) async -> PaymentMethod? {
        guard let method = await shard.replica.method(id), method.merchant == self.id,
            method.isLive == request.isLive
        else { return nil }
        return method
    }

    func attach(
        _ source: MethodSource, to customer: CustomerID, _ request: MerchantRequest,
        _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard await self.customer(customer, request)?.details != nil else {
            return .failure(.object(.noSuchRecord(RecordID(.customer, customer.stem))))
        }
        if case .stored(let id) = source, let method = await ownMethod(id, request),
            method.customer == customer
        {
            return .success(.method(method))
        }
        return await owned(source, by: customer, request).flatMap { method in
            put(.method(method), as: .methodAttached, &facts)
        }
    }

    func detach(
        _ id: PaymentMethodID, _ request: MerchantRequest, _ facts: inout [ShardEvent]
    ) async -> Result<MerchantRecord, Refusal> {
        guard let method = await ownMethod(id, request) else {
            return .failure(.noSuchPaymentMethod(id))
        }
        guard method.customer != nil else { return .failure(.object(.methodNotAttached(id))) }
        let detached = put(.method(method.owned(by: .detached)), as: .methodDetached, &facts)
        await clearDefault(method, request, &facts)
        return detached
    }

    /// The source's method with its new owner.
    func owned(
        _ source: MethodSource, by customer: CustomerID, _ request: MerchantRequest
    ) async -> Result<PaymentMethod, Refusal> {
        let result = await transferred(source, to: customer, request)
        guard case .success(let method) = result,
            let refusal = await shard.decider.law.refusal(toStore: method)
        else { return result }
        return .failure(refusal)
    }

    private func transferred(
        _ source: MethodSource, to customer: CustomerID, _ request: MerchantRequest
    ) async -> Result<PaymentMethod, Refusal> {
        switch source {
        case .new(let new):
            return .success(await register(new, request, owner: .customer(customer)))
        case .stored(let id):
            guard let method = await ownMethod(id, request) else {
                return .failure(.noSuchPaymentMethod(id))
            }
            guard method.instrument.kind.rules?.isReusable != false else {
                return .failure(
                    .object(.method(MethodRefusal(method.instrument.kind, .notReusable))))
            }
            switch method.owner {
            case .none: return .success(method.owned(by: .customer(customer)))
            case .customer: return .failure(.object(.methodHasCustomer(id)))
            case .detached: return .failure(.object(.methodWasDetached(id)))
            }
        }
    }

    /// The reason against paying with a stored method for this customer, or for none.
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
}
