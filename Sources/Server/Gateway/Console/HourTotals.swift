import Cluster
import Payments
import Primitives
import StateStore

extension ShardEvent {
    /// Whether it may change a merchant's totals.
    var isCounted: Bool {
        guard case .payment(_, _, let events) = self else { return false }
        return events.contains { event in
            switch event {
            case .approved, .declined, .captured: true
            default: false
            }
        }
    }
}

extension GatewayMachine {
    static func count(
        _ events: [PaymentEvent], of scope: PaymentScope, captured: Int64, _ context: EntryContext,
        _ table: inout Table
    ) {
        let (owner, hour) = (MerchantMode(scope), HourTotals.hour(of: context.stamp))
        let key = AggregateKey.totals(owner, at: context.stamp, in: context.group)
        var totals = HourTotals(owner: owner, hour: hour)
        if case .totals(let found) = table.take(key), found.hour == hour { totals = found }
        totals.count(events, captured: captured, scope.currency)
        table.set(key, .totals(totals))
    }
}

extension AggregateKey {
    static func totals(_ owner: MerchantMode, at time: Timestamp, in group: GroupID) -> Self {
        let place = HourTotals.hour(of: time) % HourTotals.hourCount
        return AggregateKey(group: group, kind: .totals, name: "\(owner):\(String(place))")
    }
}
