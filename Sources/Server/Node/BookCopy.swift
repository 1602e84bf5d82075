import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records

// A node's copy of a record of the operators. It comes from the node's replica of their shard, or
// from a peer with a newer one, so that no request waits for that shard or needs its quorum.
//
//   ask                        answer
//   compare  version           version, and the book if it is newer
//   offer    book              nothing

/// A record of which the operators have one, and every node a copy.
protocol OperatorsBook: StoredRecord {
    /// 0 before the first change.
    var version: UInt64 { get }
}

extension FirewallBook: OperatorsBook {}
extension FlagBook: OperatorsBook {}

/// Keeps the copy of a book current.
actor BookCopy<Book: OperatorsBook>: LoopActor, AskHandler {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private enum Ask: UInt8 {
        case compare, offer
    }

    private(set) var book: Book
    nonisolated let group: GroupID
    private let feature: ClusterFeature
    private let cluster: ClusterNode
    private let replica: Replica<GatewayMachine>
    private let adopt: @Sendable (Book) -> Bool
    private var hasReadReplica = false
    private var isStopped = false
    /// A round trip to another region.
    private let timeout = Duration.seconds(1)

    private var isSupported: Bool { cluster.version.supports(feature) }

    /// - Parameters:
    ///   - replicas: of all merchants' shards.
    ///   - adopt: puts a newer book in force, on the loop; false for one that it cannot read.
    init(
        _ empty: Book, group: GroupID, needs feature: ClusterFeature, _ cluster: ClusterNode,
        _ replicas: [Replica<GatewayMachine>],
        adopt: @escaping @Sendable (Book) -> Bool = { _ in true }
    ) {
        book = empty
        self.group = group
        self.feature = feature
        self.cluster = cluster
        self.adopt = adopt
        replica = replicas[MerchantID.operators.stem.slot.shard(of: replicas.count)]
        loop = cluster.loop
    }

    /// Returns once the stored book is in force, so that no request comes before its rules.
    func start() async {
        loop.spawn { await self.follow() }
        guard isSupported, replica.host.isReplica else { return }
        // Bounded, as a damaged row is repaired by peers, which connect only after this.
        let end = loop.now + timeout
        while !hasReadReplica, loop.now < end { await loop.sleep(for: .milliseconds(1)) }
    }

    func stop() { isStopped = true }

    /// The newest book that this node or a neighbour has.
    func newest() async -> Book {
        await readReplica()
        await compare(with: cluster.connectedPeers)
        return book
    }

    /// Returns once the reachable nodes have a book that was just committed.
    func spread(_ stored: Book) async {
        take(stored)
        _ = await ask(cluster.runningPeers, Ask.offer.rawValue, stored)
    }

    /// Compares with each neighbour once. After that, only a cluster with a book sends anything:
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
        guard isSupported, replica.host.isReplica,
            let stored: Book = await replica.operatorsBook()
        else { return }
        // After a restore, the original's later change replaces one of the same version.
        if stored.version >= book.version, stored != book { use(stored) }
    }

    /// Returns the peers that have answered.
    @discardableResult
    private func compare(with peers: [MemberID]) async -> [MemberID] {
        let answers = await ask(peers, Ask.compare.rawValue, book.version)
        var behind: [MemberID] = []
        for (peer, bytes) in answers {
            var reader = ByteReader(bytes)
            guard let version = try? reader.field(UInt64.self) else { continue }
            take(try? reader.field(Book?.self))
            if version < book.version { behind.append(peer) }
        }
        _ = await ask(behind, Ask.offer.rawValue, book)
        return answers.map(\.peer)
    }

    func take(_ other: Book?) {
        if let other, other.version > book.version { use(other) }
    }

    private func use(_ other: Book) {
        if adopt(other) { book = other }
    }

    // MARK: Peers

    /// - Parameter kind: from 2 on for the asks of the book's keeper.
    func ask(
        _ peers: [MemberID], _ kind: UInt8, _ subject: some BinaryField & Sendable
    ) async -> [(peer: MemberID, bytes: [UInt8])] {
        guard !peers.isEmpty, isSupported else { return [] }
        var writer = ByteWriter()
        writer.fields(kind, subject)
        return await PeerRound(cluster).ask(
            peers, of: group, writer.bytes, deadline: loop.now + timeout)
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        (try? await answer(payload)).map { .answer($0) } ?? .overloaded
    }

    func answer(_ payload: [UInt8]) throws(DecodingError) -> [UInt8] {
        var (reader, writer) = (ByteReader(payload), ByteWriter())
        switch Ask(rawValue: try reader.readByte()) {
        case .compare:
            let version: UInt64 = try reader.field()
            writer.fields(book.version, book.version > version ? book : nil)
        case .offer: take(try reader.field(Book.self))
        case nil: throw .invalid(what: "ask about a book", offset: 0)
        }
        return writer.bytes
    }
}

/// Asks several peers concurrently.
actor PeerRound: LoopActor {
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
                loop.spawn {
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
