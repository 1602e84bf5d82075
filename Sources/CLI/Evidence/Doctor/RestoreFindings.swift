import Admin
import CommandKit

/// The open tasks of a restore. An open cluster takes payments despite them, so they are warnings.
struct RestoreFindings {
    private let isClosed: Bool
    /// Nil if the list cannot be read: it may need an operator's certificate.
    private let tasks: [RestoreTask]?

    /// More would hide the other checks.
    private static let shownCountMax = 20
    private static let command = "sunny restore status"

    /// Nil unless the cluster is known to be restored.
    init?(_ admin: AdminOption) {
        guard let page: RestorePage = try? admin.page("restore"), page.restoredTo != nil else {
            return nil
        }
        isClosed = !page.closedShards.isEmpty
        tasks = (try? admin.page("restore-tasks") as RestoreTasksPage)?.tasks
    }

    var findings: [Finding] {
        let verdict = isClosed ? Finding.Level.failed : .warning
        guard let tasks else {
            let text = "the open tasks of the restore cannot be read"
            return [
                Finding(verdict: verdict, text: text, remedy: "as an operator: \(Self.command)")
            ]
        }
        guard !tasks.isEmpty else { return [.ok("nothing is open after the restore")] }
        let rest = tasks.count - Self.shownCountMax
        return tasks.prefix(Self.shownCountMax).map {
            Finding(verdict: verdict, text: "\($0.title): \($0.what)", remedy: $0.remedy)
        } + (rest > 0 ? [.warning(Plural.text(rest, "further open task"), Self.command)] : [])
    }
}
