import Primitives

/// The keys of one slot's compact rows, which sort by kind and id:
///
///     2 × shard, plus 1 if a generation follows ‖ generation ‖ kind ‖ `NameCode` of the id
struct CompactKeys {
    let group: GroupID
    /// Before all of them.
    let start: [UInt8]

    init(_ slot: Slot) {
        group = slot.group
        var writer = ByteWriter(capacity: 12)
        writer.fields(2 * UInt64(group.rawValue) + (slot.generation == 0 ? 0 : 1))
        if slot.generation != 0 { writer.fields(UInt64(bitPattern: slot.generation)) }
        start = writer.takeBytes()
    }

    /// Behind all of them; the last byte of a varint is below 128.
    var end: [UInt8] { start.dropLast() + [start[start.count - 1] + 1] }

    func start(of kind: AggregateKind) -> [UInt8] { start + [kind.rawValue] }

    func end(of kind: AggregateKind) -> [UInt8] {
        kind.rawValue == .max ? end : start + [kind.rawValue + 1]
    }

    func bytes(_ kind: AggregateKind, _ name: AggregateName) -> [UInt8] {
        NameCode.encode(name, behind: start(of: kind))
    }

    /// Leaves the same in a buffer.
    func write(_ key: AggregateKey, to bytes: inout ByteBuffer) {
        bytes.resize(to: 0)
        bytes.append(start)
        bytes.resize(to: start.count + 1)[start.count] = key.kind.rawValue
        NameCode.encode(key.name, to: &bytes)
    }

    /// The least bytes behind a key.
    func behind(_ kind: AggregateKind, _ name: AggregateName) -> [UInt8] { bytes(kind, name) + [0] }

    func key(_ bytes: [UInt8]) throws -> AggregateKey {
        guard bytes.count > start.count else { throw SQLRun.damaged }
        let kind = AggregateKind(rawValue: bytes[start.count])
        return try AggregateKey(group, kind, code: bytes, from: start.count + 1)
    }
}

extension AggregateKey {
    /// - Parameter start: where the `NameCode` of the id begins.
    init(_ group: GroupID, _ kind: AggregateKind, code: [UInt8], from start: Int) throws {
        guard let id = String(validating: NameCode.decode(code, from: start), as: UTF8.self) else {
            throw SQLRun.damaged
        }
        self.init(group: group, kind: kind, id: id)
    }
}
