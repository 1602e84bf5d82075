import Chaos
import Glibc

/// Destroys the nodes of a scenario, and follows the manual to a copy that is open.
///
///     backup ─▶ customers are cut off ─▶ backup ─▶ kill ─▶ restore the first ─▶ adopt ─▶ a day
///
/// The second backup brings every answer that a customer has into the archive, as the verdict
/// excuses no loss. The adoption has to replay all that lies between the two.
struct ProcessRestore {
    let staff: ProcessOperator
    let access: RealFront.Access
    private var cluster: ProcessCluster { staff.cluster }

    /// Payments between the backups, in microseconds.
    private static let gap: UInt32 = 3_000_000

    func perform() -> Bool {
        guard staff.perform(.backup), let first = staff.newestBackup() else { return false }
        usleep(Self.gap)
        access.isCutOff = true
        let isOpen =
            staff.persist(["backup", "create"]) && cluster.restore(from: first)
            && staff.persist(["cluster", "version", "--raise"])
            && staff.persist(["reconcile", "--adopt", "--original-is-off"])
        access.isCutOff = false
        // The day's file closes the window of doubt, for which refunds and captures wait.
        return isOpen && staff.perform(.dayEnd)
    }
}
