import Cluster
import Environment
import Gateway
import Lifecycle
package import Packs
package import Primitives
import Telemetry

/// The reason why a change of packs was not made.
package enum PackFailure: Error, Sendable {
    /// The cluster's version has no such packs; names a node that runs an older release.
    case tooOld(heldBackBy: String?)
    /// The leader of the operators' shard does not answer.
    case unavailable
    /// Another pack is staged, or none.
    case notStaged
    case unsound(PackCopy.Failure)
    /// Its content looks mistaken, for this reason.
    case doubted(String)
    /// For a reason that no flag overrules.
    case refused(String)
}

/// Stages and installs packs in the operators' shard.
package actor PackStore: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    package func packShelf(
        _ kind: PackKind, after change: PackChange? = nil
    ) async throws(PackFailure) -> PackShelf {
        guard case .shelf(let shelf) = try await ask(.shelf(kind, after: change), kind) else {
            throw .unavailable
        }
        await node.packs.take(shelf, of: kind)
        return shelf
    }

    package func storePiece(
        _ bytes: [UInt8], at number: Int, of kind: PackKind
    ) async throws(PackFailure) {
        let answer = try await ask(.piece(kind, number: number, bytes: bytes), kind)
        guard answer == .piece(isStored: true) else { throw .notStaged }
    }

    /// Makes the staged pack the current one, once this node has read all of it.
    package func installPack(_ id: PackID, of kind: PackKind, isForced: Bool = false)
        async throws(PackFailure)
    {
        let shelf = try await packShelf(kind)
        if shelf.current?.id == id { return }
        guard let staged = shelf.staged, staged.id == id else { throw .notStaged }
        let loaded: PackCopy.Loaded
        do { loaded = try await node.packs.load(staged) } catch { throw .unsound(error) }
        if !isForced, let table = loaded.content.rates {
            // The one in this node's memory may be behind.
            var old: PackCopy.Loaded?
            if let current = shelf.current {
                do { old = try await node.packs.load(current) } catch { throw .unsound(error) }
            }
            if let doubt = RateDoubts.first(
                about: table, after: old?.content.rates, today: CivilDay(now))
            {
                throw .doubted(doubt)
            }
        }
        let change = PackChange.install(id, checked: shelf.version, at: now)
        guard try await packShelf(kind, after: change).current?.id == id else { throw .notStaged }
        await node.packs.use(loaded, kind)
        await node.packs.announce(kind)
    }

    /// The pack in each node's memory; nil outside for a node that does not answer.
    package func packsInUse(_ kind: PackKind) async -> [(node: String, pack: PackID??)] {
        var found: [(node: String, pack: PackID??)] = []
        for member in cluster.members.all {
            found.append((member.name, await node.packs.report(of: member.id, kind).map(\.inUse)))
        }
        return found
    }

    package func packInUse(_ kind: PackKind) -> PackCopy.Loaded? { node.packs.pack(kind) }

    func reportPacks(_ found: MetricRegistry) async {
        found.report(
            "sunny_packs_behind", "Installed packs that this node does not use yet.",
            await node.packs.lagCount)
        let dates = await node.packs.dates.map { ($0.key.name, Int($0.value.start.seconds)) }
        found.report(
            "sunny_pack_date_seconds", "The date of each pack.", by: "kind",
            Dictionary(uniqueKeysWithValues: dates))
        await RuleBookStore(node).reportRulePacks(found)
    }

    private func ask(_ ask: PackAsk, _ kind: PackKind) async throws(PackFailure) -> PackAnswer {
        guard cluster.version.supports(kind.feature) else {
            throw .tooOld(heldBackBy: cluster.obstacle(to: kind.feature))
        }
        guard let answer = await router.ask(ask, within: Node.requestTimeout) else {
            throw .unavailable
        }
        return answer
    }
}
