import CAllocations
import Packs
import Payments
import Primitives
import Testing
import Vault

@Suite struct RangeTableTests {
    @Test("the narrowest range counts, as a search through all rows finds it", arguments: 1...5)
    func overlaps(seed: Int) throws {
        var random = SeededRandom(seed: UInt64(seed))
        var rows: [ClosedRange<UInt64>] = []
        while rows.count < 60 {
            let low = 40_000_000_000 + random.next() % 300
            let row = low...low + random.next() % [1, 10, 100][rows.count % 3]
            if !rows.contains(row) { rows.append(row) }
        }
        let lines = rows.enumerated().map { "\($1.lowerBound),\($1.upperBound),DE,p\($0)\n" }
        let table = try pack("low,high,country,product\n" + lines.joined()).table
        for prefix: UInt64 in 39_999_999_998...40_000_000_402 {
            let narrowest = rows.enumerated().filter { $1.contains(prefix) }.min {
                ($0.element.count, $1.element.lowerBound) < (
                    $1.element.count, $0.element.lowerBound
                )
            }
            #expect(try table["\(prefix)"] == narrowest.map { "DE unknown p\($0.offset)" })
        }
    }

    @Test("prefixes of different lengths nest, up to both ends of all numbers")
    func prefixes() throws {
        let table = try pack(
            "bin,country\n41234567891,IT\n412345,DE\n41234567,FR\n000000,AT\n999999,BE\n"
        ).table
        let found = try [
            "412345", "41234567", "41234567891", "41234567892", "41234568", "0", "9999999",
        ]
        .map { try table[$0]?.prefix(2) }
        #expect(found == ["DE", "FR", "IT", "FR", "DE", "AT", "BE"])
        let all = try #require(RangeTable.prefixes(beginning: "412345".utf8))
        #expect(table.ranges(in: all, countMax: 9).count == 5)
        #expect(table.ranges(in: 0...99_999_999_999, countMax: 9).count == 7)
    }

    /// The words end before, at and behind the end of the first piece of 16,384.
    @Test("a table of several pieces is whole", arguments: [8191, 8192, 8193])
    func pieces(count: Int) throws {
        let codes = ["DE", "FR", "IT"]
        // The last range ends with all numbers, so that it needs one word.
        let lines = (1..<count).map { "\(40_000_000 + $0 * 2),\(codes[$0 % 3])\n" }
        let file = try pack("bin,country\n999999,BE\n" + lines.joined())
        let table = try PackFile(bytes: file.bytes, sha256: sha256Digest).table
        for row in [1, 4095, count - 2, count - 1] {
            #expect(try table["\(40_000_000 + row * 2)"]?.prefix(2) == codes[row % 3][...])
            #expect(try table["\(40_000_001 + row * 2)"] == nil)
        }
        #expect(try table["999999"] == "BE unknown -")
    }

    @Test("a look-up allocates nothing", .tags(.long), .enabled(if: CAllocationsAreOptimized()))
    func allocations() throws {
        let table = try pack("bin,country,product\n412345,DE,A product with a long name\n").table
        let number = try CardNumber(beginning: "412345")
        let before = CAllocationsOfThread()
        let facts = table.facts(of: number)
        let count = CAllocationsOfThread() - before
        #expect(count == 0 && facts != nil)
    }

    @Test("damaged content is refused or read, and never traps")
    func damagedContent() throws {
        let content = try pack("bin,country,product\n412345,DE,Gold\n512345,FR,\n").pieces[0]
        let number = try CardNumber(beginning: "512345")
        var refusedCount = 0
        for place in content.indices {
            for piece in [Array(content[..<place])]
                + [1, 0x80].map({ (mask: UInt8) in
                    content[..<place] + [content[place] ^ mask] + content[(place + 1)...]
                }).map({ Array($0) })
            {
                guard case .cardRanges(let table)? = try? PackContent(.cardRanges, pieces: [piece])
                else {
                    refusedCount += 1
                    continue
                }
                _ = (table.facts(of: number), table.ranges(in: 0...99_999_999_999, countMax: 9))
            }
        }
        #expect(refusedCount > content.count)
    }
}
