package import Environment
package import Primitives
import Raft
package import StateStore

// Sealing of a shard's data. The leader seals its proposals, and every member opens the entries
// that it applies, except its own proposals. Each node seals the rows that it writes. A snapshot
// has the stored rows, sealed under the keys of the starts that wrote them.

/// A proposal in the log, by its index.
struct OpenProposal {
    /// The plain payload, kept beside the sealed one until it is applied.
    let payload: [UInt8]
    let term: Term
    let keyID: UInt32
    let resumption: Resumption<ProposalOutcome>
}

/// The key of one use.
private struct VersionedKey {
    let version: UInt32
    let key: any SealingKey
}

extension Sealer {
    fileprivate func sealingKey(for use: SealingUse) -> VersionedKey {
        guard let key = key(for: use, version: sealingVersion) else {
            preconditionFailure("the sealing key \(sealingVersion) is missing")
        }
        return VersionedKey(version: sealingVersion, key: key)
    }

    /// Tries the cached key, and then each version; caches the key that opens.
    fileprivate func open(
        _ sealed: ArraySlice<UInt8>, number: UInt64, beside: [UInt8], for use: SealingUse,
        cached: inout VersionedKey?
    ) -> [UInt8]? {
        if let payload = cached?.key.open(sealed, number: number, beside: beside) { return payload }
        for version in versions {
            guard let key = key(for: use, version: version),
                let payload = key.open(sealed, number: number, beside: beside)
            else { continue }
            cached = VersionedKey(version: version, key: key)
            return payload
        }
        return nil
    }
}

/// The keys of one group's entries. A value. It caches the last keys, as terms follow each other in
/// the log.
package struct EntrySealing {
    private let group: GroupID
    private let sealer: any Sealer
    private let seed: UInt64
    private var lastSealing: (term: Term, keyID: UInt32, key: VersionedKey)?
    private var lastOpening: VersionedKey?

    /// - Parameter seed: a random value that differs between starts.
    package init(_ group: GroupID, _ sealer: any Sealer, seed: UInt64) {
        self.group = group
        self.sealer = sealer
        self.seed = seed
    }

    /// The key for entries of a term that this start of the node leads, with its id.
    mutating func key(of term: Term) -> (id: UInt32, key: any SealingKey) {
        let version = sealer.sealingVersion
        if let last = lastSealing, last.term == term, last.key.version == version {
            return (last.keyID, last.key.key)
        }
        var random = SeededRandom(seed: seed ^ term ^ UInt64(version - 1) << 32)
        let keyID = UInt32.random(in: 1...UInt32.max, using: &random)
        let key = sealer.sealingKey(for: .entries(group, term: term, keyID: keyID))
        lastSealing = (term, keyID, key)
        return (keyID, key.key)
    }

    package mutating func open(_ entry: LogEntry) -> [UInt8]? {
        sealer.open(
            entry.payload[...], number: entry.index, beside: [],
            for: .entries(group, term: entry.term, keyID: entry.keyID), cached: &lastOpening)
    }

    /// Whether an older key than the sealing one opens the entry.
    mutating func isOutdated(_ entry: LogEntry) -> Bool {
        open(entry) != nil && lastOpening!.version < sealer.sealingVersion
    }
}

extension ShardHost {
    /// Seals payloads for the next indexes of the log, with the key's id. The instance must append
    /// them: two payloads sealed for one index must never both be seen.
    func sealed(
        _ payloads: [[UInt8]], in term: Term
    ) -> (payloads: [[UInt8]], keyID: UInt32) {
        guard let (keyID, key) = sealing?.key(of: term) else { return (payloads, 0) }
        let first = raft.nextIndex
        let sealed = payloads.enumerated().map { place, payload in
            key.seal(payload, number: first + LogIndex(place), beside: [])
        }
        return (sealed, keyID)
    }

    /// The payloads of committed entries; nil when this node lacks the key of one.
    func opened(_ entries: [LogEntry]) -> [[UInt8]]? {
        var payloads: [[UInt8]] = []
        payloads.reserveCapacity(entries.count)
        for entry in entries {
            guard let payload = opened(entry) else {
                awaitKey(of: entry)
                return nil
            }
            payloads.append(payload)
        }
        keyMissingSince = nil
        return payloads
    }

    /// A new member may get an entry before its key. The node stops once no peer has another key.
    private func awaitKey(of entry: LogEntry) {
        let since = keyMissingSince ?? loop.now
        guard node.mayLackKeys(since: since) else {
            return halt.halt(
                "\(group): entry \(entry.index) of term \(entry.term) does not open; " + Seal.remedy
            )
        }
        keyMissingSince = since
        isFetching = true
        loop.schedule(after: .milliseconds(100)) { [self] in
            onLoop { host in
                host.isFetching = false
                host.handOver()
                host.applyCommitted()
                host.perform()
            }
        }
    }

    private func opened(_ entry: LogEntry) -> [UInt8]? {
        guard entry.keyID != 0 else {
            // Rejects unencrypted commands where commands are sealed.
            return sealing == nil || entry.kind != .command ? entry.payload : nil
        }
        if let own = proposals[entry.index], own.term == entry.term, own.keyID == entry.keyID {
            return own.payload
        }
        return sealing?.open(entry)
    }
}

/// Seals the rows of one group. A value; it numbers the rows that this start of the node has
/// sealed, and caches some keys.
///
/// A stored payload is `life u64 ‖ number u64 ‖ sealed`, little-endian; the columns are beside it.
/// The number has the `RowPacking.mark` of its form where the payload was packed first.
package struct RowSealing: Sendable {
    /// Empty until every node reads packed rows.
    package var packedKinds: Set<AggregateKind> = []
    package var packing = RowPacking.first
    private let group: GroupID
    private let sealer: any Sealer
    private let life: UInt64
    private var nextNumber: UInt64 = 0
    private var sealingKey: VersionedKey?
    /// By life.
    private var keys: [UInt64: VersionedKey] = [:]

    /// Starts whose rows are read in turn: each restart or snapshot adds one.
    private static let keyCountMax = 64
    private static let headerByteCount = 16

    /// - Parameter life: a random value that differs between starts.
    package init(_ group: GroupID, _ sealer: any Sealer, life: UInt64) {
        self.group = group
        self.sealer = sealer
        self.life = life
    }

    /// Seals rows, in their order. Works on any thread.
    package mutating func seal(
        ofRows count: Int
    ) -> @Sendable ([AggregateRow]) -> [AggregateRow] {
        // Each version has a life of its own, so that a life has one key.
        let life = life &+ UInt64(sealer.sealingVersion - 1)
        if sealingKey?.version != sealer.sealingVersion {
            sealingKey = sealer.sealingKey(for: .rows(group, life: life))
        }
        let (first, key) = (nextNumber, sealingKey!.key)
        nextNumber += UInt64(count)
        return { [packedKinds = Array(packedKinds), packing] rows in
            precondition(rows.count <= count, "\(rows.count) rows instead of \(count)")
            var packer = RowPacker(packing)
            var (columns, packed, sealed): ([UInt8], [UInt8], [AggregateRow]) = ([], [], [])
            sealed.reserveCapacity(rows.count)
            for row in rows {
                let isPacked = packedKinds.contains(row.key.kind)
                let number = (first + UInt64(sealed.count)) | (isPacked ? packing.mark : 0)
                row.writeColumns(to: &columns)
                if isPacked { packer.pack(row.payload, beside: columns, into: &packed) }
                let rest = key.seal(
                    isPacked ? packed : row.payload, number: number, beside: columns)
                var payload = ByteWriter(capacity: Self.headerByteCount + rest.count)
                payload.writeFixed(life)
                payload.writeFixed(number)
                payload.writeRaw(rest)
                sealed.append(row.with(payload: payload.takeBytes()))
            }
            return sealed
        }
    }

    /// Packs sealed rows, in their order. Works on any thread. Damaged rows stay as they are, and
    /// so do those under an older key, which a rotation counts and reseals.
    package mutating func repack(
        ofRows count: Int
    ) -> @Sendable ([AggregateRow]) -> [AggregateRow] {
        let (seal, version) = (seal(ofRows: count), sealer.sealingVersion)
        return { [self] stored in
            var (sealing, rows) = (self, stored)
            var found: [(place: Int, row: AggregateRow)] = []
            for (place, row) in stored.enumerated() where packedKinds.contains(row.key.kind) {
                guard let clear = sealing.openVersion(row), clear.version == version else {
                    continue
                }
                found.append((place, clear.row))
            }
            for (old, new) in zip(found, seal(found.map { $0.row })) { rows[old.place] = new }
            return rows
        }
    }

    /// The plain row; nil when another master key sealed it, or it was moved.
    package mutating func open(_ row: AggregateRow) -> AggregateRow? { openVersion(row)?.row }

    /// The same with the version of its key.
    mutating func openVersion(_ row: AggregateRow) -> (row: AggregateRow, version: UInt32)? {
        var reader = ByteReader(row.payload)
        guard let life = try? reader.readFixed(UInt64.self),
            let number = try? reader.readFixed(UInt64.self)
        else { return nil }
        if keys.count >= Self.keyCountMax { keys.removeAll() }
        let columns = row.columns
        var payload = sealer.open(
            row.payload.dropFirst(Self.headerByteCount), number: number, beside: columns,
            for: .rows(group, life: life), cached: &keys[life])
        if let form = RowPacking(marked: number) {
            payload = payload.flatMap { form.unpack($0, beside: columns) }
        }
        return payload.map { (row.with(payload: $0), keys[life]!.version) }
    }
}

extension AggregateRow {
    /// The plain columns beside the payload, as bytes: checksums and seals cover them.
    var columns: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(96)
        writeColumns(to: &bytes)
        return bytes
    }

    /// Leaves the same in a buffer that is used again.
    func writeColumns(to bytes: inout [UInt8]) {
        bytes.removeAll(keepingCapacity: true)
        var writer = ByteWriter(continuing: consume bytes)
        writer.fields(key.kind.rawValue)
        key.name.encode(to: &writer)
        writer.fields(owner, created, version, isOpen)
        bytes = writer.takeBytes()
    }

    fileprivate func with(payload: [UInt8]) -> AggregateRow {
        AggregateRow(
            key: key, owner: owner, created: created, version: version, isOpen: isOpen,
            payload: payload)
    }
}

extension Seal {
    /// The advice for data that does not open.
    package static let remedy =
        "the vault's master key is not the one that this was sealed under; the nodes of a "
        + "jurisdiction have one key: copy the file that vault.software.key_file names from "
        + "another of them, or with an HSM run sunny vault enroll"
}
