import Connectors
public import Payments
import Primitives

// Decides an operator's word about one payment, in place of a line.

extension PaymentClearing {
    /// Takes a booking's step, and returns its adjustment with the payment's accounts and currency.
    public mutating func take(_ booking: BreakBooking) throws(LineFault) -> Adjustment {
        var (next, adjustment) = (self, booking.adjustment)
        guard payment.isLive == adjustment.owner.isLive, !payment.isPaidToMerchant || booking.isWin
        else {
            throw .broken(
                .state, "the payment is of another mode, or of its merchant's own account")
        }
        adjustment.owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        switch booking.step {
        case .settle(_, let item):
            try next.settleByHand(item)
            adjustment.from = settlementAccount
            // The merchant gives back the sum that it got, and not one at today's rate.
            let own = BalanceTransaction.Source.payment(next.payment).transactions
                .first { $0.entry.cause.settledBy == item }
            if adjustment.to == .merchantAvailable, let own, own.rate != nil {
                adjustment.converted = Money(
                    minorUnits: -own.entry.merchantGross, currency: payment.settlementCurrency)
            }
        case .book(_, let line) where booking.isWin:
            if case .charge(let named?, _) = booking.action, named != payment.merchant {
                throw .broken(.state, "the payment is another merchant's")
            }
            try next.winLate(line, &adjustment)
        case .book(_, let line): try next.book(line, &adjustment)
        case .none, .undo, .credit: break
        }
        self = next
        return adjustment
    }

    /// Ends the wait that a break reports: the other side will never do it.
    public mutating func fail(_ found: ClearingBreak) throws(LineFault) {
        var next = self
        let item = found.awaitedItem(of: payment)
        let wait = found.wait(in: payment)
        let close: Int? = if case .close(let effect)? = wait { effect } else { nil }
        if let effect = payment.effects.first(where: {
            $0.isOpen && ($0.number == close || item != nil && $0.item == item)
        }) {
            let code = close == nil ? Capture.givenUpCode : Reading.unproven
            try next.run(.effectRefused(number: effect.number, responseCode: code))
            if case .capture = effect.kind { next.correct() }
        } else if case .refund(let number)? = item {
            // Posted first, so that a line which comes after all is a duplicate, and a break.
            try next.run(.concludeRefund(number: number, .paid))
            try next.run(.concludeRefund(number: number, .returned))
            // No line will come for a confirmed refund or for its return, which cancel out.
            for own in [SettlementItem.refund(number: number), .returnedRefund(number: number)]
            where next.payment.owed(for: own) != nil && !next.payment.isSettled(own) {
                try next.settleByHand(own)
            }
        } else if HeldOrder(breakID: found.id) == .deferral(payment.id) {
            // Its shop has canceled it, or an adopted payment has its money: it has not failed.
            try next.run(.cancel(reason: found.twin == nil ? nil : .duplicate))
        } else if case .dispute(let number)? = wait {
            try next.run(.closeDispute(number: number, .lost))
        }
        guard next.events.count > events.count else {
            throw .broken(.state, "the payment does not wait for it any more")
        }
        self = next
    }

    private var settlementAccount: LedgerAccount {
        payment.attempts.last?.arrangement == nil ? .bank : .processorClearing
    }

    /// A processor's line is read as if it had named the payment. Any other settles the oldest item
    /// of its amount.
    private mutating func book(_ given: BookLine?, _ adjustment: inout Adjustment) throws(LineFault)
    {
        let amount = adjustment.amount
        var fault = LineFault.broken(
            .amount, "the payment awaits no \(amount.minorUnits) \(amount.currency.code)")
        if var line = given, let attempt = payment.attempts.last, attempt.arrangement != nil,
            attempt.trace.link == adjustment.link, line.kind != .other
        {
            // As the line of our own capture it has to fit that, and cannot replace it.
            let ours = line.kind == .capture ? payment.captureEffect?.trace : nil
            line.reference = ProcessorReference(
                ours ?? attempt.trace, of: attempt.trace, stem: payment.id.stem)
            line.attemptID = attempt.isRegional ? line.attemptID : nil
            do {
                var next = self
                // The operator's word stands for the notice of a further case.
                if line.kind == .chargeback, !attempt.isRegional, !line.id.isEmpty {
                    let sum = BookAmount(0 &- line.gross.units, line.gross.currency)
                    let opened = ProcessorDispute(id: line.id, stage: .open, amount: sum)
                    try next.take(opened, attempt: attempt.number)
                }
                adjustment.to = try next.take(line, attempt: attempt.number)
                self = next
                if line.gross.currency != amount.currency.code {
                    adjustment.converted = line.gross.money(in: context.currencies)
                }
                return
            } catch { fault = error }
        }
        // A processor's chargeback settles no dispute, as the receivable has its money.
        let disputes = given == nil || given?.kind == .other ? payment.disputes : []
        let items =
            payment.ledger.compactMap(\.cause.settledBy)
            + disputes.map { SettlementItem.dispute(number: $0.number) }
        guard amount.currency == payment.terms.amount.currency,
            let item = items.first(where: {
                !payment.isSettled($0) && payment.owed(for: $0)?.amount == amount.minorUnits
            })
        else { throw fault }
        try settleByHand(item)
        adjustment.to = settlementAccount
    }

    /// Confirms an item as its line would, and settles it.
    private mutating func settleByHand(_ item: SettlementItem) throws(LineFault) {
        if let effect = payment.nextEffect, effect.item == item {
            try run(.effectAcknowledged(number: effect.number))
        }
        if case .refund(let number) = item { try run(.concludeRefund(number: number, .paid)) }
        let owed = payment.owed(for: item)?.amount ?? 0
        try run(.settle(item, Money(minorUnits: owed, currency: payment.terms.amount.currency)))
    }
}

extension Effect {
    /// The movement that it orders; nil for a close.
    var item: SettlementItem? {
        switch kind {
        case .capture(let attempt, let number, _): .capture(attempt: attempt, number: number)
        case .refund(let number): .refund(number: number)
        case .reversal, .partialReversal: nil
        }
    }
}
