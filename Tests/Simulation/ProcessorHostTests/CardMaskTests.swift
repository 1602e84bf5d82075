import ProcessorHost
import Processors
import Testing

@Suite("Card data is masked before the journal")
struct CardMaskTests {
    private func masked(_ text: String) -> String {
        String(decoding: CardMask.masked(Array(text.utf8)), as: UTF8.self)
    }

    private func standIn(_ number: String) -> String {
        let body = CardMask.withStandIns(CardMask.masked(Array("number=\(number)".utf8)))
        return String(decoding: body.dropFirst(7), as: UTF8.self)
    }

    @Test(
        "in forms and in JSON",
        arguments: [
            (
                "a%5Bnumber%5D=4242424242424242&a%5Bcvc%5D=123",
                "a%5Bnumber%5D=424242xxxxxx4242&a%5Bcvc%5D=000"
            ),
            ("a[number]=4242+4242+4242+4241&cvc=1234", "a[number]=424242######4241&cvc=0000"),
            ("number=4242%204242%204242%204242", "number=424242xxxxxx4242"),
            (#"{"number" : "4000000000000002"}"#, #"{"number" : "400000******0002"}"#),
            (
                #"{"encryptedCardNumber":"test_378282246310005"}"#,
                #"{"encryptedCardNumber":"test_378282xxxxx0005"}"#
            ),
            (#"{"cavv":"3q2+78r/ur7=","cvc":null}"#, #"{"cavv":"AAA+AAA/AAA=","cvc":null}"#),
            ("a[cryptogram]=3q%2B7%3D&b=1", "a[cryptogram]=AA%2BA%3D&b=1"),
            ("a%5Biban%5D=DE02120300000000202051&b=1", "a%5Biban%5D=DE02000000000000882051&b=1"),
            (#"{"phone":"+254712345678","cpf":null}"#, #"{"phone":"+254700005678","cpf":null}"#),
            ("phone=%2B254712345678&tax_id=529.982-25", "phone=%2B254700005678&tax_id=000.000-00"),
            (#"{"cnpj":"12ABC34501DE35"}"#, #"{"cnpj":"00000000000000"}"#),
        ])
    func masks(_ body: String, _ expected: String) {
        #expect(masked(body) == expected)
    }

    @Test(
        "other values stay",
        arguments: ["tracking_number=4242424242424242", "number=12", "number", "number=", "%", ""])
    func keeps(_ body: String) {
        #expect(masked(body) == body)
    }

    @Test(
        "a stand-in behaves like its card",
        arguments: [
            "4242424242424242", "4242424242424241", "378282246310005", "4000000000009995",
            "4000002500003155", "4000000000000259", "42424242424242424242", "424242xxxxxx4242",
        ])
    func standsIn(_ number: String) {
        #expect(SimulatedCard(number: standIn(number)) == SimulatedCard(number: number))
    }
}
