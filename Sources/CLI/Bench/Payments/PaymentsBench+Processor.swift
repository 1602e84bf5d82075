import CommandKit
import ConfigText
import NIOCore
import ProcessorHost

/// One node before a simulated Stripe that takes its time.
extension PaymentsBench {
    /// A sale waits for its preparation, its hold and its capture.
    private static let callCount: Double = 3
    private static let inFlightWanted: Double = 2000

    func measureProcessor() throws {
        let rate: Double = options.rates?.values.max().map(Double.init) ?? 200
        let (subject, _, calls) = try startProcessor(milliseconds: 300, perSecond: rate)
        // The first round makes the connections.
        let results: [LoadResult] = Array(
            (["warming"] + rounds).map { turn(subject, $0).result }.dropFirst())
        for (percent, goal) in [(50, 15.0), (99, 50.0)] {
            let whole: Figure = .latency("", at: Double(percent), results)
            let added: Figure = Figure(
                "p\(percent) at \(Int(rate))/s, beyond three calls of 300 ms", "ms",
                whole.rounds.map { $0 - calls }, failed: whole.failed)
            report.add("https.added_p\(percent)", added, goal: .most(goal))
        }
    }

    /// By Little's law, this rate keeps the wanted number of payments at the processor.
    func measureInFlight() throws {
        let rate: Double = (Self.inFlightWanted / (3 * Self.callCount)).rounded(.up)
        let (subject, cluster, calls) = try startProcessor(milliseconds: 3000, perSecond: rate)
        tell("\(Int(rate)) payments a second, each of \(Int(calls)) ms")
        let result: LoadResult = LoadGenerator.run(
            subject.traffic, for: .seconds(max(options.seconds, 2 * calls / 1000)))
        if let failure = result.firstFailure { tell("the first failure: \(failure)") }
        report.add(
            "https.in_flight", .latency("p99 with 2,000 payments in flight", [result]),
            beside: Figure("three calls", "ms", [calls]), goal: .most(1.05))
        let share: Double =
            cluster.total("sunny_link_connections_total")
            / cluster.total("sunny_link_messages_sent_total")
        report.add(
            "https.connections", Figure("  calls on a new connection", "%", [100 * share]),
            goal: .most(25))
    }

    /// Also returns the time of a payment's calls, in milliseconds.
    private func startProcessor(
        milliseconds: Int, perSecond: Double
    ) throws -> (Subject, SunnyCluster, Double) {
        let cluster: SunnyCluster = try startCluster(
            nodeCount: 1, processor: DemoProcessor(.stripe))
        let merchant: SunnyCluster.Merchant = try cluster.makeMerchant()
        var subject: Subject = try subject(Gateway(cluster: cluster, merchant: merchant))
        try warm(subject)
        try cluster.control("delay all \(milliseconds)")
        let calls: Double = Self.callCount * Double(milliseconds)
        subject.traffic.perSecond = perSecond
        // With spare ones, so that no request waits for a connection.
        subject.traffic.connectionCount = min(3000, Int(1.25 * perSecond * calls / 1000) + 64)
        subject.traffic.answerTime = .milliseconds(Int64(calls))
        subject.traffic.greeting = Array(BenchShop.get("/v1/balance", key: merchant.shop.key).utf8)
        return (subject, cluster, calls)
    }
}
