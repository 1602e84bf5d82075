import Clearing
import Primitives
import Testing

@Suite("Rows of files that overlap") struct OverlapTests {
    private func marks(_ rows: String...) throws -> [RowMark?] {
        var reader = MappedReader(.plain)
        let text = "Type;Ref;Date;Gross;Fee;Net\n" + rows.joined(separator: "\n") + "\n"
        return try (reader.feed(Array(text.utf8)) + reader.feed([])).map(\.mark)
    }

    @Test("are told apart by every mapped value, in any spelling") func identity() throws {
        let keys = try marks(
            "Fee;7;2026-12-01;;;-1.00", "FEE;007;2026/12/01;;;(1,00)", "Fee;8;2026-12-01;;;-1.00",
            "Fee B;7;2026-12-01;;;-1.00", "Fee;7;2026-12-01 10:00;;;-1.00", "Fee;7;;;;-1.00"
        ).map { $0?.key }
        #expect(keys[0] == keys[1] && Set(keys).count == 5 && keys[5] == nil)
    }

    @Test("without a time of day count again where their payment awaits one") func doubt() throws {
        let found = try marks(
            "Fee;;2026-12-01;;;-1.00", "Fee;;2026-12-01 10:00;;;-1.00", "Fee;7;2026-12-01;;;-1.00")
        #expect(found.map { $0?.isExact } == [false, true, true])
        let day = try #require(CivilDay("2026-12-01"))
        var tally = RowTally(on: day)
        // The second file has both refunds, of which the first file had one.
        let counted = [("a", false), ("b", true), ("b", false), ("c", false)].map {
            tally.count(inFile: $0.0, on: day, isAwaited: $0.1)
        }
        #expect(counted == [true, true, false, false])
    }

    @Test("name the payment of a fee that only its reference tells apart") func owners() throws {
        var reader = MappedReader(.plain)
        let rows = ["7;2026-12-01", ";2026-12-01", "7;2026-12-01 10:00"].map { "Fee;\($0);;;-1\n" }
        let text = "Type;Ref;Date;Gross;Fee;Net\n" + rows.joined()
        let lines = try reader.feed(Array(text.utf8)) + reader.feed([])
        #expect(lines.map { $0.namedSale?.reference } == ["000000000007", nil, nil])
        #expect(lines.first?.namedSale?.day == CivilDay("2026-12-01"))
    }

    @Test("count as often as the file with the most of them has them") func counts() throws {
        let day = try #require(CivilDay("2026-12-01"))
        var tally = RowTally(on: day)
        var counted = ""
        // The first file is interrupted, and goes on behind the second.
        for label in "aabbbaacd" where tally.count(inFile: "\(label)", on: day) {
            counted.append(label)
        }
        #expect(counted == "aaba")
        var reader = ByteReader(tally.encoded)
        #expect(try RowTally(from: &reader) == tally)
    }
}
