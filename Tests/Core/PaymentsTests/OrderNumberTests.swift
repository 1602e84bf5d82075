import Payments
import Primitives
import Testing

/// Numbers that shops and carriers put into descriptions and metadata. Under one in ten thousand of
/// each kind may be taken for a card number, since its payment is rejected.
@Suite("Order numbers")
struct OrderNumberTests {
    /// Makes numbers of a kind.
    struct Kind: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let make: @Sendable (inout SeededRandom) -> String
    }

    private static func digits(_ count: Int, _ random: inout SeededRandom) -> String {
        (0..<count).map { _ in String(Int.random(in: 0...9, using: &random)) }.joined()
    }

    /// A number with zeros in front.
    private static func padded(_ number: Int, _ count: Int) -> String {
        String(repeating: "0", count: max(0, count - String(number).utf8.count)) + String(number)
    }

    /// Seconds since 1970, from 2023 to 2029.
    private static func moment(_ random: inout SeededRandom) -> Int {
        Int.random(in: 1_672_531_200..<1_893_456_000, using: &random)
    }

    /// `yymmddHHMMSS` of a moment.
    private static func stamp(_ random: inout SeededRandom) -> String {
        let time = CivilTime(Timestamp(milliseconds: Int64(moment(&random)) * 1000))
        return [time.year % 100, time.month, time.day, time.hour, time.minute, time.second]
            .map { padded($0, 2) }.joined()
    }

    /// Milliseconds since an epoch and 22 bits of machine and sequence.
    private static func snowflake(since epoch: Int) -> @Sendable (inout SeededRandom) -> String {
        { random in
            let now = max(moment(&random), epoch + 1)
            return String(
                (now - epoch) * 1000 << 22 | Int.random(in: 0..<(1 << 22), using: &random))
        }
    }

    /// Digits with the check digit of EAN and of SSCC.
    private static func withMod10(_ digits: String) -> String {
        let sum = digits.utf8.reversed().enumerated().reduce(0) { sum, digit in
            sum + Int(digit.element - 48) * (digit.offset % 2 == 0 ? 3 : 1)
        }
        return digits + String((10 - sum % 10) % 10)
    }

    /// Digits with the check digit that cards have, as IMEIs do.
    private static func withLuhn(_ digits: String) -> String {
        for check in 0...9 {
            let all = (digits + String(check)).utf8.map { $0 - 48 }
            if CardNumber.passesLuhn(all) { return digits + String(check) }
        }
        return digits
    }

    /// As they come, in text without any word.
    private static let kinds: [Kind] = [
        Kind(testDescription: "yymmddHHMMSS and 4 digits") { stamp(&$0) + digits(4, &$0) },
        Kind(testDescription: "yyyymmddHHMMSS") { "20" + stamp(&$0) },
        Kind(testDescription: "yyyymmddHHMMSS and 2 digits") { "20" + stamp(&$0) + digits(2, &$0) },
        Kind(testDescription: "yyyymmddHHMMSS and 4 digits") { "20" + stamp(&$0) + digits(4, &$0) },
        Kind(testDescription: "yymmdd and a count of 10 digits") {
            String(stamp(&$0).prefix(6)) + digits(10, &$0)
        },
        Kind(testDescription: "milliseconds") { String(moment(&$0) * 1000) },
        Kind(testDescription: "microseconds") { String(moment(&$0)) + digits(6, &$0) },
        Kind(testDescription: "nanoseconds") { String(moment(&$0)) + digits(9, &$0) },
        Kind(testDescription: "snowflake since 2010", make: snowflake(since: 1_288_834_974)),
        Kind(testDescription: "snowflake since 2015", make: snowflake(since: 1_420_070_400)),
        Kind(testDescription: "snowflake since 2020", make: snowflake(since: 1_577_836_800)),
        Kind(testDescription: "snowflake since 2022", make: snowflake(since: 1_640_995_200)),
        Kind(testDescription: "a 63-bit id") {
            String(Int.random(in: 0...Int.max, using: &$0))
        },
        Kind(testDescription: "USPS, 22 digits") { "9400111" + digits(15, &$0) },
        Kind(testDescription: "USPS, in groups") { random in
            let number = Array("9400111" + digits(15, &random))
            return stride(from: 0, to: 22, by: 4)
                .map { String(number[$0..<min(22, $0 + 4)]) }.joined(separator: " ")
        },
        Kind(testDescription: "UPS") { "1Z" + digits(16, &$0) },
        Kind(testDescription: "FedEx Express, 12 digits") { digits(12, &$0) },
        Kind(testDescription: "FedEx Ground, 96 and 20 digits") { "96" + digits(20, &$0) },
        Kind(testDescription: "DHL Express, 10 digits") { digits(10, &$0) },
        Kind(testDescription: "DHL Paket, 20 digits") { withMod10("0034043" + digits(12, &$0)) },
        Kind(testDescription: "DPD, 14 digits") { digits(14, &$0) },
        Kind(testDescription: "SSCC, 18 digits") { withMod10(digits(17, &$0)) },
        Kind(testDescription: "EAN-13") { withMod10(digits(12, &$0)) },
        Kind(testDescription: "GTIN-14") { withMod10(digits(13, &$0)) },
        Kind(testDescription: "IMEI") { withLuhn("35" + digits(12, &$0)) },
        Kind(testDescription: "ICCID of a SIM card, 19 digits") {
            withLuhn("8949" + digits(14, &$0))
        },
        Kind(testDescription: "a shop's count of 13 digits") {
            String(Int.random(in: 4_000_000_000_000...7_000_000_000_000, using: &$0))
        },
        Kind(testDescription: "marketplace, 3-7-7") {
            [digits(3, &$0), digits(7, &$0), digits(7, &$0)].joined(separator: "-")
        },
        Kind(testDescription: "marketplace, 2-5-5") {
            [digits(2, &$0), digits(5, &$0), digits(5, &$0)].joined(separator: "-")
        },
        Kind(testDescription: "invoice of a year") { "INV-2026-" + digits(8, &$0) },
        Kind(testDescription: "German IBAN, in groups") { random in
            let number = Array("DE" + digits(20, &random))
            return stride(from: 0, to: 22, by: 4)
                .map { String(number[$0..<min(22, $0 + 4)]) }.joined(separator: " ")
        },
        Kind(testDescription: "a prefix and 16 digits") { "ORD" + digits(16, &$0) },
        Kind(testDescription: "order and 16 digits") { "Order #" + digits(16, &$0) },
        Kind(testDescription: "invoice and 15 digits") { "invoice no. " + digits(15, &$0) },
    ]

    private func refusedCount(_ kind: Kind, named name: String = "") -> Int {
        var random = SeededRandom(seed: 20_261_219)
        return (0..<10_000).count { _ in CardNumber.isEvident(in: kind.make(&random), named: name) }
    }

    @Test(
        "of ordinary numbers under one in ten thousand is refused", .tags(.long), arguments: kinds)
    func refusals(_ kind: Kind) {
        #expect(refusedCount(kind) == 0)
    }

    /// Replaces `#` by a digit, and `%` with a letter by a value of that kind.
    private static func filled(_ form: String, _ random: inout SeededRandom) -> String {
        var (text, rest) = ("", form.unicodeScalars[...])
        while let next = rest.popFirst() {
            switch next == "%" ? rest.popFirst() : nil {
            case "d": text += padded(Int.random(in: 1...31, using: &random), 2)
            case "m": text += padded(Int.random(in: 1...12, using: &random), 2)
            case "Y": text += String(Int.random(in: 2024...2032, using: &random))
            case "s": text += String(moment(&random))
            case "t": text += stamp(&random)
            case "f": text += String(Double.random(in: 0..<90, using: &random))
            case "e": text += withMod10(digits(Int.random(in: 11...13, using: &random), &random))
            default:
                let digit = Unicode.Scalar(UInt8.random(in: 48...57, using: &random))
                text.unicodeScalars.append(next == "#" ? digit : next)
            }
        }
        return text
    }

    @Test(
        "so it is with texts that have several numbers, or a word like a card's", .tags(.long),
        arguments: [
            "######-%s", "#####_%s", "###-%s###", "gift-card:######:%s", "####-%t", "%t-####",
            "########-%Y%m%d", "######## ########", "#####/#####/######", "####,####,####,####",
            "Jahreskarte %t####", "Cardigan ########-########", "####-#### / ####-####",
            "Railcard %d/%m/%Y - %d/%m/%Y", "Gift card %d.%m.%Y-%d.%m.%Y", "%d-%m-%Y %d-%m-%Y",
            "Visa fee %d-%m-%Y - %d-%m-%Y", "######## %Y-%m-%d", "######-########## on %m/%d/%Y",
            "Card payment ## %d.%m.%Y 1#:3#:2#", "card ##.## + ##.## + ##.## + ##.##",
            "### ###,## - ### ###,##", "%f", "card fee %f", "0,################", "%f,%f",
            "Cardiff 51.#######, -3.######", #"{"lat":%f,"lng":-%f}"#, "%e", "SD card %e",
            "Grafikkarte %e, %e", "Memory card 4 ###### ######", "Riccardo +39 3## ### ####",
            "Ricardo 573#########", "SIM card +49151########", "card holder +55 ## 9####-####",
        ])
    func texts(_ form: String) {
        #expect(refusedCount(Kind(testDescription: form) { Self.filled(form, &$0) }) == 0)
    }

    @Test(
        "any digits are taken in a field that is called after an order", .tags(.long),
        arguments: 12...19)
    func named(count: Int) {
        let kind = Kind(testDescription: "\(count) digits") { Self.digits(count, &$0) }
        #expect(refusedCount(kind, named: "order_id") == 0)
    }

    @Test("cards of every brand are caught as people type them", .tags(.long))
    func cards() {
        var random = SeededRandom(seed: 7)
        let beginnings = ["4", "51", "55", "2221", "2720", "6011", "65", "3528", "62"]
        var missedCount = 0
        for round in 0..<9000 {
            let beginning = beginnings[round % beginnings.count]
            let number = Self.withLuhn(beginning + Self.digits(15 - beginning.utf8.count, &random))
            let groups = stride(from: 0, to: 16, by: 4).map { start in
                String(decoding: Array(number.utf8)[start..<(start + 4)], as: UTF8.self)
            }
            #expect(CardNumber.isEvident(in: "pay with " + groups.joined(separator: " ")))
            #expect(CardNumber.isEvident(in: groups.joined(separator: "-") + " please"))
            #expect(CardNumber.isEvident(in: "card \(number)"))
            let halves = "\(number.prefix(8)) \(number.suffix(8))"
            #expect(CardNumber.isEvident(in: "card \(halves)"))
            #expect(CardNumber.isEvident(in: "\(halves) exp 12/31"))
            if !CardNumber.isEvident(in: "pay with \(number)") { missedCount += 1 }
        }
        // Mastercard's that begin like a date, and no others.
        #expect(missedCount < 100)
    }
}
