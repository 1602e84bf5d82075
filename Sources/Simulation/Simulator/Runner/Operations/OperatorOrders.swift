import Gateway
import Keyring
import Node
package import Primitives
package import Topology
import Vault

/// An operator who repeats each order, at any node, until it is done. Unlike `SimulatedOperator`
/// it never runs the world, so that it can begin within a step. Each order returns its probe.
// Proof: a world and all its loops run on one thread.
final class OperatorOrders: @unchecked Sendable {
    private let gateway: GatewayWorld
    private var random: SeededRandom
    /// Set while no cluster is open. The orders go on in the copy.
    var isPaused = false
    /// The id of the newest whole backup that it has ordered.
    private(set) var lastBackup: String?
    /// The names of the orders that are not done.
    private(set) var open: [String] = []
    /// The processes of the tries that have not returned.
    private var tries: [(place: Int, life: Incarnation?)] = []

    // Proof: as above.
    private final class Progress: @unchecked Sendable {
        var isDone = false
        var backups: Set<String> = []
    }

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        random = gateway.world.makeRandom("orders")
    }

    var isAtRest: Bool { open.isEmpty }

    /// A try may take effect after another has done its order, and so undo a later one.
    var hasRunningTries: Bool { tries.contains { $0.life === life(at: $0.place) } }

    private func life(at place: Int) -> Incarnation? {
        gateway.nodes.indices.contains(place) ? gateway.nodes[place].process.incarnation : nil
    }

    /// Moves a slot to a new shard.
    func split(below slot: Slot) -> () -> Bool {
        let slots = gateway.slots
        return slots.range(of: slots.group(of: slot))?.cut(below: slot).map(split(at:)) ?? { false }
    }

    /// Makes a slot the first of a shard.
    @discardableResult
    func split(at slot: Slot) -> () -> Bool {
        pursue("the split at \(slot.rawValue)") { [self] node, progress in
            let slots = gateway.slots
            let group = slots.group(of: slot)
            progress.isDone = slots.range(of: group)?.first == slot
            guard !progress.isDone, !slots.splits.contains(where: { $0.parent == group }) else {
                return
            }
            _ = await node.change(.split(group, at: slot, rule: nil))
        }
    }

    @discardableResult
    func backUp(isFull: Bool = true) -> () -> Bool {
        pursue("a backup", keepsNode: true) { [self] node, progress in
            if let run = await node.backups.backupRun, case .done = run.state,
                progress.backups.contains(run.id)
            {
                (progress.isDone, lastBackup) = (true, run.id)
            } else if let id = await node.backups.beginBackup(isFull: isFull) {
                progress.backups.insert(id)
            }
        }
    }

    @discardableResult
    func rotateKey() -> () -> Bool {
        let old = gateway.nodes.map(\.keys.sealingVersion).max() ?? 0
        return pursue("the key rotation") { [self] node, progress in
            let members = gateway.topology.nodes.map(\.name)
            let keyrings = gateway.nodes.filter { members.contains($0.process.name) }
                .map(\.keys.keyring)
            guard !keyrings.isEmpty else { return }
            progress.isDone = keyrings.allSatisfy { $0.sealing.number > old && !$0.isRotating }
            if keyrings.allSatisfy({ $0.newest.number <= old }) {
                _ = try await VaultOperations(node).rotateKeys()
            }
        }
    }

    /// - Parameter order: returns whether it is done. It may run again meanwhile.
    func repeatUntilDone(_ name: String, _ order: @escaping @Sendable (isolated Node) async -> Bool)
    {
        _ = pursue(name) { node, progress in if await order(node) { progress.isDone = true } }
    }

    /// - Parameter keepsNode: whether the same node is asked for as long as it runs.
    private func pursue(
        _ name: String, keepsNode: Bool = false,
        _ step: @escaping @Sendable (isolated Node, Progress) async throws -> Void
    ) -> () -> Bool {
        let progress = Progress()
        var place = gateway.pickNode(&random)
        open.append(name)
        func proceed() {
            guard !progress.isDone else {
                if let index = open.firstIndex(of: name) { open.remove(at: index) }
                return
            }
            if !keepsNode || !gateway.isRunning(place) { place = gateway.pickNode(&random) }
            if !isPaused {
                gateway.nodes[place].begin { [self, place] node in
                    guard !progress.isDone else { return }
                    let life = life(at: place)
                    tries.append((place, life))
                    defer {
                        _ = tries.firstIndex { $0.life === life }.map { tries.remove(at: $0) }
                    }
                    try await step(node, progress)
                }
            }
            gateway.schedule(after: .milliseconds(250), proceed)
        }
        proceed()
        return { progress.isDone }
    }
}

extension SlotRange {
    /// The slot at which a split moves `slot`, and leaves room for further ones that do.
    package func cut(below slot: Slot) -> Slot? { SlotRange(first: first, last: slot)?.middle }
}
