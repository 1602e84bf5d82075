import Payments
import Primitives
import Testing

/// One shard's leader, and the rows that its log has.
private struct Leader {
    let shard: Int
    let shardCount: Int
    var stanMax: Int
    var log: [String: [UInt8]] = [:]
    var traces = TraceAllocator(shard: 0, next: 0)

    init(_ shard: Int = 0, of shardCount: Int = 1, stanMax: Int) throws {
        (self.shard, self.shardCount, self.stanMax) = (shard, shardCount, stanMax)
        try elect()
    }

    /// A new leader knows only the log.
    mutating func elect() throws {
        let rows = try log.values.map { try TerminalUse(encoded: $0) }
        traces.terminals = TerminalBook(
            shard: shard, of: shardCount, stanMax: ["a": stanMax], rows: rows)
    }

    mutating func commit() {
        for row in traces.terminals.changedRows {
            log[row.terminal] = row.encoded
            traces.terminals.committed(row)
        }
    }

    /// Nil when the pool has no room.
    mutating func attempt(_ pool: [String] = ["T"], at now: Timestamp) -> AcquirerTrace? {
        traces.terminals.setTime(now)
        guard traces.terminals.hasRoom(in: pool, at: "a", turn: traces.next) else { return nil }
        let identity = AcquirerIdentity(merchantNumber: "7", category: "5999", terminals: pool)
        return traces.allocate(link: "a", at: now, as: identity)
    }

    mutating func follow(_ request: AcquirerTrace, at now: Timestamp) -> AssignedTerminal {
        traces.terminals.setTime(now)
        return traces.allocate(after: request, at: now).assigned!
    }
}

private func hour(_ number: Int) -> Timestamp {
    Timestamp(milliseconds: Int64(490_000 + number) * 3_600_000)
}

@Suite struct TerminalBookTests {
    @Test("two restores without a journal repeat no STAN that an archive lacks, and lose no room")
    func restores() throws {
        var leader = try Leader(stanMax: 800)
        var sent: [UInt32] = []
        for _ in 0..<2 {
            for _ in 0..<90 {
                let trace = leader.attempt(at: hour(0))
                sent.append(try #require(trace?.assigned).stan)
            }
            try leader.elect()
            leader.traces.terminals.setTime(hour(0))
            leader.traces.terminals.skipUnknown(of: "T", at: "a")
            leader.commit()
        }
        while let assigned = leader.attempt(at: hour(1))?.assigned { sent.append(assigned.stan) }
        #expect(sent.count == 180 + 400 && Set(sent).count == sent.count)
    }

    @Test(
        "no terminal sends a STAN twice within 25 hours, whichever leaders come and go",
        arguments: [(3, 30), (5, 600), (1, 4100)])
    func window(shardCount: Int, stanMax: Int) throws {
        var random = SeededRandom(seed: UInt64(stanMax))
        var leaders = try (0..<shardCount).map { try Leader($0, of: shardCount, stanMax: stanMax) }
        var requests = [[AcquirerTrace]](repeating: [], count: shardCount)
        var sent: [String: [(message: Int, at: Int64)]] = [:]
        var (now, refusedCount, reusedCount) = (hour(0), 0, 0)
        for message in 0..<5000 {
            now = now.advanced(byMilliseconds: Int64(random.next() % 30_000))
            if random.next() % 400 == 0 { now = now.advanced(byMilliseconds: 20 * 3_600_000) }
            let shard = Int(random.next() % UInt64(shardCount))
            let pool = [["T1"], ["T1", "T2"], ["T2"]][Int(random.next() % 3)]
            var assigned: AssignedTerminal?
            if random.next() % 3 == 0, let request = requests[shard].popLast() {
                assigned = leaders[shard].follow(request, at: now)
                #expect(assigned?.terminal == request.assigned?.terminal)
            } else if let trace = leaders[shard].attempt(pool, at: now) {
                requests[shard].append(trace)
                assigned = trace.assigned
                #expect(assigned?.notBefore == nil)
            } else {
                refusedCount += 1
            }
            // A leader falls before its commit, or after it.
            let fate = random.next() % 20
            if fate != 0 { leaders[shard].commit() }
            if fate <= 1 { try leaders[shard].elect() }
            guard fate != 0, let assigned else { continue }
            #expect((1...stanMax).contains(Int(assigned.stan)))
            #expect(TerminalBook.shard(ofSTAN: assigned.stan, of: shardCount) == shard)
            let (key, time) = ("\(assigned.terminal) \(assigned.stan)", assigned.notBefore ?? now)
            for earlier in sent[key] ?? [] {
                reusedCount += 1
                #expect(abs(time.milliseconds - earlier.at) >= 25 * 3_600_000, "\(key)")
            }
            sent[key, default: []].append((message, time.milliseconds))
        }
        #expect(reusedCount > 0 || stanMax > 1000)
        #expect(refusedCount > 0 || stanMax > 100)
    }

    @Test("new payments get half of the STANs, and each of them one more message at once")
    func reserve() throws {
        var leader = try Leader(stanMax: 10)
        let holds = (0..<9).compactMap { _ in leader.attempt(at: hour(0)) }
        #expect(holds.map { $0.assigned?.stan } == [1, 2, 3, 4, 5])
        #expect(leader.traces.terminals.usedShare(of: ["T"], at: "a") == 1)
        #expect(leader.traces.terminals.usedShare(of: ["T", "U"], at: "a") == 0.5)
        let captures = holds.map { leader.follow($0, at: hour(1)) }
        #expect(captures.map(\.stan) == [6, 7, 8, 9, 10])
        #expect(captures.allSatisfy { $0.notBefore == nil })

        let refund = leader.follow(holds[0], at: hour(2))
        #expect(refund.stan == 1 && refund.notBefore == hour(26))
        #expect(leader.attempt(["T", "U"], at: hour(2))?.assigned?.terminal == "U")
        #expect(leader.attempt(at: hour(26)) == nil)
        #expect(leader.attempt(at: hour(27))?.assigned?.stan == 2)
    }

    @Test("a message that is repeated for days keeps its STAN") func repeated() throws {
        var leader = try Leader(stanMax: 4)
        var stans: [UInt32?] = [leader.attempt(at: hour(0))?.assigned?.stan]
        for day in 1...4 {
            leader.traces.terminals.setTime(hour(30 * day))
            leader.traces.terminals.keep(1...1, of: "T", at: "a")
            stans.append(leader.attempt(at: hour(30 * day))?.assigned?.stan)
        }
        #expect(stans == [1, 2, 3, 4, 2])
    }

    @Test("a restored shard skips what its original has sent") func restored() throws {
        var leader = try Leader(1, of: 4, stanMax: 999_999)
        #expect(leader.attempt(at: hour(0))?.assigned?.stan == 2)
        leader.traces.terminals.keep(1...4002, of: "T", at: "a")
        #expect(leader.attempt(at: hour(0))?.assigned?.stan == 4006)
    }

    @Test("a lower stan_max sends no STAN again") func lowered() throws {
        var leader = try Leader(stanMax: 100)
        for _ in 0..<20 { _ = leader.attempt(at: hour(0)) }
        leader.commit()
        leader.stanMax = 10
        try leader.elect()
        #expect(leader.attempt(at: hour(1)) == nil)
        #expect(leader.attempt(at: hour(26))?.assigned?.stan == 1)
    }

    @Test("one entry in 64 carries a row, which stays small") func cost() throws {
        var leader = try Leader(stanMax: 999_999)
        var rowCount = 0
        for _ in 0..<6400 {
            _ = leader.attempt(at: hour(0))
            rowCount += leader.traces.terminals.changedRows.count
            leader.commit()
        }
        #expect(rowCount == 100)
        for stan in stride(from: UInt32(7000), to: 900_000, by: 3000) {
            leader.traces.terminals.keep(stan...stan, of: "T", at: "a")
        }
        leader.commit()
        #expect(leader.log["T"]!.count < 640)
    }
}
