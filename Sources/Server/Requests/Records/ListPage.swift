public import Primitives

/// A list of a merchant's objects, newest first.
public protocol PagedList: BinaryField, Hashable, Sendable {
    /// Names an object of the list.
    associatedtype Position: Hashable, Sendable

    /// Whether the list's bytes come after the cursor's.
    static var followsCursor: Bool { get }
    static func write(_ position: Position, to writer: inout ByteWriter)
    static func readPosition(from reader: inout ByteReader) throws(DecodingError) -> Position
}

extension PagedList {
    public static var followsCursor: Bool { false }
}

extension PagedList where Position: BinaryCodable {
    public static func write(_ position: Position, to writer: inout ByteWriter) {
        writer.fields(position)
    }

    public static func readPosition(
        from reader: inout ByteReader
    ) throws(DecodingError) -> Position {
        try reader.field()
    }
}

/// The number of objects on a page, as in the public API.
let pageLimits = 1...100

/// The part of a list that a caller asks for.
public struct ListPage<List: PagedList>: Hashable, Sendable {
    public typealias Kind = List

    public enum Cursor: Hashable, Sendable {
        /// The older objects.
        case after(List.Position)
        /// The newer objects.
        case before(List.Position)

        /// Nil when both are.
        public init?(after: List.Position?, before: List.Position?) {
            guard let cursor = after.map(Self.after) ?? before.map(Self.before) else { return nil }
            self = cursor
        }

        public var position: List.Position {
            switch self {
            case .after(let position), .before(let position): position
            }
        }
    }

    public let kind: List
    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?
    /// Seconds since the Unix epoch, both inclusive; nil for an open end.
    public let createdFrom: Int64?
    public let createdThrough: Int64?

    public init(
        kind: List, limit: Int, cursor: Cursor? = nil, createdFrom: Int64? = nil,
        createdThrough: Int64? = nil
    ) {
        self.kind = kind
        self.limit = limit
        self.cursor = cursor
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }

    /// Whether the page comes before its cursor.
    public var isBefore: Bool { if case .before = cursor { true } else { false } }

    /// The page beyond `position`, in the same direction.
    public func continued(from position: List.Position) -> ListPage {
        ListPage(
            kind: kind, limit: limit, cursor: isBefore ? .before(position) : .after(position),
            createdFrom: createdFrom, createdThrough: createdThrough)
    }
}

extension ListPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Int64(limit))
        if !List.followsCursor { writer.fields(kind) }
        writer.fields(cursor == nil ? 0 : isBefore ? 2 : 1)
        if let cursor { List.write(cursor.position, to: &writer) }
        if List.followsCursor { writer.fields(kind) }
        writer.fields(createdFrom, createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        limit = try reader.readPageLimit()
        let list = List.followsCursor ? nil : try List(from: &reader)
        let start = reader.offset
        switch try reader.readByte() {
        case 0: cursor = nil
        case 1: cursor = .after(try List.readPosition(from: &reader))
        case 2: cursor = .before(try List.readPosition(from: &reader))
        default: throw .invalid(what: "cursor of a page", offset: start)
        }
        kind = if let list { list } else { try List(from: &reader) }
        createdFrom = try reader.field()
        createdThrough = try reader.field()
    }
}

extension ByteReader {
    mutating func readPageLimit() throws(DecodingError) -> Int {
        let start = offset
        guard let limit = Int(exactly: try field(Int64.self)), pageLimits.contains(limit) else {
            throw .invalid(what: "limit of a page", offset: start)
        }
        return limit
    }
}
