public import Primitives

/// One step of a request.
public struct Span: Hashable, Sendable {
    public struct Attribute: Hashable, Sendable {
        public let key: String
        public let value: String
    }

    public var name: String
    /// Empty for the node that holds the span.
    public var node = ""
    /// In nanoseconds of that node's boot-time clock.
    public var start: Int64
    public var end: Int64
    /// The place of its parent in the list; the first span is its own.
    public var parent = 0
    /// Ids, names and codes only: never a merchant's text.
    public var attributes: [Attribute] = []
    public var isError = false
}

/// The steps of one request, noted as they end. A leader returns its part with the answer, so the
/// node that took the request can keep or drop the whole trace by its outcome.
//
// Proof of `Sendable`: it is made and used on the loop of one node.
public final class Timeline: @unchecked Sendable {
    public typealias Attributes = KeyValuePairs<String, String>

    /// The first one covers the others.
    public private(set) var spans: [Span]
    public var payment: String?

    /// A request that retries for its whole deadline has no more to tell.
    private static let spanCountMax = 64

    public init(from start: MonotonicInstant) {
        spans = []
        // Enough for a payment.
        spans.reserveCapacity(8)
        spans.append(Span(name: "", start: start.nanoseconds, end: start.nanoseconds))
    }

    /// Notes a step. A repeated one extends its span.
    public func add(
        _ name: String, from start: MonotonicInstant, to end: MonotonicInstant,
        _ attributes: Attributes = [:], isError: Bool = false
    ) {
        let (attributes, last) = (attributes.map(Span.Attribute.init), spans.count - 1)
        if spans[last].name == name, spans[last].attributes == attributes, spans[last].parent == 0 {
            spans[last].end = end.nanoseconds
        } else if spans.count < Self.spanCountMax {
            spans.append(
                Span(
                    name: name, start: start.nanoseconds, end: end.nanoseconds,
                    attributes: attributes, isError: isError))
        }
    }

    /// Notes a wait, unless it was too short to matter.
    public func addWait(_ name: String, from start: MonotonicInstant, to end: MonotonicInstant) {
        if end - start >= .milliseconds(1) { add(name, from: start, to: end) }
    }

    /// Puts a peer's spans below the last one, in its middle: clocks differ, and both ways of a
    /// round trip take about as long.
    public func attach(_ theirs: [Span], of node: String) {
        guard let first = theirs.first, spans.count + theirs.count <= Self.spanCountMax else {
            return
        }
        let (place, outer) = (spans.count - 1, spans[spans.count - 1])
        let shift = ((outer.start &- first.start) &+ (outer.end &- first.end)) / 2
        for (number, var span) in theirs.enumerated() {
            span.node = node
            span.start = min(max(span.start &+ shift, outer.start), outer.end)
            span.end = min(max(span.end &+ shift, span.start), outer.end)
            span.parent = number == 0 ? place : place + 1
            spans.append(span)
        }
    }

    /// Names and ends the first span.
    public func end(
        _ name: String, at end: MonotonicInstant, _ attributes: Attributes = [:],
        isError: Bool = false
    ) {
        spans[0] = Span(
            name: name, start: spans[0].start, end: end.nanoseconds,
            attributes: attributes.map(Span.Attribute.init), isError: isError)
    }
}

extension Span.Attribute: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(key, value)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.field()
        value = try reader.field()
    }
}

extension Span: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, start, end, attributes)
        writer.fields(isError)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        start = try reader.field()
        end = try reader.field()
        attributes = try reader.field()
        isError = try reader.field()
    }
}
