public import Primitives

/// A path, key or card that no honest caller uses. Its use shows that its place was read.
public struct Decoy: Hashable, Sendable {
    public enum Kind: String, CaseIterable, Sendable, BinaryField {
        case path, key, card
    }

    public let id: String
    public let kind: Kind
    /// Where the operator has planted it.
    public let place: String
    /// The path, or the last four characters.
    public let shown: String
    /// The SHA-256 of a key; a card's keyed digest for each jurisdiction; none for a path.
    public let digests: [[UInt8]]

    /// Each may be a series of a metric.
    public static let countMax = 200

    /// Paths that scanners try everywhere. They ban, and raise no alert.
    public static let commonPaths: Set = [
        "/.aws/credentials", "/.env", "/.git/config", "/phpmyadmin/", "/wp-login.php",
        "/xmlrpc.php",
    ]

    public init(id: String, kind: Kind, place: String, shown: String, digests: [[UInt8]] = []) {
        (self.id, self.kind, self.place) = (id, kind, place)
        (self.shown, self.digests) = (shown, digests)
    }
}

extension Decoy: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, kind, place)
        writer.fields(shown, digests)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        kind = try reader.field()
        place = try reader.field()
        shown = try reader.field()
        digests = try reader.field()
    }
}
