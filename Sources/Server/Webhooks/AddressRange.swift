// Which addresses are of the open internet: a merchant must not reach the machines around a node by
// way of it (IANA's registries of special-purpose addresses, for IPv4 and IPv6).

/// Ranges of IP addresses.
package enum AddressRange {
    /// Why events may not go to an address.
    package enum Refusal: Sendable {
        case privateAddress
        /// Link-local, or another address at which a cloud hands out a machine's credentials.
        case metadataAddress
    }

    /// Nil when events may go to an address of 4 or 16 bytes.
    package static func refusal(of address: [UInt8], allowsPrivate: Bool) -> Refusal? {
        if isMetadata(address) { return .metadataAddress }
        return allowsPrivate || isPublic(address) ? nil : .privateAddress
    }

    private static func isMetadata(_ address: [UInt8]) -> Bool {
        guard address.count == 16 else {
            return address.count != 4 || metadataIPv4.contains { $0.contains(address) }
        }
        if endingInIPv4.contains(where: { $0.contains(address) }) {
            return isMetadata(Array(address[12...]))
        }
        if sixToFour.contains(address) { return isMetadata(Array(address[2..<6])) }
        return metadataIPv6.contains { $0.contains(address) }
    }

    /// Whether an address of 4 or 16 bytes is public.
    package static func isPublic(_ address: [UInt8]) -> Bool {
        switch address.count {
        case 4: !closedIPv4.contains { $0.contains(address) }
        case 16: isPublicIPv6(address)
        default: false
        }
    }

    private static func isPublicIPv6(_ address: [UInt8]) -> Bool {
        // An IPv4 address in the form of the other family.
        if address.starts(with: [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]) {
            return isPublic(Array(address[12...]))
        }
        // Only this part is given out to networks.
        return address[0] & 0xE0 == 0x20 && !closedIPv6.contains { $0.contains(address) }
    }

    private struct Prefix {
        let bytes: [UInt8]
        let bitCount: Int

        init(_ bitCount: Int, _ bytes: UInt8...) {
            self.bytes = bytes
            self.bitCount = bitCount
        }

        func contains(_ address: [UInt8]) -> Bool {
            for place in 0..<bitCount {
                let mask = UInt8(0x80) >> UInt8(place % 8)
                let bit = bytes.indices.contains(place / 8) ? bytes[place / 8] & mask : 0
                if address[place / 8] & mask != bit { return false }
            }
            return true
        }
    }

    /// Link-local, and the services of Alibaba Cloud, Azure (a public address) and Oracle Cloud.
    private static let metadataIPv4 = [
        Prefix(16, 169, 254), Prefix(32, 100, 100, 100, 200), Prefix(32, 168, 63, 129, 16),
        Prefix(32, 192, 0, 0, 192),
    ]
    /// Link-local, and the networks of the services of AWS, Google Cloud, Oracle Cloud, Akamai,
    /// Scaleway and Alibaba Cloud.
    private static let metadataIPv6 = [
        Prefix(10, 0xFE, 0x80), Prefix(32, 0xFD, 0x00, 0x0E, 0xC2),
        Prefix(112, 0xFD, 0x20, 0x00, 0xCE),
        Prefix(128, 0xFD, 0x00, 0x00, 0xC1, 0, 0, 0, 0, 0, 0, 0, 0, 0xA9, 0xFE, 0xA9, 0xFE),
        Prefix(48, 0xFD, 0x00, 0xA9, 0xFE, 0xA9, 0xFE),
        Prefix(128, 0xFD, 0x00, 0x00, 0x42, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x42),
        Prefix(128, 0xFD, 0x00, 0x01, 0x00, 0, 0, 0, 0, 0, 0, 0, 0, 0x01, 0x00, 0x02, 0x00),
    ]
    /// IPv4 in the last four bytes: compatible, mapped, translated, and the two prefixes of NAT64.
    private static let endingInIPv4 = [
        Prefix(96, 0), Prefix(96, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF),
        Prefix(96, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF), Prefix(96, 0x00, 0x64, 0xFF, 0x9B),
        Prefix(48, 0x00, 0x64, 0xFF, 0x9B, 0x00, 0x01),
    ]
    private static let sixToFour = Prefix(16, 0x20, 0x02)

    private static let closedIPv4 = [
        Prefix(8, 0), Prefix(8, 10), Prefix(10, 100, 64), Prefix(8, 127), Prefix(16, 169, 254),
        Prefix(12, 172, 16), Prefix(24, 192, 0, 0), Prefix(24, 192, 0, 2), Prefix(24, 192, 88, 99),
        Prefix(16, 192, 168), Prefix(15, 198, 18), Prefix(24, 198, 51, 100),
        Prefix(24, 203, 0, 113), Prefix(4, 224), Prefix(4, 240),
    ]
    /// Protocols, documentation, and IPv4 inside of IPv6.
    private static let closedIPv6 = [
        Prefix(23, 0x20, 0x01, 0x00), Prefix(32, 0x20, 0x01, 0x0D, 0xB8), sixToFour,
        Prefix(20, 0x3F, 0xFF, 0x00),
    ]
}
