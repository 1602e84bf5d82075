import Acquirer
public import ISO8583
import ISO8583Connector
import Payments
import Primitives

/// One seeded run in which the merchants of four shards share two terminals, while leaders die.
/// The acquirer refuses what it has not assigned, and its journal is the judge.
public enum TerminalScenario {
    public struct Verdict: Sendable {
        /// The shards whose STANs the acquirer has seen on each terminal.
        public let shardsByTerminal: [String: Set<Int>]
        public let nodeStartCount: Int
        /// Empty when every promise was kept.
        public let violations: [String]
    }

    private static let shardCount = 4
    private static let faultDuration = Duration.seconds(20)

    /// - Parameter dialect: nil for the standard one.
    public static func run(seed: UInt64, dialect: Dialect? = nil) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try GatewayWorld(
                world, nodeCount: 3, shardCount: shardCount, grows: false)
            gateway.addMerchants(shardCount - 1)
            if let dialect { gateway.dialect = dialect }
            let merchants = gateway.merchants
            assign(to: merchants.map(\.0), in: gateway)
            let clients = merchants.enumerated().map { number, merchant in
                let sender = RequestSender(
                    name: "c\(number)", number: number, gateway: gateway,
                    recorder: ClientRecorder(gateway, secretKey: merchant.1),
                    seed: world.random.next(), flaw: nil)
                return SimulatedClient(sender, paymentCount: 12, contends: false, contentionSeed: 0)
            }
            return try verdict(of: try play(gateway, clients), gateway, clients)
        }
    }

    static func assign(to merchants: [MerchantID], in gateway: GatewayWorld) {
        var link = LinkIdentities(
            common: AcquirerIdentity(category: "5942", terminals: ["1", "2"]))
        // Reservations of two STANs, so that a new leader meets one that is half used.
        link.stanMax = 9999
        for (number, merchant) in merchants.enumerated() {
            link.merchants[merchant] = AcquirerIdentity(merchantNumber: "M\(number)")
        }
        gateway.identities = ["acquirer": link]
        gateway.assignments = Assignments(
            merchants: Set(link.merchants.values.compactMap(\.merchantNumber)),
            terminals: Set(link.common.terminals))
    }

    /// The seed's faults, and a crash of each node in turn.
    private static func play(_ gateway: GatewayWorld, _ clients: [SimulatedClient]) throws
        -> GatewaySnapshot
    {
        let world = gateway.world
        let crashes = (0..<3).map {
            GatewayFault(at: 5000 * Int64($0 + 1), .crash(node: $0, .powerLoss, milliseconds: 2000))
        }
        let drawn = GatewayFault.script(
            seed: world.random.next(), nodeCount: 3, through: faultDuration.wholeMilliseconds
        ).filter { fault in
            switch fault.kind {
            case .loseDisk, .remove: false
            default: true
            }
        }
        let faults = GatewayFaults(gateway, clients: clients, script: drawn + crashes)
        gateway.start()
        world.schedule(after: .milliseconds(500)) {
            for client in clients { client.start() }
            faults.start()
        }
        try world.run(until: faultDuration)
        faults.stop()
        return try withExtendedLifetime(faults) {
            try GatewayScenario.settle(gateway, until: faultDuration + .seconds(240)) {
                clients.allSatisfy(\.isDone)
            }
        }
    }

    private static func verdict(
        of books: GatewaySnapshot, _ gateway: GatewayWorld, _ clients: [SimulatedClient]
    ) throws -> Verdict {
        var found = GatewayChecks(
            payments: books.payments, booksTotals: books.booksTotals,
            inFlightKeyCount: books.inFlightKeyCount, transactions: books.transactions,
            clients: clients, slowest: .zero, expiryMax: nil,
            sendsReferences: gateway.dialect[.authorize]?.uses(.reference) == true
        ).violations()
        found += gateway.nodes.flatMap(\.process.haltReasons)
        var shards: [String: Set<Int>] = [:]
        for (terminal, stan) in try messages(in: gateway) {
            shards[terminal, default: []].insert(TerminalBook.shard(ofSTAN: stan, of: shardCount))
        }
        return Verdict(
            shardsByTerminal: shards, nodeStartCount: gateway.nodeStartCount,
            violations: try found + stanViolations(books, gateway))
    }

    private static func messages(in gateway: GatewayWorld) throws -> [(
        terminal: String, stan: UInt32
    )] {
        // A refund is a transaction and an advice.
        let records = try gateway.acquirerJournal.records()
        let keys =
            records.transactions.filter { $0.kind != .refund }.map(\.key)
            + records.advices.map(\.key)
        return keys.map { ($0.terminal, $0.trace.rawValue) }
    }

    /// STANs that the acquirer has seen twice, and messages that it refused for their sender.
    static func stanViolations(_ books: GatewaySnapshot, _ gateway: GatewayWorld) throws -> [String]
    {
        var (seen, found) = (Set<String>(), [String]())
        for (terminal, stan) in try messages(in: gateway)
        where !seen.insert("\(terminal)-\(stan)").inserted {
            found.append("P2 terminal \(terminal) has sent STAN \(stan) twice")
        }
        var given: Set<String> = []
        for attempt in books.payments.flatMap(\.attempts) {
            if !given.insert("\(attempt.trace.terminal)-\(attempt.trace.stan)").inserted {
                found.append("P2 \(attempt.trace.reference) has the STAN of another attempt")
            }
            guard let code = attempt.failure?.responseCode, ["03", "58", "94"].contains(code)
            else { continue }
            found.append("P2 the acquirer has refused \(attempt.trace.reference) with \(code)")
        }
        return found
    }
}
