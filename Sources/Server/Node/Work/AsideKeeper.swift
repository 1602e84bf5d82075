package import Cluster
package import Environment
package import Gateway
package import Payments
package import Primitives
import Telemetry

/// An event of the list of work that is set aside, for the node's log.
public enum WorkNotice: Sendable {
    case changed(work: String, state: String, node: String, detail: String)
    /// Work has failed by a defect, and is not set aside: a request, or work without a name.
    case failed(work: String, reason: String)
    case fileFailed(reason: String)
}

/// Keeps a node's `AsideList` on its disk, and equal to those of its peers.
///
///     a trap ─▶ the file of the trap ─▶ last words to the peers ─▶ the process ends
///     a start, a peer's list, an operator, a defect ─▶ the list ─▶ the disk, and every peer
///
/// A cluster that has never set work aside sends and writes nothing.
package actor AsideKeeper: LoopActor, AskHandler {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let router: GatewayRouter
    private let files: AsideFiles
    private let worker: any BlockingWorker
    private let onNotice: @Sendable (WorkNotice) -> Void
    private var cluster: ClusterNode { router.node }
    private var work: WorkGuard { router.shards.work }
    /// Counts the list's changes.
    private var revision = 0
    /// The revision that each peer has on its disk.
    private var acknowledged: [MemberID: Int] = [:]
    private var telling: Set<MemberID> = []
    private var defectCount = 0
    private var isStopped = false

    private static let group = GroupID(.max - 250)
    /// A round trip to another region, and two syncs.
    private static let timeout = Duration.seconds(2)
    /// A node that has just started has to hear of a trap before it leads.
    private static let retryPause = Duration.milliseconds(250)

    /// Reads the disk: before the loop carries load.
    init(_ router: GatewayRouter, folder: String, in environment: NodeEnvironment) {
        (self.router, loop, worker) = (router, environment.loop, environment.writeWorker)
        files = AsideFiles(environment.fileSystem, in: folder)
        onNotice = { [tell = environment.onNotice] in tell(.work($0)) }
        router.shards.work.list = files.read {
            environment.onNotice(.work(.fileFailed(reason: $0)))
        }
    }

    /// Before the node starts.
    package nonisolated func pauseAllTimers() { router.shards.work.pausesAll = true }

    func start() async {
        work.onDefect = { [weak self] work, reason in self?.onLoop { $0.fail(work, reason) } }
        await cluster.answer(for: Self.group, by: self)
        log(work.list.held)
        spread()
    }

    func stop() { isStopped = true }

    package var list: AsideList { work.list }
    package var pausesAll: Bool { work.pausesAll }

    func reportMetrics(_ found: MetricRegistry) {
        let oversizedCount = router.shards.count { $0.host.onLoop { $0.hasOversizedRow } }
        found.report(
            "sunny_work_set_aside", "Timers, jobs, requests and replicas that are set aside.",
            list.held.count - list.pauseCount + oversizedCount)
        found.report(
            "sunny_timer_pauses", "Merchants whose timers are paused, plus 1 for the whole node.",
            list.pauseCount + (pausesAll ? 1 : 0))
        found.report(
            "sunny_work_defects_total", "Work that a defect has stopped without a crash.",
            defectCount)
    }

    // MARK: Traps and defects

    /// Sets aside the work of a task that has trapped, and returns its description. For the handler
    /// of the trap, on the loop's thread: nothing runs afterwards.
    package func setAsideTrappedWork(of task: TaskNumber) -> String? {
        var (found, detail) = (work.work(of: task), "")
        for shard in router.shards {
            guard let index = shard.host.onLoop({ $0.applyingIndex }) else { continue }
            (found, detail) = (shard.replicaWork, "applying entry \(index), or reading the next")
        }
        guard let found else { return nil }
        work.list.put([entry(for: found, .trapped, detail)])
        _ = files.write(work.list, as: .ofTrap)
        return "\(found.name)" + (detail.isEmpty ? "" : ", \(detail)")
    }

    /// Reaches the next leader before a retry does; this node's next start would be too late.
    package func tellLastWords() { cluster.tellLastWords(list.encoded, about: Self.group) }

    private func fail(_ failed: Work?, _ reason: String) {
        defectCount += 1
        switch failed {
        // A request has been refused, and harms no other.
        case nil, .request?, .command?, .keylessCommand?:
            onNotice(.failed(work: failed.map { "\($0.name)" } ?? "unnamed", reason: reason))
        case let failed?:
            guard !work.isSetAside(failed) else { return }
            let news = [entry(for: failed, .failed, reason)]
            work.list.put(news)
            loop.spawn { await follow(news) }
        }
    }

    private func entry(for work: Work, _ state: AsideList.State, _ detail: String)
        -> AsideList.Entry
    {
        AsideList.Entry(
            work.name, state, since: loop.wallTime, node: cluster.seat.name, detail: detail,
            money: work.money)
    }

    // MARK: Operators

    /// Lets work run again. Returns the nodes that have not stored that yet.
    package func release(_ entries: [AsideList.Entry]) async -> [String] {
        await change(
            entries.map {
                AsideList.Entry(
                    $0.name, .released, since: loop.wallTime, node: cluster.seat.name,
                    money: $0.money)
            })
    }

    /// Returns the nodes that have not stored the change yet.
    package func setPause(_ isOn: Bool, of merchant: MerchantID) async -> [String] {
        await change([
            AsideList.Entry(
                .timers(of: merchant), isOn ? .paused : .released, since: loop.wallTime,
                node: cluster.seat.name)
        ])
    }

    private func change(_ entries: [AsideList.Entry]) async -> [String] {
        work.list.put(entries)
        let (wanted, end) = (revision + 1, loop.now + Self.timeout)
        let own = await follow(entries) ? [] : [cluster.seat.name]
        while true {
            let late = cluster.members.peers.filter { acknowledged[$0.id] ?? -1 < wanted }
            if late.isEmpty || loop.now >= end { return own + late.map(\.name) }
            await loop.sleep(for: .milliseconds(10))
        }
    }

    // MARK: The disk and the peers

    /// Acts on the changes of the list. False when it could not be stored.
    @discardableResult
    private func follow(_ news: [AsideList.Entry]) async -> Bool {
        if !news.isEmpty { revision += 1 }
        log(news)
        spread()
        let failure = await worker.run(on: loop) { [files, list] in files.write(list, as: .usual) }
        if let failure { onNotice(.fileFailed(reason: "\(failure)")) }
        if !news.isEmpty, !isStopped { await router.asideListChanged() }
        return failure == nil
    }

    private func log(_ entries: [AsideList.Entry]) {
        for one in entries {
            onNotice(
                .changed(
                    work: "\(one.name)", state: one.state.rawValue, node: one.node,
                    detail: one.detail))
        }
    }

    /// Sends the list to every peer that may lack it, until that has stored it.
    func spread() {
        guard !list.isEmpty else { return }
        for peer in cluster.members.peers.map(\.id)
        where acknowledged[peer] != revision && telling.insert(peer).inserted {
            loop.spawn { await tell(peer) }
        }
    }

    private func tell(_ peer: MemberID) async {
        defer { telling.remove(peer) }
        var sent = (revision: revision, bytes: list.encoded)
        while !isStopped, acknowledged[peer] != revision, cluster.members[peer] != nil {
            if sent.revision != revision { sent = (revision, list.encoded) }
            let outcome = await cluster.ask(
                peer, of: Self.group, sent.bytes, deadline: loop.now + Self.timeout)
            switch outcome {
            case .answer: acknowledged[peer] = sent.revision
            case .lost, .unreachable: await loop.sleep(for: Self.retryPause)
            // It runs an older release, or its disk is full.
            case .moved, .overloaded: await loop.sleep(for: Self.timeout)
            }
        }
    }

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard let other = try? AsideList(encoded: payload) else { return .moved(to: nil) }
        return await take(other) ? .answer([]) : .overloaded
    }

    private func take(_ other: AsideList) async -> Bool {
        let news = work.list.merge(other.entries)
        return await follow(news)
    }
}
