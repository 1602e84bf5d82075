package import Connectors
public import Payments
import Primitives

// Decides a processor's lines and disputes about money that a payer has sent.
//
//   line                          about               events                the line's account
//   ----------------------------  ------------------  --------------------  ------------------
//   capture                       an unknown credit   as for its notice     (and on as below)
//   capture                       a surplus           settled               clearing
//   refund                        a surplus's refund  returned; settled     clearing
//   refund_returned               a surplus's refund  refused; settled      clearing
//   chargeback, capture_returned  a surplus           reclaimed             receivable
//   any                           the paying credit   see `ProcessorClearing`

extension BookLine {
    /// The money that a capture brings; nil for any other line.
    package var credit: PayerCredit? {
        guard kind == .capture, let attemptID else { return nil }
        return PayerCredit(id: attemptID, amount: gross.units, currency: gross.currency)
    }
}

extension PaymentClearing {
    /// Takes an operator's step of a surplus; false where its state does not allow that.
    public mutating func decide(_ step: Surplus.Step, of surplus: Surplus) -> Bool {
        let count = events.count
        try? run(surplus.command(step))
        return events.count > count
    }

    /// Counts the credit of a line whose notice was lost.
    mutating func countCredit(of line: BookLine, _ attempt: Attempt) throws(LineFault) {
        guard attempt.isRegional, let credit = line.credit else { return }
        try run(.payer(.received(attempt: attempt.number, [credit])))
        guard payment.hasCounted(credit.id, at: attempt.trace.link) else {
            throw .broken(
                .missingWithUs,
                "the payment cannot take a credit of \(credit.amount) \(credit.currency)")
        }
    }

    /// Adopts the order with which the original of a restored shard has sent a surplus back. While
    /// a refund of this shard is under way, the line stays a break until that one is refused.
    mutating func adoptSurplusRefund(of line: BookLine, _ attempt: Attempt) {
        guard line.kind == .refund, let named = line.reference,
            named.sequence != attempt.trace.sequence, named.sequence < ProcessorRecord.sequenceMax,
            let (surplus, refund) = surplus(of: line, attempt), refund < 0,
            window.newest(isLive: payment.isLive) != nil
        else { return }
        let trace = AcquirerTrace(
            link: attempt.trace.link, shard: named.shard, sequence: named.sequence,
            transmittedAt: context.now)
        for step in [Surplus.Step.retried, .ordered(trace)] { _ = decide(step, of: surplus) }
    }

    /// The surplus that a line is about, with the place of the refund that it would name.
    func surplus(of line: BookLine, _ attempt: Attempt) -> (Surplus, refund: Int)? {
        guard let reference = line.reference else { return nil }
        if let found = payment.surplus(refundedBy: reference, attempt: attempt.number) {
            return found
        }
        let isOwn = reference.sequence == attempt.trace.sequence
        return surplus(line.attemptID, line.gross, attempt).map {
            ($0, isOwn ? $0.refunds.count - 1 : -1)
        }
    }

    /// By its credit; without one by its amount, where the attempt has no other money.
    func surplus(_ credit: String?, _ amount: BookAmount, _ attempt: Attempt) -> Surplus? {
        payment.surpluses.first { surplus in
            guard surplus.attempt == attempt.number else { return false }
            if let credit { return surplus.credit.id == credit }
            return attempt.captured == 0
                && surplus.credit.amount.magnitude == amount.units.magnitude
        }
    }

    mutating func apply(_ line: BookLine, to surplus: Surplus, refund: Int) throws(LineFault)
        -> LedgerAccount
    {
        let gains = [.capture, .refundReturned, .chargebackReversed].contains(line.kind)
        try surplus.expect(line.gross, sign: gains ? 1 : -1)
        let item: SettlementItem
        switch line.kind {
        case .capture: item = surplus.item
        case .refund: item = .refund(number: refund)
        case .refundReturned:
            item = .returnedRefund(number: refund)
            try run(surplus.command(.refused(refund: refund, code: "returned")))
        case .chargeback, .captureReturned:
            try reclaim(surplus)
            return .acquirerReceivable
        case .chargebackReversed, .secondChargeback, .fee, .reserve, .payout, .carried, .other:
            throw surplus.unexpected(line.kind.rawValue)
        }
        guard !surplus.isSettled(item) else { throw Self.fault(.alreadySettled) }
        guard decide(.settled(item), of: surplus) else {
            throw surplus.unexpected(line.kind.rawValue)
        }
        return .processorClearing
    }

    mutating func follow(_ dispute: ProcessorDispute, of surplus: Surplus) throws(LineFault) {
        guard dispute.stage == .open || dispute.stage == .lost else { return }
        try surplus.expect(dispute.amount, sign: 1)
        try reclaim(surplus)
    }

    private mutating func reclaim(_ surplus: Surplus) throws(LineFault) {
        guard surplus.state != .reclaimed, !decide(.reclaimed, of: surplus) else { return }
        throw .broken(
            .state, "surplus \(surplus.number) was paid back, and the payer's bank has taken it too"
        )
    }
}

extension Surplus {
    fileprivate func expect(_ theirs: BookAmount, sign: Int64) throws(LineFault) {
        guard theirs.currency == amount.currency.code else {
            throw .broken(.currency, "\(amount.currency.code) with us, another with them")
        }
        guard theirs.units == sign * credit.amount else {
            throw .broken(
                .amount, "a surplus of \(sign * credit.amount) with us, \(theirs.units) with them")
        }
    }

    fileprivate func unexpected(_ kind: String) -> LineFault {
        .broken(.state, "surplus \(number) has no such \(kind) with us")
    }
}
