// A refused text costs a payment, so a finding of the wide search needs evidence. The first row
// that fits decides:
//
//     a decimal number                                              passes
//     a published test number                                       refused
//     printed groups, spaced or with equal gaps that make no list   refused
//     any number with both a card word and an expiry                refused
//     a phone number with its plus sign                             passes
//     an article number (GTIN)                                      passes
//     one run of digits                                             as in the wide search
//     groups that are short, dates, amounts, or end in a Unix time  pass
//     other groups                                                  need a card word or an expiry
//
// Only whole words count here. `PaymentsTests/OrderNumberTests.swift` counts the refusals.

extension CardNumberSearch {
    func isEvident(_ groups: Groups) -> Bool {
        let (digits, range) = (groups.digits, groups.range)
        guard !isDecimal(groups) else { return false }
        if Self.isPublished(digits) { return true }
        if groups.isPrinted, !groups.hasSigns || groups.hasEqualGaps && !groups.isList {
            return true
        }
        let subject = subject(of: range, whole: true)
        if subject == .card, hasExpiry(beside: range) { return true }
        // Before longer numbers, the sign is the blank of a URL.
        if digits.count < 15, text[..<range.lowerBound].last == "+" { return false }
        guard groups.count == 1 else {
            guard groups.mayBeOneNumber else { return false }
            let after = Self.words(text.bytes[range.upperBound...].prefix(Self.reach), whole: true)
            return subject == .card || hasExpiry(beside: range)
                || after.prefix(3).contains { Self.isWholeCardWord($0) }
        }
        if Self.isArticle(digits) { return false }
        if subject == .card || hasExpiry(beside: range) { return true }
        return subject == nil && Self.isUsual(digits, of: CardBrand(numberDigits: digits))
            && !Self.beginsWithDate(digits)
    }

    /// Whether the digits are a decimal number, or its fraction. A `Double` prints 15 to 17.
    private func isDecimal(_ groups: Groups) -> Bool {
        if groups.count == 2, let gap = groups.firstGap {
            // Two halves of eight digits are no amount.
            return gap.count == 1 && (gap.first == "." || gap.first == ",") && groups.sizes >> 8 < 8
        }
        let before = text[..<groups.range.lowerBound]
        guard groups.count == 1, before.dropLast().last?.digit != nil else { return false }
        guard before.last == "," else { return before.last == "." }
        // A comma also separates the cells of a row.
        let after = text[groups.range.upperBound...]
        let isCell =
            after.first == "," && after.dropFirst().first != " "
            || before.dropLast().reversed().first { $0.digit == nil } == ","
        let isAfterCode =
            before.dropLast().suffix(3).count { $0.digit != nil } == 3
            && subject(of: groups.range, whole: true) == .card
        return !isCell && !isAfterCode && !hasExpiry(beside: groups.range)
    }

    /// Whether the digits have the length and the check digit of a UPC, an EAN or a GTIN-14.
    private static func isArticle(_ digits: CardDigits) -> Bool {
        let sum = digits.reversed().enumerated().reduce(0) { sum, digit in
            sum + Int(digit.element) * (digit.offset % 2 == 0 ? 1 : 3)
        }
        return digits.count <= 14 && sum % 10 == 0
    }

    /// Whether a month and a year, as in `12/27` or `3-2031`, begin near the number.
    private func hasExpiry(beside range: Range<Int>) -> Bool {
        // Room for "valid until", or for a security code.
        let distanceMax = 20
        return [
            text[..<range.lowerBound].suffix(distanceMax),
            text[range.upperBound...].prefix(distanceMax),
        ].contains { $0.indices.contains { isExpiry(at: $0) } }
    }

    private func isExpiry(at start: Int) -> Bool {
        /// Whether the digits go on, as those of a whole date or a time do.
        func continues(_ side: some Collection<Unicode.Scalar>) -> Bool {
            guard let first = side.first else { return false }
            let joins = first == "/" || first == "-" || first == "." || first == ":"
            return first.digit != nil || joins && side.dropFirst().first?.digit != nil
        }
        func value(_ run: TextScalars) -> Int { run.reduce(0) { $0 * 10 + Int($1.digit ?? 0) } }
        let month = text[start...].prefix(2).prefix { $0.digit != nil }
        let gap = text[month.endIndex...].prefix(3).prefix { $0.isGap }
        let year = text[gap.endIndex...].prefix(4).prefix { $0.digit != nil }
        return (1...12).contains(value(month))
            && gap.contains { $0 == "/" || $0 == "-" || $0 == "\u{FF0F}" }
            && (20..<60).contains(value(year) - (year.count == 2 ? 0 : 2000))
            && !continues(text[..<start].reversed()) && !continues(text[year.endIndex...])
    }

    /// Also a compound such as "creditcardnumber", but not "Ricardo" or "Monatskarte".
    static func isWholeCardWord(_ word: [UInt8]) -> Bool {
        let rest = word.dropFirst(cardKinds.first { word.starts(with: $0) }?.count ?? 0)
        return cardWords.contains(word) || unspacedCardWords.contains { holds(word, $0) }
            || cardStems.contains {
                rest.starts(with: $0) && cardEndings.contains(Array(rest.dropFirst($0.count)))
            }
    }

    private static let cardKinds = [
        "credit", "debit", "kredit", "bank", "payment", "master", "visa", "maestro", "giro",
    ].map { Array($0.utf8) }
    private static let cardStems = [
        "card", "karte", "karten", "tarjeta", "carte", "carta", "cartao", "cartão", "kaart",
        "karta", "cc", "diners", "jcb", "карта", "Карта", "карты", "بطاقة", "البطاقة",
    ].map { Array($0.utf8) }
    private static let cardEndings = ["", "s", "no", "nr", "num", "number", "nummer", "holder"]
        .map { Array($0.utf8) }
    /// Of scripts that join their words.
    private static let unspacedCardWords = ["カード", "卡号", "卡號", "信用卡", "银行卡", "카드"]
        .map { Array($0.utf8) }
}

extension CardNumberSearch.Groups {
    /// False for the groups of phone numbers, dates, amounts, coordinates, and ids with a time.
    fileprivate var mayBeOneNumber: Bool {
        guard !isPrinted else { return true }
        let hasDate = (0..<6).contains {
            let three = sizes >> (8 * $0) & 0xFF_FF_FF
            return three == 0x02_02_04 || three == 0x04_02_02
        }
        // Seconds or milliseconds, from 2020 to 2033.
        let last = digits.suffix(Int(sizes & 0xFF))
        let endsInTime =
            (last.count == 10 || last.count == 13) && last.first == 1
            && last[last.startIndex + 1] >= 6
        return digits.count >= 14 && !hasDate && !endsInTime
            && (hasEqualGaps || !hasSigns && !hasDots)
    }
}
