import Chaos
import Primitives

/// The load of a scenario with a restore: the world's shops at the file's rate, and its devices.
final class RestoreShops: ChaosTraffic {
    private let load: ChaosLoad
    private let restore: RestoreRun
    private let devices: ChaosDevices
    private var gateway: GatewayWorld { restore.gateway }
    private(set) var traffic = TrafficLog()
    private var origin = Duration.zero
    private var now: Duration { gateway.elapsed - origin }
    private var keys: Set<String> = []
    private var isStopped = false

    init(_ load: ChaosLoad, _ restore: RestoreRun, _ devices: ChaosDevices) {
        (self.load, self.restore, self.devices) = (load, restore, devices)
    }

    var paymentCount: Int { traffic.paymentCount }
    var isDone: Bool { restore.shops.allSatisfy { $0.client.openCount == 0 } }

    func start() {
        origin = gateway.elapsed
        for shop in restore.shops { shop.client.watch = { [unowned self] in watch($0, key: $1) } }
        devices.keepSelling { [restore] in
            let place = restore.book.add(for: restore.gateway.merchant)
            return restore.book.orders[place].amount
        }
        sell()
    }

    func stop() {
        isStopped = true
        devices.stopSelling()
    }

    /// The verdict's own requests are no part of the load.
    func stopWatching() {
        for shop in restore.shops { shop.client.watch = { _, _ in { _ in } } }
    }

    /// The shops take turns. Each captures, refunds and asks for payouts before its next sale.
    private func sell() {
        guard !isStopped, now < load.duration else { return stop() }
        let shop = restore.shops[paymentCount % restore.shops.count]
        let orderCount = restore.book.orders.count
        while restore.book.orders.count == orderCount { shop.act() }
        traffic.paymentCount += 1
        gateway.schedule(after: .seconds(10) / load.paymentsInTenSeconds) { [self] in sell() }
    }

    private func watch(_ path: String, key: String?) -> (Int?) -> Void {
        let isNew = key.map { keys.insert($0).inserted } ?? true
        let request = traffic.begin(at: now, isPayment: path == "/v1/payment_intents" && isNew)
        return { [self] status in
            guard let status else { return traffic.noteError(of: request) }
            traffic.end(request, at: now, isFailed: status == 402)
        }
    }
}
