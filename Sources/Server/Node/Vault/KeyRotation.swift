import Cluster
import Environment
import Keyring
import Primitives
import Topology
import Vault

// The shell of `Keyring`. Every node runs the same rounds, so that a rotation has no coordinator to
// lose:
//
//   exchange reports with the jurisdiction's nodes ─▶ merge ─▶ take the next step ─▶ store ─▶ use
//
// At rest a node of a large cluster asks its neighbours only, and treats the others as if they were
// down. News spreads from neighbour to neighbour, and a node that has a step to take asks all.

/// Rotates the keys of this node's jurisdiction.
actor KeyRotation: LoopActor, AskHandler {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    nonisolated let policy: KeyPolicy
    nonisolated let name: String
    nonisolated let jurisdiction: String
    private let vault: VaultKeeper
    private let resealer: Resealer
    private let custodyKeeper: CustodyKeeper
    private let cluster: ClusterNode
    private let random: any RandomSource
    /// The peers' answers in the last round.
    private var reports: [MemberID: KeyReport] = [:]
    /// In a large cluster, the answers of all peers when an operator last asked.
    private var surveyed: [MemberID: KeyReport] = [:]
    /// The calls of `askAtOnce` in flight, by number.
    private var polls: [Int: (answers: [MemberID: KeyReport], openCount: Int)] = [:]
    private var lastPoll = 0
    /// Whether a key waits for its retirement or destruction.
    private var hasGoal = false
    /// The version that an operator has asked for.
    private var wantedVersion: UInt32 = 0
    private var nextRoundAt: MonotonicInstant
    private var isStopped = false

    private static let busyInterval = Duration.milliseconds(500)
    /// A node that takes a step tells its peers, so rounds at rest only look at the calendar.
    private static let restInterval = Duration.seconds(10)
    private static let askTimeout = Duration.seconds(2)

    init(
        _ vault: VaultKeeper, _ resealer: Resealer, _ cluster: ClusterNode,
        _ configuration: NodeConfiguration, random: any RandomSource
    ) {
        self.vault = vault
        self.resealer = resealer
        self.cluster = cluster
        self.random = random
        custodyKeeper = CustodyKeeper(vault, cluster)
        policy = configuration.keyPolicy
        name = configuration.name
        jurisdiction = configuration.jurisdiction
        loop = cluster.loop
        nextRoundAt = cluster.loop.now
    }

    /// Before the groups start.
    func start() async {
        // No key was destroyed without the consent of a founder, or of a member that has sealed.
        let isFounder = cluster.seat.founding.nodes.contains { $0.id == cluster.seat.member }
        let isConfirmed = await vault.notedVersion != nil || isFounder
        cluster.updateKeys { ($0.maySeal, $0.completeAt) = (isConfirmed, loop.now) }
        await cluster.answer(for: ClusterNode.vaultGroup, by: self)
        loop.spawn {
            if isConfirmed { _ = await vault.noteVersion() }
            while !self.isStopped {
                await loop.sleep(for: cluster.maySeal ? Self.busyInterval : .milliseconds(50))
                guard loop.now >= nextRoundAt, !isStopped else { continue }
                nextRoundAt = loop.now + Self.restInterval
                if await !runRound() { nextRoundAt = loop.now }
            }
        }
    }

    func stop() {
        isStopped = true
        resealer.pursue(nil)
    }

    /// Has the next round stage this version, unless it exists by then.
    func want(_ version: UInt32) {
        wantedVersion = version
        nextRoundAt = loop.now
    }

    /// Orders new HSM keys on all nodes, and returns the round of that.
    ///
    /// - Parameter onlyOnce: whether an earlier order will do.
    func wantHSMKeys(onlyOnce: Bool) -> Int {
        let custodies = nodes.compactMap(\.report?.custody)
        let last = custodies.map(\.round).max() ?? 0
        let isMigrated =
            custodies.count == nodes.count && custodies.allSatisfy { $0.place != .token }
        let round = !onlyOnce ? last + 1 : isMigrated ? last : max(last, 1)
        custodyKeeper.want(round: round)
        nextRoundAt = loop.now
        return round
    }

    /// Orders the key-encryption key that was made for the custodians here; nil without one.
    func wantNextEncryptionKey() async -> ProtectedKeys.Copy? {
        try? await custodyKeeper.refresh()
        guard let next = custodyKeeper.keys?.next(after: keyring) else { return nil }
        custodyKeeper.want(next)
        nextRoundAt = loop.now
        return next
    }

    var custody: KeyCustody { custodyKeeper.custody }

    /// The jurisdiction's nodes, each with its last report.
    var nodes: [(name: String, report: KeyReport?)] {
        var own = ownReport
        own.custody = custody
        let known = cluster.isLarge ? surveyed : reports
        return members.map { ($0.name, $0.id == cluster.seat.member ? own : known[$0.id]) }
    }

    /// Brings `nodes` up to date, where rounds do not.
    func survey() async {
        if cluster.isLarge { surveyed = await askAtOnce(peers) }
    }

    private var members: [NodeRecord] {
        cluster.knownNodes.filter { $0.jurisdiction == jurisdiction }
    }
    private var peers: [MemberID] { members.map(\.id).filter { $0 != cluster.seat.member } }
    private var keyring: Keyring { vault.keys.keyring }

    private var ownReport: KeyReport {
        KeyReport(
            keyring: keyring, isConfirmed: cluster.maySeal, count: resealer.count,
            custody: cluster.version.supports(.residentKeys) ? custody : nil)
    }

    // MARK: A round

    /// Returns whether there is nothing more to do.
    private func runRound() async -> Bool {
        let (begun, before) = (loop.now, keyring)
        let olderCount = await exchangeReports()
        let heard = peers.compactMap { reports[$0] }
        let isSettled = await custodyKeeper.runRound(peers.map { ($0, reports[$0]) })
        let isComplete =
            heard.count + olderCount == peers.count
            && !heard.contains { $0.keyring.supersedes(keyring) }
        let unneeded = ownReport.unneededThrough
        let merged = heard.reduce(keyring) { $0.merging($1.keyring, unneededThrough: unneeded) }
        guard await vault.adopt(merged) else { return false }
        // A peer with another kind of vault confirms only a keyring that is as new as its own.
        let isCurrent = heard.allSatisfy { $0.keyring.sealing.number <= merged.newest.number }
        cluster.updateKeys { state in
            if isComplete { state.completeAt = begun }
            state.isKeyMissing = false
            if isCurrent, isComplete || olderCount > 0 || heard.contains(where: \.isConfirmed) {
                state.maySeal = true
            }
        }
        guard cluster.maySeal, await vault.noteVersion() else { return false }
        let isOpen = await !cluster.isClosed
        let isShared = heard.count == peers.count && keyring.isShared(by: heard)
        let isKept = await vault.copier.keep(
            isShared ? keyring : keyring.withoutStaged, mayWrite: isOpen)
        guard cluster.version.supports(.keyRotation), cluster.time.isKnown else {
            return isSettled && !keyring.isRotating
        }
        let now = cluster.time.timestamp
        let needed = keyring.versions.count > 1 ? await resealer.oldestKeyOfBackups(at: now) : .max
        let goal = policy.goal(of: keyring, at: now, needed: needed)
        hasGoal = goal != nil
        if heard.count == peers.count {
            // Counting begins once no node makes more to count.
            if heard.allSatisfy({ $0.keyring.sealing.number == keyring.sealing.number }) {
                resealer.pursue(goal)
            }
            _ = await vault.adopt(
                keyring.advanced(
                    by: heard + [ownReport], isRecoverable: isShared && isKept, at: now))
        }
        if goal == nil { resealer.pursue(nil) }
        if wantedVersion > keyring.newest.number || now >= policy.rotationDate(of: keyring),
            heard.allSatisfy({ $0.keyring.isKin(of: keyring) })
        {
            await stage(at: now)
        }
        // The wait for an operator's copy may take months.
        let (copy, isCopying) = (await vault.copier.status, await vault.copier.isBusy)
        let isAtRest = !keyring.isRotating || copy.isAwaited && !isCopying
        return isSettled && keyring == before && isAtRest && goal == nil
    }

    /// Returns the number of peers that run an older release, which has only the first key.
    private func exchangeReports() async -> Int {
        guard !cluster.isLarge else {
            reports = await askAtOnce(await peersOfRound())
            return 0
        }
        var olderCount = 0
        var answers: [MemberID: KeyReport] = [:]
        for peer in peers {
            let outcome = await cluster.ask(
                peer, of: ClusterNode.vaultGroup, ownReport.encoded,
                deadline: loop.now + Self.askTimeout)
            if case .answer(let bytes) = outcome { answers[peer] = try? KeyReport(encoded: bytes) }
            if case .moved = outcome { olderCount += 1 }
        }
        reports = answers
        return olderCount
    }

    private func peersOfRound() async -> [MemberID] {
        let isUnconfirmed = !cluster.maySeal && !reports.isEmpty
        let hasOldKeys = custody.hasOldKeys && custody.place != .token
        if keyring.isRotating || hasGoal || hasOldKeys || isUnconfirmed || cluster.isKeyMissing {
            // Fifty asks a second: a rotation lasts for as long as any node is down.
            await loop.sleep(for: .milliseconds(20) * peers.count)
            return peers
        }
        let (near, running) = (await cluster.connectedPeers, Set(await cluster.runningPeers))
        // The next one joins the jurisdiction's nodes in a ring, whichever are neighbours.
        let up = peers.filter(running.contains)
        let next = up.first { $0 > cluster.seat.member } ?? up.first
        return up.filter { $0 == next || near.contains($0) }
    }

    private func askAtOnce(_ peers: [MemberID]) async -> [MemberID: KeyReport] {
        guard !peers.isEmpty else { return [:] }
        // A connection may have to be opened first.
        let (ask, deadline) = (ownReport.encoded, loop.now + Self.askTimeout * 2)
        lastPoll += 1
        let poll = lastPoll
        polls[poll] = ([:], peers.count)
        await loop.suspend { (done: Resumption<Void>) in
            for peer in peers {
                loop.spawn {
                    if await self.ask(peer, ask, in: poll, deadline: deadline) { done.resume() }
                }
            }
        }
        return polls.removeValue(forKey: poll)?.answers ?? [:]
    }

    /// True when this was the poll's last open ask.
    private func ask(
        _ peer: MemberID, _ payload: [UInt8], in poll: Int, deadline: MonotonicInstant
    ) async -> Bool {
        let outcome = await cluster.ask(
            peer, of: ClusterNode.vaultGroup, payload, deadline: deadline)
        if case .answer(let bytes) = outcome {
            polls[poll]?.answers[peer] = try? KeyReport(encoded: bytes)
        }
        polls[poll]?.openCount -= 1
        return polls[poll]?.openCount == 0
    }

    private func stage(at now: Timestamp) async {
        // The original of a closed cluster may have given the next number to another key.
        guard !keyring.isRotating, await !cluster.isClosed, await vault.failure == nil else {
            return
        }
        let made = await vault.use { [random, check = keyring.check] vault throws(VaultError) in
            try vault.key(for: check).makeKey(random: random)
        }
        guard case .success(let key) = made, let next = keyring.staging(key, at: now) else {
            return
        }
        _ = await vault.adopt(next)
    }

    private func export(_ request: KeyRequest, to asker: MemberID) async -> AskAnswer {
        guard let member = members.first(where: { $0.id == asker }) else { return .overloaded }
        guard request.check == keyring.check else {
            return .answer(Enrollment.refused("it has another key now").encoded)
        }
        let answer = await vault.export(to: request.publicKey)
        if case .granted = answer { vault.tell(.encryptionKeyExported(to: member.name)) }
        return .answer(answer.encoded)
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        if let request = try? KeyRequest(encoded: payload) {
            return await export(request, to: asker)
        }
        return onLoop { rotation in
            guard rotation.peers.contains(asker), let report = try? KeyReport(encoded: payload)
            else {
                return .overloaded
            }
            let last = rotation.reports[asker]
            let hasNews =
                rotation.vault.firstProtectedKeys != nil && report.custody != last?.custody
            // Rounds of a large cluster may not ask this peer in turn.
            let isAlike =
                last == nil && rotation.cluster.isLarge && report.keyring == rotation.keyring
                && report.custody?.round ?? 0 <= rotation.custody.round
            if !isAlike, report.keyring != last?.keyring || hasNews {
                rotation.nextRoundAt = loop.now
            }
            return .answer(rotation.ownReport.encoded)
        }
    }
}
