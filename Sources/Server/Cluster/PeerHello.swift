public import Primitives

// The first message of both sides of a connection, and the answer to a node that is no peer.
//
//   dialler ── hello ──▶ listener       the certificate says which machine it is, the hello which
//           ◀── hello ──                disk: a member id is a data folder's
//           ◀── refusal ─               it was removed, or is unknown
//
//   dialler ── ask (join) ─▶ listener   a node without a seat asks for one, and nothing else

/// The sender's identity, and how much it knows.
package struct PeerHello: Hashable, Sendable {
    package let cluster: ClusterID
    package let member: MemberID
    /// Distinguishes the member's data folder from copies of it.
    package let token: UInt64
    /// The founding of its cluster: CRC-32C.
    package let foundingChecksum: UInt32
    /// The epoch of its topology: a peer with a newer one sends it.
    package let topologyEpoch: UInt64
    /// `Sealer.fingerprint`: members of one jurisdiction open what the others have sealed. 0 for a
    /// node that seals nothing.
    package let sealerFingerprint: UInt64

    package init(
        cluster: ClusterID, member: MemberID, token: UInt64, foundingChecksum: UInt32,
        topologyEpoch: UInt64, sealerFingerprint: UInt64 = 0
    ) {
        self.cluster = cluster
        self.member = member
        self.token = token
        self.foundingChecksum = foundingChecksum
        self.topologyEpoch = topologyEpoch
        self.sealerFingerprint = sealerFingerprint
    }
}

/// Reasons to reject a node as a peer.
public enum PeerRefusal: Hashable, Sendable {
    case otherCluster
    /// Its configuration has other founding nodes, shards or replicas.
    case otherFounding
    /// It is in the same jurisdiction, but its vault has another master key.
    case otherKey
    /// Another data folder has the member's place: this one is an older copy.
    case copiedFolder
    /// The topology has no such member, or not under this name yet.
    case unknownMember
    /// It was removed, or its name belongs to a new disk.
    case departed(successor: MemberID?)
}

extension PeerRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .otherCluster: "it belongs to another cluster"
        case .otherFounding:
            "its file says otherwise how the cluster begins: founders, shards, replicas"
        case .otherKey:
            "the master key of its vault is not the one that the others of its jurisdiction have"
        case .copiedFolder:
            "another data folder has its place in the cluster"
        case .unknownMember: "the peer knows no such member"
        case .departed(nil): "it was removed from the cluster"
        case .departed(let successor?):
            "another data folder took its place, as \(successor)"
        }
    }
}

extension PeerHello: BinaryCodable {
    private static let version: UInt8 = 2

    package func encode(to writer: inout ByteWriter) {
        writer.fields(Self.version)
        writer.writeFixed(cluster.rawValue)
        writer.fields(member.rawValue)
        writer.writeFixed(token)
        writer.writeFixed(foundingChecksum)
        writer.fields(topologyEpoch)
        writer.writeFixed(sealerFingerprint)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let version = try reader.readByte()
        guard version == Self.version else {
            throw .unsupportedVersion(found: UInt64(version), offset: start)
        }
        cluster = ClusterID(try reader.readFixed(UInt64.self))
        member = MemberID(try reader.field())
        token = try reader.readFixed(UInt64.self)
        foundingChecksum = try reader.readFixed(UInt32.self)
        topologyEpoch = try reader.field()
        sealerFingerprint = try reader.readFixed(UInt64.self)
    }
}

extension PeerRefusal: BinaryCodable {
    private enum Tag {
        static let otherCluster: UInt8 = 0
        static let unknownMember: UInt8 = 1
        static let departed: UInt8 = 2
        static let otherFounding: UInt8 = 3
        static let copiedFolder: UInt8 = 4
        static let otherKey: UInt8 = 5
    }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .otherCluster: writer.fields(Tag.otherCluster)
        case .unknownMember: writer.fields(Tag.unknownMember)
        case .otherFounding: writer.fields(Tag.otherFounding)
        case .copiedFolder: writer.fields(Tag.copiedFolder)
        case .otherKey: writer.fields(Tag.otherKey)
        case .departed(let successor): writer.fields(Tag.departed, successor?.rawValue)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.otherCluster: self = .otherCluster
        case Tag.unknownMember: self = .unknownMember
        case Tag.otherFounding: self = .otherFounding
        case Tag.copiedFolder: self = .copiedFolder
        case Tag.otherKey: self = .otherKey
        case Tag.departed:
            self = .departed(
                successor: try reader.readOptional { (reader) throws(DecodingError) in
                    MemberID(try reader.field())
                })
        default: throw .invalid(what: "refusal", offset: start)
        }
    }
}
