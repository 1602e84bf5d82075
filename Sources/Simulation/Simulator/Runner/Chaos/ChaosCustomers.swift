import Chaos
import Linearizability
import MerchantAPI
import Primitives

/// The load of a scenario. Customers come at its rate, whether others are served or not.
final class ChaosCustomers {
    private let load: ChaosLoad
    private let hasProcessors: Bool
    private let front: any GatewayFront
    /// One for each merchant, the shop's first.
    private(set) var recorders: [ClientRecorder]
    /// Those of clusters that a restore has replaced.
    private var closedRecorders: [ClientRecorder] = []
    private(set) var clients: [SimulatedClient] = []
    private(set) var traffic = TrafficLog()
    private var auditors: [SimulatedAuditor] = []
    private var random: SeededRandom
    private var origin = Duration.zero
    private var now: Duration { front.elapsed - origin }
    private var isStopped = false
    private var hasPaidAgain = false
    /// How many times as many customers come; the additional ones go to the shop.
    var spikeFactor = 1
    /// How many times each change is sent.
    var stormFactor = 1
    /// Customers and copies of requests that those two have added.
    private(set) var addedCounts: [ChaosFault: Int] = [:]

    init(_ scenario: ChaosScenario, _ front: any GatewayFront, otherKeys: [String]) {
        load = scenario.load
        hasProcessors = scenario.cluster.hasProcessors
        self.front = front
        recorders = ([front.secretKey] + otherKeys).map { ClientRecorder(front, secretKey: $0) }
        random = SeededRandom(seed: derivedSeed(scenario.seed, "customers"))
    }

    var paymentCount: Int { clients.count }

    var isDone: Bool {
        hasPaidAgain && clients.allSatisfy(\.isDone) && auditors.allSatisfy(\.isDone)
    }

    var violations: [String] {
        (closedRecorders + recorders).compactMap { $0.history.violation() }.map { "P4 \($0)" }
    }

    func start() {
        origin = front.elapsed
        if load.paymentsInTenSeconds > 0 { scheduleNext(after: .zero) }
    }

    /// A history is linearizable only within one cluster, as an archive may lose answers.
    func beginNewHistories() {
        for recorder in recorders { recorder.close() }
        closedRecorders += recorders
        recorders = recorders.map { ClientRecorder(front, secretKey: $0.secretKey) }
    }

    /// Counts from the last customer's due time, so that a late timer does not lower the rate.
    private func scheduleNext(after last: Duration) {
        let usual = 10_000_000 / Int64(load.paymentsInTenSeconds * spikeFactor)
        let due = last + .microseconds(Int64.random(in: usual / 2...usual * 3 / 2, using: &random))
        front.schedule(after: due - now) { [self] in
            guard due < load.duration, !isStopped else { return }
            let isAdded = clients.count % spikeFactor > 0
            if isAdded { addedCounts[.spike, default: 0] += 1 }
            pay(at: recorders[isAdded ? 0 : clients.count / spikeFactor % recorders.count])
            scheduleNext(after: due)
        }
    }

    private func pay(at merchant: ClientRecorder) {
        let sender = makeSender("c", merchant)
        var (request, count) = (0, 0)
        sender.onProgress = { [unowned self] progress in
            switch progress {
            case .begun:
                count += 1
                request = traffic.begin(at: now, isPayment: count == 1)
            case .error: traffic.noteError(of: request)
            case .answered(let response, let sent):
                traffic.end(request, at: now, isFailed: count == 1 && !Self.isRight(response, sent))
            }
        }
        sender.copyCount = { [unowned self] in
            addedCounts[.retryStorm, default: 0] += stormFactor - 1
            return stormFactor - 1
        }
        let client = SimulatedClient(sender, paymentCount: 1, contends: false, contentionSeed: 0)
        client.mix = load.mix
        client.asksForFlexibleHolds = !hasProcessors
        client.triesMax = load.retryCount.map { $0 + 1 } ?? .max
        clients.append(client)
        traffic.paymentCount += 1
        client.start()
    }

    /// Whether a good card is approved, or a bad one declined by its issuer.
    private static func isRight(_ response: APIResponse, _ request: ClientRequest) -> Bool {
        let json = JSONText(response.body)
        guard request.hasBadCard else {
            return ["succeeded", "requires_capture"].contains(json?["status"]?.text)
        }
        let code = json?["error"]?["decline_code"]?.text
        return code != nil && code != "processing_error" && code != "issuer_not_available"
    }

    /// Ends the load. One more customer tries until a payment succeeds: the mended cluster has to
    /// take money again, and each replica has to open the shop's books once more.
    func stop() {
        isStopped = true
        guard load.paymentsInTenSeconds > 0 else { return hasPaidAgain = true }
        let client = SimulatedClient(
            makeSender("last", recorders[0]), paymentCount: 1, contends: false, contentionSeed: 0)
        client.mix.holds = 0
        client.mix.declines = 0
        client.mix.refunds = 0
        clients.append(client)
        client.start()
        awaitSuccess(of: client)
    }

    private func awaitSuccess(of client: SimulatedClient) {
        front.schedule(after: .milliseconds(500)) { [self] in
            guard client.isDone else { return awaitSuccess(of: client) }
            hasPaidAgain = client.records.last?.statuses.last == "succeeded"
            if !hasPaidAgain { stop() }
        }
    }

    private func makeSender(_ kind: String, _ merchant: ClientRecorder) -> RequestSender {
        let number = clients.count + auditors.count
        return RequestSender(
            name: "\(kind)\(number)", number: number, gateway: front, recorder: merchant,
            seed: random.next(), flaw: nil)
    }

    /// Reads every payment once more, spread over these nodes. Returns the time that it may take.
    func audit(at nodes: [Int]) -> Duration {
        var longest = 0
        for merchant in recorders {
            let payments = merchant.subjects
            let count = nodes.count * min(8, 1 + payments.count / 10)
            longest = max(longest, payments.count / max(1, count))
            for place in 0..<count {
                let part = stride(from: place, to: payments.count, by: count).map { payments[$0] }
                let auditor = SimulatedAuditor(
                    makeSender("auditor", merchant), node: nodes[place % nodes.count],
                    payments: part)
                auditors.append(auditor)
                auditor.start()
            }
        }
        return .seconds(60 + 3 * longest)
    }
}
