/// A country as a number that keeps neighbours together, so that two splits of a tree can single
/// out a country, its region or its continent.
public struct Place: Hashable, Sendable {
    /// A hundred for each region, and the country's position in it.
    public let number: UInt16

    /// Reads the two letters of ISO 3166-1, in any case.
    @_specialize(where Code == String.UTF8View)
    public init?<Code: Collection<UInt8>>(code: Code) {
        guard code.count == 2, let known = Self.numbers[Self.key(code)] else { return nil }
        number = known
    }

    /// The two letters for the value of a feature.
    public static func code(of number: Int64) -> String? {
        guard number >= 0, number / 100 < regions.count else { return nil }
        return regions[Int(number / 100)].dropFirst(Int(number % 100)).first.map { String($0) }
    }

    private static func key(_ code: some Collection<UInt8>) -> UInt16 {
        code.reduce(0) { $0 << 8 | UInt16($1 & ~32) }
    }

    private static let numbers: [UInt16: UInt16] = {
        var found: [UInt16: UInt16] = [:]
        for (region, codes) in regions.enumerated() {
            for (position, code) in codes.enumerated() {
                found[key(code.utf8)] = UInt16(region * 100 + position)
            }
        }
        return found
    }()

    private static let regions = table.split(separator: "\n").map { $0.split(separator: " ") }

    /// A line for each region: the Americas, Europe, Africa, Asia, Oceania. Models and stored
    /// decisions depend on the order, so a new country comes last in its line.
    private static let table = """
        US CA BM GL PM
        MX BZ CR GT HN NI PA SV
        AG AI AW BB BL BQ BS CU CW DM DO GD GP HT JM KN KY LC MF MQ MS PR SX TC TT VC VG VI
        AR BO BR BV CL CO EC FK GF GS GY PE PY SR UY VE
        GB GG IM JE IE AX DK FI FO IS NO SE SJ EE LT LV
        AT BE CH DE FR LI LU MC NL
        AD ES GI PT IT MT SM VA CY GR HR SI AL BA ME MK RS XK
        CZ HU PL SK BG RO MD UA BY RU
        BF BJ CI CV GH GM GN GW LR ML MR NE NG SH SL SN TG
        AO CD CF CG CM GA GQ ST TD
        BW LS NA SZ ZA
        BI DJ ER ET IO KE KM MG MU MW MZ RE RW SC SO SS TF TZ UG YT ZM ZW
        DZ EG EH LY MA SD TN
        AE BH KW OM QA SA YE IL IQ JO LB PS SY TR AM AZ GE
        KG KZ TJ TM UZ
        AF BD BT IN IR LK MV NP PK
        CN HK MO TW JP KR KP MN
        BN ID KH LA MM MY PH SG TH TL VN
        AU NZ CC CX HM NF
        AS CK FJ FM GU KI MH MP NC NR NU PF PG PN PW SB TK TO TV UM VU WF WS AQ
        """
}
