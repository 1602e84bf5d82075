import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Topology

extension Replica where Machine == GatewayMachine {
    func answer(
        _ query: MoneyQuery, of owner: MerchantMode, _ scan: ListScan
    ) async -> QueryReply {
        func own(_ record: MoneyRecord?) -> QueryReply {
            .object(record.flatMap { $0.owner == owner ? .money($0) : nil })
        }
        switch query {
        case .balance: return own(.balance(await balance(of: owner)))
        case .plan: return own(.plan(await plan(of: owner)))
        case .planUnlessHeld:
            return await own(holdsPayouts(of: owner.merchant) ? nil : .plan(plan(of: owner)))
        case .payout(let id): return own(await payout(id).map { .payout($0) })
        case .file(let id): return own(await file(id).map { .file($0) })
        case .logo: return own(await logo(of: owner).map { .file($0) })
        case .time:
            let lead = owner.isLive ? 0 : await facts().testLead ?? 0
            let now = host.clusterTime.timestamp.advanced(byMilliseconds: lead)
            return .report(.time(now, removedThrough: await carried(of: owner).removedThrough))
        case .contents(let id, let piece):
            if let run: ReportRun = await stored(id.stem), run.owner == owner {
                return await result(of: run, from: piece)
            }
            guard let file = await file(id), file.owner == owner,
                let bytes = await contents(of: file, from: piece, count: MoneyCommand.pieceCountMax)
            else { return .noSuchObject }
            return .contents(bytes)
        case .transaction(let id):
            guard let found = await transaction(id), found.source.owner == owner else {
                return .noSuchObject
            }
            return .transactions([found], hasMore: false)
        case .transactions(let page): return await answer(page, of: owner, scan)
        }
    }

    private func answer(
        _ page: TransactionPage, of owner: MerchantMode, _ scan: ListScan
    ) async -> QueryReply {
        var (kind, name) = (AggregateKind.transaction, owner.listText)
        if let id = page.payout {
            guard let terms = await payout(id)?.terms, terms.owner == owner,
                let period = terms.period
            else { return .noSuchObject }
            (kind, name) = (
                .share, Purse.list(of: owner, terms.amount.currency, period: period)
            )
        }
        var cursor: ListPosition?
        if let id = page.cursor {
            guard let found = await transaction(id), found.source.owner == owner else {
                return .noSuchObject
            }
            cursor = SearchPlace(found).position
        }
        let walk = ListWalk(
            from: page.createdFrom, through: page.createdThrough, cursor: cursor,
            isUpwards: page.isBefore)
        let filters = ListFilter.ofTransactions(type: page.type, page.currency)
        let found = await scan.page(
            of: SearchList(kind, owner: name), walk, limit: page.limit,
            filter: SearchFilter(filters)
        ) { object -> [BalanceTransaction] in
            guard case .transaction(let one) = object, filters.allSatisfy(one.filters.contains)
            else { return [] }
            return [one]
        }
        return found.map { .transactions($0.matches, hasMore: $0.hasMore) }
            ?? .failure(.unavailable)
    }

    /// Reads the next pieces of a report. Bypasses the cache, which a download would fill.
    private func result(of run: ReportRun, from first: Int) async -> QueryReply {
        let keys = (0..<run.pieceCount).dropFirst(first).prefix(MoneyCommand.pieceCountMax).map {
            AggregateKey.piece($0, of: run.file, in: group)
        }
        guard run.byteCount != nil, !keys.isEmpty else { return .noSuchObject }
        let reply = await read(keys) { rows -> QueryReply in
            var bytes: [UInt8] = []
            for key in keys {
                guard case .money(.piece(_, _, let piece))? = rows[key], !piece.isEmpty else {
                    return .noSuchObject
                }
                bytes += piece
            }
            return .contents(bytes)
        }
        return reply ?? .failure(.unavailable)
    }
}

extension BalanceTransaction {
    /// The list filters that it matches.
    var filters: [ListFilter] { ListFilter.ofTransactions(type: words.type, source.currency) }
}

extension ListFilter {
    fileprivate static func ofTransactions(type: String?, _ currency: Currency?) -> [ListFilter] {
        all(["type": type, "currency": currency?.code])
    }
}
