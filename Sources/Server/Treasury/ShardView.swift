import Clearing
import Cluster
import Environment
import Gateway
package import Primitives
import Topology

/// The shards under one state of the slot map. Each ask about money says which slots the asker
/// takes the shard to serve, and a shard with others rejects it. So all answers under one view
/// cover every slot exactly once.
struct ShardView: Sendable {
    let map: SlotMap
    /// By number.
    let shards: [MerchantShard]

    /// Far more splits than a node's map may lag by; higher numbers are of foreign references.
    private static let lagMax = 256
    /// Time for an election and a read.
    private static let patience = Duration.seconds(3)

    /// The numbers of the shards that serve slots, ascending.
    var places: [Int] { map.groups.map { Int($0.rawValue) }.sorted() }

    /// The lines of one entry. Callers within a region would notice a full batch, and commits
    /// between regions need one.
    var batchSize: Int {
        guard let node = shards.first?.node, node.budget.hasCallers,
            node.members.all.allSatisfy({ $0.region == node.members.all[0].region })
        else { return ClearingBatch.entryCountMax }
        return ClearingAsk.stepLineCount
    }

    func has(_ place: Int) -> Bool {
        shards.indices.contains(place) && map.range(of: shards[place].group) != nil
    }

    /// Nil while the reading of a source's files or books is set aside.
    func beginReading(_ source: String) -> WorkGuard.Mark? {
        shards.first?.directory.work.beginUnlessHeld(.reading(source))
    }

    func place(of slot: Slot) -> Int { Int(map.group(of: slot).rawValue) }

    /// Nil without an answer, and at once where the view is outdated.
    func ask(_ ask: ClearingAsk, of place: Int, deadline: MonotonicInstant) async -> ClearingAnswer?
    {
        guard has(place), let slots = map.range(of: shards[place].group) else { return nil }
        let founding = Holding(founding: shards[place].group, of: map.foundingCount)
        let answer = await shards[place].ask(
            slots == founding?.slots ? ask : .within(slots, ask), deadline: deadline)
        return answer == .otherSlots ? nil : answer
    }

    /// Nil without an answer, also where the view is outdated.
    func ask(_ ask: EarlyAsk, about source: String, of place: Int) async -> BreakAnswer? {
        guard has(place), let slots = map.range(of: shards[place].group) else { return nil }
        return await shards[place].ask(
            EarlyRequest(source: source, slots: slots, ask: ask),
            deadline: shards[place].loop.now + Self.patience)
    }

    /// False where a reference may name a child that this view lacks: its parent would know.
    func isSureOfLacking(_ place: Int) async -> Bool {
        guard place < map.count + Self.lagMax, shards[0].host.clusterVersion.supports(.splits)
        else { return true }
        for place in places {
            let deadline = shards[0].loop.now + Self.patience
            guard await ask(.cursor(source: ""), of: place, deadline: deadline) != nil else {
                return false
            }
        }
        return true
    }
}

extension ShardDirectory {
    var view: ShardView { ShardView(map: slots, shards: Array(self)) }
}

extension GatewayRouter {
    /// Waits until the map has the children of all fences so far.
    package func awaitHandovers(until deadline: MonotonicInstant) async {
        for place in splits.map({ Int($0.parent.rawValue) }) {
            while loop.now < deadline,
                await shards.view.ask(.standing, of: place, deadline: deadline) == nil
            { await loop.sleep(for: MerchantShard.pause) }
        }
    }

    /// The answers of all shards' leaders, in order; nil when one gives none.
    package func askAll(_ ask: ClearingAsk) async -> [ClearingAnswer]? {
        var answers: [GroupID: (range: SlotRange?, answer: ClearingAnswer)] = [:]
        var deadline = loop.now + Self.askPatience
        while true {
            let (view, map, routed) = (shards.view, shards.slots, routedGroups)
            // The answer of a shard that has split since includes its child's part.
            let open = routed.filter { answers[$0]?.range != map.range(of: $0) }
            if open.isEmpty { return routed.compactMap { answers[$0]?.answer } }
            for group in open {
                let end = deadline
                let answer = await within(end, else: nil) {
                    await view.ask(ask, of: Int(group.rawValue), deadline: end)
                }
                guard let answer else {
                    guard loop.now < deadline else { return nil }
                    await loop.sleep(for: MerchantShard.pause)
                    break
                }
                answers[group] = (map.range(of: group), answer)
                deadline = loop.now + Self.askPatience
            }
        }
    }
}
