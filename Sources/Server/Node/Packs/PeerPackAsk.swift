import Packs
import Primitives

/// A question to any node about its packs. From version 11 of the cluster on.
enum PeerPackAsk: Sendable {
    /// Answered by a `PackReport`.
    case report(PackKind, knownVersion: UInt64)
    /// Answered by bytes, which the asker checks.
    case piece(PackKind, PackID, slot: Int, number: Int)
    /// Answered by a `ShadowTally`. Needs version 16.
    case shadow
}

struct PackReport: Sendable {
    /// Whether the node has learned the shelf since its start.
    let isInformed: Bool
    let inUse: PackID?
    /// Nil unless it is later than the asker's.
    let shelf: PackShelf?
}

extension PeerPackAsk: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .report(let kind, let version): writer.fields(0, kind, version)
        case .piece(let kind, let id, let slot, let number):
            writer.fields(1, kind, id)
            writer.fields(slot, number)
        case .shadow: writer.fields(2)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        switch try reader.readByte() {
        case 0: self = .report(try reader.field(), knownVersion: try reader.field())
        case 1:
            self = .piece(
                try reader.field(), try reader.field(), slot: try reader.field(),
                number: try reader.field())
        case 2: self = .shadow
        default: throw .invalid(what: "ask about packs", offset: 0)
        }
    }
}

extension PackReport: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(isInformed, inUse, shelf) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            isInformed: try reader.field(), inUse: try reader.field(), shelf: try reader.field())
    }
}
