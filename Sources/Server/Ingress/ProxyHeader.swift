package import MerchantAPI

/// The start of a connection in HAProxy's PROXY protocol, version 1 or 2.
package enum ProxyHeader: Hashable, Sendable {
    case incomplete
    case malformed
    /// Without a client where the proxy speaks for itself, as in a health check.
    case complete(client: IPAddress?, byteCount: Int)

    private static let textSignature = Array("PROXY ".utf8)
    private static let binarySignature = Array("\r\n\r\n\0\r\nQUIT\n".utf8)
    /// The protocol's own bound.
    private static let textByteCountMax = 107
    /// Clouds append some hundred bytes of extensions, and a client's certificate has a few KiB.
    private static let binaryByteCountMax = 16 << 10

    /// Reads the bytes that a connection has brought so far.
    package init(_ bytes: some RandomAccessCollection<UInt8>) {
        func mayBegin(with signature: [UInt8]) -> Bool { zip(bytes, signature).allSatisfy(==) }
        if mayBegin(with: Self.textSignature) {
            self = Self.text(Array(bytes.prefix(Self.textByteCountMax)))
        } else if mayBegin(with: Self.binarySignature) {
            // Sixteen fixed bytes and the addresses of IPv6; extensions are skipped.
            self = Self.binary(Array(bytes.prefix(16 + 36)), receivedCount: bytes.count)
        } else {
            self = .malformed
        }
    }

    /// `PROXY TCP4 source destination port port`, or `PROXY UNKNOWN` and anything.
    private static func text(_ bytes: [UInt8]) -> ProxyHeader {
        guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")) else {
            return bytes.count < textByteCountMax ? .incomplete : .malformed
        }
        guard bytes[end - 1] == UInt8(ascii: "\r") else { return .malformed }
        let words = bytes[..<(end - 1)]
            .split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        if words[1] == "UNKNOWN" { return .complete(client: nil, byteCount: end + 1) }
        guard words.count == 6, words[1] == (words[2].contains(":") ? "TCP6" : "TCP4"),
            let client = IPAddress(words[2]), IPAddress(words[3]) != nil,
            words[4...].allSatisfy({ $0.allSatisfy(\.isNumber) && UInt16($0) != nil })
        else { return .malformed }
        return .complete(client: client, byteCount: end + 1)
    }

    /// Signature, version and command, family and transport, length, addresses.
    private static func binary(_ bytes: [UInt8], receivedCount: Int) -> ProxyHeader {
        guard bytes.count >= 16 else { return .incomplete }
        let byteCount = 16 + (Int(bytes[14]) << 8 | Int(bytes[15]))
        let addressByteCount: Int
        switch (bytes[12], bytes[13]) {
        // LOCAL; or PROXY for an unknown family, for datagrams or for a UNIX socket.
        case (0x20, _), (0x21, 0x00), (0x21, 0x12), (0x21, 0x22), (0x21, 0x31), (0x21, 0x32):
            addressByteCount = 0
        case (0x21, 0x11): addressByteCount = 4
        case (0x21, 0x21): addressByteCount = 16
        default: return .malformed
        }
        // Two addresses and two ports.
        let byteCountMin = addressByteCount == 0 ? 16 : 16 + 2 * addressByteCount + 4
        guard (byteCountMin...binaryByteCountMax).contains(byteCount) else { return .malformed }
        guard receivedCount >= byteCount else { return .incomplete }
        return .complete(
            client: IPAddress(bytes: Array(bytes[16..<16 + addressByteCount])), byteCount: byteCount
        )
    }
}
