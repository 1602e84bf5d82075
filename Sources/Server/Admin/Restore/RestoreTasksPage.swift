import Clearing
import Gateway
import Node
import Payments
import Primitives
import Records
import Treasury

/// `/admin/restore-tasks`: the one list of `sunny restore status`, `sunny doctor` and the
/// operators' console. It is computed from the shards' state, so no task needs to be ticked off.
package struct RestoreTasksPage: Codable, Sendable {
    package private(set) var isRestored = false
    package private(set) var tasks: [RestoreTask] = []
    /// `lostHolds` until payouts have resumed. It is no task, as Sunny cannot tell when it is done.
    package private(set) var warning: String?

    package static let lostHolds =
        "a hold of payouts or another control from the original's last moments may be lost: "
        + "the cluster has only those that were archived"
    /// A closed cluster takes no hold, but a pause.
    package static let pauseRemedy =
        "payouts may resume at the opening. To keep a merchant's back until you can hold them "
        + "again, first run sunny work pause --merchant ID"

    /// Nil while a shard does not answer, as a shorter list would look like progress.
    init?(_ node: Node, _ configuration: NodeConfiguration) async {
        guard let restore = await RestorePage(node, configuration) else { return nil }
        isRestored = restore.restoredTo != nil
        guard isRestored else { return }
        guard restore.closedShards.isEmpty else {
            (tasks, warning) = ([.closed], "\(Self.lostHolds); \(Self.pauseRemedy)")
            return
        }
        // The breaks come last, as windows and the matching end by opening them.
        guard let (waits, held, isMatching) = await RenewalWaits(node).standing(),
            let answers = try? await MoneyOperations(node).ask(.breaks(areOpen: true))
        else { return nil }
        var found = (restore.doubts ?? []).compactMap { RestoreTask($0) }
        if !found.isEmpty {
            warning = "\(Self.lostHolds). Set it again now: payouts resume when the windows close"
        }
        found += waits.map { RestoreTask($0) } + held.map { RestoreTask(held: $0) }
        var isCut = false
        for case .breaks(let breaks) in answers {
            found += breaks.compactMap { RestoreTask($0) }
            isCut = isCut || breaks.count >= ClearingBreak.listedCountMax
        }
        // Its ten minutes begin once these have ended.
        if isMatching, !found.contains(where: { $0.kind == .window || $0.kind == .lostSale }) {
            found.append(.matching)
        }
        if isCut { found.append(.unlisted) }
        tasks = RestoreTask.Kind.allCases.flatMap { kind in
            found.filter { $0.kind == kind }.sorted { $0.id < $1.id }
        }
        if !tasks.isEmpty { nameMerchants(await MerchantAccounts(node).accounts() ?? []) }
    }

    /// An object has its merchant's slot, which few merchants share.
    private mutating func nameMerchants(_ accounts: [Account]) {
        let bySlot = Dictionary(grouping: accounts) { $0.id.stem.slot }
        for place in tasks.indices {
            let subject = String(tasks[place].id.prefix { $0 != ":" })
            let named = MerchantID(subject)
            let stems = [
                named?.stem, PaymentID(subject)?.stem, PayoutID(subject)?.stem,
                InvoiceID(subject)?.stem,
            ]
            guard let stem = stems.compactMap({ $0 }).first,
                let fitting = bySlot[stem.slot]?.filter({ named == nil || $0.id == named }),
                fitting.count == 1
            else { continue }
            tasks[place].merchant = "\(fitting[0].id)"
            tasks[place].merchantName = fitting[0].settings.name
        }
    }
}
