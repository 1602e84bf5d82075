import Primitives

/// Tells bodies of one size apart, so that a request that has trapped holds only its own retries.
///
/// A crash report has a digest of it, so it leaves out all digits that may be a card's. It reads
/// the bytes as they came, as the decoder may be the code that traps.
package enum BodyChecksum {
    /// Card numbers have more.
    private static let digitCountMax = 11
    /// The names of a verification code, in ASCII.
    private static let cvc: UInt32 = 0x63_7663
    private static let cvv: UInt32 = 0x63_7676

    static func of(_ request: APIRequest) -> UInt16 { request.body.read { of($0) } }

    package static func of(_ body: UnsafeBufferPointer<UInt8>) -> UInt16 {
        var sum: UInt32 = 1
        var rest = body.prefix(FormDecoder.byteCountMax)
        while !rest.isEmpty {
            let field = rest.prefix { $0 != UInt8(ascii: "&") }
            rest = rest.dropFirst(field.count + 1)
            let skipsDigits = mayBeOfCard(field)
            for byte in field where !(skipsDigits && mayBeDigit(byte)) {
                sum = (sum ^ UInt32(byte)) &* 0x9E37_79B1
            }
        }
        return UInt16(sum >> 16)
    }

    private static func mayBeOfCard(_ field: Slice<UnsafeBufferPointer<UInt8>>) -> Bool {
        let name = field.prefix { $0 != UInt8(ascii: "=") }
        var lastThree: UInt32 = 0
        for byte in field {
            lastThree = (lastThree << 8 | UInt32(byte | 0x20)) & 0xFF_FFFF
            if lastThree == cvc || lastThree == cvv { return true }
        }
        return name.count(where: mayBeDigit) > digitCountMax
            || field.dropFirst(name.count).count(where: mayBeDigit) > digitCountMax
    }

    /// In any script.
    private static func mayBeDigit(_ byte: UInt8) -> Bool {
        byte &- UInt8(ascii: "0") < 10 || byte >= 0x80
    }
}
