import DequeModule

/// The merchant, or the job of the cluster, whose turn a piece of background work takes.
package struct WorkParty: Hashable, Sendable {
    private let name: String
    fileprivate let isLive: Bool

    package init(_ name: String, isLive: Bool = true) { (self.name, self.isLive) = (name, isLive) }
}

/// The pieces of background work that wait. A value.
///
/// Steps are dealt out one at a time, to the parties in turn. A piece begins once it has all of its
/// steps, so large pieces take no more than their party's share.
package struct WorkTurns: Sendable {
    package typealias Ticket = UInt64

    private var pieces: [WorkParty: Deque<(ticket: Ticket, stepCount: Int)>] = [:]
    /// The parties with pieces, the next one first.
    private var live: Deque<WorkParty> = []
    private var test: Deque<WorkParty> = []
    private var lastTicket: Ticket = 0
    /// Since the last step of test mode.
    private var liveStepCount = 0

    /// Test mode gets one step behind so many live ones, so that its work ends too.
    package static let liveStepCountMax = 7

    package init() {}

    package var isEmpty: Bool { pieces.isEmpty }

    package mutating func add(_ stepCount: Int, for party: WorkParty) -> Ticket {
        if pieces[party] == nil { queue(party) }
        lastTicket += 1
        pieces[party, default: []].append((lastTicket, stepCount))
        return lastTicket
    }

    package mutating func remove(_ ticket: Ticket, of party: WorkParty) {
        pieces[party]?.removeAll { $0.ticket == ticket }
        guard pieces[party]?.isEmpty == true else { return }
        pieces[party] = nil
        live.removeAll { $0 == party }
        test.removeAll { $0 == party }
    }

    /// Deals one step, and returns the piece that begins with it.
    package mutating func deal() -> Ticket? {
        let isLive = !live.isEmpty && (test.isEmpty || liveStepCount < Self.liveStepCountMax)
        liveStepCount = isLive && !test.isEmpty ? liveStepCount + 1 : 0
        guard let party = isLive ? live.popFirst() : test.popFirst(),
            var own = pieces.removeValue(forKey: party)
        else { return nil }
        own[0].stepCount -= 1
        let ticket = own[0].stepCount > 0 ? nil : own.removeFirst().ticket
        if !own.isEmpty {
            pieces[party] = own
            queue(party)
        }
        return ticket
    }

    private mutating func queue(_ party: WorkParty) {
        if party.isLive { live.append(party) } else { test.append(party) }
    }
}
