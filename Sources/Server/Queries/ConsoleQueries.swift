import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

extension Replica where Machine == GatewayMachine {
    func answer(_ query: ConsoleQuery, by asker: MerchantAsker) async -> QueryReply {
        let isClosed = await account(asker.merchant)?.closed != nil
        func reply(_ member: TeamMember?) -> QueryReply {
            .object(isClosed ? nil : member.map { .teamMember($0) })
        }
        switch query {
        case .member(let id):
            let member = await team(of: asker.merchant, only: id).first
            guard let binding = member?.access?.binding else { return reply(member) }
            // A change of the identity provider ends the sessions that it has authenticated.
            let provider: IdentityProvider? = await stored(asker.merchant.stem)
            guard let provider, provider.version == binding.version else { return reply(nil) }
            guard case .member(let owner)? = provider.maker else { return reply(member) }
            let isBacked = provider.isBacked(by: await team(of: asker.merchant, only: owner))
            return reply(isBacked ? member : nil)
        case .memberWithEmail(let email):
            return reply(await team(of: asker.merchant).first { $0.email == email })
        case .memberWithInvitation(let digest):
            let now = host.clusterTime.timestamp
            return reply(await team(of: asker.merchant).first { $0.isInvited(by: digest, at: now) })
        case .totals(let hour):
            let rows = await list(
                AggregateQuery(
                    group: group, kind: .totals, owner: MerchantMode(asker).listText,
                    createdFrom: hour, limit: Int(HourTotals.hourCount)))
            return .report(
                .totals(rows.compactMap { if case .totals(let one) = $0 { one } else { nil } }))
        case .delivery(let id):
            guard let endpoint = await endpoint(id), endpoint.merchant == asker.merchant,
                endpoint.isLive == asker.isLive, !endpoint.isDeleted,
                case .delivery(let progress)? = await fetch(.delivery(id, in: group))
            else { return .object(nil) }
            let owner = MerchantMode(asker)
            var ids: [String?] = []
            for one in progress.waiting.prefix(100) {
                ids.append(await event(one.number, of: owner)?.id.description)
            }
            return .report(.delivery(progress, feedEnd: await feed(owner).next, waiting: ids))
        case .changes(let merchant, let before, let limit):
            guard asker.merchant == .operators else { return .object(nil) }
            return .report(await changes(of: merchant, before: before, limit: min(limit, 100)))
        // Placeholders: only the shard's leader has these two in memory, and fills them in.
        case .rings: return .report(.rings([]))
        case .heldFunds: return .report(.heldFunds([]))
        case .records(let ids):
            var found: [MerchantRecord] = []
            for id in ids.prefix(ConsoleQuery.recordCountMax) {
                guard let one = await record(id), one.merchant == asker.merchant else { continue }
                found.append(one.withoutSecrets)
            }
            return .objects(found, hasMore: false)
        case .payouts(let ids):
            return .report(.payouts(await payouts(of: Array(ids.prefix(100)), MerchantMode(asker))))
        case .events(let id, let from, let through):
            return await events(of: id, from: from, through: through, MerchantMode(asker))
        }
    }

    /// The feed is sorted by time, so a binary search finds an old payment's events among millions.
    private func events(
        of payment: PaymentID, from: Int64, through: Int64, _ owner: MerchantMode
    ) async -> QueryReply {
        func page(_ index: UInt64) async -> FeedPage? {
            await self.page(with: index * UInt64(FeedPage.lineCountMax) + 1, of: owner)
        }
        var (low, high) = (UInt64(0), FeedPage.index(of: await feed(owner).next))
        while low < high {
            let middle = (low + high) / 2
            // A missing page has expired, so it is earlier.
            let isEarlier = await page(middle).map { $0.lastAt.seconds < from } ?? true
            if isEarlier { low = middle + 1 } else { high = middle }
        }
        var found: [MerchantEvent] = []
        for index in low..<low + UInt64(Self.searchedPageCountMax) {
            guard let page = await page(index), let lines = try? page.lines() else {
                return .events(found.reversed(), hasMore: false)
            }
            for (number, line) in zip(page.first..., lines) where line.at.seconds >= from {
                guard line.at.seconds <= through, found.count < 100 else {
                    return .events(found.reversed(), hasMore: line.at.seconds <= through)
                }
                guard case .payment(payment, _, _) = line.subject,
                    let event = await event(line, number, of: owner)
                else { continue }
                found.append(event)
            }
        }
        return .events(found.reversed(), hasMore: true)
    }

    private func changes(of merchant: MerchantID, before: UInt64?, limit: Int) async
        -> ConsoleReport
    {
        let query = AggregateQuery(
            group: group, kind: .auditPlace, owner: "\(merchant)",
            createdThrough: before.map { Int64(clamping: $0) - 1 }, limit: limit + 1)
        let places = await list(query)
        var changes: [AuditedChange] = []
        for case .auditPlace(let place) in places.prefix(limit) {
            guard let request = await auditLine(place.request) else { continue }
            changes.append(AuditedChange(request: request, result: await auditLine(place.result)))
        }
        return .changes(changes, hasMore: places.count > limit)
    }

    private func auditLine(_ number: UInt64?) async -> AuditLine? {
        guard let number else { return nil }
        return await stored(AuditLine.stem(of: number))
    }
}
