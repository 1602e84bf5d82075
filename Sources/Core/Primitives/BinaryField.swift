/// A field of a binary form: a `BinaryCodable`, or a plain value.
///
/// Codecs write with `fields` and read with `field`; the type gives the bytes:
///
///     UInt8, Bool          one byte
///     Int, UInt64          a varint; so a tag below 128, as in `fields(3, amount)`, is one byte
///     Int64                a zigzag varint
///     String, Array        a count, and the bytes or elements
///     Optional             a flag and, when there is one, the value
///
/// A value that is read into an optional, but was written without a flag, has to name its type:
/// `field(Route.self)`.
public protocol BinaryField {
    func encode(to writer: inout ByteWriter)
    init(from reader: inout ByteReader) throws(DecodingError)
}

extension ByteWriter {
    @inlinable public mutating func fields(_ first: some BinaryField) { first.encode(to: &self) }

    @inlinable public mutating func fields(_ first: some BinaryField, _ second: some BinaryField) {
        fields(first)
        fields(second)
    }

    @inlinable public mutating func fields(
        _ first: some BinaryField, _ second: some BinaryField, _ third: some BinaryField
    ) {
        fields(first, second)
        fields(third)
    }

    @inlinable public mutating func fields(
        _ first: some BinaryField, _ second: some BinaryField, _ third: some BinaryField,
        _ fourth: some BinaryField
    ) {
        fields(first, second)
        fields(third, fourth)
    }
}

extension ByteReader {
    @inlinable public mutating func field<Value: BinaryField>(
        _ type: Value.Type = Value.self
    ) throws(DecodingError) -> Value {
        try Value(from: &self)
    }
}

/// Counts, places and tags: not negative, and small enough to be added and multiplied. A size or
/// a total that grows with use has 64 bits.
extension Int: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        // Once committed, it would end every replica that reads it.
        precondition((0...Int(Int32.max)).contains(self), "\(self) does not fit a field")
        writer.writeVarint(UInt64(self))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = Int(try reader.readInteger(Int32.self))
    }
}

extension Int64: BinaryField {
    public func encode(to writer: inout ByteWriter) { writer.writeSigned(self) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readSigned()
    }
}

extension UInt64: BinaryField {
    public func encode(to writer: inout ByteWriter) { writer.writeVarint(self) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readVarint()
    }
}

extension UInt8: BinaryField {
    public func encode(to writer: inout ByteWriter) { writer.write(self) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readByte()
    }
}

extension Bool: BinaryField {
    public func encode(to writer: inout ByteWriter) { writer.write(self) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readBool()
    }
}

extension String: BinaryField {
    public func encode(to writer: inout ByteWriter) { writer.write(self) }
    public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readString()
    }
}

extension Optional: BinaryField where Wrapped: BinaryField {
    @inlinable public func encode(to writer: inout ByteWriter) {
        writer.write(self != nil)
        self?.encode(to: &writer)
    }

    @inlinable public init(from reader: inout ByteReader) throws(DecodingError) {
        self = try reader.readBool() ? try Wrapped(from: &reader) : nil
    }
}

/// Bytes are copied at once. As a requirement of the protocol, that would give every conforming
/// type its own copies of these loops.
extension Array: BinaryField where Element: BinaryField {
    @inlinable public func encode(to writer: inout ByteWriter) {
        if Element.self == UInt8.self {
            // Proof: both types are the same.
            return writer.write(unsafeBitCast(self, to: [UInt8].self))
        }
        writer.writeVarint(UInt64(count))
        for value in self { value.encode(to: &writer) }
    }

    @inlinable public init(from reader: inout ByteReader) throws(DecodingError) {
        if Element.self == UInt8.self {
            // Proof: both types are the same.
            self = unsafeBitCast(try reader.readBytes(), to: Self.self)
        } else {
            self = try reader.readArray { (reader) throws(DecodingError) in try reader.field() }
        }
    }
}

extension BinaryField where Self: RawRepresentable, RawValue == String {
    public func encode(to writer: inout ByteWriter) { writer.write(rawValue) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let value = Self(rawValue: try reader.readString()) else {
            throw .invalid(what: "enumeration", offset: start)
        }
        self = value
    }
}
