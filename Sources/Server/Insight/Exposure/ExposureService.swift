import Cluster
package import Environment
package import Gateway
import Packs
import Payments
package import Primitives
import Records
import StateStore
import Topology

/// Ranks a shard's merchants by exposure, and counts those with a warning sign for the metrics.
package actor ExposureService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// A count of the warning signs. It holds until the next entry, or the next day.
    private struct Survey {
        let applied: LogIndex
        let day: CivilDay
        let keptUntil: MonotonicInstant
        let signs: [(mode: String, sign: MerchantExposure.Sign)]
    }

    private let shard: ShardGateway
    private var survey: Survey?
    private var isSurveying = false

    /// A survey is kept so many times as long as it took, which bounds its share of the node.
    private static let restFactor = 500
    /// The longest delay of an alert.
    private static let restMax = Duration.seconds(300)

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    private var today: CivilDay { CivilDay(shard.clock.nextStamp()) }

    package func answer(_ ask: ExposureAsk, deadline: MonotonicInstant) async -> ExposureAsk.Answer?
    {
        guard await shard.confirmLeadership(), let slots = await shard.replica.servedSlots(),
            let values = await values(isLive: ask.isLive)
        else { return nil }
        var found: [MerchantExposure]
        if let merchant = ask.merchant {
            guard slots.contains(merchant.stem.slot),
                let one = await read(MerchantMode(merchant: merchant, isLive: ask.isLive), values)
            else { return nil }
            found = [one]
        } else {
            found = await readSales(isLive: ask.isLive, values)
            await addBalances(to: &found, isLive: ask.isLive, values)
        }
        var first: [(rank: ExposureRank, exposure: MerchantExposure)] = []
        for one in found where !ask.needsSign || !one.signs.isEmpty {
            let rank = ExposureRank(cents: one.cents(values), merchant: one.merchant)
            if let after = ask.after, rank <= after { continue }
            first.insert((rank, one), at: (first.lastIndex { $0.rank < rank } ?? -1) + 1)
            if first.count > ExposureAsk.pageCount + 1 { first.removeLast() }
        }
        await prefetchAccounts(first.map { $0.exposure })
        var lines: [ExposureAsk.Line] = []
        for (rank, exposure) in first {
            let account = await shard.replica.account(rank.merchant)
            guard account != nil || !exposure.funds.isEmpty else { continue }
            lines.append(
                ExposureAsk.Line(
                    rank: rank, exposure: exposure, name: account?.settings.name ?? "",
                    isClosed: account?.closed != nil,
                    holdsPayouts: account?.controls.holdsPayouts == true))
        }
        guard await shard.replica.servedSlots() == slots, !shard.hasEnded else { return nil }
        return ExposureAsk.Answer(slots: slots, lines: lines)
    }

    // MARK: Metrics

    /// Reports the last survey, so that a scrape never waits for the disk.
    package func addBacklog(to backlog: inout GatewayBacklog) {
        for (mode, sign) in survey?.signs ?? [] {
            switch sign {
            case .disputeRate: backlog.disputeRateCounts[mode]? += 1
            case .volumeJump: backlog.volumeJumpCounts[mode]? += 1
            }
        }
        let applied = shard.host.onLoop { $0.applied }
        if let survey,
            loop.now < survey.keptUntil || (survey.applied, survey.day) == (applied, today)
        {
            return
        }
        guard !isSurveying else { return }
        isSurveying = true
        loop.spawn { [self] in
            await shard.run(job: "survey of merchants") { await takeSurvey(at: applied) }
        }
    }

    /// Leaves out merchants whose payouts are held, so that an operator's hold ends the alert.
    private func takeSurvey(at applied: LogIndex) async {
        defer { isSurveying = false }
        let (begun, day) = (loop.now, today)
        var signs: [(mode: String, sign: MerchantExposure.Sign)] = []
        for isLive in [true, false] {
            guard let values = await values(isLive: isLive) else { return }
            for one in await readSales(isLive: isLive, values) where !one.signs.isEmpty {
                if await shard.replica.account(one.merchant)?.controls.holdsPayouts != true {
                    signs += one.signs.map { (isLive ? "live" : "test", $0) }
                }
            }
        }
        let rest = min((loop.now - begun) * Self.restFactor, Self.restMax)
        survey = Survey(applied: applied, day: day, keptUntil: loop.now + rest, signs: signs)
    }

    // MARK: Reading

    private func values(isLive: Bool) async -> EuroValues? {
        switch await shard.options.rates?.installedRates() ?? .noPack {
        case .loading: nil
        case .noPack: EuroValues(isLive ? RateTable([]) : InventedRates.table)
        case .pack(_, let table): EuroValues(table)
        }
    }

    private func prefetchAccounts(_ all: [MerchantExposure]) async {
        let group = shard.group
        await shard.replica.prefetch(
            all.map { .record(RecordID(.account, $0.merchant.stem), in: group) })
    }

    private func read(_ owner: MerchantMode, _ values: EuroValues) async -> MerchantExposure? {
        let (group, today) = (shard.group, today)
        let sales = AggregateKey.turnover(owner, in: group)
        let books = Currency.all.map { AggregateKey.books(owner, $0, in: group) }
        return await shard.replica.read(books + [sales]) { rows in
            var exposure = MerchantExposure(owner.merchant)
            if case .turnover(let turnover)? = rows[sales] {
                exposure = MerchantExposure(turnover, on: today, values)
            }
            for (currency, key) in zip(Currency.all, books) where rows[key] != nil {
                exposure.add(LedgerBalances(rows[key]), in: currency, values)
            }
            return exposure
        }
    }

    private func readSales(isLive: Bool, _ values: EuroValues) async -> [MerchantExposure] {
        var portions = shard.replica.portions(.turnover) { [today] rows in
            var found: [MerchantExposure] = []
            for case .turnover(let turnover) in rows where turnover.owner.isLive == isLive {
                found.append(MerchantExposure(turnover, on: today, values))
            }
            return found
        }
        var all: [MerchantExposure] = []
        while let portion = await portions.next() { all += portion }
        return all
    }

    /// Also adds the merchants that have books, and no counted sales.
    private func addBalances(
        to all: inout [MerchantExposure], isLive: Bool, _ values: EuroValues
    ) async {
        var portions = shard.replica.keyedPortions(.books) { keys, rows in
            var found: [(MerchantID, Currency, LedgerBalances)] = []
            for case (let key, .books(let books, let owner)) in zip(keys, rows) {
                let parts = key.id.split(separator: ":")
                guard let merchant = MerchantID(owner), parts.count == 3,
                    (parts[2] == "live") == isLive, let currency = Currency(code: parts[1])
                else { continue }
                found.append((merchant, currency, books))
            }
            return found
        }
        var places = Dictionary(zip(all.map { $0.merchant }, 0...)) { $1 }
        while let portion = await portions.next() {
            for (merchant, currency, books) in portion {
                let place = places[merchant] ?? all.count
                if place == all.count {
                    places[merchant] = place
                    all.append(MerchantExposure(merchant))
                }
                all[place].add(books, in: currency, values)
            }
        }
    }
}
