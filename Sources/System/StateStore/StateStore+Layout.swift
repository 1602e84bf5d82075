import GRDB
public import Primitives
import Synchronization

// The moves from the rows of earlier releases to smaller ones. Each node makes them by itself.
//
//   wide ── beginMoving ──▶ moving ── moveRows … ──▶ compact
//   compact ── beginBundling ──▶ bundling ── moveRows … ──▶ bundled
//
// The file alone says where it is: the schema's version, and whether old rows are left. Each step
// is one transaction, so a kill loses nothing.

/// The tables that have a store's rows.
public enum RowLayout: Hashable, Sendable {
    /// Releases before cluster version 13 can read the file.
    case wide
    case moving
    /// Releases before cluster version 25 can read the file.
    case compact
    /// With the kinds that go into bundles. A store opens so, and then looks for rows to move.
    case bundling([AggregateKind])
    case bundled([AggregateKind])

    init(_ database: Database) throws {
        let run = try SQLRun(database, "SELECT value FROM meta WHERE name = 'schema_version'")
        guard try run.next() else { throw SQLRun.damaged }
        switch try run.integer(0) {
        case ..<StateStoreSchema.versionWithCompactRows:
            self = .wide
        case ..<StateStoreSchema.versionWithBundles:
            self = try WideRows(database: database).lastSlot() == nil ? .compact : .moving
        default:
            let kinds = try SQLRun(database, "SELECT value FROM meta WHERE name = 'bundled_kinds'")
            guard try kinds.next() else { throw SQLRun.damaged }
            self = .bundling(try kinds.bytes(0).map(AggregateKind.init))
        }
    }

    /// Whether `moveRows` has work.
    public var isMoving: Bool {
        switch self {
        case .moving, .bundling: true
        case .wide, .compact, .bundled: false
        }
    }

    /// The newest form that every node reads, as the cluster's version has allowed this layout.
    package var packing: RowPacking? {
        switch self {
        case .wide: nil
        case .moving, .compact: .first
        case .bundling, .bundled: .second
        }
    }
}

/// Whether any list has the rows of a kind and an owner.
public typealias ListingRule = @Sendable (AggregateKind, _ owner: String) -> Bool

extension StateStore {
    /// In memory: costs nothing.
    public var layout: RowLayout { knownLayout.withLock { $0 } }

    /// Spares compact rows of a group their lines in the index of lists.
    public func setListing(of group: GroupID, _ rule: @escaping ListingRule) {
        listings.withLock { $0[group] = rule }
    }

    /// Adds the compact tables; earlier releases refuse the file from now on.
    public func beginMoving() throws(StateStoreError) {
        let layout = try change("add the compact tables") { database, _ in
            try StateStoreSchema.raise(to: StateStoreSchema.versionWithCompactRows, database)
            return try RowLayout(database)
        }
        knownLayout.withLock { $0 = layout }
    }

    /// Adds the table of bundles to a compact store; earlier releases refuse the file from now on.
    ///
    /// - Parameter kinds: of all groups, and for the life of the file.
    public func beginBundling(_ kinds: Set<AggregateKind>) throws(StateStoreError) {
        guard layout == .compact else { return }
        let layout = try change("add the table of bundles") { database, _ in
            try StateStoreSchema.raise(to: StateStoreSchema.versionWithBundles, database)
            let run = try SQLRun(database, "INSERT INTO meta VALUES ('bundled_kinds', ?)")
            try run.bind(kinds.sorted().map(\.rawValue), at: 1)
            try run.execute()
            return try RowLayout(database)
        }
        knownLayout.withLock { $0 = layout }
    }

    /// Moves a page of old rows, if the first ones are of `group`. `rewrite` returns each of them,
    /// possibly with another payload.
    ///
    /// - Returns: the group whose rows come next; nil at the end.
    public func moveRows(
        of group: GroupID?, _ rewrite: ([AggregateRow]) -> [AggregateRow]
    ) throws(StateStoreError) -> GroupID? {
        let known = layout
        guard known.isMoving else { return nil }
        let kinds: [AggregateKind]? = if case .bundling(let kinds) = known { kinds } else { nil }
        let next = try change("move rows") { database, counts in
            let split = kinds.map { splitRows(database, $0, isMoving: true) }
            let old: any RowTable = split?.items ?? WideRows(database: database)
            func unmoved() throws -> (slot: Slot, range: RowPage.Range)? {
                if let split { return try split.unmoved() }
                return try old.slot(after: .min).map { ($0, .all(after: nil)) }
            }
            guard let (slot, range) = try unmoved() else { return GroupID?.none }
            guard slot.group == group else { return slot.group }
            var page = Self.page(after: nil)
            page.range = range
            let rows = rewrite(try old.read(page, in: slot))
            try batchWriter(database).write(rows, in: slot, &counts)
            counts.rowsMoved += UInt64(rows.count)
            return try unmoved()?.slot.group
        }
        if next == nil { knownLayout.withLock { $0 = kinds.map { .bundled($0) } ?? .compact } }
        return next
    }

    /// The rows as the caller's transaction sees them. A reader may be behind the writer, so until
    /// the last move has begun it asks the file.
    ///
    /// - Parameter known: `layout` from before the transaction began.
    func table(_ database: Database, known: RowLayout) throws -> any RowTable {
        switch known.packing == .second ? known : try RowLayout(database) {
        case .wide: WideRows(database: database)
        case .moving:
            MovingRows(
                old: WideRows(database: database), new: compactRows(database, hasSecondForm: false))
        case .compact: compactRows(database, hasSecondForm: false)
        case .bundling(let kinds): splitRows(database, kinds, isMoving: true)
        case .bundled(let kinds): splitRows(database, kinds, isMoving: false)
        }
    }

    func compactRows(_ database: Database, hasSecondForm: Bool) -> CompactRows {
        let rules = LabelRules(
            isListed: { row in
                self.listings.withLock { $0[row.key.group] }?(row.key.kind, row.owner) ?? true
            }, hasSecondForm: hasSecondForm)
        return CompactRows(database: database, rules: rules)
    }

    private func splitRows(
        _ database: Database, _ kinds: [AggregateKind], isMoving: Bool
    ) -> SplitRows {
        let items = compactRows(database, hasSecondForm: true)
        return SplitRows(
            items: items, bundles: BundledRows(database: database, rules: items.rules),
            kinds: kinds, isMoving: isMoving)
    }
}
