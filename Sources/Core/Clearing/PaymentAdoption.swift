import Connectors
public import Payments
public import Primitives

/// Brings a restored payment to where its acquirer has it. Each missing message is decided again as
/// the command that caused it, under its old trace, so the engine's rules and postings hold.
///
///     the acquirer has          becomes
///     ------------------------  ------------------------------------------------
///     a request                 a confirmation or an increment, and its answer
///     the same, reversed        an unknown outcome; of an approved hold, a cancel
///     a capture, a refund       that command, and its acknowledgement
///     a partial reversal        the release of the rest
///
/// Messages that the payment has are skipped: adopting twice changes nothing.
public struct PaymentAdoption {
    private typealias Movement = AcquirerRecord.Movement

    public private(set) var payment: Payment
    public private(set) var events: [PaymentEvent] = []
    private let record: AcquirerRecord
    private let context: DecisionContext
    private let facts: ProcessorFacts?
    /// With the terminals of the record's messages, and STANs for those that were never sent.
    private var traces: TraceAllocator

    /// - Parameters:
    ///   - payment: the one that has the record's reference, or else a new one.
    ///   - sent: by sequence, the assigned terminals of its messages.
    public init(
        of payment: Payment, to record: AcquirerRecord, facts: ProcessorFacts? = nil,
        in context: DecisionContext, sent: [UInt64: AssignedTerminal] = [:]
    ) throws(ClearingError) {
        self.init(payment, record, facts, context)
        traces.sent = sent
        try adoptMovements()
    }

    /// The same for a record of assigned terminals.
    ///
    /// - Parameter first: the trace of the record's attempt.
    public init(
        of payment: Payment, to given: HostRecord, from first: AcquirerTrace, category: String,
        in context: DecisionContext, terminals: inout TerminalBook
    ) throws(ClearingError) {
        let (record, sent) = given.numbered(from: first, in: payment, category: category)
        self.init(payment, record, given.facts, context)
        traces.sent = sent
        swap(&traces.terminals, &terminals)
        defer { swap(&traces.terminals, &terminals) }
        try adoptMovements()
    }

    private init(
        _ payment: Payment, _ record: AcquirerRecord, _ facts: ProcessorFacts?,
        _ context: DecisionContext
    ) {
        self.payment = payment
        self.record = record
        self.facts = facts
        self.context = context
        traces = TraceAllocator(shard: 0, next: 0)
    }

    private mutating func adoptMovements() throws(ClearingError) {
        guard payment.terms.amount.currency.number == record.currency else {
            throw ClearingError("the currencies differ")
        }
        for movement in record.movements {
            switch movement.kind {
            case .authorization, .sale: try adopt(request: movement)
            case .capture, .refund, .reversal: try adopt(advice: movement)
            }
        }
    }

    private var attempt: Attempt? {
        payment.attempts.last { $0.trace.reference == record.reference }
    }

    private func amount(of movement: Movement) throws(ClearingError) -> Int64 {
        let scale = attempt?.scale ?? context.currencies.scale(of: payment.terms.amount.currency)
        guard let amount = scale.amount(ofUnits: movement.amount),
            (0...Money.chargeMaximum).contains(amount)
        else { throw ClearingError("an amount is impossible") }
        return amount
    }

    private func known(_ movement: Movement) -> (request: AcquirerRequest, amount: Int64)? {
        guard let attempt else { return nil }
        if attempt.trace.sequence == movement.sequence {
            return (.authorization(attempt: attempt.number), attempt.amount)
        }
        return attempt.hold?.increments.first { $0.trace.sequence == movement.sequence }
            .map { (.increment(attempt: attempt.number, number: $0.number), $0.amount) }
    }

    private mutating func adopt(request movement: Movement) throws(ClearingError) {
        let amount = try amount(of: movement)
        if known(movement) == nil {
            try decide(
                attempt?.hold.map { .increment(total: $0.authorized + amount) }
                    ?? .confirm(method: nil), as: movement)
        }
        guard let (request, ours) = known(movement), ours == amount else {
            throw ClearingError("another payment has this reference")
        }
        let isHold =
            movement.isApproved && movement.kind == .authorization
            && movement == record.movements.first
        let reversal = record.movements.first {
            $0.original == movement.sequence && $0.amount == 0 && $0.isApproved
        }
        if let reversal, !isHold {
            return try decide(.unanswered(request, .connectionLost), as: reversal)
        }
        if let facts, movement.isApproved {
            try decide(.processor(.identified(attempt: request.attempt, facts)), as: movement)
        }
        let answer: AcquirerAnswer =
            movement.isApproved
            ? .approved(code: movement.approvalCode, .absent)
            : .declined(Decline(iso8583: movement.responseCode))
        try decide(.answered(request, answer), as: movement)
    }

    private func effect(of movement: Movement) -> Effect? {
        payment.effects.first { $0.trace.sequence == movement.sequence }
    }

    private mutating func adopt(advice movement: Movement) throws(ClearingError) {
        if effect(of: movement) == nil, let command = try command(behind: movement) {
            try decide(command, as: movement)
        }
        guard let number = effect(of: movement)?.number else { return }
        if movement.isApproved {
            try decide(.effectAcknowledged(number: number), as: movement)
        } else if movement.kind != .reversal {
            try decide(
                .effectRefused(number: number, responseCode: movement.responseCode), as: movement)
        }
    }

    /// Nil for a further reversal of a request that is undone already.
    private func command(behind movement: Movement) throws(ClearingError) -> PaymentCommand? {
        let amount = try amount(of: movement)
        if movement.kind == .refund { return .refund(amount: amount, reason: nil, metadata: []) }
        if movement.kind == .capture {
            return .capture(amount: amount, isFinal: isFinal(movement, amount))
        }
        guard let attempt, payment.status == .requiresCapture(attempt: attempt.number),
            amount > 0 || movement.original == attempt.trace.sequence
        else { return nil }
        return .cancel(reason: nil)
    }

    /// A capture does not say so: the next message about the hold does.
    private func isFinal(_ capture: Movement, _ amount: Int64) -> Bool {
        guard let hold = attempt?.hold, hold.options.allowsMulticapture else { return true }
        let next = record.movements.first {
            $0.sequence > capture.sequence && $0.kind != .refund
                && ($0.kind != .reversal || $0.amount > 0)
        }
        return hold.captured + amount >= hold.authorized && next == nil
    }

    private mutating func decide(_ command: PaymentCommand, as movement: Movement)
        throws(ClearingError)
    {
        traces.shard = movement.shard ?? AcquirerTrace.shard(ofReference: record.reference) ?? 0
        traces.next = movement.sequence
        let then = context.at(movement.time(near: context.now), link: record.link).forLostRefund
        do {
            for event in try payment.decide(command, in: then, traces: &traces).get() {
                try payment.evolve(event)
                events.append(event)
            }
        } catch {
            throw ClearingError("its \(movement.kind) does not fit \(payment.id): \(error)")
        }
    }
}

extension CardFacts {
    /// No record has the expiry, and no card that pays has this one.
    fileprivate static let adoptedExpiry = CardExpiry(month: 1, year: 2000)!

    /// Whether adoption has made it up, for a record that shows no card.
    var isUnknown: Bool { lastFour == LastFour.blank && expiry == Self.adoptedExpiry }
}

extension Payment {
    /// Whether a restore has made it from a counterpart's record. One from before version 26 shows
    /// that by the card of its creation, which no update or erasure changes.
    public var isAdopted: Bool {
        if terms.details.isAdopted { return true }
        guard case .card(let card)? = facts.method?.instrument else { return false }
        return card.expiry == CardFacts.adoptedExpiry
    }
}

extension AcquirerRecord {
    /// The lost payment, as far as the acquirer knows it. Its card has no number and no real
    /// expiry.
    ///
    /// - Parameter version: that of the cluster, which limits the brands and the facts.
    public func creation(
        for owner: MerchantMode, in context: DecisionContext, random: any RandomSource,
        version: ClusterVersion = .first, stem: IdentifierStem? = nil
    ) throws(ClearingError) -> PaymentCreated {
        guard let first = movements.first, let currency = Currency(number: currency),
            let amount = context.currencies.scale(of: currency).amount(ofUnits: first.amount),
            amount > 0
        else { throw ClearingError("it has no amount in a known currency") }
        let slot = owner.merchant.stem.slot
        let card = CardFacts(
            brand: CardBrand(
                numberDigits: maskedNumber.utf8.prefix(6).map { $0 & 15 }, in: version),
            lastFour: String((LastFour.blank + maskedNumber).suffix(4)),
            expiry: CardFacts.adoptedExpiry, funding: .unknown,
            fingerprint: Base62.random(16, from: random), hasVerificationCode: false)
        var terms = PaymentTerms(
            amount: Money(minorUnits: amount, currency: currency),
            capture: first.kind == .sale ? .automatic : .manual, description: nil,
            receiptEmail: nil, statementDescriptor: nil, statementDescriptorSuffix: nil,
            metadata: [MetadataEntry(key: MetadataEntry.adoptedKey, value: reference)],
            holdOptions: first.kind == .sale ? .none : context.offer)
        terms.details.isAdopted = version.supports(.adoptionFacts)
        return PaymentCreated(
            id: PaymentID(stem: stem ?? IdentifierStem(slot: slot, random: random)),
            merchant: owner.merchant, isLive: owner.isLive, at: first.time(near: context.now),
            terms: terms, clientSecret: Base62.random(25, from: random),
            method: PaymentMethodSnapshot(
                id: PaymentMethodID(stem: IdentifierStem(slot: slot, random: random)),
                instrument: .card(card),
                billing: BillingDetails()))
    }
}
