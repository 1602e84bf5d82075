import Cluster
package import Environment
package import Gateway
import Links
import Payments
import Primitives
import StateStore
import Topology

/// The shell of `SplitInstance`, at a parent's leader for one term. It runs only while the topology
/// wants a split of the shard, or the shard's rows have an unfinished one.
///
/// The fence is like a change of leader: the gateway ends, with all its actors and background
/// work, and new gateways of both shards take up what is open in their rows.
actor Splitter: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let shard: MerchantShard
    private var replica: Replica<GatewayMachine> { shard.replica }
    private var host: ShardHost { shard.host }
    private var isRunning = false
    /// The last batch that was sent.
    private var mark: CopyMark
    /// The child's stamp after that batch.
    private var childStamp = Timestamp(milliseconds: 0)

    /// One split's state in memory.
    private struct Work {
        let split: ShardSplit
        var gateway: ShardGateway
        var copier: RowCopier
        /// Changed rows that the child may lack, beside those that the table notes.
        var unsent: [AggregateKey] = []
    }

    /// The time for one answer of the child: a commit, or an election.
    private static let timeout = Duration.seconds(3)
    /// Changed rows are copied between two pages once there are this many.
    private static let changeCountHigh = 65_536
    /// About 100 MB of keys. The copy begins anew beyond it.
    private static let changeCountMax = 1 << 20

    init(_ shard: MerchantShard, term: Term) {
        self.shard = shard
        loop = shard.loop
        mark = CopyMark(term: term, number: 0)
    }

    private var isOver: Bool { host.servingTerm != mark.term }

    private var wanted: ShardSplit? {
        shard.node.topology.splits.first { $0.parent == shard.group }
    }

    /// Looks for work: when a gateway has begun, and when the topology has changed.
    nonisolated func wake() {
        onLoop { splitter in
            guard !splitter.isRunning, splitter.next != nil else { return }
            splitter.isRunning = true
            splitter.loop.spawn { await splitter.run() }
        }
    }

    /// An unfinished split comes first.
    private var next: (split: ShardSplit, gateway: ShardGateway)? {
        guard !isOver, let gateway = shard.begunGateway, let holding = gateway.holding else {
            return nil
        }
        if let handover = holding.handover {
            let split = ShardSplit(
                parent: shard.group, child: handover.child, range: handover.slots)
            return (split, gateway)
        }
        return wanted.flatMap { holding.children.contains($0.child) ? nil : ($0, gateway) }
    }

    private func run() async {
        defer { isRunning = false }
        while let (split, gateway) = next {
            guard await !gateway.isClosed,
                let begun = gateway.work.beginUnlessHeld(
                    .job("split of shard", shard.group.rawValue))
            else {
                await loop.sleep(for: .seconds(1))
                continue
            }
            defer { begun.end() }
            host.noteInUse(.splits)
            var work = Work(
                split: split, gateway: gateway,
                copier: RowCopier(to: split.child, slots: split.range))
            var instance = SplitInstance(isFenced: gateway.holding?.handover != nil)
            var told: SplitStep?
            while !isOver, instance.isFenced || instance.step == .done || wanted == split {
                if told != instance.step {
                    gateway.onNotice(
                        .split(parent: split.parent, child: split.child, step: instance.step))
                }
                told = instance.step
                if instance.step == .done { break }
                let outcome = await perform(instance, &work)
                await loop.sleep(for: instance.onOutcome(outcome))
            }
            replica.stopNotingChanges(for: mark.term)
        }
    }

    private func perform(_ instance: SplitInstance, _ work: inout Work) async
        -> SplitInstance.Outcome
    {
        switch instance.step {
        case .clearing: return await clear(&work)
        case .copying: return await copy(&work)
        case .catchingUp:
            let outcome = await sendChanges(&work, isPatient: true)
            return outcome == .done ? .behind(replica.notedChangeCount) : outcome
        case .fencing: return await fence(&work, patience: instance.patience)
        case .opening:
            guard let opening = await replica.facts().opening else { return .failed }
            return await ask(opening, work)?.holding == nil ? .failed : .done
        case .announcing:
            return await tell(.finishSplit(work.split.child), until: .finished, work)
        case .purging: return await purge(&work)
        case .callingOff:
            return await tell(.cancelSplit(work.split.child), until: .cancelled, work)
        case .done: return .done
        }
    }

    private func ask(_ event: SplitEvent, _ work: Work) async -> Tenure? {
        let ask = SplitAsk(stamp: await replica.facts().stamp, event: event)
        guard let child = shard.directory.shard(work.split.child),
            let answer = await child.ask(ask, deadline: loop.now + Self.timeout)
        else { return nil }
        childStamp = answer.stamp
        return answer.tenure
    }

    private func tell(_ command: TopologyCommand, until state: SlotMap.SplitState, _ work: Work)
        async -> SplitInstance.Outcome
    {
        var isKnown: Bool { shard.node.topology.slots.state(of: work.split.child) == state }
        if !isKnown {
            _ = await shard.node.changeTopology(command, deadline: loop.now + Self.timeout)
        }
        return isKnown ? .done : .failed
    }

    // MARK: Copying

    private func clear(_ work: inout Work) async -> SplitInstance.Outcome {
        let (split, options) = (work.split, work.gateway.options)
        replica.stopNotingChanges(for: mark.term)
        guard await archiveLayout(work) else { return .lostChanges }
        var answer: SplitAnswer?
        // The child scans every kind of row, which on a slow disk outlasts the usual timeout.
        for factor in [1, 3, 9] where answer == nil && !isOver && wanted == split {
            mark.number += 1
            let ask = SplitAsk(stamp: await replica.facts().stamp, event: .cleared(mark, []))
            let deadline = loop.now + Self.timeout * factor
            answer = await shard.directory.shard(split.child)?.ask(ask, deadline: deadline)
        }
        guard let answer, answer.tenure == .receiving(mark), !isOver else { return .failed }
        childStamp = answer.stamp
        // A payment needs a STAN for itself, and one for what follows it.
        guard let rest = work.gateway.holding?.giving(split.range, to: split.child, at: mark),
            let stans = rest.handover?.stans,
            options.identities.values.allSatisfy({ stans.count(through: $0.stanMax) >= 2 })
        else { return .refused }
        // A merchant of the nodes' files may have no row yet.
        if shard.node.topology.changesJurisdiction(split),
            options.names.keys.contains(where: { split.range.contains($0.stem.slot) })
        {
            return .refused
        }
        (work.copier, work.unsent) = (RowCopier(to: split.child, slots: split.range), [])
        replica.noteChanges(for: mark.term)
        return .done
    }

    /// The child's number will be in its references. A copy that is restored without the split has
    /// no such shard, and could not adopt their charges. The archiver's rounds report a failure.
    private func archiveLayout(_ work: Work) async -> Bool {
        guard let archive else { return true }
        guard shard.node.confirmedTopology.splits.contains(work.split) else { return false }
        return await archive.catchUp(with: work.gateway)
    }

    /// Nil without a destination for backups.
    private var archive: (any SplitArchive)? {
        shard.onLoop { $0.services }.lazy.compactMap { $0 as? any SplitArchive }.first
    }

    /// The scan only finds the keys. Their rows are read right before they are sent, so that a
    /// later batch never has an older state.
    private func copy(_ work: inout Work) async -> SplitInstance.Outcome {
        for kind in RowCopier.kinds {
            var portions = replica.keyedPortions(kind) { [copier = work.copier] keys, aggregates in
                zip(keys, aggregates).filter { copier.copies(RowFate($0, $1)) }.map { $0.0 }
            }
            var begun = loop.now
            while let keys = await portions.next() {
                var outcome = await send(keys, &work, isPatient: true)
                if outcome == .done, replica.notedChangeCount > Self.changeCountHigh {
                    outcome = await sendChanges(&work, isPatient: true)
                }
                guard outcome == .done, !isOver else { return isOver ? .failed : outcome }
                if !keys.isEmpty { await pace(since: begun) }
                begun = loop.now
            }
        }
        return .done
    }

    /// Leaves a third of the time to payments. A wait for a leader is no work.
    private func pace(since begun: MonotonicInstant) async {
        await loop.sleep(for: min((loop.now - begun) / 2, .milliseconds(100)))
    }

    private func sendChanges(_ work: inout Work, isPatient: Bool) async -> SplitInstance.Outcome {
        guard let changed = replica.takeNotedChanges(for: mark.term) else { return .lostChanges }
        work.unsent = changed.union(work.unsent).sorted { ($0.kind, $0.name) < ($1.kind, $1.name) }
        let outcome = await send(work.unsent, &work, isPatient: isPatient)
        if outcome == .done { work.unsent = [] }
        return outcome
    }

    private func send(_ keys: [AggregateKey], _ work: inout Work, isPatient: Bool) async
        -> SplitInstance.Outcome
    {
        for part in keys.chunks(of: work.gateway.options.splitRowCount) {
            guard var found = await replica.read(part, { $0 }) else { return .failed }
            _ = reseal(part, in: &found, work)
            repeat {
                let batches = work.copier.batches(of: part, found)
                if work.copier.hasMerchants, shard.node.topology.changesJurisdiction(work.split) {
                    return .refused
                }
                for batch in batches {
                    guard await send(batch, work, isPatient: isPatient) else {
                        return isPatient ? .lostChanges : .failed
                    }
                }
            } while reseal(part, in: &found, work)
        }
        return .done
    }

    /// A rotation may have counted the child's cards already, and would destroy the key of one that
    /// arrives later. So each is under the sealing key when the child commits it, or is sent again.
    private func reseal(
        _ keys: [AggregateKey], in found: inout [AggregateKey: GatewayAggregate], _ work: Work
    ) -> Bool {
        var hasResealed = false
        for key in keys where key.kind == .method {
            guard case .method(let method)? = found[key], !method.sealedCard.isEmpty,
                work.split.range.contains(method.merchant.stem.slot),
                !shard.directory.cards.isCurrent(SealedCard(method)),
                let card = shard.directory.cards.resealed(SealedCard(method))
            else { continue }
            found[key] = .method(method.with(sealedCard: card.bytes))
            hasResealed = true
        }
        return hasResealed
    }

    private func send(_ batch: CopyBatch, _ work: Work, isPatient: Bool) async -> Bool {
        mark.number += 1
        while !isOver, replica.notedChangeCount <= Self.changeCountMax {
            if await ask(.received(mark, batch), work) == .receiving(mark) { return true }
            guard isPatient, wanted == work.split else { break }
            await loop.sleep(for: .milliseconds(100))
        }
        return false
    }

    // MARK: The fence

    /// Never interrupts a request: an attempt that a new gateway finds would be reversed.
    private func fence(_ work: inout Work, patience: Duration) async -> SplitInstance.Outcome {
        // No request waits for an archive that is down, or too slow for this try.
        let limit = loop.now + patience / 2
        guard await archive?.catchUp(with: work.gateway) != false, loop.now <= limit else {
            return .failed
        }
        let services = work.gateway.services.all
        for service in services { await service.pause() }
        var outcome = await sendChanges(&work, isPatient: false)
        let end = loop.now + patience
        if outcome == .done, await host.beginMove() {
            for service in services { await service.flush() }
            var isBusy: Bool { shard.shardIsMoving(shard.group) || work.gateway.isRequesting }
            while isBusy, loop.now < end, !isOver { await loop.sleep(for: .milliseconds(5)) }
            outcome = .failed
            if !isBusy, let next = await successor(of: work.gateway) {
                // Postings and the links' books stay here. A restore that had the child's payments
                // without this log's last entries would lack their other side for good.
                var isArchived: Bool? = true
                if let archive {
                    isArchived = nil
                    loop.spawn { isArchived = await archive.catchUp(with: next) && !self.isOver }
                }
                while isArchived == nil, loop.now < end { await loop.sleep(for: .milliseconds(5)) }
                if isArchived == true { outcome = await commitFence(&work) }
                work.gateway = next
                await shard.begin(next)
            }
            await host.endMove()
        } else if outcome == .done {
            outcome = .failed
        }
        for service in services { await service.resume() }
        return outcome
    }

    /// Ends a gateway, and returns the next once all its proposals are applied.
    private func successor(of gateway: ShardGateway) async -> ShardGateway? {
        gateway.end()
        while await !replica.commit([], notBefore: gateway.clock.nextStamp(), in: mark.term) {
            guard !isOver else { return nil }
            await loop.sleep(for: .milliseconds(50))
        }
        return await shard.replace(gateway)
    }

    /// While no gateway serves.
    private func commitFence(_ work: inout Work) async -> SplitInstance.Outcome {
        let outcome = await sendChanges(&work, isPatient: false)
        guard outcome == .done else { return outcome }
        guard await send(work.copier.lastBatch, work, isPatient: false),
            let holding = await replica.holding(),
            let fence = work.copier.fence(of: holding, at: mark)
        else { return .failed }
        guard replica.takeNotedChanges(for: mark.term) == [] else { return .lostChanges }
        let stamp = max(childStamp, work.gateway.clock.nextStamp())
        guard await replica.commit([.split(fence)], notBefore: stamp, in: mark.term) else {
            return .failed
        }
        replica.stopNotingChanges(for: mark.term)
        return .done
    }

    // MARK: Purging

    private func purge(_ work: inout Work) async -> SplitInstance.Outcome {
        let gateway = work.gateway
        // Archives the child's opening before the parent's archive loses the rows.
        if let child = shard.directory.shard(work.split.child) {
            await archive?.archive(child: child, deadline: loop.now + Self.timeout)
        }
        var feeds = replica.keyedPortions(.feed, withHidden: true) { keys, _ in keys }
        while let keys = await feeds.next() { work.copier.noteOwners(in: keys) }
        // Profiles go before their feeds, which a new leader needs to find them.
        for kind in RowCopier.kinds.reversed() {
            var portions = replica.keyedPortions(kind, withHidden: true) { [copier = work.copier] in
                zip($0, $1).filter { copier.moves(RowFate($0, $1)) }.map { RowName($0.0) }
            }
            while !isOver, let names = await portions.next() {
                for part in names.chunks(of: gateway.options.splitRowCount) {
                    // Stays below the number at which commands wait for the store.
                    while replica.unwrittenCount > ShardGateway.unwrittenCountMax * 2 / 3, !isOver {
                        await loop.sleep(for: .milliseconds(20))
                    }
                    let begun = loop.now
                    guard await gateway.proposeCertainly([.split(.purged(part, isLast: false))])
                    else { return .failed }
                    await pace(since: begun)
                }
            }
        }
        return await gateway.proposeCertainly([.split(.purged([], isLast: true))]) ? .done : .failed
    }
}

/// Gives each term that this node leads a `Splitter`, which outlasts the gateways that it replaces.
package actor SplitStarter: ReplicaService, LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: MerchantShard
    private var last: (term: Term, splitter: Splitter)?

    package init(_ shard: MerchantShard) { (self.shard, loop) = (shard, shard.loop) }

    package func start() {}
    package nonisolated func entryApplied() {}

    package nonisolated func shardChanged() {
        guard let term = shard.begunGateway?.term else { return }
        onLoop { starter in
            if starter.last?.term != term { starter.last = (term, Splitter(shard, term: term)) }
            starter.last?.splitter.wake()
        }
    }
}
