import Firewall
import Primitives
import Testing

@Suite struct ScoreTests {
    private let scanner = Subscriber([203, 0, 113, 9])

    private func time(_ seconds: Int) -> Timestamp {
        Timestamp(milliseconds: 1_800_000_000_000 + 1000 * Int64(seconds))
    }

    private func address(_ number: Int) -> Subscriber {
        Subscriber([11, UInt8(number >> 16), UInt8(number >> 8 & 255), UInt8(number & 255)])
    }

    private func news(_ table: ScoreTable, at seconds: Int) -> [AddressScore] {
        table.news(for: MemberID(9), after: 0, connectedAt: 0, countMax: .max, at: time(seconds))
            .scores
    }

    @Test("a score decays, and a ban ends after an hour")
    func decay() throws {
        var table = ScoreTable()
        let bans = (0..<6).map { table.add(.attack, of: scanner, at: time($0)) }
        #expect(bans == [false, false, false, false, true, false])
        let score = try #require(table[scanner])
        #expect(score.points(at: time(405)) == 600)
        #expect(score.banEnd(at: time(3604)) == time(3605))
        #expect(table.scores(at: time(3605)) == [])
        #expect(news(table, at: 3605) == [])
    }

    @Test("a wrong key every other second is neither banned nor shared")
    func slowMistakes() {
        var table = ScoreTable()
        for step in 0..<2000 { table.add(.unknownKey, of: scanner, at: time(2 * step)) }
        #expect(table.changeCount == 0)
    }

    @Test("offences at different nodes add up, and a repeated message counts once")
    func sum() {
        var tables = [ScoreTable(), ScoreTable()]
        for step in 0..<4 {
            tables[step % 2].add(.attack, of: scanner, at: time(0))
            let sent = news(tables[step % 2], at: 0)
            tables[1 - step % 2].merge(sent + sent, from: MemberID(1), at: time(0))
        }
        #expect(tables.map { $0[scanner]?.points(at: time(0)) } == [880, 880])
    }

    @Test("tables agree and fall silent after any offences, lifts and messages", arguments: 1...20)
    func convergence(seed: Int) {
        var random = SeededRandom(seed: UInt64(seed))
        var tables = [ScoreTable](repeating: ScoreTable(), count: 3)
        func send(from node: Int, at second: Int) {
            let sent = news(tables[node], at: second)
            tables[(node + 1) % 3].merge(sent, from: MemberID(1), at: time(second))
        }
        for second in 0..<60 {
            let (node, subject) = (Int(random.next() % 3), address(Int(random.next() % 3)))
            switch random.next() % 8 {
            case 0: tables[node].lift(subject, at: time(second))
            case 1...4: tables[node].add(.attack, of: subject, at: time(second))
            default: send(from: node, at: second)
            }
        }
        for step in 0..<6 { send(from: step % 3, at: 60) }
        #expect(Set(tables.map { Set(news($0, at: 60)) }).count == 1)
        let counts = tables.map(\.changeCount)
        for node in 0..<3 { send(from: node, at: 61) }
        #expect(tables.map(\.changeCount) == counts)
    }

    @Test("a million addresses evict no ban, cause no gossip, and hide no scanner")
    func million() {
        var table = ScoreTable()
        let now = time(0)
        for number in 0..<1000 { table.add(.decoy, of: address(number), at: now) }
        for number in 1000..<1_001_000 { table.add(.unknownKey, of: address(number), at: now) }
        table.add(.decoy, of: scanner, at: now)
        #expect(table.scores(at: now).count == 65_536)
        #expect(news(table, at: 0).count { $0.banEnd(at: now) != nil } == 1001)
        #expect(table.changeCount == 1001)
    }

    @Test("news come in portions, and return to their source only on a new connection")
    func portions() {
        var (source, table) = (ScoreTable(), ScoreTable())
        for number in 0..<50 { source.add(.decoy, of: address(number % 5), at: time(0)) }
        table.merge(news(source, at: 0), from: MemberID(9), at: time(0))
        #expect(news(table, at: 0) == [])
        let found = [0, 3, 5].map {
            table.news(for: MemberID(9), after: $0, connectedAt: 5, countMax: 3, at: time(0))
        }
        #expect(found.map(\.scores.count) == [3, 2, 0])
        #expect(found.map(\.upTo) == [3, 5, 5])
    }

    @Test("a clock that is ahead bans nothing, and damaged scores do not trap")
    func badScores() throws {
        var (ahead, table) = (ScoreTable(), ScoreTable())
        ahead.add(.decoy, of: scanner, at: time(86_400))
        let score = try #require(ahead[scanner])
        #expect(try AddressScore(encoded: score.encoded) == score)
        table.merge([score], from: MemberID(1), at: time(0))
        #expect(table[scanner] == nil)
        for extreme in [Int64.min, -1, .max] {
            var writer = ByteWriter()
            writer.fields(scanner, 1)
            writer.fields(extreme, extreme, extreme)
            let bytes = writer.bytes
            #expect(throws: DecodingError.self) { try AddressScore(encoded: bytes) }
        }
    }

    @Test("listed ranges match by prefix and family")
    func ranges() {
        var listed = ListedRanges()
        listed.add(Subscriber([203, 0, 112, 77]), bitCount: 23, until: time(5))
        listed.add(scanner, bitCount: 32, until: time(9))
        let zeros = [UInt8](repeating: 0, count: 11)
        listed.add(Subscriber([32, 1, 13, 184] + zeros + [1]), bitCount: 128, until: time(7))
        #expect(listed.end(of: scanner) == time(9))
        #expect(listed.end(of: Subscriber([203, 0, 113, 255])) == time(5))
        #expect(listed.end(of: Subscriber([203, 0, 114, 0])) == nil)
        #expect(listed.end(of: Subscriber([32, 1, 13, 184] + zeros + [2])) == time(7))
        #expect(listed.end(of: Subscriber([32, 1, 13, 184])) == nil)
    }
}
