import Primitives
import Sanctions
import Testing

@Suite struct OFACFilesTests {
    private static let rest = String(repeating: ",-0- ", count: 8) + "\r\n"
    private let entries =
        #"7,"ORVÉK, Talin","individual","ONE] [TWO""# + rest + #"9,"VORTAN",-0- ,"ONE""# + rest
        + "\u{1A}"
    private let aliases = "7,1,\"aka\",\"TALO\",-0- \r\n\u{1A}"
    private let expected = [
        ListedParty(
            number: 7, kind: .person, programs: "ONE TWO", names: ["ORVÉK, Talin", "TALO"]),
        ListedParty(number: 9, kind: .organization, programs: "ONE", names: ["VORTAN"]),
    ]

    private func read(_ files: [[UInt8]], isForced: Bool = false) throws(CSVFault) -> [ListedParty]
    {
        var read = OFACFiles(isForced: isForced)
        for file in files { try read.read(file) }
        return try read.parties()
    }

    private func fault(_ files: String...) -> String {
        do { _ = try read(files.map { Array($0.utf8) }) } catch { return error.what }
        return ""
    }

    @Test("reads the files in any order, twice, and as other programs save them")
    func variants() throws {
        let others = [
            "\u{FEFF}ent_num;a;b;c;d\n\n7;1;aka;TALO;\n\u{1A};;;;\n", "7,1,a,b,c,d\n\u{1A}",
            aliases,
        ].map { Array($0.utf8) }
        let wide = entries.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for file in [Array(entries.utf8), wide, [0xFF, 0xFE] + wide] {
            #expect(try read(others + [file, file]) == expected)
        }
        #expect(try read([wide, Array("7,1,aka,TALO,,\n\u{1A}".utf8)]) == expected)
    }

    @Test("refuses a file that is cut at any byte") func cut() {
        let (first, second) = (Array(entries.utf8), Array(aliases.utf8))
        for (file, other) in [(first, second), (second, first)] {
            for count in file.indices {
                #expect(throws: CSVFault.self) { try read([Array(file[..<count]), other]) }
            }
        }
    }

    @Test("takes entries without end mark and aliases only by force") func forced() throws {
        #expect(fault(entries) == "the aliases are missing")
        #expect(try read([entries.utf8.dropLast()], isForced: true).map(\.number) == [7, 9])
    }

    @Test("refuses an encoding that it would have to guess") func encoding() {
        let latin = entries.unicodeScalars.map { UInt8($0.value) }
        let fault = #expect(throws: CSVFault.self) { try read([latin], isForced: true) }
        #expect(fault?.what == "the text is neither UTF-8 nor UTF-16")
    }

    @Test("gives the reason for other files") func reasons() {
        #expect(fault(aliases).hasPrefix("entry 7 has an alias"))
        #expect(fault("7,1,a,b,c,d\n\u{1A}").hasPrefix("a list has 1 to"))
        for line in ["name", "-1,1,aka,A,", "4000000000,1,aka,A,"] {
            #expect(fault(line).hasPrefix("this is no line"))
        }
        #expect(fault("<!DOCTYPE html>") == "the file is a web page, not CSV")
        #expect(fault("\u{FEFF}<?xml version=\"1.0\"?>\n<sdnList>") == "the file is XML, not CSV")
        let remarks = "7,\"\(String(repeating: "remark; ", count: 90))\"\r\n\u{1A}"
        #expect(fault(entries, aliases, remarks).contains("OFAC's files of comments"))
        #expect(fault("7,1,aka,-0- ,") == "the line has no name")
        #expect(fault("7,1,aka,A\u{1B}B,").hasPrefix("field 4"))
        #expect(fault("7,A,planet,B" + Self.rest).hasPrefix("the third field"))
    }
}
