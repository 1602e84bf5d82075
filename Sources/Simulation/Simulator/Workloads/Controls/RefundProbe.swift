import Cluster
import Gateway
import Node
import Payments
import Primitives
import Records
import StateStore
import Topology

/// Refunds a sale under a hold that limits refunds, and holds the answer against the ledger.
/// `BalanceScenario` has the refunds that race each other.
struct RefundProbe {
    let merchant: MerchantID
    let client: ShopClient
    let officer: RiskOfficer
    let run: SimulationRun

    // Proof: a world and all its loops run on one thread.
    private final class Box: @unchecked Sendable {
        var balance: Int64?
    }

    /// Judges only if the hold has lasted, and nothing else has moved the balance.
    func violation(refunding id: PaymentID, of amount: Money) throws -> String? {
        try run.desk.wait("the shop's requests") { client.openCount == 0 }
        let (hold, restoreCount) = (officer.known[.hold], run.operations.restoreCount)
        let before = try balance(in: amount.currency)
        var answer = JSONText.null
        client.send("POST", "/v1/refunds", "payment_intent=\(id)") { answer = $0 }
        try run.desk.wait("a limited refund") { client.openCount == 0 }
        let (after, refunded) = (try balance(in: amount.currency), answer["amount"]?.integer ?? 0)
        try officer.look()
        guard officer.known[.hold] == hold, run.operations.restoreCount == restoreCount,
            after == before - refunded
        else { return nil }
        if refunded > 0 {
            run.count("limited_refund_made")
            return after < 0 ? "P6 \(id) was refunded beyond a held balance of \(before)" : nil
        }
        guard answer["error"]?["code"]?.text == "balance_insufficient" else { return nil }
        run.count("limited_refund_refused")
        return before < amount.minorUnits
            ? nil : "P7 the refund of \(id) was refused within a balance of \(before)"
    }

    /// With reserved money and unanswered refunds, which the API's balance lacks.
    private func balance(in currency: Currency) throws -> Int64 {
        let (box, world, slot) = (Box(), run.world, merchant.stem.slot)
        let owner = MerchantMode(merchant: merchant, isLive: false)
        try run.desk.wait("reading a balance") {
            let group = run.gateway.slots.group(of: slot)
            for node in run.gateway.nodes where node.servingTerm(of: group) != nil {
                node.begin { node in
                    let shard = node.router.shards.shard(of: slot)
                    guard shard.host.servingTerm != nil, await shard.host.readBarrier(),
                        case let key = AggregateKey.books(owner, currency, in: shard.replica.group),
                        case let row = await shard.replica.fetch(key),
                        node.router.shards.shard(of: slot).host === shard.host
                    else { return }
                    box.balance = LedgerBalances(row).merchantBalance
                }
            }
            return try world.run(limit: world.elapsed + .milliseconds(500)) { box.balance != nil }
        }
        return box.balance ?? 0
    }
}
