public import Primitives

// The packs of one kind that a cluster stores.
//
//     stage ─▶ staged ─ install ─▶ current ─ the next one ─▶ previous
//                │ the next one       ▲──────── roll back ───────┘
//
// Each of the three has a slot, in whose rows its pieces are. A staged pack takes the slot that the
// other two leave free, so an upload that is abandoned leaves nothing to clean up.

/// A pack whose signature a node has checked.
public struct ShelvedPack: Hashable, Sendable {
    public let head: PackHead
    public let id: PackID
    /// The operator who signed it.
    public let signer: String
    public fileprivate(set) var slot = 0
    /// The time at which it was staged, or last became the current one.
    public fileprivate(set) var since: Timestamp

    public init(_ head: PackHead, id: PackID, signer: String, at: Timestamp) {
        self.head = head
        self.id = id
        self.signer = signer
        since = at
    }
}

/// A change of a shelf. Each names its pack, so that it can be repeated.
public enum PackChange: Hashable, Sendable {
    case stage(ShelvedPack)
    /// - Parameter checked: the version of the shelf at which all pieces were found sound.
    case install(PackID, checked: UInt64, at: Timestamp)
    case rollBack(from: PackID, at: Timestamp)
}

public struct PackShelf: Hashable, Sendable {
    /// Rises with each change.
    public private(set) var version: UInt64 = 0
    public private(set) var staged: ShelvedPack?
    public private(set) var current: ShelvedPack?
    public private(set) var previous: ShelvedPack?

    public init() {}

    /// A change that names another pack than the one in its role does nothing.
    public mutating func apply(_ change: PackChange) {
        switch change {
        case .stage(var pack):
            guard pack.id != current?.id, pack.id != staged?.id else { return }
            pack.slot = 0
            while pack.slot == current?.slot || pack.slot == previous?.slot { pack.slot += 1 }
            staged = pack
        case .install(let id, let checked, let now):
            // Another upload may have overwritten pieces since.
            guard staged?.id == id, version == checked else { return }
            (staged, current, previous) = (nil, staged, current)
            current?.since = now
        case .rollBack(let id, let now):
            guard current?.id == id else { return }
            (current, previous) = (previous, nil)
            current?.since = now
        }
        version += 1
    }

    /// The reason to suspect that a pack is the wrong file; nil without one.
    public func doubt(about head: PackHead) -> String? {
        guard let old = current?.head else { return nil }
        if head.date < old.date {
            return "the pack is of \(head.date), and the installed one of \(old.date)"
        }
        guard head.entryCount < old.entryCount / 2 else { return nil }
        return "the pack has \(head.entryCount) entries, and the installed one \(old.entryCount)"
    }
}

extension ShelvedPack: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(head, id, signer)
        writer.fields(UInt8(slot), since)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        head = try reader.field()
        id = try reader.field()
        signer = try reader.field()
        slot = Int(try reader.readByte())
        since = try reader.field()
        guard slot < 3 else { throw .invalid(what: "slot of a pack", offset: reader.offset) }
    }
}

extension PackChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .stage(let pack): writer.fields(0, pack)
        case .install(let id, let checked, let now): writer.fields(1, id, checked, now)
        case .rollBack(let id, let now): writer.fields(2, id, now)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .stage(try reader.field())
        case 1:
            self = .install(try reader.field(), checked: try reader.field(), at: try reader.field())
        case 2: self = .rollBack(from: try reader.field(), at: try reader.field())
        default: throw .invalid(what: "change of packs", offset: start)
        }
    }
}

extension PackShelf: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(version, staged, current, previous)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        staged = try reader.field()
        current = try reader.field()
        previous = try reader.field()
    }
}
