public import Primitives

/// A country of ISO 3166-1, or Kosovo under its customary code `XK`.
public struct Country: Hashable, Sendable, CustomStringConvertible {
    /// The two capitals, the first in the high byte.
    private let letters: UInt16

    private init(letters: UInt16) { self.letters = letters }

    /// Reads two letters, in any case.
    public init?(code: String) {
        guard code.utf8.count == 2, let found = Self.byCode[Self.key(code.utf8)] else { return nil }
        self = found
    }

    /// Reads two letters, three letters, or the number with or without its leading zeros.
    public init?(anyCode code: String) {
        let isNumber = code.utf8.allSatisfy { $0 &- UInt8(ascii: "0") < 10 }
        let padding = isNumber ? String(repeating: "0", count: max(0, 3 - code.utf8.count)) : ""
        guard code.utf8.count <= 3, let found = Self.byCode[Self.key((padding + code).utf8)] else {
            return nil
        }
        self = found
    }

    /// Two capitals: `DE`.
    public var code: String {
        withUnsafeBytes(of: letters.bigEndian) { String(decoding: $0, as: UTF8.self) }
    }

    /// Three capitals: `DEU`.
    public var alpha3: String { String(decoding: row[2..<5], as: UTF8.self) }

    /// 276 for Germany; 0 for Kosovo, which has none.
    public var number: Int { row[5...].reduce(0) { $0 * 10 + Int($1 & 15) } }

    public var description: String { code }

    /// In the order of their codes.
    public static let all: [Country] = rows.map { Country(row: $0) }

    private init(row: [UInt8]) { letters = UInt16(row[0]) << 8 | UInt16(row[1]) }

    private var row: [UInt8] { Self.rowsByCountry[self] ?? Array("ZZZZZ000".utf8) }

    /// The bytes behind a 1 that keeps their count, with letters as capitals.
    private static func key(_ code: some Sequence<UInt8>) -> UInt32 {
        code.reduce(1) { $0 << 8 | UInt32($1 &- UInt8(ascii: "a") < 26 ? $1 - 32 : $1) }
    }

    private static let byCode: [UInt32: Country] = {
        var found: [UInt32: Country] = [:]
        for row in rows {
            for part in [0..<2, 2..<5, 5..<8] { found[key(row[part])] = Country(row: row) }
        }
        found[key("000".utf8)] = nil
        return found
    }()

    private static let rowsByCountry = Dictionary(uniqueKeysWithValues: zip(all, rows))

    private static let rows: [[UInt8]] = table.utf8.split { $0 <= 32 }.map { Array($0) }

    /// Two letters, three letters, three digits.
    private static let table = """
        ADAND020 AEARE784 AFAFG004 AGATG028 AIAIA660 ALALB008 AMARM051 AOAGO024 AQATA010 ARARG032
        ASASM016 ATAUT040 AUAUS036 AWABW533 AXALA248 AZAZE031 BABIH070 BBBRB052 BDBGD050 BEBEL056
        BFBFA854 BGBGR100 BHBHR048 BIBDI108 BJBEN204 BLBLM652 BMBMU060 BNBRN096 BOBOL068 BQBES535
        BRBRA076 BSBHS044 BTBTN064 BVBVT074 BWBWA072 BYBLR112 BZBLZ084 CACAN124 CCCCK166 CDCOD180
        CFCAF140 CGCOG178 CHCHE756 CICIV384 CKCOK184 CLCHL152 CMCMR120 CNCHN156 COCOL170 CRCRI188
        CUCUB192 CVCPV132 CWCUW531 CXCXR162 CYCYP196 CZCZE203 DEDEU276 DJDJI262 DKDNK208 DMDMA212
        DODOM214 DZDZA012 ECECU218 EEEST233 EGEGY818 EHESH732 ERERI232 ESESP724 ETETH231 FIFIN246
        FJFJI242 FKFLK238 FMFSM583 FOFRO234 FRFRA250 GAGAB266 GBGBR826 GDGRD308 GEGEO268 GFGUF254
        GGGGY831 GHGHA288 GIGIB292 GLGRL304 GMGMB270 GNGIN324 GPGLP312 GQGNQ226 GRGRC300 GSSGS239
        GTGTM320 GUGUM316 GWGNB624 GYGUY328 HKHKG344 HMHMD334 HNHND340 HRHRV191 HTHTI332 HUHUN348
        IDIDN360 IEIRL372 ILISR376 IMIMN833 ININD356 IOIOT086 IQIRQ368 IRIRN364 ISISL352 ITITA380
        JEJEY832 JMJAM388 JOJOR400 JPJPN392 KEKEN404 KGKGZ417 KHKHM116 KIKIR296 KMCOM174 KNKNA659
        KPPRK408 KRKOR410 KWKWT414 KYCYM136 KZKAZ398 LALAO418 LBLBN422 LCLCA662 LILIE438 LKLKA144
        LRLBR430 LSLSO426 LTLTU440 LULUX442 LVLVA428 LYLBY434 MAMAR504 MCMCO492 MDMDA498 MEMNE499
        MFMAF663 MGMDG450 MHMHL584 MKMKD807 MLMLI466 MMMMR104 MNMNG496 MOMAC446 MPMNP580 MQMTQ474
        MRMRT478 MSMSR500 MTMLT470 MUMUS480 MVMDV462 MWMWI454 MXMEX484 MYMYS458 MZMOZ508 NANAM516
        NCNCL540 NENER562 NFNFK574 NGNGA566 NINIC558 NLNLD528 NONOR578 NPNPL524 NRNRU520 NUNIU570
        NZNZL554 OMOMN512 PAPAN591 PEPER604 PFPYF258 PGPNG598 PHPHL608 PKPAK586 PLPOL616 PMSPM666
        PNPCN612 PRPRI630 PSPSE275 PTPRT620 PWPLW585 PYPRY600 QAQAT634 REREU638 ROROU642 RSSRB688
        RURUS643 RWRWA646 SASAU682 SBSLB090 SCSYC690 SDSDN729 SESWE752 SGSGP702 SHSHN654 SISVN705
        SJSJM744 SKSVK703 SLSLE694 SMSMR674 SNSEN686 SOSOM706 SRSUR740 SSSSD728 STSTP678 SVSLV222
        SXSXM534 SYSYR760 SZSWZ748 TCTCA796 TDTCD148 TFATF260 TGTGO768 THTHA764 TJTJK762 TKTKL772
        TLTLS626 TMTKM795 TNTUN788 TOTON776 TRTUR792 TTTTO780 TVTUV798 TWTWN158 TZTZA834 UAUKR804
        UGUGA800 UMUMI581 USUSA840 UYURY858 UZUZB860 VAVAT336 VCVCT670 VEVEN862 VGVGB092 VIVIR850
        VNVNM704 VUVUT548 WFWLF876 WSWSM882 XKXKX000 YEYEM887 YTMYT175 ZAZAF710 ZMZMB894 ZWZWE716
        """
}

extension Country: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.writeFixed(letters) }

    /// Takes any two capitals: a stored code may have left the standard since.
    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        self.init(letters: try reader.readFixed(UInt16.self))
        guard (65...90).contains(letters >> 8), (65...90).contains(letters & 0xFF) else {
            throw .invalid(what: "country", offset: start)
        }
    }
}
