import Chaos
import Clearing
import CommandKit
import Glibc
import Primitives

/// Destroys the nodes of a scenario, and follows the manual to a copy that is open.
///
///     backup ─▶ customers are cut off ─▶ backup ─▶ kill ─▶ restore the first ─▶ adopt
///            ─▶ the original returns, and ends ─▶ customers return ─▶ a day ─▶ held orders
///
/// The second backup brings every answer that a customer has into the archive, as the verdict
/// excuses no loss. The adoption has to replay all that lies between the two.
struct ProcessRestore {
    let staff: ProcessOperator
    let access: RealFront.Access
    private var cluster: ProcessCluster { staff.cluster }

    /// Payments between the backups, in microseconds.
    private static let gap: UInt32 = 3_000_000
    /// The original has a minute to end.
    private static let lookCountMax = 240

    func perform() -> Bool {
        guard staff.perform(.backup), let first = staff.newestBackup() else { return false }
        usleep(Self.gap)
        access.isCutOff = true
        let isOpen = replace(by: first)
        access.isCutOff = false
        // The day's file closes the window of doubt, for which refunds and captures wait. Shortly
        // before midnight the window reaches into the next day.
        let now = Timestamp(milliseconds: Int64(time(nil)) * 1000)
        let isLate =
            CivilDay(now.advanced(byMilliseconds: Doubt.marginMilliseconds)) > CivilDay(now)
        return isOpen && staff.perform(.dayEnd) && (!isLate || staff.perform(.dayEnd))
            && staff.resendHeldOrders()
    }

    private func replace(by backup: String) -> Bool {
        guard staff.persist(["backup", "create"]), let original = cluster.restore(from: backup),
            staff.persist(["cluster", "version", "--raise"]),
            staff.persist(["reconcile", "--adopt", "--original-is-off"]),
            // The copy is down meanwhile: the original needs its addresses, and is the only sender.
            let copy = cluster.exchange(for: original)
        else { return false }
        let isShutOut = originalEndsWithoutSending()
        guard cluster.exchange(for: copy) != nil else { return false }
        for node in cluster.nodes { cluster.start(node) }
        return isShutOut
    }

    /// Only a leader reads the copy's mark, so the nodes end until the rest can elect none.
    private func originalEndsWithoutSending() -> Bool {
        let nodes = cluster.nodes
        let earlierCounts = nodes.map(haltCount)
        // One node is no majority, and its start lets the copy's last messages arrive.
        cluster.start(nodes[0])
        let before = acquirerCounts()
        for node in nodes.dropFirst() { cluster.start(node) }
        for _ in 0..<Self.lookCountMax {
            let ended = zip(nodes, earlierCounts).filter { node, count in
                !cluster.process(node).isRunning && haltCount(of: node) > count
            }
            if ended.count >= cluster.blockingCount {
                // Another step may keep the acquirer down; the verdict still reads its journal.
                guard let before, let after = acquirerCounts() else { return true }
                return before == after
            }
            usleep(250_000)
        }
        return false
    }

    private func haltCount(of node: ChaosMachine) -> Int {
        let log = Files.read(cluster.folder.log(of: cluster.process(node).id)) ?? []
        return log.ranges(of: "halted: a restored copy has taken over".utf8).count
    }

    /// Any message about money changes them. Nil if the acquirer does not answer.
    private func acquirerCounts() -> [String]? {
        let counts = cluster.tellAcquirer("status").filter {
            $0.hasPrefix("transactions ") || $0.hasPrefix("advices ")
        }
        return counts.isEmpty ? nil : counts
    }
}
