public import Connectors
public import Payments
public import Primitives

/// The decision about an attempt that a restore has lost.
///
///     the payment that its reference names      the attempt is adopted
///     ----------------------------------------  ------------------------------------------------
///     none: a host's, or a released reference   into a new payment
///     does not exist                            into a new payment with that id
///     has no money, and no open attempt         into that payment
///     any other                                 into its stand-in: the two may be a double
public struct LostPayment: Sendable {
    /// Nil where the attempt is adopted into a payment that exists.
    public private(set) var creation: PaymentCreated?
    /// The card that stands in for the unknown one; nil where the payment has its own.
    public private(set) var method: PaymentMethodSnapshot?
    public private(set) var clearing: PaymentClearing
    /// The payment that the reference names, if that could not take the attempt.
    public private(set) var namesake: PaymentID?

    /// A host's sale, or the hold of a capture, which `PaymentClearing.adopt` then takes.
    public init(
        _ line: ClearingLine, of owner: MerchantMode, from trace: AcquirerTrace,
        in context: DecisionContext, random: any RandomSource
    ) throws(ClearingError) {
        let (code, _, lastFour) = line.particulars
        let first = AcquirerRecord.Movement(
            kind: line.kind == .sale ? .sale : .authorization, sequence: trace.sequence,
            amount: line.amount, approvalCode: code.isToken ? String(code.prefix(6)) : "")
        let record = AcquirerRecord(
            link: trace.link, reference: trace.reference, merchant: "",
            maskedNumber: lastFour.isEmpty ? "" : "000000" + lastFour,
            currency: Currency(code: line.currency)?.number ?? 0, movements: [first])
        let new = try record.creation(
            for: owner, in: context, random: random, version: context.clusterVersion)
        let facts = line.reference == trace.reference ? nil : ProcessorFacts(id: line.reference)
        (creation, method) = (new, new.method)
        clearing = PaymentClearing(Payment(new), in: context)
        let adoption = try PaymentAdoption(
            of: clearing.payment, to: record, facts: facts, in: context,
            sent: trace.assigned.map { [trace.sequence: $0] } ?? [:])
        for event in adoption.events { clearing.add(event) }
    }

    /// A processor's attempt, begun and still without an answer.
    ///
    /// - Parameters:
    ///   - known: the payments with the id that the reference names, and with its stand-in's.
    ///   - began: the attempt's time.
    ///   - keysEnd: the end of the lost keys' lives. A later payment with that id is another order.
    public init(
        _ record: ProcessorRecord, isHold: Bool = false, of owner: MerchantMode,
        beside known: [Payment], at began: Timestamp, keysEnd: Timestamp? = nil,
        in context: DecisionContext, random: any RandomSource
    ) throws(ClearingError) {
        let named = record.payment(of: owner.merchant)
        let free = [named, named?.standIn].first { id in !known.contains { $0.id == id } } ?? nil
        let own = known.first { $0.id == named && $0.isLive == owner.isLive }
        // A device never uses a number again.
        var isRetry = true
        if let own, let keysEnd { isRetry = own.created < keysEnd || own.offline?.device != nil }
        // A sale that is canceled as its stand-in's duplicate leaves the capture to that.
        let isSale =
            isRetry && free != nil && own?.merchant == owner.merchant
            && own?.isSaleGivingWay(to: record) == true
        let new = try record.creation(
            for: owner, in: context.at(began), random: random, id: free, isHold: isHold && !isSale)
        var arrangement = Arrangement(payee: record.source.merchant == nil ? .gateway : .merchant)
        arrangement.isIndexedByAccount = record.source.merchant != nil
        let trace = AcquirerTrace(
            link: record.source.link, shard: record.reference.shard, sequence: record.sequence,
            transmittedAt: began)
        let amount = new.terms.amount
        func start(in payment: Payment) -> [PaymentEvent]? {
            arrangement.naming = record.reference.naming(in: payment.id)
            return new.method.flatMap {
                payment.events(
                    resuming: trace, arrangement, method: $0,
                    scale: context.currencies.scale(of: amount.currency), at: began)
            }
        }
        let asked = own?.terms.amount.minorUnits ?? 0
        let mayBePart = !isHold && own?.terms.capture == .manual && amount.minorUnits < asked
        let fits =
            own?.merchant == owner.merchant && own?.terms.amount.currency == amount.currency
            && (amount.minorUnits == asked || mayBePart)
        let events: [PaymentEvent]
        if let own, fits, isRetry, let resumed = start(in: own) {
            (clearing, events) = (PaymentClearing(own, in: context), resumed)
            method = own.method == nil ? new.method : nil
        } else {
            guard let started = start(in: Payment(new)) else {
                throw ClearingError("it cannot be started")
            }
            (clearing, events) = (PaymentClearing(Payment(new), in: context), started)
            (creation, method, namesake) = (new, new.method, own?.id)
        }
        // A resumed attempt is not decided, so it takes the rate that a confirmation would get.
        if context.converter != nil, clearing.payment.conversion == nil {
            var (traces, trial) = (TraceAllocator(shard: 0, next: 0), clearing.payment)
            let decision = Payment(new).decide(.confirm(method: nil), in: context, traces: &traces)
            if case .quoted(let quote)? = try? decision.get().first,
                (try? trial.evolve(.quoted(quote))) != nil
            {
                clearing.add(.quoted(quote))
            }
        }
        for event in events { clearing.add(event) }
    }

    /// Takes the captures and refunds of that attempt.
    public mutating func adopt(_ record: ProcessorRecord) throws(ClearingError) {
        try clearing.adopt(record)
    }

    /// Takes the notice of its approval. The shop's own terms may order a capture.
    ///
    /// - Parameter next: a free trace for that message.
    public mutating func approve(by notice: ProcessorNotice, next: AcquirerTrace)
        throws(ClearingError)
    {
        guard let attempt = clearing.payment.attempts.last else { return }
        let input = notice.input(for: attempt, of: clearing.payment)
        for case let command? in [input.first, input.command] {
            do { try clearing.redo(command, shard: next.shard, sequence: next.sequence) } catch {
                throw ClearingError("its approval does not fit: \(error)")
            }
        }
    }
}

extension Payment {
    /// Whether it is a sale of the record's amount with an open attempt. Should that succeed too,
    /// a break names the double.
    fileprivate func isSaleGivingWay(to record: ProcessorRecord) -> Bool {
        guard terms.capture == .automatic, case .processing(let number) = status,
            case let attempt = attempts[number], let held = record.lines.first?.gross
        else { return false }
        return Currency(code: held.currency) == terms.amount.currency
            && attempt.scale.amount(ofUnits: held.units) == attempt.amount
    }
}

extension DecisionContext {
    /// The same at the time of a lost act.
    public func at(_ time: Timestamp, link other: String? = nil) -> DecisionContext {
        var then = DecisionContext(
            now: time, link: other ?? link, fees: fees, offer: offer, currencies: currencies,
            clusterVersion: clusterVersion)
        (then.converter, then.prices) = (converter, prices)
        return then
    }
}
