import NIOCore
import Testing
import Webhooks

@Suite("Where events may be sent")
struct AddressTests {
    /// Only parses the text: these addresses are never connected to.
    private func refusal(_ text: String, allowsPrivate: Bool) throws -> AddressRange.Refusal? {
        let bytes: [UInt8] =
            switch try SocketAddress(ipAddress: text, port: 0) {
            case .v4(let parsed): withUnsafeBytes(of: parsed.address) { Array($0[4..<8]) }
            case .v6(let parsed): withUnsafeBytes(of: parsed.address) { Array($0[8..<24]) }
            case .unixDomainSocket: []
            }
        return AddressRange.refusal(of: bytes, allowsPrivate: allowsPrivate)
    }

    @Test(
        "link-local addresses and clouds' metadata services are refused always",
        arguments: [
            "169.254.0.0", "169.254.169.254", "169.254.170.2", "169.254.255.255", "100.100.100.200",
            "168.63.129.16", "192.0.0.192", "fe80::1", "febf::1", "fd00:ec2::254", "fd00:ec2::23",
            "fd20:ce::254", "fd00:c1::a9fe:a9fe", "fd00:a9fe:a9fe::1", "fd00:42::42",
            "fd00:100::100:200", "::ffff:169.254.169.254", "::169.254.169.254",
            "::ffff:0:169.254.169.254", "64:ff9b::169.254.169.254", "64:ff9b:1::100.100.100.200",
            "2002:a9fe:a9fe::1", "::ffff:168.63.129.16",
        ])
    func metadata(_ text: String) throws {
        #expect(try refusal(text, allowsPrivate: true) == .metadataAddress)
        #expect(try refusal(text, allowsPrivate: false) == .metadataAddress)
    }

    @Test("other private addresses are the operator's to allow")
    func allowed() throws {
        for text in [
            "127.0.0.1", "10.0.0.1", "192.168.1.1", "100.100.100.201", "::1", "fd00::1",
            "fd00:42::43", "::ffff:10.0.0.1", "64:ff9b::8.8.8.8",
        ] {
            #expect(try refusal(text, allowsPrivate: true) == nil, "\(text)")
            #expect(try refusal(text, allowsPrivate: false) == .privateAddress, "\(text)")
        }
        for text in ["169.253.255.255", "169.255.0.0", "168.63.129.17", "2a00::1"] {
            #expect(try refusal(text, allowsPrivate: false) == nil, "\(text)")
        }
    }

    @Test("public addresses are those of the open internet")
    func ranges() {
        for open: [UInt8] in [[8, 8, 8, 8], [172, 32, 0, 1], [100, 128, 0, 1], [192, 0, 1, 1]] {
            #expect(AddressRange.isPublic(open), "\(open)")
            let mapped = [UInt8](repeating: 0, count: 10) + [255, 255] + open
            #expect(AddressRange.isPublic(mapped), "\(mapped)")
        }
        for closed: [UInt8] in [
            [0, 0, 0, 0], [10, 1, 2, 3], [100, 64, 0, 1], [127, 0, 0, 1], [169, 254, 169, 254],
            [172, 16, 0, 1], [172, 31, 255, 255], [192, 168, 1, 1], [198, 19, 0, 1],
            [224, 0, 0, 1], [255, 255, 255, 255],
        ] {
            #expect(!AddressRange.isPublic(closed), "\(closed)")
            let mapped = [UInt8](repeating: 0, count: 10) + [255, 255] + closed
            #expect(!AddressRange.isPublic(mapped), "\(mapped)")
        }
        func address(_ start: UInt8...) -> [UInt8] {
            start + [UInt8](repeating: 1, count: 16 - start.count)
        }
        #expect(AddressRange.isPublic(address(0x2A, 0x00)))
        for closed in [
            [UInt8](repeating: 0, count: 15) + [1], address(0xFC), address(0xFD),
            address(0xFE, 0x80), address(0xFF, 0x02), address(0x20, 0x02), address(0, 0x64, 0xFF),
            address(0x20, 0x01, 0x0D, 0xB8), address(0x20, 0x01, 0, 0),
        ] {
            #expect(!AddressRange.isPublic(closed), "\(closed)")
        }
        #expect(!AddressRange.isPublic([]))
    }
}
