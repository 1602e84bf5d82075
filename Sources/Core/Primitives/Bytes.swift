/// The reason why bytes could not be decoded.
public enum DecodingError: Error, Hashable, Sendable {
    /// The bytes ended before the value did.
    case truncated(offset: Int)
    /// A value that the format does not have.
    case invalid(what: StaticName, offset: Int)
    /// The bytes were written by a later version that this one cannot read.
    case unsupportedVersion(found: UInt64, offset: Int)
    /// Bytes are left over after the last value.
    case trailing(offset: Int)
}

/// A name from the source, so that no input can get into a log through an error.
public struct StaticName: Hashable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
    private let text: String

    public init(stringLiteral value: StaticString) {
        text = value.description
    }

    public var description: String { text }
}

/// Appends values to bytes: integers little-endian or as LEB128 varints, text and bytes with their
/// length in front.
public struct ByteWriter: Sendable {
    @usableFromInline var storage: [UInt8] = []

    /// The bytes written so far.
    public var bytes: [UInt8] { storage }

    /// An empty writer with room for `capacity` bytes.
    public init(capacity: Int = 64) {
        storage.reserveCapacity(capacity)
    }

    /// A writer that goes on behind `bytes`.
    public init(continuing bytes: consuming [UInt8]) {
        storage = bytes
    }

    /// The number of bytes written so far.
    public var byteCount: Int { storage.count }

    /// Returns the written bytes without a copy; the writer is empty afterwards.
    public mutating func takeBytes() -> [UInt8] {
        let taken = storage
        storage = []
        return taken
    }

    public mutating func write(_ byte: UInt8) {
        storage.append(byte)
    }

    public mutating func write(_ flag: Bool) {
        storage.append(flag ? 1 : 0)
    }

    /// Little-endian, in as many bytes as the type has.
    @inlinable
    public mutating func writeFixed<Integer: FixedWidthInteger & UnsignedInteger>(
        _ value: Integer
    ) {
        withUnsafeBytes(of: value.littleEndian) { write(raw: $0) }
    }

    /// An unsigned LEB128 varint, 1 to 10 bytes.
    public mutating func writeVarint(_ value: UInt64) {
        if value < 0x80 { return write(UInt8(value)) }
        writeLongVarint(value)
    }

    /// Gathers up to eight bytes in a word, and appends them at once.
    @inline(never)
    private mutating func writeLongVarint(_ value: UInt64) {
        let count = min(8, (70 - value.leadingZeroBitCount) / 7)
        var word: UInt64 = 0x8080_8080_8080_8080
        for place in 0..<8 { word |= (value &>> (7 * place) & 0x7F) &<< (8 * place) }
        let rest = value >> 56
        if rest == 0 { word ^= 0x80 &<< (8 * (count - 1)) }
        withUnsafeBytes(of: word.littleEndian) { write(raw: .init(rebasing: $0[..<count])) }
        if rest != 0 { writeVarint(rest) }
    }

    /// A signed integer as a zigzag varint.
    public mutating func writeSigned(_ value: Int64) {
        writeVarint(UInt64(bitPattern: (value << 1) ^ (value >> 63)))
    }

    /// Bytes with their count in front as a varint.
    public mutating func write(_ value: [UInt8]) {
        value.withUnsafeBytes { write(counted: $0) }
    }

    /// Text as UTF-8 with its byte count in front.
    public mutating func write(_ value: String) {
        let written: Void? = value.utf8.withContiguousStorageIfAvailable {
            write(counted: UnsafeRawBufferPointer($0))
        }
        if written == nil { write(Array(value.utf8)) }
    }

    mutating func write(counted bytes: UnsafeRawBufferPointer) {
        writeVarint(UInt64(bytes.count))
        if !bytes.isEmpty { write(raw: bytes) }
    }

    /// All runs of bytes pass here, so that there is one copy of the code, which stays in the
    /// processor's cache.
    @usableFromInline @inline(never)
    mutating func write(raw bytes: UnsafeRawBufferPointer) {
        storage.append(contentsOf: bytes.assumingMemoryBound(to: UInt8.self))
    }

    /// Writes the output of `body` with its byte count in front, as a fixed 32-bit integer. The
    /// count is filled in afterwards, so that nothing is written twice.
    ///
    /// - Precondition: it is less than 4 GiB.
    @inlinable
    public mutating func writeCounted(_ body: (inout ByteWriter) -> Void) {
        let place = storage.count
        writeFixed(UInt32(0))
        body(&self)
        var count = UInt32(storage.count - place - 4)
        for offset in 0..<4 {
            storage[place + offset] = UInt8(truncatingIfNeeded: count)
            count >>= 8
        }
    }

    /// Bytes as they are, without a count.
    @inlinable
    public mutating func writeRaw(_ value: some Sequence<UInt8>) {
        let written: Void? = value.withContiguousStorageIfAvailable {
            write(raw: UnsafeRawBufferPointer($0))
        }
        if written == nil { storage.append(contentsOf: value) }
    }

    /// A flag and, when there is one, the value.
    @inlinable
    public mutating func writeOptional<Value>(
        _ value: Value?, _ body: (inout ByteWriter, Value) -> Void
    ) {
        write(value != nil)
        if let value { body(&self, value) }
    }

    /// A count and then each element.
    @inlinable
    public mutating func writeArray<Element>(
        _ elements: [Element], _ body: (inout ByteWriter, Element) -> Void
    ) {
        writeVarint(UInt64(elements.count))
        for element in elements { body(&self, element) }
    }
}

/// Reads the output of a `ByteWriter`. Every length is checked against the remaining bytes before
/// anything is allocated, so that hostile bytes cost no more than their own size.
public struct ByteReader: Sendable {
    @usableFromInline let bytes: ArraySlice<UInt8>
    @usableFromInline var position: Int

    public init(_ bytes: [UInt8]) {
        self.init(bytes[...])
    }

    public init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        position = bytes.startIndex
    }

    /// The number of bytes consumed so far.
    @inlinable public var offset: Int { position - bytes.startIndex }

    /// Bytes not yet consumed.
    @inlinable public var remainingCount: Int { bytes.endIndex - position }

    public mutating func readByte() throws(DecodingError) -> UInt8 {
        guard position < bytes.endIndex else { throw .truncated(offset: offset) }
        defer { position += 1 }
        return bytes[position]
    }

    /// Takes the next byte if it is `tag`.
    public mutating func readTag(_ tag: UInt8) throws(DecodingError) -> Bool {
        if try readByte() == tag { return true }
        position -= 1
        return false
    }

    public mutating func readBool() throws(DecodingError) -> Bool {
        switch try readByte() {
        case 0: return false
        case 1: return true
        default: throw .invalid(what: "flag", offset: offset - 1)
        }
    }

    @inlinable
    public mutating func readFixed<Integer: FixedWidthInteger & UnsignedInteger>(
        _ type: Integer.Type
    ) throws(DecodingError) -> Integer {
        let width = Integer.bitWidth / 8
        guard remainingCount >= width else { throw .truncated(offset: offset) }
        var word: Integer = 0
        withUnsafeMutableBytes(of: &word) { copyNext(to: $0) }
        return Integer(littleEndian: word)
    }

    public mutating func readVarint() throws(DecodingError) -> UInt64 {
        let first = try readByte()
        var word = UInt64(first & 0x7F)
        if first < 0x80 { return word }
        for shift in stride(from: UInt64(7), to: 64, by: 7) {
            let byte = try readByte()
            let part = UInt64(byte & 0x7F)
            guard shift < 63 || part <= 1 else {
                throw .invalid(what: "varint", offset: offset - 1)
            }
            word |= part &<< shift
            if byte < 0x80 { return word }
        }
        throw .invalid(what: "varint", offset: offset)
    }

    public mutating func readSigned() throws(DecodingError) -> Int64 {
        let word = try readVarint()
        return Int64(bitPattern: word >> 1) ^ -Int64(word & 1)
    }

    /// A varint that has to fit `Integer`.
    @inlinable
    public mutating func readInteger<Integer: FixedWidthInteger>(
        _ type: Integer.Type
    ) throws(DecodingError) -> Integer {
        let start = offset
        guard let value = Integer(exactly: try readVarint()) else {
            throw .invalid(what: "integer", offset: start)
        }
        return value
    }

    public mutating func readSlice() throws(DecodingError) -> ArraySlice<UInt8> {
        try readRaw(try readCount())
    }

    /// Reads the output of `writeCounted`.
    public mutating func readCounted() throws(DecodingError) -> ArraySlice<UInt8> {
        try readRaw(Int(try readFixed(UInt32.self)))
    }

    public mutating func readBytes() throws(DecodingError) -> [UInt8] {
        try readInPlace { Array($0) }
    }

    public mutating func readString() throws(DecodingError) -> String {
        let start = offset
        let text = try readInPlace { bytes in
            // Nearly all text is ASCII, which is text whatever it is, and decoded fastest as such.
            bytes.reduce(0, |) < 0x80
                ? String(decoding: bytes, as: UTF8.self) : String(validating: bytes, as: UTF8.self)
        }
        guard let text else { throw .invalid(what: "UTF-8", offset: start) }
        return text
    }

    /// Lends bytes that have their count in front. A slice would retain all of them.
    @inline(__always)
    mutating func readInPlace<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result)
        throws(DecodingError) -> Result
    {
        let count = try readCount()
        let place = offset..<(offset + count)
        position += count
        return bytes.withUnsafeBufferPointer { body(UnsafeBufferPointer(rebasing: $0[place])) }
    }

    /// - Precondition: so many bytes remain.
    @inlinable @inline(__always)
    mutating func copyNext(to target: UnsafeMutableRawBufferPointer) {
        let start = position - bytes.startIndex
        precondition(target.count <= bytes.endIndex - position)
        bytes.withUnsafeBytes {
            target.copyMemory(from: .init(rebasing: $0[start..<(start + target.count)]))
        }
        position += target.count
    }

    /// Exactly `count` bytes.
    public mutating func readRaw(_ count: Int) throws(DecodingError) -> ArraySlice<UInt8> {
        guard count >= 0, count <= remainingCount else { throw .truncated(offset: offset) }
        defer { position += count }
        return bytes[position..<(position + count)]
    }

    @inlinable
    public mutating func readOptional<Value>(
        _ body: (inout ByteReader) throws(DecodingError) -> Value
    ) throws(DecodingError) -> Value? {
        try readBool() ? try body(&self) : nil
    }

    @inlinable
    public mutating func readArray<Element>(
        _ body: (inout ByteReader) throws(DecodingError) -> Element
    ) throws(DecodingError) -> [Element] {
        let count = try readCount()
        guard count > 0 else { return [] }
        var elements: [Element] = []
        elements.reserveCapacity(min(count, 1024))
        for _ in 0..<count { elements.append(try body(&self)) }
        return elements
    }

    /// Reads the byte that names a format's version, and throws unless it is `known`.
    public mutating func readVersion(_ known: UInt8) throws(DecodingError) {
        let start = offset
        let version = try readByte()
        guard version == known else {
            throw .unsupportedVersion(found: UInt64(version), offset: start)
        }
    }

    /// Throws unless everything was consumed.
    public func finish() throws(DecodingError) {
        guard remainingCount == 0 else { throw .trailing(offset: offset) }
    }

    /// Reads the count of elements, each of which has a byte at least.
    @usableFromInline
    mutating func readCount() throws(DecodingError) -> Int {
        let start = offset
        guard let count = Int(exactly: try readVarint()), count <= remainingCount else {
            throw .truncated(offset: start)
        }
        return count
    }
}
