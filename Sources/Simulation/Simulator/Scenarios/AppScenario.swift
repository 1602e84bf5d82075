import Environment
import Gateway
import MerchantAPI
import Node
import Payments
import Primitives
import Records

/// An app makes endpoints and devices while its merchant disconnects it, and the shard's leader
/// crashes. Nothing of the app may go on, also after a new consent, and all of the merchant must.
///
/// Simulated nodes sign no tokens, so the app sends its token's handle to the gateway itself.
public enum AppScenario {
    /// The broken promises.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            try play(GatewayWorld(world, nodeCount: 3, shardCount: 1, grows: false))
        }
    }

    /// Enough for several entries of revocations.
    private static let deviceCount = 30

    private static let device = ObjectCommand.device(
        .register(DeviceRegistration(publicKey: [4], label: nil, metadata: [])))
    private static let endpoint = ObjectCommand.edit(
        .createEndpoint(
            NewEndpoint(
                url: "http://app.example/", events: ["payout.paid"], description: nil, metadata: [],
                secret: "whsec_1", apiVersion: nil)))

    private static func play(_ gateway: GatewayWorld) throws -> [String] {
        let world = gateway.world
        gateway.start()
        guard try gateway.becomesReady(within: .seconds(30)) else { return ["no start"] }
        let shop = AppDesk(gateway)
        let token = try shop.connect(code: 1)
        for command in [endpoint, device] { _ = try shop.perform(command) }
        _ = try shop.perform(endpoint, token: token)
        for _ in 0..<deviceCount { _ = try shop.perform(device, token: token) }

        guard let leader = gateway.nodes.first(where: { $0.servingTerm(of: shop.group) != nil })
        else { return ["no leader"] }
        let others = gateway.nodes.filter { $0 !== leader }
        let end = shop.begin(.oauth(shop.client, .end(code: nil)), at: others[0])
        for command in [device, endpoint, device] {
            _ = shop.begin(command, token: token, at: others[1])
        }
        try world.run(for: .milliseconds(Int.random(in: 0...40, using: &world.random)))
        leader.crash(.kill)
        try shop.desk.wait("the disconnection") { end.isDone }
        leader.restart()
        if end.record == nil { _ = try shop.perform(.oauth(shop.client, .end(code: nil))) }

        var found = try shop.violations("after the disconnection")
        _ = try shop.connect(code: 2)
        found += try shop.violations("after a new consent")
        return found + gateway.nodes.flatMap(\.process.haltReasons)
    }
}

/// Commands and lists of one merchant, and of an app in its name.
private struct AppDesk {
    let gateway: GatewayWorld
    let desk: SimulatedOperator
    let client: OAuthClientID
    private let random: SimulatedRandom
    private let owner: MerchantMode

    var group: GroupID { gateway.askedGroup }

    init(_ gateway: GatewayWorld) {
        (self.gateway, desk) = (gateway, SimulatedOperator(gateway: gateway))
        random = SimulatedRandom(SeededRandom(seed: gateway.world.random.next()))
        owner = MerchantMode(merchant: gateway.merchant, isLive: false)
        client = OAuthClientID(owner: owner, random: random)
    }

    /// Returns the handle of a token.
    func connect(code: UInt8) throws -> [UInt8] {
        let scope = OAuthScope("devices:write webhook_endpoints:write")!
        let terms = ClientTerms(
            name: "App", scope: scope, credential: .absent, redirectURIs: [], needsProof: false)
        let offer = CodeTerms(code: [code], redirectURI: "", challenge: "")
        _ = try perform(.oauth(client, .consent(terms, scope, member: "", offer, proofKey: nil)))
        let exchange = OAuthChange.exchange(
            secret: [code], code: [code], next: [code, 0], proofKey: nil)
        let grant = OAuthGrant(record: try perform(.oauth(client, exchange)))
        let source = client.grant(of: owner.merchant)
        return grant?.tokens.newHandle(of: source, random: random).bytes ?? []
    }

    func begin(_ command: ObjectCommand, token: [UInt8]? = nil, at node: SimulatedNode) -> AppReply
    {
        let (reply, claim) = (AppReply(), IdempotencyClaim.minted(from: random))
        node.begin { [owner, client] node in
            let gateway = node.service.gateway
            defer { reply.isDone = true }
            guard gateway.clusterVersion.supports(.makers) else { return }
            var request = MerchantRequest(
                merchant: owner.merchant, isLive: false, requestID: "req_app", claim: claim,
                command: .object(command), deadline: node.service.loop.now + .seconds(25),
                keyDigest: token)
            let maker = token == nil ? Maker.key(shown: "shop") : .app(client)
            request.record(maker, in: gateway.clusterVersion)
            if case .outcome(.record(let record), _) = await gateway.perform(request) {
                reply.record = record
            }
        }
        return reply
    }

    /// Repeats the command until it succeeds.
    func perform(_ command: ObjectCommand, token: [UInt8]? = nil) throws -> MerchantRecord {
        var record: MerchantRecord?
        try desk.wait("a command about an app") {
            record = try wait(for: begin(command, token: token, at: anyNode())).record
            return record != nil
        }
        return record!
    }

    func violations(_ moment: String) throws -> [String] {
        try [RecordKind.endpoint, .device].flatMap { kind -> [String] in
            let makers = try list(kind).filter { Device(record: $0)?.isRevoked != true }
                .map { $0.maker?.kindName ?? "none" }
            return Set(makers) == ["key"] ? [] : ["\(moment), each \(kind) at work: \(makers)"]
        }
    }

    private func list(_ kind: RecordKind) throws -> [MerchantRecord] {
        var records: [MerchantRecord]?
        try desk.wait("a list") {
            let reply = AppReply()
            anyNode().begin { [owner] node in
                let answer = await node.service.gateway.ask(
                    .objects(ObjectPage(kind: .all(kind), limit: 100)),
                    by: MerchantAsker(merchant: owner.merchant, isLive: false),
                    deadline: node.service.loop.now + .seconds(25))
                if case .success(let page?) = answer { reply.records = page.items }
                reply.isDone = true
            }
            records = try wait(for: reply).records
            return records != nil
        }
        return records ?? []
    }

    private func anyNode() -> SimulatedNode {
        let running = gateway.nodes.filter { $0.running != nil }
        return running.randomElement(using: &gateway.world.random) ?? gateway.nodes[0]
    }

    /// Longer than a request's deadline, as a node that is starting drops it.
    private func wait(for reply: AppReply) throws -> AppReply {
        _ = try gateway.world.run(limit: gateway.world.elapsed + .seconds(26)) { reply.isDone }
        return reply
    }
}

// Proof: a world and all its loops run on one thread.
private final class AppReply: @unchecked Sendable {
    var isDone = false
    var record: MerchantRecord?
    var records: [MerchantRecord]?
}
