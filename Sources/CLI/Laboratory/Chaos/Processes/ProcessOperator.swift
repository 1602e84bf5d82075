import Admin
import Chaos
import CommandKit
import Environment
import Glibc
import Primitives
import Simulator
import Topology

/// Gives a scenario's orders to real processes, by the commands that an operator types.
struct ProcessOperator: Sendable {
    let cluster: ProcessCluster
    /// The shop's.
    let slot: Slot

    /// A command fails at once at a node that is down, and a scenario's overtime is two minutes.
    private static let tryCountMax = 240

    /// Blocks until the order is done; false if it never is.
    func perform(_ fault: ChaosFault) -> Bool {
        switch fault {
        case .split: return split()
        case .backup: return persist(["backup", "create", "--full"])
        case .keyRotation: return persist(["vault", "rotate"])
        default:
            return persist(["clock", "advance", "1d", "--timeout", "0s"])
                && persist(["clock", "advance", "0s"])
        }
    }

    private func split() -> Bool {
        var found: ClusterPage.Shard?
        _ = persist { admin in
            found = (ProcessMonitor.page("cluster", at: admin) as ClusterPage?)?.shard(
                serving: slot)
            return found != nil
        }
        guard let found, let cut = found.slotRange?.cut(below: slot) else { return false }
        return persist {
            run(["cluster", "split", "\(found.shard)", "--at", "\(cut.rawValue)"], at: $0)
        }
    }

    func newestBackup() -> String? {
        var page: BackupPage?
        _ = persist { admin in
            page = ProcessMonitor.page("backups", at: admin)
            return page?.backups.isEmpty == false
        }
        return page?.backups.max { $0.at < $1.at }?.id
    }

    /// Sends the orders that a restore holds, as no shop of a scenario has canceled one.
    func resendHeldOrders() -> Bool {
        persist { admin in
            guard let text = output(of: ["settlement", "breaks", "--output", "json"], at: admin),
                let breaks = JSON.decode([SettlementPage.Break].self, Array(text.utf8))
            else { return false }
            let held = breaks.map(\.id).filter { $0.utf8.contains(":restored".utf8) }
            for id in held {
                _ = run(["settlement", "resend", id, "--note", "it is not canceled"], at: admin)
            }
            // The next list shows whether all have ended.
            return held.isEmpty
        }
    }

    func persist(_ words: [String]) -> Bool { persist { run(words, at: $0) } }

    /// Tries one node after the other.
    private func persist(_ attempt: (SocketAddress) -> Bool) -> Bool {
        let admins = cluster.adminAddresses
        for number in 0..<Self.tryCountMax {
            if attempt(admins[number % admins.count]) { return true }
            usleep(500_000)
        }
        return false
    }

    private func run(_ words: [String], at admin: SocketAddress) -> Bool {
        output(of: words, at: admin) != nil
    }

    /// Nil if the command fails.
    private func output(of words: [String], at admin: SocketAddress) -> String? {
        let options = ["--admin", "\(admin)", "--operator", cluster.folder.operatorFolder]
        let done = ChildProcess.run(Program.sunny, words + options)
        return done?.code == 0 ? done?.output : nil
    }
}

extension ClusterPage {
    /// The page of an older release names no slots.
    func shard(serving slot: Slot) -> Shard? {
        shards.first { $0.slotRange?.contains(slot) == true }
            ?? shards.first { $0.shard == slot.shard(of: shards.count) }
    }
}

extension ClusterPage.Shard {
    fileprivate var slotRange: SlotRange? {
        let ends = (slots ?? "").split(separator: "-").compactMap { Int($0).flatMap { Slot($0) } }
        return ends.count == 2 ? SlotRange(first: ends[0], last: ends[1]) : nil
    }
}
