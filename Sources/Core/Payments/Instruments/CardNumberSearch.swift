// Free text with a card number in it is refused, so that numbers do not settle in descriptions and
// logs. Order numbers look alike: one in ten of any digits has the right check digit, and one in
// four begins like a card. So the check digit alone decides nothing:
//
//     digits with an issuer's beginning and a right check digit   near a      near an   near
//                                                                 card word   id word   neither
//     a published test number                                     card        card      card
//     in printed groups: 4-4-4-4, 4-4-4-4-3, 4-6-5, 4-6-4         card        card      card
//     16 in a row, or 15 of American Express                      card        –         card
//     the same with a date of the 2020s at the front              card        –         –
//     another length of its brand in a row, or Maestro's          card        –         –
//
// Only whole runs of digits count, never a stretch of a longer one. The nearest word decides, and
// the name of the field where the text has none. `Tests/PaymentsTests/OrderNumberTests.swift`
// counts what is refused.

import Primitives

extension CardNumber {
    /// True when `text` contains what looks like a card number.
    ///
    /// - Parameter name: the name of the text's field, such as `order_id`.
    @_specialize(where Text == String)
    public static func appears<Text: StringProtocol>(in text: Text, named name: String = "") -> Bool
    {
        // Most texts end here.
        guard text.utf8.count(where: { isDigit($0) }) >= 12 else { return false }
        return CardNumberSearch(Array(text.utf8), named: name).findsNumber()
    }

    /// Whether all digits of this very number follow each other in `text`, whatever stands between
    /// or around them.
    public func isWritten(in text: some StringProtocol) -> Bool {
        let found = text.utf8.filter { CardNumber.isDigit($0) }.map { $0 - UInt8(ascii: "0") }
        return digits.read { own in
            guard found.count >= own.count else { return false }
            return (0...found.count - own.count).contains { start in
                found[start..<(start + own.count)].elementsEqual(own)
            }
        }
    }

    fileprivate static func isDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
    }
}

/// One text in which card numbers are looked for.
private struct CardNumberSearch {
    /// The subject that the words around a number name.
    private enum Subject {
        case card
        /// An order, a parcel or anything else that has numbers of its own.
        case identifier
    }

    private let text: [UInt8]
    private let name: [UInt8]
    /// Where digits stand in a row, none cut short.
    private let runs: [Range<Int>]

    init(_ text: [UInt8], named name: String) {
        self.text = text
        self.name = Array(name.utf8)
        var runs: [Range<Int>] = []
        var start: Int?
        for (place, byte) in text.enumerated() {
            if CardNumber.isDigit(byte) {
                start = start ?? place
            } else if let first = start {
                runs.append(first..<place)
                start = nil
            }
        }
        if let start { runs.append(start..<text.count) }
        self.runs = runs
    }

    func findsNumber() -> Bool {
        runs.indices.contains { isNumber(runs[$0]) || beginsPrintedNumber(at: $0) }
    }

    private func values(of run: Range<Int>) -> [UInt8] {
        text[run].map { $0 - UInt8(ascii: "0") }
    }

    // MARK: Digits in a row

    private func isNumber(_ run: Range<Int>) -> Bool {
        guard (12...19).contains(run.count) else { return false }
        let digits = values(of: run)
        let brand = CardBrand(numberDigits: digits)
        // Visa's old thirteen digits are no length of today's cards.
        let isOldVisa = brand == .visa && digits.count == 13
        guard isOldVisa || brand.numberDigitCounts.contains(digits.count),
            CardNumber.passesLuhn(digits)
        else { return false }
        if Self.isPublished(text[run]) { return true }
        switch subject(of: run) {
        case .card: return true
        case .identifier: return false
        case nil: return Self.isUsual(digits, of: brand) && !Self.beginsWithDate(digits)
        }
    }

    /// The lengths that nearly all cards of a brand have. UnionPay's are in 62; of the other ranges
    /// that it was given, and of Maestro's, order numbers make more use than cards.
    private static func isUsual(_ digits: [UInt8], of brand: CardBrand) -> Bool {
        switch brand {
        case .visa, .mastercard, .discover, .jcb, .elo, .mir, .troy: digits.count == 16
        case .unionpay: digits.count == 16 && digits[0] == 6
        case .amex: digits.count == 15
        case .diners, .maestro, .unknown: false
        }
    }

    /// Whether the first six digits are a day of the 2020s, as in `yymmdd` and a time or a count.
    /// Mastercard's numbers from 2221 to 2720 begin like that, and one in 27 of them is a day.
    private static func beginsWithDate(_ digits: [UInt8]) -> Bool {
        let month = digits[2] * 10 + digits[3]
        let day = digits[4] * 10 + digits[5]
        return digits[0] == 2 && (1...12).contains(month) && (1...31).contains(day)
    }

    private static func isPublished(_ digits: ArraySlice<UInt8>) -> Bool {
        TestCards.allNumbers.contains { digits.elementsEqual($0.utf8) }
            || samples.contains { digits.elementsEqual($0.utf8) }
    }

    /// Numbers that manuals of acquirers print, beside those of test mode.
    private static let samples = [
        "4111111111111111", "4012888888881881", "4222222222222", "5454545454545454",
        "378734493671000", "30569309025904", "3530111333300000",
    ]

    // MARK: Digits in groups

    private static let printedGroups = [[4, 4, 4, 4], [4, 4, 4, 4, 3], [4, 6, 5], [4, 6, 4]]

    private func beginsPrintedNumber(at first: Int) -> Bool {
        Self.printedGroups.contains { sizes in
            let end = first + sizes.count
            guard end <= runs.count else { return false }
            let groups = runs[first..<end]
            guard groups.elementsEqual(sizes, by: { $0.count == $1 }),
                (first + 1..<end).allSatisfy({ isJoined($0) }), standsAlone(groups),
                !continuesNumber(from: first), !isContinued(at: end)
            else { return false }
            let digits = groups.flatMap { values(of: $0) }
            return CardBrand(numberDigits: digits).numberDigitCounts.contains(digits.count)
                && CardNumber.passesLuhn(digits)
        }
    }

    /// Whether a single blank, hyphen or dot is all that is between a run and the one before.
    private func isJoined(_ index: Int) -> Bool {
        guard runs.indices.contains(index), index > 0 else { return false }
        let gap = text[runs[index - 1].upperBound..<runs[index].lowerBound]
        return Self.separators.contains { gap.elementsEqual($0.utf8) }
    }

    /// Among them the blanks that do not break and the dashes that text programs put in.
    private static let separators = [
        " ", "-", ".", "\u{A0}", "\u{202F}", "\u{2010}", "\u{2011}", "\u{2012}", "\u{2013}",
    ]

    /// Whether no letter touches the groups: those of a UUID are no number.
    private func standsAlone(_ groups: ArraySlice<Range<Int>>) -> Bool {
        groups.allSatisfy { group in
            (group.lowerBound == 0 || !Self.isLetter(text[group.lowerBound - 1]))
                && (group.upperBound == text.count || !Self.isLetter(text[group.upperBound]))
        }
    }

    /// Whether groups of four, or the country and the check digits of an IBAN, come before.
    private func continuesNumber(from first: Int) -> Bool {
        guard isJoined(first) else { return false }
        let last = runs[first - 1]
        let isAfterLetters = last.lowerBound >= 2 && Self.isLetter(text[last.lowerBound - 1])
        return last.count == 4 || last.count == 2 && isAfterLetters
    }

    /// Whether another group of four follows that is no expiry, as in `1227`.
    private func isContinued(at end: Int) -> Bool {
        guard isJoined(end), runs[end].count == 4 else { return false }
        let digits = values(of: runs[end])
        return !(1...12).contains(digits[0] * 10 + digits[1])
    }

    // MARK: Words

    /// Bytes on each side in which words are looked for: four long ones.
    private static let reach = 48

    private func subject(of run: Range<Int>) -> Subject? {
        let after = text[run.upperBound..<min(text.count, run.upperBound + Self.reach)]
        if Self.words(after).prefix(4).contains(where: { Self.securityWords.contains($0) }) {
            return .card
        }
        let before = text[max(0, run.lowerBound - Self.reach)..<run.lowerBound]
        for (distance, word) in Self.words(before).reversed().prefix(4).enumerated() {
            if Self.isCardWord(word) { return .card }
            // Farther away it is about something else: "order paid by 4539…".
            if distance < 2, Self.isIdentifierWord(word) { return .identifier }
        }
        // `ORD4539…` is a number with its prefix.
        if let last = before.last, Self.isLetter(last) { return .identifier }
        let names = Self.words(name[...])
        if names.contains(where: { Self.isCardWord($0) }) { return .card }
        return names.contains(where: { Self.isIdentifierWord($0) }) ? .identifier : nil
    }

    /// The words of ASCII letters in lower case, cut where a small letter is followed by a capital.
    private static func words(_ text: ArraySlice<UInt8>) -> [[UInt8]] {
        var words: [[UInt8]] = []
        var word: [UInt8] = []
        var wasSmall = false
        for byte in text {
            let isSmall = (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
            if !word.isEmpty, !isLetter(byte) || wasSmall && !isSmall {
                words.append(word)
                word = []
            }
            if isLetter(byte) { word.append(byte | 0x20) }
            wasSmall = isSmall
        }
        if !word.isEmpty { words.append(word) }
        return words
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }

    private static let securityWords = ["cvc", "cvv", "exp", "expiry", "expires"].map {
        Array($0.utf8)
    }
    private static let cardWords = [
        "visa", "mastercard", "amex", "maestro", "unionpay", "pan", "cc", "cvc", "cvv",
    ].map { Array($0.utf8) }
    private static let cardParts = ["card", "karte", "tarjeta", "carte"].map { Array($0.utf8) }
    private static let identifierWords = [
        "id", "ids", "ref", "sku", "ean", "gtin", "imei", "awb", "rma", "po", "dhl", "ups", "usps",
        "fedex", "dpd", "gls",
    ].map { Array($0.utf8) }
    private static let identifierParts = [
        "order", "invoice", "receipt", "track", "parcel", "package", "ship", "reference",
        "booking", "ticket", "serial", "transaction", "bestell", "auftrag", "rechnung", "sendung",
        "commande", "facture", "pedido", "factura",
    ].map { Array($0.utf8) }

    private static func isCardWord(_ word: [UInt8]) -> Bool {
        cardWords.contains(word) || cardParts.contains { holds(word, $0) }
    }

    private static func isIdentifierWord(_ word: [UInt8]) -> Bool {
        identifierWords.contains(word) || identifierParts.contains { holds(word, $0) }
    }

    private static func holds(_ word: [UInt8], _ part: [UInt8]) -> Bool {
        guard word.count >= part.count else { return false }
        return (0...word.count - part.count).contains { word[$0...].starts(with: part) }
    }
}
