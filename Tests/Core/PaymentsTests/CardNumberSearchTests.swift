import CAllocations
import Clearing
import Payments
import Primitives
import Testing

@Suite("Card numbers in free text")
struct CardNumberSearchTests {
    @Test(
        "what a person types is found",
        arguments: [
            // Published test numbers, anywhere.
            "4242424242424242", "x4242424242424242y", "größe4000056655665556ß", "4222222222222",
            "order 4242424242424242", "\u{FEFF}6011111111111117\n", "a  4242424242424242",
            "5555555555554444 17", "order 17 5555555555554444", "30569309025904",
            // A number of no list.
            "4539578763621486", "my card is 4539578763621486", "4539578763621486, thanks",
            "371144371144376", "order paid by 4539578763621486", "visa4539578763621486",
            // In printed groups.
            "card 4539 5787 6362 1486 please", "4539-5787-6362-1486", "4539.5787.6362.1486",
            "order 4539 5787 6362 1486", "(4539-5787-6362-1486)", "3711 443711 44376",
            "3711-443711-44376", "17 4539 5787 6362 1486", "4539 5787 6362 1486 1227 123",
            "4539\u{A0}5787\u{A0}6362\u{A0}1486", "4539\u{2013}5787\u{2013}6362\u{2013}1486",
            "6228 4801 2345 6790 013",
            // Near a word of cards, where less is enough.
            "card no. 6228480123456790013", "PAN: 2612262205456009", "pan=4539578763621486",
            "order 4539578763621486 exp 12/27", "CreditCard 4539578763621486",
            // A chip's track data.
            "4539578763621486D27122010000012300000F", "card 4539578763621486d2712201000001230",
        ])
    func found(_ text: String) {
        #expect(CardNumber.appears(in: text) && CardNumber.isEvident(in: text))
    }

    @Test(
        "other spellings are refused beside a word for a card or an expiry",
        arguments: [
            "card 45395787 63621486", "Kreditkartennummer: 453957 876362 1486",
            "45395787-63621486 (Visa)", "45 39 57 87 63 62 14 86 cvv 123",
            "45395787 63621486 12/27",
            "453 957 876 362 1486, valid thru 3 / 2031", "12-27: 45395787 63621486",
            "amex 3711 4437 1144 376", "card 4539,5787,6362,1486", "4539/5787/6362/1486",
            "карта 45395787 63621486", "カード番号：４５３９５７８７ ６３６２１４８６", "٤٥٣٩ ٥٧٨٧ ٦٣٦٢ ١٤٨٦",
            "cardnumber 6228480123456790013", "Ricardo 4539578763621486", "no.4539578763621486",
            "17,4539578763621486,Ann", "Ann,17,4539578763621486", "4539578763621486.00",
            "cvc 123,4539578763621486", "card 4539 57 87 6362 1486 12/27",
            "?q=card+371144371144376", "45395787 63621486 or 371144371144376",
        ])
    func evident(_ text: String) {
        #expect(CardNumber.isEvident(in: text))
    }

    @Test(
        "a doubtful number is masked, and not refused",
        arguments: [
            "45395787 63621486", "Picard 45395787 63621486", "Cardó 45395787 63621486",
            "Джакарта 45395787 63621486", "45395787 63621486 on 12/27/2026", "0.5454545454545454",
            "4.111111111111111", "card fee 0,4539578763621486", "4539-5787 / 6362-1486",
        ])
    func doubtful(_ text: String) {
        #expect(CardNumber.appears(in: text) && !CardNumber.isEvident(in: text))
    }

    @Test(
        "other numbers are not card numbers",
        arguments: [
            "", "4242424242424241", "424242424242", "94222222222222", "1700000000000",
            "1700000000123456", "2023-11-14T22:13:20.123Z", "20231114221320",
            "order 2023-0000-1234-5678", "+49 30 12345678", "pi_0a1ABCDEFGHabcdef",
            "0000000000000000", "1111111111111111", String(repeating: "1", count: 5000),
            // Fractions, places, lists, and order numbers in groups of their own.
            "4.539578763621486", "45.3957876, 3.621486", "4539,5787,6362,1486",
            "order 4539-578763-621486", "ORD-4539-578763-621486", "order 4539/5787/6362/1486",
            "45395787-6362-1486-a16c-56ca991e6ab0", "DE44  5135  0025  0000  0000  03",
            // A stretch of a longer run, or of more groups.
            "99994242424242424242", "42424242424242421", "1234 4539 5787 6362 1486",
            "4539 5787 6362 1486 9999", "9400 1118 9922 3197 4282 10",
            // Dates, ids with a prefix, ids by name.
            "2612262205456009", "ORD4539578763621486", "order 4539578763621486",
            "Invoice no. 4539578763621486", "orderId=4539578763621486", "DHL 4539578763621486",
            "Business cards, order 2612262205456009",
            "DE89 3704 0044 0532 0130 00", "DE44 5135 0025 0000 0000 03", "FI2112345600000785",
            // Idempotency keys of the SDK.
            "9340f32c-76ab-4294-9820-130511541826", "25f8c787-8ff2-4427-9426-097284155e9c",
            "952bd94b-5241-4211-9738-68049500d7af", "39979060-1909-494e-8991-56ca991e6ab0",
            // Random letters that spell a card word.
            "ad46ca01-1400-4cc5-9b02-579369213361", "ad46ca0114004cc5b02f579369213361",
        ])
    func notFound(_ text: String) {
        #expect(!CardNumber.appears(in: text))
    }

    @Test(
        "any gap between any groups is found, and masked",
        arguments: [
            "  ", "\t", "\n", "\r\n", " - ", "/", "_", " | ", "·", "\u{3000}", "\u{2009}",
            "\u{200B}", "\u{AD}", "\u{2014}", "\u{2212}", "\u{30FC}", "\u{200F} ",
        ])
    func gaps(_ gap: String) {
        let digits = Array("4539578763621486")
        for size in [1, 2, 3, 4, 6] {
            let number = stride(from: 0, to: 16, by: size)
                .map { String(digits[$0...].prefix(size)) }.joined(separator: gap)
            #expect(CardNumber.masked(in: "pay (\(number)), ok") == "pay ((hidden)), ok")
        }
    }

    @Test("the digits of every script are read")
    func scripts() throws {
        let zeros = (0..<0x20000).compactMap { Unicode.Scalar($0) }.filter {
            $0.properties.generalCategory == .decimalNumber && $0.properties.numericValue == 0
        }
        #expect(zeros.count > 60)
        let card = try CardNumber("4539578763621486".utf8)
        for zero in zeros {
            let scalars = card.asciiDigits.map { Unicode.Scalar(zero.value + UInt32($0 - 0x30))! }
            let text = String(String.UnicodeScalarView(scalars))
            #expect(CardNumber.isEvident(in: text) && card.isWritten(in: text), "\(zero.value)")
            #expect(!CardNumber.appears(in: text, named: "order_id"), "\(zero.value)")
        }
    }

    @Test(
        "a number is found beside others, and only it is masked",
        arguments: [
            ("2026\n4539 5787 6362 1486", "2026\n(hidden)"),
            ("45395787 63621486 12/27", "(hidden) 12/27"),
            ("card 4539,5787,6362,1486", "card (hidden)"),
            ("4242424242 / 424242 and 371144371144376.", "(hidden) and (hidden)."),
            ("order 4539578763621486", "order 4539578763621486"),
        ])
    func masking(_ text: String, _ masked: String) {
        #expect(CardNumber.masked(in: text) == masked)
    }

    @Test("texts of others' files are masked in every spelling, also at a cut")
    func foreignTexts() {
        let text = "paid by 4539\t5787\t6362\t1486"
        #expect(ForeignText.shown(text) == "paid by (hidden)")
        #expect(ForeignText.shown(text, countMax: 24) == "paid by (hidden)")
        let found = ClearingBreak(
            id: "a", kind: .amount, source: "b", subject: "4539_5787_6362_1486", detail: text,
            since: Timestamp(milliseconds: 0))
        #expect((found.subject, found.detail) == ("(hidden)", "paid by (hidden)"))
    }

    @Test(
        "ordinary texts are searched without allocations", .tags(.long),
        .enabled(if: CAllocationsAreOptimized()))
    func allocations() {
        let texts = [
            "9340f32c-76ab-4294-9820-130511541826", "2023-11-14T22:13:20.123Z, 1700000000123456",
            "ご注文ありがとうございます。番号は１２３４です", String(repeating: "12 ", count: 1000),
        ]
        let before = CAllocationsOfThread()
        let isFound = texts.contains { CardNumber.appears(in: $0) }
        let count = CAllocationsOfThread() - before
        #expect(!isFound && count == 0)
    }

    @Test("the name of a field speaks where its text has no word")
    func names() {
        let number = "4539578763621486"
        for name in ["order_id", "orderId", "id", "invoice", "tracking_number", "merchantOrderId"] {
            #expect(!CardNumber.appears(in: number, named: name), "\(name)")
            #expect(CardNumber.appears(in: "card \(number)", named: name), "\(name)")
            #expect(CardNumber.appears(in: "4242424242424242", named: name), "\(name)")
            #expect(CardNumber.appears(in: "4539 5787 6362 1486", named: name), "\(name)")
        }
        for name in ["", "description", "note", "card", "card_id", "paid", "number"] {
            #expect(CardNumber.appears(in: number, named: name), "\(name)")
        }
        #expect(CardNumber.appears(in: "6228480123456790013", named: "card_number"))
        #expect(!CardNumber.appears(in: "6228480123456790013", named: "note"))
    }

    @Test("a number at hand is found in any writing")
    func ownNumber() throws {
        let card = try CardNumber("4539578763621486".utf8)
        for text in [
            "4539578763621486", "order-994539578763621486-1", "4 5 3 9 5 7 8 7 6 3 6 2 1 4 8 6",
            "4539/5787/6362/1486", "a4539578763621486",
        ] { #expect(card.isWritten(in: text), "\(text)") }
        for text in ["", "453957876362148", "4539578763621487", "1486", "4242424242424242"] {
            #expect(!card.isWritten(in: text), "\(text)")
        }
    }

    @Test("no bytes make the search trap", .tags(.long))
    func randomText() {
        var random = SeededRandom(seed: 20_261_219)
        let parts = [
            "4539", "5787", "6362", "1486", "4242424242424242", " ", "-", ".", "\u{A0}", "ü",
            "card",
            "order", "A", "9", "\n", "DE89", "\u{2013}", "\u{301}", "\u{FF14}", ",", "+", "12/27",
            "45395787 63621486", "4539578763621486",
        ]
        for _ in 0..<5000 {
            let text = (0..<Int.random(in: 0...12, using: &random))
                .map { _ in parts.randomElement(using: &random)! }.joined()
            #expect(!CardNumber.appears(in: CardNumber.masked(in: text, named: text), named: text))
            #expect(!CardNumber.isEvident(in: text) || CardNumber.appears(in: text))
        }
    }
}
