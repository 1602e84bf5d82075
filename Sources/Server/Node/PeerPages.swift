package import Cluster
package import Environment
import MerchantConsole
package import Primitives
import Recovery
import Topology

/// Passes pages for operators between nodes, whose admin ports are on their loopbacks.
package actor PeerPages: LoopActor, AskHandler, ConsolePeers {
    package typealias Source = @Sendable (_ name: String) async -> [UInt8]?

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let cluster: ClusterNode
    private let mark: RestoreMark?
    private var source: Source?
    private var drain: (@Sendable () -> Bool)?

    /// A node has this page until it has drained; older releases never have it.
    static let drainPage = "drain"

    /// A peer may itself wait a second for a leader.
    private static let timeout = Duration.seconds(3)
    /// Half a frame.
    private static let byteCountMax = 2 << 20

    init(_ cluster: ClusterNode, mark: RestoreMark?) {
        self.cluster = cluster
        self.mark = mark
        loop = cluster.loop
    }

    package func use(_ source: @escaping Source) { self.source = source }

    func use(drain: @escaping @Sendable () -> Bool) { self.drain = drain }

    /// The names of all nodes, this one among them.
    package var nodes: [String] { cluster.members.all.map(\.name) }

    /// Nil when the node does not answer, or runs an older release.
    package func page(_ name: String, of node: String) async -> [UInt8]? {
        guard node != cluster.seat.name else { return await ownPage(name) }
        guard let peer = cluster.members.all.first(where: { $0.name == node }),
            case .answer(let bytes) = await cluster.ask(
                peer.id, of: ClusterNode.pageGroup, Array(name.utf8),
                deadline: loop.now + Self.timeout)
        else { return nil }
        return bytes
    }

    private func ownPage(_ name: String) async -> [UInt8]? {
        if name == Self.drainPage { return isDraining() ? [] : nil }
        return name == RestoreMark.fact ? mark?.encoded ?? [] : await source?(name)
    }

    /// The asker may be ahead of this node's replica, which alone can begin the drain.
    private func isDraining() -> Bool {
        guard let drain else { return false }
        return cluster.confirmedTopology.isDeparting(cluster.seat.member) ? drain() : true
    }

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard let page = await ownPage(String(decoding: payload, as: UTF8.self)),
            page.count <= Self.byteCountMax
        else { return .overloaded }
        return .answer(page)
    }
}
