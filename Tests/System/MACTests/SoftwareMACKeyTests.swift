import ISO8583
import MAC
import Primitives
import Testing

/// The values are those of psec and of Python's `cryptography`.
struct SoftwareMACKeyTests {
    private static let desKey = "0123456789ABCDEFFEDCBA9876543210"
    private static let aesKey = "2b7e151628aed2a6abf7158809cf4f3c"

    private func bytes(_ text: String) -> [UInt8]? {
        KeyText.bytes(Array(text.utf8))?.reveal { $0 }
    }

    @Test(
        "The retail MAC, with both paddings",
        arguments: [
            ("Now is the time for all ", MACAlgorithm.retail, "A1C72E74EA3FA9B6"),
            ("Now is the time for it", .retail, "2E2B1428CC78254F"),
            ("Now is the time for it", .retailPadding2, "5A692CE64F404145"),
            ("Now is", .retail, "4731B839C730F988"), ("", .retail, "08D7B4FB629D0885"),
            ("", .retailPadding2, "F1FBCF2A56D19BA7"),
        ])
    func retail(text: String, algorithm: MACAlgorithm, mac: String) throws {
        let key = try #require(SoftwareMACKey(algorithm: algorithm, hex: Self.desKey))
        #expect(key.mac(of: Array(text.utf8)) == bytes(mac))
        #expect(key.checkValues == [bytes("08D7B4FB629D0885")])
    }

    @Test("AES-CMAC, and both check values of its key")
    func cmac() throws {
        let key = try #require(SoftwareMACKey(algorithm: .aesCMAC, hex: Self.aesKey))
        #expect(key.mac(of: []) == bytes("BB1D6929E95937287FA37D129B756746"))
        let block = try #require(bytes("6bc1bee22e409f96e93d7e117393172a"))
        #expect(key.mac(of: block) == bytes("070A16B46B4D4144F79BDD9DD04A287C"))
        #expect(key.checkValues.map { Array($0.prefix(3)) } == [bytes("7AD386"), bytes("7DF76B")])
    }

    @Test("A key is read as letters print it and editors save it, and nothing else is")
    func keyText() {
        #expect(bytes("\u{FEFF}01 23-ab\r\nCD\n") == [0x01, 0x23, 0xAB, 0xCD])
        #expect(KeyText.bytes([0xFF, 0xFE, 0x41, 0, 0x31, 0, 0x0A, 0])?.reveal { $0 } == [0xA1])
        for wrong in ["", " \n", "012", "0x12", "O1", "12\u{0}34", "１２"] {
            #expect(bytes(wrong) == nil, "\(wrong)")
        }
        #expect(SoftwareMACKey(algorithm: .retail, hex: Self.desKey + "0011223344556677") == nil)
    }
}
