package import Archive
import Clearing
import ConfigText
import Gateway
import Links
package import Node
import Primitives
import Records
import Recovery
import Settings

/// `/admin/backups`: the backups that the cluster has recorded, and the last one that this node
/// began.
package struct BackupPage: Codable, Sendable {
    package struct Backup: Codable, Sendable {
        package let id: String
        package let at: String
        package let expires: String
        /// The oldest and the newest version of the data key that it needs.
        package let keys: [Int]

        package init(_ record: BackupRecord) {
            id = record.id
            at = CivilText.text(record.stamp)
            expires = CivilText.text(record.expires)
            keys = [record.oldestKey, record.newestKey]
        }
    }

    package struct Run: Codable, Sendable {
        package let id: String
        /// Of new base copies; 0 for an incremental backup.
        package let copiedBytes: Int
        /// Nil until it is done.
        package var at: String?
        package var failure: String?
        /// Whether a change of leader has caused the failure; left out before version 26.
        package var isInterrupted: Bool?
    }

    package let backups: [Backup]
    package private(set) var run: Run?

    package init(_ node: Node) async {
        let last = await node.backups.backupRun
        backups = await node.backups.recordedBackups().map(Backup.init)
        guard let last else { return }
        run = Run(id: last.id, copiedBytes: last.byteCounts.values.reduce(0, +))
        if case .done(let stamp) = last.state { run?.at = CivilText.text(stamp) }
        if case .failed(let reason) = last.state {
            run?.failure = reason
            run?.isInterrupted = last.isInterrupted
        }
    }
}

/// Begins a backup, and answers with its id. `keep` is in milliseconds.
package struct BackupInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case create }
    package static let route = ChangeRoute("backups", rule: .open, audit: AuditPolicy(.staff))

    let full: Bool
    let keep: Int64?

    package init(full: Bool, keep: Int64?) {
        (self.full, self.keep) = (full, keep)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard keep ?? 1 > 0 else {
            throw .invalid("keep must be a positive number of milliseconds")
        }
        guard let id = await call.node.backups.beginBackup(keep: keep, isFull: full) else {
            throw AdminError(409, "another backup is being made")
        }
        return ChangeAnswer(id)
    }
}

/// `/admin/restore`: where a restored cluster is on its way back to work.
package struct RestorePage: Codable, Sendable {
    /// The answer to a step of an adoption.
    package struct Step: Codable, Sendable {
        package var isWorking = false
        package var count = 0
        package var conflicts: [String] = []
        /// Later settings that the cluster lacks; nil for other steps, and before version 8.
        package var dropped: [String]?
        /// Nil for other steps than the summary.
        package var replay: Replay?
    }

    package struct Replay: Codable, Sendable {
        package let payments: Int
        package let payouts: Int
        /// In milliseconds since 1970.
        package let through: Int64
        package let held: [String]
    }

    /// In milliseconds since 1970; nil for a cluster that was never restored.
    package private(set) var restoredTo: Int64?
    package private(set) var closedShards: [Int] = []
    /// Left out by older releases.
    package let foundingShards: Int?
    /// Those that need a journal.
    package let links: [String]
    package let banks: [String]
    /// The links whose acquirers assign terminals; left out by older releases.
    package let linksWithTerminals: [String]?
    /// The longest silence of a link that is signed on.
    package let echoMilliseconds: Int64
    /// Left out before version 21 of the cluster, which opens only with all journals.
    package private(set) var doubts: [DoubtEntry]?
    /// Left out by older releases.
    package private(set) var original: OriginalPage?

    /// Nil while a shard does not answer.
    package init?(_ node: Node, _ configuration: NodeConfiguration) async {
        let withBooks = MoneyOperations(node).linksWithBooks.map(\.name)
        links = configuration.links.map(\.name).filter { !withBooks.contains($0) }
        linksWithTerminals = configuration.gateway.identities.keys.sorted()
        banks = MoneyOperations(node).sources.filter { $0.isBank && $0.profile == nil }.map(\.name)
        echoMilliseconds = configuration.links.map(\.echoInterval.wholeMilliseconds).max() ?? 0
        foundingShards = configuration.shardCount
        var origins: [Restoration] = []
        for shard in await node.routedShards {
            guard case .restoration(let found) = await node.backups.ask(.restoration, of: shard)
            else {
                return nil
            }
            // A restore fills all shards, and their children inherit that.
            guard let found else { break }
            origins.append(found)
            restoredTo = min(restoredTo ?? .max, found.stamp.milliseconds)
            if found.openedAt == nil { closedShards.append(shard) }
        }
        if !origins.isEmpty { original = await OriginalPage(node, configuration, origins: origins) }
        guard await MoneyOperations(node).keepsDoubts else { return }
        doubts = restoredTo == nil ? [] : await DoubtEntry.all(of: node)
        if doubts == nil { return nil }
    }
}

/// A step of `sunny reconcile --adopt`. The body is a `BackupAsk` in hexadecimal, and the action
/// names it for readers of the audit log.
package struct AdoptionInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case check, terminals, payments, payouts, open
        case takeOver = "take-over"
        case shutOut = "shut-out"
        case withdraw
        /// A check that carries the operator's word.
        case originalIsOff = "original-is-off"
    }
    package static let route = ChangeRoute(
        "restore", rule: .named, audit: AuditPolicy(.staff), longDigits: ["digest": .digest])
    /// A step returns before its caller's timeout.
    private static let pollCountMax = 100

    let shard: Int
    let digest: String

    package init(shard: Int, digest: String) {
        (self.shard, self.digest) = (shard, digest)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (node, body) = (call.node, call.body)
        guard digest == AdminCall.digest(of: body),
            let bytes = Hexadecimal.bytes(String(decoding: body, as: UTF8.self)),
            let ask = try? BackupAsk(encoded: bytes), ask.isOfAdoption,
            (0..<(await node.shardCount)).contains(shard)
        else { throw .invalid("this is not a step of sunny reconcile --adopt") }
        var step = RestorePage.Step(isWorking: true)
        for _ in 0..<Self.pollCountMax where step.isWorking {
            switch await node.backups.ask(ask, of: shard) {
            case .done(let count, let conflicts):
                step = RestorePage.Step(count: Int(clamping: count), conflicts: conflicts)
            case .tookOver(let count, let conflicts, let dropped):
                step = RestorePage.Step(
                    count: Int(clamping: count), conflicts: conflicts, dropped: dropped)
            case .replayed(let payments, let payouts, let stamp, let held):
                step = RestorePage.Step(
                    replay: RestorePage.Replay(
                        payments: payments, payouts: payouts, through: stamp.milliseconds,
                        held: held))
            case .failed(let reason), .interrupted(let reason): throw AdminError(409, reason)
            case .working, .stamp, .restoration, .claims, .accounts:
                await node.pause(for: .milliseconds(50))
            }
        }
        return ChangeAnswer(json: step)
    }
}
