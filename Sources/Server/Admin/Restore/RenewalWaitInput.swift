package import Node
import Payments
import Records

/// Lifts the wait of renewals for a merchant's confirmation after a restore.
package struct RenewalWaitInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case resume = "resume-renewals" }
    package static let route = ChangeRoute(
        "restore", rule: .business, audit: AuditPolicy(.compliance))

    /// A merchant's id, or `all`.
    let merchant: String
    let note: String

    package init(merchant: String, note: String) { (self.merchant, self.note) = (merchant, note) }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard !note.isEmpty, note.isShortLine else {
            throw .invalid("a note must be one line of up to 100 characters")
        }
        var named: MerchantID?
        if merchant != "all" { named = try MerchantID(parameter: merchant) }
        let waits = RenewalWaits(call.node)
        guard let before = await waits.all(), await waits.lift(of: named) else {
            throw AdminError(503, "the leader of a shard did not answer")
        }
        let count = Set(before.map(\.owner.merchant)).count { named == nil || $0 == named }
        return ChangeAnswer(
            count == 0
                ? "no such renewals wait for a confirmation"
                : "the renewals of \(count) merchant\(count == 1 ? "" : "s") no longer wait for a "
                    + "confirmation; invoices that the original may have charged still wait")
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? { PlanPage() }
}
