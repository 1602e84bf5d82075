package import Cluster
package import Environment
package import Firewall
import Gateway
package import MerchantAPI
import Payments
package import Primitives

// A node's copy of the firewall's policy. It comes from the node's replica of the operators' shard,
// or from a peer with a newer one, so that no request waits for that shard or needs its quorum.
//
//   ask                        answer
//   compare  version           version, and the book if it is newer
//   offer    book              nothing
//   explain  id                the finding, if the peer has it
//   hits                       ids of rules, and their counts

/// Keeps the policy of the `FrontDoor` current, and changes it.
package actor FirewallKeeper: LoopActor, FirewallStore, AskHandler {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private enum Ask: UInt8 {
        case compare, offer, explain, hits
    }

    package nonisolated let door: FrontDoor
    private let cluster: ClusterNode
    private let replica: Replica<GatewayMachine>
    private let router: GatewayRouter
    private let random: any RandomSource
    private var book = FirewallBook()
    private var current = FirewallPolicy()
    private var hasReadReplica = false
    private var isStopped = false

    private static let group = GroupID(.max - 220)
    /// A round trip to another region.
    private static let timeout = Duration.seconds(1)

    /// - Parameter replicas: of all merchants' shards.
    init(
        _ door: FrontDoor, _ cluster: ClusterNode, _ replicas: [Replica<GatewayMachine>],
        _ router: GatewayRouter, random: any RandomSource
    ) {
        self.door = door
        self.cluster = cluster
        self.router = router
        self.random = random
        replica = replicas[FirewallBook.id.stem.slot.shard(of: replicas.count)]
        loop = cluster.loop
    }

    /// Returns once the stored policy is in force, so that no request comes before its rules.
    func start() async {
        await door.use(self)
        await cluster.answer(for: Self.group, by: self)
        _ = Task { await self.follow() }
        guard cluster.version.supports(.firewall), replica.host.isReplica else { return }
        // Bounded, as a damaged row is repaired by peers, which connect only after this.
        let end = loop.now + Self.timeout
        while !hasReadReplica, loop.now < end { await loop.sleep(for: .milliseconds(1)) }
    }

    func stop() { isStopped = true }

    /// The newest policy that this node or a neighbour has.
    package func policy() async -> FirewallPolicy {
        await readReplica()
        await compare(with: cluster.connectedPeers)
        return current
    }

    /// Returns once the change is committed, and the reachable nodes have it.
    package func change(_ change: FirewallChange) async throws(FirewallMistake) -> FirewallPolicy {
        guard cluster.version.supports(.firewall) else {
            throw FirewallMistake(.tooOld, "the firewall can be changed once all nodes are updated")
        }
        _ = await policy()
        let deadline = loop.now + Node.accountDeadline
        while loop.now < deadline {
            var next = current
            if case .addRule(let text, let owner) = change {
                try RequestRules.check(text, of: owner, in: next, hasAtlas: door.atlas != nil)
            }
            try next.apply(change, at: cluster.time.timestamp)
            let wanted = FirewallBook(version: book.version, content: next.encoded)
            let request = MerchantRequest(
                merchant: .operators, isLive: false,
                requestID: "op_" + Base62.random(14, from: random), claim: .minted(from: random),
                command: .object(.edit(.replaceFirewall(wanted))), deadline: deadline)
            guard case .outcome(.record(.firewall(let stored)), _) = await router.perform(request)
            else { break }
            take(stored)
            // Otherwise another change came first.
            guard stored.content == wanted.content else { continue }
            _ = await ask(cluster.runningPeers, .offer, stored)
            return next
        }
        throw FirewallMistake(.unavailable, "the change was not confirmed in time: repeat it")
    }

    /// Nil for a text that is no id of a refusal.
    package func explain(_ id: String) async -> Finding? {
        guard let told = Finding(id: id, current) else { return nil }
        if let own = await door.findings[id] { return own }
        let answers = await ask(cluster.runningPeers, .explain, id)
        return answers.compactMap { try? Finding(encoded: $0.bytes) }.first ?? told
    }

    package func hits() async -> [String: Int] {
        var sums = await door.hits
        for answer in await ask(cluster.runningPeers, .hits, "") {
            var reader = ByteReader(answer.bytes)
            while let id = try? reader.field(String.self), let count = try? reader.field(Int.self) {
                sums[id, default: 0] += count
            }
        }
        return sums
    }

    // MARK: The copy

    /// Compares with each neighbour once. After that, only a cluster with a policy sends anything:
    /// to one neighbour a second.
    private func follow() async {
        var (greeted, turn) = (Set<MemberID>(), 0)
        let startEnd = loop.now + .seconds(3)
        while !isStopped {
            await readReplica()
            hasReadReplica = true
            let peers = await cluster.connectedPeers
            let due = book.version > 0 && !peers.isEmpty ? peers[turn % peers.count] : nil
            greeted.formUnion(
                await compare(with: peers.filter { $0 == due || !greeted.contains($0) }))
            turn += 1
            await loop.sleep(for: loop.now < startEnd ? .milliseconds(100) : .seconds(1))
        }
    }

    private func readReplica() async {
        guard cluster.version.supports(.firewall), replica.host.isReplica,
            let stored = await replica.firewallBook()
        else { return }
        // After a restore, the original's later change replaces one of the same version.
        if stored.version >= book.version, stored != book { use(stored) }
    }

    /// Returns the peers that have answered.
    @discardableResult
    private func compare(with peers: [MemberID]) async -> [MemberID] {
        let answers = await ask(peers, .compare, book.version)
        var behind: [MemberID] = []
        for (peer, bytes) in answers {
            var reader = ByteReader(bytes)
            guard let version = try? reader.field(UInt64.self) else { continue }
            take(try? reader.field(FirewallBook?.self))
            if version < book.version { behind.append(peer) }
        }
        _ = await ask(behind, .offer, book)
        return answers.map(\.peer)
    }

    private func take(_ other: FirewallBook?) {
        if let other, other.version > book.version { use(other) }
    }

    private func use(_ other: FirewallBook) {
        guard let policy = try? FirewallPolicy(encoded: other.content) else { return }
        (book, current) = (other, policy)
        door.onLoop { $0.use(policy) }
    }

    // MARK: Peers

    private func ask(
        _ peers: [MemberID], _ kind: Ask, _ subject: some BinaryField
    ) async -> [(peer: MemberID, bytes: [UInt8])] {
        guard !peers.isEmpty, cluster.version.supports(.firewall) else { return [] }
        var writer = ByteWriter()
        writer.fields(kind.rawValue, subject)
        return await PeerRound(cluster).ask(
            peers, of: Self.group, writer.bytes, deadline: loop.now + Self.timeout)
    }

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        (try? await answer(payload)).map { .answer($0) } ?? .overloaded
    }

    private func answer(_ payload: [UInt8]) async throws(DecodingError) -> [UInt8] {
        var (reader, writer) = (ByteReader(payload), ByteWriter())
        switch Ask(rawValue: try reader.readByte()) {
        case .compare:
            let version: UInt64 = try reader.field()
            writer.fields(book.version, book.version > version ? book : nil)
        case .offer: take(try reader.field(FirewallBook.self))
        case .explain:
            let id: String = try reader.field()
            if let finding = await door.findings[id] { writer.fields(finding) }
        case .hits:
            for (id, count) in await door.hits.sorted(by: <) {
                writer.fields(id, min(count, Int(Int32.max)))
            }
        case nil: throw .invalid(what: "ask about the firewall", offset: 0)
        }
        return writer.bytes
    }
}

/// Asks several peers concurrently. Awaiting the values of tasks would leave the loop.
private actor PeerRound: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let cluster: ClusterNode
    private var answers: [(peer: MemberID, bytes: [UInt8])] = []
    private var endedCount = 0

    init(_ cluster: ClusterNode) {
        self.cluster = cluster
        loop = cluster.loop
    }

    /// - Precondition: there is a peer.
    func ask(
        _ peers: [MemberID], of group: GroupID, _ payload: [UInt8], deadline: MonotonicInstant
    ) async -> [(peer: MemberID, bytes: [UInt8])] {
        await loop.suspend { (done: Resumption<Void>) in
            for peer in peers {
                Task {
                    let outcome = await cluster.ask(peer, of: group, payload, deadline: deadline)
                    if case .answer(let bytes) = outcome { answers.append((peer, bytes)) }
                    endedCount += 1
                    if endedCount == peers.count { done.resume() }
                }
            }
        }
        return answers
    }
}
