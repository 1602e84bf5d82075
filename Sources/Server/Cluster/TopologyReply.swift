public import Primitives
public import Topology

/// The outcome of a request to change the topology.
public enum TopologyReply: Hashable, Sendable {
    /// Done; with the topology.
    case done(Topology)
    case refused(TopologyRefusal)
    /// No answer of a leader in time: the change may have been made, and can be requested again.
    case unavailable
}

extension TopologyReply: BinaryCodable {
    private enum Tag {
        static let done: UInt8 = 0
        static let refused: UInt8 = 1
        static let unavailable: UInt8 = 2
    }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .done(let topology): writer.fields(Tag.done, topology)
        case .refused(let refusal): writer.fields(Tag.refused, refusal)
        case .unavailable: writer.fields(Tag.unavailable)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.done: self = .done(try reader.field())
        case Tag.refused: self = .refused(try reader.field())
        case Tag.unavailable: self = .unavailable
        default: throw .invalid(what: "reply of the topology", offset: start)
        }
    }
}
