import MerchantAPI
import Testing

@Suite struct ImageSizeTests {
    /// Of 300 by 128 pixels; the JPEG has a segment and a fill byte before its frame.
    private static let heads: [[UInt8]] = [
        [0x89] + Array("PNG\r\n\u{1A}\n\0\0\0\rIHDR".utf8) + [0, 0, 1, 44, 0, 0, 0, 128],
        [0xFF, 0xD8, 0xFF, 0xE0, 0, 4, 0xFF, 0xC0, 0xFF, 0xFF, 0xC2, 0, 17, 8, 0, 128, 1, 44],
    ]

    @Test("a head has its size, and one that is cut has none", arguments: heads)
    func size(_ head: [UInt8]) throws {
        let size = try #require(ImageSize(([0] + head).dropFirst()))
        #expect([size.width, size.height] == [300, 128])
        for count in head.indices { #expect(ImageSize(head.prefix(count)) == nil) }
    }

    @Test("a segment of any length ends the search") func lengths() {
        for length: UInt8 in [0, 1, 0xFF] {
            let bytes = [0xFF, 0xD8, 0xFF, 0xE0, 0, length] + [UInt8](repeating: 0, count: 20)
            #expect(ImageSize(bytes[...]) == nil)
        }
    }
}
