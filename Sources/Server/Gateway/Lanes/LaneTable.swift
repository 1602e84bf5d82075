import Environment
import Payments
import Primitives
import Records

/// The lanes of a shard that are held, with their waiters, for one term. Loop only.
package actor LaneTable: LoopActor {
    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private var queues: [Lane: Mailbox] = [:]

    init(loop: any NodeLoop) { self.loop = loop }

    /// Takes all lanes that `needed` names, in their order, and returns them for `leave`.
    ///
    /// Some lanes follow from rows that may change during the wait, such as a card's customer. So
    /// `needed` is asked again, until all that it names are held.
    ///
    /// - Parameters:
    ///   - held: the last lane that the caller holds already.
    ///   - mayRefuse: whether the result is nil when too many commands wait for a lane.
    nonisolated func take(
        after held: Lane? = nil, mayRefuse: Bool, _ needed: () async -> [Lane]
    ) async -> [Lane]? {
        var (taken, wanted) = ([Lane](), await needed())
        while !wanted.isEmpty, !Set(wanted).isSubset(of: taken) {
            let all = Self.ordered(wanted)
            leave(taken)
            if let held { precondition(held < all[0], "the lane \(all[0]) comes before \(held)") }
            for (place, lane) in all.enumerated() where await !enter(lane, mayRefuse: mayRefuse) {
                leave(all[..<place])
                return nil
            }
            (taken, wanted) = (all, await needed())
        }
        return taken
    }

    /// Runs work that must not be lost in the lanes that `needed` names.
    package nonisolated func holding<Value>(
        _ needed: () async -> [Lane], _ work: () async -> Value
    ) async -> Value {
        let taken = await take(mayRefuse: false, needed) ?? []
        defer { leave(taken) }
        return await work()
    }

    /// Takes one lane. False when it may refuse, and too many commands wait.
    @discardableResult
    package func enter(_ lane: Lane, mayRefuse: Bool = false) async -> Bool {
        switch queues[lane, default: Mailbox()].tryEnter() {
        case .entered: return true
        case .full where mayRefuse: return false
        case .mustWait, .full:
            await loop.suspend { queues[lane, default: Mailbox()].wait($0) }
            return true
        }
    }

    package nonisolated func enterIfFree(_ lane: Lane) -> Bool {
        onLoop { $0.queues[lane, default: Mailbox()].tryEnter() == .entered }
    }

    package nonisolated func isFree(_ lane: Lane) -> Bool { onLoop { $0.queues[lane] == nil } }

    package nonisolated func leave(_ lane: Lane) {
        onLoop { table in
            guard let place = table.queues.index(forKey: lane) else {
                preconditionFailure("the lane \(lane) was left, and is not held")
            }
            table.queues.values[place].leave()
            if table.queues.values[place].isIdle { table.queues.remove(at: place) }
        }
    }

    nonisolated func leave(_ lanes: some Sequence<Lane>) { for lane in lanes { leave(lane) } }

    private static func ordered(_ lanes: [Lane]) -> [Lane] {
        var all = Set(lanes)
        if all.count(where: { $0.payment != nil }) > 1 { all.insert(.treasury) }
        return all.sorted()
    }
}

extension ShardGateway {
    /// Stops the node if the facts change a stored record whose lane is not held.
    ///
    /// An ended term is exempt: its successor changes rows without these lanes, so a card may have
    /// another customer than when they were taken. Such a term commits nothing.
    nonisolated func requireLanes(of facts: [ShardEvent], among held: [Lane], or own: Lane? = nil) {
        for case .recordChanged(let record, _) in facts where record.version > 1 {
            let lane = Lane(of: record)
            if lane == own || held.contains(lane) || hasEnded { continue }
            preconditionFailure("a record is changed without the lane \(lane)")
        }
    }
}
