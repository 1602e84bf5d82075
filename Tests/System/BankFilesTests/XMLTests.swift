import BankFiles
import Clearing
import ISO20022
import Primitives
import Testing

@Suite("XML of any writer is read, and harmful XML is refused")
struct XMLTests {
    private static let file = Sample.statement(
        closing: "-10.50",
        Sample.entry("-10.50", Sample.transaction(more: "<AddtlTxInf>Müller</AddtlTxInf>")))

    private static func declaring(_ encoding: String) -> String {
        file.replacing("UTF-8", with: encoding)
    }

    private static func latin1(_ text: String) -> [UInt8] {
        text.unicodeScalars.map { UInt8($0.value) }
    }

    static let forms: [String: [UInt8]] = [
        "mark": [0xEF, 0xBB, 0xBF] + file.utf8,
        "blank lines first": Array(("\r\n \n" + file).utf8),
        "no declaration": Array(file.drop { $0 != "\n" }.utf8),
        "UTF-16LE": [0xFF, 0xFE] + declaring("UTF-16").utf16.flatMap { [UInt8($0), 0] },
        "UTF-16BE, declared as UTF-8": file.utf16.flatMap { [0, UInt8($0)] },
        "UTF-8, declared as UTF-16": Array(declaring("utf-16").utf8),
        "ISO-8859-1": latin1(declaring("ISO-8859-1")),
        "ISO-8859-15": latin1(declaring("ISO-8859-15")),
        "windows-1252": latin1(declaring("Windows-1252").replacing("ü", with: "\u{80}")),
        "prefix": Array(
            file.replacing(/<(\/?)(\w)/) { "<\($0.1)ns2:\($0.2)" }
                .replacing("xmlns=", with: "xmlns:ns2=").utf8),
        "no namespace": Array(file.replacing(/\ xmlns="[^"]*"/, with: "").utf8),
        "envelope": Array(
            (file.replacing("<Document", with: "<Env><AppHdr><Fr>X</Fr></AppHdr><Document")
                + "</Env>").utf8),
        "white space, comments and CDATA": Array(
            file.replacing(">10.50<", with: ">\n 10<!-- euros -->.<![CDATA[5]]>&#48; <").utf8),
        "an amount of another namespace": Array(
            file.replacing("<Sts>", with: "<x:Amt xmlns:x=\"x\" Ccy=\"EUR\">1</x:Amt><Sts>").utf8),
    ]

    @Test("in portions of any size", arguments: forms.keys.sorted(), [1, 7, 65_536])
    func form(name: String, portion: Int) throws {
        let reading = try Reading(#require(Self.forms[name]), profile: nil, portion: portion)
        #expect(reading.words == ["payout_paid 1050"])
        #expect(reading.facts.id == (try Reading(Self.file)).facts.id)
    }

    @Test("a DTD is refused before its entities")
    func entities() {
        for declaration in [
            "<!DOCTYPE Document [<!ENTITY a \"aa\"><!ENTITY b \"&a;&a;\">]>",
            "<!DOCTYPE Document SYSTEM \"other.dtd\">", "<!DOCTYPE Document>",
        ] {
            let text = Self.file.replacing("<Document", with: "\(declaration)<Document")
            #expect(Reading.refusal(of: text).hasPrefix("line 2: it has a DTD"))
        }
        let text = Self.file.replacing("ü", with: "&uuml;")
        #expect(Reading.refusal(of: text).hasPrefix("line 4: it uses an entity"))
    }

    @Test("depth, texts, tags and names are bounded")
    func bounds() {
        func refusal(_ text: String) -> String {
            Reading.refusal(of: Self.file.replacing("Müller", with: text))
        }
        let long = String(repeating: "x", count: 400_000)
        #expect(refusal(String(repeating: "<a>", count: 100_000)).contains("more than 64 deep"))
        #expect(refusal(long).hasPrefix("line 4: a text has more than 64 KiB"))
        #expect(refusal("<a b=\"\(long)\"/>").hasPrefix("line 4: a tag or comment"))
        #expect(refusal("<!--\(long)-->").hasPrefix("line 4: a tag or comment"))
        #expect(refusal((0..<3000).map { "<a\($0)/>" }.joined()).contains("more or longer names"))
        #expect(refusal((0..<99).map { "<a xmlns:p\($0)=\"x\"/>" }.joined()).contains("prefixes"))
    }

    @Test("other files are refused with their line and a remedy")
    func others() {
        let refusals = [
            ("", "cut off"), ("day,amount\n1,2\n", "line 1: it is not XML"),
            ("PK\u{3}\u{4}", "unpack"), (Self.file + Self.file, "a file of its own"),
            (Self.declaring("EBCDIC"), "convert it to UTF-8"),
            (
                Sample.document("camt.052.001.02", "<BkToCstmrAcctRpt/>"),
                "line 2: it is no pain.002"
            ),
            ("\n\n" + Self.file.replacing("ü", with: " & "), "line 6: a character is not valid"),
        ]
        for (text, expected) in refusals { #expect(Reading.refusal(of: text).contains(expected)) }
        #expect(Reading.refusal(of: Self.latin1(Self.file)).contains("name the right encoding"))
    }

    @Test("a file that is cut anywhere is refused, and a changed one never traps")
    func damage() {
        let bytes = Array(Self.file.utf8)
        for count in bytes.indices { #expect(Reading.refusal(of: Array(bytes[..<count])) != "") }
        let tags = Self.file.split(separator: "<").map { "<\($0)" }
        var random = SeededRandom(seed: 1)
        var readCount = 0
        for _ in 0..<500 {
            var changed = tags
            let start = Int.random(in: 2..<tags.count - 2, using: &random)
            let part = changed[start..<start + 2]
            changed.removeSubrange(part.indices)
            changed.insert(contentsOf: part, at: Int.random(in: 2..<changed.count, using: &random))
            if Reading.refusal(of: changed.joined()) == "" { readCount += 1 }
        }
        #expect((1..<500).contains(readCount))
    }
}
