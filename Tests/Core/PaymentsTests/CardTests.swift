import Payments
import Primitives
import Testing

@Suite("Cards")
struct CardTests {
    private func digits(_ text: String) -> [UInt8] {
        text.utf8.map { $0 - UInt8(ascii: "0") }
    }

    @Test("the Luhn check finds every wrong digit and its known numbers")
    func luhn() {
        for good in ["0", "18", "79927398713", "4242424242424242", "378282246310005"] {
            #expect(CardNumber.passesLuhn(digits(good)))
        }
        let number = digits("4000056655665556")
        for place in number.indices {
            for digit in UInt8(0)...9 where digit != number[place] {
                var wrong = number
                wrong[place] = digit
                #expect(!CardNumber.passesLuhn(wrong))
            }
        }
    }

    @Test("a number is 12 to 19 digits, as people type them")
    func reading() throws {
        let typed = try CardNumber("4242 4242-4242 4242".utf8)
        #expect(typed.asciiDigits == Array("4242424242424242".utf8))
        #expect(typed.lastFour == "4242")
        #expect(typed.brand == .visa)
        #expect(throws: CardNumber.Fault.checkDigit) {
            try CardNumber("4242424242424241".utf8)
        }
        let malformed = [
            "", "42424242424", "42424242424242424242", "4242x42424242424", "４242424242424242",
            String(repeating: "0", count: 4096),
        ]
        for text in malformed {
            #expect(throws: CardNumber.Fault.malformed) { try CardNumber(text.utf8) }
        }
        #expect(throws: Never.self) { try CardNumber("676700000000".utf8 + [] as [UInt8]) }
    }

    @Test("a number prints no more than its last four digits")
    func printing() throws {
        let number = try CardNumber("4242424242424242".utf8)
        var text = "\(number) \(String(reflecting: number)) \([number])"
        dump(number, to: &text)
        #expect(!text.contains("42424"))
        #expect("\(number)" == "***4242")
    }

    @Test("brands by the edges of their ranges")
    func brands() {
        let edges: [(String, CardBrand)] = [
            ("4000", .visa), ("4999", .visa), ("5099", .unknown), ("5100", .mastercard),
            ("5599", .mastercard), ("5600", .unknown), ("2220", .unknown), ("2221", .mastercard),
            ("2720", .mastercard), ("2721", .unknown), ("3399", .unknown), ("3400", .amex),
            ("3499", .amex), ("3500", .unknown), ("3700", .amex), ("3799", .amex),
            ("6010", .unknown), ("6011", .discover), ("6012", .unknown), ("6439", .unknown),
            ("6440", .discover), ("6499", .discover), ("6500", .discover), ("6600", .unknown),
            ("2999", .unknown), ("3000", .diners), ("3059", .diners), ("3060", .unknown),
            ("3600", .diners), ("3800", .diners), ("3999", .diners), ("3527", .unknown),
            ("3528", .jcb), ("3589", .jcb), ("3590", .unknown), ("6200", .unionpay),
            ("6299", .unionpay), ("8100", .unionpay), ("8200", .unknown), ("0000", .unknown),
        ]
        for (prefix, brand) in edges {
            let found = CardBrand(numberDigits: digits(prefix + "00000000"), in: .seventh)
            #expect(found == brand, "\(prefix)")
        }
        #expect(CardBrand(numberDigits: []) == .unknown)
        #expect(CardBrand.allCases.count { $0.verificationCodeDigitCount == 4 } == 1)
        #expect(Set(CardBrand.allCases.map(\.name)).count == CardBrand.allCases.count)
    }

    @Test(
        "version 8 adds brands, which an older cluster must not store",
        arguments: [
            ("500000", .maestro, .unknown), ("506698", .maestro, .unknown),
            ("506699", .elo, .unknown), ("506778", .elo, .unknown), ("506779", .maestro, .unknown),
            ("509999", .elo, .unknown), ("560000", .maestro, .unknown),
            ("599999", .maestro, .unknown), ("636368", .elo, .unknown),
            ("639002", .maestro, .unknown), ("675964", .maestro, .unknown), ("401178", .elo, .visa),
            ("401177", .visa, .visa), ("627780", .elo, .unionpay), ("650033", .elo, .discover),
            ("650034", .discover, .discover), ("220000", .mir, .unknown),
            ("220499", .mir, .unknown), ("220500", .unknown, .unknown), ("979200", .troy, .unknown),
            ("979300", .unknown, .unknown), ("510000", .mastercard, .mastercard),
        ] as [(String, CardBrand, CardBrand)])
    func laterBrands(prefix: String, brand: CardBrand, before: CardBrand) throws {
        let texts = (0...9).map { prefix + "123456789\($0)" }
        let text = try #require(texts.first { CardNumber.passesLuhn(digits($0)) })
        #expect(try CardNumber(text.utf8, in: .eighth).brand == brand)
        #expect(try CardNumber(text.utf8, in: .seventh).brand == before)
        #expect(CardNumber.appears(in: "card \(text)") == (brand != .unknown))
    }

    @Test("a card is good until its month is over in UTC")
    func expiry() {
        let expiry = CardExpiry(month: 12, year: 2030)!
        let newYear = Timestamp(milliseconds: 1_924_992_000_000)
        #expect(CivilTime(newYear) == CivilTime(Timestamp(milliseconds: 1_924_992_000_999)))
        #expect(!expiry.isPast(at: newYear.advanced(byMilliseconds: -1)))
        #expect(expiry.isPast(at: newYear))
        #expect(expiry.yearMonthDigits == "3012")
        #expect(CardExpiry(month: 1, year: 2000)!.yearMonthDigits == "0001")
        #expect(CardExpiry(month: 9, year: 2099)!.yearMonthDigits == "9909")
        for (month, year) in [(0, 2030), (13, 2030), (1, 1999), (1, 2100), (-1, 2030), (1, .max)] {
            #expect(CardExpiry(month: month, year: year) == nil)
        }
    }

    @Test("the test cards pass the check and are of known brands")
    func testCards() throws {
        let tokens = [
            ("pm_card_visa", CardBrand.visa), ("pm_card_mastercard", .mastercard),
            ("pm_card_amex", .amex), ("pm_card_discover", .discover), ("pm_card_diners", .diners),
            ("pm_card_jcb", .jcb), ("pm_card_unionpay", .unionpay),
            ("pm_card_chargeDeclined", .visa), ("pm_card_refundFail", .visa),
        ]
        for (token, brand) in tokens {
            let number = try CardNumber(try #require(TestCards.number(token: token)).utf8)
            #expect(number.brand == brand)
            #expect(TestCards.contains(number))
        }
        #expect(TestCards.number(token: "pm_card_nobody") == nil)
        #expect(!TestCards.contains(try CardNumber("4539578763621486".utf8)))
        #expect(TestCards.allNumbers.count >= 30)
        for text in TestCards.allNumbers {
            let number = try CardNumber(text.utf8)
            // A part of Discover's ranges is not taken.
            let isOther = text == "6026507838377928"
            #expect((number.brand == .unknown) == isOther, "\(text)")
            #expect(TestCards.contains(number))
        }
    }
}

@Suite("Declines")
struct DeclineTests {
    @Test("people are not told that a card was lost, stolen or suspected")
    func discretion() {
        for reason in [Decline.Reason.lostCard, .stolenCard, .fraudulent, .doNotHonor] {
            #expect(reason.message == Decline.Reason.generic.message)
            #expect(reason.code == "card_declined")
        }
        let codes = Decline.Reason.allCases.map(\.declineCode)
        #expect(Set(codes).count == codes.count)
        #expect(Decline.Reason.expiredCard.code == "expired_card")
        #expect(Decline.Reason.insufficientFunds.code == "card_declined")
    }
}
