package import Cluster
package import Environment
package import Firewall
import Gateway
package import MerchantAPI
import Payments
package import Primitives
import Records

// The firewall's policy comes to a node as a `BookCopy`. Peers also ask each other:
//
//   ask                        answer
//   explain  id                the finding, if the peer has it
//   hits                       ids of rules, and their counts

/// Keeps the policy of the `FrontDoor` current, and changes it.
package actor FirewallKeeper: LoopActor, FirewallStore, AskHandler {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private enum Ask: UInt8 {
        case explain = 2
        case hits
    }

    package nonisolated let door: FrontDoor
    private let cluster: ClusterNode
    private let stored: BookCopy<FirewallBook>
    private let router: GatewayRouter
    private let random: any RandomSource

    private var book: FirewallBook { stored.onLoop { $0.book } }
    private var current: FirewallPolicy {
        (try? FirewallPolicy(encoded: book.content)) ?? FirewallPolicy()
    }

    /// - Parameter replicas: of all merchants' shards.
    init(
        _ door: FrontDoor, _ cluster: ClusterNode, _ replicas: [Replica<GatewayMachine>],
        _ router: GatewayRouter, random: any RandomSource
    ) {
        self.door = door
        self.cluster = cluster
        self.router = router
        self.random = random
        stored = BookCopy(
            FirewallBook(), group: GroupID(.max - 220), needs: .firewall, cluster, replicas
        ) { book in
            guard let policy = try? FirewallPolicy(encoded: book.content) else { return false }
            door.onLoop { $0.use(policy) }
            return true
        }
        loop = cluster.loop
    }

    /// Returns once the stored policy is in force, so that no request comes before its rules.
    func start() async {
        await door.use(self)
        await cluster.answer(for: stored.group, by: self)
        await stored.start()
    }

    func stop() async { await stored.stop() }

    /// The newest policy that this node or a neighbour has.
    package func policy() async -> FirewallPolicy {
        _ = await stored.newest()
        return current
    }

    /// Returns once the change is committed, and the reachable nodes have it.
    package func change(_ change: FirewallChange) async throws(FirewallMistake) -> FirewallPolicy {
        guard cluster.version.supports(.firewall) else {
            throw FirewallMistake(.tooOld, "the firewall can be changed once all nodes are updated")
        }
        _ = await policy()
        let deadline = loop.now + Node.requestTimeout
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
            guard case .outcome(.record(.firewall(let result)), _) = await router.perform(request)
            else { break }
            await stored.take(result)
            // Otherwise another change came first.
            guard result.content == wanted.content else { continue }
            await stored.spread(result)
            return next
        }
        throw FirewallMistake(.unavailable, "the change was not confirmed in time: repeat it")
    }

    /// Nil for a text that is no id of a refusal.
    package func explain(_ id: String) async -> Finding? {
        guard let told = Finding(id: id, current) else { return nil }
        if let own = await door.findings[id] { return own }
        let answers = await stored.ask(cluster.runningPeers, Ask.explain.rawValue, id)
        return answers.compactMap { try? Finding(encoded: $0.bytes) }.first ?? told
    }

    package func hits() async -> [String: Int] {
        var sums = await door.hits
        for answer in await stored.ask(cluster.runningPeers, Ask.hits.rawValue, "") {
            var reader = ByteReader(answer.bytes)
            while let id = try? reader.field(String.self), let count = try? reader.field(Int.self) {
                sums[id, default: 0] += count
            }
        }
        return sums
    }

    // MARK: Peers

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        (try? await answer(payload)).map { .answer($0) } ?? .overloaded
    }

    private func answer(_ payload: [UInt8]) async throws(DecodingError) -> [UInt8] {
        var (reader, writer) = (ByteReader(payload), ByteWriter())
        switch Ask(rawValue: try reader.readByte()) {
        case .explain:
            let id: String = try reader.field()
            if let finding = await door.findings[id] { writer.fields(finding) }
        case .hits:
            for (id, count) in await door.hits.sorted(by: <) {
                writer.fields(id, min(count, Int(Int32.max)))
            }
        case nil: return try await stored.answer(payload)
        }
        return writer.bytes
    }
}
