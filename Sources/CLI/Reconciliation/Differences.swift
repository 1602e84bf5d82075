/// A part of the difference between two sums of a report, with its reason.
public struct Difference: Codable, Hashable, Sendable {
    /// Each is the other side less ours, except for `received`.
    public enum Sum: String, Codable, CaseIterable, Sendable {
        case held, captured, refunded, settled
        /// The money that the bank has received, less the sum that acquirers have settled.
        case received
        case paidOut = "paid_out"
    }

    public enum Reason: String, Codable, CaseIterable, Sendable {
        case fees, reserve, carried, conversion, disputes, returned, holds, breaks, booked
        case paidToMerchants = "paid_to_merchants"
        case inFlight = "in_flight"
        case notReported = "not_reported"
        case withoutPayment = "without_payment"
        case withoutJournal = "without_journal"
        case unexplained

        public var text: String {
            switch self {
            case .fees: "fees that acquirers and processors have kept"
            case .reserve: "held back by processors"
            case .carried: "carried to a processor's next batch"
            case .conversion: "converted by processors"
            case .disputes: "disputes at processors"
            case .returned: "captures that failed, and refunds that came back"
            case .holds: "holds, which no file shows"
            case .breaks: "breaks, open or resolved"
            case .booked: "breaks that operators have booked"
            case .paidToMerchants: "paid to merchants' own accounts"
            case .inFlight: "in flight"
            case .notReported: "in no file or batch yet"
            case .withoutPayment: "lines without a payment, and records that retention has removed"
            case .withoutJournal: "sources without a journal, whose money the nodes compare"
            case .unexplained: "UNEXPLAINED"
            }
        }
    }

    public var currency: String
    public var sum: Sum
    public var reason: Reason
    /// In the API's units.
    public var amount: Int64
}

/// Adds up differences where they arise. No reason is the remainder of the others, so a cause that
/// is missing here shows as unexplained.
struct Differences: Codable, Hashable {
    private(set) var all: [Difference] = []

    mutating func add(
        _ amount: Int64, _ currency: String, to sum: Difference.Sum, _ reason: Difference.Reason
    ) {
        guard amount != 0 else { return }
        let place = all.firstIndex {
            $0.sum == sum && $0.reason == reason && $0.currency == currency
        }
        guard let place else {
            return all.append(
                Difference(currency: currency, sum: sum, reason: reason, amount: amount))
        }
        all[place].amount += amount
    }

    mutating func add(
        _ sums: ReconciliationReport.Sums, _ currency: String, sign: Int64 = 1,
        _ reason: Difference.Reason
    ) {
        add(sign * sums.held, currency, to: .held, reason)
        add(sign * sums.captured, currency, to: .captured, reason)
        add(sign * sums.refunded, currency, to: .refunded, reason)
    }
}

extension ReconciliationReport {
    /// The parts of every difference between the sums that were compared.
    public var differences: [Difference] {
        var found: [Difference] = []
        for currency in Set(totals.map(\.currency) + flows.map(\.currency)).sorted() {
            for sum in Difference.Sum.allCases where compares(sum) {
                let parts = reasons.all.filter { $0.currency == currency && $0.sum == sum }
                let rest = parts.reduce(gap(in: sum, currency)) { $0 - $1.amount }
                found += parts.sorted { $0.reason.rawValue < $1.reason.rawValue }
                found.append(
                    Difference(currency: currency, sum: sum, reason: .unexplained, amount: rest))
            }
        }
        return found.filter { $0.amount != 0 }
    }

    private func compares(_ sum: Difference.Sum) -> Bool {
        switch sum {
        case .held, .captured, .refunded: true
        case .settled: !isOfPeriod
        case .received, .paidOut: comparesBank
        }
    }

    private func gap(in sum: Difference.Sum, _ currency: String) -> Int64 {
        let total = totals.first { $0.currency == currency }
        let (ours, theirs) = (total?.ours ?? Sums(), total?.theirs ?? Sums())
        let flow = flows.first { $0.currency == currency } ?? Flows(currency: currency)
        return switch sum {
        case .held: theirs.held - ours.held
        case .captured: theirs.captured - ours.captured
        case .refunded: theirs.refunded - ours.refunded
        case .settled: flow.settledByAcquirers - flow.settledInLedger
        case .received: flow.receivedByBank - flow.settledByAcquirers
        case .paidOut: flow.paidOutByBank - flow.paidOutInLedger
        }
    }

    /// Runs the check of one object, and returns its finding; nil where it has none.
    mutating func finding(of check: (inout ReconciliationReport) -> Void) -> Difference.Reason? {
        let before = (breakCount, bookedCount, inFlightCount)
        check(&self)
        if breakCount > before.0 { return .breaks }
        if bookedCount > before.1 { return .booked }
        return inFlightCount > before.2 ? .inFlight : nil
    }

    /// Runs the check of one object. Its finding, or else the usual reason, explains the amounts by
    /// which it has moved the two sides apart. The bank's receipts are explained by transfer.
    mutating func explain(
        _ currencies: [String], usually usual: Difference.Reason? = nil,
        _ check: (inout ReconciliationReport) -> Void
    ) {
        let sums = Difference.Sum.allCases.filter { $0 != .received }
        let before = currencies.flatMap { code in sums.map { (code, $0, gap(in: $0, code)) } }
        guard let reason = finding(of: check) ?? usual else { return }
        for (code, sum, old) in before {
            reasons.add(gap(in: sum, code) - old, code, to: sum, reason)
        }
    }
}
