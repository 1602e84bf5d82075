import Cluster
import Primitives
import Testing

@Suite struct ReachBookTests {
    private let live = Counterpart(.link, "live")
    private let other = Counterpart(.link, "other")
    private let test = Counterpart(.link, "test")
    private let inbox = Counterpart(.inbox, "live")
    private let first = MemberID(1)
    private let second = MemberID(2)
    private let third = MemberID(3)

    private func at(_ seconds: Int) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: 0) + Duration.seconds(seconds)
    }

    private func makeBook() -> ReachBook {
        var book = ReachBook()
        for one in [live, other, test, inbox] {
            book.weights[one] = one.weight(isLive: one != test)
        }
        return book
    }

    @Test("a group moves only to a peer that lacks less")
    func gain() {
        func successor(_ own: [Counterpart], _ one: [Counterpart], _ two: [Counterpart])
            -> MemberID?
        {
            let peers = [ReachFinding(second, lacking: one), ReachFinding(third, lacking: two)]
            return makeBook().successor(
                of: ReachFinding(first, lacking: own), among: peers, at: at(0))
        }
        #expect(successor([live], [], []) == second)
        #expect(successor([live], [test], []) == third)
        #expect(successor([live], [live], [test, inbox]) == third)
        #expect(successor([live], [live], [other]) == nil)
        #expect(successor([test, inbox], [live], [other]) == nil)
        #expect(successor([], [], []) == nil)
    }

    @Test("a doubt that no probe may clear stops counting")
    func oldDoubt() {
        var book = makeBook()
        book.note(ReachFinding(second, lacking: [live]), at: at(0))
        #expect(
            [600, 700].map { book.hasLately(lacked: live, second, at: at($0)) } == [true, false])
    }

    @Test("a leader lacks a counterpart only if both its work and its probe fail")
    func evidence() {
        func lacking(_ failed: [Counterpart], _ access: [Counterpart: ObservedAccess])
            -> [Counterpart]
        {
            ReachBook.finding(of: first, tried: [live], failed: failed, access: access).lacking
        }
        #expect(lacking([live], [live: .failing, other: .working]) == [live])
        #expect(lacking([], [live: .failing]).isEmpty)
        #expect(lacking([live], [live: .working]).isEmpty)
        #expect(lacking([live], [live: .undecided]).isEmpty)
        #expect(lacking([], [live: .mute]) == [live])
        #expect(lacking([], [live: .mute, other: .working]).isEmpty)
    }

    @Test("each node tries a mute host once, and takes a link back only after a rest")
    func muteHost() {
        var book = makeBook()
        book.note(ReachFinding(first, lacking: [live], isMute: true), at: at(0))
        let peers = [ReachFinding(first, lacking: [])]
        let mute = ReachFinding(second, lacking: [live], isMute: true)
        #expect(book.successor(of: mute, among: peers, at: at(599)) == nil)
        #expect(book.successor(of: mute, among: peers, at: at(600)) == first)
        let cut = ReachFinding(second, lacking: [live])
        #expect(book.successor(of: cut, among: peers, at: at(29)) == nil)
        #expect(book.successor(of: cut, among: peers, at: at(30)) == first)
    }

    @Test("only a proof ends a doubt, and each relapse doubles the wait for it")
    func relapses() {
        var book = makeBook()
        for (start, pause) in [(0, 30), (100, 60), (200, 120), (10_000, 30)] {
            book.note(ReachFinding(first, lacking: [live]), at: at(start))
            book.noteProof(of: live, by: first, at: at(start + pause - 1))
            #expect(book.isDoubted(first, for: live))
            book.noteProof(of: live, by: first, at: at(start + pause))
            #expect(!book.isDoubted(first, for: live))
        }
    }

    @Test("a call that hangs counts like one that fails")
    func meter() {
        var meter = AccessMeter()
        meter.begin(at: at(0))
        #expect(!meter.isFailing(at: at(3)) && meter.isFailing(at: at(4)))
        meter.end(hasFailed: true, at: at(5))
        meter.begin(at: at(6))
        #expect(meter.isFailing(at: at(6)))
        meter.end(hasFailed: false, at: at(6))
        #expect(!meter.isFailing(at: at(100)))
    }
}
