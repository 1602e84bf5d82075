import Cluster
import Gateway
import Payments
import Primitives

/// Translates between the imported ids of one merchant and mode and their native ones.
struct AliasQueries {
    let replica: Replica<GatewayMachine>
    let owner: MerchantMode

    func answer(_ query: MoveQuery) async -> QueryReply {
        switch query {
        case .resolve(let texts): return .move(await resolve(texts))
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

    private func resolve(_ texts: [String]) async -> MoveReply {
        var found: [ResolvedID] = []
        for text in texts {
            guard let alias = await alias(owner.stem(ofImported: text)), alias.foreign == text
            else { continue }
            var id = ResolvedID(foreign: text, native: alias.native)
            id.customerAtSource = await customerAtSource(of: alias.native)
            found.append(id)
        }
        // Dry runs change nothing, so they send no request to Stripe.
        let move: Move? = await replica.stored(owner.moveID.stem)
        let hasCopied = move.map { !$0.finished.isEmpty || !$0.run.order.isDry } ?? false
        return .resolved(found, hasMove: hasCopied || found.contains { $0.customerAtSource != nil })
    }

    private func customerAtSource(of native: String) async -> CustomerID? {
        var customer = CustomerID(native)
        if let id = PaymentMethodID(native) { customer = await replica.method(id)?.customer }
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
