public import Primitives
import Raft

// A copy of a shard's stored state, for a member whose own is damaged.
//
//   asker ── begin, not before an index ──▶ peer: writes its state to a file
//         ◀── where in the log, how long ──
//         ── read at an offset ───────────▶
//         ◀── bytes ──────────────────────   … until it has all of it

/// The requests of the damaged member.
enum StateCopyRequest: Hashable, Sendable {
    /// `index`: the copy has to include this entry, the last one that the asker has applied.
    case begin(GroupID, index: LogIndex)
    case read(GroupID, id: UInt64, offset: UInt64)

    var group: GroupID {
        switch self {
        case .begin(let group, _), .read(let group, _, _): group
        }
    }
}

extension StateCopyRequest: BinaryCodable {
    private enum Tag {
        static let begin: UInt8 = 1
        static let read: UInt8 = 2
    }

    func encode(to writer: inout ByteWriter) {
        switch self {
        case .begin(let group, let index): writer.fields(Tag.begin, UInt64(group.rawValue), index)
        case .read(let group, let id, let offset):
            writer.fields(Tag.read, UInt64(group.rawValue))
            writer.writeFixed(id)
            writer.fields(offset)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let tag = try reader.readByte()
        let group = GroupID(try reader.readInteger(UInt32.self))
        switch tag {
        case Tag.begin: self = .begin(group, index: try reader.field())
        case Tag.read:
            self = .read(
                group, id: try reader.readFixed(UInt64.self), offset: try reader.field())
        default: throw .invalid(what: "request for a copy of the state", offset: start)
        }
    }
}

/// A copy that a peer offers.
struct StateCopy: Hashable, Sendable {
    let id: UInt64
    let position: LogPosition
    let byteCount: UInt64
    /// CRC-32C of all of it.
    let checksum: UInt32
}

extension StateCopy: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.writeFixed(id)
        writer.fields(position.index, position.term, byteCount)
        writer.writeFixed(checksum)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.readFixed(UInt64.self)
        position = LogPosition(index: try reader.field(), term: try reader.field())
        byteCount = try reader.field()
        checksum = try reader.readFixed(UInt32.self)
    }
}

/// The copy that a peer makes or has made. One serves all askers.
struct ServedCopy {
    let id: UInt64
    let making = SnapshotMaking()
    /// Nil while it is being made.
    var made: StateCopy?
    var askedAt: MonotonicInstant
    /// An asker that begins again after the last piece has found a flaw.
    var wasReadToEnd = false
}

/// Damage in a stored state, its repair, snapshots, and the reasons for handovers.
public enum StateNotice: Hashable, Sendable {
    /// `what` names the row.
    case damaged(GroupID, what: String)
    case repaired(GroupID, from: MemberID)
    /// The store does not take the row that `what` describes.
    case oversized(GroupID, what: String)
    case snapshot(GroupID, SnapshotNotice)
    case handedOver(GroupID, to: String, lacking: [String])
    case paceChanged(SlowPart, isSlow: Bool)
}
