import Filings
import Payments
import Primitives
import Testing

/// A folder of messages. `test_filings.py` holds real ones against the schema.
private final class Folder: CESOPSink {
    var register: CESOPRegister
    /// Those of the last run.
    var files: [String] = []
    private var count = 0

    init(to country: String = "DE") {
        register = CESOPRegister(
            .init(quarter: "2026-Q3", country: country, home: "DE", bic: "SUNNDEFF", source: ""))
    }

    func newID() -> String {
        count += 1
        return String(repeating: "0", count: 32) + "\(1000 + count)"
    }

    func begin(_ id: String) { files.append("") }
    func write(_ text: String) { files[files.count - 1] += text }
    func end() {}

    @discardableResult
    func run(_ books: Books, byteCountMax: Int = 1 << 20) throws -> FilingSummary {
        files = []
        let report = CESOPReport(
            try books.ledger(FilingPeriod("2026-Q3", .quarter)!), after: register, to: self,
            fileByteCountMax: byteCountMax, now: Timestamp(milliseconds: 0))
        defer { register = report.register }
        return try report.write(threshold: 2)
    }

    /// The texts of all elements of a name.
    subscript(name: String) -> [String] {
        files.joined().split(separator: "<").compactMap { part in
            let halves = part.split(separator: ">")
            return halves[0].prefix { $0 != " " } == name ? String(halves[1]) : nil
        }
    }
}

@Suite struct CESOPTests {
    private let folder = Folder()
    private var books = Books()

    @Test("only cross-border payments count, and more than the threshold")
    mutating func threshold() throws {
        let others = [
            line(from: "DE"), line(from: "NO"), line(from: ""), line { $0.kind = .undone },
        ]
        try books.add("DE", others + lines(2) + [line(-1)])
        try books.add("DE", lines(3) + [line(-1)])
        try books.add("DE", [])
        let summary = try folder.run(books)
        #expect(folder["Name"] == ["Shop 1"] && folder["Amount"].last == "-0.01")
        #expect(
            summary.classes == [
                "reported 4 2999", "below_threshold 3 1999", "domestic 1 1000",
                "payer_outside 1 1000", "payer_unknown 1 1000", "undone 1 1000", "all 11 8998",
            ])
        #expect(summary.warnings.count == 1)
        #expect(try folder.run(books).classes == summary.classes && folder.files.isEmpty)
    }

    @Test("an IBAN locates its payee, and a payee's merchants and accounts count together")
    mutating func payees() throws {
        try books.add("DE", lines(3), account: "FR01")
        for _ in 0..<2 { try books.add("DE", lines(2), account: "DE02") }
        try books.add("DE", lines(2), account: "DE03", taxID: "DE1234")
        try books.add("DE", lines(1), account: "DE04", taxID: "DE1234")
        try books.add("DE", [line(-5)], account: "DE05", taxID: "DE1234")
        try books.add("DE", [line(from: "DE")], account: "DE06", taxID: "DE1234")
        try folder.run(books)
        #expect(folder["AccountIdentifier"] == ["DE02", "DE03", "DE04", "DE05"])
        #expect(folder["Name"].count == 5 && folder["Amount"].count == 8)
    }

    @Test("a host state gets its merchants, and the home state those outside the EU")
    mutating func states() throws {
        try books.add("NL", lines(3))
        try books.add("MX", lines(3), account: "123/456", taxID: "A&B1234")
        let host = Folder(to: "NL")
        try host.run(books)
        #expect(try folder.run(books).warnings.count == 2)
        #expect(host["Country"] == ["NL"] && folder["Country"] == ["MX"] && folder["TAXId"] == [])
    }

    @Test("amounts have two decimal places, and names stay text within their bound")
    mutating func texts() throws {
        try books.add(
            "DE", [line(500, "jpy"), line(1230, "kwd"), line(-1, "kwd"), line(700, "isk")])
        books.merchants[0].name = "<b>\u{1}\u{FFFF}&" + String(repeating: "🌞", count: 150)
        try folder.run(books)
        #expect(folder["Amount"] == ["500.00", "1.23", "-0.01", "7.00"])
        #expect(folder["Name"] == ["&lt;b&gt; &amp;" + String(repeating: "🌞", count: 97)])
    }

    @Test("each correction refers to the last message of its payee")
    mutating func corrections() throws {
        try folder.run(books)
        #expect(folder["MessageTypeIndic"] == ["CESOP102"])
        for _ in 0..<2 { try books.add("DE", lines(3)) }
        try folder.run(books)
        let (first, documents) = (folder["MessageRefId"], folder["cm:DocRefId"])
        books.portions[0].lines[1].payer = Country(code: "IT")
        try folder.run(books)
        #expect(folder["cm:DocTypeIndic"] == ["CESOP2"] && folder["PayerMS"] == ["FR", "IT", "FR"])
        let (second, corrected) = (folder["MessageRefId"], folder["cm:DocRefId"])
        for place in 0..<2 { books.portions[place].lines[0].kind = .undone }
        try folder.run(books)
        #expect(folder["cm:DocTypeIndic"] == ["CESOP3", "CESOP3"] && folder["Amount"] == [])
        #expect(folder["CorrMessageRefId"] == first + second)
        #expect(folder["cm:CorrDocRefId"] == [documents[1]] + corrected)
        #expect(folder.register.messages.last?.file == "PMT-Q3-2026-DE-SUNNDEFF-5-5.xml")
        try folder.register.reject(second[0])
        try folder.run(books)
        #expect(folder["CorrMessageRefId"] == first && folder["cm:CorrDocRefId"] == [documents[0]])
        #expect(throws: FilingRefusal.self) { try folder.register.reject("other") }
    }

    @Test("a merchant that has left the jurisdiction is not deleted")
    mutating func moved() throws {
        try books.add("DE", lines(3))
        try folder.run(books)
        try folder.run(Books())
        #expect(folder.files.isEmpty)
    }

    @Test("a split payee is deleted before it is filed again", arguments: [2000, 2345, 3000, 4444])
    mutating func splitting(byteCountMax: Int) throws {
        for count in [20, 3] { try books.add("DE", lines(count)) }
        let references = books.portions.map { $0.lines.map(\.reference) }
        try folder.run(books, byteCountMax: byteCountMax)
        #expect(folder["TransactionIdentifier"] == references[0] + references[1])
        #expect(folder.files.allSatisfy { $0.utf8.count <= byteCountMax })
        let partCount = folder["Name"].count { $0 == "Shop 0" }
        try folder.run(books)
        #expect(folder.files.isEmpty && partCount > 1)
        books.merchants[0].name = "Renamed"
        #expect(try folder.run(books).classes == ["reported 23 23000", "all 23 23000"])
        #expect(folder["cm:DocTypeIndic"] == repeatElement("CESOP3", count: partCount) + ["CESOP1"])
        #expect(folder["TransactionIdentifier"] == references[0])
    }

    @Test("an incomplete report is refused")
    mutating func refusals() throws {
        try books.add("DE", lines(3))
        try books.add("", [])
        books.portions[0].removedThrough = line().at
        #expect(throws: FilingRefusal.self) { try folder.run(books) }
        books.portions[0].removedThrough = line().at.advanced(byMilliseconds: -1)
        try folder.run(books)
        books.portions[1].lines = lines(3, line(-1)) + lines(1)
        #expect(throws: FilingRefusal.self) { try folder.run(books) }
    }
}
