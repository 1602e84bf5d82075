import Cluster
import Payments
import Primitives
import StateStore

// Answers merchants' queries from a replica that has passed a read barrier.

extension Replica where Machine == GatewayMachine {
    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, _ scan: ListScan
    ) async -> QueryReply {
        if let digest = asker.keyDigest, let account = await account(asker.merchant),
            !account.accepts(digest, isLive: asker.isLive, at: host.clusterTime.timestamp)
        {
            return .failure(.keyEnded)
        }
        switch query {
        case .payment(let id):
            let payment = await payment(id)
            let isTheirs = payment?.merchant == asker.merchant && payment?.isLive == asker.isLive
            return .payment(isTheirs ? payment : nil)
        case .paymentMethod(let id):
            let method = await method(id)
            let isTheirs = method?.merchant == asker.merchant && method?.isLive == asker.isLive
            return .paymentMethod(isTheirs ? method : nil)
        case .payments(let page):
            return await answer(page, by: asker)
        case .key(let digest):
            return await key(digest, of: asker.merchant)
        case .console(let query): return await answer(query, by: asker)
        case .account:
            return .object(await account(asker.merchant).map { .account($0) })
        case .customer(let id):
            return .object(await customer(id).flatMap { own(.customer($0), asker) })
        case .endpoint(let id):
            return .object(await endpoint(id).flatMap { own(.endpoint($0), asker) })
        case .setupIntent(let id):
            let now = host.clusterTime.timestamp
            return .object(
                await setupIntent(id).flatMap { own(.setupIntent($0.settled(at: now)), asker) })
        case .objects(let page):
            return await answer(page, by: asker)
        case .parts(let page):
            return await answer(page, by: asker)
        case .event(let number):
            let event = await event(number, of: MerchantMode(asker))
            return .events(event.map { [$0] } ?? [], hasMore: false)
        case .events(let page):
            return await answer(page, of: MerchantMode(asker), scan)
        case .money(let query): return await answer(query, of: MerchantMode(asker), scan)
        case .checkout(let query): return await answer(query, of: MerchantMode(asker), scan)
        case .search(let page): return await scan.answer(page, of: MerchantMode(asker))
        }
    }

    private func own(_ record: MerchantRecord, _ asker: MerchantAsker) -> MerchantRecord? {
        record.merchant == asker.merchant && record.isLive == asker.isLive ? record : nil
    }

    private func key(_ digest: [UInt8], of merchant: MerchantID) async -> QueryReply {
        guard let account = await account(merchant), let key = account.key(digest: digest) else {
            return .key(nil)
        }
        guard key.isValid(at: host.clusterTime.timestamp) else { return .failure(.keyEnded) }
        return .key(
            AuthenticatedKey(
                isLive: key.isLive, access: key.access, merchantName: account.settings.name,
                limits: account.settings.limits))
    }

    private func answer(_ page: PaymentPage, by asker: MerchantAsker) async -> QueryReply {
        guard let found = await list(page, merchant: asker.merchant, isLive: asker.isLive) else {
            switch page.cursor {
            case .after(let id), .before(let id): return .noSuchCursor(id)
            case nil: return .payments([], hasMore: false)
            }
        }
        let (part, hasMore) = page.trim(found)
        return .payments(part, hasMore: hasMore)
    }

    private func answer(_ page: ObjectPage, by asker: MerchantAsker) async -> QueryReply {
        guard let found = await list(page, merchant: asker.merchant, isLive: asker.isLive) else {
            return .noSuchObject
        }
        let (part, hasMore) = page.trim(found)
        return .objects(part, hasMore: hasMore)
    }

    private func answer(_ page: PartPage, by asker: MerchantAsker) async -> QueryReply {
        var page = page
        while true {
            guard let found = await list(page, by: asker) else { return .noSuchObject }
            let (places, hasMore) = page.trim(found)
            var parts: [PaymentPart] = []
            for place in places {
                guard let payment = await payment(place.payment) else { continue }
                // An attempt is a charge once it has an answer.
                if case .charges = page.kind, !payment.attempts[place.number].isCharge { continue }
                parts.append(PaymentPart(payment: payment, number: place.number))
            }
            // An empty page would end a caller's paging.
            guard parts.isEmpty, hasMore, let end = page.isBefore ? places.first : places.last
            else {
                return .parts(parts, hasMore: hasMore)
            }
            page = page.continued(from: PartID(payment: end.payment, number: end.number))
        }
    }

    private func answer(
        _ page: EventPage, of owner: MerchantMode, _ scan: ListScan
    ) async -> QueryReply {
        guard let found = await scan.lines(page, of: owner) else { return .failure(.unavailable) }
        var events: [MerchantEvent] = []
        for (number, line) in found.matches {
            // What cannot be shown any more has just grown too old.
            if let event = await event(line, number, of: owner) { events.append(event) }
        }
        return .events(events, hasMore: found.hasMore)
    }
}

extension ListPage {
    /// The page out of rows that have one more than its limit if there are more. The extra row is
    /// at the far end: the oldest, or the newest for a page before its cursor.
    func trim<Row>(_ rows: [Row]) -> ([Row], hasMore: Bool) {
        (Array(isBefore ? rows.suffix(limit) : rows.prefix(limit)), rows.count > limit)
    }
}
