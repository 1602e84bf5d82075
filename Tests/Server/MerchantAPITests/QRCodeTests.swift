import MerchantAPI
import Payments
import Testing

/// `test_checkout_methods.py` has ZXing read the codes of a running node.
struct QRCodeTests {
    /// Bytes, version, and the CRC of the PNG's data. ZXing 3.2 has read each of these files
    /// without correcting an error.
    private static let known: [(Int, Int, UInt32)] = [
        (14, 1, 0xE91F_693D), (15, 2, 0x27E1_836F), (122, 7, 0x2F87_6CE8), (181, 10, 0xF920_303F),
        (512, 18, 0x95EA_1DDA), (1024, 26, 0x39B0_F562),
    ]

    @Test("codes of other sizes stay as they were read", arguments: known)
    func sizes(count: Int, version: Int, check: UInt32) throws {
        let bytes = (0..<count).map { UInt8(33 + $0 * 7 % 94) }
        let code = try #require(QRCode(String(decoding: bytes, as: UTF8.self)))
        #expect(code.rows.count == 25 + 4 * version)
        let found: UInt32 = code.png.dropLast(12).suffix(4).reduce(0) { $0 << 8 | UInt32($1) }
        #expect(found == check)
    }

    @Test("every code of a processor fits, and a longer text is refused") func bound() {
        #expect(QRCode(String(repeating: "a", count: CustomerAction.codeByteCountMax)) != nil)
        #expect(QRCode(String(repeating: "ã", count: 530)) == nil)
    }
}
