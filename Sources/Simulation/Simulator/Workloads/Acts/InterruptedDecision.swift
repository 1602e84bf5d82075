import Clearing
import Cluster
import Environment
import Node
import Payments
import Primitives
import Treasury

/// An operator charges a break to a shop, and the leader loses power between the entry of that
/// decision and the entry of its adjustment. The cluster has one shard, and is at rest.
struct InterruptedDecision {
    let gateway: GatewayWorld
    let shop: ShopClient
    let merchant: MerchantID
    let found: ClearingBreak
    private var world: World { gateway.world }
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }

    /// Adds its case if the kill has come between the two entries, and returns the violations.
    func play(cases: inout [String]) throws -> [String] {
        let (id, group, action) = (found.id, gateway.askedGroup, BreakAction.charge(merchant))
        guard let leader = gateway.nodes.first(where: { $0.servingTerm(of: group) != nil }) else {
            return []
        }
        func applied() -> LogIndex? {
            leader.peek { $0.onLoop { ($0.groups[group] as? ShardHost)?.onLoop { $0.applied } } }
        }
        let before = applied()
        leader.begin { _ = try await MoneyOperations($0).end(id, action, note: "first") }
        // The adjustment is proposed only after the decision is applied, in a later step.
        _ = try world.run(limit: world.elapsed + .seconds(5)) { applied() != before }
        leader.crash(.powerLoss)
        leader.restart()
        // The applied entry may have been one of the chores.
        if try booking() != nil {
            cases.append("decision_outlived_its_leader")
            try desk.wait("the decision's adjustment") { try booking()?.isDue == false }
        }
        _ = try desk.operate {
            [.break(try await MoneyOperations($0).end(id, action, note: "again"))]
        }
        // Disputes have that type too, but with a source.
        let entered = try shop.list("/v1/balance_transactions", "type=adjustment")
            .filter { $0["source"]?.text == nil }.map { $0["net"]?.integer }
        guard entered != [found.difference?.minorUnits] else { return [] }
        return ["P6 the decision on \(found.summary) was entered as \(entered)"]
    }

    private func booking() throws -> BreakBooking? {
        for case .breaks(let all) in try desk.operate({
            try await MoneyOperations($0).ask(.breaks(areOpen: false))
        }) {
            return all.first { $0.id == found.id }?.booking
        }
        return nil
    }
}
