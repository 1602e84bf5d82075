public import Archive
public import Clearing
package import Cluster
package import Environment
public import Payments
public import Primitives
package import StateStore

/// A row about backups or a restore. From version 6 of the cluster on.
public enum BackupRow: Hashable, Sendable {
    case catalog(BackupCatalog)
    case restoration(Restoration)
    /// The links for which the archive may promise `archive_first`. From version 21 on.
    case archivedFirst([String])
    /// A movement of money whose idempotency key was lost, by what a retry would ask for.
    /// `AdoptedKey` has all uses of such rows.
    case adopted(request: String, PaymentID)
    /// From version 21 on.
    case doubt(Doubt)
    case replay(ReplayPosition)
    case charge(WatchedCharge)
}

/// The backups of a shard's present history.
public struct BackupCatalog: Hashable, Sendable {
    /// Empty until a leader draws it.
    package var history = ""
    /// The newest base copy.
    public var base: BaseCopy?
    /// Oldest first.
    package var backups: [BackupRecord] = []

    /// Hourly backups for half a year; the row stays below the size of an entry.
    package static let countMax = 4400

    package init() {}
}

/// The origin of a restored shard, and its way back to work.
///
///     restored ─ take over ─▶ adopting ─ open ─▶ open
public struct Restoration: Hashable, Sendable {
    package enum Phase: Hashable, Sendable {
        case restored
        /// The original's revocations and erasures are here.
        case adopting
        case open(since: Timestamp)
    }

    /// The original's history; empty where it had no archive.
    package var history: String
    /// An entry of it that is in the state; later ones may be missing. 0 for a child that the
    /// restore has opened: its merchants' later entries begin in its ancestors' logs.
    package let index: LogIndex
    /// Idempotency keys from here on are lost.
    package var stamp: Timestamp
    package var phase = Phase.restored

    package init(history: String, index: LogIndex, stamp: Timestamp) {
        self.history = history
        self.index = index
        self.stamp = stamp
    }

    package var openedAt: Timestamp? { if case .open(let since) = phase { since } else { nil } }

    /// The entry that ends a restore. The shard starts closed behind it, with a history of its own.
    package var closingEntry: ShardEntry {
        let closed = Restoration(history: history, index: index, stamp: stamp)
        return ShardEntry(
            stamp: stamp,
            events: [.backup(.catalog(BackupCatalog())), .backup(.restoration(closed))])
    }
}

extension AggregateKey {
    package static func backup(_ id: String, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .backup, id: id)
    }
}

extension BackupRow {
    func key(in group: GroupID) -> AggregateKey {
        switch self {
        case .catalog: .backup("catalog", in: group)
        case .archivedFirst: .backup("archived-first", in: group)
        case .restoration: .backup("restoration", in: group)
        case .replay: .backup("replay", in: group)
        case .adopted(let request, _): .backup(request, in: group)
        case .charge(let charge): .backup(charge.id, in: group)
        case .doubt(let doubt): .backup("doubt \(doubt.source)", in: group)
        }
    }
}

extension Restoration {
    /// The origin in a stopped node's state; nil for a shard that it has never written.
    package init?(of group: GroupID, in store: StateStore, sealer: any Sealer) throws {
        guard let applied = try store.appliedState(of: group) else { return nil }
        var sealing = RowSealing(group, sealer, life: 0)
        var (history, stamp) = ("", Timestamp(milliseconds: 0))
        for row in try store.load([.shard(group), .backup("catalog", in: group)]) {
            guard let clear = sealing.open(row) else {
                throw ArchiveError("the data is sealed under keys that this vault does not have")
            }
            let aggregate = try GatewayAggregate(row: clear)
            if case .shard(let facts) = aggregate { stamp = facts.stamp }
            if case .backup(.catalog(let catalog)) = aggregate { history = catalog.history }
        }
        self.init(history: history, index: applied.index, stamp: stamp)
    }
}

extension Replica where Machine == GatewayMachine {
    package func catalog() async -> BackupCatalog {
        if case .backup(.catalog(let found))? = await fetch(.backup("catalog", in: group)) {
            found
        } else {
            BackupCatalog()
        }
    }

    package func windowOfDoubt() async -> WindowOfDoubt {
        WindowOfDoubt(
            await openAggregates(.backup).compactMap {
                if case .backup(.doubt(let doubt)) = $0 { doubt } else { nil }
            })
    }

    package func linksArchivedFirst() async -> [String] {
        let row = await fetch(BackupRow.archivedFirst([]).key(in: group))
        return if case .backup(.archivedFirst(let links))? = row { links } else { [] }
    }

    package func restoration() async -> Restoration? {
        if case .backup(.restoration(let found))? = await fetch(.backup("restoration", in: group)) {
            found
        } else {
            nil
        }
    }
}

extension BackupRow: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .catalog(let catalog): writer.fields(0, catalog)
        case .archivedFirst(let links): writer.fields(20, links)
        case .restoration(let restoration): writer.fields(1, restoration)
        case .adopted(let request, let payment): writer.fields(2, request, payment)
        case .charge(let charge): writer.fields(9, charge)
        case .doubt(let doubt): writer.fields(10, doubt)
        case .replay(let position): writer.fields(30, position)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .catalog(try reader.field())
        case 20: self = .archivedFirst(try reader.field())
        case 1: self = .restoration(try reader.field())
        case 2: self = .adopted(request: try reader.field(), try reader.field())
        case 9: self = .charge(try reader.field())
        case 10: self = .doubt(try reader.field())
        case 30: self = .replay(try reader.field())
        default: throw .invalid(what: "row about backups", offset: start)
        }
    }
}

extension BackupCatalog: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(history, base, backups)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        history = try reader.field()
        base = try reader.field()
        backups = try reader.field()
    }
}

extension Restoration.Phase: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .restored: writer.fields(0)
        case .adopting: writer.fields(1)
        case .open(let since): writer.fields(2, since)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .restored
        case 1: self = .adopting
        case 2: self = .open(since: try reader.field())
        default: throw .invalid(what: "phase of a restore", offset: start)
        }
    }
}

extension Restoration: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(history, index, stamp, phase)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        history = try reader.field()
        index = try reader.field()
        stamp = try reader.field()
        phase = try reader.field()
    }
}
