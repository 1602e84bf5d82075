import Clearing
import Gateway
import Links
package import Node
import Payments
import Primitives
import Settings
import Treasury

/// `/admin/settlement`: the test clock, and the files of acquirers and banks, over all shards.
package struct SettlementPage: Codable, Sendable {
    package struct Source: Codable, Sendable {
        package let name: String
        package let isBank: Bool
        package let isLive: Bool
        /// Every shard has read the files up to this one.
        package let readThrough: Int
        /// The last day that is closed.
        package let closedDay: String?
        /// Whether that is yesterday.
        package let isCurrent: Bool
    }

    /// An account at a processor or a mapped acquirer, of which a batch was read or refused.
    package struct Account: Codable, Sendable {
        /// Sums over all its batches, in the API's units.
        package struct Sums: Codable, Sendable {
            package let currency: String
            /// Captures less refunds and chargebacks, before fees.
            package let payments: Int64
            package let fees: Int64
            package let reserve: Int64
            package let carried: Int64
            /// Given for other currencies; negative where it was received for them.
            package let converted: Int64
            /// Gained by lines that are about no payment of this cluster, or do not fit theirs.
            package let unexplained: Int64
            package let paidOut: Int64
        }

        /// `LINK`, or `LINK/acct_…`.
        package let name: String
        package let isLive: Bool
        /// Every shard has read so many batches.
        package let readThrough: Int
        /// The processor's name of the last of them.
        package let lastBatch: String?
        package let sums: [Sums]
    }

    package struct File: Codable, Sendable {
        package let source: String
        package let number: Int
        package let day: String
        package let closesDay: Bool
        package let lines: Int
        package let applied: Int
        package let broken: Int
        package let isRead: Bool

        // Of a foreign file, whose number is 0.

        package var label: String?
        package var name: String?
        /// The name of the file that had its lines first.
        package var repeats: String?
        /// The rows and entries that do not concern the gateway.
        package var ignored: Int?

        package var id: String { "\(source):\(label ?? "\(number)")" }
    }

    /// Money that an acquirer's file announces.
    package struct Transfer: Codable, Sendable {
        package let id: String
        /// On which the file was read.
        package let day: String
        package let amount: Int64
        package let currency: String
        /// Whether the bank has booked it.
        package let isConfirmed: Bool
    }

    package struct Break: Codable, Sendable {
        package let id: String
        package let kind: String
        package let source: String
        package let subject: String
        package let ageSeconds: Int64
        package let owner: String
        package let detail: String
        package let resolution: String?
        /// In the API's units, positive where the gateway gets it; nil where it states none.
        package var amount: Int64?
        package var currency: String?
        /// The source's movements less the ledger's; nil where the break explains no difference.
        package var difference: Int64?
        /// The commands that end it.
        package var actions: [String]?
        /// The fate of its money if it is only resolved.
        package var outlook: String?
    }

    package private(set) var testTime = ""
    package private(set) var testLeadMilliseconds: Int64 = 0
    /// Whether all shards have that lead, and have done what is due by it.
    package private(set) var isAtRest = true
    package private(set) var sources: [Source] = []
    /// Nil without a link whose processor has books.
    package private(set) var linksWithBooks: [String]?
    package private(set) var accounts: [Account]?
    /// With `files=COUNT`: each source's newest, up to `through=NUMBER`.
    package private(set) var files: [File] = []
    /// With `files`: the newest of each acquirer whose transfers the bank shows.
    package private(set) var transfers: [Transfer]?
    /// The oldest first; refused files always, and others with `breaks=open` or `breaks=all`.
    package private(set) var breaks: [Break] = []

    /// With `breaks=all`: the open windows of doubt; nil without any.
    package private(set) var doubts: [DoubtEntry]?

    /// Whether `/admin/adjustments` has operators' bookings; nil from an older release.
    package private(set) var hasAdjustments: Bool?

    /// Nil when a shard does not answer; empty in a cluster of an older version.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        let now = await node.now
        testTime = CivilText.text(now)
        hasAdjustments = await MoneyOperations(node).booksBreaks
        do throws(MoneyObstacle) {
            var shards: [ShardStanding] = []
            for case .standing(let shard) in try await MoneyOperations(node).ask(.standing) {
                shards.append(shard)
            }
            let lead = shards.map(\.testLead).max() ?? 0
            (testLeadMilliseconds, testTime) = (
                lead, CivilText.text(now.advanced(byMilliseconds: lead))
            )
            isAtRest = shards.allSatisfy { $0.isAtRest && $0.testLead == lead }
            for source in MoneyOperations(node).sources { add(source, shards, now) }
            let parts = Dictionary(
                grouping: try await MoneyOperations(node).accounts(.accounts), by: \.cursor.source)
            for link in MoneyOperations(node).linksWithBooks {
                linksWithBooks = (linksWithBooks ?? []) + [link.name]
                for name in parts.keys.sorted() where BookSource(name)?.link == link.name {
                    add(parts[name]!, isLive: link.isLive, shardCount: shards.count, now)
                }
            }
            if let count = parameters["files"].flatMap({ UInt16($0) }) {
                let through = parameters["through"].flatMap { Int32($0) } ?? .max
                let read = sources.map { ($0.name, $0.readThrough) }
                for source in read + (accounts ?? []).map({ ($0.name, $0.readThrough) }) {
                    try await addFiles(of: source, Int(count), through: max(0, Int(through)), node)
                }
                for source in await MoneyOperations(node).sourcesWithInboxes {
                    add(try await InboxListing(source, count: Int(count), node), of: source)
                }
            }
            for areOpen in ["open": [true], "all": [true, false]][parameters["breaks"] ?? ""] ?? []
            {
                for case .breaks(let found) in try await MoneyOperations(node).ask(
                    .breaks(areOpen: areOpen))
                {
                    for one in found { add(one, now, MoneyOperations(node).linksWithBooks) }
                }
            }
            // Each shard refuses a foreign file by itself.
            var ids: Set<String> = []
            breaks.removeAll {
                $0.kind == ClearingBreak.Kind.file.rawValue && !ids.insert($0.id).inserted
            }
            breaks.sort { ($1.ageSeconds, $0.id) < ($0.ageSeconds, $1.id) }
        } catch {
            guard case .tooOld = error else { return nil }
        }
        guard parameters["breaks"] == "all", await MoneyOperations(node).keepsDoubts else { return }
        guard let open = await DoubtEntry.all(of: node)?.filter(\.isOpen) else { return nil }
        if !open.isEmpty { doubts = open }
    }

    private func time(_ now: Timestamp, isLive: Bool) -> Timestamp {
        now.advanced(byMilliseconds: isLive ? 0 : testLeadMilliseconds)
    }

    private mutating func add(
        _ source: ClearingSource, _ shards: [ShardStanding], _ real: Timestamp
    ) {
        let (name, now) = (source.name, time(real, isLive: source.isLive))
        let cursors = shards.map {
            $0.cursors.first { $0.source == name } ?? ClearingCursor(source: name)
        }
        guard let last = cursors.min(by: { $0.next < $1.next }) else { return }
        sources.append(
            Source(
                name: name, isBank: source.isBank, isLive: source.isLive,
                readThrough: last.next.file - 1, closedDay: last.closing?.day.description,
                isCurrent: last.isCurrent(on: CivilDay(now))))
        let subject =
            source.makeReader == nil ? source.folder.file(last.next.file) : source.folder.incoming
        add(obstacleOf: last, subject: subject, now)
    }

    /// - Parameter parts: of the shards that have begun.
    private mutating func add(
        _ parts: [BookAccount], isLive: Bool, shardCount: Int, _ real: Timestamp
    ) {
        guard let last = parts.min(by: { $0.cursor.next < $1.cursor.next }) else { return }
        let name = last.cursor.source
        let haveAllBegun = parts.count == shardCount || BookSource(name)?.merchant != nil
        let account = Account(
            name: name, isLive: isLive, readThrough: haveAllBegun ? last.cursor.next.file - 1 : 0,
            lastBatch: haveAllBegun ? last.last : nil, sums: Self.sums(of: parts))
        accounts = (accounts ?? []) + [account]
        add(
            obstacleOf: last.cursor, subject: last.last.map { "after \($0)" } ?? "the first batch",
            time(real, isLive: isLive))
    }

    private static func sums(of parts: [BookAccount]) -> [Account.Sums] {
        Set(parts.flatMap(\.books.keys)).sorted().map { currency in
            func sum(_ accounts: LedgerAccount...) -> Int64 {
                let all = parts.flatMap { part in accounts.map { part.books[currency]?[$0] ?? 0 } }
                return Int64(clamping: all.reduce(0) { $0 + Int128($1) })
            }
            return Account.Sums(
                currency: currency.code,
                payments: 0 &- sum(.processorClearing, .acquirerReceivable),
                fees: sum(.processorFees), reserve: sum(.processorReserve),
                carried: sum(.carried, .merchantPending),
                converted: sum(.conversion), unexplained: 0 &- sum(.suspense),
                paidOut: sum(.bank))
        }
    }

    private mutating func add(_ inbox: InboxListing, of source: ClearingSource) {
        files += inbox.files
        if !inbox.transfers.isEmpty { transfers = (transfers ?? []) + inbox.transfers }
        guard !inbox.books.isEmpty else { return }
        let account = Account(
            name: source.name, isLive: source.isLive,
            readThrough: sources.first { $0.name == source.name }?.readThrough ?? 0,
            lastBatch: inbox.files.last { $0.isRead && $0.repeats == nil }?.name,
            sums: Self.sums(of: inbox.books))
        accounts = (accounts ?? []) + [account]
    }

    private mutating func add(obstacleOf last: ClearingCursor, subject: String, _ now: Timestamp) {
        guard let obstacle = last.obstacle else { return }
        let name = last.source
        breaks.append(
            Break(
                id: "\(name):\(last.next.file)", kind: "file", source: name, subject: subject,
                ageSeconds: max(0, now.seconds - obstacle.since.seconds), owner: name,
                detail: obstacle.text, resolution: nil, actions: [BreakCommand.skip.rawValue]))
    }

    private mutating func add(_ found: ClearingBreak, _ real: Timestamp, _ links: [LinkOptions]) {
        let isLive =
            sources.first { $0.name == found.source }?.isLive
            ?? links.first { $0.name == BookSource(found.source)?.link }?.isLive
        let now = time(real, isLive: isLive ?? true)
        breaks.append(
            Break(
                id: found.id, kind: found.kind.rawValue, source: found.source,
                subject: found.subject, ageSeconds: max(0, now.seconds - found.since.seconds),
                owner: found.owner, detail: found.detail, resolution: found.resolution,
                amount: found.money?.amount.minorUnits, currency: found.money?.amount.currency.code,
                difference: found.difference?.minorUnits,
                actions: found.resolution == nil ? found.commands.map(\.rawValue) : [],
                outlook: found.resolution == nil ? found.outlook : nil))
    }

    private mutating func addFiles(
        of source: (name: String, readThrough: Int), _ count: Int, through: Int, _ node: Node
    )
        async throws(MoneyObstacle)
    {
        var parts: [Int: [FileProgress]] = [:]
        for case .files(let found) in try await MoneyOperations(node).ask(
            .files(source: source.name, through: through, count: count))
        {
            for part in found { parts[part.file.header.number, default: []].append(part) }
        }
        for (number, parts) in parts.sorted(by: { $0.key < $1.key }).suffix(count) {
            let file = parts[0].file
            files.append(
                File(
                    source: source.name, number: number, day: "\(file.header.day)",
                    closesDay: file.header.cutOver != nil, lines: file.lineCount,
                    applied: parts.reduce(0) { $0 + $1.appliedCount },
                    broken: parts.reduce(0) { $0 + $1.brokenCount },
                    isRead: number <= source.readThrough))
        }
    }
}
