public import Environment
public import Primitives
public import Topology

// How a node with an empty data folder gets its seat.
//
//   asks the nodes that its configuration lists, one after the other
//     ├── a seat ─────────────────▶ done: it is written down, and the node starts as that member
//     ├── refused ────────────────▶ told: what is wrong has to be put right first. That a node of
//     │                             its name runs may be over in a moment, and is asked again
//     └── no answer for now ──────▶ the next one, after a pause: without a quorum of the cluster
//                                   no node is admitted
//
// All attempts send the same token, so a lost answer costs no id.

/// Requests a seat in a cluster.
public actor Joining {
    /// The reason why there is no seat yet, or none at all.
    public enum Failure: Hashable, Sendable {
        /// The configuration has no other nodes.
        case nobodyToAsk
        case refused(TopologyRefusal)
        /// This node could not answer; the others are asked, and later this one again.
        case unanswered(node: String, reason: String)
    }

    private nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let plan: ClusterPlan
    private let shardCount: Int
    private let guest: Guest
    private let token: UInt64
    private let onFailure: @Sendable (Failure) -> Void
    /// Nodes that cannot read the supported versions in a request.
    private var olderNodes: Set<String> = []

    /// The time within which a killed node counts as gone, even if its machine is.
    private static let nameInUseMax = Duration.seconds(20)
    private static let pause = Duration.milliseconds(500)

    /// - Parameter onFailure: notified of each obstacle; after `unanswered` the attempts continue.
    public init(
        plan: ClusterPlan, shardCount: Int, loop: any NodeLoop, network: any Network,
        channels: any SecureChannels, random: any RandomSource,
        onFailure: @escaping @Sendable (Failure) -> Void
    ) {
        self.plan = plan
        self.shardCount = shardCount
        self.loop = loop
        guest = Guest(loop: loop, network: network, channels: channels)
        // 0 is the token of founding nodes.
        token = random.next() | 1
        self.onFailure = onFailure
    }

    /// The seat, or nil when the cluster refuses to give one.
    public func run() async -> Seat? {
        guard !plan.others.isEmpty else {
            onFailure(.nobodyToAsk)
            return nil
        }
        var inUseSince: MonotonicInstant?
        while true {
            for node in plan.others {
                switch await ask(node) {
                case .seat(let seat): return seat
                case .refused(.nameIsInUse(let address))
                where loop.now - (inUseSince ?? loop.now) < Self.nameInUseMax:
                    inUseSince = inUseSince ?? loop.now
                    onFailure(
                        .unanswered(
                            node: node.profile.name,
                            reason: "a node of this name runs at \(address)"))
                case .refused(let refusal):
                    onFailure(.refused(refusal))
                    return nil
                case .again(let reason):
                    onFailure(.unanswered(node: node.profile.name, reason: reason))
                }
            }
            await loop.sleep(for: Self.pause)
        }
    }

    private enum Try {
        case seat(Seat)
        case refused(TopologyRefusal)
        case again(String)
    }

    private func question(to node: ClusterPlan.Node) -> [UInt8] {
        let isOlder = olderNodes.contains(node.profile.name)
        let command = TopologyCommand.join(
            plan.own.profile, token: token, shardCount: shardCount,
            versions: isOlder ? nil : .current)
        return command.encoded
    }

    private func ask(_ node: ClusterPlan.Node) async -> Try {
        switch await guest.ask(node, of: ClusterNode.metaGroup, question(to: node)) {
        case .failure(let failure): return .again(failure.reason)
        case .success(.answer(let bytes)): return read(bytes, from: node)
        case .success(.moved):
            // It may be of the first release: the next request uses the form that this one reads.
            olderNodes.formSymmetricDifference([node.profile.name])
            return .again("it admits no nodes at the moment")
        case .success(.overloaded):
            return .again("it admits no nodes at the moment")
        }
    }

    private func read(_ bytes: [UInt8], from node: ClusterPlan.Node) -> Try {
        switch try? TopologyReply(encoded: bytes) {
        case .done(let topology)?:
            let seat = Seat(
                of: plan.cluster, in: topology, name: plan.ownName, token: token)
            return seat.map { .seat($0) } ?? .again("its answer has no seat for this node")
        case .refused(.notFounded)?: return .again("the cluster has not begun yet")
        case .refused(.versionIsUnsupported(let version))?
        where SupportedVersions.current.contains(version):
            // The request did not have the versions that this node supports.
            olderNodes.remove(node.profile.name)
            return .again("it admits no nodes at the moment")
        case .refused(let refusal)?: return .refused(refusal)
        case .unavailable?: return .again("no leader of the cluster can be reached")
        case nil: return .again("its answer cannot be read")
        }
    }
}
