import Node
import Payments
import Primitives
import Records

/// Sets and lifts one merchant's controls, and holds the bank's folder against its holds.
///
/// A try that has timed out may act later, and a restore may lose a change. So a control counts as
/// in force only between two answers that show it with the same beginning.
// Proof: a world and all its loops run on one thread.
final class RiskOfficer: @unchecked Sendable {
    private unowned let run: SimulationRun
    private let merchant: MerchantID
    /// By the last answer.
    private(set) var known = MerchantControls()
    private var confirmedAt: [ControlKind: Duration] = [:]
    /// The controls of which a lift may have taken several tries.
    private var strayLifts: Set<ControlKind> = []
    /// The orders in the bank's folder that were judged, or precede the hold.
    private var orderCount = 0
    private(set) var violations: [String] = []

    init(of merchant: MerchantID, _ run: SimulationRun) {
        (self.merchant, self.run) = (merchant, run)
    }

    func look() throws {
        try take { try await MerchantAccounts($0).account(self.merchant).get() }
    }

    func toggle(_ terms: ControlTerms) throws {
        guard known[terms.kind] == nil else { return try lift(terms.kind) }
        try take { await self.change(.set(terms, reason: "a review"), at: $0) }
        run.count("control_\(terms.kind.rawValue.replacing("-", with: "_"))")
    }

    func lift(_ kind: ControlKind) throws {
        try look()
        confirmedAt[kind] = nil
        let begun = run.world.elapsed
        try take { await self.change(.lift(kind), at: $0) }
        if run.world.elapsed - begun >= SimulatedOperator.patience { strayLifts.insert(kind) }
    }

    private func change(_ change: ControlChange, at node: isolated Node) async -> Account? {
        let reply = await MerchantAccounts(node).change(.control(change), of: merchant)
        return if case .done(let account) = reply { account } else { nil }
    }

    private func take(_ request: @escaping @Sendable (isolated Node) async throws -> Account?)
        throws
    {
        let orders = run.folders.orderedPayouts
        let next = try run.desk.ask(request).controls
        if known.holdsPayouts, next[.hold] == known[.hold] {
            for id in orders[orderCount...] where id.stem.slot == merchant.stem.slot {
                guard !known.begun.named.contains(id), known.begun.furtherCount == 0 else {
                    continue
                }
                violations.append("P2 \(id) was ordered after a hold that does not name it")
            }
            orderCount = orders.count
        } else {
            orderCount = run.folders.orderedPayouts.count
            if !next.begun.named.isEmpty { run.count("hold_named_an_order") }
        }
        for kind in ControlKind.allCases where next[kind] != known[kind] {
            run.world.note(
                "the \(kind.rawValue) of \(merchant) is \(next[kind] == nil ? "off" : "on")")
            if let time = confirmedAt[kind], !strayLifts.contains(kind),
                !run.operations.mayHaveLost(answeredAt: time)
            {
                violations.append("P1 the \(kind.rawValue) of \(merchant) has ended by itself")
            }
            confirmedAt[kind] = next[kind] == nil ? nil : run.world.elapsed
        }
        known = next
    }
}
