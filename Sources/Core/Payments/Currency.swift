public import Primitives

/// A currency of ISO 4217.
public struct Currency: Hashable, Comparable, Sendable {
    /// Where the currency stands in the table; the table never loses or reorders a row.
    private let row: UInt8

    /// The currency of a three-letter code in either case; nil when it is unknown.
    @_specialize(where Text == String)
    public init?<Text: StringProtocol>(code: Text) {
        guard let packed = Self.pack(code),
            let row = Self.table.firstIndex(where: { $0.packedCode == packed })
        else { return nil }
        self.row = UInt8(row)
    }

    /// Three letters as one word, small; nil for any other text.
    private static func pack(_ code: some StringProtocol) -> UInt32? {
        var packed: UInt32 = 0
        var count = 0
        for byte in code.utf8 {
            count += 1
            let letter = byte | 0x20
            guard count <= 3, (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(letter) else {
                return nil
            }
            packed = packed << 8 | UInt32(letter)
        }
        return count == 3 ? packed : nil
    }

    /// The currency of a three-digit ISO 4217 number; nil when it is unknown.
    public init?(number: Int) {
        guard let row = Self.table.firstIndex(where: { $0.number == number }) else { return nil }
        self.row = UInt8(row)
    }

    /// The code in lower case, as the API writes it: `usd`.
    public var code: String { Self.table[Int(row)].code }
    /// The ISO 4217 number: 840.
    public var number: Int { Self.table[Int(row)].number }
    /// How many decimal places ISO 4217 gives the minor unit: 2 for `usd`, 0 for `jpy`, 3 for
    /// `kwd`.
    public var exponent: Int { Self.table[Int(row)].exponent }
    /// How many decimal places amounts of the API have. It kept two for `isk` and `ugx`, which have
    /// none any more, and has none for `mga`.
    public var apiExponent: Int { Self.table[Int(row)].apiExponent }

    /// New amounts are multiples of this: fractions that no card has are refused, as by the API.
    /// Of currencies with three decimal places the last is always 0.
    public var amountStep: Int64 {
        if apiExponent > exponent { return Int64.powerOfTen(apiExponent - exponent) }
        return exponent == 3 ? 10 : 1
    }

    /// The smallest amount that a charge may have, in the API's units, as its published table has
    /// it; without an entry there, the smallest amount there is.
    public var chargeMinimum: Int64 { Self.table[Int(row)].minimum ?? amountStep }

    /// The largest amount that a charge may have, in the API's units: acquirers take twelve digits.
    public var chargeMaximum: Int64 {
        Money.chargeMaximum / Int64.powerOfTen(max(0, exponent - apiExponent))
    }

    /// Whether new payments are taken. The euro replaced the lev on 1 January 2026; payments from
    /// before can still be captured and refunded.
    public var isCurrent: Bool { code != "bgn" }

    /// Every currency of the table.
    public static var all: [Currency] { table.indices.map { Currency(row: UInt8($0)) } }

    private init(row: UInt8) {
        self.row = row
    }

    public static func < (left: Currency, right: Currency) -> Bool { left.code < right.code }

    private struct Row: Sendable {
        let code: String
        let number: Int
        let exponent: Int
        let apiExponent: Int
        let minimum: Int64?
        let packedCode: UInt32

        init(
            _ code: String, _ number: Int, _ exponent: Int, minimum: Int64? = nil, api: Int? = nil
        ) {
            self.code = code
            self.number = number
            self.exponent = exponent
            apiExponent = api ?? exponent
            self.minimum = minimum
            packedCode = Currency.pack(code) ?? 0
        }
    }

    /// Every currency of ISO 4217 that money is paid in; funds, metals and codes for tests are not.
    private static let table: [Row] = [
        Row("usd", 840, 2, minimum: 50), Row("eur", 978, 2, minimum: 50),
        Row("gbp", 826, 2, minimum: 30), Row("aed", 784, 2, minimum: 200),
        Row("ars", 32, 2, minimum: 50), Row("aud", 36, 2, minimum: 50), Row("bgn", 975, 2),
        Row("bhd", 48, 3), Row("brl", 986, 2, minimum: 50), Row("cad", 124, 2, minimum: 50),
        Row("chf", 756, 2, minimum: 50), Row("clp", 152, 0), Row("cny", 156, 2),
        Row("cop", 170, 2, minimum: 50), Row("czk", 203, 2, minimum: 1500),
        Row("dkk", 208, 2, minimum: 250), Row("egp", 818, 2), Row("hkd", 344, 2, minimum: 400),
        Row("huf", 348, 2, minimum: 17_500), Row("idr", 360, 2, minimum: 50),
        Row("ils", 376, 2, minimum: 50), Row("inr", 356, 2, minimum: 50),
        Row("isk", 352, 0, api: 2), Row("jod", 400, 3), Row("jpy", 392, 0, minimum: 50),
        Row("kes", 404, 2), Row("krw", 410, 0, minimum: 50), Row("kwd", 414, 3), Row("mad", 504, 2),
        Row("mxn", 484, 2, minimum: 1000), Row("myr", 458, 2, minimum: 200), Row("ngn", 566, 2),
        Row("nok", 578, 2, minimum: 300), Row("nzd", 554, 2, minimum: 50), Row("omr", 512, 3),
        Row("pen", 604, 2), Row("php", 608, 2, minimum: 50), Row("pkr", 586, 2),
        Row("pln", 985, 2, minimum: 200), Row("qar", 634, 2), Row("ron", 946, 2, minimum: 200),
        Row("rsd", 941, 2), Row("sar", 682, 2), Row("sek", 752, 2, minimum: 300),
        Row("sgd", 702, 2, minimum: 50), Row("thb", 764, 2, minimum: 1000), Row("tnd", 788, 3),
        Row("try", 949, 2), Row("twd", 901, 2), Row("uah", 980, 2), Row("ugx", 800, 0, api: 2),
        Row("uyu", 858, 2), Row("vnd", 704, 0), Row("xaf", 950, 0), Row("xof", 952, 0),
        Row("xpf", 953, 0), Row("zar", 710, 2, minimum: 50), Row("afn", 971, 2), Row("all", 8, 2),
        Row("amd", 51, 2), Row("aoa", 973, 2), Row("awg", 533, 2), Row("azn", 944, 2),
        Row("bam", 977, 2), Row("bbd", 52, 2), Row("bdt", 50, 2), Row("bif", 108, 0),
        Row("bmd", 60, 2), Row("bnd", 96, 2), Row("bob", 68, 2), Row("bsd", 44, 2),
        Row("btn", 64, 2), Row("bwp", 72, 2), Row("byn", 933, 2), Row("bzd", 84, 2),
        Row("cdf", 976, 2), Row("crc", 188, 2), Row("cup", 192, 2), Row("cve", 132, 2),
        Row("djf", 262, 0), Row("dop", 214, 2), Row("dzd", 12, 2), Row("ern", 232, 2),
        Row("etb", 230, 2), Row("fjd", 242, 2), Row("fkp", 238, 2), Row("gel", 981, 2),
        Row("ghs", 936, 2), Row("gip", 292, 2), Row("gmd", 270, 2), Row("gnf", 324, 0),
        Row("gtq", 320, 2), Row("gyd", 328, 2), Row("hnl", 340, 2), Row("htg", 332, 2),
        Row("iqd", 368, 3), Row("irr", 364, 2), Row("jmd", 388, 2), Row("kgs", 417, 2),
        Row("khr", 116, 2), Row("kmf", 174, 0), Row("kpw", 408, 2), Row("kyd", 136, 2),
        Row("kzt", 398, 2), Row("lak", 418, 2), Row("lbp", 422, 2), Row("lkr", 144, 2),
        Row("lrd", 430, 2), Row("lsl", 426, 2), Row("lyd", 434, 3), Row("mdl", 498, 2),
        Row("mga", 969, 2, api: 0), Row("mkd", 807, 2), Row("mmk", 104, 2), Row("mnt", 496, 2),
        Row("mop", 446, 2), Row("mru", 929, 2), Row("mur", 480, 2), Row("mvr", 462, 2),
        Row("mwk", 454, 2), Row("mzn", 943, 2), Row("nad", 516, 2), Row("nio", 558, 2),
        Row("npr", 524, 2), Row("pab", 590, 2), Row("pgk", 598, 2), Row("pyg", 600, 0),
        Row("rub", 643, 2, minimum: 50), Row("rwf", 646, 0), Row("sbd", 90, 2), Row("scr", 690, 2),
        Row("sdg", 938, 2), Row("shp", 654, 2), Row("sle", 925, 2), Row("sos", 706, 2),
        Row("srd", 968, 2), Row("ssp", 728, 2), Row("stn", 930, 2), Row("svc", 222, 2),
        Row("syp", 760, 2), Row("szl", 748, 2), Row("tjs", 972, 2), Row("tmt", 934, 2),
        Row("top", 776, 2), Row("ttd", 780, 2), Row("tzs", 834, 2), Row("uzs", 860, 2),
        Row("ved", 926, 2), Row("ves", 928, 2), Row("vuv", 548, 0), Row("wst", 882, 2),
        Row("xcd", 951, 2), Row("xcg", 532, 2), Row("yer", 886, 2), Row("zmw", 967, 2),
        Row("zwg", 924, 2),
    ]
}

extension Currency: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(number))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let currency = Currency(number: try reader.readInteger(Int.self)) else {
            throw .invalid(what: "currency", offset: start)
        }
        self = currency
    }
}

extension Int64 {
    /// - Precondition: `exponent` is 0 to 18.
    static func powerOfTen(_ exponent: Int) -> Int64 {
        var power: Int64 = 1
        for _ in 0..<exponent { power *= 10 }
        return power
    }
}
