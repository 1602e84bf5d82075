import Environment
package import Primitives
package import Topology

//   a shard's leader ── note ──▶ its node ── report ──▶ the meta group's leader: `LoadBook`
//                                    ▲                      │          │
//                                    └────── advice ────────┘          └─▶ splits, replicas' moves

/// Reports the load of the shards led here, and on the meta group's leader acts on all reports.
actor LoadKeeper: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let node: ClusterNode
    private let policy: GrowthPolicy
    private var own: [GroupID: (load: ShardLoad, at: MonotonicInstant)] = [:]
    /// The answer to the last report.
    private(set) var advice = LoadAdvice()
    private var book: LoadBook
    /// Rounds run only while there is load, so that an idle cluster pays nothing for them.
    private var isRunning = false

    init(_ node: ClusterNode, _ policy: GrowthPolicy) {
        self.node = node
        self.policy = policy
        book = LoadBook(policy)
        loop = node.loop
    }

    func rate(of group: GroupID) -> Int { own[group]?.load.requestsPerSecond ?? 0 }

    func note(_ load: ShardLoad, of group: GroupID) {
        guard node.version.supports(.loadBalancing) else { return }
        own[group] = (load, loop.now)
        run()
    }

    func hear(_ report: LoadReport, from member: MemberID) -> LoadAdvice {
        run()
        return book.hear(report, from: member, in: node.confirmedTopology, at: loop.now) { [node] in
            node.isPresent($0) && node.isForLeading($0) && !node.isSlow($0)
        }
    }

    private func run() {
        guard !isRunning else { return }
        isRunning = true
        loop.spawn {
            repeat {
                await loop.sleep(for: ShardLoad.interval)
                guard let keeper = await node.keeper, await !keeper.isStopped else { break }
                await self.report(by: keeper)
                await self.act(by: keeper)
            } while !own.isEmpty || !book.isEmpty
            isRunning = false
        }
    }

    private func report(by keeper: TopologyKeeper) async {
        let (now, topology) = (loop.now, node.confirmedTopology)
        for (group, entry) in own {
            let isFresh = now - entry.at < ShardLoad.lifetime
            if !isFresh { own[group]?.load.requestsPerSecond = 0 }
            // A large shard is reported until it has split, also without requests.
            let awaitsSplit =
                policy.isLarge(entry.load) && topology.isOn(.splitting)
                && entry.load.middle.map(topology.slots.group) == group
            if shell(of: group)?.isLedHere != true || !(isFresh || awaitsSplit) { own[group] = nil }
        }
        let report = LoadReport(own.mapValues(\.load))
        advice = (own.isEmpty ? nil : await keeper.send(report)) ?? LoadAdvice()
        guard let transfer = advice.transfer, node.isForLeading(transfer.target),
            !node.isSlow(transfer.target)
        else { return }
        shell(of: transfer.group)?.move(to: [transfer.target], .whenIdle)
    }

    private func shell(of group: GroupID) -> (any GroupShell)? { node.onLoop { $0.groups[group] } }

    private func act(by keeper: TopologyKeeper) async {
        guard keeper.host.servingTerm != nil else { return book = LoadBook(policy) }
        let topology = node.confirmedTopology
        guard let event = book.nextStep(in: topology, present: node.withRoom, at: loop.now) else {
            return
        }
        await keeper.propose(event, decidedAt: topology.epoch)
    }
}

extension ClusterNode {
    /// Notes the load of a shard that is led here. Loop only.
    package nonisolated func note(_ load: ShardLoad, of group: GroupID) {
        onLoop { $0.keeper?.loads.onLoop { $0.note(load, of: group) } }
    }

    /// Requests a change of the topology, wherever it is decided. Returns by `deadline`.
    package func changeTopology(
        _ command: TopologyCommand, deadline: MonotonicInstant
    ) async -> TopologyReply {
        await keeper?.perform(command, deadline: deadline) ?? .unavailable
    }

    /// The running nodes that can take a new shard.
    nonisolated var withRoom: Set<MemberID> {
        present.filter { ![.diskIsFull, .stopping].contains(unfitness(of: $0)) }
    }
}
