public import Primitives

// An ask through a third node, when two are not connected.
//
//   asker ── relayed ask ──▶ relay ── the same ──▶ target: answers as if the asker had asked
//         ◀── outcome ──────       ◀── answer ──
//
// The relay vouches for the asker. It relays an ask once and no further.

/// The message of the asker and of the relay.
package struct RelayedAsk: Hashable, Sendable {
    package let asker: MemberID
    package let target: MemberID
    package let group: GroupID
    package let payload: [UInt8]

    package init(asker: MemberID, target: MemberID, group: GroupID, payload: [UInt8]) {
        self.asker = asker
        self.target = target
        self.group = group
        self.payload = payload
    }
}

extension RelayedAsk: BinaryCodable {
    private static let form: UInt8 = 1

    package func encode(to writer: inout ByteWriter) {
        writer.fields(Self.form, asker.rawValue, target.rawValue, UInt64(group.rawValue))
        writer.fields(payload)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let form = try reader.readByte()
        guard form == Self.form else {
            throw .unsupportedVersion(found: UInt64(form), offset: start)
        }
        asker = MemberID(try reader.field())
        target = MemberID(try reader.field())
        group = GroupID(try reader.readInteger(UInt32.self))
        payload = try reader.field()
    }
}

extension AskOutcome: BinaryCodable {
    private enum Tag {
        static let answer: UInt8 = 0
        static let moved: UInt8 = 1
        static let overloaded: UInt8 = 2
        static let lost: UInt8 = 3
        static let unreachable: UInt8 = 4
    }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .answer(let bytes): writer.fields(Tag.answer, bytes)
        case .moved(let leader): writer.fields(Tag.moved, leader?.rawValue)
        case .overloaded: writer.fields(Tag.overloaded)
        case .lost: writer.fields(Tag.lost)
        case .unreachable: writer.fields(Tag.unreachable)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.answer: self = .answer(try reader.field())
        case Tag.moved:
            self = .moved(
                to: try reader.readOptional { (reader) throws(DecodingError) in
                    MemberID(try reader.field())
                })
        case Tag.overloaded: self = .overloaded
        case Tag.lost: self = .lost
        case Tag.unreachable: self = .unreachable
        default: throw .invalid(what: "outcome of an ask", offset: start)
        }
    }
}
