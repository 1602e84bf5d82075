import Primitives

/// The type of a column, with the encoding `PLAIN` of its values.
enum ParquetType: Sendable {
    case flag, int32, int64, text, time

    /// From 1970 to the end of 9999, which the log's statistics can spell.
    static let times = Timestamp(milliseconds: 0)...Timestamp(milliseconds: 253_402_300_799_999)

    init(_ kind: LakeColumn.Kind) {
        switch kind {
        case .flag: self = .flag
        case .number: self = .int64
        case .text: self = .text
        case .time: self = .time
        }
    }

    var physical: Int {
        switch self {
        case .flag: 0
        case .int32: 1
        case .int64, .time: 2
        case .text: 6
        }
    }

    /// `UTF8`, or `TIMESTAMP_MICROS`, which is in UTC.
    var annotation: Int? { self == .text ? 0 : self == .time ? 10 : nil }

    func encode(_ values: [LakeValue], to writer: inout ByteWriter) {
        var bits: [Int32] = []
        for value in values {
            switch value {
            case .null: continue
            case .flag(let flag): bits.append(flag ? 1 : 0)
            case .number(let number) where self == .int32:
                writer.writeFixed(UInt32(truncatingIfNeeded: number))
            case .number(let number): writer.writeFixed(UInt64(bitPattern: number))
            case .time(let time): writer.writeFixed(UInt64(bitPattern: time.milliseconds &* 1000))
            case .text(let text):
                writer.writeFixed(UInt32(text.utf8.count))
                writer.writeRaw(text.utf8)
            }
        }
        writer.writeRaw(PackedRun.pack(bits, width: 1))
    }

    func decode(_ count: Int, from reader: inout ByteReader) throws(DecodingError) -> [LakeValue] {
        if self == .flag {
            return try PackedRun.unpack(count, width: 1, from: &reader).map { .flag($0 == 1) }
        }
        var values: [LakeValue] = []
        values.reserveCapacity(count)
        for _ in 0..<count {
            if self == .text {
                let bytes = try reader.readRaw(Int(reader.readFixed(UInt32.self)))
                values.append(.text(String(decoding: bytes, as: UTF8.self)))
            } else {
                let number = Int64(bitPattern: try reader.readFixed(UInt64.self))
                values.append(
                    self == .time ? .time(Timestamp(milliseconds: number / 1000)) : .number(number))
            }
        }
        return values
    }
}

/// Parquet's hybrid of run lengths and packed bits, always as a single run.
enum PackedRun {
    static func width(upTo largest: Int) -> Int {
        max(1, Int.bitWidth - largest.leadingZeroBitCount)
    }

    static func bytes(_ numbers: [Int32], width: Int) -> [UInt8] {
        var writer = ByteWriter()
        if let first = numbers.first, numbers.allSatisfy({ $0 == first }) {
            writer.fields(UInt64(numbers.count) << 1)
            writer.writeRaw(pack([first], width: width).prefix((width + 7) / 8))
        } else {
            writer.fields(UInt64((numbers.count + 7) / 8) << 1 | 1)
            writer.writeRaw(pack(numbers, width: width))
        }
        return writer.takeBytes()
    }

    static func read(_ count: Int, width: Int, from reader: inout ByteReader)
        throws(DecodingError) -> [Int32]
    {
        if try reader.field(UInt64.self) & 1 == 1 {
            return try unpack(count, width: width, from: &reader)
        }
        let bytes = try reader.readRaw((width + 7) / 8)
        return Array(repeating: bytes.reversed().reduce(0) { $0 << 8 | Int32($1) }, count: count)
    }

    /// The lowest bit first, in groups of eight numbers.
    static func pack(_ numbers: [Int32], width: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: (numbers.count + 7) / 8 * width)
        var (bits, bitCount, next) = (0, 0, 0)
        for number in numbers {
            bits |= Int(number) &<< bitCount
            bitCount += width
            while bitCount >= 8 {
                bytes[next] = UInt8(truncatingIfNeeded: bits)
                (bits, bitCount, next) = (bits >> 8, bitCount - 8, next + 1)
            }
        }
        if bitCount > 0 { bytes[next] = UInt8(truncatingIfNeeded: bits) }
        return bytes
    }

    static func unpack(_ count: Int, width: Int, from reader: inout ByteReader)
        throws(DecodingError) -> [Int32]
    {
        let bytes = try reader.readRaw((count + 7) / 8 * width)
        var (bits, bitCount, next) = (0, 0, bytes.startIndex)
        return (0..<count).map { _ in
            while bitCount < width {
                bits |= Int(bytes[next]) &<< bitCount
                (bitCount, next) = (bitCount + 8, next + 1)
            }
            defer { (bits, bitCount) = (bits &>> width, bitCount - width) }
            return Int32(truncatingIfNeeded: bits & (1 &<< width &- 1))
        }
    }
}
