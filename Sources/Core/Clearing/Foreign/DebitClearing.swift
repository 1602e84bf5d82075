import Connectors
public import Payments
public import Primitives

// Decides a bank's lines about one direct debit, in any order.
//
//   line        the debit waits     it has succeeded       the bank has failed it
//   ----------  ------------------  ---------------------  ----------------------
//   rejected    it fails            a break                nothing
//   collected   succeeds, settled   a duplicate: a break   suspense, and a break
//   returned    it fails; suspense  a dispute, lost        suspense
//
// Many banks credit a debit that they have rejected, and take it back by a return. Such a credit is
// no surplus: the two bookings cancel out in suspense. The inbox makes such a return a break too,
// and ends the two together.

extension PaymentClearing {
    /// Returns the account that the line is booked against. A return is cut to the debit's amount,
    /// as the rest is the banks' charges.
    public mutating func take(_ line: inout DebitLine, attempt number: Int) throws(LineFault)
        -> LedgerAccount
    {
        let attempt = payment.attempts[number]
        switch attempt.state {
        // The answer to its order is on its way.
        case .pending: throw .tooEarly
        case .declined where line.kind == .collected:
            throw .broken(.state, "the bank credits a debit that has failed: look for its return")
        case .declined: return .suspense
        case .accepted, .authorized, .captured, .notSent, .reversing, .reversed, .voided: break
        }
        switch line.kind {
        case .rejected where attempt.isUnresolved, .returned where attempt.isUnresolved:
            let decline = Decline(reason: line.reasons.decline, responseCode: line.reason)
            try run(.payer(.failed(attempt: number, decline)))
            return .suspense
        case .rejected:
            guard attempt.captured == 0 || !payment.disputes.isEmpty else {
                throw .broken(.state, "the bank rejects a debit that it has credited")
            }
            return .suspense
        case .returned:
            guard payment.disputes.isEmpty else {
                throw .broken(.duplicate, "an earlier line has returned it")
            }
            line.amount = min(line.amount, attempt.amount)
            let dispute = ProcessorDispute(
                id: "\(line.reference)", stage: .lost, amount: BookAmount(line.amount, "eur"),
                reason: line.reasons.dispute, credit: line.reference.attempt)
            // A return proves the credit of a debit that was given up, whose line may never come.
            let credit = PayerCredit(
                id: line.reference.attempt, amount: attempt.amount, currency: "eur")
            var next = self
            try next.run(.payer(.received(attempt: number, [credit])))
            try next.take(dispute, attempt: number)
            self = next
            return .acquirerReceivable
        case .refundRejected:
            try reject(refund: line, of: attempt)
            return .suspense
        case .collected, .refunded, .refundReturned:
            // A payer cannot change the amount of a debit: the bank has kept a charge, or errs.
            guard line.kind != .collected || line.amount == attempt.amount else {
                throw .broken(.amount, "\(attempt.amount) with us, \(line.amount) with them")
            }
            return try take(line.bookLine!, attempt: number)
        }
    }

    private mutating func reject(refund line: DebitLine, of attempt: Attempt) throws(LineFault) {
        for refund in payment.refunds where refund.trace.sequence == line.reference.sequence {
            guard case .succeeded = refund.state else { continue }
            throw .broken(.state, "the bank rejects a refund that it has paid")
        }
        let notice = ProcessorNotice(line.reference, .refused(code: line.reason))
        if let command = notice.input(for: attempt, of: payment).command { try run(command) }
    }
}

extension BookAccount {
    /// The money of such a line is in the bank account already.
    public mutating func post(
        _ line: DebitLine, against account: LedgerAccount, of subject: PostingSubject? = nil,
        at now: Timestamp
    )
        throws(LineFault)
    {
        guard let own = line.bookLine else { return }
        try post(
            AcquirerLine(.other, gross: own.gross, net: own.net, fee: own.fee), against: account,
            isPaid: true, of: subject, at: now)
    }
}
