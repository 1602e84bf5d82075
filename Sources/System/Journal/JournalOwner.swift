public import Primitives

/// The owner of a journal, stored in every segment: another node's journal is rejected. With a
/// journal from the wrong folder a node would vote as another one.
public struct JournalOwner: Hashable, Sendable, CustomStringConvertible {
    /// The cluster's name, at most 255 bytes of UTF-8.
    public let cluster: String
    /// The node's name in the cluster, at most 255 bytes of UTF-8.
    public let node: String
    /// The cluster's id for this data folder; nil before it has one. A journal never loses it.
    public let member: MemberID?

    public init(cluster: String, node: String, member: MemberID? = nil) {
        precondition(
            cluster.utf8.count <= Self.nameByteCountMax && node.utf8.count <= Self.nameByteCountMax,
            "a cluster or node with a name of more than \(Self.nameByteCountMax) bytes")
        self.cluster = cluster
        self.node = node
        self.member = member
    }

    /// One byte holds the length.
    static let nameByteCountMax = 255

    public var description: String {
        "node \(node) of \(cluster)" + (member.map { ", \($0)" } ?? "")
    }

    /// Whether another owner may continue this journal: the same one, or one that has received its
    /// id since.
    func admits(_ other: JournalOwner) -> Bool {
        cluster == other.cluster && node == other.node
            && (member == nil || other.member == nil || member == other.member)
    }

    /// The owner in later segments: an id is never lost.
    func succeeded(by other: JournalOwner) -> JournalOwner {
        JournalOwner(cluster: cluster, node: node, member: other.member ?? member)
    }

    func encode(into writer: inout ByteWriter) {
        for name in [cluster, node] {
            writer.fields(UInt8(name.utf8.count))
            writer.writeRaw(name.utf8)
        }
        writer.fields(member == nil ? UInt8(0) : 1)
        writer.writeFixed(member?.rawValue ?? 0)
    }

    var byteCount: Int { cluster.utf8.count + node.utf8.count + 11 }

    init(from reader: inout ByteReader) throws(DecodingError) {
        cluster = try Self.name(from: &reader)
        node = try Self.name(from: &reader)
        let hasMember = try reader.readByte() != 0
        let member = MemberID(try reader.readFixed(UInt64.self))
        self.member = hasMember ? member : nil
    }

    private static func name(from reader: inout ByteReader) throws(DecodingError) -> String {
        let byteCount = Int(try reader.readByte())
        guard let name = String(validating: try reader.readRaw(byteCount), as: UTF8.self) else {
            throw .invalid(what: "UTF-8", offset: reader.offset)
        }
        return name
    }
}
