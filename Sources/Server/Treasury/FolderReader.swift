import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Payments
import Primitives

// Reads the files of one source for the shards whose links this node owns.
//
//   the shards' cursors ─▶ next file ─┬─ absent, and later ones are there ─▶ obstacle
//                                     ├─ not whole, or another's ──────────▶ obstacle
//                                     └─ read again: each shard's lines in batches ─▶ cursors
//
// Nothing here is stored: any node may take over at any line, or read beside this one.
actor FolderReader: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let source: ClearingSource
    private let exchange: ExchangeParts
    private let reach: ReachKeeper
    /// Loop only.
    private let shards: @Sendable () -> ShardView
    /// The view of this round: lines are sorted and delivered under one map.
    private lazy var view = shards()
    /// The numbers of the shards that this node feeds now. Loop only.
    private let served: @Sendable () -> [Int]
    private let onNotice: @Sendable (GatewayNotice) -> Void
    private var cursors: [Int: ClearingCursor] = [:]
    /// The verdicts on files that shards wait for, which hold until a file changes.
    private var verdicts:
        [Int: (revision: [Int64], result: Result<ClearingSummary, ClearingError>)] = [:]
    /// The sums of those files by currency, which the acquirer transfers.
    private var sums: [Int: [String: Int128]] = [:]
    /// Whether the bank's files confirm these transfers.
    private let isConfirmed: Bool
    /// The last look at the folder, and its time.
    private var listing: (files: FolderListing, at: MonotonicInstant)?
    private var isStopped = false

    /// Time for an election and a commit. The other shards wait meanwhile.
    private static let patience = Duration.seconds(3)
    /// A folder may hold years of files.
    private static let listingInterval = Duration.seconds(2)

    init(
        _ source: ClearingSource, _ exchange: ExchangeParts,
        shards: @escaping @Sendable () -> ShardView,
        isConfirmed: Bool, reach: ReachKeeper, served: @escaping @Sendable () -> [Int],
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        self.source = source
        self.exchange = exchange
        self.shards = shards
        self.isConfirmed = isConfirmed
        self.reach = reach
        loop = reach.loop
        self.served = served
        self.onNotice = onNotice
    }

    func start() {
        loop.spawn {
            while !isStopped {
                let mark = shards().beginReading(source.name)
                let hasMore = mark == nil ? false : await self.readNext()
                mark?.end()
                if !hasMore { await loop.sleep(for: pause) }
            }
        }
    }

    /// Tests wait for their disputes and days; but each look asks about every shard.
    private var pause: Duration {
        .milliseconds(source.isLive ? 5000 : max(100, 5 * view.shards.count))
    }

    func stop() { isStopped = true }

    /// False when there was nothing to read.
    private func readNext() async -> Bool {
        view = shards()
        let places = served().filter(view.has)
        let wanted = Set(places)
        cursors = cursors.filter { wanted.contains($0.key) }
        for place in places where cursors[place] == nil {
            await ask(.cursor(source: source.name), of: place)
        }
        let numbers = Set(cursors.values.map { $0.next.file })
        verdicts = verdicts.filter { numbers.contains($0.key) }
        sums = sums.filter { numbers.contains($0.key) }
        var hasRead = false
        for number in numbers.sorted() {
            let waiting = places.filter { cursors[$0]?.next.file == number }
            do throws(ClearingError) {
                guard let (file, start) = try await verify(number) else { continue }
                if waiting.contains(0), await !announce(file) { continue }
                try await feed(file, from: start, to: waiting)
                hasRead = hasRead || waiting.contains { cursors[$0]?.next.file ?? 0 > number }
            } catch {
                await obstruct(waiting, at: number, "\(error)")
            }
        }
        return hasRead
    }

    /// A shard that does not answer has no cursor, and is left out until the next file.
    private func ask(_ ask: ClearingAsk, of place: Int) async {
        let answer =
            isStopped ? nil : await view.ask(ask, of: place, deadline: loop.now + Self.patience)
        cursors[place] = if case .cursor(let cursor)? = answer { cursor } else { nil }
    }

    private func obstruct(_ places: [Int], at number: Int, _ reason: String) async {
        let untold = places.filter { cursors[$0]?.obstacle?.text != reason }
        // An operator may skip the file, so these are asked for their cursors again.
        for place in places where !untold.contains(place) { cursors[place] = nil }
        for place in untold {
            await ask(.obstruct(source: source.name, file: number, reason: reason), of: place)
        }
        guard untold.contains(where: { cursors[$0]?.obstacle?.text == reason }) else { return }
        onNotice(.fileRefused(source: source.name, number: number, reason: reason))
    }

    /// The start of a file; nil while it is not due.
    private func find(_ number: Int) async throws(ClearingError) -> FilePortions? {
        let folder = source.folder
        var hasFailed = true
        reach.beginCall(to: source.inbox)
        defer { reach.endCall(to: source.inbox, hasFailed: hasFailed) }
        // Listed first: a file that arrives in between is no gap.
        if listing.map({ loop.now - $0.at > Self.listingInterval }) ?? true {
            let files = await exchange.run { try FolderListing(folder, in: $0) }
            listing = (try files.get(), loop.now)
        }
        let other = listing?.files.otherNames[number].map { ["\(folder.incoming)/\($0)"] }
        for path in [folder.file(number)] + (other ?? []) {
            if let revision = try await exchange.run({ try $0.revision(of: path) }).get() {
                hasFailed = false
                return FilePortions(path: path, revision: revision)
            }
        }
        hasFailed = number > 1 && listing?.files.isPresent == false
        guard listing?.files.newest ?? 0 > number else { return nil }
        throw ClearingError("missing, and later files are there")
    }

    /// The file and its start, once it was read to its end; nil while it is not due.
    private func verify(_ number: Int) async throws(ClearingError)
        -> (ClearingSummary, FilePortions)?
    {
        guard let start = try await find(number) else { return nil }
        let revision = start.revision
        if verdicts[number]?.revision != revision {
            var portions = start
            do throws(ClearingError) {
                sums[number] = [:]
                while !portions.hasEnded, !isStopped {
                    for line in try await portions.next(exchange)
                    where isConfirmed && Currency(code: line.currency) != nil {
                        sums[number]?[line.currency, default: 0] += Int128(line.settledAmount)
                    }
                }
                verdicts[number] = (revision, .success(try portions.parser.summary()))
            } catch {
                // A read error is retried; malformed text is final.
                guard portions.isMalformed || portions.hasEnded else { throw error }
                verdicts[number] = (revision, .failure(error))
            }
        }
        let file = try verdicts[number]!.result.get()
        guard file.header.source == source.name else {
            throw ClearingError("its header names another source than \(source.name)")
        }
        guard file.header.number == number else {
            throw ClearingError("it is a copy of file \(file.header.number), of \(file.header.day)")
        }
        return (file, start)
    }

    /// Tells the first shard the file's transfers, before its lines; false when it does not answer.
    private func announce(_ file: ClearingSummary) async -> Bool {
        let number = file.header.number
        let amounts = sums[number, default: [:]].filter { $0.value != 0 }.sorted { $0.key < $1.key }
            .map { BookAmount(Int64(clamping: $0.value), $0.key) }
        guard !amounts.isEmpty, view.shards[0].host.clusterVersion.supports(.foreignFiles) else {
            return true
        }
        let ask = ClearingAsk.inbox(source: source.name, .announce(file: number, amounts))
        return await view.ask(ask, of: 0, deadline: loop.now + Self.patience) != nil
    }

    private func feed(_ file: ClearingSummary, from start: FilePortions, to places: [Int])
        async throws(ClearingError)
    {
        guard places.allSatisfy({ cursors[$0]?.wants(file) ?? true }) else {
            throw ClearingError("it has changed since it was begun: put the first one back")
        }
        var gathered = Dictionary(
            uniqueKeysWithValues: places.map { ($0, [ClearingBatch.Entry]()) })
        let locator = LineLocator(
            source: source.name, isBank: source.isBank, view: view, isBinding: true)
        var portions = start
        var count = 0
        while !portions.hasEnded, !gathered.isEmpty {
            let lines = try await portions.next(exchange)
            guard let found = await locator.places(of: lines) else { return }
            for (line, place) in zip(lines, found) {
                gathered[place]?.append(ClearingBatch.Entry(place: count, line: line))
                count += 1
                guard let entries = gathered[place], entries.count >= view.batchSize
                else { continue }
                gathered[place] = await give(entries, of: file, upTo: count, to: place) ? [] : nil
            }
            let wanted = Set(served())
            gathered = gathered.filter { wanted.contains($0.key) }
        }
        for place in places {
            if let entries = gathered[place] {
                _ = await give(entries, of: file, upTo: count, to: place)
            }
        }
    }

    /// True once the shard has passed `end`.
    private func give(
        _ entries: [ClearingBatch.Entry], of file: ClearingSummary, upTo end: Int, to place: Int
    ) async -> Bool {
        while let cursor = cursors[place], cursor.wants(file) {
            let start = cursor.next.place
            if start >= end, file.lineCount > 0 { return true }
            await ask(
                .batch(ClearingBatch(file: file, start: start, end: end, entries: entries)),
                of: place)
            guard cursors[place]?.obstacle == nil else { return false }
            // The shard is busy, or waits for the answer to a request.
            if cursors[place] == cursor { await loop.sleep(for: .milliseconds(20)) }
        }
        return false
    }
}

/// The numbered files of a folder.
private struct FolderListing: Sendable {
    private(set) var newest = 0
    /// Those with another ending than `.csv`, such as `.CSV`.
    private(set) var otherNames: [Int: String] = [:]
    let isPresent: Bool

    init(_ folder: ClearingFolder, in files: any FileExchange) throws {
        let names = try files.list(folder.incoming)
        isPresent = try !names.isEmpty || folder.isPresent(in: files)
        for name in names {
            guard let number = ClearingFolder.number(ofFile: name) else { continue }
            newest = max(newest, number)
            if !name.hasSuffix(".csv") { otherNames[number] = name }
        }
    }
}

/// One pass over a file, about a thousand lines at a time.
private struct FilePortions: Sendable {
    let path: String
    let revision: [Int64]
    var parser = ClearingParser()
    var offset = 0
    var hasEnded = false
    var isMalformed = false

    mutating func next(_ exchange: ExchangeParts) async throws(ClearingError) -> [ClearingLine] {
        let (after, lines) = try await exchange.run { [self] files in
            let bytes = try files.read(path, at: offset, count: 64 << 10)
            guard try files.revision(of: path) == revision else {
                throw ClearingError("it is still being written")
            }
            var after = self
            after.offset += bytes.count
            after.hasEnded = bytes.isEmpty
            let lines = Result { () throws(ClearingError) in try after.parser.feed(bytes) }
            if case .failure = lines { after.isMalformed = true }
            return (after, lines)
        }.get()
        self = after
        return try lines.get()
    }
}
