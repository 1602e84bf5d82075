public import Primitives

/// A checkout session: `cs_test_<stem>` or `cs_live_<stem>`. The id alone opens the page, so that
/// no other id is derived from it in a way that could be undone.
public struct SessionID: Hashable, Sendable {
    public let stem: IdentifierStem

    public init(stem: IdentifierStem) {
        self.stem = stem
    }

    /// Nil when the text is not the id of a session in this mode.
    public init?(_ text: some StringProtocol, isLive: Bool) {
        guard let stem = IdentifierStem(prefix: Self.prefix(isLive: isLive), text) else {
            return nil
        }
        self.stem = stem
    }

    public static func prefix(isLive: Bool) -> String { isLive ? "cs_live_" : "cs_test_" }

    public func text(isLive: Bool) -> String { Self.prefix(isLive: isLive) + stem.text }
}

extension SessionID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(stem) }
    public init(from reader: inout ByteReader) throws(DecodingError) { stem = try reader.field() }
}
