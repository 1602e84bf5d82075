/// The IP address of a payer.
public struct PayerAddress: Hashable, Sendable {
    /// Four bytes, also for IPv4 within IPv6, or sixteen.
    package let bytes: [UInt8]

    /// Nil for a text that is no IPv4 or IPv6 address.
    public init?(_ text: String) {
        guard text.utf8.count <= 45, let bytes = Self.fourth(text[...]) ?? Self.sixth(text) else {
            return nil
        }
        let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255]
        self.bytes = bytes.starts(with: mapped) ? Array(bytes.suffix(4)) : bytes
    }

    /// The part that names a subscriber, who can choose any address within 64 bits of IPv6.
    package var network: ArraySlice<UInt8> { bytes.prefix(8) }

    /// False for loopback, link-local and private ranges: seen by a node, these are a proxy's.
    public var isPublic: Bool {
        switch (bytes.count, bytes[0], bytes[1]) {
        case (4, 0, _), (4, 10, _), (4, 127, _), (4, 169, 254), (4, 172, 16...31), (4, 192, 168),
            (4, 100, 64...127):
            false
        case (4, _, _), (16, 0x20...0x3F, _): true
        default: false
        }
    }

    private static func fourth(_ text: Substring) -> [UInt8]? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let bytes = parts.compactMap { part in UInt8(part).flatMap { "\($0)" == part ? $0 : nil } }
        return parts.count == 4 && bytes.count == 4 ? bytes : nil
    }

    private static func sixth(_ text: String) -> [UInt8]? {
        let halves = text.split(separator: "::", omittingEmptySubsequences: false)
        var sides: [[UInt8]] = []
        for (side, half) in halves.enumerated() {
            let groups =
                half.isEmpty ? [] : half.split(separator: ":", omittingEmptySubsequences: false)
            var bytes: [UInt8] = []
            for (place, group) in groups.enumerated() {
                if side == halves.count - 1, place == groups.count - 1, let end = fourth(group) {
                    bytes += end
                    continue
                }
                guard group.count <= 4, group.allSatisfy(\.isHexDigit),
                    let word = UInt16(group, radix: 16)
                else { return nil }
                bytes += [UInt8(word >> 8), UInt8(word & 255)]
            }
            sides.append(bytes)
        }
        let gap = 16 - sides.joined().count
        if sides.count == 1 { return gap == 0 ? sides[0] : nil }
        guard sides.count == 2, gap > 0 else { return nil }
        return sides[0] + [UInt8](repeating: 0, count: gap) + sides[1]
    }
}
