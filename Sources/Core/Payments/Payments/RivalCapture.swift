public import Primitives

// A processor's own capture that has overtaken our order. The event `overtaken` opens the attempt
// again, and the usual events of an adopted capture follow in the same entry.
//
//   with us                                          `overtaken`
//   -----------------------------------------------  ------------------------------------------
//   a capture of another amount is on its way        withdraws and voids it
//   the same, confirmed only by a refund or dispute  books it back
//   our capture was refused                          leaves `canceled`
//   the hold was canceled, or has ended              leaves `canceled`, and withdraws the close
//   the approval is not known, or was given up       withdraws the close; the approval follows

/// The decision about such a capture.
public struct RivalCapture {
    private let payment: Payment
    private let attempt: Attempt

    /// Nil unless the payment can safely leave its state for a capture of this attempt.
    ///
    /// - Parameters:
    ///   - atAnyLink: for a capture that a restore has lost, which a host may have too.
    ///   - orOffline: the same for an offline payment without an outcome. From version 21 on.
    public init?(
        of number: Int, in payment: Payment, atAnyLink: Bool = false, orOffline: Bool = false
    ) {
        guard let attempt = payment.attempts.last, attempt.number == number,
            attempt.arrangement != nil || atAnyLink && attempt.capture == .manual,
            !attempt.isRegional,
            payment.effects.count < Payment.effectCountMax
        else { return nil }
        (self.payment, self.attempt) = (payment, attempt)
        // An offline payment has its own count of risks.
        let isOwn = payment.deferral == nil || orOffline && payment.isAtRisk
        guard attempt.hold == nil ? isOwn && mayHaveHold : isHoldUncaptured else { return nil }
    }

    /// The amount of the hold, in minor units.
    public var limit: Int64 { attempt.hold?.authorized ?? attempt.amount }

    private var mayHaveHold: Bool {
        // A pending attempt gets its answer.
        guard !attempt.isPending, attempt.amount == payment.terms.amount.minorUnits
        else { return false }
        return attempt.isUndecided || !payment.closes(of: attempt.number).isEmpty
    }

    private var isHoldUncaptured: Bool {
        guard !attempt.isAuthorized, let hold = attempt.hold else { return false }
        guard let ours = payment.captureEffect else { return hold.captures.isEmpty }
        // A hold is captured once, so an adopted capture has no rival.
        guard hold.captures.count == 1, ours.trace.sequence != attempt.trace.sequence,
            !payment.isSettled(.capture(attempt: attempt.number, number: 0))
        else { return false }
        switch ours.state {
        case .open, .accepted: return true
        case .refused(let code, _): return code != Capture.undoneCode && code != Capture.givenUpCode
        // These prove that there is a capture, and not that it is ours.
        case .acknowledged:
            return !payment.disputes.isEmpty
                || payment.refunds.contains { ($0.identity?.origin ?? .ordered) != .ordered }
        case .withdrawn: return false
        }
    }

    /// The events after which the hold is open; nil where the amount does not fit.
    public func reopening(for amount: Int64, at now: Timestamp) -> [PaymentEvent]? {
        guard amount <= limit, amount != payment.amountReceived else { return nil }
        var events: [PaymentEvent] = []
        var spent = payment.amountRefunded + payment.amountDisputed
        for refund in payment.unsentRefunds.reversed() where spent > amount {
            events.append(.refundCanceled(number: refund.number, at: now))
            spent -= refund.amount
        }
        guard spent <= amount else { return nil }
        events.append(.processor(.overtaken(attempt: attempt.number, at: now)))
        guard attempt.hold == nil else { return events }
        let hadCode = attempt.method.instrument.hasVerificationCode
        let approval = Approval(
            code: "", at: now, verificationCodeCheck: hadCode ? .unavailable : .absent)
        let request = AcquirerRequest.authorization(attempt: attempt.number)
        return events + [.approved(request, approval, amount: limit, options: .none, fee: 0)]
    }
}

extension Capture {
    /// The response code of a capture that was made, and has failed afterwards.
    public static let undoneCode = "returned"
    /// That of one which an operator has failed.
    public static let givenUpCode = "operator"
    /// That of one whose place the processor's own has taken. It counts in no sum.
    static let overtakenCode = "overtaken"

    var isOvertaken: Bool {
        if case .refused(Self.overtakenCode) = state { true } else { false }
    }
}

extension Payment {
    /// An attempt at a processor has one capture that counts: the last.
    public var captureEffect: Effect? {
        effects.last { if case .capture = $0.kind { true } else { false } }
    }

    /// Whether a capture has taken the place of one that the shop was told of as a success.
    var hasReplacedCapture: Bool {
        effects.contains {
            if case (.capture, .withdrawn) = ($0.kind, $0.state) { true } else { false }
        }
    }

    mutating func reopenOvertaken(_ number: Int, at: Timestamp) throws(Misfit) {
        let code = Capture.overtakenCode
        withdrawReversals(of: number, at: at)
        if let ours = captureEffect {
            if amountReceived > 0 {
                if ours.isOpen {
                    try refuse(ours.number, code, at)
                } else {
                    try clear(.captureReturned(effect: ours.number, code: code, at: at))
                }
                effects[ours.number].state = .withdrawn(at: at)
            }
            try changeHold(number) { $0.captures[0].state = .refused(responseCode: code) }
        }
        if let hold = attempts[number].hold {
            attempts[number].state = .authorized(hold)
            status = .requiresCapture(attempt: number)
        } else {
            attempts[number].state = .pending
            method = attempts[number].method
            status = .processing(attempt: number)
        }
    }
}
