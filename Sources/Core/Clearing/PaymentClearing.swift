import ISO8583Connector
public import Payments
import Primitives

/// Decides an acquirer's lines about one payment.
///
///     line             may find                        events
///     ---------------  ------------------------------  -----------------------------------------
///     sale             a sale that is being reversed   sold, approved; settled
///     capture, refund  an unacknowledged advice        acknowledged; settled
///     refund           a pending refund                concluded; settled
///     refund_returned                                  concluded, settled
///     inquiry                                          opened
///     dispute          its inquiry                     opened, or escalated
///     dispute_closed                                   won, or the inquiry closed
///     chargeback       an open or accepted dispute     lost; settled
///     fraud_warning                                    warned
///
/// A line that does not fit moves no money, and becomes a break.
public struct PaymentClearing: Sendable {
    public private(set) var payment: Payment
    /// The state before the events.
    public let original: Payment
    /// The events that led to `payment`.
    public private(set) var events: [PaymentEvent] = []
    public let context: DecisionContext
    /// Empty unless the shard was restored.
    let window: WindowOfDoubt

    public init(
        _ payment: Payment, in context: DecisionContext, window: WindowOfDoubt = WindowOfDoubt()
    ) {
        self.window = window
        self.payment = payment
        original = payment
        self.context = context
    }

    /// - Parameter number: the attempt with the line's reference.
    public mutating func take(_ line: ClearingLine, attempt number: Int) throws(LineFault) {
        let attempt = payment.attempts[number]
        guard attempt.state != .pending, !awaitsIncrement(line, attempt) else { throw .tooEarly }
        let currency = payment.terms.amount.currency
        guard line.currency == currency.code else {
            throw .broken(.currency, "\(currency.code) with us, \(line.currency) with them")
        }
        guard let amount = attempt.scale.amount(ofUnits: line.amount) else {
            throw .broken(.amount, "\(line.amount) is no amount of \(currency.code)")
        }
        guard attempt.captured > 0 || payment.unknownSale?.number == number else {
            if line.kind == .sale { try abandonReversals(of: number) }
            throw .broken(.state, "not charged with us, a \(line.kind.rawValue) with them")
        }
        var next = self
        try next.apply(line, Money(minorUnits: amount, currency: currency), attempt)
        self = next
    }

    /// Fails a sale with an unknown outcome, as the file of its day does not have it.
    public mutating func failUnknownSale() {
        if let sale = payment.unknownSale { add(.cleared(.unsold(attempt: sale.number))) }
    }

    /// Corrects a payment that is stored wrongly, at an operator's word.
    public mutating func correct() {
        for event in payment.corrections(at: context.now) { add(event) }
    }

    private mutating func apply(_ line: ClearingLine, _ amount: Money, _ attempt: Attempt)
        throws(LineFault)
    {
        switch line.kind {
        case .sale:
            guard attempt.capture == .automatic, MessageName(line)?.names(attempt.trace) == true
            else { throw Self.unknown(line) }
            // The answer with the host's own reference was lost: refunds and disputes need it.
            if attempt.processor == nil, line.reference != attempt.trace.reference,
                let facts = ProcessorFacts(id: line.reference)
            {
                try run(.processor(.identified(attempt: attempt.number, facts)))
            }
            try confirmCharge(approvalCode: line.particulars.code)
            try run(.settle(.capture(attempt: attempt.number, number: 0), amount))
        case .capture:
            guard case .capture(let attempt, let number, _) = try confirmAdvice(line) else {
                throw Self.unknown(line)
            }
            try run(.settle(.capture(attempt: attempt, number: number), amount))
        case .refund, .refundReturned:
            guard case .refund(let number) = try confirmAdvice(line) else {
                throw Self.unknown(line)
            }
            try run(.concludeRefund(number: number, .paid))
            if line.kind == .refund {
                return try run(.settle(.refund(number: number), amount.negated))
            }
            try run(.concludeRefund(number: number, .returned))
            try run(.settle(.returnedRefund(number: number), amount))
        case .inquiry, .dispute:
            try confirmCharge()
            try open(line, amount)
        case .disputeClosed:
            guard let dispute = dispute(of: line) else { throw Self.unknown(line) }
            guard dispute.status != .won, dispute.status != .warningClosed else { return }
            try run(.closeDispute(number: dispute.number, .won))
        case .chargeback:
            guard let dispute = dispute(of: line) else { throw Self.unknown(line) }
            if dispute.status != .lost { try run(.closeDispute(number: dispute.number, .lost)) }
            try run(.settle(.dispute(number: dispute.number), amount.negated))
        case .fraudWarning:
            try confirmCharge()
            guard hasPostedCharge else { throw Self.fault(.nothingCaptured) }
            if payment.fraudWarning == nil { add(.cleared(.fraudWarned(at: context.now))) }
        case .payoutAccepted, .payoutPaid, .payoutReturned, .transfer, .payout, .evidence, .fee:
            throw Self.unknown(line)
        }
    }

    private var hasPostedCharge: Bool { payment.ledger.contains { $0.isPosted } }

    /// The acquirer speaks of a charge, so that it has the message whose answer was lost.
    mutating func confirmCharge(approvalCode: String = "") throws(LineFault) {
        if let sale = payment.unknownSale {
            add(.cleared(.sold(attempt: sale.number, at: context.now)))
            let check: VerificationCodeCheck =
                sale.method.instrument.hasVerificationCode ? .unavailable : .absent
            let code = approvalCode.isToken ? String(approvalCode.prefix(6)) : ""
            try run(.answered(.authorization(attempt: sale.number), .approved(code: code, check)))
        } else if !hasPostedCharge, let effect = payment.nextEffect, case .capture = effect.kind {
            try run(.effectAcknowledged(number: effect.number))
        }
    }

    /// The same for the capture or refund that a line names.
    private mutating func confirmAdvice(_ line: ClearingLine) throws(LineFault) -> Effect.Kind {
        guard let name = MessageName(line),
            let effect = payment.effects.last(where: { name.names($0.trace) })
        else { throw Self.unknown(line) }
        // An effect behind an open one was never sent, unless a restore has lost the answers.
        guard effect == payment.nextEffect || window.mayHaveSent(effect, of: payment) else {
            return effect.kind
        }
        if case .refund = effect.kind {
            // The refusal of an earlier capture would have ended this refund.
            for earlier in payment.effects.prefix(effect.number) {
                guard case .capture = earlier.kind, !waits(earlier) else { continue }
                try run(.effectAcknowledged(number: earlier.number))
            }
        }
        try run(.effectAcknowledged(number: effect.number))
        return effect.kind
    }

    /// A settled sale cannot be reversed, and its reversal would block the outbox for ever.
    private mutating func abandonReversals(of attempt: Int) throws(LineFault) {
        guard payment.attempts[attempt].capture == .automatic else { return }
        for effect in payment.effects
        where effect.kind == .reversal(.authorization(attempt: attempt)) {
            try run(.effectRefused(number: effect.number, responseCode: "12"))
        }
    }

    private func dispute(of line: ClearingLine) -> Dispute? {
        payment.disputes.first { $0.caseNumber == line.item }
            ?? payment.disputes.first { line.names(case: $0.caseNumber) }
    }

    private mutating func open(_ line: ClearingLine, _ amount: Money) throws(LineFault) {
        let lastDay = line.due ?? CivilDay(context.now)
        let due = lastDay.advanced(by: 1).start.advanced(byMilliseconds: -1)
        guard let known = dispute(of: line) else {
            let reason = Dispute.Reason.allCases.first { $0.name == line.detail } ?? .general
            let opened = DisputeCase(
                caseNumber: line.item, amount: amount, reason: reason,
                isInquiry: line.kind == .inquiry, evidenceDue: due)
            return try run(.openDispute(opened))
        }
        guard known.amount == amount.minorUnits else {
            throw Self.fault(.settlementMismatch(expected: known.amount, found: amount.minorUnits))
        }
        guard line.kind == .dispute, !known.status.holdsMoney, known.status != .won else { return }
        add(.cleared(.evidenceDue(dispute: known.number, due)))
        try run(.escalateDispute(number: known.number))
    }

    mutating func run(_ command: PaymentCommand, in other: DecisionContext? = nil) throws(LineFault)
    {
        var traces = TraceAllocator(shard: 0, next: 0)
        let decision = payment.decide(command, in: other ?? context, traces: &traces)
        guard traces.next == 0 else {
            throw .broken(.state, "the payment would have to send a message first")
        }
        for event in try decision.mapError(Self.fault).get() { add(event) }
    }

    /// Repeats a command that a restore has lost, whose message had this sequence.
    mutating func redo(_ command: PaymentCommand, shard: UInt32, sequence: UInt64) throws(Refusal) {
        var traces = TraceAllocator(shard: shard, next: sequence)
        for event in try payment.decide(command, in: context, traces: &traces).get() { add(event) }
    }

    mutating func add(_ event: PaymentEvent) {
        do throws(Misfit) {
            try payment.evolve(event)
        } catch {
            preconditionFailure("\(payment.id) does not take its own event: \(error)")
        }
        events.append(event)
    }

    private static func unknown(_ line: ClearingLine) -> LineFault {
        .broken(.missingWithUs, "the payment has no such \(line.kind.rawValue)")
    }

    static func detail(ofDispute status: Dispute.Status) -> String {
        "the dispute is \(status.name) with us"
    }

    static func fault(_ refusal: Refusal) -> LineFault {
        switch refusal {
        case .alreadySettled: .broken(.duplicate, "an earlier line has settled it")
        case .settlementMismatch(let ours, let theirs):
            .broken(.amount, "\(ours.magnitude) with us, \(theirs.magnitude) with them")
        case .unexpectedDisputeStatus(_, let status): .broken(.state, detail(ofDispute: status))
        case .nothingCaptured: .broken(.state, "it moved no money with us")
        default: .broken(.state, "beyond the limits of a payment's disputes")
        }
    }
}

extension AcquirerTrace {
    /// The message's name in a file.
    public var item: String { ClearingLine.item(terminal: terminal, stan: stan) }
}

extension Money {
    var negated: Money { Money(minorUnits: -minorUnits, currency: currency) }
}
