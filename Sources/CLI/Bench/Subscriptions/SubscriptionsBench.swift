import CommandKit
import ConfigText
import Environment
import Glibc

/// Measures one shard's renewals beside payments, and the cost of subscriptions that wait.
struct SubscriptionsBench {
    struct Report: Encodable {
        var payments: [Payments] = []
        var waiting: [Waiting] = []
    }

    /// The other merchant's payments during one part of the night.
    struct Payments: Encodable {
        let part: String
        let seconds: Int64
        let p50Milliseconds: Double
        let p99Milliseconds: Double
        let failures: Int
    }

    struct Waiting: Encodable {
        let subscriptions: Int
        let percentOfCore: Double
        let megabytes: Int
    }

    let cluster: SunnyCluster
    /// The length of a measurement without renewals.
    let seconds: Double
    let output: OutputOption

    /// Progress is read this often, which is also the precision of the times.
    private static let sliceSeconds = 3.0
    /// Longer than a tick of the scheduler.
    private static let stallSeconds = 120.0
    /// The second part fills twice as fast as with a customer for each.
    private static let waitingPerCustomer = 50

    private var addresses: [SocketAddress] {
        cluster.nodes.map { cluster.address(of: $0, isTLS: false) }
    }

    func measureRenewals(_ count: Int, beside rate: Int, hasTax: Bool, mailsTo sink: MailSink?)
        throws -> [Payments]
    {
        output.tellProgress(
            "\(count) subscriptions that renew at one moment, beside \(rate) payments a second")
        let seller = SellerSetup(cluster: cluster, merchant: try cluster.makeMerchant())
        let shop = try SubscriptionShop(seller.merchant.shop.key, at: addresses)
        if hasTax {
            try seller.register()
            shop.customerForm = "&address[country]=FR"
            shop.subscriptionForm = "&automatic_tax[enabled]=true"
        }
        if sink != nil { shop.customerForm += "&email=\(SellerSetup.email)" }
        let payments = LoadTraffic(
            addresses: addresses, connectionCount: 48, perSecond: Double(rate),
            makeClient: try cluster.makeMerchant().shop.clients(.only(.pay)))
        // The run takes three hours of the test clock, and must not meet a day's settlement.
        let restOfDay = 86_400 - Int(time(nil)) % 86_400
        let lead = restOfDay < 4 * 3600 ? restOfDay : 0
        if lead > 0 { try cluster.advanceClock(by: .seconds(lead)) }
        // Far enough ahead for the fill.
        let start = Int(time(nil)) + lead + 7200
        try shop.subscribe(count, perCustomer: 1, trialEnd: start)
        if sink != nil { try seller.sendReceipts() }
        ProcessUse(cluster.pids).waitUntilQuiet()
        _ = Self.run(payments, for: seconds / 3)
        let result = Self.run(payments, for: seconds)
        let alone = report("payments alone", Int64(seconds), result)
        let begun = try night(
            "until all periods have begun", .seconds(start - lead - Int(time(nil)) + 5), "created",
            count,
            payments)
        let earlierCount = sink?.mailCount ?? 0
        let paid = try night(
            "until all are finalized and charged", .seconds(3600), "paid", count, payments)
        let mailed = try sink.map { sink in
            try pay("then until all are mailed", since: .now, "mailed", count, payments) {
                sink.mailCount - earlierCount
            }
        }
        try cluster.reconcile()
        return [alone, begun, paid, mailed].compactMap { $0 }
    }

    /// Moves the test clock, and takes payments until so many invoices have had the event.
    private func night(
        _ name: String, _ step: Duration, _ event: String, _ count: Int, _ payments: LoadTraffic
    ) throws -> Payments {
        func done() -> Int {
            Int(cluster.sum(of: "sunny_invoice_events_total{event=\"\(event)\"}"))
        }
        let (before, begun) = (done(), ContinuousClock.now)
        try cluster.advanceClock(by: step)
        return try pay(name, since: begun, event, count, payments) { done() - before }
    }

    private func pay(
        _ name: String, since begun: ContinuousClock.Instant, _ event: String, _ count: Int,
        _ payments: LoadTraffic, done: () -> Int
    ) throws -> Payments {
        var (result, progress) = (LoadResult(), (count: 0, at: begun))
        while progress.count < count {
            result.add(Self.run(payments, for: Self.sliceSeconds))
            if case let now = done(), now > progress.count { progress = (now, .now) }
            guard .now - progress.at < .seconds(Self.stallSeconds) else {
                throw CommandFailure(
                    .failed, "only \(progress.count) of \(count) invoices are \(event)",
                    at: cluster.folder.logs, remedy: "run with --dir, which keeps these logs")
            }
        }
        return report(name, (progress.at - begun).components.seconds, result)
    }

    private static func run(_ payments: LoadTraffic, for seconds: Double) -> LoadResult {
        guard payments.perSecond != 0 else {
            usleep(UInt32(seconds * 1e6))
            return LoadResult()
        }
        return LoadGenerator.run(payments, for: .seconds(seconds))
    }

    private func report(_ name: String, _ seconds: Int64, _ result: LoadResult) -> Payments {
        let (p50, p99) = (result.milliseconds(at: 50), result.milliseconds(at: 99))
        output.tellProgress(
            BenchText.row(
                "\(name): \(seconds) s",
                "p50 \(BenchText.format(p50, 1)) ms, p99 \(BenchText.format(p99, 1)) ms, "
                    + "\(result.failureCount) failed"))
        return Payments(
            part: name, seconds: seconds, p50Milliseconds: p50, p99Milliseconds: p99,
            failures: result.failureCount)
    }

    /// Caches have bounds, so the growth from a tenth to all of them is the cost of waiting.
    func measureWaiting(_ count: Int) throws -> [Waiting] {
        output.tellProgress(
            "subscriptions that are not due: the processor time of all nodes, the largest node")
        let shop = try SubscriptionShop(cluster.makeMerchant().shop.key, at: addresses)
        let start = Int(time(nil)) + 300 * 86_400
        var (done, figures) = (0, [Waiting]())
        for goal in Set([0, count / 10, count]).sorted() {
            try shop.subscribe(goal - done, perCustomer: Self.waitingPerCustomer, trialEnd: start)
            done = goal
            // A shard rests once it has been quiet for two ticks of its scheduler.
            usleep(UInt32(seconds * 1e6))
            let use = ProcessUse(Array(cluster.pids.prefix(cluster.nodes.count)))
            let before = use.seconds.reduce(0, +)
            usleep(UInt32(seconds * 1e6))
            let percent = 100 * (use.seconds.reduce(0, +) - before) / seconds
            let megabytes = (use.residentBytes.map(\.own).max() ?? 0) / 1e6
            output.tellProgress(
                BenchText.row(
                    "\(goal) subscriptions",
                    "\(BenchText.format(percent, 2)) % of a core, \(Int(megabytes)) MB"))
            figures.append(
                Waiting(subscriptions: goal, percentOfCore: percent, megabytes: Int(megabytes)))
        }
        return figures
    }
}
