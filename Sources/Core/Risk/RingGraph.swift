public import Primitives

/// The accounts of one ring at one merchant, and the tokens that they share.
public struct RingGraph: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case card, device, address, moment, account

        public var name: String { "\(self)" }
    }

    public struct Node: Hashable, Sendable {
        public let kind: Kind
        /// The id of a customer, or of a guest's first payment; empty for a token.
        public let label: String
        /// Whether a payment of the account was reported.
        public let isFraud: Bool
    }

    /// Two indices of `nodes`.
    public struct Edge: Hashable, Sendable {
        public let account: Int
        public let token: Int
    }

    public internal(set) var nodes: [Node] = []
    public internal(set) var edges: [Edge] = []

    /// A larger picture cannot be read.
    static let accountCountMax = 40
    static let nodeCountMax = 100
}

extension RingGraph: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeArray(nodes) { $0.fields($1.kind.rawValue, $1.label, $1.isFraud) }
        writer.writeArray(edges) { $0.fields($1.account, $1.token) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        nodes = try reader.readArray { (reader) throws(DecodingError) in
            guard let kind = Kind(rawValue: try reader.readByte()) else {
                throw .invalid(what: "kind of a node", offset: reader.offset - 1)
            }
            return Node(kind: kind, label: try reader.field(), isFraud: try reader.field())
        }
        let (start, places) = (reader.offset, nodes.indices)
        edges = try reader.readArray { (reader) throws(DecodingError) in
            Edge(account: try reader.field(), token: try reader.field())
        }
        guard edges.allSatisfy({ places.contains($0.account) && places.contains($0.token) }) else {
            throw .invalid(what: "edge", offset: start)
        }
    }
}
