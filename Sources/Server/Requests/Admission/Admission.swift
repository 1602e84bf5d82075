package import Payments
package import Primitives

// Decides when a node begins a request, and which ones it sheds.
//
// A turn of the loop finishes the work that is ready, and begins a few requests, but none for a
// shard that is behind with those that it has. So they wait here only for the node's own work: not
// for an acquirer, a far region or an election. A flood counts its shard as behind earlier than
// other merchants do, so that they find room there, and a short way through.
//
//   arrives ─┬─ the turn has room ─────────────────────────────────────────────▶ admitted
//            └─ waits ─┬─ live before test, merchants in turn, urgent first ───▶ admitted
//                      └─ too many have waited for three looks, and stay many ─▶ shed

/// The queue in front of a node's work. A value.
package struct Admission: Sendable {
    /// Names a waiting request; later ones are greater.
    package typealias Ticket = UInt64

    private struct Waiter {
        let ticket: Ticket
        let since: MonotonicInstant
    }

    /// The waiting requests of a merchant in one mode; never empty.
    private struct Flow {
        let owner: MerchantMode
        /// By urgency, each with the oldest first.
        var lanes: [[Waiter]] = Urgency.allCases.map { _ in [] }
        var count = 0
        /// As of the present turn.
        var isHeld = false
        /// As of the present turn: its shard has room, but for others.
        var isYielding = false
        /// The round in which it is served next.
        var round: Int

        var isFlood: Bool { count > Admission.waitingCountMin / 4 }
    }

    private typealias Arrival = (merchant: MerchantID, at: MonotonicInstant)
    private typealias Place = (flow: Int, lane: Int)

    /// Enough to share writes and syncs, and some milliseconds of work.
    package static let countPerTurn = 16
    /// Lists wait for the thread of reads, and every command's key waits behind them.
    package static let listCountMax = 32
    /// So many may always wait, however slow or busy the machine is.
    package static let waitingCountMin = 256
    /// The wait that is accepted, and the time between two looks at the queue. With the request's
    /// own time it stays well within a second.
    package static let lagMax = Duration.milliseconds(250)
    /// A burst has begun to drain by then.
    private static let looksUntilShedding = 3
    /// The oldest request goes first after this, one a turn, so that no kind starves.
    private static let patience = Duration.seconds(1)
    /// Every request goes on after this, in time to end by its deadline.
    private static let waitMax = Duration.seconds(10)

    /// The rounds that a merchant below its share may make up for, ahead of the others: its
    /// requests of a stall.
    private static let creditMax = 32

    /// Within a round, the next to be served first.
    private var flows: [Flow] = []
    /// A round serves one request of each merchant. This is the latest that any has reached.
    private var round = 0
    /// The next rounds of merchants whose waiting requests were all served lately.
    private var nextRounds: [MerchantMode: Int] = [:]
    private var lastTicket: Ticket = 0
    /// The last requests that had to wait and were of no flood: of any mode, and of live mode.
    private var lastModest: (any: Arrival?, live: Arrival?) = (nil, nil)
    private var room = countPerTurn
    private var lastLook = (at: MonotonicInstant(nanoseconds: 0), waitingCount: 0)
    private var admittedSinceLook = 0
    /// Rises with each look at a standing queue, and falls otherwise.
    private var pressure = 0
    /// The requests that the node lately began within `lagMax`.
    private var waitingCountMax = waitingCountMin
    package private(set) var waitingCount = 0
    /// The lists that are being read from this node's store.
    package var listCount = 0

    package init() {}

    /// Counts a request that begins at once; false for one that has to `arrive`.
    ///
    /// - Parameter isHeld: whether the merchant's shard is behind.
    package mutating func beginsAtOnce(
        _ urgency: Urgency, isHeld: Bool, at now: MonotonicInstant
    ) -> Bool {
        look(at: now)
        guard room > 0, waitingCount == 0, urgency != .list || takesLists, !isHeld else {
            return false
        }
        room -= 1
        admittedSinceLook += 1
        return true
    }

    /// Returns nil for a request that begins at once. `shed` follows a ticket.
    package mutating func arrive(
        _ owner: MerchantMode, _ urgency: Urgency, isHeld: Bool, at now: MonotonicInstant
    ) -> Ticket? {
        if beginsAtOnce(urgency, isHeld: isHeld, at: now) { return nil }
        let place = flows.firstIndex { $0.owner == owner } ?? flows.count
        if place == flows.count {
            flows.append(Flow(owner: owner, round: nextRounds.removeValue(forKey: owner) ?? 0))
        }
        lastTicket += 1
        flows[place].lanes[urgency.rawValue].append(Waiter(ticket: lastTicket, since: now))
        flows[place].count += 1
        waitingCount += 1
        if !flows[place].isFlood {
            lastModest.any = (owner.merchant, now)
            if owner.isLive { lastModest.live = lastModest.any }
        }
        return lastTicket
    }

    /// The next request to refuse: of test mode while one waits; of the merchants with at least
    /// their share of the queue; the least urgent; of the longest queue; the newest.
    package mutating func shed() -> Ticket? {
        guard pressure >= Self.looksUntilShedding, waitingCount > waitingCountMax else {
            return nil
        }
        // Refused callers come back: shedding goes on for a second.
        pressure = 2 * Self.looksUntilShedding
        let isLive = flows.allSatisfy { $0.owner.isLive }
        let ofMode = flows.indices.filter { flows[$0].owner.isLive == isLive }
        let share = ofMode.reduce(0) { $0 + flows[$1].count } / ofMode.count
        for lane in Urgency.allCases.indices {
            let heavy = ofMode.filter { flows[$0].count >= share && !flows[$0].lanes[lane].isEmpty }
            if let longest = heavy.max(by: { flows[$0].count < flows[$1].count }) {
                return take((longest, lane), isServed: false)
            }
        }
        return nil
    }

    /// The time until `beginTurn` is due, zero for the loop's next turn; nil while none is needed.
    package var nextTurn: Duration? {
        if room == 0 { return .zero }
        return waitingCount > 0 ? .milliseconds(1) : nil
    }

    /// Returns the requests that begin now.
    ///
    /// - Parameter isHeld: whether the merchant's shard is behind, or is so for a flood.
    package mutating func beginTurn(
        at now: MonotonicInstant, isHeld: (MerchantID, _ forFlood: Bool) -> Bool
    ) -> [Ticket] {
        look(at: now)
        room = Self.countPerTurn
        let hasLiveFlood = flows.contains { $0.owner.isLive && $0.isFlood }
        for flow in flows.indices {
            let owner = flows[flow].owner
            // Test mode must not take the room that a live flood leaves.
            let yields = hasLiveFlood && !owner.isLive || isFloodBesideOthers(flow, at: now)
            flows[flow].isHeld = isHeld(owner.merchant, false)
            flows[flow].isYielding = yields && isHeld(owner.merchant, true)
        }
        var admitted: [Ticket] = []
        while let place = oldest(beyond: Self.waitMax, evenIfHeld: true, now) {
            admitted.append(take(place, isServed: true))
        }
        var starved = oldest(beyond: Self.patience, evenIfHeld: false, now)
        while room > 0, let place = starved.take() ?? next(isLive: true) ?? next(isLive: false) {
            room -= 1
            admitted.append(take(place, isServed: true))
        }
        admittedSinceLook += admitted.count
        return admitted
    }

    private func isFloodBesideOthers(_ flow: Int, at now: MonotonicInstant) -> Bool {
        let owner = flows[flow].owner
        guard flows[flow].isFlood, let other = owner.isLive ? lastModest.live : lastModest.any
        else { return false }
        return other.merchant != owner.merchant && now - other.at < Self.lagMax
    }

    private func mayBegin(_ place: Place) -> Bool {
        !flows[place.flow].isHeld && (place.lane != Urgency.list.rawValue || takesLists)
    }

    private var takesLists: Bool { listCount < Self.listCountMax }

    /// A pause of the process is one look, however long.
    private mutating func look(at now: MonotonicInstant) {
        let elapsed = now - lastLook.at
        guard elapsed >= Self.lagMax else { return }
        let looks = elapsed / Self.lagMax
        waitingCountMax = max(Self.waitingCountMin, Int(Double(admittedSinceLook) / looks))
        let isDraining = lastLook.waitingCount - waitingCount > admittedSinceLook / 8
        if waitingCount > waitingCountMax, !isDraining {
            pressure = min(pressure + 1, 2 * Self.looksUntilShedding)
        } else {
            pressure = max(pressure - Int(looks), 0)
        }
        lastLook = (now, waitingCount)
        admittedSinceLook = 0
        nextRounds = nextRounds.filter { waitingCount > 0 && $0.value > round - Self.creditMax }
    }

    private func round(of flow: Int) -> Int { max(flows[flow].round, round - Self.creditMax) }

    private func next(isLive: Bool) -> Place? {
        var found: Place?
        for flow in flows.indices
        where flows[flow].owner.isLive == isLive && !flows[flow].isYielding {
            guard found.map({ round(of: flow) < round(of: $0.flow) }) ?? true,
                let lane = flows[flow].lanes.lastIndex(where: { !$0.isEmpty }),
                mayBegin((flow, lane))
            else { continue }
            found = (flow, lane)
        }
        return found
    }

    private func oldest(beyond wait: Duration, evenIfHeld: Bool, _ now: MonotonicInstant) -> Place?
    {
        var found: (place: Place, waiter: Waiter)?
        for flow in flows.indices {
            for lane in flows[flow].lanes.indices where evenIfHeld || mayBegin((flow, lane)) {
                guard let first = flows[flow].lanes[lane].first else { continue }
                if first.ticket < found?.waiter.ticket ?? .max { found = ((flow, lane), first) }
            }
        }
        return found.flatMap { now - $0.waiter.since >= wait ? $0.place : nil }
    }

    /// A merchant that is served goes behind the others.
    private mutating func take(_ place: Place, isServed: Bool) -> Ticket {
        if isServed {
            // A flood also pays for its refusals, which take processor time from the others.
            let isFlood = flows[place.flow].isFlood
            flows[place.flow].round = round(of: place.flow) + (isFlood ? 2 : 1)
            round = max(round, flows[place.flow].round)
        }
        var flow = flows.remove(at: place.flow)
        let waiter =
            isServed ? flow.lanes[place.lane].removeFirst() : flow.lanes[place.lane].removeLast()
        flow.count -= 1
        waitingCount -= 1
        if flow.count > 0 {
            flows.insert(flow, at: isServed ? flows.count : place.flow)
        } else {
            nextRounds[flow.owner] = flow.round
        }
        return waiter.ticket
    }
}
