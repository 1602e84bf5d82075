public import Primitives

public typealias EventPage = ListPage<EventList>

/// A merchant's events, by their numbers in its feed.
public struct EventList: PagedList {
    /// Names of event types; empty for all.
    public let types: [String]

    public init(types: [String]) { self.types = types }

    public static var followsCursor: Bool { true }

    public func encode(to writer: inout ByteWriter) { writer.fields(types) }
    public init(from reader: inout ByteReader) throws(DecodingError) { types = try reader.field() }

    public static func write(_ number: UInt64, to writer: inout ByteWriter) {
        writer.fields(number)
    }

    /// Numbers count from 1, and leave room to count on. 0 needs version 21 of the cluster.
    public static func readPosition(from reader: inout ByteReader) throws(DecodingError) -> UInt64 {
        let start = reader.offset
        let number: UInt64 = try reader.field()
        guard number < 1 << 62 else {
            throw .invalid(what: "number of an event", offset: start)
        }
        return number
    }
}

extension EventPage {
    public init(
        limit: Int, cursor: Cursor?, types: [String], createdFrom: Int64?, createdThrough: Int64?
    ) {
        self.init(
            kind: EventList(types: types), limit: limit, cursor: cursor, createdFrom: createdFrom,
            createdThrough: createdThrough)
    }

    public var types: [String] { kind.types }
}
