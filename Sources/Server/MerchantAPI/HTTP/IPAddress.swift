import Requests

/// The address of a client or a proxy.
public struct IPAddress: Hashable, Sendable, CustomStringConvertible {
    /// Four bytes, also for IPv4 within IPv6, or sixteen.
    let bytes: [UInt8]

    /// Nil for a text that is no IPv4 or IPv6 address.
    public init?(_ text: String) {
        guard let address = PayerAddress(text) else { return nil }
        bytes = address.bytes
    }

    /// Nil unless there are four bytes or sixteen.
    public init?(bytes: [UInt8]) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        let isMapped = bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255])
        self.bytes = isMapped ? Array(bytes.suffix(4)) : bytes
    }

    /// The key of limits by address: a subscriber can choose any address within 64 bits of IPv6.
    package static func subscriber(of text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: ":")), let address = IPAddress(text) else {
            return text
        }
        guard address.bytes.count == 16 else { return address.description }
        return address.groups.prefix(4).joined(separator: ":") + "::/64"
    }

    /// As RFC 5952 writes it.
    public var description: String {
        guard bytes.count == 16 else { return bytes.map { "\($0)" }.joined(separator: ".") }
        let groups = groups
        var zeros = 0..<0
        for start in groups.indices {
            let count = groups[start...].prefix { $0 == "0" }.count
            if count > max(1, zeros.count) { zeros = start..<start + count }
        }
        guard !zeros.isEmpty else { return groups.joined(separator: ":") }
        return groups[..<zeros.lowerBound].joined(separator: ":") + "::"
            + groups[zeros.upperBound...].joined(separator: ":")
    }

    /// The family's digit and one for each bit: the addresses of a range begin with its `bits`.
    var bits: String {
        var digits = [UInt8(ascii: bytes.count == 4 ? "4" : "6")]
        digits.reserveCapacity(1 + 8 * bytes.count)
        for byte in bytes {
            for shift in (0..<8).reversed() { digits.append(0x30 | (byte >> shift) & 1) }
        }
        return String(decoding: digits, as: UTF8.self)
    }

    private var groups: [String] {
        stride(from: 0, to: bytes.count, by: 2).map {
            String(UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]), radix: 16)
        }
    }
}

/// One address, or a range in CIDR notation.
public struct IPRange: Hashable, Sendable, CustomStringConvertible {
    let start: IPAddress
    let bitCount: Int

    /// Nil for any other text.
    public init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let start = IPAddress(String(parts[0])) else { return nil }
        self.start = start
        guard parts.count == 2 else {
            bitCount = 8 * start.bytes.count
            return
        }
        // The length of IPv4 within IPv6 counts the 96 bits in front of it.
        let skipped = start.bytes.count == 4 && parts[0].contains(":") ? 96 : 0
        guard parts[1].allSatisfy(\.isNumber), let length = Int(parts[1]),
            (0...8 * start.bytes.count).contains(length - skipped)
        else { return nil }
        bitCount = length - skipped
    }

    var bits: String { String(start.bits.prefix(1 + bitCount)) }

    public func contains(_ address: IPAddress) -> Bool {
        let (whole, rest) = bitCount.quotientAndRemainder(dividingBy: 8)
        guard address.bytes.count == start.bytes.count,
            address.bytes[..<whole] == start.bytes[..<whole]
        else { return false }
        return rest == 0 || (address.bytes[whole] ^ start.bytes[whole]) >> (8 - rest) == 0
    }

    public var description: String {
        bitCount == 8 * start.bytes.count ? "\(start)" : "\(start)/\(bitCount)"
    }
}
