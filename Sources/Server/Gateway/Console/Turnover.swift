import Clearing
import Cluster
package import Payments
public import Primitives
package import StateStore

/// Sales, refunds and chargebacks in one currency. Amounts are in minor units.
///
/// A failed refund or a won dispute is subtracted on its own day, so a sum can be negative.
package struct Sales: Hashable, Sendable {
    package var paymentCount: Int64 = 0
    package var volume: Int64 = 0
    package var refunded: Int64 = 0
    /// Without inquiries, and with won disputes, as card schemes count them.
    package var disputeCount: Int64 = 0
    /// Withdrawn from the merchant.
    package var disputed: Int64 = 0

    package init() {}

    init(_ payment: Payment) {
        (volume, refunded) = (payment.amountCaptured, payment.amountRefunded)
        paymentCount = volume > 0 ? 1 : 0
        guard !payment.disputes.isEmpty else { return }
        disputeCount = Int64(payment.disputes.count { $0.status.holdsMoney || $0.status == .won })
        disputed = payment.amountDisputed
    }

    /// These are statistics, so an absurd sum wraps and stops no node.
    package mutating func add(_ other: Sales, times factor: Int64 = 1) {
        paymentCount &+= other.paymentCount &* factor
        volume &+= other.volume &* factor
        refunded &+= other.refunded &* factor
        disputeCount &+= other.disputeCount &* factor
        disputed &+= other.disputed &* factor
    }

    fileprivate mutating func convert(by quote: Quote) {
        volume = quote.rate.convert(volume, to: quote.currency)
        refunded = quote.rate.convert(refunded, to: quote.currency)
        disputed = quote.rate.convert(disputed, to: quote.currency)
    }
}

/// A merchant's sales of the last days, by settlement currency. It is one row, so that a ranking
/// reads one for each merchant. From version 26 of the cluster on.
public struct Turnover: Hashable, Sendable {
    package struct Day: Hashable, Sendable {
        package let day: CivilDay
        package let currency: Currency
        package fileprivate(set) var sales: Sales
    }

    package let owner: MerchantMode
    /// The first counted day of a merchant that has earlier sales, under an older cluster version.
    package let countedFrom: CivilDay?
    package private(set) var days: [Day] = []

    /// Card schemes monitor disputes by the month.
    package static let dayCount: Int64 = 30

    package init(owner: MerchantMode, countedFrom: CivilDay? = nil) {
        (self.owner, self.countedFrom) = (owner, countedFrom)
    }

    package mutating func add(_ sales: Sales, in currency: Currency, on day: CivilDay) {
        if let place = days.lastIndex(where: { $0.day == day && $0.currency == currency }) {
            return days[place].sales.add(sales)
        }
        // Only the farthest day makes room, so that one wrong stamp does not erase the others.
        let farthest = days.map { abs($0.day.number - day.number) }.max() ?? 0
        if farthest >= Self.dayCount {
            days.removeAll { abs($0.day.number - day.number) == farthest }
        }
        days.append(Day(day: day, currency: currency, sales: sales))
    }
}

extension ShardEvent {
    /// Nil for an entry that changes no totals.
    static func totalsMark(of events: [ShardEvent], in version: ClusterVersion) -> ShardEvent? {
        let withTurnover = version.supports(.turnover)
        guard version.supports(.hourlyTotals),
            events.contains(where: { withTurnover ? $0.changesTurnover : $0.isCounted })
        else { return nil }
        return .countsInTotals(withTurnover: withTurnover)
    }

    /// Whether it may change a merchant's turnover. True wherever `isCounted` is.
    private var changesTurnover: Bool {
        guard case .payment(_, _, let events) = self else { return false }
        return events.contains { event in
            switch event {
            case .approved, .declined, .captured, .cleared, .processor(.overtaken), .refundCreated,
                .refundCanceled, .refundConcluded, .effectRefused, .disputeOpened,
                .disputeEscalated, .disputeClosed, .disputeCovered:
                true
            default: false
            }
        }
    }
}

extension GatewayMachine {
    /// Runs before the payment's entries are posted, so that existing books mean earlier sales.
    static func countTurnover(
        of payment: Payment, since before: Sales, _ scope: PaymentScope, _ context: EntryContext,
        _ table: inout Table
    ) {
        var sales = Sales(payment)
        guard sales != before, !payment.isPaidToMerchant else { return }
        sales.add(before, times: -1)
        if let quote = payment.conversion?.latest { sales.convert(by: quote) }
        let day = CivilDay(scope.timeInTotals(context.stamp, testLead: context.testLead))
        let key = AggregateKey.turnover(MerchantMode(scope), in: context.group)
        var turnover: Turnover
        if case .turnover(let found) = table.take(key) {
            turnover = found
        } else {
            let hasPast = table[.merchantBooks(scope, in: context.group)] != nil
            // The posting log began with the same version: the merchant has sold nothing since.
            let log = PostingHead(table[PostingLog.head(isLive: scope.isLive, in: context.group)])
            let first = min(day, log?.since ?? day)
            turnover = Turnover(owner: MerchantMode(scope), countedFrom: hasPast ? first : nil)
        }
        turnover.add(sales, in: scope.settlementCurrency, on: day)
        table.set(key, .turnover(turnover))
    }
}

extension AggregateKey {
    package static func turnover(_ owner: MerchantMode, in group: GroupID) -> Self {
        AggregateKey(group: group, kind: .turnover, name: "\(owner)")
    }
}

extension Sales: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(paymentCount, volume, refunded)
        writer.fields(disputeCount, disputed)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        paymentCount = try reader.field()
        volume = try reader.field()
        refunded = try reader.field()
        disputeCount = try reader.field()
        disputed = try reader.field()
    }
}

extension Turnover: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, countedFrom)
        writer.writeArray(days) { $0.fields($1.day, $1.currency, $1.sales) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        countedFrom = try reader.field()
        days = try reader.readArray { (reader) throws(DecodingError) in
            Day(day: try reader.field(), currency: try reader.field(), sales: try reader.field())
        }
    }
}
