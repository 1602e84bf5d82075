import Connectors
import Environment
import Links
import MerchantAPI
import Payments
import Primitives
import Simulator
import Synchronization
import Testing

/// A processor whose payers never pay, and which counts its calls.
private final class IdlePayers: Connector {
    enum Call: UInt8 { case ask, lookUp, close }

    let counts = Mutex<[Call: Int]>([:])
    let isDown = Mutex(false)

    subscript(call: Call) -> Int { counts.withLock { $0[call] ?? 0 } }

    var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        (abilities.holdsFirst, abilities.methods) = (true, [.pix])
        return abilities
    }

    func message(for operation: LinkOperation) -> LinkMessage? {
        let call: Call =
            operation.kind == .authorize ? .ask : operation.kind == .lookUp ? .lookUp : .close
        return LinkMessage([call.rawValue])
    }

    func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        answer.bytes == [Call.close.rawValue]
            ? .approved() : .accepted(nil, CustomerAction(code: "000201"))
    }

    func name(of message: LinkMessage) -> String { "call" }

    func summary(of answer: LinkMessage) -> AnswerSummary {
        AnswerSummary(isApproval: true, responseCode: "00")
    }
}

private actor CountingTransport: LinkTransport {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    let state = LinkStatus.Connection.up
    let inFlightCount = 0
    private let payers: IdlePayers
    private let connection: LinkConnection

    init(_ payers: IdlePayers, _ parts: TransportParts) {
        self.payers = payers
        loop = parts.loop
        connection = LinkConnection(group: parts.owner.group, term: parts.owner.term, stream: 1)
    }

    func start() {}
    func stop() {}
    func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? { nil }

    func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard !payers.isDown.withLock({ $0 }),
            let call = IdlePayers.Call(rawValue: message.bytes[0])
        else { return .notSent(.refused) }
        payers.counts.withLock { $0[call, default: 0] += 1 }
        return .answered(message, connection: connection)
    }
}

/// The work for payments that wait for their payers, counted.
@Suite struct WaitingPayerTests {
    /// More than the scheduler queues for one merchant.
    private static let count = 1500
    private static let polledCount = 100

    private struct Work {
        let lookUpCount: Int
        let closeCount: Int
        let actorCount: Int
        /// Since the node's start.
        let statementCount: Int
    }

    @Test(
        "waiting costs the same however many wait, and all expire as fast as their link answers",
        .tags(.long))
    func work() throws {
        let work = try World.simulate(seed: 1) { world in
            let payers = IdlePayers()
            let gateway = try ConnectorWorld(
                world, nodeCount: 1, connector: "idle", methods: [.pix]
            ) {
                $0.register("idle", payers, over: CountingTransport.init)
            }
            let (actors, statements) = (
                "sunny_queue_size{queue=\"payments\"}", "sunny_state_statements_total"
            )
            for _ in 0..<Self.count {
                let answer = try gateway.request(
                    "/v1/payment_intents",
                    form: "amount=1000&currency=brl&confirm=true&payment_method_types[]=pix"
                        + "&payment_method_data[type]=pix"
                        + "&payment_method_options[pix][expires_after_seconds]=600")
                if answer.status != 200 { world.fail(String(decoding: answer.body, as: UTF8.self)) }
            }
            let deadline = world.elapsed + .seconds(600)
            func work(for duration: Duration) throws -> Work {
                payers.counts.withLock { $0 = [:] }
                try world.run(for: duration)
                return Work(
                    lookUpCount: payers[.lookUp], closeCount: payers[.close],
                    actorCount: try gateway.metric(actors),
                    statementCount: try gateway.metric(statements))
            }
            let waiting = try work(for: .seconds(200))
            try gateway.restart()
            let restarted = try work(for: .seconds(200))
            payers.isDown.withLock { $0 = true }
            let down = try work(for: deadline + .seconds(60) - world.elapsed)
            payers.isDown.withLock { $0 = false }
            return (
                waiting: waiting, restarted: restarted, down: down, up: try work(for: .seconds(40))
            )
        }
        print("waiting payers: \(work)")
        for idle in [work.waiting, work.restarted] {
            #expect(idle.actorCount == 0)
            // The eighth poll comes after 246 s.
            #expect((Self.polledCount...7 * Self.polledCount).contains(idle.lookUpCount))
        }
        #expect(work.restarted.statementCount < Self.count)
        #expect(work.down.actorCount == 200)
        #expect(work.up.closeCount == Self.count && work.up.actorCount == 0)
    }

    @Test("sessions that are due at one moment expire in one pass, with shared syncs", .tags(.long))
    func sessions() throws {
        let work = try World.simulate(seed: 1) { world in
            let gateway = try ConnectorWorld(
                world, nodeCount: 1, connector: "idle", methods: [.pix]
            ) {
                $0.register("idle", IdlePayers(), over: CountingTransport.init)
            }
            func member(_ name: String, _ path: String, form: String? = nil) throws -> String {
                let text = String(
                    decoding: try gateway.request(path, form: form).body, as: UTF8.self)
                let value = text.split(separator: "\"\(name)\":").dropFirst().first ?? ""
                return value.prefix { $0 != "," }.filter { !" \"".contains($0) }
            }
            let now = Int(try member("created", "/v1/customers", form: "name=Ada")) ?? 0
            let due = world.elapsed + .seconds(1900)
            let price = "&line_items[0][price_data]"
            let form =
                "mode=payment&expires_at=\(now + 1900)&line_items[0][quantity]=1"
                + "\(price)[currency]=brl\(price)[unit_amount]=1000\(price)[product_data][name]=Tea"
            let ids = try (0..<Self.count).map { _ in
                try member("id", "/v1/checkout/sessions", form: form)
            }
            func count(_ status: String) throws -> Int {
                try ids.count { try member("status", "/v1/checkout/sessions/\($0)") == status }
            }
            func totals() throws -> [Int] {
                try ["entries", "syncs"].map { try gateway.metric("sunny_journal_\($0)_total") }
            }
            let openCount = try count("open")
            try world.run(for: due - .seconds(5) - world.elapsed)
            let before = try totals()
            try world.run(for: .seconds(40))
            let spent = zip(try totals(), before).map { $0 - $1 }
            return (
                open: openCount, expired: try count("expired"), entries: spent[0], syncs: spent[1]
            )
        }
        #expect(work.open == Self.count && work.expired == Self.count)
        #expect((Self.count..<Self.count + 20).contains(work.entries))
        #expect(work.syncs < Self.count / 4)
    }
}
