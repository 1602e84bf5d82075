import Archive
import Cluster
package import Environment
package import Gateway
import Primitives
import StateStore

/// Lets a term's messages wait for the archive: old work for the `StartGate`, and those of a link
/// with `archive_first` for their entries.
///
///     an entry is applied ─▶ its sender waits ─▶ one write for all that wait ─▶ no mark ─▶ send
package actor ArchiveGuard: ArchiveRole {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private struct Sender {
        let index: LogIndex
        let deadline: MonotonicInstant
        let resumption: Resumption<Bool>
    }

    private let shard: ShardGateway
    private let archiver: Archiver
    /// Those of this node's file, and those that the archive may still promise.
    private var links: Set<String>
    private var recordedLinks: Set<String> = []
    /// The key of the declaration in the archive, which has to outlive each key.
    private var declaredUnder: UInt32?
    /// Bounded by the shard's open payments and endpoints.
    private var oldWork: [Resumption<Void>] = []
    /// Oldest first; each leaves within the patience.
    private var senders: [Sender] = []
    private var archivedIndex: LogIndex = 0
    private var isWriting = false

    private static let gatePause = Duration.milliseconds(50)
    /// Leaves a caller the time for another link.
    private static let patience = Duration.seconds(3)

    /// Nil without a destination for backups.
    package init?(_ shard: ShardGateway) {
        guard let archiver = shard.place.archiver else { return nil }
        (self.shard, self.archiver, loop) = (shard, archiver, shard.loop)
        links = archiver.parts.linksArchivedFirst
    }

    package func begin() async {
        recordedLinks = Set(await shard.replica.linksArchivedFirst())
        links.formUnion(recordedLinks)
    }

    // MARK: Old work

    package nonisolated var isRead: Bool { archiver.parts.gate.isOpen }

    package func untilRead() async {
        guard !isRead, !shard.hasEnded else { return }
        await loop.suspend { resumption in
            oldWork.append(resumption)
            if oldWork.count == 1 { loop.spawn { await self.releaseOldWork() } }
        }
    }

    private func releaseOldWork() async {
        while !isRead, !shard.hasEnded { await loop.sleep(for: Self.gatePause) }
        for resumption in exchange(&oldWork, with: []) { resumption.resume() }
    }

    // MARK: Links that archive first

    package func archive(beforeSendingTo link: String) async -> Bool {
        links.contains(link) ? await archiveApplied() : true
    }

    package func archiveApplied() async -> Bool {
        let index = shard.host.onLoop { $0.applied }
        guard index > archivedIndex else { return true }
        let isAway = archiver.onLoop { $0.lag } > Self.patience
        return await loop.suspend { resumption in
            if isAway {
                resumption.resume(returning: false)
            } else {
                let deadline = loop.now + Self.patience
                senders.append(Sender(index: index, deadline: deadline, resumption: resumption))
                loop.schedule(after: Self.patience) { [self] in
                    onLoop { $0.answer(false) { $0.deadline <= deadline } }
                }
            }
            // Also while it is away, so that its return is noticed before the next round.
            guard !isWriting else { return }
            isWriting = true
            loop.spawn { await self.write() }
        }
    }

    private func write() async {
        repeat {
            if let index = try? await archiver.shipUnlessSucceeded(shard) {
                archivedIndex = index
                answer(true) { $0.index <= index }
            } else {
                answer(false) { _ in true }
            }
        } while !senders.isEmpty
        isWriting = false
    }

    private func answer(_ isArchived: Bool, while isDue: (Sender) -> Bool) {
        let due = Array(senders.prefix(while: isDue))
        senders.removeFirst(due.count)
        for sender in due { sender.resumption.resume(returning: isArchived) }
    }

    /// Tells a later copy which links archive first. The log names a link before the archive does,
    /// and until the archive has stopped to, so a leader with another file keeps the promise too.
    func declare() async throws {
        let key = archiver.parts.keysInUse().upperBound
        guard declaredUnder != key, !links.isEmpty,
            shard.host.clusterVersion.supports(.windowOfDoubt)
        else { return }
        let own = archiver.parts.linksArchivedFirst
        try await record(links)
        try await archiver.ship(shard)
        let history = await shard.replica.catalog().history
        try await archiver.run { try $0.write(linksArchivedFirst: own.sorted(), in: history) }
        try await record(own)
        (links, declaredUnder) = (own, key)
    }

    private func record(_ links: Set<String>) async throws {
        guard links != recordedLinks else { return }
        try await shard.commit([.backup(.archivedFirst(links.sorted()))])
        recordedLinks = links
    }
}
