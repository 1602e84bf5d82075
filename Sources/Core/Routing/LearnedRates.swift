import Payments
public import Primitives

/// A router's knowledge as a shard stores it for its next leader: counts of outcomes, without a
/// card or a merchant.
public struct LearnedRates: Hashable, Sendable {
    /// A sum over so many outcomes, both in sixteenths.
    struct Share: Hashable, Sendable {
        fileprivate let sixteenths: Int64
        fileprivate let countSixteenths: Int64

        init(sum: Double, count: Double) {
            sixteenths = Int64((sum * 16).rounded())
            countSixteenths = Int64((count * 16).rounded())
        }

        var sum: Double { Double(sixteenths) / 16 }
        var count: Double { Double(countSixteenths) / 16 }
    }

    /// Of a link, or of one segment at a link.
    struct Cell: Hashable, Sendable {
        let usual: Share
        let fall: Fall?
    }

    /// The latest outcomes of a degraded cell.
    struct Fall: Hashable, Sendable {
        let approved: Share
        let expected: Share
    }

    struct Link: Hashable, Sendable {
        let name: String
        let whole: Cell
        let lead: Share
    }

    struct Row: Hashable, Sendable {
        let segment: Segment
        let usual: Share
        /// One for each link.
        let cells: [Cell]
    }

    let links: [Link]
    let rows: [Row]

    /// The busiest segments: about 2 KB with two links. Others borrow from their link.
    static let rowCountMax = 128
}

extension LearnedRates.Share: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(sixteenths, countSixteenths) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        sixteenths = try reader.field()
        countSixteenths = try reader.field()
        guard (0...1 << 20).contains(countSixteenths), sixteenths.magnitude <= countSixteenths
        else { throw .invalid(what: "count of outcomes", offset: start) }
    }
}

extension LearnedRates.Fall: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(approved, expected) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        approved = try reader.field()
        expected = try reader.field()
    }
}

extension LearnedRates.Cell: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(usual, fall) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        usual = try reader.field()
        fall = try reader.field()
    }
}

extension LearnedRates: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeArray(links) { $0.fields($1.name, $1.whole, $1.lead) }
        writer.writeArray(rows) { writer, row in
            writer.fields(row.segment.brand.rawValue, row.segment.kind.rawValue)
            writer.writeFixed(row.segment.letters)
            writer.fields(row.usual, row.cells)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        links = try reader.readArray { (reader) throws(DecodingError) in
            Link(name: try reader.field(), whole: try reader.field(), lead: try reader.field())
        }
        rows = try reader.readArray { (reader) throws(DecodingError) in
            let segment = Segment(
                try reader.readEnum(), try reader.readEnum(),
                letters: try reader.readFixed(UInt16.self))
            return Row(segment: segment, usual: try reader.field(), cells: try reader.field())
        }
    }
}
