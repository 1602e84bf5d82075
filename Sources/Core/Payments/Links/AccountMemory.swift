public import Primitives

/// The account at a processor that a credential belongs to. From version 26 of the cluster on.
public struct AccountMemory: Hashable, Sendable {
    /// The account of the cards, payments and move; nil until a key has told it.
    public private(set) var id: String?
    /// The account of the present key; nil until that key has told it.
    public package(set) var keyAccount: String?
    /// Set while some cards may be at an earlier account.
    private var changes: Changes?

    /// The first and the last change of an account in use. Those between them are not kept.
    private struct Changes: Hashable, Sendable {
        let original: String?
        let first: Timestamp
        var last: Timestamp
    }

    /// A card that is stored so soon after a change may still be the earlier key's.
    private static let overlapMilliseconds: Int64 = 60_000

    /// Any feature of version 26 would do.
    public static let feature = ClusterFeature.cardStops

    public init() {}

    /// The key has turned out to be another account's, and is not used.
    public var isForeign: Bool { keyAccount != nil && keyAccount != id }

    /// A change of the key may be the reason why the processor misses an object.
    public var isInDoubt: Bool { changes != nil || keyAccount != id }

    /// Whether the key is of the account that was in use when a card or a move was stored.
    ///
    /// - Parameter lead: the most milliseconds by which that time is ahead of the real clock.
    public func reaches(storedAt time: Timestamp, lead: Int64 = 0) -> Bool {
        guard keyAccount == id else { return false }
        guard let changes else { return true }
        return time > changes.last.advanced(byMilliseconds: lead + Self.overlapMilliseconds)
            || time < changes.first && id != nil && id == changes.original
    }

    /// With the account that the present key has told.
    public func learning(_ account: String?) -> AccountMemory {
        var next = self
        (next.id, next.keyAccount) = (id ?? account, keyAccount ?? account)
        return next
    }

    /// With a new key; nil if that is refused.
    ///
    /// - Parameters:
    ///   - account: nil if the key has not told it.
    ///   - isUsed: whether anything depends on the remembered account.
    ///   - allowsOther: the operator's explicit word.
    public func taking(keyOf account: String?, isUsed: Bool, allowsOther: Bool, at now: Timestamp)
        -> AccountMemory?
    {
        var next = self
        next.keyAccount = account
        if account != nil, account == id { return next }
        if !isUsed || allowsOther || id == nil {
            next.id = account
            next.changes = isUsed ? changes ?? Changes(original: id, first: now, last: now) : nil
            next.changes?.last = now
        }
        return next.isForeign ? nil : next
    }
}

extension AccountMemory: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, keyAccount, changes != nil)
        if let changes { writer.fields(changes.original, changes.first, changes.last) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        keyAccount = try reader.field()
        guard try reader.field(Bool.self) else { return }
        changes = Changes(
            original: try reader.field(), first: try reader.field(), last: try reader.field())
    }
}
