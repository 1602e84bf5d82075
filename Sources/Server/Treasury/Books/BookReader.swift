import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import WebWire

// Reads the accounts of one link for the shards whose links this node owns.
//
//   the shards' accounts ─▶ next batch ─┬─ unreadable, cut off, a gap, a copy ─▶ obstacle
//                                       └─ each shard's lines in portions ─────▶ accounts
//   the processor's disputes ─▶ those that have changed ─▶ their shards, as notices
//   the shards' evidence ─▶ the processor
//
// Nothing here is stored: any node may take over at any line, or read beside this one.
actor BookReader: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let link: LinkOptions
    private let directory: LinkDirectory
    /// Loop only.
    private let shards: @Sendable () -> ShardView
    /// The view of this round: lines are sorted and delivered under one map.
    private lazy var view = shards()
    /// The numbers of the shards that this node feeds now. Loop only.
    private let served: @Sendable () -> [Int]
    private let onNotice: @Sendable (GatewayNotice) -> Void
    private lazy var rounds = Rounds<BookSource>(every: interval)
    /// The states of disputes that their shards have committed.
    private var told: [BookSource: Set<ProcessorNotice>] = [:]
    /// The shards that have no doubt about an account.
    private var certain: [BookSource: Set<Int>] = [:]
    /// The last errors that were logged, of an account's batches and of its disputes.
    private var troubles: [String: String] = [:]
    /// Reports come once a day, and evidence is due within days.
    private(set) var fetches = Retries<BookSource>(pauseMax: .seconds(7200))
    private var submissions = Retries<Int>(pauseMax: .seconds(1800))
    /// Whether a fetch of the present account has failed.
    private var hasFailed = false
    /// Whether a shard has not taken its part of that account.
    private var isUnfinished = false
    private var isStopped = false

    /// Time for an election and a commit.
    private static let patience = Duration.seconds(3)
    /// A dispute is decided within months.
    private static let disputeAge: Int64 = 180 * 86_400_000

    init(
        _ link: LinkOptions, _ directory: LinkDirectory,
        shards: @escaping @Sendable () -> ShardView,
        served: @escaping @Sendable () -> [Int],
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.link = link
        self.directory = directory
        self.shards = shards
        self.served = served
        self.onNotice = onNotice
        loop = directory.loop
    }

    /// Tests wait for a simulated processor, which is reached without TLS.
    private var pause: Duration {
        !link.isLive && link.web?.addresses[.reports]?.isSecure == false
            ? .seconds(1) : .seconds(60)
    }

    /// Processors ration the reads of a live account by the month.
    private var interval: Duration { link.isLive ? .seconds(1800) : pause }

    func start() {
        loop.spawn {
            while !isStopped {
                if let mark = shards().beginReading(link.name) {
                    await self.visitAccounts()
                    mark.end()
                }
                await loop.sleep(for: pause)
            }
        }
    }

    func stop() { isStopped = true }

    private func visitAccounts() async {
        let clients = served().isEmpty ? [] : BooksClient.all(of: link, in: directory)
        fetches.keep { source, _ in clients.contains { $0.source == source } }
        guard !clients.isEmpty else { return (rounds, told) = (Rounds(every: interval), [:]) }
        view = shards()
        for place in served().filter(view.has) where submissions.isDue(place, at: loop.now) {
            let isDone = await EvidenceCourier(view: view, place: place, clients: clients).run()
            submissions.tried(place, at: loop.now, hasFailed: !isDone)
        }
        for client in clients {
            let source = client.source
            view = shards()
            let own = source.merchant.map { view.place(of: $0.stem.slot) }
            let places = served().filter { view.has($0) && (own == nil || own == $0) }
            if places.isEmpty { fetches.tried(source, at: loop.now, hasFailed: false) }
            if fetches.isDue(source, at: loop.now) { await tellUnpaid(of: client, to: places) }
            guard !isStopped, !places.isEmpty, fetches.isDue(source, at: loop.now),
                rounds.isDue(source, at: loop.now)
            else { continue }
            if let all = client.sourcesOfCopy, await !haveGatewaysPayments(all) { continue }
            let start = loop.now
            (hasFailed, isUnfinished) = (false, false)
            await readDisputes(of: client, for: places)
            let window = await readWindow(of: client, for: places)
            while await readNext(of: client, for: places, window) {}
            fetches.tried(source, at: loop.now, hasFailed: hasFailed)
            rounds.note(source, begunAt: start, isFinished: !hasFailed && !isUnfinished)
        }
    }

    /// Reads the balances only for shards with overdue money.
    private func tellUnpaid(of client: BooksClient, to places: [Int]) async {
        guard client.needsPositiveBalance, client.source.merchant == nil,
            directory.clusterVersion.supports(.merchantControls)
        else { return }
        var balances: [UnpaidBalance]?
        for place in places {
            guard await ask(.unpaid(link: link.name, nil), of: place) != nil else { continue }
            do throws(BooksFault) {
                if balances == nil { balances = try await client.unpaidBalances() }
            } catch {
                // The next visit retries. A balance that is unreadable explains nothing.
                if case .unavailable = error { return }
                balances = []
            }
            _ = await ask(.unpaid(link: link.name, balances), of: place)
        }
    }

    private func haveGatewaysPayments(_ sources: [BookSource]) async -> Bool {
        for source in sources {
            // After a split, the sums so far are with a shard's parent.
            for place in view.places {
                if await ask(.account(source), of: place)?.hasGatewaysPayments == true {
                    return true
                }
            }
        }
        return false
    }

    private func readWindow(of client: BooksClient, for places: [Int]) async -> WindowReader {
        let known =
            directory.clusterVersion.supports(.windowOfDoubt)
            ? certain[client.source] ?? [] : Set(places)
        let window = await WindowReader(client, view, places: places.filter { !known.contains($0) })
        certain[client.source, default: []].formUnion(window.certain)
        do {
            let isRead = try await window.read(at: loop.wallTime, in: directory.clusterVersion)
            if !isRead || !window.hasAllAnswers { isUnfinished = true }
        } catch {
            hasFailed = true
            log("its list is \(error)", client.source, number: 0)
        }
        return window
    }

    private func readDisputes(of client: BooksClient, for places: [Int]) async {
        let oldest = loop.wallTime.advanced(byMilliseconds: -Self.disputeAge)
        let notices: [ProcessorNotice]
        do { notices = try await client.disputes(since: max(client.since, oldest)) } catch {
            hasFailed = true
            return log("its disputes are \(error)", client.source, number: 0)
        }
        var known = told[client.source, default: []].intersection(notices)
        for notice in notices where !known.contains(notice) && !isStopped {
            guard let readable = notice.known(in: directory.clusterVersion) else { continue }
            let own = client.source.merchant.map { view.place(of: $0.stem.slot) }
            let place = own ?? Int(notice.reference.shard)
            guard places.contains(place) else { continue }
            let linked = LinkedNotice(readable, link: link.name, account: client.source.merchant)
            if await view.shards[place].ask(linked, deadline: loop.now + Self.patience) != nil {
                known.insert(notice)
            } else {
                isUnfinished = true
            }
        }
        told[client.source] = known
    }

    /// False when no shard has finished a batch, or the changeover.
    private func readNext(of client: BooksClient, for places: [Int], _ window: WindowReader) async
        -> Bool
    {
        var waiting: [(place: Int, account: BookAccount)] = []
        for place in places {
            if let account = await ask(.account(client.source), of: place) {
                waiting.append((place, account))
            }
        }
        if directory.clusterVersion.supports(.processorActs),
            waiting.contains(where: { !$0.account.changeover.isAgreed })
        {
            return await changeOver(client.source)
        }
        var hasRead = false
        while let first = waiting.first?.account {
            func isAlike(_ other: BookAccount) -> Bool {
                other.last == first.last && other.changeover == first.changeover
                    && other.lastBeforeSkip == first.lastBeforeSkip
                    && other.unnamedDayBeforeSkip == first.unnamedDayBeforeSkip
            }
            let alike = waiting.filter { isAlike($0.account) }
            waiting.removeAll { isAlike($0.account) }
            var (batch, fault): (ProcessorBatch?, BooksFault?)
            do throws(BooksFault) {
                if let read = try await client.rewound(first) {
                    var reason = "a skip leads back before \(read), which was read"
                    var isHeld = false
                    for (place, _) in alike {
                        let after = await ask(.skip(client.source, through: read), of: place)
                        isHeld = isHeld || after?.last == first.last
                    }
                    // It has cut a batch that was begun before version 20, whose name is unknown.
                    if isHeld { reason += ", and has cut the next payout: skip through that one" }
                    throw BooksFault.refused(reason)
                }
                batch = try await client.batch(for: first)
            } catch { fault = error }
            hasFailed = hasFailed || fault != nil
            if case .unavailable? = fault {
                log("\(fault!)", client.source, number: first.cursor.next.file)
                continue
            }
            let summary = batch?.summary(of: client.source, number: 0)
            let lines = batch.map { client.lines(of: $0) } ?? []
            guard let entries = await sort(lines, of: client.source) else {
                isUnfinished = true
                continue
            }
            var finished: [Int] = []
            for (place, account) in alike {
                var reason = fault?.description
                if let batch, let file = summary?.numbered(account.cursor.next.file) {
                    reason = account.objection(to: file, batch)
                    if reason == nil {
                        let isRead = await give(
                            entries[place] ?? [], of: batch, file, account, place)
                        if isRead { finished.append(place) }
                        hasRead = hasRead || isRead
                        isUnfinished = isUnfinished || !isRead
                        continue
                    }
                }
                guard reason != account.cursor.obstacle?.text else { continue }
                _ = await ask(
                    .obstruct(client.source, last: account.last, reason: reason), of: place)
                if let reason { log(reason, client.source, number: account.cursor.next.file) }
            }
            if let batch { await window.passed(batch, at: finished) }
        }
        return hasRead
    }

    /// Halts all shards of an account, also those that other nodes feed, and gives them the
    /// agreement. False when one does not answer: any reader can repeat it.
    private func changeOver(_ source: BookSource) async -> Bool {
        let places = source.merchant.map { [view.place(of: $0.stem.slot)] } ?? Array(view.places)
        var accounts: [BookAccount] = []
        for place in places {
            guard let account = await ask(.changeOver(source, .halted), of: place) else {
                return stall(source, at: place)
            }
            accounts.append(account)
        }
        guard let agreed = Changeover(among: accounts) else { return false }
        for place in places {
            guard await ask(.changeOver(source, agreed), of: place) != nil else {
                return stall(source, at: place)
            }
        }
        return true
    }

    /// Always false. The other shards may be halted, so this must not pass in silence.
    private func stall(_ source: BookSource, at place: Int) -> Bool {
        guard !isStopped else { return false }
        hasFailed = true
        log("its batches wait for shard \(place), which does not answer", source, number: 1)
        return false
    }

    /// The lines by shard. The first shard has those of a link's account that name none.
    private func sort(_ given: [BookLine], of source: BookSource) async -> [Int: [BookPortion
        .Entry]]?
    {
        let lines = given.sorted { $0.kind.turn < $1.kind.turn }
        let entries = lines.enumerated().map { BookPortion.Entry(place: $0, line: $1) }
        if let merchant = source.merchant { return [view.place(of: merchant.stem.slot): entries] }
        let named = lines.map {
            ClearingLine(
                .sale, reference: $0.reference?.attempt ?? "", item: "", amount: 0, currency: "")
        }
        let places = await LineLocator(source: link.name, isBank: false, view: view).places(
            of: named)
        // A payment that a restore has lost is in no shard yet, and belongs to its merchant's.
        return places.map { [view] places in
            Dictionary(grouping: entries) {
                $0.line.reference?.slot.map(view.place(of:)) ?? places[$0.place]
            }
        }
    }

    /// True once the shard has read the batch to its end.
    private func give(
        _ entries: [BookPortion.Entry], of batch: ProcessorBatch, _ file: ClearingSummary,
        _ first: BookAccount, _ place: Int
    ) async -> Bool {
        var (account, rest, movedAt) = (first, entries[...], loop.now)
        while account.last == first.last, account.cursor.wants(file) {
            let start = account.cursor.next.place
            rest = rest.drop { $0.place < start }
            let next = Array(rest.prefix(view.batchSize))
            let portion = BookPortion(
                file: file, name: batch.name, last: first.last, start: start,
                end: rest.dropFirst(next.count).first?.place ?? file.lineCount, entries: next)
            guard loop.now - movedAt < Self.patience,
                let after = await ask(
                    .portion(portion, isAgreed: first.changeover.isAgreed), of: place)
            else { return false }
            // The shard is busy, or waits for the answer to a refund.
            let isHeldUp = after.cursor.next == account.cursor.next
            account = after
            if isHeldUp { await loop.sleep(for: .milliseconds(20)) } else { movedAt = loop.now }
        }
        return true
    }

    private func ask(_ ask: BooksAsk, of place: Int) async -> BookAccount? {
        guard !isStopped,
            case .accounts(let found)? = await view.ask(
                .books(ask), of: place, deadline: loop.now + Self.patience)
        else {
            isUnfinished = true
            return nil
        }
        return found.first
    }

    private func log(_ reason: String, _ source: BookSource, number: Int) {
        guard troubles.updateValue(reason, forKey: "\(source):\(number == 0)") != reason else {
            return
        }
        onNotice(.fileRefused(source: "\(source)", number: number, reason: reason))
    }
}
