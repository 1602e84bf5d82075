import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Translates between the imported ids of one merchant and mode and their native ones.
struct AliasQueries {
    let replica: Replica<GatewayMachine>
    let owner: MerchantMode

    func answer(_ query: MoveQuery) async -> QueryReply {
        switch query {
        case .resolve(let texts):
            let (found, hasMove) = await resolve(texts)
            return .move(.resolved(found, hasMove: hasMove))
        case .locate(let texts, let claim, let now): return .move(await locate(texts, claim, now))
        case .names(let stems):
            var aliases: [Alias] = []
            for stem in stems { if let alias = await alias(stem) { aliases.append(alias) } }
            return .move(.names(aliases))
        // The service that talks to Stripe answers these.
        case .pass, .relay: return .failure(.unavailable)
        }
    }

    private func alias(_ stem: IdentifierStem) async -> Alias? {
        let alias: Alias? = await replica.stored(stem)
        return alias?.owner == owner ? alias : nil
    }

    private func locate(_ texts: [String], _ claim: IdempotencyClaim?, _ now: Timestamp) async
        -> MoveReply
    {
        let (found, hasMove) = await resolve(texts)
        var (side, unpayable) = (KeySide.neither, [String]())
        if hasMove, let claim, let record = await replica.record(claim), !record.isExpired(at: now)
        {
            side = record.matches(claim.fingerprint) ? .source : .here
        }
        for one in found {
            guard let id = PaymentMethodID(one.native), let method = await replica.method(id),
                method.lacksAccountNumber, method.customer != nil
            else { continue }
            unpayable.append(one.foreign)
        }
        return .located(found, hasMove: hasMove, side, unpayable: unpayable)
    }

    private func resolve(_ texts: [String]) async -> ([ResolvedID], hasMove: Bool) {
        var found: [ResolvedID] = []
        for text in texts {
            guard let alias = await alias(owner.stem(ofImported: text)),
                alias.foreign == text || alias.isErased
            else { continue }
            var id = ResolvedID(foreign: text, native: alias.native)
            id.customerAtSource = await customerAtSource(of: alias.native)
            found.append(id)
        }
        // Dry runs change nothing, so they send no request to Stripe.
        let move: Move? = await replica.stored(owner.moveID.stem)
        let hasCopied = move.map { !$0.finished.isEmpty || !$0.run.order.isDry } ?? false
        return (found, hasCopied || found.contains { $0.customerAtSource != nil })
    }

    /// Whether a payer has chosen the card on a page, which has made a second method of it. A
    /// detach at Stripe would remove both.
    private func isSavedAgain(_ method: PaymentMethod) async -> Bool {
        guard let name = method.reference?.name, let customer = method.customer,
            await replica.customer(customer)?.details?.billing.isAtSource == true
        else { return false }
        return await replica.storedCards(named: name).contains {
            $0.owner == owner && $0.method != method.id && $0.released == nil
        }
    }

    private func customerAtSource(of native: String) async -> CustomerID? {
        var customer = CustomerID(native)
        if let id = PaymentMethodID(native), let method = await replica.method(id) {
            guard await !isSavedAgain(method) else { return nil }
            customer = method.customer
        }
        if let id = SubscriptionID(native) ?? SubscriptionItemID(native)?.subscription {
            guard let one: Subscription = await replica.stored(id.stem), one.custody == .source
            else { return nil }
            // Stripe may bill one subscription of a customer that has moved.
            if one.status.ended == nil { return one.customer }
            customer = one.customer
        }
        guard let customer else { return nil }
        return await replica.customer(customer)?.details?.billing.isAtSource == true
            ? customer : nil
    }
}
