import Primitives
import Sanctions
import Testing

extension SanctionsList {
    init(_ parties: [ListedParty]) throws { try self.init(pieces: [Self.content(of: parties)]) }
}

/// All names are invented.
@Suite struct MatchingTests {
    private let list: SanctionsList

    init() throws {
        let rows: [(ListedParty.Kind, [String])] = [
            (.person, ["DRAZHENKO, Yuriy Filippovich"]),
            (.organization, ["VORTAN SHIPPING CORP.", "FIRST KELBRICK LINES"]),
            (.organization, ["OPEN JOINT STOCK COMPANY ZELMORNEFT"]),
            (.vessel, ["MORNING"]),
            (.person, ["AL-QURTASI, Abd al-Wadud"]),
            (.organization, ["Q.T.V. GLOBAL TRADING S.A."]),
        ]
        list = try SanctionsList(
            zip(1..., rows).map { ListedParty(number: $0, kind: $1.0, programs: "", names: $1.1) })
    }

    @Test(
        "finds a name in other spellings",
        arguments: [
            ("Yuriy Drazhenko", 1), ("Dr. Drazhenko, Jurij Philippovich", 1),
            ("Юрий Драженко", 1), ("Y. F. Drazhenko", 1), ("Yuriy Drazehnko", 1),
            ("Vörtan Shipping GmbH", 2), ("VortanShipping", 2), ("Wortanshiping", 2),
            ("V0rtan Sh1pping", 2), ("ＶＯＲＴＡＮ Ship\u{200B}pi\u{301}ng", 2),
            ("Vortan Shipping Baltic Branch Office", 2), ("<b>Vortan</b> Shipping", 2),
            ("1st Kelbrick Lines", 2), ("Zelmorneft Incorporatet", 3), ("Zelmorneft Austria", 3),
            ("Zelmorneft Trading, L.L.C.", 3), ("Morning", 4), ("Abdul Wadood Kurtasi", 5),
            ("QTV Global Trading", 6), ("Zelmorneft Global Online Trading Group", 3),
        ])
    func hits(name: String, entry: Int) {
        #expect(list.matches(of: name).map(\.party.number) == [entry])
    }

    @Test(
        "a shared word, legal form or family name is no hit",
        arguments: [
            "Acme Corp.", "Corp", "Baltic Shipping Corp.", "Olena Drazhenko", "Yuriy",
            "Yuriy Stepanovich Drazhenko", "Morning Shop", "Global Trading", "", " - ",
            "Open Joint Stock Company", String(repeating: "ab ", count: 5000),
        ])
    func misses(name: String) { #expect(list.matches(of: name) == []) }

    @Test("names each party once, by its closest name, the best first") func order() throws {
        let list = try SanctionsList([
            ListedParty(number: 1, kind: .person, programs: "", names: ["ORVEK, Talan"]),
            ListedParty(
                number: 2, kind: .person, programs: "", names: ["ORVAK, Talin", "ORVEK, Talin"]),
        ])
        #expect(list.matches(of: "Talin Orvek").map(\.name) == ["ORVEK, Talin", "ORVEK, Talan"])
    }

    @Test("knows the scripts that it cannot compare") func scripts() {
        #expect(["Café Ærø ☕", "Пекарня", "Φούρνος"].allSatisfy { SanctionsList.canCompare($0) })
        #expect(!["面包店", "مخبز Ltd", "𝐕ortan"].contains { SanctionsList.canCompare($0) })
    }

    @Test("refuses content that is empty, cut, or unsafe to print") func content() {
        func content(_ names: [String]) -> [UInt8] {
            SanctionsList.content(of: [.init(number: 1, kind: .person, programs: "", names: names)])
        }
        for bytes in [[0], content([]), content(["\u{1B}[2J"]), Array(content(["A"]).dropLast())] {
            #expect(throws: DecodingError.self) { try SanctionsList(pieces: [bytes]) }
        }
    }
}
