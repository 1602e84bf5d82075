import Primitives

/// The bytes around a message, which differ between hosts: length, header, message, trailer. The
/// length counts the other three, and in some formats itself. A frame without them is a keep-alive.
public struct FrameFormat: Hashable, Sendable {
    /// How the length is written.
    public enum LengthStyle: Hashable, Sendable {
        /// Two bytes, big-endian: up to 65,535. Postilion, and NAC with a header of five bytes.
        case binary2
        /// Three bytes, big-endian: up to 16,777,215. The common message format of jPOS.
        case binary3
        case binary4
        /// Two bytes, big-endian, and two of zeros: up to 65,535. VAP, where a length of zero is a
        /// poll.
        case binary2AndZeros
        /// One to five ASCII digits.
        case ascii(digitCount: Int)
        /// One to five hexadecimal digits in ASCII.
        case hexadecimal(digitCount: Int)
        /// One to five EBCDIC digits.
        case ebcdic(digitCount: Int)
        /// Two bytes of packed digits: up to 9,999. NCC with a header of five bytes.
        case bcd2

        /// Four ASCII digits: up to 9,999.
        public static let ascii4 = LengthStyle.ascii(digitCount: 4)

        /// The size of the length itself.
        public var byteCount: Int {
            switch self {
            case .binary2, .bcd2: 2
            case .binary3: 3
            case .binary4, .binary2AndZeros: 4
            case .ascii(let count), .hexadecimal(let count), .ebcdic(let count): count
            }
        }

        /// The greatest length that fits.
        public var largest: Int {
            switch self {
            case .binary2, .binary2AndZeros: 65_535
            case .binary3: 16_777_215
            case .binary4: Int(Int32.max)
            case .hexadecimal(let digitCount): 1 << (4 * digitCount) - 1
            case .ascii(let digitCount), .ebcdic(let digitCount):
                (0..<digitCount).reduce(0) { largest, _ in largest * 10 + 9 }
            case .bcd2: 9_999
            }
        }
    }

    public let lengthStyle: LengthStyle
    public let countsItself: Bool
    /// The header of requests. Those of received messages are not compared with it.
    public let header: [UInt8]
    /// Whether the header is a TPDU: one byte, two of destination and two of source.
    public let swapsAddresses: Bool
    public let trailer: [UInt8]
    /// The longest frame that is read or written, without its length.
    public let maximumByteCount: Int

    public var headerByteCount: Int { header.count }
    /// The bytes that the length counts for itself.
    var ownByteCount: Int { countsItself ? lengthStyle.byteCount : 0 }

    /// A format. The default maximum holds any message that card hosts exchange in practice (the
    /// longest known ones are under 4 KiB) and bounds the memory that a broken peer can use.
    public init(
        _ lengthStyle: LengthStyle, countsItself: Bool = false, header: [UInt8],
        swapsAddresses: Bool = false, trailer: [UInt8] = [], maximumByteCount: Int = 8192
    ) {
        precondition(1...5 ~= lengthStyle.byteCount, "a length of \(lengthStyle.byteCount) bytes")
        precondition(!swapsAddresses || header.count == 5, "a TPDU has five bytes")
        let own = countsItself ? lengthStyle.byteCount : 0
        let maximum = min(maximumByteCount, lengthStyle.largest - own)
        precondition(header.count + trailer.count < maximum, "a format without room for a message")
        self.lengthStyle = lengthStyle
        self.countsItself = countsItself
        self.header = header
        self.swapsAddresses = swapsAddresses
        self.trailer = trailer
        self.maximumByteCount = maximum
    }

    /// A format with a header of zeros.
    public init(
        _ lengthStyle: LengthStyle, headerByteCount: Int = 0, maximumByteCount: Int = 8192
    ) {
        self.init(
            lengthStyle, header: [UInt8](repeating: 0, count: headerByteCount),
            maximumByteCount: maximumByteCount)
    }

    /// The header of the answer to a request that came with `received`.
    public func header(answering received: [UInt8]) -> [UInt8] {
        guard swapsAddresses, received.count == 5 else { return header }
        return [received[0], received[3], received[4], received[1], received[2]]
    }

    /// The format of our links: two bytes of big-endian length.
    public static let link = FrameFormat(.binary2)
}
