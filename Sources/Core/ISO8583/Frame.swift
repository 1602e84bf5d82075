import Primitives

/// Why bytes are no frames, or a message does not fit one.
public enum FrameError: Error, Hashable, Sendable {
    /// A frame longer than the format's maximum. The offset counts from the stream's first byte to
    /// the length; 0 when encoding.
    case tooLong(byteCount: Int, maximum: Int, offset: Int)
    /// A frame whose length, at that offset from the stream's first byte, leaves no byte for a
    /// message between the format's header and trailer.
    case shorterThanHeader(byteCount: Int, offset: Int)
    /// A length that does not have the format's encoding, at that offset from the stream's first
    /// byte.
    case malformedLength(offset: Int)
    /// A frame that does not end in the format's trailer, which should begin at that offset.
    case wrongTrailer(offset: Int)
}

/// One part of a stream.
public enum Frame: Hashable, Sendable {
    /// The bytes of one message, at least one.
    case message(ArraySlice<UInt8>)
    /// A length of zero: a sign of life, which is answered with the same.
    case keepAlive

    /// The frame's bytes on the wire. Throws `tooLong` when the message exceeds the maximum. A
    /// message has the format's header.
    public func encode(_ format: FrameFormat) throws(FrameError) -> [UInt8] {
        switch self {
        case .message(let bytes): try Frame.encode(bytes, format)
        case .keepAlive: Frame.prefix(format.ownByteCount, format.lengthStyle)
        }
    }

    /// Encodes a message with its length in front. Throws `tooLong` when it exceeds the maximum. An
    /// empty message is a keep-alive.
    ///
    /// - Parameter header: The bytes before the message, as many as the format has, or nil for
    ///   the format's own.
    public static func encode(
        _ message: some Collection<UInt8>, _ format: FrameFormat, header: [UInt8]? = nil
    ) throws(FrameError) -> [UInt8] {
        precondition(
            header == nil || header?.count == format.headerByteCount, "a header of another length")
        guard !message.isEmpty else { return prefix(format.ownByteCount, format.lengthStyle) }
        let count = format.headerByteCount + message.count + format.trailer.count
        guard count <= format.maximumByteCount else {
            throw .tooLong(byteCount: count, maximum: format.maximumByteCount, offset: 0)
        }
        var bytes = prefix(count + format.ownByteCount, format.lengthStyle)
        bytes.reserveCapacity(bytes.count + count)
        bytes += header ?? format.header
        bytes.append(contentsOf: message)
        bytes += format.trailer
        return bytes
    }

    /// Encodes a message right into its frame, so that one array has its card. Nil when an element
    /// does not fit its definition, or the message exceeds the maximum.
    public static func encode(
        _ message: Message, specification: MessageSpecification, _ format: FrameFormat,
        header: [UInt8]? = nil
    ) -> [UInt8]? {
        precondition(
            header == nil || header?.count == format.headerByteCount, "a header of another length")
        let start = format.lengthStyle.byteCount
        let capacity =
            start + format.headerByteCount + MessageWriter.byteCountMaximum(of: message)
            + format.trailer.count
        var fits = true
        var bytes = [UInt8](capacity: capacity) { output in
            output.append(repeating: 0, count: start)
            for byte in header ?? format.header { output.append(byte) }
            do throws(EncodingError) {
                try MessageWriter(specification: specification).write(message, to: &output)
            } catch {
                fits = false
            }
            for byte in format.trailer { output.append(byte) }
        }
        guard fits, bytes.count - start <= format.maximumByteCount else {
            for index in bytes.indices { bytes[index] = 0 }
            return nil
        }
        write(bytes.count - start + format.ownByteCount, format.lengthStyle, over: &bytes)
        return bytes
    }

    private static func prefix(_ count: Int, _ style: FrameFormat.LengthStyle) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: style.byteCount)
        write(count, style, over: &bytes)
        return bytes
    }

    /// Writes a length over the zeros at the start of `bytes`.
    private static func write(
        _ count: Int, _ style: FrameFormat.LengthStyle, over bytes: inout [UInt8]
    ) {
        func places(_ placeCount: Int, base: Int, _ byte: (UInt8) -> UInt8) {
            var rest = count
            for place in (0..<placeCount).reversed() {
                bytes[place] = byte(UInt8(rest % base))
                rest /= base
            }
        }
        switch style {
        case .binary2, .binary3, .binary4: places(style.byteCount, base: 256) { $0 }
        case .binary2AndZeros: places(2, base: 256) { $0 }
        case .ascii(let digits): places(digits, base: 10) { 0x30 | $0 }
        case .ebcdic(let digits): places(digits, base: 10) { 0xF0 | $0 }
        case .hexadecimal(let digits): places(digits, base: 16) { UInt8(hexadecimal: $0) }
        case .bcd2: places(2, base: 100) { ($0 / 10) << 4 | $0 % 10 }
        }
    }
}
