import Connectors
public import Payments
public import Primitives

// Decides a capture or refund of a known payment that a restore has lost. It is
//
//   1. ours with the same name; or else
//   2. ours of its amount that waits for the window, and is then never sent; or else
//   3. adopted. Waiting orders, and then disputes' shares, give way as far as they no longer fit.
//
// `ProcessorActs.swift` does the same for processors.

extension PaymentClearing {
    /// The response code with which a waiting capture gives way, and then counts in no sum.
    public static let overtakenCode = "overtaken"

    /// Whether the effect was never sent, as it may repeat a lost one.
    func waits(_ effect: Effect) -> Bool {
        effect.state == .open && window.holds(effect, of: payment, at: context.now)
    }

    /// Whether the line may be a lost capture, which no hold takes during an increment. That ends
    /// within the link's timeout.
    func awaitsIncrement(_ line: ClearingLine, _ attempt: Attempt) -> Bool {
        guard line.kind == .capture, let doubt = window[attempt.trace.link] else { return false }
        return attempt.created < doubt.end && payment.openHold?.hasPendingIncrement == true
    }

    var waitingRefunds: [Effect] {
        guard window.openCount > 0 else { return [] }
        return payment.effects.filter { payment.movement(of: $0) < 0 && waits($0) }
    }

    /// Cancels waiting refunds, the newest first, until a lost one fits.
    mutating func makeRoom(forRefund amount: Int64) {
        for effect in waitingRefunds.reversed() where amount > payment.amountRefundable {
            cancel(refund: effect)
        }
    }

    /// A dispute that the gateway bears takes the money that this frees.
    private mutating func cancel(refund effect: Effect) {
        guard case .refund(let number) = effect.kind else { return }
        let canceled = [PaymentEvent.refundCanceled(number: number, at: context.now)]
        for event in canceled + payment.consequences(of: canceled, at: context.now) { add(event) }
    }

    /// Takes a processor's captures and refunds.
    public mutating func adopt(_ record: ProcessorRecord) throws(ClearingError) {
        let own = context.at(context.now, link: record.source.link)
        for event in try record.events(adopting: payment, in: own, window: window).events {
            add(event)
        }
    }

    /// Prepares the payment for a host's line. One that does not fit changes nothing, and breaks as
    /// usual.
    ///
    /// - Parameters:
    ///   - offer: the options that the link has granted to a hold whose approval is lost.
    ///   - fresh: two free sequences, for a message whose name tells none.
    public mutating func adopt(
        _ line: ClearingLine, attempt number: Int, offer: HoldOptions = .none, fresh: () -> UInt64
    ) {
        let (attempt, name) = (payment.attempts[number], MessageName(line))
        let isRefund = line.kind == .refund
        // A mapped file calls every charge a sale.
        let isCapture = line.kind == .capture || line.kind == .sale && name == nil
        // So the sale that its first row has made may have been a hold.
        let mayBeHold =
            name == nil && payment.terms.details.isAdopted
            && payment.isSettled(.capture(attempt: number, number: 0))
        guard let doubt = window[attempt.trace.link], attempt.created < doubt.end,
            number == payment.attempts.count - 1, attempt.arrangement == nil,
            isRefund || isCapture && (attempt.capture == .manual || mayBeHold),
            line.currency == payment.terms.amount.currency.code,
            let amount = attempt.scale.amount(ofUnits: line.amount), amount > 0,
            !payment.effects.contains(where: { $0.item != nil && name?.names($0.trace) == true })
        else { return }
        let unsettled = payment.effects.filter {
            payment.movement(of: $0) == (isRefund ? -amount : amount)
                && $0.item.map(payment.isSettled) == false
        }
        // A mapped row is of the oldest unsettled one of its amount.
        guard name != nil || unsettled.allSatisfy(waits),
            let trace = Self.trace(name, after: attempt.trace, at: doubt.time(), fresh)
        else { return }
        if let waiting = unsettled.first(where: waits) {
            add(.cleared(.retraced(effect: waiting.number, trace)))
            if !isRefund { endReversalsOfIncrements() }
            return acknowledge(waiting)
        }
        var next = self
        let isFurther = !isRefund && mayLackCapture(of: amount, isNamed: name != nil, doubt)
        if isRefund {
            next.makeRoom(forRefund: amount)
        } else if !isFurther || !hasRoom(forCapture: amount) {
            next.reopen(attempt, for: amount, offer)
            if isFurther { next.makeRoom(forCapture: amount) }
        }
        let base = isFurther ? next.paymentWithOpenHold(for: amount) : next.payment
        if (try? next.redo(line, as: trace, attempt, on: base)) != nil {
            self = next
        } else if !isRefund, next.raiseHold(for: amount, at: doubt.time(), fresh),
            (try? next.redo(line, as: trace, attempt, on: next.payment)) != nil
        {
            self = next
        }
    }

    /// Whether the original may have made this capture beside those that the hold has here.
    private func mayLackCapture(of amount: Int64, isNamed: Bool, _ doubt: Doubt) -> Bool {
        guard context.clusterVersion.supports(.adoptionFacts),
            let hold = payment.attempts.last?.hold, let last = hold.captures.last,
            hold.options.allowsMulticapture || payment.terms.details.isAdopted
        else { return false }
        // A mapped row that equals an earlier one, and exceeds the hold, may be a duplicate.
        let isEqual = hold.captures.contains { $0.amount == amount && $0.refusalCode == nil }
        if !isNamed, isEqual, !hasRoom(forCapture: amount) { return false }
        let release = payment.effects.last { $0.isRelease }
        // No capture has followed an end that the archive has.
        return payment.openHold != nil || last.at >= doubt.from
            || release.map { $0.trace.transmittedAt >= doubt.from } == true
    }

    private func hasRoom(forCapture amount: Int64) -> Bool {
        payment.attempts.last?.hold.map { $0.captured + amount <= $0.authorized } ?? false
    }

    /// Drops waiting captures, the newest first, until a lost one fits, and then the waiting
    /// refunds that have no money left.
    private mutating func makeRoom(forCapture amount: Int64) {
        for effect in payment.effects.reversed() where !hasRoom(forCapture: amount) {
            guard payment.movement(of: effect) > 0, waits(effect) else { continue }
            add(
                .effectRefused(
                    number: effect.number, responseCode: Self.overtakenCode, at: context.now))
        }
        for effect in waitingRefunds.reversed()
        where payment.amountRefunded + payment.amountDisputed > payment.amountReceived + amount {
            cancel(refund: effect)
        }
    }

    /// A state on which the capture of an ended hold is decided as its last, with fee and rate.
    private func paymentWithOpenHold(for amount: Int64) -> Payment {
        guard case .succeeded(let number) = payment.status, var hold = payment.attempts[number].hold
        else { return payment }
        var open = payment
        hold.authorized = hold.captured + amount
        open.attempts[number].state = .authorized(hold)
        open.status = .requiresCapture(attempt: number)
        return open
    }

    /// A host refuses to reverse a captured increment, and later refunds would wait for it.
    private mutating func endReversalsOfIncrements() {
        for effect in payment.effects where effect.isOpen {
            if case .reversal(.increment) = effect.kind { acknowledge(effect) }
        }
    }

    /// Adopts the increments that a capture beyond its hold proves, as one. No file shows them.
    private mutating func raiseHold(for amount: Int64, at time: Timestamp, _ fresh: () -> UInt64)
        -> Bool
    {
        guard let attempt = payment.attempts.last, let hold = attempt.hold,
            case let missing = hold.captured + amount - hold.authorized, missing > 0,
            let units = try? attempt.scale.units(of: missing),
            let trace = Self.trace(nil, after: attempt.trace, at: time, fresh)
        else { return false }
        let movement = AcquirerRecord.Movement(
            kind: .authorization, sequence: trace.sequence, amount: units, shard: trace.shard)
        let sent = attempt.trace.assigned.map { [trace.sequence: $0] } ?? [:]
        guard
            let adoption = try? PaymentAdoption(
                of: payment, to: record(of: movement, attempt), in: context.at(time), sent: sent)
        else { return false }
        for event in adoption.events { add(event) }
        return true
    }

    private func record(of movement: AcquirerRecord.Movement, _ attempt: Attempt) -> AcquirerRecord
    {
        AcquirerRecord(
            link: attempt.trace.link, reference: attempt.trace.reference, merchant: "",
            maskedNumber: "", currency: payment.terms.amount.currency.number, movements: [movement])
    }

    private mutating func acknowledge(_ effect: Effect) {
        add(.effectAcknowledged(number: effect.number, at: context.now, isDeferred: false))
    }

    /// The trace of a lost message; nil for a name that the gateway cannot have given. An unknown
    /// STAN is never sent, and only has to differ from the payment's others.
    private static func trace(
        _ name: MessageName?, after first: AcquirerTrace, at time: Timestamp, _ fresh: () -> UInt64
    ) -> AcquirerTrace? {
        let own = first.assigned == nil ? name?.ownReference : nil
        let sequence = own.flatMap { Base36.value($0.dropFirst(3)) } ?? fresh()
        let stan = name?.stan ?? UInt32(sequence % UInt64(AssignedTerminal.stanMax)) + 1
        let trace = AcquirerTrace(
            link: first.link, shard: own.flatMap(AcquirerTrace.shard(ofReference:)) ?? first.shard,
            sequence: sequence, transmittedAt: time,
            assigned: first.assigned.map {
                AssignedTerminal(
                    merchantNumber: $0.merchantNumber, category: $0.category,
                    terminal: $0.terminal, stan: stan)
            })
        let isPossible =
            sequence < ProcessorRecord.sequenceMax && (1...UInt32(AssignedTerminal.stanMax)) ~= stan
        return isPossible && name?.names(trace) != false ? trace : nil
    }

    /// Opens a hold again that has ended here, or whose capture has not moved money.
    private mutating func reopen(_ attempt: Attempt, for amount: Int64, _ offer: HoldOptions) {
        guard payment.amountReceived == 0 || payment.captureEffect.map(waits) == true,
            let rival = RivalCapture(
                of: attempt.number, in: payment, atAnyLink: true, orOffline: true)
        else { return }
        // A capture beyond the hold may follow a lost increment, or be an overcapture.
        // It also overtakes a waiting capture of the whole hold, which an equal amount would not.
        let most = payment.amountReceived == rival.limit ? rival.limit - 1 : rival.limit
        for event in rival.reopening(for: amount > rival.limit ? most : amount, at: context.now)
            ?? []
        {
            switch event {
            // The larger capture covers every refund of the one that it replaces.
            case .refundCanceled where amount > rival.limit: continue
            case .approved(let request, let approval, let held, _, let fee):
                let options = payment.terms.holdOptions.granted(by: offer)
                add(.approved(request, approval, amount: held, options: options, fee: fee))
            default: add(event)
            }
        }
    }

    /// - Parameter base: the state on which the line's command is decided.
    private mutating func redo(
        _ line: ClearingLine, as trace: AcquirerTrace, _ attempt: Attempt, on base: Payment
    ) throws(ClearingError) {
        let movement = AcquirerRecord.Movement(
            kind: line.kind == .refund ? .refund : .capture, sequence: trace.sequence,
            amount: line.amount, shard: trace.shard)
        var sent: [UInt64: AssignedTerminal] = [:]
        // A release takes the next sequence, and the hold's STAN, which no line names.
        (sent[trace.sequence], sent[trace.sequence + 1]) = (trace.assigned, attempt.trace.assigned)
        let adoption = try PaymentAdoption(
            of: base, to: record(of: movement, attempt), in: context.at(trace.transmittedAt),
            sent: sent)
        guard adoption.payment.effects.count > payment.effects.count else {
            throw ClearingError("another message has its sequence")
        }
        var trial = payment
        for event in adoption.events where (try? trial.evolve(event)) == nil {
            throw ClearingError("it exceeds its hold")
        }
        // It ends the hold like the capture that it replaces, or the payment would succeed twice.
        let endsHold =
            original.statusName == .succeeded && context.clusterVersion.supports(.adoptionFacts)
        for var event in adoption.events {
            if endsHold, case .captured(let made) = event {
                event = .captured(
                    CaptureMade(
                        attempt: made.attempt, amount: made.amount, fee: made.fee, isFinal: true,
                        at: made.at, advice: made.advice, release: made.release))
            }
            add(event)
        }
        guard line.kind != .refund else { return }
        // The original has released the rest of the hold, or that expires.
        for effect in payment.effects where effect.isOpen && effect.isRelease {
            acknowledge(effect)
        }
        endReversalsOfIncrements()
    }

    /// The waiting refunds that the events have counted as lost ones. No record tells whether the
    /// shop has repeated its request or meant a second refund.
    public var refundsTakenAsLost: [Refund] {
        original.effects.compactMap { effect -> Refund? in
            guard case .refund(let number) = effect.kind, effect.state == .open,
                window.holds(effect, of: original, at: context.now),
                payment.effects[effect.number].state != .open, payment.refunds[number].counts
            else { return nil }
            return payment.refunds[number]
        }
    }

    public var breaksOfRepeatedRefunds: [ClearingBreak] {
        refundsTakenAsLost.map { refund in
            ClearingBreak(
                id: "\(payment.id):repeated-\(refund.number)", kind: .unproven,
                source: refund.trace.link, subject: "\(payment.id)",
                detail: "a refund of \(refund.amount) \(payment.terms.amount.currency.code) counts "
                    + "as the one from before the restore: ask the shop whether it meant a second",
                since: context.now)
        }
    }

    /// The breaks of waiting captures that have given way on a hold with several. The shop has seen
    /// them succeed, and may have meant them beside the lost ones.
    public var breaksOfDroppedCaptures: [ClearingBreak] {
        guard payment.attempts.last?.hold?.options.allowsMulticapture == true,
            events.contains(where: { if case .captured = $0 { true } else { false } })
        else { return [] }
        return original.effects.compactMap { effect -> ClearingBreak? in
            guard case .capture(_, let number, let amount) = effect.kind, effect.state == .open,
                payment.movement(of: payment.effects[effect.number]) == 0
            else { return nil }
            return ClearingBreak(
                id: "\(payment.id):dropped-\(number)", kind: .unproven, source: effect.trace.link,
                subject: "\(payment.id)",
                detail: "a capture of \(amount) \(payment.terms.amount.currency.code) gave way to "
                    + "one from before the restore: ask the shop whether the payer owes more",
                since: context.now)
        }
    }

    /// The captures and refunds that the events have adopted, although the payment has ordered the
    /// same again since this time. Refunds are negative.
    public func doubles(since opening: Timestamp) -> [Int64] {
        let ours = payment.effects.prefix(original.effects.count)
        return events.compactMap { event -> Int64? in
            switch event {
            case .captured(let capture): capture.amount
            case .refundCreated(let refund) where refund.counts: -refund.amount
            default: nil
            }
        }.filter { amount in
            ours.contains {
                $0.trace.transmittedAt >= opening && payment.movement(of: $0) == amount
            }
        }
    }
}

extension Effect {
    fileprivate var isRelease: Bool { if case .partialReversal = kind { true } else { false } }
}

extension Payment {
    /// The amount of a capture that counts, or the negative one of a refund; otherwise zero.
    public func movement(of effect: Effect) -> Int64 {
        switch (effect.kind, effect.state) {
        case (_, .refused), (_, .withdrawn), (.reversal, _), (.partialReversal, _): 0
        case (.capture(_, _, let amount), _): amount
        case (.refund(let number), _): -refunds[number].amount
        }
    }

    /// The metadata that shows merchants the break which the refund of a double ends.
    public static let doubleKey = "sunny_double"

    /// The breaks of doubles whose refunds have failed, or were canceled, since an earlier state.
    /// For a refund without a `breakID` the name is a guess, which the break has to confirm.
    public func unrefundedDoubles(since old: Payment) -> [String] {
        zip(old.refunds, refunds).filter { $0.counts && !$1.counts && mayKeepPayersMoney }
            .compactMap { _, refund -> String? in
                guard refund.reason == .duplicate else { return nil }
                let shown = refund.metadata.first { $0.key == Self.doubleKey }?.value
                return refund.breakID ?? shown ?? "\(id):double"
            }
    }

    /// Whether its money is of an attempt from before the opening that an earlier state lacked, or
    /// showed as ended. The shop may have charged the payer in another payment meanwhile.
    public func hasUnawaitedMoney(since old: Payment, opening: Timestamp) -> Bool {
        guard mayKeepPayersMoney, !old.mayKeepPayersMoney, let attempt = attempts.last,
            attempt.created < opening
        else { return false }
        return old.attempts.count < attempts.count || old.statusName == .canceled
            || old.statusName == .requiresPaymentMethod
    }

    /// The break of an adopted charge that an invoice counts as its own. A host does not tell
    /// whose it was.
    public func claimBreak(by invoice: InvoiceID, at now: Timestamp) -> ClearingBreak {
        ClearingBreak(
            id: "\(id):claimed", kind: .unproven, source: attempts.last?.trace.link ?? "",
            subject: "\(id)",
            detail: "it counts as the payment of \(invoice), which the restore has lost: "
                + "ask the shop whether it was another purchase", since: now)
    }

    /// Whether it holds or keeps money of the payer. A delayed capture is no double so far.
    public var hasPayersMoney: Bool {
        amountRefundable > 0 || amountCapturable > 0 && !hasDelayedCapture
    }

    /// The same if the merchant wins its open disputes.
    public var mayKeepPayersMoney: Bool {
        hasPayersMoney || hasOpenDispute && amountReceived > amountRefunded
    }
}

extension ClearingBreak {
    /// Begins the resolution of a double that the gateway has refunded.
    public static let refunded = "it is refunded: "

    public var isRefunded: Bool { resolution?.hasPrefix(Self.refunded) == true }

    /// An operator's note as a resolution, which never reads as the gateway's refund.
    public static func resolution(noting note: String) -> String {
        note.hasPrefix(refunded) ? "note: " + note : note
    }

    /// The events of the order that ends this double, with its id in their refund.
    public func marking(_ events: [PaymentEvent], in version: ClusterVersion) -> [PaymentEvent] {
        guard version.supports(.adoptionFacts) else { return events }
        return events.map { event in
            guard case .refundCreated(var refund) = event else { return event }
            refund.breakID = id
            return .refundCreated(refund)
        }
    }
}

extension Doubt {
    /// Whether a mapped row that equals an earlier file's may be a second movement all the same: a
    /// lost act and its repetition have equal rows if both fall on one day. So have a settled
    /// act and an open one that the original has sent, and a settled act and a lost one. The
    /// payment is nil while it is unknown.
    public func mayHaveRepeated(_ row: AcquirerLine, of payment: Payment?) -> Bool {
        guard row.kind == .sale || row.kind == .refund, case let day = row.day ?? lastDay,
            day <= lastDay
        else { return false }
        let mayBeLost = mayExplain(day) && !hasAllAttempts && closer != .adoption
        guard let payment else { return mayBeLost && row.kind == .refund }
        guard let attempt = payment.attempts.last, attempt.created < end else { return false }
        // A refund that has failed leaves room for an equal one.
        let hasRoom =
            abs(row.gross.units) <= max(payment.amountReceived, payment.terms.amount.minorUnits) / 2
            || row.kind == .refund && payment.refunds.contains { !$0.counts }
        if mayBeLost, hasRoom, row.kind == .refund || attempt.capture == .manual { return true }
        let amount = abs(row.gross.units) * (row.kind == .refund ? -1 : 1)
        // A day for the counterpart's time zone.
        let limit = min(
            end.advanced(byMilliseconds: CivilDay.milliseconds), day.advanced(by: 2).start)
        return payment.effects.contains {
            payment.movement(of: $0) == amount && $0.trace.transmittedAt < limit
                && ($0.trace.transmittedAt >= oldestEnd || $0.isOpen)
        }
    }
}
