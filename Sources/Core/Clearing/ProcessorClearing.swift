public import Connectors
public import Payments
import Primitives

// Decides a processor's lines and disputes about one payment.
//
//   line                 may find                    events                  the line's account
//   -------------------  --------------------------  ----------------------  ------------------
//   capture              an accepted capture         acknowledged; settled   clearing
//                        an open hold, or a rival    adopted; settled        clearing
//   refund               a pending refund            concluded; settled      clearing
//                        none                        adopted; settled        clearing
//   refund_returned                                  concluded, settled      clearing
//   capture_returned     a posted capture            returned, failed        receivable
//   chargeback           no dispute, or its inquiry  opened, or escalated    receivable
//   chargeback_reversed  an open dispute             won                     receivable
//   second_chargeback    a won dispute               another: opened, lost   receivable
//
// A processor takes a dispute's money when it opens, and the ledger gives it up when it is lost:
// the receivable holds it in between. It also holds both lines of a movement that was undone before
// it was settled, once both have come: see `LinePairs.swift`. `ProcessorActs.swift` has the
// adoptions.

extension PaymentClearing {
    /// The detail of the break of a dispute that may have overtaken its capture.
    public static let earlyDispute = "no capture was ordered, and they have a dispute"
    static let otherCase = "a dispute of this amount has another case with us"
    /// The detail of the break of a failed capture's line, where the ledger has that failure.
    public static let failedBefore = "the capture has failed before"

    /// Whether the events have booked back a settled capture of the gateway's own account.
    public var returnsSettlement: Bool {
        guard let last = original.attempts.last, !last.isRegional else { return false }
        return !payment.isPaidToMerchant && original.hasSettled(last)
            && !original.hasReturned(last) && payment.hasReturned(last)
    }

    /// Returns the account that the line's gross amount is booked against.
    ///
    /// - Parameters:
    ///   - hasFailed: for a line of a capture that `isUnadoptedFailure`.
    ///   - casePrefixes: those of the link's abilities.
    public mutating func take(
        _ line: BookLine, attempt number: Int, hasFailed: Bool = false, casePrefixes: [String] = []
    ) throws(LineFault) -> LedgerAccount {
        if hasFailed { return try unpaired("the capture has failed before it was adopted") }
        var next = self
        try next.countCredit(of: line, payment.attempts[number])
        next.adoptSurplusRefund(of: line, payment.attempts[number])
        let account = try next.apply(line, to: next.payment.attempts[number], casePrefixes)
        self = next
        return account
    }

    private mutating func apply(_ line: BookLine, to before: Attempt, _ casePrefixes: [String])
        throws(LineFault) -> LedgerAccount
    {
        if let (surplus, refund) = surplus(of: line, before) {
            return try apply(line, to: surplus, refund: refund)
        }
        let amount = try money(line.gross, of: before)
        if line.kind == .capture, adopts {
            try adoptCapture(of: amount.minorUnits, before, called: line.attemptID)
            // The line of our own capture is no rival of it, whatever its amount.
            if payment.amountReceived == 0
                || line.reference?.sequence != payment.captureEffect?.trace.sequence
            {
                try adoptRival(of: amount.minorUnits, before, called: line.attemptID)
            }
        }
        let attempt = payment.attempts[before.number]
        guard attempt.captured > 0 else {
            throw .broken(.state, "no capture was ordered, and they have a \(line.kind.rawValue)")
        }
        var line = line
        // A debit that comes back is a dispute, whatever the processor calls it.
        if attempt.isRegional, line.kind == .captureReturned { line.kind = .secondChargeback }
        return try apply(line, amount, attempt, casePrefixes)
    }

    /// Follows a processor's state of a dispute. An earlier state than ours changes nothing.
    public mutating func take(_ dispute: ProcessorDispute, attempt number: Int) throws(LineFault) {
        let attempt = payment.attempts[number]
        if let surplus = surplus(dispute.credit, dispute.amount, attempt) {
            return try follow(dispute, of: surplus)
        }
        // It has overtaken the notice of its money.
        let isUncounted = dispute.credit.map { $0 != attempt.creditID } ?? attempt.isUnresolved
        if attempt.isRegional, isUncounted, payment.surpluses.count < Surplus.countMax {
            throw .tooEarly
        }
        let mayHaveRival = adopts && attempt.collectible == 0 && !payment.hasReturned(attempt)
        guard attempt.captured > 0, !mayHaveRival else {
            throw .broken(.state, Self.earlyDispute)
        }
        var next = self
        let amount = try money(dispute.amount, of: attempt)
        let id = try next.caseNumber(dispute.id, namesCase: dispute.namesCase, amount, attempt)
        // It may repeat the loss that came before the win. A second chargeback has a line too.
        let isWonLate = payment.disputes.contains { $0.caseNumber == id && payment.isWonLate($0) }
        if dispute.stage == .lost, isWonLate { return }
        try next.follow(dispute, as: id, amount)
        self = next
    }

    /// Books a posted capture back, and fails the payment.
    public mutating func returnCapture(code: String) throws(LineFault) {
        guard let effect = payment.captureEffect else { throw Self.fault(.nothingCaptured) }
        switch effect.state {
        case .open, .accepted:
            // Refunds that wait behind it must not be sent.
            guard payment.effects.last == effect else {
                // Its line must not be taken for a rival's.
                let code = adopts ? Capture.undoneCode : code
                return try run(.effectRefused(number: effect.number, responseCode: code))
            }
            // It was made, so the report has both of its lines.
            try run(.effectAcknowledged(number: effect.number))
        case .refused, .withdrawn: return
        case .acknowledged: break
        }
        // A failed payment sends no refund.
        guard payment.nextEffect == nil else { throw .tooEarly }
        guard !payment.disputes.contains(where: \.status.holdsMoney) else {
            throw .broken(.state, "its capture has failed, and a dispute has taken the money too")
        }
        add(.cleared(.captureReturned(effect: effect.number, code: code, at: context.now)))
        correct()
    }

    func money(_ given: BookAmount, of attempt: Attempt) throws(LineFault) -> Money {
        let currency = payment.terms.amount.currency
        guard given.currency == currency.code else {
            throw .broken(.currency, "\(currency.code) with us, another with them")
        }
        guard given.units.magnitude <= Money.movementMaximum.magnitude,
            let amount = attempt.scale.amount(ofUnits: abs(given.units))
        else { throw .broken(.amount, "\(given.units) is no amount of \(currency.code)") }
        return Money(minorUnits: given.units.signum() * amount, currency: currency)
    }

    private mutating func apply(
        _ line: BookLine, _ amount: Money, _ attempt: Attempt, _ casePrefixes: [String]
    ) throws(LineFault) -> LedgerAccount {
        func expect(_ ours: Int64) throws(LineFault) {
            guard ours != amount.minorUnits else { return }
            throw .broken(.amount, "\(ours) with us, \(amount.minorUnits) with them")
        }
        let capture = SettlementItem.capture(attempt: attempt.number, number: attempt.lastCapture)
        let (isSettled, hadFailed) = (payment.hasSettled(attempt), payment.hasReturned(attempt))
        switch line.kind {
        case .capture:
            try expect(attempt.captured)
            try confirmCharge()
            if hadFailed, !isSettled { return try unpaired("the capture has failed with us") }
            try settle(capture, amount, by: line)
            return .processorClearing
        case .captureReturned:
            try expect(-attempt.captured)
            try returnCapture(code: Capture.undoneCode)
            guard isSettled else { return try unpaired("no line has settled the capture") }
            return hadFailed ? try unpaired(Self.failedBefore) : .acquirerReceivable
        case .refund, .refundReturned:
            let isReturn = line.kind == .refundReturned
            let number = try confirmRefund(line, amount, attempt)
            if payment.hasFailedUnpaid(payment.refunds[number]) {
                return try unpaired("the refund has failed with us before it was paid")
            }
            try settle(
                isReturn ? .returnedRefund(number: number) : .refund(number: number), amount,
                by: line)
            return .processorClearing
        case .chargeback, .chargebackReversed, .secondChargeback:
            let stage: ProcessorDispute.Stage =
                line.kind == .chargeback ? .open : line.kind == .secondChargeback ? .lost : .won
            let disputed = stage == .won ? amount : amount.negated
            let id = try caseNumber(line.id, namesCase: true, disputed, attempt)
            // A report that names the case otherwise must not open it twice. Two ids of the kind
            // that notices and lines share are two cases.
            let isCase = adopts && casePrefixes.contains { id.hasPrefix($0) }
            let alike = payment.disputes.filter { one in
                one.amount == disputed.minorUnits
                    && !(isCase && casePrefixes.contains { one.caseNumber.hasPrefix($0) })
            }
            let known = payment.disputes.first { $0.caseNumber == id } ?? alike.first
            // It may as well be a second case. The return of a debit has no case of its own.
            if adopts, let known, known.caseNumber != id, !id.isEmpty,
                !attempt.isRegional || line.kind != .secondChargeback
            {
                throw .broken(.state, Self.otherCase)
            }
            // Its notice has overtaken the reversal's line, which is a break: the two cancel out.
            if line.kind == .secondChargeback, adopts, !attempt.isRegional, known?.status == .lost {
                throw .broken(.state, "the dispute is lost with us, and was never won")
            }
            try follow(
                ProcessorDispute(id: id, stage: stage, amount: line.gross),
                as: known?.caseNumber ?? id, disputed)
            return .acquirerReceivable
        case .fee, .reserve, .payout, .carried, .other:
            throw .broken(.missingWithUs, "the payment has no such line")
        }
    }

    /// The account of a line for which the ledger has nothing, and which only its opposite can
    /// explain. That may never come, so the gateway's money is a break until it has.
    private func unpaired(_ detail: String) throws(LineFault) -> LedgerAccount {
        guard adopts, !payment.isPaidToMerchant else { return .acquirerReceivable }
        throw .broken(.state, detail)
    }

    private mutating func settle(_ item: SettlementItem, _ amount: Money, by line: BookLine)
        throws(LineFault)
    {
        if payment.owed(for: item) != nil,
            let quote = try LineRate.quote(of: line, amount, on: payment, context.currencies)
        {
            add(.quoted(quote))
        }
        try run(.settle(item, amount))
    }

    /// The case of a step. One that names none, or only the payment, is of the payment's dispute.
    private mutating func caseNumber(
        _ id: String, namesCase: Bool, _ amount: Money, _ attempt: Attempt
    )
        throws(LineFault) -> String
    {
        guard !payment.disputes.contains(where: { $0.caseNumber == id }) else { return id }
        let seconds = payment.disputes.map { Self.second(of: $0.caseNumber) }
        let cases = payment.disputes.filter { !seconds.contains($0.caseNumber) }
        let alike = cases.filter { $0.amount == amount.minorUnits }
        guard !namesCase || id == attempt.creditID else {
            // A step without a case may have come first. Only the first name is of that dispute.
            guard let old = attempt.creditID, alike.contains(where: { $0.caseNumber == old })
            else { return id }
            guard adopts, !attempt.isRegional,
                (1...Dispute.caseNumberByteCountMax).contains(id.utf8.count)
            else { return old }
            for one in payment.disputes where [old, Self.second(of: old)].contains(one.caseNumber) {
                let name = one.caseNumber == old ? id : Self.second(of: id)
                add(.cleared(.caseNamed(dispute: one.number, name)))
            }
            return id
        }
        let candidates = alike.isEmpty ? cases : alike
        guard candidates.count <= 1 else {
            throw .broken(.state, "a step names no case, and the payment has several disputes")
        }
        return candidates.first?.caseNumber ?? attempt.creditID ?? id
    }

    /// The case of a dispute that was won, and whose money is taken again.
    private static func second(of id: String) -> String {
        "\(id.suffix(Dispute.caseNumberByteCountMax - 2))-2"
    }

    private mutating func follow(_ theirs: ProcessorDispute, as first: String, _ amount: Money)
        throws(LineFault)
    {
        try confirmCharge()
        var id = first
        func ours() -> Dispute? { payment.disputes.first { $0.caseNumber == id } }
        if theirs.stage == .lost, ours()?.status == .won { id = Self.second(of: id) }
        let isInquiry = theirs.stage == .inquiry || theirs.stage == .inquiryClosed
        // The shortest time that the schemes give.
        let due = theirs.evidenceDue ?? context.now.advanced(byMilliseconds: 7 * 86_400_000)
        try run(
            .openDispute(
                DisputeCase(
                    caseNumber: id, amount: amount, reason: theirs.reason, isInquiry: isInquiry,
                    evidenceDue: due)))
        guard let dispute = ours() else { return }
        let number = dispute.number
        let isOursInquiry = !dispute.status.holdsMoney && dispute.status != .won
        if isInquiry || theirs.endsInquiry && isOursInquiry {
            guard theirs.stage != .inquiry, isOursInquiry, dispute.status.isOpen else {
                return
            }
            return try run(.closeDispute(number: number, .won))
        }
        guard dispute.amount == amount.minorUnits else {
            throw Self.fault(
                .settlementMismatch(expected: dispute.amount, found: amount.minorUnits))
        }
        if isOursInquiry || dispute.status.needsResponse && theirs.evidenceDue != nil,
            due != dispute.evidenceDue
        {
            add(.cleared(.evidenceDue(dispute: number, due)))
        }
        if isOursInquiry { try run(.escalateDispute(number: number)) }
        if theirs.stage == .won, dispute.status != .won {
            try run(.closeDispute(number: number, .won))
        }
        let isFinal = payment.attempts.last?.method.instrument.kind.rules?.disputesAreFinal == true
        if theirs.stage == .lost || isFinal && ours()?.status.isOpen == true,
            dispute.status != .lost
        {
            try run(.closeDispute(number: number, .lost))
        }
    }
}

extension Attempt {
    /// The number of the capture that counts: 1 where the processor's has overtaken ours.
    fileprivate var lastCapture: Int { hold?.captures.last?.number ?? 0 }
}

extension Payment {
    /// A capture that fails before its line is settled with nothing, which does not count.
    fileprivate func hasSettled(_ attempt: Attempt) -> Bool {
        let cause = LedgerEntry.Cause.settlement(
            .capture(attempt: attempt.number, number: attempt.lastCapture))
        return ledger.contains { $0.cause == cause && $0.settledAmount == attempt.captured }
    }

    func hasReturned(_ attempt: Attempt) -> Bool {
        ledger.contains {
            $0.cause == .captureReturned(attempt: attempt.number, capture: attempt.lastCapture)
        }
    }
}
