public import Connectors
import Payments
import Primitives

// Finds the capture or refund that a notice, a look-up or a line is about, or adopts it. Each id of
// the processor ends at exactly one refund, so facts may come twice and in any order. A refund is
//
//   1. the one with its id; or else
//   2. the one with its reference, unless another id was taken for that one; or else
//   3. ours of its amount that has no id yet, and may be meant; or else
//   4. adopted.
//
// If ours exists beside the one that 3 took for it, 4 adopts it: the processor has paid both.

/// A refund as a processor tells it.
private struct ToldRefund {
    /// Empty where the processor gives none.
    let id: String
    /// Positive, in the API's units.
    let amount: Int64
    let state: ProcessorMovement.State
    let reference: ProcessorReference?
    let attemptID: String?
    /// Whether it may be a refund of ours that the processor has confirmed already.
    let mayBe: (Refund) -> Bool
}

extension PaymentClearing {
    var adopts: Bool { context.clusterVersion.supports(.processorActs) }

    /// Takes a notice that `needsBooks`.
    public mutating func take(_ notice: ProcessorNotice, attempt number: Int) throws(LineFault) {
        var next = self
        try next.apply(notice, payment.attempts[number])
        self = next
    }

    private mutating func apply(_ notice: ProcessorNotice, _ attempt: Attempt) throws(LineFault) {
        switch notice.fact {
        case .disputed(let dispute): try take(dispute, attempt: attempt.number)
        case .captured(let capture): try take(capture: capture, attempt)
        case .refunded(let refund):
            // The line of a surplus's refund finds it.
            guard surplus(refund.attemptID, refund.amount, attempt) == nil else { return }
            // Notices of our refunds have their reference.
            let told = ToldRefund(
                id: refund.id, amount: try money(refund.amount, of: attempt).minorUnits,
                state: refund.state, reference: nil, attemptID: refund.attemptID
            ) { _ in false }
            try confirm(told, attempt)
        case .done, .refused, .returned:
            guard attempt.captured > 0 else { return }
            if let ours = payment.refund(orderedAs: notice.reference) {
                try take(notice, about: ours, attempt)
            } else if case .returned(let code) = notice.fact,
                attempt.hold?.captures.count == 1
                    || notice.reference.sequence == payment.captureEffect?.trace.sequence
            {
                // The failure of a capture that was overtaken says nothing about its rival.
                try returnCapture(code: code)
            }
        case .unknown(let type, _):
            let name = type.filter { $0 != "." }.isToken ? " \(type)" : ""
            throw .broken(
                .missingWithUs, "an event\(name) that Sunny does not book may have moved money")
        case .approved, .declined, .changed, .received, .ended: break
        }
    }

    /// Takes a capture or refund that a restore has lost. It settles nothing, as its batch follows.
    ///
    /// - Parameter sequence: of the capture's message.
    mutating func take(listed line: BookLine, attempt number: Int, sequence: UInt64)
        throws(LineFault)
    {
        let attempt = payment.attempts[number]
        let amount = try money(line.gross, of: attempt)
        guard line.kind == .capture else {
            // A listing has pending refunds too.
            if case .pending? = line.reference.flatMap(payment.refund(orderedAs:))?.state { return }
            try confirmRefund(line, amount, attempt, isListed: true)
            return
        }
        try adoptCapture(of: amount.minorUnits, attempt, called: nil, sequence: sequence)
        try adoptRival(of: amount.minorUnits, attempt, called: line.attemptID, sequence: sequence)
        guard payment.amountCaptured == amount.minorUnits else {
            throw .broken(
                .amount, "it has captured \(payment.amountCaptured), not \(amount.minorUnits)")
        }
        try confirmCharge()
    }

    // MARK: Captures

    private mutating func take(capture: ProcessorMovement, _ before: Attempt) throws(LineFault) {
        guard capture.state != .pending, !before.isRegional else { return }
        // It has overtaken the approval, whose answer is on its way.
        guard before.state != .pending else { throw .tooEarly }
        let amount = try money(capture.amount, of: before).minorUnits
        try adoptCapture(of: amount, before, called: capture.attemptID)
        if capture.state == .failed {
            // It may have failed because ours has taken the hold.
            if isUnadoptedFailure(capture, attempt: before.number) { return }
            return try returnCapture(code: Capture.undoneCode)
        }
        try adoptRival(of: amount, before, called: capture.attemptID)
        let attempt = payment.attempts[before.number]
        let (captured, isAdopted) = (attempt.captured, hasAdoptedCapture(attempt))
        guard captured > 0, attempt.isCalled(capture.attemptID) else {
            throw .broken(.state, "they have captured \(amount) of a hold that is not open with us")
        }
        guard captured == amount else {
            throw .broken(.amount, "\(captured) with us, \(amount) with them")
        }
        // The notice of an adopted capture may follow that of its failure.
        guard payment.hasReturned(attempt) && isAdopted || payment.amountReceived > 0 else {
            throw .broken(.state, "they have captured \(amount), and refused our capture")
        }
        try confirmCharge()
    }

    private func hasAdoptedCapture(_ attempt: Attempt) -> Bool {
        payment.captureEffect?.trace.sequence == attempt.trace.sequence
    }

    /// Whether it is the failure of a capture that the payment does not have. The caller keeps its
    /// id, so that neither its late notice nor its line makes the payment succeed.
    public func isUnadoptedFailure(_ capture: ProcessorMovement, attempt number: Int) -> Bool {
        let attempt = payment.attempts[number]
        guard capture.state == .failed, !attempt.isRegional else { return false }
        let amount = try? money(capture.amount, of: attempt)
        return !hasAdoptedCapture(attempt) || amount?.minorUnits != attempt.captured
            || !attempt.isCalled(capture.attemptID)
    }

    /// Whether the caller has to look for the line's id among those failures. A line that fits the
    /// capture which we have ordered is taken for that, as its notice may have confirmed ours.
    public func mayBeOfUnadoptedFailure(_ line: BookLine, attempt number: Int) -> Bool {
        let attempt = payment.attempts[number]
        guard adopts, line.kind == .capture || line.kind == .captureReturned,
            !attempt.isRegional, let amount = try? money(line.gross, of: attempt)
        else { return false }
        return hasAdoptedCapture(attempt) || abs(amount.minorUnits) != attempt.captured
            || payment.amountReceived == 0 && !payment.hasReturned(attempt)
    }

    /// Has no consequence unless the attempt's hold is open.
    ///
    /// - Parameter sequence: of our message, which a restore has lost.
    mutating func adoptCapture(
        of amount: Int64, _ attempt: Attempt, called id: String?, sequence: UInt64? = nil
    ) throws(LineFault) {
        guard payment.status == .requiresCapture(attempt: attempt.number), attempt.isCalled(id)
        else { return }
        guard amount > 0, amount <= payment.amountCapturable else {
            throw .broken(.amount, "\(payment.amountCapturable) held, \(amount) captured")
        }
        let sequence = sequence ?? attempt.trace.sequence
        try run(.processor(.unordered(.capture(amount: amount, sequence: sequence))))
    }

    /// The same for a hold that is not open with us. Has no consequence unless it is a
    /// `RivalCapture` that fits.
    mutating func adoptRival(
        of amount: Int64, _ attempt: Attempt, called id: String?, sequence: UInt64? = nil
    ) throws(LineFault) {
        let isLost = window.newest(isLive: payment.isLive).map { attempt.created < $0.end } ?? false
        guard adopts, let rival = RivalCapture(of: attempt.number, in: payment, orOffline: isLost),
            amount > 0, amount <= rival.limit
        else { return }
        if attempt.hold != nil {
            guard attempt.isCalled(id) else { return }
        } else if attempt.processor == nil || attempt.arrangement?.usesPage == true {
            // Refunds need the id of the hold, which the approval would have told.
            guard let facts = id.flatMap({ ProcessorFacts(id: $0) }) else { return }
            try run(.processor(.identified(attempt: attempt.number, facts)))
        } else if id != nil, id != attempt.processor?.id {
            return
        }
        let sequence = sequence ?? attempt.trace.sequence
        try run(.processor(.unordered(.capture(amount: amount, sequence: sequence))))
    }

    /// The ids of the breaks that our order may have left, if the events adopt its rival.
    var overtakenBreaks: [String] {
        for case .processor(.overtaken(let attempt, _)) in events {
            return [
                ClearingBreak.prefix(ofCapturesOf: "\(payment.id)") + "0",
                ClearingBreak.id(ofClose: attempt, in: payment.id),
            ]
        }
        return []
    }

    // MARK: Refunds

    /// Brings the refund of a line to the line's state, and returns its number.
    ///
    /// - Parameter isListed: for a line of a listing, which may repeat one that is settled.
    @discardableResult
    mutating func confirmRefund(
        _ line: BookLine, _ amount: Money, _ attempt: Attempt, isListed: Bool = false
    ) throws(LineFault) -> Int {
        let (isReturn, before) = (line.kind == .refundReturned, payment)
        guard (amount.minorUnits > 0) == isReturn else {
            throw .broken(.amount, "a line \(line.kind.rawValue) of \(amount.minorUnits)")
        }
        // A report may leave our reference out.
        let told = ToldRefund(
            id: line.id, amount: abs(amount.minorUnits), state: isReturn ? .failed : .done,
            reference: line.reference, attemptID: line.attemptID
        ) { [adopts] refund in
            guard !isListed else { return true }
            if isReturn { return !before.isSettled(.returnedRefund(number: refund.number)) }
            return !before.isSettled(.refund(number: refund.number))
                && !(adopts && before.hasFailedUnpaid(refund))
        }
        // A return's line proves that the refund had been paid.
        return try confirm(told, attempt, wasPaid: true, isListed: isListed)
    }

    /// A notice with the reference of our refund, and an id that this does not have.
    private mutating func take(_ notice: ProcessorNotice, about ours: Refund, _ attempt: Attempt)
        throws(LineFault)
    {
        let id = notice.id ?? ""
        let holder = payment.refund(withID: id)
        if holder?.number == ours.number || holder == nil && ours.identity?.origin != .matched {
            try identify(ours, id, .ordered)
            let input = notice.input(for: attempt, of: payment)
            for case let command? in [input.first, input.command] { try run(command) }
            return
        }
        // A second refund that was never made needs no record.
        if case .refused = notice.fact, holder == nil { return }
        let told = ToldRefund(
            id: id, amount: ours.amount, state: notice.fact == .done ? .done : .failed,
            reference: notice.reference, attemptID: nil
        ) { [payment] refund in
            !payment.isSettled(.refund(number: refund.number))
                && !(notice.fact == .done && payment.hasFailedUnpaid(refund))
        }
        try confirm(told, attempt)
    }

    @discardableResult
    private mutating func confirm(
        _ told: ToldRefund, _ attempt: Attempt, wasPaid: Bool = false, isListed: Bool = false
    ) throws(LineFault) -> Int {
        // A refund proves its capture, whose notice may be lost.
        if adopts, attempt.captured > 0, attempt.isCalled(told.attemptID) { try confirmCharge() }
        // A refund behind an open effect was never sent, unless a restore has lost that one's end.
        let isRestored =
            isListed && context.clusterVersion.supports(.laterMoney)
            || window.newest(isLive: payment.isLive).map { attempt.created < $0.end } == true
        let open =
            isRestored ? payment.effects.filter(\.isOpen) : [payment.nextEffect].compactMap { $0 }
        let refund =
            if let found = try find(told, attempt) { found } else { try adopt(told, attempt) }
        guard refund.amount == told.amount else {
            throw .broken(.amount, "\(refund.amount) with us, \(told.amount) with them")
        }
        let number = refund.number
        if let head = open.first(where: { $0.kind == .refund(number: number) }) {
            let isPaid = wasPaid || told.state == .done
            try run(.effectAcknowledged(number: head.number, isDeferred: !isPaid))
        }
        if wasPaid || told.state == .done { try run(.concludeRefund(number: number, .paid)) }
        if told.state == .failed { try run(.concludeRefund(number: number, .returned)) }
        return number
    }

    private mutating func find(_ told: ToldRefund, _ attempt: Attempt) throws(LineFault) -> Refund?
    {
        // An earlier attempt may be of another account, which has no word on this money.
        guard attempt.captured > 0 else { return nil }
        if let known = payment.refund(withID: told.id) { return known }
        if let ours = told.reference.flatMap(payment.refund(orderedAs:)) {
            if ours.identity?.origin != .matched || told.id.isEmpty {
                try identify(ours, told.id, .ordered)
                return ours
            }
        } else if let sequence = told.reference?.sequence, sequence != attempt.trace.sequence,
            !adopts
        {
            return nil
        }
        let matched = payment.refunds.first { refund in
            guard refund.amount == told.amount, refund.identity == nil || told.id.isEmpty else {
                return false
            }
            switch refund.state {
            // Only the first of the outbox may have been sent. The failure of another's refund
            // says nothing about it. One that waits after a restore may repeat it.
            case .requested:
                let open = [payment.nextEffect].compactMap { $0 } + waitingRefunds
                return open.contains { $0.kind == .refund(number: refund.number) }
                    && told.state != .failed
            case .pending, .succeeded, .failed(.returned, _): return told.mayBe(refund)
            case .canceled, .failed(.refused, _): return false
            }
        }
        guard let matched, !adopts || attempt.isCalled(told.attemptID) else { return nil }
        try identify(matched, told.id, .matched)
        return matched
    }

    private mutating func identify(_ refund: Refund, _ id: String, _ origin: RefundIdentity.Origin)
        throws(LineFault)
    {
        guard !id.isEmpty else { return }
        try run(.processor(.refundIdentified(number: refund.number, RefundIdentity(id, origin))))
    }

    private mutating func adopt(_ told: ToldRefund, _ attempt: Attempt) throws(LineFault) -> Refund
    {
        guard adopts, !told.id.isEmpty, attempt.isCalled(told.attemptID) else {
            throw .broken(.missingWithUs, "the payment has no such refund")
        }
        guard attempt.collectible > 0 else {
            throw .broken(.state, "they have refunded \(told.amount), and nothing is captured")
        }
        if told.state != .failed { makeRoom(forRefund: told.amount) }
        let act = UnorderedAct.refund(
            amount: told.amount, id: told.id, hasFailed: told.state == .failed)
        // A report may leave our reference out. Once the windows have closed, it is another's act.
        let isOrder = told.reference.map { $0.sequence != attempt.trace.sequence } ?? false
        let isLost =
            (isOrder || window.openCount > 0)
            && window.newest(isLive: payment.isLive).map { attempt.created < $0.end } == true
        try run(.processor(.unordered(act)), in: isLost ? context.forLostRefund : context)
        if let adopted = payment.refund(withID: told.id) { return adopted }
        guard payment.refunds.count < PartID.countMax else {
            throw .broken(.state, "they have refunded \(told.amount), beyond a payment's refunds")
        }
        throw .broken(
            .amount,
            "they have refunded \(told.amount), and \(payment.amountRefundable) is neither "
                + "refunded nor disputed")
    }
}

extension Payment {
    /// Whether a refund has failed while it was pending. No line ever settles such a one.
    func hasFailedUnpaid(_ refund: Refund) -> Bool {
        guard case .failed(.returned, _) = refund.state else { return false }
        return owed(for: .refund(number: refund.number)) == nil
    }
}
