import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import ISO20022
import Primitives

// Reads the foreign files of one source for the shards whose links this node owns.
//
//   a file has stopped changing ─▶ which shards have not seen it? ─▶ read it whole ─┬─▶ refusal
//                                                                                   ▼
//   each shard's lines in portions ◀─ wanted ─ the shard's register ─ a repeat, or a refusal
//
// Files have no order, so a refused one holds up no other. Nothing here is stored: any node may
// take over at any line, or read beside this one.
actor InboxReader: LoopActor {
    /// The work for one shard.
    private struct Backlog {
        /// Quiet files that the shard was not asked about.
        var unasked: Set<String>
        /// Those that it has not seen, refused ones too.
        var wanted: Set<String> = []
        var refused: [String: String] = [:]
        /// The refusals that it has committed.
        var told: [FileRefusal]?
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let source: ClearingSource
    private let makeReader: @Sendable () -> any ForeignReader
    private let exchange: ExchangeParts
    private let reach: ReachKeeper
    /// Loop only.
    private let shards: @Sendable () -> ShardView
    /// The view of this round: lines are sorted and delivered under one map.
    private lazy var view = shards()
    /// The numbers of the shards that this node feeds now. Loop only.
    private let served: @Sendable () -> [Int]
    private let onNotice: @Sendable (GatewayNotice) -> Void
    private var folder: InboxFolder
    private var backlogs: [Int: Backlog] = [:]
    /// The first passes over wanted files.
    private var scans: [String: Result<ForeignFile, InboxPass.Fault>] = [:]
    /// The shards that have not answered in this round.
    private var silent: Set<Int> = []
    private var retriedAt: MonotonicInstant
    private var isStopped = false

    /// Time for an election and a commit. The other shards wait meanwhile.
    private static let patience = Duration.seconds(3)
    /// Refusals are retried: a disk may recover, and a future date may come.
    private static let retryInterval = Duration.seconds(30)
    /// The names or sales of one ask: some kilobytes.
    private static let nameCountMax = 256

    /// Nil for a source in Sunny's own format.
    init?(
        _ source: ClearingSource, _ exchange: ExchangeParts,
        shards: @escaping @Sendable () -> ShardView,
        reach: ReachKeeper, served: @escaping @Sendable () -> [Int],
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        guard let makeReader = source.makeReader else { return nil }
        self.source = source
        self.makeReader = makeReader
        self.exchange = exchange
        self.shards = shards
        self.reach = reach
        loop = reach.loop
        self.served = served
        self.onNotice = onNotice
        retriedAt = reach.loop.now
        folder = InboxFolder(source)
    }

    func start() {
        loop.spawn {
            while !isStopped {
                if let mark = shards().beginReading(source.name) {
                    await self.doRound()
                    mark.end()
                }
                await loop.sleep(for: .milliseconds(source.isLive ? 5000 : 100))
            }
        }
    }

    func stop() { isStopped = true }

    private func doRound() async {
        view = shards()
        let places = served().filter(view.has)
        let own = Set(places)
        backlogs = backlogs.filter { own.contains($0.key) }
        guard let first = places.first else { return }
        let feature: ClusterFeature = source.collectsDebits ? .regionalMethods : .foreignFiles
        guard view.shards[first].host.clusterVersion.supports(feature) else {
            return await waitForVersion(places)
        }
        silent = []
        for place in places where backlogs[place] == nil {
            backlogs[place] = Backlog(unasked: Set(folder.files.filter(\.value.isQuiet).keys))
        }
        if let trouble = await look(for: places) {
            let key = FileVersion(name: "", revision: []).key
            let refusal = FileRefusal(key: key, name: source.folder.incoming, reason: trouble)
            for place in places { await tell([refusal], to: place) }
            return
        }
        for place in places { await findWanted(by: place) }
        for (name, file) in await scanWanted() { await feed(file, named: name) }
        for place in places { await tell(refusals(of: place), to: place) }
    }

    private func waitForVersion(_ places: [Int]) async {
        let reason = "files in this format are read once all nodes run this release"
        for place in places {
            let deadline = loop.now + Self.patience
            let answer = await view.ask(.cursor(source: source.name), of: place, deadline: deadline)
            guard case .cursor(let cursor)? = answer, cursor.obstacle?.text != reason else {
                continue
            }
            _ = await view.ask(
                .obstruct(source: source.name, file: cursor.next.file, reason: reason),
                of: place, deadline: deadline)
        }
        await loop.sleep(for: .seconds(1))
    }

    private func ask(_ ask: InboxAsk, of place: Int) async -> InboxAnswer? {
        guard !isStopped, !silent.contains(place),
            case .inbox(let answer)? = await view.ask(
                .inbox(source: source.name, ask), of: place, deadline: loop.now + Self.patience)
        else {
            silent.insert(place)
            return nil
        }
        return answer
    }

    // MARK: Finding files

    /// Returns the reason why the folder cannot be listed.
    private func look(for places: [Int]) async -> String? {
        var hasFailed = true
        reach.beginCall(to: source.inbox)
        defer { reach.endCall(to: source.inbox, hasFailed: hasFailed) }
        let outcome = await exchange.run { [folder, watched = Set(scans.keys), now = loop.now] in
            var after = folder
            let found = try after.look(in: $0, watched: watched, at: now)
            return (after, found)
        }
        let found: (changed: [String], quiet: [String])
        do { (folder, found) = try outcome.get() } catch { return "\(error)" }
        hasFailed = folder.hasVanished
        let isRetry = loop.now - retriedAt >= Self.retryInterval
        if isRetry {
            retriedAt = loop.now
            scans = scans.filter { if case .failure(.unreadable) = $1 { false } else { true } }
        }
        for name in found.changed { scans[name] = nil }
        for place in places {
            guard var backlog = backlogs.removeValue(forKey: place) else { continue }
            backlog.unasked.subtract(found.changed)
            backlog.wanted.subtract(found.changed)
            backlog.unasked.formUnion(found.quiet)
            for name in found.changed { backlog.refused[name] = nil }
            if isRetry { backlog.refused = [:] }
            backlogs[place] = backlog
        }
        return nil
    }

    private func findWanted(by place: Int) async {
        var rest = (backlogs[place]?.unasked.sorted() ?? [])[...]
        while !rest.isEmpty {
            let names = Array(rest.prefix(Self.nameCountMax))
            let versions = names.map { folder.files[$0]!.version }
            guard case .places(let unseen)? = await ask(.unseen(versions), of: place) else {
                return
            }
            rest = rest.dropFirst(names.count)
            backlogs[place]?.unasked.subtract(names)
            backlogs[place]?.wanted.formUnion(
                unseen.filter(names.indices.contains).map { names[$0] })
        }
    }

    /// The wanted files that are well-formed, the oldest first.
    private func scanWanted() async -> [(name: String, file: ForeignFile)] {
        let wanted = backlogs.values.reduce(into: Set<String>()) { $0.formUnion($1.wanted) }
        scans = scans.filter { wanted.contains($0.key) }
        var files: [(name: String, file: ForeignFile)] = []
        for name in wanted.sorted() {
            if scans[name] == nil { scans[name] = await scan(name) }
            switch scans[name] {
            case .success(let file)?: files.append((name, file))
            case .failure(.folder)?:
                for place in backlogs.keys { backlogs[place]?.wanted.remove(name) }
            case .failure?, nil: break
            }
        }
        // A shorter name has the smaller number.
        return files.sorted {
            ($0.file.day?.number ?? .max, $0.name.count, $0.name)
                < ($1.file.day?.number ?? .max, $1.name.count, $1.name)
        }
    }

    private func pass(over name: String, prefixCount: Int? = nil) -> InboxPass {
        InboxPass(
            folder.path(of: name), revision: folder.files[name]!.version.revision,
            ForeignScan(makeReader(), prefixCount: prefixCount))
    }

    private func scan(_ name: String, prefixCount: Int? = nil) async
        -> Result<ForeignFile, InboxPass.Fault>
    {
        var pass = pass(over: name, prefixCount: prefixCount)
        do {
            while !pass.hasEnded, !isStopped { _ = try await pass.next(exchange) }
        } catch {
            if case .changed = error {
                return .failure(.unreadable("it changed while it was read"))
            }
            return .failure(error)
        }
        guard pass.hasEnded else { return .failure(.changed) }
        var file = pass.scan.file(named: name, revision: folder.files[name]!.version.revision)
        if !view.shards[0].host.clusterVersion.supports(.windowOfDoubt) { file.steps = [] }
        return .success(file)
    }

    // MARK: Feeding

    /// A shard's part in the second pass.
    private struct Feed {
        let label: String
        var start: Int
        var entries: [InboxPortion.Entry] = []
    }

    private func offer(_ first: ForeignFile, named name: String) async -> [Int: Feed] {
        var (file, feeds) = (first, [Int: Feed]())
        for place in backlogs.keys.sorted()
        where backlogs[place]!.wanted.contains(name) && backlogs[place]!.refused[name] == nil {
            var answer = await ask(.offer(file), of: place)
            if case .verdict(.prefixWanted(let count))? = answer,
                case .success(let again) = await scan(name, prefixCount: count)
            {
                file = again
                answer = await ask(.offer(file), of: place)
            }
            switch answer {
            case .verdict(.known)?: backlogs[place]?.wanted.remove(name)
            case .verdict(.wanted(let label, let start))?:
                feeds[place] = Feed(label: label, start: start)
            case .verdict(.refused(let reason))?: backlogs[place]?.refused[name] = reason
            default: break
            }
        }
        return feeds
    }

    private func feed(_ file: ForeignFile, named name: String) async {
        var feeds = await offer(file, named: name)
        var (pass, count) = (pass(over: name), 0)
        let countsRows = feeds.keys.allSatisfy {
            view.shards[$0].host.clusterVersion.supports(.breakActions)
        }
        while !pass.hasEnded, !feeds.isEmpty {
            guard let lines = try? await pass.next(exchange) else { return scans[name] = nil }
            guard let places = await places(of: lines) else { return }
            var ambiguous: Set<Int> = []
            if countsRows, feeds[0] != nil {
                // Only the first shard has fees, so the others go on.
                if let found = await ambiguousFees(in: lines) {
                    ambiguous = found
                } else {
                    feeds[0] = nil
                }
            }
            for (read, place) in zip(lines, places) {
                count += 1
                guard let start = feeds[place]?.start, start < count else { continue }
                var mark = countsRows ? read.mark.map(file.renumbered) : nil
                if ambiguous.contains(read.row) { mark?.isExact = false }
                let line = ForeignLine(row: read.row, read.content, mark: mark)
                feeds[place]?.entries.append(InboxPortion.Entry(place: count - 1, line: line))
                guard let feed = feeds[place], feed.entries.count >= view.batchSize else {
                    continue
                }
                feeds[place] = await give(feed, upTo: count, of: file, named: name, to: place)
            }
            let own = Set(served())
            feeds = feeds.filter { own.contains($0.key) }
        }
        for (place, feed) in feeds.sorted(by: { $0.key < $1.key }) {
            _ = await give(feed, upTo: count, of: file, named: name, to: place)
        }
    }

    /// The first shard has the lines without a payment or payout. Nil when a shard is silent.
    private func places(of lines: [ForeignLine]) async -> [Int]? {
        let named: [ClearingLine?] = lines.map {
            switch $0.content {
            case .bank(let line): line.kind == .transfer ? nil : line
            case .acquirer(let line): line.distinctLookup
            case .debit(let line):
                ClearingLine(
                    .sale, reference: line.reference.attempt, item: "", amount: 0, currency: "")
            case .unclear, .ignored: nil
            }
        }
        let locator = LineLocator(
            source: source.name, isBank: source.isBank, view: view, isBinding: source.mapping != nil
        )
        guard var found = await locator.places(of: named.compactMap { $0 })?[...] else {
            return nil
        }
        var places = named.map { $0 == nil ? 0 : found.removeFirst() }
        guard view.shards[0].host.clusterVersion.supports(.adoptionFacts) else { return places }
        // No shard knows a debit that a restore has lost, and a split may have moved its merchant
        // away from its sender. The record of its order tells every reader the same slot.
        for (index, line) in lines.enumerated() {
            guard case .debit(let debit) = line.content, case let told = debit.reference,
                places[index] == Int(told.shard),
                view.map.family(of: GroupID(told.shard)).count > 1,
                let first = ProcessorReference(told.attempt + told.attempt.suffix(9) + told.salt)
            else { continue }
            let path = "\(source.folder.sent)/\(DebitReference(first, isRefund: false))"
            let record = await exchange.run { files -> [UInt8] in
                try files.revision(of: path) == nil
                    ? [] : files.read(path, at: 0, count: ProcessorReference.characterCountMax)
            }
            guard case .success(let bytes) = record else { return nil }
            let whole = (try? TextDecoder.text(bytes)).flatMap(ProcessorReference.init)
            if whole == first, let slot = whole?.slot { places[index] = view.place(of: slot) }
        }
        return places
    }

    /// The rows of fees whose reference is that of a payment that may have two equal ones. Nil when
    /// a shard is silent.
    private func ambiguousFees(in lines: [ForeignLine]) async -> Set<Int>? {
        let fees = lines.filter { $0.namedSale?.lookup != nil }
        guard !fees.isEmpty else { return [] }
        let sales = fees.compactMap(\.namedSale)
        let locator = LineLocator(source: source.name, isBank: false, view: view)
        guard let places = await locator.places(of: sales.compactMap(\.lookup)) else { return nil }
        var rows: Set<Int> = []
        for place in view.places {
            let own: [Int] = sales.indices.filter { places[$0] == place }
            for start in stride(from: 0, to: own.count, by: Self.nameCountMax) {
                let asked = Array(own.dropFirst(start).prefix(Self.nameCountMax))
                let answer = await ask(.equalFees(asked.map { sales[$0] }), of: place)
                guard case .places(let found)? = answer else { return nil }
                for index in found where asked.indices.contains(index) {
                    rows.insert(fees[asked[index]].row)
                }
            }
        }
        return rows
    }

    /// Nil once the shard takes no more of the file.
    private func give(
        _ feed: Feed, upTo end: Int, of file: ForeignFile, named name: String, to place: Int
    ) async -> Feed? {
        var (start, movedAt) = (feed.start, loop.now)
        repeat {
            let portion = InboxPortion(
                label: feed.label, version: file.version, lines: file.lines, start: start, end: end,
                entries: feed.entries)
            guard case .verdict(let verdict)? = await ask(.portion(portion), of: place) else {
                return nil
            }
            guard case .wanted(_, let next) = verdict else {
                if verdict == .known { backlogs[place]?.wanted.remove(name) }
                return nil
            }
            // The shard is busy, or waits for the answer to a request.
            if next == start {
                await loop.sleep(for: .milliseconds(20))
            } else {
                (start, movedAt) = (next, loop.now)
            }
            guard loop.now - movedAt < Self.retryInterval else { return nil }
        } while start < end
        return Feed(label: feed.label, start: start)
    }

    // MARK: Refusals

    /// Nil while many files are not judged, as after a start.
    private func refusals(of place: Int) -> [FileRefusal]? {
        guard let backlog = backlogs[place] else { return nil }
        var reasons: [(name: String, reason: String?)] = []
        for name in backlog.wanted.sorted() {
            switch scans[name] {
            case .failure(.malformed(let reason))?, .failure(.unreadable(let reason))?:
                reasons.append((name, reason))
            case .failure?, .success?, nil: reasons.append((name, backlog.refused[name]))
            }
        }
        let unjudged = folder.changing + backlog.unasked
        reasons = reasons.filter { $0.reason != nil } + reasons.filter { $0.reason == nil }
        guard reasons.count(where: { $0.reason == nil }) + unjudged.count <= FileRefusal.countMax
        else { return nil }
        return (reasons.prefix(FileRefusal.countMax) + unjudged.sorted().map { ($0, nil) }).map {
            FileRefusal(
                key: folder.files[$0.name]!.version.key,
                name: ForeignText.shown($0.name, countMax: 120),
                reason: $0.reason.map { ForeignText.shown($0) })
        }
    }

    private func tell(_ refusals: [FileRefusal]?, to place: Int) async {
        let before = backlogs[place]?.told
        guard let refusals, refusals != before, await ask(.refusals(refusals), of: place) != nil
        else { return }
        backlogs[place]?.told = refusals
        guard place == backlogs.keys.min() else { return }
        for refusal in refusals where before?.contains(refusal) != true {
            guard let reason = refusal.reason else { continue }
            onNotice(.foreignFileRefused(source: source.name, name: refusal.name, reason: reason))
        }
    }
}

extension AcquirerLine {
    /// A shard that disowns this row still claims the later rows of its payment.
    fileprivate var distinctLookup: ClearingLine? {
        guard var line = lookup else { return nil }
        (line.amount, line.due) = (gross.units, day)
        return line
    }
}
