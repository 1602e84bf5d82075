import MerchantAPI
import Testing

@Suite struct BodyChecksumTests {
    private func sum(_ body: String) -> UInt16 {
        Array(body.utf8).withUnsafeBufferPointer { BodyChecksum.of($0) }
    }

    @Test("bodies of one size differ by an amount, an order, an id or a notice's reference")
    func differences() {
        for (one, other) in [
            ("amount=1099", "amount=1098"),
            ("amount=5&metadata%5Border%5D=6735", "amount=5&metadata%5Border%5D=6753"),
            ("payment_method=pm_000QqhNISlgSlAzWy", "payment_method=pm_000QqhNEN9OZlhi8b"),
            (#"{"at":1798758487000,"id":"CZ26T"}"#, #"{"at":1798758487000,"id":"GD26B"}"#),
        ] {
            #expect(sum(one) != sum(other), "\(one)")
        }
    }

    @Test("no digit of a card counts, wherever it stands")
    func cards() {
        for (one, other) in [
            ("card[number]=4242424242424242&a=1", "card[number]=5555555555554444&a=1"),
            ("note=4242+4242+4242+4242", "note=5555+5555+5555+4444"),
            ("note=４２４２４２４２４２４２４２４２", "note=５５５５５５５５５５５５４４４４"),
            ("4242424242424242=1", "5555555555554444=1"),
            ("card%5Bcvc%5D=123", "card%5Bcvc%5D=987"),
            ("CVV=123", "CVV=987"),
        ] {
            #expect(sum(one) == sum(other), "\(one)")
        }
    }
}
