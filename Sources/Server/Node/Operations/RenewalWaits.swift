import Cluster
import Environment
import Gateway
import Invoicing
package import Payments
import Primitives
package import Records

/// Operators' requests about the renewals that wait for their merchants after a restore.
package actor RenewalWaits: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// One for each merchant and mode; nil when a shard does not answer.
    package func all() async -> [RenewalWait]? { await standing()?.waits }

    /// The same, the held invoices, and whether any shard still matches adopted charges.
    package func standing() async -> (
        waits: [RenewalWait], held: [InvoiceID], isMatchingSales: Bool
    )? {
        guard let answers = await ask(of: nil, lifts: false) else { return nil }
        var seen: Set<MerchantMode> = []
        let waits = answers.flatMap(\.waits).sorted { $0.until > $1.until }
        return (
            waits.filter { seen.insert($0.owner).inserted }, answers.flatMap(\.heldInvoices),
            answers.contains(where: \.isMatchingSales)
        )
    }

    /// Ends the waits of one merchant, or of all. False when a shard does not answer.
    package func lift(of merchant: MerchantID?) async -> Bool {
        await ask(of: merchant, lifts: true) != nil
    }

    private func ask(of merchant: MerchantID?, lifts: Bool) async -> [RenewalWaitAsk.Answer]? {
        guard cluster.version.supports(.restoreNotices) else { return [] }
        return await router.renewalWaits(of: merchant, lifts: lifts)
    }
}

extension GatewayRouter {
    fileprivate func renewalWaits(of merchant: MerchantID?, lifts: Bool) async -> [RenewalWaitAsk
        .Answer]?
    {
        var (answers, done) = ([RenewalWaitAsk.Answer](), Set<GroupID>())
        // A split may add a shard meanwhile.
        while let shard = shards.routed.first(where: { !done.contains($0.group) }) {
            var last: String?
            repeat {
                let ask = RenewalWaitAsk(of: merchant, lifts: lifts, after: last)
                let end = loop.now + Self.askPatience
                let answer = await within(end, else: nil) { await shard.ask(ask, deadline: end) }
                guard let answer else { return nil }
                answers.append(answer)
                last = answer.next
            } while last != nil
            done.insert(shard.group)
        }
        return answers
    }
}
