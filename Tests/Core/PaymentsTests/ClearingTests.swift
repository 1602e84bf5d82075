import Clearing
import Payments
import Primitives
import Testing

@Suite("A file of an acquirer or a bank") struct ClearingFileTests {
    private static let text = """
        header,1,east,7,2026-12-24,1798156800
        sale,003000000001,00300000-2,1099,usd,A1B2C3,
        payout,po_1,DE89,500,eur,"Müller, ""Söhne"" KG",2026-12-26
        trailer,2,1599

        """
    private let bytes = Array(text.utf8)

    @Test("is written as it is read") func roundTrip() throws {
        let file = try ClearingFile(bytes: bytes)
        #expect(file.bytes == bytes)
        #expect(file.lines.map(\.detail) == ["A1B2C3", "Müller, \"Söhne\" KG"])
    }

    @Test(
        "is the same with any line ends, a byte-order mark, and in any portions",
        arguments: ["\n", "\r\n", "\r", ",, \n\n"])
    func variants(end: String) throws {
        func summary(_ portions: [[UInt8]]) throws -> ClearingSummary {
            var parser = ClearingParser()
            for portion in portions + [[]] { _ = try parser.feed(portion) }
            return try parser.summary()
        }
        let other = "\u{FEFF}" + Self.text.split(separator: "\n").joined(separator: end)
        #expect(try summary(other.utf8.map { [$0] }) == summary([bytes]))
    }

    @Test(
        "is the same with semicolons or tabs, and in UTF-16, in any portions",
        arguments: [",", ";", "\t"], ["\u{FEFF}", "", "sep=,\r\n"])
    func dialects(delimiter: String, start: String) throws {
        let plain = "header,1,east,7,2026-12-24\r\npayout_returned,po_1,,5,eur,𠮷ü\r\ntrailer,1,5"
        let expected = try ClearingFile(bytes: Array(plain.utf8)).lines
        let text = (start + plain).replacing(",", with: delimiter)
        let little = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        for bytes in [Array(text.utf8), little, big] {
            var parser = ClearingParser()
            #expect(try (bytes.map { [$0] } + [[]]).flatMap { try parser.feed($0) } == expected)
            #expect(try parser.summary().lineCount == 1)
            #expect(try ClearingFile(bytes: bytes).lines == expected)
        }
        #expect(throws: ClearingError.self) { try ClearingFile(bytes: little.dropLast()) }
    }

    @Test(
        "has the gateway's values, as hosts and spreadsheets write them",
        arguments: [
            ("sale,003000000001,00300000-000002,5,840", "sale,003000000001,00300000-2,5,usd,,"),
            ("Refund,17,300000-02,5,36,1234", "refund,000000000017,00300000-2,5,aud,001234,"),
            ("capture,A1,T-1-01,5,001", "capture,A1,T-1-01,5,001,,"),
            ("dispute,9,0-07,5,8,4,2.1.2027", "dispute,000000000009,0-07,5,all,4,2027-01-02"),
            ("payout,7,1-02,5,EUR,8,2027/01/02", "payout,7,1-02,5,eur,8,2027-01-02"),
        ])
    func values(written: String, read: String) throws {
        let text = "header,1,east,007,24.12.2026\n\(written)\ntrailer,01,005\n"
        #expect(try ClearingFile(bytes: Array(text.utf8)).lines.map(\.text) == [read])
    }

    @Test("keeps the checksum of its written values, by which a begun file is known")
    func checksum() throws {
        let line = "sale,1,00000000-000002,5,840"
        var parser = ClearingParser()
        _ = try parser.feed(Array("header,1,east,1,2026-12-24\n\(line)\ntrailer,1,5\n".utf8))
        let written = CRC32C.checksum(try ClearingLine(text: line).encoded, from: 0)
        #expect(try parser.summary().checksum == UInt64(written))
    }

    @Test(
        "is refused with the line of a cell that is no number",
        arguments: ["#DIV/0!", "38.35k", "Err:502", "1.00E+05", "01/02/2026", "#N/A"])
    func errorCells(cell: String) {
        let rows = [
            ["header", "1", "east", "7", "2026-12-24", "1798156800"],
            ["dispute", "1", "2", "5", "840", "", "2026-12-26"], ["trailer", "1", "5"],
        ]
        for (row, columns) in [[1, 3, 4, 5], [1, 2, 3, 4, 6], [1, 2]].enumerated() {
            for column in columns {
                var changed = rows
                changed[row][column] = cell
                let text = changed.map { $0.joined(separator: ";") }.joined(separator: "\n")
                let error = #expect(throws: ClearingError.self) {
                    try ClearingFile(bytes: Array(text.utf8))
                }
                #expect(error?.description.contains("line \(row + 1):") == true, "\(text)")
            }
        }
    }

    @Test("names a case with or without its leading zeros") func caseNumbers() throws {
        var walk = Walk.paid
        let opened = try #require(walk.payment.possibleLines.first { $0.kind == .dispute })
        for (kind, item) in [(ClearingLine.Kind.dispute, "0042"), (.chargeback, "42")] {
            var line = opened
            (line.kind, line.item) = (kind, item)
            walk = walk.taking(line).walk
        }
        #expect(walk.payment.disputes.map(\.status) == [.lost])
    }

    @Test("is refused when it is cut anywhere") func truncation() {
        for count in 0..<bytes.count - 1 {
            #expect(throws: ClearingError.self) {
                try ClearingFile(bytes: Array(bytes.prefix(count)))
            }
        }
    }

    @Test("with a changed byte is refused, or has the same amounts") func flips() {
        for place in bytes.indices {
            for byte in Array("09-,\"\n/x".utf8) + [0, 0xFF] {
                var changed = bytes
                changed[place] = byte
                guard let file = try? ClearingFile(bytes: changed) else { continue }
                #expect(file.lines.map(\.amount) == [1099, 500])
                #expect(!file.lines.contains { $0.item.contains("/") })
            }
        }
    }

    @Test("gives a cursor each line once, in order") func cursor() throws {
        var parser = ClearingParser()
        let lines = try parser.feed(
            Array("header,1,east,1,2026-12-24\nsale,A,,1,usd\nsale,B,,1,usd\ntrailer,2,2\n".utf8))
        let file = try parser.summary()
        let entries = lines.enumerated().map { ClearingBatch.Entry(place: $0, line: $1) }
        let whole = ClearingBatch(file: file, start: 0, end: 2, entries: entries)
        var cursor = ClearingCursor(source: "east")
        #expect(
            cursor.rest(of: ClearingBatch(file: file, start: 1, end: 2, entries: [entries[1]]))
                == nil)
        cursor.advance(in: file, to: 1, applied: 1, broken: 0)
        #expect(cursor.rest(of: whole) == [entries[1]])
        cursor.advance(in: file, to: 2, applied: 1, broken: 0)
        #expect(cursor.rest(of: whole) == nil)
        #expect(cursor.next == (2, 0))
    }
}
