package import Cluster
package import Gateway
import Payments
import Primitives
import Records
import StateStore

// Answers merchants' queries from a replica that has passed a read barrier.

extension Replica where Machine == GatewayMachine {
    package func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, _ scan: ListScan
    ) async -> QueryReply {
        if let digest = asker.keyDigest, let account = await account(asker.merchant),
            !account.accepts(digest, isLive: asker.isLive, at: host.clusterTime.timestamp),
            await token(digest, of: asker.merchant)?.isLive != asker.isLive
        {
            return .failure(.keyEnded)
        }
        if let reply = await TermsQueries.answer(query, of: MerchantMode(asker), scan) {
            return reply
        }
        if let app = AppView(ofCaller: asker.keyDigest, in: self),
            let reply = await app.answer(query, of: MerchantMode(asker), scan)
        {
            return reply
        }
        switch query {
        case .payment(let id):
            let payment = await payment(id)
            let isOwned = payment?.merchant == asker.merchant && payment?.isLive == asker.isLive
            return .payment(isOwned ? payment : nil)
        case .paymentMethod(let id):
            let method = await method(id)
            let isOwned = method?.merchant == asker.merchant && method?.isLive == asker.isLive
            return .paymentMethod(isOwned ? method : nil)
        case .payments(let page): return await answer(page, of: MerchantMode(asker))
        case .key(let digest):
            return await key(digest, of: asker.merchant)
        case .console(let query): return await answer(query, by: asker)
        case .account:
            return .object(await account(asker.merchant).map { .account($0) })
        case .record(let id): return await answer(id, of: MerchantMode(asker))
        case .objects(let page): return await answer(page, of: MerchantMode(asker))
        case .parts(let page): return await answer(page, of: MerchantMode(asker))
        case .event(let number):
            let event = await event(number, of: MerchantMode(asker))
            return .events(event.map { [$0] } ?? [], hasMore: false)
        case .events(let page):
            return await answer(page, of: MerchantMode(asker), scan)
        case .money(let query): return await answer(query, of: MerchantMode(asker), scan)
        case .checkout(let query): return await answer(query, of: MerchantMode(asker), scan)
        case .catalog(let page): return await answer(page, of: MerchantMode(asker), scan)
        case .billing(let query): return await answer(query, of: MerchantMode(asker), scan)
        case .move(let query):
            return await AliasQueries(replica: self, owner: MerchantMode(asker)).answer(query)
        case .lists(let page):
            return await scan.gateway?.lists.answer(page, of: MerchantMode(asker))
                ?? .failure(.unavailable)
        // A placeholder: only the shard's leader knows its links, and fills this in.
        case .offer: return .offer(needsProcessorPage: false)
        case .offline:
            return .offline(OfflineStanding(await offlineSettings(of: MerchantMode(asker)).terms))
        case .methods:
            let configuration = await methodConfiguration(of: MerchantMode(asker))
            return .methods(MethodOffer(enabled: configuration.enabled))
        case .search(let page): return await scan.answer(page, of: MerchantMode(asker))
        }
    }

    private func answer(
        _ page: EventPage, of owner: MerchantMode, _ scan: ListScan
    ) async -> QueryReply {
        guard let found = await scan.lines(page, of: owner) else { return .failure(.unavailable) }
        // A copy that adopts may never open, and the next one gives its events' ids to others.
        // Asked after the scan, during which the adoption may have begun.
        if host.clusterVersion.supports(.laterMoney), await restoration()?.phase == .adopting {
            return .failure(.closed)
        }
        var events: [MerchantEvent] = []
        for (number, line) in found.matches {
            // An event that has expired since the scan is left out.
            if let event = await event(line, number, of: owner) { events.append(event) }
        }
        return .events(events, hasMore: found.hasMore)
    }
}
