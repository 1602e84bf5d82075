import Environment
import Primitives
import Topology

// Leads the groups to their intended members, step by step.

extension TopologyKeeper {

    func scheduleConduct(isResting: Bool) {
        self.isResting = isResting
        conductTimer?.cancel()
        let interval = isResting ? Self.restInterval : Self.conductInterval
        conductTimer = loop.schedule(after: interval) { [self] in
            onLoop { keeper in
                guard !keeper.isStopped else { return }
                keeper.conduct()
                keeper.scheduleConduct(isResting: keeper.isAtRest)
            }
        }
    }

    private var isAtRest: Bool {
        let topology = node.confirmedTopology
        return topology.isFounded && topology.isSettled
            && node.topology.epoch <= topology.epoch && confirming.isEmpty
    }

    private func conduct() {
        checkUnconfirmedTopology()
        let topology = node.confirmedTopology
        guard topology.isFounded else {
            // The attempt at the start of the term may have failed.
            if host.servingTerm != nil, !isChanging { loop.spawn { await self.found() } }
            return
        }
        let isWhole = isAtRest
        if !isWhole || !wasFoundThere(topology) {
            let areAllThere = lead(groupsToLead(by: topology, isWhole), by: topology)
            if isWhole, areAllThere { wholeLook = (topology.epoch, loop.now) }
        }
        guard host.servingTerm != nil else { return downSince.removeAll() }
        let look = look(at: topology)
        guard !isChanging else { return }
        takeNextStep(topology, look)
        if topology.version < node.supportedVersions.newest {
            loop.spawn { await self.raiseVersion() }
        }
    }

    /// Moves the groups led here one step towards their intended members, and reports those that
    /// are there; true when all are.
    private func lead(_ groups: [any GroupShell], by topology: Topology) -> Bool {
        var settled: [SettledShard] = []
        var metaEpoch: UInt64?
        var areAllThere = true
        for group in groups where group.isLedHere {
            guard isConfirmed(group), let target = node.target(of: group.group, by: topology),
                group.approach(target)
            else {
                areAllThere = false
                continue
            }
            if group.group == ClusterNode.metaGroup {
                metaEpoch = topology.meta.isSettled ? nil : topology.meta.epoch
            } else {
                guard let place = topology.placement(of: group.group), !place.isSettled else {
                    continue
                }
                settled.append(SettledShard(group: group.group, epoch: place.epoch))
            }
        }
        if !settled.isEmpty || metaEpoch != nil { report(settled, metaEpoch) }
        return areAllThere
    }

    /// Whether all groups were recently in the places of this topology.
    private func wasFoundThere(_ topology: Topology) -> Bool {
        guard let wholeLook, wholeLook.epoch == topology.epoch else { return false }
        return loop.now - wholeLook.at < Self.wholeLookInterval * (1 + topology.shards.count / 1000)
    }

    /// All groups of this node, or only those that are not known to be in place.
    private func groupsToLead(by topology: Topology, _ isWhole: Bool) -> [any GroupShell] {
        node.onLoop { node in
            node.sortedGroups.compactMap { group in
                isWhole || topology.placement(of: group)?.isSettled != true
                    ? node.groups[group] : nil
            }
        }
    }

    /// Notes which nodes are down, and since when.
    private func look(at topology: Topology) -> Look {
        let (reachable, present, now) = (node.reachable, node.present, loop.now)
        func absent(
            from up: Set<MemberID>, _ since: inout [MemberID: MonotonicInstant], for time: Duration
        ) -> Set<MemberID> {
            let down = topology.nodes.map(\.id).filter { !up.contains($0) }
            since = Dictionary(uniqueKeysWithValues: down.map { ($0, since[$0] ?? now) })
            return Set(since.filter { now - $0.value >= time }.keys)
        }
        // Connections to a node without power stay open for a while, and peers report theirs.
        func isHeard(_ id: MemberID) -> Bool {
            id == node.seat.member || node.hears(id) || node.onLoop { !$0.isNeighbour(id) }
        }
        // When a partition ends, its nodes return one by one: the last ones get the full time.
        if !unheardSince.keys.allSatisfy(topology.isDead),
            !topology.mayHeal(up: present.filter(isHeard))
        {
            unheardSince = [:]
        }
        return Look(
            epoch: topology.epoch, reachable: reachable, present: present,
            lost: absent(from: reachable, &downSince, for: Self.lostAfter),
            overdue: absent(from: present, &unheardSince, for: replaceAfter),
            drained: drains?.onLoop { $0.drained(in: topology, present: present) })
    }

    /// Checks a topology that a peer has told with the group, if the replica stays behind it for
    /// longer than a look.
    private func checkUnconfirmedTopology() {
        let heard = node.topology.epoch
        guard heard > node.confirmedTopology.epoch, !isChecking else { return }
        isChecking = true
        loop.spawn {
            if await host.readBarrier() {
                await self.adoptStored()
                if node.confirmedTopology.epoch < heard { await node.dropUnconfirmedTopology() }
            }
            self.isChecking = false
        }
    }

    /// Whether this node knows all decisions from before its leadership of the group: an older
    /// topology would undo later moves. Checks it if needed.
    private func isConfirmed(_ group: any GroupShell) -> Bool {
        guard let term = group.servingTerm else { return false }
        if confirmedTerms[group.group] == term { return true }
        guard confirming.insert(group.group).inserted else { return false }
        loop.spawn { await self.confirm(group.group, term) }
        return false
    }

    private func confirm(_ group: GroupID, _ term: Term) async {
        let isNewest = await host.readBarrier()
        if isNewest {
            await adoptStored()
            confirmedTerms[group] = term
        }
        confirming.remove(group)
    }

    private func report(_ settled: [SettledShard], _ metaEpoch: UInt64?) {
        guard !isReporting else { return }
        isReporting = true
        loop.spawn {
            _ = await self.perform(
                .settle(settled, metaEpoch: metaEpoch), deadline: loop.now + Self.reportTimeout)
            self.isReporting = false
        }
    }

    private func takeNextStep(_ topology: Topology, _ look: Look) {
        guard look != idleLook else { return }
        guard let step = look.nextStep(of: topology) else {
            idleLook = look
            return
        }
        loop.spawn {
            _ = await self.change { newest in
                (newest.epoch == look.epoch ? step : look.nextStep(of: newest))
                    .map { .propose($0) } ?? .reply(.done(newest))
            }
        }
    }
}
