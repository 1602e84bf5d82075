import Cluster
package import Environment
package import Payments
import Primitives
import Records

/// Counts a term's declines by merchant and card, to stop card testing.
package actor CardDeclines: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private var declines = PeriodCounter<String>(period: .seconds(3600))

    init(_ replica: Replica<GatewayMachine>) {
        self.replica = replica
        loop = replica.host.loop
    }

    /// Whether a card was declined so often that it is not tried any more.
    func isBlocked(_ instrument: Instrument, of merchant: MerchantID, isLive: Bool) async -> Bool {
        let count = declines.count(
            of: merchant.stem.text(prefix: "", suffix: instrument.fingerprint), at: loop.now)
        guard count > 0 else { return false }
        let limits = await replica.account(merchant)?.settings.limits ?? TrafficLimits()
        return limits.cardDeclineMax(isLive: isLive).map { count >= $0 } ?? false
    }

    package func add(_ instrument: Instrument, of merchant: MerchantID) {
        guard instrument.card?.fingerprint.isEmpty == false else { return }
        declines.add(merchant.stem.text(prefix: "", suffix: instrument.fingerprint), at: loop.now)
    }
}
