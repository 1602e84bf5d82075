import Cluster
import Primitives
import Testing

private let start = MonotonicInstant(nanoseconds: 1_000_000_000)

private func report(_ connected: [MemberID], _ unfitness: LeaderUnfitness? = nil) -> NodeReport {
    NodeReport(
        versions: .current, wallTime: Timestamp(milliseconds: 0), unfitness: unfitness,
        connected: connected)
}

@Suite struct PeerWatchTests {
    private let peer = MemberID(2)

    private func findings(
        _ watch: inout PeerWatch, _ count: Int, isExpected: Bool = true
    ) -> [PeerWatch.Finding] {
        watch.hear(peer)
        return (0...count).compactMap { _ in
            watch.look(at: peer, isExpected: isExpected, now: start)
        }
    }

    @Test("a peer that owes a message is probed, and silent after a second")
    func silence() {
        var watch = PeerWatch()
        #expect(findings(&watch, 20, isExpected: false) == [])
        #expect(findings(&watch, 3) == [.probe] && !watch.isSilent(peer))
        #expect(findings(&watch, 4) == [.probe, .fellSilent])
        #expect(watch.isSilent(peer))
        watch.hear(peer)
        #expect(!watch.isSilent(peer))
    }

    @Test("the second outage has a connection avoided for a minute")
    func flapping() {
        var watch = PeerWatch()
        var seen: [Bool] = []
        for count in [40, 5, 6] {
            _ = findings(&watch, count)
            seen.append(watch.isFlapping(peer, at: start + .seconds(59)))
        }
        seen.append(watch.isFlapping(peer, at: start + .seconds(60)))
        #expect(seen == [false, false, true, false])
    }
}

@Suite struct ProbationTests {
    private enum Stretch {
        case up(Int, isWitnessed: Bool = true)
        case cut(Int)
        case stalled(Int)
    }

    /// Whether it is on at the end of each stretch of seconds.
    private func play(_ stretches: Stretch...) -> [Bool] {
        var (probation, now) = (Probation(), start)
        func look(_ seconds: Int, _ hears: Bool, _ isWitnessed: Bool) {
            for _ in 0..<seconds * 4 {
                now = now + PeerWatch.lookInterval
                _ = probation.look(hearsMajority: hears, at: now) { _ in isWitnessed }
            }
        }
        return stretches.map { stretch in
            switch stretch {
            case .up(let seconds, let isWitnessed): look(seconds, true, isWitnessed)
            case .cut(let seconds): look(seconds, false, false)
            case .stalled(let seconds): now = now + .seconds(seconds)
            }
            return probation.isOn
        }
    }

    @Test("it lasts through further cuts, and ends half a minute after the last")
    func flapping() {
        #expect(
            play(.up(5), .cut(9), .up(10), .cut(9), .up(29), .up(2)) == [
                false, false, true, true, true, false,
            ])
    }

    @Test("a start, a hiccup, a pause or a fault of the whole network brings none")
    func none() {
        #expect(play(.cut(9), .up(1)).last == false)
        #expect(play(.up(5), .cut(1), .up(1)).last == false)
        #expect(play(.up(5), .stalled(9), .up(1), .cut(3), .up(1)).last == false)
        #expect(play(.up(5), .cut(9), .up(1, isWitnessed: false)).last == false)
    }

    @Test("it ends when the others need the node")
    func needed() {
        #expect(
            play(.up(5), .cut(9), .up(1), .up(3, isWitnessed: false)).suffix(2) == [true, false])
    }

    @Test("a witness has reported after the cut that it was steady before it")
    func witness() throws {
        func counts(steady: UInt32, heard: Int) throws -> Bool {
            var (told, reports) = (report([]), PeerReports())
            told.activity = NodeReport.Activity(steadyMilliseconds: steady, load: 0)
            reports.hear(try NodeReport(told.bytes), from: MemberID(2), at: start + .seconds(heard))
            return reports.wasSteady(MemberID(2), throughout: start..<start + .seconds(9))
        }
        #expect(try counts(steady: 11_000, heard: 10))
        #expect(try !counts(steady: 1000, heard: 10))
        #expect(try !counts(steady: 11_000, heard: 0))
    }
}

@Suite struct NodeDirectoryTests {
    private let ids = (0..<4).map { MemberID($0) }

    private func directory(_ place: Int) -> NodeDirectory {
        NodeDirectory(own: ids[place], startedAt: Timestamp(milliseconds: 0))
    }

    /// Gossips along a chain; returns the records of the last round.
    private func spread(_ chain: inout [NodeDirectory], unfit: Int? = nil) throws -> Int {
        var count = 0
        for _ in 0..<12 {
            count = 0
            for from in chain.indices {
                let own = report(chain[from].sources, from == unfit ? .diskIsFull : nil)
                chain[from].publish(own)
                for to in [from - 1, from + 1] where chain.indices.contains(to) {
                    let news = try chain[from].news(for: ids[to]).map {
                        try NodeDirectory.Record(encoded: $0.encoded)
                    }
                    chain[to].take(news, from: ids[from])
                    count += news.count
                }
            }
        }
        return count
    }

    @Test("news reaches all, then nothing is sent, and nodes behind a lost one are lost too")
    func chain() throws {
        var chain = (0..<4).map(directory)
        #expect(try spread(&chain, unfit: 3) == 0)
        #expect(chain[0].running[ids[3]]?.unfitness == .diskIsFull)
        chain.removeLast(2)
        chain[1].disconnect(ids[2])
        #expect(try spread(&chain) == 0)
        #expect(Array(chain[0].running.keys) == [ids[1]])
    }

    @Test("a node that starts with an earlier clock replaces its old record")
    func restart() throws {
        var chain = (0..<4).map(directory)
        for unfit in [3, nil, 3] { _ = try spread(&chain, unfit: unfit) }
        chain[3] = directory(3)
        chain[2].disconnect(ids[3])
        #expect(try spread(&chain) == 0)
        #expect(chain[0].running[ids[3]] == report([ids[2]]))
    }

    @Test("chords are mutual, and reach every node in nine steps", arguments: [17, 41, 82, 256])
    func chords(count: UInt64) {
        let members = (0..<count).map { MemberID($0) }
        let chords = members.map { Neighbours(of: $0, among: members, sharing: []).chords }
        for (member, own) in zip(members, chords) {
            #expect(own.count <= 6 && own.allSatisfy { chords[Int($0.rawValue)].contains(member) })
        }
        var reached: Set = [members[0]]
        for _ in 0..<9 { reached.formUnion(reached.flatMap { chords[Int($0.rawValue)] }) }
        #expect(reached.count == members.count)
    }
}
