public import Primitives

/// A card scheme, as the API names it.
public enum CardBrand: UInt8, Sendable, CaseIterable {
    case unknown = 0
    case visa, mastercard, amex, discover, diners, jcb, unionpay
    /// This and later cases need version 8.
    case maestro
    case elo, mir, troy

    /// The brand's name in responses.
    public var name: String {
        switch self {
        case .unknown: "unknown"
        case .visa: "visa"
        case .mastercard: "mastercard"
        case .amex: "amex"
        case .discover: "discover"
        case .diners: "diners"
        case .jcb: "jcb"
        case .unionpay: "unionpay"
        case .maestro: "maestro"
        case .elo: "elo"
        case .mir: "mir"
        case .troy: "troy"
        }
    }

    /// The digits of the card verification code.
    public var verificationCodeDigitCount: Int { self == .amex ? 4 : 3 }

    /// The lengths of the brand's present numbers, by which they are found in free text.
    var numberDigitCounts: [Int] {
        switch self {
        case .unknown: []
        case .visa: [16, 18, 19]
        case .mastercard, .elo, .troy: [16]
        case .amex: [15]
        case .discover: [16, 19]
        case .diners: [14, 16, 19]
        case .jcb, .mir: [16, 17, 18, 19]
        case .unionpay: [14, 15, 16, 17, 18, 19]
        case .maestro: [12, 13, 14, 15, 16, 17, 18, 19]
        }
    }

    /// The brand of a number by its issuer range (ISO/IEC 7812 prefixes as the schemes publish
    /// them), among the brands that a cluster of this version can store.
    public init(numberDigits digits: some Collection<UInt8>, in version: ClusterVersion = .newest) {
        func prefix(_ count: Int) -> Int {
            digits.prefix(count).reduce(0) { $0 * 10 + Int($1) }
        }
        let hasNewBrands = version.supports(.furtherBrands)
        if hasNewBrands, Self.isElo(prefix(6)) {
            self = .elo
            return
        }
        switch (prefix(1), prefix(2), prefix(3), prefix(4)) {
        case (4, _, _, _): self = .visa
        case (_, 51...55, _, _), (_, _, _, 2221...2720): self = .mastercard
        case (_, 34, _, _), (_, 37, _, _): self = .amex
        case (_, _, _, 6011), (_, _, 644...649, _), (_, 65, _, _): self = .discover
        case (_, _, 300...305, _), (_, 36, _, _), (_, 38, _, _), (_, 39, _, _): self = .diners
        case (_, _, _, 3528...3589): self = .jcb
        case (_, 62, _, _), (_, 81, _, _): self = .unionpay
        case _ where !hasNewBrands: self = .unknown
        case (_, 50, _, _), (_, 56...59, _, _), (_, 63, _, _), (_, 67, _, _): self = .maestro
        case (_, _, _, 2200...2204): self = .mir
        case (_, _, _, 9792): self = .troy
        default: self = .unknown
        }
    }

    /// Elo's ranges of six digits lie inside those of other brands.
    private static func isElo(_ prefix: Int) -> Bool {
        switch prefix {
        case 401_178, 401_179, 431_274, 438_935, 451_416, 457_393, 457_631, 457_632, 504_175,
            506_699...506_778, 509_000...509_999, 627_780, 636_297, 636_368, 650_031...650_033,
            650_035...650_051, 650_405...650_439, 650_485...650_538, 650_541...650_598,
            650_700...650_718, 650_720...650_727, 650_901...650_978, 651_652...651_679,
            655_000...655_019, 655_021...655_058:
            true
        default: false
        }
    }
}

/// A primary account number: 12 to 19 digits (ISO/IEC 7812-1) that pass the Luhn check.
public struct CardNumber: Sendable, CustomStringConvertible {
    /// Digits as values 0 to 9; wiped when the last copy of the number goes.
    let digits: SensitiveBytes
    public let brand: CardBrand

    /// Reasons to reject a text as a card number.
    public enum Fault: Error, Sendable {
        /// A character that is not a digit, or a length that no scheme has.
        case malformed
        /// The check digit is wrong.
        case checkDigit
    }

    /// Reads ASCII digits; blanks and hyphens between them are allowed, as people type them.
    ///
    /// - Parameter version: that of the cluster, where the brand is to be stored.
    @_specialize(where Text == String.UTF8View)
    @_specialize(where Text == UnsafeBufferPointer<UInt8>)
    public init<Text: Sequence<UInt8>>(
        _ text: Text, in version: ClusterVersion = .newest
    ) throws(Fault) {
        let digits = SensitiveBytes(capacity: 20)
        for byte in text {
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9"):
                digits.append(CollectionOfOne(byte - UInt8(ascii: "0")))
            case UInt8(ascii: " "), UInt8(ascii: "-"): continue
            default: throw .malformed
            }
            guard digits.count <= 19 else { throw .malformed }
        }
        guard digits.count >= 12 else { throw .malformed }
        guard digits.read({ CardNumber.passesLuhn($0) }) else { throw .checkDigit }
        self.digits = digits
        brand = digits.read { CardBrand(numberDigits: $0, in: version) }
    }

    /// The last four digits, which may be shown.
    public var lastFour: String {
        digits.read { digits in
            String(decoding: digits.suffix(4).map { $0 + UInt8(ascii: "0") }, as: UTF8.self)
        }
    }

    /// The first digits as a number, to find the card's range. It is never stored.
    package func prefix(digitCount: Int) -> UInt64 {
        digits.read { $0.prefix(digitCount).reduce(0) { $0 * 10 + UInt64($1) } }
    }

    /// All digits as ASCII. For the vault and the fingerprint only; the caller wipes them.
    public var asciiDigits: [UInt8] { digits.read { $0.map { $0 + UInt8(ascii: "0") } } }

    /// Whether these are the number's digits, without making text of the number.
    public func hasDigits(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { letters in
            digits.read { $0.elementsEqual(letters) { $0 == $1 &- UInt8(ascii: "0") } }
        }
    }

    public var description: String { "***\(lastFour)" }

    /// The check of ISO/IEC 7812-1 annex B over digits as values.
    public static func passesLuhn(_ digits: some BidirectionalCollection<UInt8>) -> Bool {
        var sum = 0
        for (place, digit) in digits.reversed().enumerated() {
            let doubled = place % 2 == 1 ? Int(digit) * 2 : Int(digit)
            sum += doubled > 9 ? doubled - 9 : doubled
        }
        return sum % 10 == 0
    }
}

// Embedded Swift has no reflection that could look inside.
#if !hasFeature(Embedded)
extension CardNumber: CustomReflectable {
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}
#endif

/// The last month in which a card is valid.
public struct CardExpiry: Hashable, Sendable {
    /// 1 to 12.
    public var month: Int { Int(shortMonth) }
    /// Four digits.
    public var year: Int { 2000 + Int(shortYear) }
    private let shortMonth: UInt8
    private let shortYear: UInt8

    /// Nil when the month is none, or the year is outside 2000 to 2099.
    public init?(month: Int, year: Int) {
        guard (1...12).contains(month), (2000...2099).contains(year) else { return nil }
        (shortMonth, shortYear) = (UInt8(month), UInt8(year - 2000))
    }

    /// True once the month is over in UTC.
    public func isPast(at now: Timestamp) -> Bool {
        let civil = CivilTime(now)
        return (year, month) < (civil.year, civil.month)
    }

    /// Four digits: year, then month.
    public var yearMonthDigits: String {
        let value = year % 100 * 100 + month
        return String(repeating: "0", count: 4 - String(value).count) + String(value)
    }
}

/// The way in which a card is paid off.
public enum CardFunding: UInt8, Sendable, CaseIterable {
    case unknown = 0
    case credit, debit, prepaid

    public var name: String {
        switch self {
        case .unknown: "unknown"
        case .credit: "credit"
        case .debit: "debit"
        case .prepaid: "prepaid"
        }
    }
}

/// The facts of a card's range when its number was sealed, from version 11 of the cluster on. No
/// digit of the range is kept: eleven of them and the last four would be the number.
public struct CardIssuance: Hashable, Sendable {
    /// The issuer's.
    public var country: Country?
    /// Such as "Visa Classic".
    public var product: String?
    /// The card ranges that were asked, also for the funding; nil for a test card.
    public var pack: PackID?

    public static let unknown = CardIssuance()

    public init(country: Country? = nil, product: String? = nil, pack: PackID? = nil) {
        self.country = country
        self.product = product
        self.pack = pack
    }

    fileprivate var isUnknown: Bool { country == nil && product == nil && pack == nil }
}

/// The facts of a card that may be known outside the vault.
public struct CardFacts: Hashable, Sendable {
    /// Four digits.
    public let lastFour: String
    /// A keyed digest in sixteen characters: the same for the same number at the same account.
    public var fingerprint: String { inlineFingerprint.text }
    private let inlineFingerprint: InlineText
    public let brand: CardBrand
    public let expiry: CardExpiry
    public let funding: CardFunding
    /// Whether the number came with a card verification code.
    public let hasVerificationCode: Bool
    public let issuance: CardIssuance
    /// A keyed digest that is the same at all merchants of a jurisdiction, and shown to none; 0 for
    /// a card without a shared history. From version 15 of the cluster on.
    public let historyKey: UInt64
    /// From version 22 of the cluster on, as is the wallet.
    public var custody: CardCustody
    public let wallet: CardWallet?

    public init(
        brand: CardBrand, lastFour: String, expiry: CardExpiry, funding: CardFunding,
        fingerprint: String, hasVerificationCode: Bool, issuance: CardIssuance = .unknown,
        historyKey: UInt64 = 0, custody: CardCustody = .vault, wallet: CardWallet? = nil
    ) {
        self.custody = custody
        self.wallet = wallet
        self.brand = brand
        self.lastFour = lastFour
        self.expiry = expiry
        self.funding = funding
        inlineFingerprint = InlineText(fingerprint)
        self.hasVerificationCode = hasVerificationCode
        self.issuance = issuance
        self.historyKey = historyKey
    }

    /// The same card with another expiry; a month or year that is none changes nothing.
    func expiring(month: Int?, year: Int?) -> CardFacts {
        let changed = CardExpiry(month: month ?? expiry.month, year: year ?? expiry.year)
        return CardFacts(
            brand: brand, lastFour: lastFour, expiry: changed ?? expiry, funding: funding,
            fingerprint: fingerprint, hasVerificationCode: hasVerificationCode, issuance: issuance,
            historyKey: historyKey, custody: custody, wallet: wallet)
    }
}

extension CardFacts: BinaryCodable {
    /// In the byte of the funding: the issuance follows at the end.
    private static let issuanceFlag: UInt8 = 0x80
    /// Another: the key of the history follows that.
    private static let historyFlag: UInt8 = 0x40
    /// Another: custody and wallet follow that.
    private static let custodyFlag: UInt8 = 0x20

    public func encode(to writer: inout ByteWriter) {
        writer.fields(brand.rawValue, lastFour, UInt64(expiry.month), UInt64(expiry.year))
        let flag = issuance.isUnknown ? 0 : Self.issuanceFlag
        let isPlain = custody == .vault && wallet == nil
        let flags =
            flag | (historyKey == 0 ? 0 : Self.historyFlag) | (isPlain ? 0 : Self.custodyFlag)
        writer.fields(funding.rawValue | flags, inlineFingerprint, hasVerificationCode)
        if flag != 0 { writer.fields(issuance.country, issuance.product, issuance.pack) }
        if historyKey != 0 { writer.writeFixed(historyKey) }
        if !isPlain { writer.fields(custody, wallet) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        brand = try reader.readEnum()
        lastFour = try reader.field()
        let start = reader.offset
        let month = try reader.readInteger(Int.self)
        let year = try reader.readInteger(Int.self)
        guard let expiry = CardExpiry(month: month, year: year) else {
            throw .invalid(what: "card expiry", offset: start)
        }
        self.expiry = expiry
        let fundingStart = reader.offset
        let byte = try reader.readByte()
        let flags = Self.issuanceFlag | Self.historyFlag | Self.custodyFlag
        guard let funding = CardFunding(rawValue: byte & ~flags) else {
            throw .invalid(what: "enumeration", offset: fundingStart)
        }
        self.funding = funding
        inlineFingerprint = try reader.field()
        hasVerificationCode = try reader.field()
        issuance =
            byte & Self.issuanceFlag == 0
            ? .unknown
            : CardIssuance(
                country: try reader.field(), product: try reader.field(), pack: try reader.field())
        historyKey = byte & Self.historyFlag == 0 ? 0 : try reader.readFixed(UInt64.self)
        let isPlain = byte & Self.custodyFlag == 0
        custody = isPlain ? .vault : try reader.field()
        wallet = isPlain ? nil : try reader.field()
    }
}
