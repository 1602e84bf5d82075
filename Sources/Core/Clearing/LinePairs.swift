public import Connectors
public import Payments
public import Primitives

// A movement that was undone before its payment took it leaves two lines, each of them a break.
// They end together. One that stays alone keeps naming its money.

extension BookAccount {
    /// Books the open breaks of this account whose lines undo each other, and returns them ended.
    public mutating func pair(
        _ breaks: [ClearingBreak], _ currencies: AcquirerCurrencies, at now: Timestamp
    ) -> [ClearingBreak] {
        var waiting: [LinePair: [(found: ClearingBreak, line: BookLine)]] = [:]
        var ended: [ClearingBreak] = []
        for found in breaks where found.resolution == nil {
            guard found.source == cursor.source, PaymentID(found.subject) != nil,
                let line = found.money?.line,
                let pair = LinePair(line, of: found.subject)
            else { continue }
            guard let other = waiting[pair]?.last, other.line.kind != line.kind else {
                waiting[pair, default: []].append((found, line))
                continue
            }
            var next = self
            do {
                try next.move(other.line, to: .acquirerReceivable, currencies, at: now)
                try next.move(line, to: .acquirerReceivable, currencies, at: now)
            } catch { continue }
            self = next
            waiting[pair]?.removeLast()
            for var one in [other.found, found] {
                one.explain("\(other.found.id) and \(found.id) cancel out")
                ended.append(one)
            }
        }
        return ended
    }

    /// Takes the line of a break out of suspense.
    public mutating func move(
        _ line: BookLine, to account: LedgerAccount, _ currencies: AcquirerCurrencies,
        of subject: PostingSubject? = nil, at now: Timestamp
    ) throws(LineFault) {
        let undone = BookLine(
            line.kind, net: BookAmount(-line.net.units, line.net.currency), fee: -line.fee)
        try post(undone, against: .suspense, currencies, at: now)
        try post(line, against: account, currencies, of: subject, at: now)
    }
}

/// The facts that a line shares with its opposite.
private struct LinePair: Hashable {
    private let payment: String
    /// Of the first line.
    private let kind: BookLine.Kind
    private let gross: BookAmount
    /// Only refunds need one: a payment may have several of one amount.
    private let id: String

    init?(_ line: BookLine, of payment: String) {
        switch line.kind {
        case .capture, .captureReturned: kind = .capture
        case .refund, .refundReturned: kind = .refund
        case .chargebackReversed, .secondChargeback: kind = .chargebackReversed
        case .chargeback, .fee, .reserve, .payout, .carried, .other: return nil
        }
        self.payment = payment
        gross = BookAmount((kind == line.kind ? 1 : -1) * line.gross.units, line.gross.currency)
        id = kind == .refund ? line.id : ""
    }
}
