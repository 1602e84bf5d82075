public import Clearing
import Cluster
import Payments
public import Primitives
import StateStore

/// A fact about a shard's posting logs. The lines themselves follow from other facts.
public enum PostingEvent: Hashable, Sendable {
    public enum Change: Hashable, Sendable {
        case closed(before: CivilDay)
        /// Some pages of a month's sums, and then the mark that makes them count.
        case sums([PostingPage])
        case summed(before: CivilDay)
        case expired(before: CivilDay, [PostingPlace])
    }

    /// Both logs exist from here on, whatever version a later leader believes the cluster to have.
    case begun
    case changed(isLive: Bool, Change)

    /// A restore may divide the lines among shards in another way, so it adds them up again.
    package var isReplayed: Bool {
        switch self {
        case .begun, .changed(_, .closed): true
        case .changed(_, .sums), .changed(_, .summed), .changed(_, .expired): false
        }
    }
}

/// Writes the posting logs on every replica.
enum PostingLog {
    typealias Table = GatewayMachine.Table

    private static let (liveName, testName) = (AggregateName("live"), AggregateName("test"))

    static func head(isLive: Bool, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .postings, name: isLive ? liveName : testName)
    }

    static func heads(in group: GroupID) -> [AggregateKey] {
        [head(isLive: true, in: group), head(isLive: false, in: group)]
    }

    /// Adds the posted ones among the entries; false while the shard has no log.
    static func record(
        _ entries: some Sequence<LedgerEntry>, of subject: PostingSubject, with link: String,
        in currency: Currency, isLive: Bool, _ context: EntryContext, _ table: inout Table
    ) -> Bool {
        let lines = entries.lazy.map { PostingLine($0, of: subject, with: link, in: currency) }
        return append(lines, isLive: isLive, context, &table)
    }

    private static func append(
        _ lines: some Sequence<PostingLine?>, isLive: Bool, _ context: EntryContext,
        _ table: inout Table
    ) -> Bool {
        let key = head(isLive: isLive, in: context.group)
        guard var head = PostingHead(table.take(key)) else { return false }
        for case let line? in lines {
            if let page = head.append(line, at: context.time(isLive: isLive)) {
                store(page, isLive: isLive, context.group, &table)
            }
        }
        table.set(key, .postings(head))
        return true
    }

    /// Moves the new lines of a processor's account into the log, and returns the row to store.
    static func takeLines(of row: MoneyRow, _ context: EntryContext, _ table: inout Table)
        -> MoneyRow
    {
        guard var account = row.bookAccount, let isLive = account.isLive else { return row }
        begin(context, &table)
        _ = append(account.takeLines().lazy.map(Optional.some), isLive: isLive, context, &table)
        return if case .account = row { .account(account) } else { .inbox(.books(account)) }
    }

    static func evolve(_ event: PostingEvent, _ context: EntryContext, _ table: inout Table) {
        begin(context, &table)
        let group = context.group
        guard case .changed(let isLive, let change) = event,
            var head = PostingHead(table[head(isLive: isLive, in: group)])
        else { return }
        switch change {
        case .closed(let day):
            if let page = head.close(before: day) { store(page, isLive: isLive, group, &table) }
        case .sums(let pages):
            // The lines of a summed month may have expired while a slower writer read them.
            for page in pages where page.place.day >= head.summedBefore {
                store(page, isLive: isLive, group, &table)
            }
        case .summed(let day): head.summedBefore = max(head.summedBefore, day)
        case .expired(let day, let places):
            head.keptFrom = max(head.keptFrom, day)
            for place in places {
                table.remove(OpaqueRow(PostingPage(place), isLive: isLive).key(in: group))
            }
        }
        table.set(Self.head(isLive: isLive, in: group), .postings(head))
    }

    private static func begin(_ context: EntryContext, _ table: inout Table) {
        for isLive in [true, false] {
            let key = head(isLive: isLive, in: context.group)
            guard case nil = table[key] else { continue }
            table.set(key, .postings(PostingHead(since: CivilDay(context.time(isLive: isLive)))))
        }
    }

    private static func store(
        _ page: PostingPage, isLive: Bool, _ group: GroupID, _ table: inout Table
    ) {
        let row = OpaqueRow(page, isLive: isLive)
        table.set(row.key(in: group), .opaque(row))
    }
}

extension PostingHead {
    init?(_ aggregate: consuming GatewayAggregate?) {
        guard case .postings(let head)? = aggregate else { return nil }
        self = head
    }
}

extension OpaqueRow {
    /// Its list is in the order of the places.
    init(_ page: PostingPage, isLive: Bool) {
        let place = page.place
        let list = (isLive ? "live" : "test") + (place.content == .lines ? ":lines" : ":sums")
        self.init(
            kind: .postingPage, id: "\(list):\(place.day.number):\(10_000_000_000 + place.number)",
            owner: list, created: place.day.number, bytes: page.encoded)
    }
}

extension MoneyRow {
    package var bookAccount: BookAccount? {
        switch self {
        case .account(let account), .inbox(.books(let account)): account
        default: nil
        }
    }
}

extension PostingEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .begun: writer.fields(0)
        case .changed(let isLive, .closed(let day)): writer.fields(1, isLive, day)
        case .changed(let isLive, .sums(let pages)): writer.fields(2, isLive, pages)
        case .changed(let isLive, .summed(let day)): writer.fields(3, isLive, day)
        case .changed(let isLive, .expired(let day, let places)):
            writer.fields(4, isLive, day, places)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .begun
        case 1: self = .changed(isLive: try reader.field(), .closed(before: try reader.field()))
        case 2: self = .changed(isLive: try reader.field(), .sums(try reader.field()))
        case 3: self = .changed(isLive: try reader.field(), .summed(before: try reader.field()))
        case 4:
            self = .changed(
                isLive: try reader.field(), .expired(before: try reader.field(), try reader.field())
            )
        default: throw .invalid(what: "fact about postings", offset: start)
        }
    }
}
