public import Primitives

/// A kind of object that a merchant owns, named by the prefix of its ids.
public protocol ObjectKind {
    static var prefix: String { get }
}

/// The id of a merchant's object: its kind's prefix, and a stem that leads to the merchant's shard.
public struct ObjectID<Kind: ObjectKind>: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let stem: IdentifierStem

    @inlinable
    public init(stem: IdentifierStem) {
        self.stem = stem
    }

    /// Nil when the text is not the id of such an object.
    public init?(_ text: some StringProtocol) {
        guard let stem = IdentifierStem(prefix: Kind.prefix, text) else { return nil }
        self.stem = stem
    }

    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.stem < right.stem }
    public var description: String { stem.text(prefix: Kind.prefix) }
}

extension ObjectID: BinaryCodable {
    @inlinable
    public func encode(to writer: inout ByteWriter) { writer.fields(stem) }
    @inlinable
    public init(from reader: inout ByteReader) throws(DecodingError) { stem = try reader.field() }
}

public enum CustomerKind: ObjectKind {
    public static var prefix: String { "cus_" }
}

public enum EndpointKind: ObjectKind {
    public static var prefix: String { "we_" }
}

public typealias CustomerID = ObjectID<CustomerKind>
public typealias EndpointID = ObjectID<EndpointKind>

extension IdentifierStem {
    /// The end of every stem that is derived from a foreign id. A random stem may end so too.
    package static var aliasMark: String { "zzz" }
}
