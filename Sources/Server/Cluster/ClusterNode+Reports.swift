import Environment
import Journal
public import Primitives
import Topology

// A node's report about itself, and its use of the peers' reports (`NodeReport`).

extension ClusterNode {
    /// The pause between two reports: a wrong clock, or a peer's new release, is noticed within
    /// this.
    private static let reportInterval = Duration.seconds(5)
    /// The time for a peer's answer: a round trip to another region, and a reserve.
    private static let reportTimeout = Duration.seconds(3)
    /// Changes within this go into one report.
    private static let reportPause = Duration.milliseconds(100)

    func startReports() {
        budget.onLoop { $0.observeJobs { [weak self] in self?.onLoop { $0.reportSoon() } } }
        scheduleReports()
    }

    private func scheduleReports() {
        loop.schedule(after: Self.reportInterval) { [self] in
            onLoop { node in
                guard !node.isStopped else { return }
                node.report()
                node.scheduleReports()
            }
        }
    }

    /// Sends a report to all connected peers.
    func report() {
        for member in connections?.onLoop({ $0.connected }) ?? [] { report(to: member) }
    }

    /// Sends a report soon, as connections have changed or a job has begun.
    func reportSoon() {
        guard !isReportDue, !isStopped else { return }
        isReportDue = true
        loop.schedule(after: Self.reportPause) { [self] in
            onLoop { node in
                node.isReportDue = false
                if !node.isStopped { node.report() }
            }
        }
    }

    func report(to member: MemberID) {
        let askedAt = loop.now
        let payload = ownReport.bytes
        loop.spawn {
            let outcome = await self.askDirectly(
                member, of: Self.reportGroup, payload, deadline: askedAt + Self.reportTimeout)
            self.hear(outcome, from: member, askedAt: askedAt)
        }
    }

    private var ownReport: NodeReport {
        var report = NodeReport(
            versions: supportedVersions, wallTime: loop.wallTime, unfitness: ownUnfitness,
            connected: connections?.onLoop { $0.connected } ?? [], settings: ownSettings)
        if version.supports(.healing) || isLarge {
            report.activity = NodeReport.Activity(
                steadyMilliseconds: UInt32(
                    clamping: probation.steadyTime(at: loop.now).wholeMilliseconds),
                load: UInt8(clamping: gossip?.ownLoad ?? 0))
            report.activity?.pace = pace.reported
            report.activity?.hasCallers = budget.onLoop { $0.hasOwnCallers }
            report.activity?.hasJob = budget.onLoop { $0.hasOwnJob }
        }
        return report
    }

    private func hear(_ outcome: AskOutcome, from member: MemberID, askedAt: MonotonicInstant) {
        guard currentMembers[member] != nil else { return }
        switch outcome {
        case .answer(let bytes):
            guard let report = try? NodeReport(bytes) else { return noteRefusal() }
            let now = loop.now
            if isNeighbour(member) {
                peerReports.clocks.note(report.wallTime, of: member, askedAt: askedAt, heardAt: now)
            }
            peerReports.hear(report, from: member, at: now)
        case .moved:
            peerReports.hearFirstRelease(from: member, at: loop.now)
        case .overloaded, .lost, .unreachable:
            break
        }
    }

    /// Answers a peer's report with this node's.
    func answer(report bytes: [UInt8], from member: MemberID) -> AskAnswer {
        guard let report = try? NodeReport(bytes) else {
            noteRefusal()
            return .moved(to: nil)
        }
        peerReports.hear(report, from: member, at: loop.now)
        if report.activity?.hasCallers == true { budget.onLoop { $0.notePeersCallers() } }
        if report.activity?.hasJob == true { budget.onLoop { $0.notePeersJob() } }
        return .answer(ownReport.bytes)
    }

    // MARK: Eligible leaders

    /// The reason why this node should not lead, whatever the topology says; usually nil.
    var ownUnfitness: LeaderUnfitness? {
        let ending: LeaderUnfitness? = isEnding ? .stopping : nil
        let full: LeaderUnfitness? = journal.refusal != nil || !hasStoreRoom ? .diskIsFull : nil
        let closed: LeaderUnfitness? = keyState.isVaultAvailable ? nil : .vaultIsUnavailable
        let known = ending ?? full ?? closed ?? (isClockOff ? .clockIsOff : nil)
        return known ?? (wasCutOff ? .wasCutOff : nil)
    }

    private var isClockOff: Bool {
        if case .off = currentClockState { true } else { false }
    }

    /// The same for any node, by its last report. Loop only.
    public nonisolated func unfitness(of member: MemberID) -> LeaderUnfitness? {
        onLoop { node in
            member == node.seat.member
                ? node.ownUnfitness : node.peerReports.unfitness(of: member, at: node.loop.now)
        }
    }

    /// Announces that this node is stopping, before it transfers any leadership: a peer that is
    /// stopping as well must not transfer it back.
    public func prepareToStop() {
        guard !isEnding else { return }
        isEnding = true
        report()
    }

    // MARK: Time

    private var currentClockState: ClockState {
        guard connections != nil, currentMembers.all.count > 1 else { return .right }
        // The standby set of a release may be half of the nodes, and fail as a whole.
        let absentCount =
            ownTopology.release == nil
            ? ownTopology.dead.count
            : currentMembers.peers.count {
                ownTopology.isDead($0.id) || ownTopology.isStandby($0.id) && !hears($0.id)
            }
        let livingCount = max(2, currentMembers.all.count - absentCount)
        return peerReports.clocks.judge(
            loop.wallTime, at: loop.now,
            memberCount: mesh.neighbours == nil ? livingCount : mesh.clockCount)
    }

    /// This node's clock, compared with its peers'. Loop only.
    public nonisolated var clockState: ClockState { onLoop { $0.currentClockState } }

    /// Civil time, if it is known. Loop only.
    public nonisolated var time: ClusterTime { onLoop { $0.currentTime } }

    private var currentTime: ClusterTime {
        let wallTime = loop.wallTime
        let count = currentMembers.all.count
        guard connections != nil, count > 1 else { return .own(wallTime) }
        switch currentClockState {
        case .right: return .agreed(wallTime)
        case .off(let ahead): return .agreed(wallTime.advanced(byMilliseconds: -ahead))
        case .disputed: return .unknown(wallTime)
        case .unheard:
            // Peers of the first release do not report their time: this clock has to do.
            let isAmongOlder = peerReports.countOfFirstRelease(at: loop.now) >= count / 2
            return isAmongOlder ? .own(wallTime) : .unknown(wallTime)
        }
    }

    // MARK: Versions

    /// The versions that a node supports; nil without a recent report. Loop only.
    public nonisolated func versions(of member: MemberID) -> SupportedVersions? {
        onLoop { node in
            member == node.seat.member
                ? supportedVersions : node.peerReports.versions(of: member, at: node.loop.now)
        }
    }

    /// The first node that keeps the cluster below a version. Loop only.
    public nonisolated func obstacle(to version: ClusterVersion) -> String? {
        obstacle(to: version, in: topology)
    }

    /// The first node that keeps the cluster from a feature. Loop only.
    public nonisolated func obstacle(to feature: ClusterFeature) -> String? {
        obstacle(to: feature.version, in: topology)
    }

    /// The first node that prevents a version: it does not support it, or has not reported
    /// recently. Loop only.
    nonisolated func obstacle(to version: ClusterVersion, in topology: Topology) -> String? {
        topology.nodes.first { node in
            versions(of: node.id)?.contains(version) != true
        }?.name
    }

    /// Whether the member is running: this node or a peer is connected to it. Loop only.
    package nonisolated func isPresent(_ member: MemberID) -> Bool {
        onLoop { node in
            if member == node.seat.member || node.isConnected(member) { return true }
            guard node.mesh.neighbours == nil else { return node.peerReports.told[member] != nil }
            return !node.peerReports.members(connectedTo: member, at: node.loop.now).isEmpty
        }
    }
}
