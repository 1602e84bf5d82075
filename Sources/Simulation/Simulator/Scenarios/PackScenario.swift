import Environment
import Linearizability
import MerchantAPI
import Node
import Packs
import Payments
import Primitives
import StateStore
import Vault

/// One seeded run in which packs are installed under payments and crashes. Of six nodes in two
/// jurisdictions, only the first three have the shard that stores packs.
public enum PackScenario {
    public struct Verdict: Sendable {
        public let paymentCount: Int
        /// Shards that the node which was away got as snapshots.
        public let snapshotCount: Int
        /// Empty when every promise was kept.
        public let violations: [String]
    }

    public static func run(seed: UInt64) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> Verdict {
        let gateway = try GatewayWorld(
            world, nodeCount: 6, grows: false, jurisdictions: ["eu", "world"])
        (gateway.keepsLogFor, gateway.askedNodeCount) = (.zero, 3)
        gateway.start()
        let nodes = gateway.nodes
        let clients = gateway.makeClients(2, paymentCount: 15, ClientRecorder(gateway))
        guard try gateway.becomesReady(within: .seconds(30)) else {
            return Verdict(paymentCount: 0, snapshotCount: 0, violations: ["no cluster"])
        }
        for client in clients { client.start() }
        var found: [String] = []
        func expect(_ country: String, at places: some Sequence<Int>, _ moment: String) throws {
            for place in places {
                let seen = try gateway.cardCountry(at: place)
                if seen != country { found.append("node\(place + 1) says \(seen) \(moment)") }
            }
        }

        nodes[2].crash(.powerLoss)
        let (first, second) = (try pack("DE"), try pack("FR"))
        try gateway.install(first, at: 4)
        let victim = nodes[Int.random(in: 0...1, using: &world.random)]
        world.schedule(after: .milliseconds(Int64.random(in: 1...100, using: &world.random))) {
            victim.crash(.kill)
            victim.restart()
        }
        try gateway.install(second, at: 3)
        try world.run(for: .seconds(30))
        nodes[2].restart()
        try world.run(for: .seconds(15))
        try expect("FR", at: 0..<6, "after the installation")
        let snapshotCount = try nodes[2].openStore.installedStates().count
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(180),
            areClientsDone: { clients.allSatisfy(\.isDone) })
        found += GatewayChecks(final, clients: clients).violations()

        let id = second.head.id(sha256: sha256Digest)
        try gateway.persist(at: 5) { node in
            let change = PackChange.rollBack(from: id, at: node.now)
            return (try? await PackStore(node).packShelf(.cardRanges, after: change)) != nil
        }
        try world.run(for: .seconds(10))
        try expect("DE", at: 0..<6, "after the rollback")

        // A node's first card has to wait for the pack, whether that comes from disk or a peer.
        for node in nodes { node.crash(.powerLoss) }
        for node in nodes { node.restart() }
        try expect("DE", at: (0..<6).shuffled(using: &world.random), "after a power loss")
        try world.run(for: .seconds(10))
        for node in nodes[0...3] { node.crash(.kill) }
        nodes[3].restart()
        try expect("DE", at: [3], "without the shard")
        return Verdict(
            paymentCount: final.payments.count, snapshotCount: snapshotCount,
            violations: found + nodes.flatMap(\.process.haltReasons))
    }

    /// Two pieces.
    private static func pack(_ country: String) throws -> PackFile {
        let rows = (0..<8200).map { "\(40_000_000 + $0 * 2),\(country)\n" }
        var reader = RangeReader()
        try reader.read(Array(("bin,country\n" + rows.joined()).utf8)[...])
        try reader.read([])
        return try PackFile(
            .cardRanges, date: CivilDay(Timestamp(milliseconds: 0)), entryCount: rows.count,
            content: try reader.content(), sha256: sha256Digest)
    }
}

// Proof: a world and all its loops run on one thread.
private final class Attempted: @unchecked Sendable {
    var isDone: Bool?
    var country = "nothing"
}

extension GatewayWorld {
    /// Repeats work at a node until it succeeds, as an operator or a client would.
    func persist(
        at place: Int, _ work: @escaping @Sendable (isolated Node) async -> Bool
    ) throws {
        let limit = world.elapsed + .seconds(90)
        while world.elapsed < limit {
            let attempt = Attempted()
            if let running = nodes[place].running, let loop = nodes[place].process.incarnation?.loop
            {
                loop.start(running) { attempt.isDone = await work($0) }
                _ = try world.run(limit: limit) { attempt.isDone != nil }
            }
            if attempt.isDone == true { return }
            try world.run(for: .milliseconds(20))
        }
        world.fail("node\(place + 1) does not answer about packs")
    }

    fileprivate func install(_ pack: PackFile, at place: Int) throws {
        let id = pack.head.id(sha256: sha256Digest)
        try persist(at: place) { node in
            let staged = ShelvedPack(pack.head, id: id, signer: "operator", at: node.now)
            do {
                let shelf = try await PackStore(node).packShelf(.cardRanges, after: .stage(staged))
                for (number, piece) in pack.pieces.enumerated() where shelf.current?.id != id {
                    try await PackStore(node).storePiece(piece, at: number, of: .cardRanges)
                }
                try await PackStore(node).installPack(id, of: .cardRanges)
                return true
            } catch { return false }
        }
    }

    /// The country of the first live card that a node seals.
    fileprivate func cardCountry(at place: Int) throws -> String {
        let (sealed, merchant) = (Attempted(), merchant)
        try persist(at: place) { node in
            guard let number = try? CardNumber("4000001234567899".utf8),
                let expiry = CardExpiry(month: 12, year: 2099),
                let card = try? await node.service.tokenizer.tokenize(
                    number: number, expiry: expiry, as: PaymentMethodID(stem: merchant.stem),
                    of: merchant, isLive: true)
            else { return false }
            sealed.country = card.issuance.country?.code ?? "no country"
            return true
        }
        return sealed.country
    }
}
