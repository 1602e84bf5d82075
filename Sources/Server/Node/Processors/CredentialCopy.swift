package import Cluster
package import Connectors
package import Environment
import Gateway
import Links
package import Payments
package import Primitives
import Records

// A node's copy of the `CredentialBook`, in memory. It is read from the node's replica of the
// operators' shard, or taken from a peer with a newer one. Neither needs a leader, so payments and
// notifications go on while that shard has no quorum.
//
//   ask      the asker's version, and after a change its book
//   answer   the peer's book, if it is newer; otherwise empty, or a refusal until it has caught up
//
// After a restart of all nodes, the newest book may be only in the shard's log until that has a
// leader. So a copy has caught up once its node has led the shard, or a peer has answered empty.

/// Keeps the credentials of links at hand.
package actor CredentialCopy: LoopActor, LinkCredentials {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private struct Key: Hashable {
        let link: String
        let merchant: MerchantID?
    }

    private nonisolated let cluster: ClusterNode
    private let replica: Replica<GatewayMachine>
    /// Where test time has begun in the past, so have the accounts' books.
    private nonisolated let firstTestLead: Int64
    private(set) var book = CredentialBook(created: Timestamp(milliseconds: 0))
    private var entries: [Key: CredentialBook.Entry] = [:]
    private var isStopped = false
    private var memories: [Key: AccountMemory] = [:]
    /// The last time that each credential was asked for its account.
    private var askedAt: [Key: MonotonicInstant] = [:]
    /// Weak, as the node holds this copy.
    private weak var node: Node?
    private final var mayBeBehind = true

    /// A node that has missed a change has it within so many times the number of its peers.
    private static let interval = Duration.seconds(1)
    /// Between two questions to a key that does not tell its account: processors ration reads.
    private static let askPause = Duration.seconds(3600)
    /// A round trip to another region.
    private static let timeout = Duration.seconds(2)

    /// - Parameter replicas: of all merchants' shards.
    init(_ cluster: ClusterNode, _ replicas: [Replica<GatewayMachine>], firstTestLead: Int64) {
        (self.cluster, self.firstTestLead) = (cluster, firstTestLead)
        replica = replicas[CredentialBook.id.stem.slot.shard(of: replicas.count)]
        loop = cluster.loop
    }

    package nonisolated var version: UInt64 { onLoop { $0.book.version } }

    package final nonisolated var hasCaughtUp: Bool { onLoop { !$0.mayBeBehind } }

    package nonisolated func credential(of link: String, merchant: MerchantID?) -> LinkCredential? {
        let key = Key(link: link, merchant: merchant)
        guard let entry = onLoop({ $0.entries[key] }) else { return nil }
        var credential = entry.credential(at: cluster.time.timestamp)
        credential?.memory = onLoop { $0.memories[key] } ?? AccountMemory()
        credential?.changed = entry.changed
        return credential
    }

    package nonisolated func learnAccount(of link: String, merchant: MerchantID?) {
        onLoop { $0.learnAccount(of: Key(link: link, merchant: merchant)) }
    }

    private func learnAccount(of key: Key) {
        guard let node, !isStopped, cluster.version.supports(AccountMemory.feature),
            askedAt[key].map({ loop.now - $0 >= Self.askPause }) ?? true
        else { return }
        askedAt[key] = loop.now
        loop.spawn {
            let mayLearn = await CredentialStore(node).learnAccount(of: key.link, key.merchant)
            if !mayLearn { self.askedAt[key] = nil }
        }
    }

    package nonisolated func accounts(of link: String) -> [(
        merchant: MerchantID?, since: Timestamp
    )] {
        onLoop { $0.book.entries }.filter { $0.link == link }
            .map { ($0.merchant, $0.since.advanced(byMilliseconds: firstTestLead)) }
    }

    /// - Parameter isNeeded: whether a link of this node has credentials.
    func start(isNeeded: Bool, for node: Node) async {
        self.node = node
        await cluster.answer(for: ClusterNode.credentialGroup, by: self)
        if isNeeded { loop.spawn { await self.follow() } }
    }

    func stop() { isStopped = true }

    private func follow() async {
        var turn = 0
        while !isStopped {
            await readReplica()
            let peers = cluster.version.supports(.processors) ? await cluster.connectedPeers : []
            // After a start, any peer may be the only one that has the book.
            let asksAll = book.version == 0 || mayBeBehind || peers.isEmpty
            let asked = asksAll ? peers : [peers[turn % peers.count]]
            await exchange(with: asked, offering: false)
            turn += 1
            await loop.sleep(for: Self.interval)
        }
    }

    package func refresh() async {
        await readReplica()
        await exchange(with: reachablePeers, offering: false)
    }

    /// Gives the book to all reachable peers.
    func spread() async { await exchange(with: reachablePeers, offering: true) }

    private var reachablePeers: [MemberID] {
        get async {
            guard cluster.version.supports(.processors) else { return [] }
            return await cluster.runningPeers
        }
    }

    func readReplica() async {
        let isLeader = replica.host.servingTerm != nil
        defer { if isLeader { mayBeBehind = false } }
        guard replica.host.isReplica, let stored = await replica.credentialBook() else { return }
        // After a restore, the original's later change replaces one of the same version.
        if stored.version >= book.version, stored != book { use(stored) }
    }

    private func exchange(with peers: [MemberID], offering: Bool) async {
        var writer = ByteWriter()
        writer.fields(book.version, offering ? book : nil)
        let (ask, deadline) = (writer.bytes, loop.now + Self.timeout)
        guard !peers.isEmpty else { return }
        var openCount = peers.count
        await loop.suspend { (done: Resumption<Void>) in
            for peer in peers {
                loop.spawn {
                    await self.ask(peer, ask, deadline: deadline)
                    openCount -= 1
                    if openCount == 0 { done.resume() }
                }
            }
        }
    }

    private func ask(_ peer: MemberID, _ payload: [UInt8], deadline: MonotonicInstant) async {
        let outcome = await cluster.ask(
            peer, of: ClusterNode.credentialGroup, payload, deadline: deadline)
        guard case .answer(let bytes) = outcome else { return }
        if bytes.isEmpty { mayBeBehind = false } else { take(try? CredentialBook(encoded: bytes)) }
    }

    private func take(_ other: CredentialBook?) {
        if let other, other.version > book.version { use(other) }
    }

    private func use(_ other: CredentialBook) {
        book = other
        let before = entries
        (entries, memories) = ([:], [:])
        for entry in other.entries {
            entries[Key(link: entry.link, merchant: entry.merchant)] = entry
        }
        for account in other.accounts {
            memories[Key(link: account.link, merchant: account.merchant)] = account.memory
        }
        askedAt = askedAt.filter { entries[$0.key] == before[$0.key] }
        if node != nil { loop.spawn { await self.node?.links.updateMetrics() } }
    }

    private func answer(_ payload: [UInt8]) async -> AskAnswer {
        var reader = ByteReader(payload)
        guard let version = try? reader.field(UInt64.self) else { return .overloaded }
        take(try? reader.field(CredentialBook?.self))
        await readReplica()
        if book.version > version { return .answer(book.encoded) }
        return mayBeBehind ? .overloaded : .answer([])
    }
}

extension CredentialCopy: AskHandler {
    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        await answer(payload)
    }
}

extension CredentialBook.Entry {
    func credential(at now: Timestamp) -> LinkCredential? {
        fields.apiKey.map {
            LinkCredential(
                apiKey: $0.secret, noticeSecrets: noticeSecrets(at: now), account: fields.account,
                reportKey: fields.reportKey?.secret, clientID: fields.clientID,
                certificate: fields.certificate)
        }
    }
}
