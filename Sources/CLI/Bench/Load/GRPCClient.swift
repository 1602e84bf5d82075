import NIOCore

/// Unary calls of gRPC with prepared messages, one at a time: as much of HTTP/2 (RFC 9113) as that
/// takes, so that a call costs the generator no more than a request of HTTP/1.1.
final class GRPCClient: LoadClient {
    private enum Frame: UInt8 {
        case data = 0
        case headers = 1
        case reset = 3
        case settings = 4
        case ping = 6
        case windowUpdate = 8
    }

    private let fields: [UInt8]
    private let messages: [[UInt8]]
    private var number: Int
    /// Of the newest call; 0 before the first.
    private var stream: UInt32 = 0
    /// A failed call has trailers only.
    private var hasMessage: Bool = false

    private static let endStream: UInt8 = 1
    private static let acknowledgement: UInt8 = 1
    private static let endHeaders: UInt8 = 4
    private static let headByteCount: Int = 9

    /// - Parameter messages: small ones; the server's window is not looked at, as it reads each
    ///   before it answers.
    init(method: String, messages: [[UInt8]], isTLS: Bool) {
        self.messages = messages
        number = Int.random(in: messages.indices)
        let fields: [(String, String)] = [
            (":method", "POST"), (":scheme", isTLS ? "https" : "http"), (":path", method),
            (":authority", "localhost"), ("content-type", "application/grpc"), ("te", "trailers"),
        ]
        // Literals that the server adds to its table (RFC 7541, section 6.2.1).
        self.fields = fields.flatMap { name, value -> [UInt8] in
            [0x40, UInt8(name.utf8.count)] + Array(name.utf8) + [UInt8(value.utf8.count)]
                + Array(value.utf8)
        }
    }

    /// The same six fields by their places in that table, where the newest is number 62.
    private static let indexedFields: [UInt8] = (62...67).reversed().map { 0x80 | $0 }

    func writeRequest(into bytes: inout ByteBuffer) {
        if stream == 0 {
            bytes.writeString("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
            writeHead(.settings, count: 0, into: &bytes)
            // The largest window, which the answers of a load never use up.
            writeHead(.windowUpdate, count: 4, into: &bytes)
            bytes.writeInteger(UInt32(Int32.max) - 65_535)
        }
        let block: [UInt8] = stream == 0 ? fields : Self.indexedFields
        stream += stream == 0 ? 1 : 2
        number = (number + 1) % messages.count
        hasMessage = false
        writeHead(.headers, count: block.count, flags: Self.endHeaders, on: stream, into: &bytes)
        bytes.writeBytes(block)
        let message: [UInt8] = messages[number]
        writeHead(.data, count: 5 + message.count, flags: Self.endStream, on: stream, into: &bytes)
        bytes.writeInteger(UInt8(0))
        bytes.writeInteger(UInt32(message.count))
        bytes.writeBytes(message)
    }

    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool? {
        while let word = bytes.getInteger(at: bytes.readerIndex, as: UInt32.self),
            var frame = bytes.readSlice(length: Self.headByteCount + Int(word >> 8)),
            let (_, flags, number) = frame.readMultipleIntegers(as: (UInt32, UInt8, UInt32).self)
        {
            guard let kind = Frame(rawValue: UInt8(word & 0xFF)) else { continue }
            switch kind {
            case .data: hasMessage = hasMessage || number == stream && frame.readableBytes > 0
            case .headers: if number == stream, flags & Self.endStream != 0 { return hasMessage }
            case .reset: if number == stream { return false }
            case .settings, .ping:
                guard flags & Self.acknowledgement == 0 else { continue }
                let count: Int = kind == .ping ? frame.readableBytes : 0
                writeHead(kind, count: count, flags: Self.acknowledgement, into: &reply)
                if kind == .ping { reply.writeImmutableBuffer(frame) }
            case .windowUpdate: break
            }
        }
        return nil
    }

    private func writeHead(
        _ kind: Frame, count: Int, flags: UInt8 = 0, on stream: UInt32 = 0,
        into bytes: inout ByteBuffer
    ) {
        bytes.writeMultipleIntegers(UInt32(count) << 8 | UInt32(kind.rawValue), flags, stream)
    }
}
