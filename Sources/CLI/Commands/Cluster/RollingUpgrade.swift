import Admin
import CommandKit
import ConfigText
import Environment
import Glibc

/// Restarts the nodes of a cluster one at a time.
///
///     settled ─▶ watch ─▶ hold ─▶ install ─▶ settled ─▶ watch ─▶ the next node
///                                    └──────────┴─────────┴─ harm ─▶ revert, last first ─▶ release
struct RollingUpgrade {
    let node: AdminOption
    let limits: UpgradeLimits
    let output: OutputOption
    let cluster: ClusterPage

    /// Entries that are on their way all the time.
    private static let lagMax: UInt64 = 1000
    /// A new leader in another region may cost so much.
    private static let harmlessMilliseconds = 250.0

    /// The asked node comes first: with this release it passes on its peers' pages.
    var order: [ClusterPage.Member] {
        cluster.members.filter { $0.link == .own } + cluster.members.filter { $0.link != .own }
    }

    enum Outcome {
        case upgraded(warning: String?)
        case reverted(reason: String)
    }

    func run(_ install: String, revert command: String) throws -> Outcome {
        if let reason = settle() {
            throw CommandFailure(
                .tryAgain, "the cluster is not healthy: \(reason)",
                remedy: "no node was touched; sunny cluster status has the details")
        }
        output.tellProgress("watching the requests for \(limits.observe)")
        let usual = watch()
        var payments = PaymentWatch(usual: Array(usual.values), points: limits.maxDeclines)
        func watchedHarm() -> String? {
            let present = watch()
            return harm(in: present, against: usual) ?? payments.harm(in: Array(present.values))
        }
        try node.setUpgradeHold(true)
        for (place, member) in order.enumerated() {
            output.tellProgress("upgrading \(member.name)")
            guard let harm = upgrade(member, by: install) ?? watchedHarm() ?? settle()
            else { continue }
            output.tellProgress("rolling back: \(harm)")
            // An interrupted run may have got further.
            try revert(
                (cluster.isUpgrading ? order[(place + 1)...] : []) + order[...place], by: command)
            return .reverted(reason: harm)
        }
        return .upgraded(warning: payments.shortage)
    }

    /// The hold stays if a node does not come back.
    func revert(_ members: some BidirectionalCollection<ClusterPage.Member>, by command: String)
        throws
    {
        // A node that is down goes first, or two would be.
        let down = ((try? node.page())?.members ?? []).filter { $0.link == .down }.map(\.name)
        for member in members.reversed().sorted(by: {
            down.contains($0.name) && !down.contains($1.name)
        }) {
            output.tellProgress("reverting \(member.name)")
            guard let reason = restart(member, by: command) else { continue }
            throw CommandFailure(
                .unavailable, "\(member.name) could not be rolled back: \(reason)",
                remedy: "repair the node, and continue with --abort; the version stays held")
        }
        try node.setUpgradeHold(false)
    }

    private func upgrade(_ member: ClusterPage.Member, by command: String) -> String? {
        if let reason = restart(member, by: command) { return reason }
        let build = node.vitals(of: cluster)[member.name]?.sum(
            "sunny_build_info", "\"\(VersionReport().commit)\"")
        return build == 1 ? nil : "\(member.name) does not run the release of this command"
    }

    /// The reason why the node has not come back; nil once it has caught up.
    private func restart(_ member: ClusterPage.Member, by command: String) -> String? {
        func start() -> Double {
            node.vitals(of: cluster)[member.name]?.sum("process_start_time_seconds") ?? 0
        }
        let before = start()
        setenv("SUNNY_NODE", member.name, 1)
        setenv("SUNNY_HOST", SocketAddress(member.address)?.host ?? "", 1)
        let code = ChildProcess.shell(command) ?? 127
        guard code == 0 else { return "the command for \(member.name) ended with \(code)" }
        return settle { before > 0 && start() == before ? "\(member.name) has not restarted" : nil }
    }

    /// Waits until all is well three times in a row; the last obstacle after the timeout.
    private func settle(_ more: () -> String? = { nil }) -> String? {
        let end = ContinuousClock.now + limits.timeout.duration
        var (wellCount, told) = (0, "")
        while wellCount < 3 {
            usleep(200_000)
            wellCount += 1
            guard let reason = obstacle() ?? more() else { continue }
            guard ContinuousClock.now < end else { return reason }
            if reason != told { Console.progress(reason) }
            (wellCount, told) = (0, reason)
        }
        return nil
    }

    private func obstacle() -> String? {
        guard let own = try? node.page() else { return "\(cluster.node) does not answer" }
        let peers = own.members.filter { $0.link == .up }.compactMap {
            node.page("cluster", of: $0.name).flatMap { JSON.decode(ClusterPage.self, $0) }
        }
        for page in [own] + peers {
            if let down = page.members.first(where: { $0.link == .down }) {
                return "\(page.node) does not reach \(down.name)"
            }
            if !page.isReady { return "\(page.node): \(page.reasons?.first ?? "not ready")" }
            if let late = page.shards.flatMap({ $0.lags ?? [:] }).first(where: {
                $0.value > Self.lagMax
            }) {
                return "\(late.key) is behind"
            }
        }
        return nil
    }

    /// The requests of one period, by node.
    private func watch() -> [String: Vitals] {
        let before = node.vitals(of: cluster)
        sleep(UInt32(limits.observe.seconds))
        return node.vitals(of: cluster).reduce(into: [:]) {
            $0[$1.key] = $1.value.since(before[$1.key] ?? Vitals())
        }
    }

    /// Leaderships move, so each node is compared with the worst one before.
    private func harm(in present: [String: Vitals], against usual: [String: Vitals]) -> String? {
        func percent(_ vitals: Vitals) -> Double {
            100 * Double(vitals.errorCount) / Double(max(1, vitals.requestCount))
        }
        let (errors, p99) = (
            usual.values.map(percent).max() ?? 0, usual.values.map(\.p99Milliseconds).max() ?? 0
        )
        for (name, vitals) in present.sorted(by: { $0.key < $1.key }) {
            if percent(vitals) > errors + Double(limits.maxErrors) {
                return "\(vitals.errorCount) of \(vitals.requestCount) requests failed at \(name)"
            }
            if p99 > 0,
                vitals.p99Milliseconds
                    > max(Self.harmlessMilliseconds, p99 * Double(limits.maxSlowdown))
            {
                return
                    "the p99 at \(name) rose from \(Int(p99)) to \(Int(vitals.p99Milliseconds)) ms"
            }
        }
        return nil
    }
}
