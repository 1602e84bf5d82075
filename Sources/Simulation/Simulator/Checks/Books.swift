import Acquirer
import BackOffice
import Chaos
import Clearing
import Dialects
import Gateway
import ISO8583
import ISO8583Connector
import Links
import Payments
import Processors

/// The cluster's money beside the journals of all its counterparts.
struct Books {
    let snapshot: GatewaySnapshot
    /// In the order of `payments`.
    let compared: [PaymentComparison]
    let journaled: [JournaledPayment]
    /// The lines of all files that the ISO 8583 host, and the bank, have issued.
    let host: [ClearingLine]
    let bank: [ClearingLine]

    var payments: [Payment] { snapshot.payments }
    /// The open ones.
    var breaks: [ClearingBreak] { snapshot.money.flatMap(\.breaks) }
    var payouts: [Payout] { snapshot.money.flatMap(\.payouts) }

    static func read(_ run: SimulationRun) throws -> Books {
        let (gateway, others) = (run.gateway, run.counterparts)
        let snapshot = try GatewaySnapshot.read(gateway, withMoney: true)
        let host = try gateway.acquirerJournal.files.files().flatMap(\.lines)
        for processor in others.processors { processor.peek() }
        let names = gateway.dialect.isStandard ? [:] : attempts(byHostsNames: snapshot, host)
        let journaled =
            others.processors.flatMap(JournaledPayment.all(at:))
            + JournaledPayment.all(atHost: snapshot.transactions, files: host, attempts: names)
        let attempts = Dictionary(grouping: journaled, by: \.attempt)
        let isRestored = run.operations.restoreCount > 0
        let breaks = Dictionary(grouping: snapshot.money.flatMap(\.breaks), by: \.subject)
        let compared = snapshot.payments.map { payment in
            PaymentComparison(
                payment: payment,
                theirs: payment.attempts.flatMap { attempts[$0.trace.reference] ?? [] },
                breaks: breaks["\(payment.id)"] ?? [],
                processors: others.processors.filter { one in
                    payment.attempts.contains { $0.trace.link == one.link.name }
                }, isRestored: isRestored,
                precedesOpening: snapshot.money.contains {
                    $0.window.newest(isLive: payment.isLive).map { payment.created < $0.end }
                        == true
                } || payment.isAdopted)
        }
        return Books(
            snapshot: snapshot, compared: compared, journaled: journaled, host: host,
            bank: try others.bankLines())
    }

    func story(of payment: Payment) -> String {
        compared.first { $0.payment.id == payment.id }?.story ?? "\(payment.id) is gone"
    }

    /// The attempts' references by those of a host that assigns its own, joined by terminal and
    /// STAN.
    private static func attempts(byHostsNames snapshot: GatewaySnapshot, _ lines: [ClearingLine])
        -> [String: String]
    {
        var byItem: [String: String] = [:]
        for payment in snapshot.payments {
            for trace in payment.attempts.map(\.trace) + payment.effects.map(\.trace) {
                byItem["\(trace.link) \(trace.terminal)-\(trace.stan)"] = trace.reference
            }
        }
        let link = snapshot.payments.flatMap(\.attempts).first { $0.arrangement == nil }?.trace.link
        let items =
            snapshot.transactions.map(\.key).map {
                ($0.reference, "\($0.terminal)-\($0.trace.rawValue)")
            } + lines.map { ($0.reference, $0.item) }
        var found: [String: String] = [:]
        for (name, item) in items where found[name] == nil {
            found[name] = byItem["\(link ?? "") \(item)"]
        }
        return found
    }
}

extension [ClearingLine] {
    /// A bank answers a repeated order with the same line, unless it pays it again.
    var acceptedPayouts: Set<ClearingLine> { Set(filter { $0.kind == .payoutAccepted }) }
}
