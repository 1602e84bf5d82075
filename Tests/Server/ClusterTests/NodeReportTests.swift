import Cluster
import Primitives
import Testing

private let now = MonotonicInstant(nanoseconds: 1_000_000_000)

private func report(
    _ unfitness: LeaderUnfitness? = nil, connected: [UInt64] = [2, 3]
) -> NodeReport {
    NodeReport(
        versions: .current, wallTime: Timestamp(milliseconds: 1_780_315_200_000),
        unfitness: unfitness, connected: connected.map { MemberID($0) })
}

/// Nodes' reports, and how they travel.
@Suite struct NodeReportTests {
    @Test("a report is read as it was written, also with what a later version adds")
    func coding() throws {
        for unfitness in [nil] + LeaderUnfitness.allCases.map(Optional.init) {
            #expect(try NodeReport(report(unfitness).bytes) == report(unfitness))
        }
        #expect(try NodeReport(report().bytes + [1, 2, 3]) == report())
        // Before version 3 it ended before the digests.
        let older = report().bytes.count - 1
        for count in 0..<older {
            #expect(throws: DecodingError.self) {
                _ = try NodeReport(Array(report().bytes.prefix(count)))
            }
        }
    }

    @Test("digests of the settings come with a report, and none with an older one")
    func settings() throws {
        let told = NodeReport(
            versions: .current, wallTime: Timestamp(milliseconds: 0), unfitness: nil,
            connected: [], settings: [1, .max])
        #expect(try NodeReport(told.bytes) == told)
        #expect(try NodeReport(Array(report().bytes.dropLast())).settings == [])
    }

    @Test("a report carries callers and a job, each without the other")
    func work() throws {
        for (hasCallers, hasJob) in [(false, false), (true, false), (false, true), (true, true)] {
            var told = report()
            told.activity = NodeReport.Activity(steadyMilliseconds: 1, load: 0)
            told.activity?.pace = .ordinary
            told.activity?.hasCallers = hasCallers
            told.activity?.hasJob = hasJob
            #expect(try NodeReport(told.bytes).activity == told.activity)
        }
    }

    @Test("what was heard long ago, or of a member that is gone, counts no more")
    func words() {
        var reports = PeerReports()
        let (first, second) = (MemberID(2), MemberID(3))
        reports.hear(report(.clockIsOff, connected: [3]), from: first, at: now)
        reports.hearFirstRelease(from: second, at: now)
        #expect(reports.versions(of: first, at: now) == .current)
        #expect(reports.versions(of: second, at: now) == .ofFirstRelease)
        #expect(reports.unfitness(of: first, at: now) == .clockIsOff)
        #expect(reports.unfitness(of: second, at: now) == nil)
        #expect(reports.members(connectedTo: second, at: now) == [first])
        #expect(reports.countOfFirstRelease(at: now) == 1)
        #expect(reports.versions(of: first, at: now + .seconds(21)) == nil)
        reports.forget(allBut: [second])
        #expect(reports.versions(of: first, at: now) == nil)
    }

    @Test("an ask by way of a third node, and what comes of it, are read as they were written")
    func relayed() throws {
        let ask = RelayedAsk(
            asker: MemberID(1), target: MemberID(3), group: GroupID(7), payload: [1, 2])
        #expect(try RelayedAsk(encoded: ask.encoded) == ask)
        let outcomes: [AskOutcome] = [
            .answer([]), .answer([9]), .moved(to: nil), .moved(to: MemberID(2)), .overloaded,
            .lost, .unreachable,
        ]
        for outcome in outcomes { #expect(try AskOutcome(encoded: outcome.encoded) == outcome) }
    }

    @Test("the log of the last seconds is kept, as a member may have gone meanwhile")
    func settled() {
        var retention = LogRetention(awayMax: .seconds(900))
        let looks: [(seconds: Int, index: LogIndex, settled: LogIndex)] = [
            (0, 10, 0), (3, 20, 0), (6, 30, 0), (8, 40, 10), (12, 40, 20), (100, 50, 40),
            // Nothing was committed since.
            (200, 50, 50),
        ]
        for look in looks {
            let settled = retention.settled(through: look.index, at: now + .seconds(look.seconds))
            #expect(settled == look.settled, "after \(look.seconds) s")
        }
        var none = LogRetention(awayMax: .zero)
        #expect(none.settled(through: 10, at: now) == 10)
    }

    @Test("the log is kept while a member is away, and a little longer")
    func retention() {
        var retention = LogRetention(awayMax: .seconds(900))
        let looks: [(seconds: Int, isComplete: Bool, isKept: Bool)] = [
            (0, true, false), (0, false, true), (800, false, true), (810, true, true),
            (816, true, false), (820, false, true),
            // Not for ever.
            (1721, false, false),
        ]
        for look in looks {
            let isKept = retention.isKept(
                isComplete: look.isComplete, at: now + .seconds(look.seconds))
            #expect(isKept == look.isKept, "after \(look.seconds) s")
        }
    }
}
