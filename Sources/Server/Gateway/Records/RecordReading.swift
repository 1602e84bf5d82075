import Cluster
import Environment
import Payments
import Primitives
import StateStore

// Reads merchants' records from a shard's replica.

extension Account {
    func accepts(_ digest: [UInt8], isLive: Bool, at now: Timestamp) -> Bool {
        guard let key = key(digest: digest), key.isLive == isLive else { return false }
        return key.isValid(at: now)
    }
}

extension Replica where Machine == GatewayMachine {
    func account(_ id: MerchantID) async -> Account? {
        guard case .record(.account(let account))? = await fetch(.account(id, in: group)) else {
            return nil
        }
        return account
    }

    func customer(_ id: CustomerID) async -> Customer? {
        guard case .record(.customer(let customer))? = await fetch(.customer(id, in: group)) else {
            return nil
        }
        return customer
    }

    func endpoint(_ id: EndpointID) async -> WebhookEndpoint? {
        guard case .record(.endpoint(let endpoint))? = await fetch(.endpoint(id, in: group)) else {
            return nil
        }
        return endpoint
    }

    func setupIntent(_ id: SetupIntentID) async -> SetupIntent? {
        guard case .record(.setupIntent(let intent))? = await fetch(.setupIntent(id, in: group))
        else { return nil }
        return intent
    }

    /// All that are not deleted, disabled ones too.
    func endpoints(of merchant: MerchantID, isLive: Bool) async -> [WebhookEndpoint] {
        let query = AggregateQuery(
            group: group, kind: .endpoint, owner: objectOwner(merchant, isLive: isLive),
            limit: WebhookEndpoint.countMax)
        return await list(query).compactMap { aggregate in
            if case .record(.endpoint(let endpoint)) = aggregate { endpoint } else { nil }
        }
    }

    /// A page of a merchant's objects, with one more than its limit if there are more; nil when the
    /// cursor is no such object.
    func list(
        _ page: ObjectPage, merchant: MerchantID, isLive: Bool
    ) async -> [MerchantRecord]? {
        let (kind, customer): (AggregateKind, CustomerID?) =
            switch page.kind {
            case .customers: (.customer, nil)
            case .methods(let customer): (.method, customer)
            case .endpoints: (.endpoint, nil)
            case .accounts: (.account, nil)
            case .auditLines: (.auditLine, nil)
            case .teamMembers: (.teamMember, nil)
            case .setupIntents: (.setupIntent, nil)
            case .payouts: (.payout, nil)
            case .files: (.file, nil)
            case .ruleBooks: (.ruleBook, nil)
            }
        let owner =
            page.kind == .accounts
            ? accountOwner : objectOwner(merchant, isLive: isLive, of: customer)
        var cursor: ListCursor?
        switch page.cursor {
        case .after(let stem), .before(let stem):
            let key = AggregateKey(group: group, kind: kind, name: AggregateName(stem))
            guard let row = await fetch(key)?.row(key: key), row.owner == owner else { return nil }
            let place = ListPosition(created: row.created, id: stem.text)
            if case .after = page.cursor { cursor = .after(place) } else { cursor = .before(place) }
        case nil: break
        }
        let query = AggregateQuery(
            group: group, kind: kind, owner: owner, cursor: cursor,
            createdFrom: page.createdFrom.map { $0.multipliedOrSaturated(by: 1000) },
            createdThrough: page.createdThrough.map {
                $0.multipliedOrSaturated(by: 1000, plus: 999)
            }, limit: page.limit + 1)
        return await list(query).compactMap { aggregate in
            switch aggregate {
            case .record(let record): record
            case .method(let method): .method(method.withoutSealedCard)
            default: nil
            }
        }
    }

    /// The places of a page's parts, with one more than its limit if there are more; nil when the
    /// cursor is no such part.
    func list(_ page: PartPage, by asker: MerchantAsker) async -> [PaymentIndexEntry]? {
        let (kind, customer): (AggregateKind, CustomerID?) =
            switch page.kind {
            case .charges: (.attempt, nil)
            case .refunds: (.refundPlace, nil)
            case .disputes: (.disputePlace, nil)
            case .fraudWarnings: (.warningPlace, nil)
            case .reviews: (.reviewPlace, nil)
            case .payments(let customer): (.customerPayment, customer)
            }
        let owner = objectOwner(asker.merchant, isLive: asker.isLive, of: customer)
        var cursor: ListCursor?
        switch page.cursor {
        case .after(let part), .before(let part):
            guard let key = await key(of: part, page.kind),
                let row = await fetch(key)?.row(key: key)
            else { return nil }
            // A caller may close each review before it turns the page.
            let closed = page.kind == .reviews ? await payment(part.payment) : nil
            guard closed.map({ objectOwner($0.merchant, isLive: $0.isLive) }) ?? row.owner == owner
            else { return nil }
            let place = ListPosition(created: row.created, id: key.id)
            if case .after = page.cursor { cursor = .after(place) } else { cursor = .before(place) }
        case nil: break
        }
        let query = AggregateQuery(
            group: group, kind: kind, owner: owner, cursor: cursor,
            createdFrom: page.createdFrom.map { $0.multipliedOrSaturated(by: 1000) },
            createdThrough: page.createdThrough.map {
                $0.multipliedOrSaturated(by: 1000, plus: 999)
            }, limit: page.limit + 1)
        return await list(query).compactMap { aggregate in
            switch aggregate {
            case .attempt(let place), .place(let place): place
            default: nil
            }
        }
    }

    private func key(of part: PartID, _ kind: PartPage.Kind) async -> AggregateKey? {
        switch kind {
        case .refunds: return .place(.refundPlace, part, in: group)
        case .disputes: return .place(.disputePlace, part, in: group)
        case .fraudWarnings: return .place(.warningPlace, part, in: group)
        case .reviews: return .place(.reviewPlace, part, in: group)
        case .payments: return .customerPayment(part.payment, in: group)
        case .charges:
            guard let payment = await payment(part.payment),
                payment.attempts.indices.contains(part.number)
            else { return nil }
            return .attempt(payment.attempts[part.number].trace, in: group)
        }
    }
}
