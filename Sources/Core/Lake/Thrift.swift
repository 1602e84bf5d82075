import Primitives

/// Thrift's compact protocol, as far as Parquet's headers and footer need it. Its integers and
/// strings are those of `ByteWriter`.
enum Thrift: ExpressibleByDictionaryLiteral, ExpressibleByIntegerLiteral {
    /// A field that is true.
    case set
    case int32(Int)
    case int64(Int)
    case binary([UInt8])
    case list([Thrift])
    /// Ids ascend by at most 15. Nil leaves a field out.
    case structure([(id: UInt8, value: Thrift?)])

    init(dictionaryLiteral fields: (UInt8, Thrift?)...) { self = .structure(fields) }
    init(integerLiteral number: Int) { self = .int32(number) }

    static func text(_ text: String) -> Thrift { .binary(Array(text.utf8)) }

    private var type: UInt8 {
        switch self {
        case .set: 1
        case .int32: 5
        case .int64: 6
        case .binary: 8
        case .list: 9
        case .structure: 12
        }
    }

    func encode(to writer: inout ByteWriter) {
        switch self {
        case .int32(let number), .int64(let number): writer.fields(Int64(number))
        case .set: break
        case .binary(let bytes): writer.fields(bytes)
        case .list(let items):
            writer.fields(UInt8(min(items.count, 15)) << 4 | (items.first ?? [:]).type)
            if items.count >= 15 { writer.fields(UInt64(items.count)) }
            for item in items { item.encode(to: &writer) }
        case .structure(let fields):
            var last: UInt8 = 0
            for case (let id, let value?) in fields {
                writer.fields((id - last) << 4 | value.type)
                value.encode(to: &writer)
                last = id
            }
            writer.fields(0 as UInt8)
        }
    }

    /// Reads a structure of integers and of such structures, and returns the integers in order.
    static func integers(from reader: inout ByteReader) throws(DecodingError) -> [Int] {
        var (numbers, depth) = ([Int](), 1)
        while depth > 0 {
            switch try reader.readByte() & 15 {
            case 0: depth -= 1
            case 12: depth += 1
            default: numbers.append(Int(clamping: try reader.field(Int64.self)))
            }
        }
        return numbers
    }
}
