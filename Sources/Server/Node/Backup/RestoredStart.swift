import Cluster
import Environment
import Gateway
import Primitives
import Recovery
import StateStore
import Topology
import Treasury

// The start of a restored cluster.
//
//   compare with every founder ─▶ the shards start, closed ─▶ all are open ─▶ links sign on
//
// Each founder was restored by itself, and replicas that begin differently would never notice.

/// Opens a restored node once its shards are open.
actor RestoredStart: NodePart {
    let node: Node

    init(_ node: Node) { self.node = node }

    private static let restorePause = Duration.milliseconds(250)

    func run(_ mark: RestoreMark) async {
        if !node.hasRunShards {
            for founder in cluster.seat.founding.nodes where founder.id != cluster.seat.member {
                node.onLoop { $0.awaitedFounder = founder.name }
                guard let theirs = await restoreMark(of: founder.name) else { return }
                guard (try? RestoreMark(encoded: theirs))?.agrees(with: mark) == true else {
                    return node.halt.halt(
                        "\(founder.name) was not restored to the same moment as this node; "
                            + "empty all data folders, and restore each with the same command")
                }
            }
            node.onLoop { $0.awaitedFounder = nil }
        }
        await router.start()
        await node.clearing.start()
        for place in await node.routedShards {
            while await !node.isStopping {
                if case .restoration(let found) = await router.ask(.restoration, of: place),
                    found?.openedAt != nil
                {
                    break
                }
                await loop.sleep(for: Self.restorePause)
            }
        }
        guard await !node.isStopping else { return }
        cluster.onLoop { $0.isClosed = false }
        // Without the fact, the next start asks again.
        await node.writeWorker.run(on: loop) { [store = node.store] in
            _ = try? store.setFact(RestoreMark.openedFact, [1])
        }
    }

    /// Nil when this node ends first.
    private func restoreMark(of name: String) async -> [UInt8]? {
        while await !node.isStopping {
            if let mark = await node.pages.page(RestoreMark.fact, of: name) { return mark }
            await loop.sleep(for: Self.restorePause)
        }
        return nil
    }
}
