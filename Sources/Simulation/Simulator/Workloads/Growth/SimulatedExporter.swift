import Gateway
import Insight
import Lake
import Node
import Payments
import Primitives

/// Exports at any node into a lake in memory. Its asks overlap, as those of two exporters do, and
/// only the first answer to a position counts.
// Proof: a world and all its loops run on one thread.
final class SimulatedExporter: @unchecked Sendable {
    private let gateway: GatewayWorld
    private var random: SeededRandom
    private var progress = ExportProgress()
    private(set) var rows = ChangeRows()
    private var found: [String] = []
    /// The asks that brought nothing new since `violations` was called; nil before.
    private var complete: Set<ChangeAsk>?
    private var isOver = false

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        random = gateway.world.makeRandom("exporter")
    }

    /// Some pauses outlast a split.
    func start() {
        let pause = Int.random(
            in: 0...(complete == nil && random.chance(1, in: 8) ? 5000 : 500), using: &random)
        gateway.schedule(after: .milliseconds(pause)) { [self] in
            guard !isOver else { return }
            for place in 0..<progress.count { read(place) }
            start()
        }
    }

    func stop() { isOver = true }

    private func read(_ place: Int) {
        let (ask, isLate) = (progress.ask(place), complete != nil)
        gateway.nodes[gateway.pickNode(&random)].begin { node in
            self.take(
                await node.router.changes(ask, within: node.jurisdiction), to: ask, at: place,
                isLate: isLate)
        }
    }

    private func take(_ reply: ChangeReply, to ask: ChangeAsk, at place: Int, isLate: Bool) {
        guard progress.ask(place) == ask else { return }
        if !progress.take(reply, at: place) { found.append("P4 an export has got other slots") }
        do {
            let batch = try reply.result.get()
            try rows.add(batch.rows)
            if isLate, batch.isComplete { complete?.insert(progress.ask(place)) }
        } catch ChangeReply.Gap.unavailable {} catch {
            found.append("P1 the export ends: \(error)")
        }
    }

    /// Catches up with a cluster at rest, and compares each charge, refund and transaction.
    func violations(_ payments: [Payment]) throws -> [String] {
        complete = []
        try SimulatedOperator(gateway: gateway).wait("the export") {
            !found.isEmpty
                || (0..<progress.count).allSatisfy { complete?.contains(progress.ask($0)) == true }
        }
        isOver = true
        var wanted: [String: Int64] = [:]
        for payment in payments {
            for attempt in payment.attempts where attempt.isCharge {
                wanted[PartID(payment: payment.id, number: attempt.number).text(prefix: "ch_")] =
                    attempt.collectible
            }
            for refund in payment.refunds {
                wanted[PartID(payment: payment.id, number: refund.number).text(prefix: "re_")] =
                    refund.amount
            }
            for one in BalanceTransaction.Source.payment(payment).transactions {
                wanted["\(one.id)"] = one.entry.merchantNet
            }
        }
        let present = presentAmounts()
        for (id, amount) in wanted where present[id] != amount {
            found.append(
                "P1 the lake has \(present[id]?.description ?? "nothing") for \(id), not \(amount)")
        }
        return found.sorted()
    }

    /// A row may only be taken back as it is, and only be added where there is none.
    private func presentAmounts() -> [String: Int64] {
        var amounts: [String: Int64] = [:]
        for table in rows.tables {
            let place = table.table.columns.lastIndex {
                ["amount", "amount_captured", "net"].contains($0.name)
            }
            // The tables of billing have none.
            guard let column = place else { continue }
            var present: [String: ArraySlice<LakeValue>] = [:]
            for row in (0..<table.count).map({ table[$0] }) {
                guard case .text(let id) = row[0], case .number(let amount) = row[column] else {
                    continue
                }
                let isAdded = row[2] == .number(1)
                if present[id] != (isAdded ? nil : row[3...]) {
                    found.append("P2 the lake has a stray row of \(id)")
                }
                (present[id], amounts[id]) = isAdded ? (row[3...], amount) : (nil, nil)
            }
        }
        return amounts
    }
}
