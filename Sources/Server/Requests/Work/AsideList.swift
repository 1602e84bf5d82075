package import Primitives

//   unknown ── a trap, a defect, a pause ──▶ held ◀──▶ released, by an operator
//
// No Raft group keeps this list: a node needs it before it applies a log, and while traps leave the
// cluster without a quorum. Every node stores a copy, and of two entries for one name the later one
// wins, so all copies agree in whatever order they meet.

/// The work that the cluster has set aside or paused. A value.
package struct AsideList: Hashable, Sendable {
    package enum State: String, Hashable, Sendable, BinaryCodable {
        case trapped, failed, paused, released
    }

    package struct Entry: Hashable, Sendable {
        package let name: WorkName
        package var state: State
        /// Later than that of the entry that it replaces, whatever the clocks say.
        package var since: Timestamp
        /// The node that has made the change.
        package var node: String
        package let detail: String
        package let money: MoneyPlace?

        package init(
            _ name: WorkName, _ state: State, since: Timestamp, node: String, detail: String = "",
            money: MoneyPlace? = nil
        ) {
            (self.name, self.state, self.since) = (name, state, since)
            (self.node, self.detail, self.money) = (node, detail, money)
        }

        fileprivate func replaces(_ other: Entry) -> Bool {
            guard since == other.since else { return since > other.since }
            return self != other && other.encoded.lexicographicallyPrecedes(encoded)
        }
    }

    /// With so many of its pieces set aside, a whole family is: each further one would cost a node.
    package static let familyCountMax = 3
    /// The list travels in one frame. Beyond this the oldest entries go, released ones first.
    package static let countMax = 4096
    private static let formatVersion: UInt8 = 1

    private var byName: [WorkName: Entry] = [:]
    /// The pieces of each family that have trapped or failed.
    private var counts: [String: Int] = [:]
    package private(set) var pauseCount = 0

    package init() {}

    /// The newest first.
    package var entries: [Entry] {
        byName.values.sorted { ($0.since, $0.name.description) > ($1.since, $1.name.description) }
    }
    package var held: [Entry] { entries.filter { $0.state != .released } }
    package var isEmpty: Bool { byName.isEmpty }
    package var hasDefects: Bool { !counts.isEmpty }

    package func contains(_ name: WorkName) -> Bool {
        byName[name]?.state ?? .released != .released
    }

    /// Nil for work that is held, or never was.
    package func releaseTime(of name: WorkName) -> Timestamp? {
        byName[name].flatMap { $0.state == .released ? $0.since : nil }
    }

    package func holdsFamily(of name: WorkName) -> Bool {
        counts[name.family, default: 0] >= Self.familyCountMax
    }

    /// Makes changes of this node.
    package mutating func put(_ changes: [Entry]) {
        for var entry in changes {
            if let old = byName[entry.name] {
                entry.since = max(entry.since, old.since.advanced(byMilliseconds: 1))
            }
            byName[entry.name] = entry
        }
        recount()
    }

    /// Takes another node's entries, and returns those that were news.
    @discardableResult
    package mutating func merge(_ others: [Entry]) -> [Entry] {
        let news = others.filter { entry in byName[entry.name].map(entry.replaces) ?? true }
        guard !news.isEmpty else { return [] }
        for entry in news { byName[entry.name] = entry }
        recount()
        return news.filter { byName[$0.name] != nil }
    }

    private mutating func recount() {
        let all = entries
        let kept = all.filter { $0.state != .released } + all.filter { $0.state == .released }
        for entry in kept.dropFirst(Self.countMax) { byName[entry.name] = nil }
        (counts, pauseCount) = ([:], 0)
        for entry in byName.values {
            switch entry.state {
            case .trapped, .failed: counts[entry.name.family, default: 0] += 1
            case .paused: pauseCount += 1
            case .released: break
            }
        }
    }
}

extension AsideList: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(Self.formatVersion, entries) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        try reader.readVersion(Self.formatVersion)
        merge(try reader.field([Entry].self))
    }
}

extension AsideList.Entry: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(name.family, name.subject, state, since)
        writer.fields(node, detail)
        switch money {
        case nil: writer.fields(0)
        case .withObject(let stem): writer.fields(1, stem)
        case .shard(let number): writer.fields(2, UInt64(number))
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        name = WorkName(try reader.field(), try reader.field())
        state = try reader.field()
        since = try reader.field()
        node = try reader.field()
        detail = try reader.field()
        switch try reader.readByte() {
        case 0: money = nil
        case 1: money = .withObject(try reader.field())
        case 2: money = .shard(try reader.readInteger(UInt32.self))
        default: throw .invalid(what: "place of waiting money", offset: reader.offset)
        }
    }
}
