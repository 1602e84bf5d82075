import MerchantAPI
import Payments
import Primitives
import Requests
import Testing

/// A node that begins a request in each millisecond, before callers with fixed rates.
private struct BusyNode {
    struct Caller {
        let owner: MerchantMode
        let urgency: Urgency
        let perSecond: Int
        var (sentCount, shedCount) = (0, 0)
        /// In milliseconds, of the admitted requests.
        var waits: [Int] = []

        init(_ number: Int, _ urgency: Urgency = .payment, isLive: Bool = true, rate perSecond: Int)
        {
            let merchant = MerchantID("acct_0a0AAAAAAAAAAAAA\(number)")!
            owner = MerchantMode(merchant: merchant, isLive: isLive)
            (self.urgency, self.perSecond) = (urgency, perSecond)
        }
    }

    var admission = Admission()
    var callers: [Caller]
    /// The merchant whose shard is behind.
    var held: MerchantID?
    /// Whether the shards have room only for merchants that do not flood.
    var isHalfFull = false
    private var waiting: [Admission.Ticket: (caller: Int, since: Int)] = [:]
    private var milliseconds = 0

    init(_ callers: Caller...) { self.callers = callers }

    var now: MonotonicInstant { MonotonicInstant(nanoseconds: Int64(milliseconds) * 1_000_000) }

    mutating func send(_ count: Int, from caller: Int = 0) {
        for _ in 0..<count {
            let (owner, urgency) = (callers[caller].owner, callers[caller].urgency)
            guard
                let ticket = admission.arrive(
                    owner, urgency, isHeld: owner.merchant == held, at: now)
            else {
                callers[caller].waits.append(0)
                continue
            }
            waiting[ticket] = (caller, milliseconds)
            while let shed = admission.shed() {
                callers[waiting.removeValue(forKey: shed)!.caller].shedCount += 1
            }
        }
    }

    mutating func run(turns: Int, of length: Int = Admission.countPerTurn) {
        for _ in 0..<turns {
            milliseconds += length
            for place in callers.indices {
                let due = callers[place].perSecond * milliseconds / 1000
                send(due - callers[place].sentCount, from: place)
                callers[place].sentCount = due
            }
            guard admission.nextTurn != nil else { continue }
            let (held, isHalfFull) = (held, isHalfFull)
            for ticket in admission.beginTurn(at: now, isHeld: { $0 == held || $1 && isHalfFull }) {
                let (caller, since) = waiting.removeValue(forKey: ticket)!
                callers[caller].waits.append(milliseconds - since)
            }
        }
    }
}

@Suite("Admission under overload")
struct AdmissionTests {
    private typealias Caller = BusyNode.Caller

    @Test("at twice its capacity a node serves all that it can, within a second")
    func twice() {
        var node = BusyNode(Caller(0, rate: 2000))
        node.run(turns: 250)
        let caller = node.callers[0]
        #expect(caller.waits.count >= 4000)
        #expect(caller.waits.allSatisfy { $0 < 1000 } && caller.waits.last! < 300)
        #expect(caller.waits.count + caller.shedCount + node.admission.waitingCount == 8000)
    }

    @Test(
        "test mode goes first, then lists, then payments, then completions",
        arguments: [(200, 0), (310, 1), (460, 2), (850, 3), (1500, 4)])
    func order(perSecond: Int, shedKindCount: Int) {
        var node = BusyNode(
            Caller(1, .completion, isLive: false, rate: perSecond),
            Caller(0, .list, rate: perSecond),
            Caller(0, .payment, rate: perSecond), Caller(0, .completion, rate: perSecond))
        node.run(turns: 300)
        #expect(node.callers.map { $0.shedCount > 0 } == (0..<4).map { $0 < shedKindCount })
    }

    @Test("a flood of any kind costs other merchants nothing", arguments: Urgency.allCases)
    func fairShares(flood: Urgency) {
        var node = BusyNode(
            Caller(0, flood, rate: 1250), Caller(1, rate: 200), Caller(2, .list, rate: 200),
            Caller(3, rate: 200))
        node.run(turns: 250)
        #expect(node.callers[0].shedCount > 2000 && node.callers[0].waits.count >= 1600)
        for other in node.callers.dropFirst() {
            #expect(other.shedCount == 0 && other.waits.count >= 795)
            #expect(other.waits.allSatisfy { $0 <= Admission.countPerTurn })
        }
    }

    @Test("a merchant below its share passes a flood with a burst, but only with so much")
    func credit() {
        var node = BusyNode(Caller(0, rate: 1250), Caller(1, rate: 0))
        node.run(turns: 100)
        node.send(64, from: 1)
        node.run(turns: 2)
        #expect(node.callers[1].waits.count == 32)
        // From then on the flood has every third turn.
        node.run(turns: 2)
        #expect((52...54).contains(node.callers[1].waits.count))
    }

    @Test("a flood leaves half of a shard's window to others, and does not starve")
    func reserve() {
        var node = BusyNode(Caller(0, rate: 0), Caller(1, rate: 200))
        node.isHalfFull = true
        node.send(200)
        node.run(turns: 60)
        let servedCount = node.callers[0].waits.count
        #expect(servedCount <= Admission.countPerTurn)
        #expect(node.callers[1].waits == Array(repeating: 0, count: 192))
        node.run(turns: 20)
        #expect(node.callers[0].waits.count >= servedCount + 17)
    }

    @Test(
        "a live flood leaves no room to test mode, nor to itself",
        arguments: [0, 200])
    func noReserve(testRate: Int) {
        var node = BusyNode(Caller(0, rate: 0), Caller(1, isLive: false, rate: testRate))
        node.isHalfFull = true
        node.send(200)
        node.run(turns: 8)
        #expect(node.callers[0].waits.count == 9 * Admission.countPerTurn)
    }

    @Test("two floods get equal shares")
    func equalShares() {
        var node = BusyNode(Caller(0, rate: 3000), Caller(1, rate: 800))
        // Until the smaller one has a queue, it is no flood.
        node.run(turns: 100)
        (node.callers[0].waits, node.callers[1].waits) = ([], [])
        node.run(turns: 200)
        #expect(abs(node.callers[0].waits.count - node.callers[1].waits.count) <= 32)
    }

    @Test("the backlog of an election or a pause drains without a refusal")
    func backlog() {
        var node = BusyNode(Caller(0, rate: 600))
        node.run(turns: 50)
        node.run(turns: 1, of: 3000)
        #expect(node.admission.waitingCount > 1700)
        node.run(turns: 300)
        #expect(node.callers[0].shedCount == 0 && node.admission.waitingCount == 0)
    }

    @Test("a slow machine sheds nothing while few wait")
    func slowMachine() {
        var node = BusyNode(Caller(0, rate: 0))
        for _ in 0..<50 {
            node.send(Admission.waitingCountMin - node.admission.waitingCount)
            node.run(turns: 1, of: 400)
        }
        #expect(node.callers[0].shedCount == 0)
    }

    @Test("shedding ends with the overload")
    func recovery() {
        var node = BusyNode(Caller(0, rate: 0))
        for _ in 0..<100 {
            node.send(40)
            node.run(turns: 1)
        }
        let shedCount = node.callers[0].shedCount
        node.run(turns: 150)
        node.send(1000)
        #expect(shedCount > 0 && node.callers[0].shedCount == shedCount)
    }

    @Test("a node that is just full starves no kind")
    func starvation() {
        var node = BusyNode(Caller(0, rate: 1000), Caller(1, .list, isLive: false, rate: 0))
        node.send(100)
        node.send(1, from: 1)
        node.run(turns: 70)
        #expect(node.callers[1].waits == [1008])
    }

    @Test("lists wait for those that are being read, for a bounded time, and payments pass them")
    func lists() {
        var node = BusyNode(Caller(0, .list, rate: 0), Caller(0, rate: 100))
        node.admission.listCount = Admission.listCountMax
        node.send(2)
        node.run(turns: 100, of: 100)
        #expect(node.callers[0].waits == [10_000, 10_000])
        #expect(node.callers[1].waits == Array(repeating: 0, count: 1000))
    }

    @Test("a shard that is behind has its own merchants shed, and no others")
    func heldShard() {
        var node = BusyNode(Caller(0, rate: 500), Caller(1, rate: 100))
        node.held = node.callers[0].owner.merchant
        node.run(turns: 200, of: 10)
        #expect(node.callers[0].waits.isEmpty && node.callers[0].shedCount > 700)
        #expect(node.callers[1].waits == Array(repeating: 0, count: 200))
        node.held = nil
        node.run(turns: 30, of: 10)
        #expect(node.admission.waitingCount == 0)
    }

    @Test("a leader's refusal stops like requests for a moment, but no capture and no retry")
    func refusals() async {
        let world = TestWorld(hasGate: true)
        func pay(_ key: String, as apiKey: String = TestWorld.testKey) async -> APIResponse {
            await world.post(
                "/v1/payment_intents", "amount=100&currency=usd", key: apiKey,
                headers: [("idempotency-key", key)])
        }
        // The gateway's reply: the outcome is unknown.
        #expect(await pay("begun").status == 503)
        world.gateway.admission?.leaderRefused(
            MerchantMode(merchant: Samples.merchant, isLive: false), .payment)
        for refused in [await pay("new"), await pay("new"), await world.get("/v1/charges")] {
            #expect(refused.errorLine.hasPrefix("429 rate_limit"))
            #expect(refused.header("Stripe-Should-Retry") == "true")
        }
        #expect(world.gateway.requests.count == 1 && world.gateway.queries.isEmpty)
        _ = await pay("begun")
        _ = await pay("live", as: TestWorld.liveKey)
        _ = await world.post("/v1/payment_intents/\(Samples.paymentID)/capture", "")
        world.loop.advance(by: Throttle.period)
        _ = await pay("new")
        #expect(world.gateway.requests.count == 5)
    }
}
