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

    private func people(_ names: String...) throws -> SanctionsList {
        try SanctionsList(
            zip(1..., names).map {
                ListedParty(number: $0, kind: .person, programs: "", names: [$1])
            })
    }

    @Test(
        "finds a given name with its family name, whatever is added",
        arguments: [
            ("DRAZHENKO, Yuriy Filippovich", "Yuriy", "Drazhenko"),
            ("DRAZHENKO, Yuriy Filippovich", "Юрий", "Драженко"),
            ("DRAZHENKO, Yuriy Filippovich", "Yuriy", "Drazehnko"),
            ("ORVEK TALAMO, Juan Pablo", "Juan", "Orvek Talamo"),
            ("ORVEK TALAMO, Juan Pablo", "Juan", "Orvek"),
            ("AL-QURTASI, Muhammad Wadud Salim", "Mohamed", "Alkurtasi"),
            ("JANG, Dong-Jin", "Dongjin", "Jang"), ("SHUI, Baojia Ken", "Bao Jia", "Shui"),
            ("LE, Talin Ruso", "Talin", "Le"), ("SA, Talin Ruso", "Talin", "Sa"),
        ])
    func furtherWords(listed: String, given: String, family: String) throws {
        let list = try people(listed, "KELBRICK, Helen")
        for name in [
            "Herr \(given) \(family)", "Ing. \(given) \(family) Jr", "IP \(family) \(given)",
            "\(given) \(family) Photography", "\(given) \(family) dba Corner Cafe",
            "\(given) and Helen \(family)", "\(given) & Helen \(family)",
            "Olena Stepanovna and \(given) \(family)",
        ] {
            #expect(list.matches(of: name).map(\.party.number) == [1], "\(name)")
        }
    }

    @Test("another half of a double name is another person") func rivals() throws {
        let list = try people("ORVEK TALAMO, Juan Pablo", "JANG, Dong-Sik", "KELBRICK, Chol Ruso")
        for name in ["Juan Orvek Kelbrick", "Juan Ruso Orvek", "Jang Dong Chol", "Jang Dong Fen"] {
            #expect(list.matches(of: name) == [], "\(name)")
        }
    }

    @Test(
        "a name that shares no word, or only one syllable, is no hit",
        arguments: [
            ("JANG, Dong-Jin", "Yang Yin"), ("LIANG, Sheng", "Qiang Zhong"),
            ("SHUI, Bao Jia", "Jie Shao"), ("QASIM, Naeem", "Aasim Nadeem"),
            ("ZAKIR, Dari", "Zafir Baaree"), ("CATERINO, Dario", "Ceferino Darin"),
            ("HERNANDO, Mario", "Maria Fernando"), ("JONG, Jun", "Yong Yun"),
            ("SHUI, Jin", "Jing Shui"), ("SHUI, Weiming", "Weiping Shui"),
            ("RYU, Su Yong", "Yong Su"), ("ORVIF, Said", "Saajid Orsif"),
            ("JONES, Talin", "Talim Younes"),
        ])
    func strangers(listed: String, name: String) throws {
        #expect(try people(listed).matches(of: name) == [])
    }

    @Test(
        "a name in another usual spelling is a hit",
        arguments: [
            ("QASIM, Naeem", "Naim Kasim"), ("QURTASI, Muhammad", "Mohamed Kortasi"),
            ("ZELMOVSKY, Aleksandr", "Aliaksandr Zelmouski"), ("JANG, Dong-Jin", "Dongjin Jang"),
            ("RYU, Jong Sik", "Ryu Cho'ng-sik"), ("JO, Chol Bom", "Cho Chol Bom"),
            ("NO, Kwang Bom", "Ro Kwang Bom"), ("RI, Yong Pu", "Li Yong Pu"),
            ("SAID, Omar", "Umar Saeed"), ("SAID, Omar Talin", "Omar Saeed Photography"),
        ])
    func spellings(listed: String, name: String) throws {
        #expect(try people(listed).matches(of: name).count == 1)
    }

    @Test("finds a company of a listed group by its first two words") func group() throws {
        let names = ["VORTAN KELBRICK DEFENCE", "RED STAR DEFENCE"]
        let list = try SanctionsList([
            .init(number: 1, kind: .organization, programs: "", names: names)
        ])
        #expect(list.matches(of: "Vortan Kelbrick Telecom").count == 1)
        #expect(list.matches(of: "Red Star Bakery") == [])
    }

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
