public import Connectors
public import Payments
public import Primitives

/// The captures and refunds that a processor lists under one attempt.
public struct ProcessorRecord: Hashable, Sendable {
    public let source: BookSource
    /// That of the first line.
    public let reference: ProcessorReference
    public let lines: [BookLine]

    /// A merchant writes the references of its own account: they must not use up a shard's.
    public static let sequenceMax: UInt64 = 1 << 40

    /// The records among an account's lines, by reference.
    public static func all(in lines: [BookLine], of source: BookSource) -> [ProcessorRecord] {
        var groups: [String: [BookLine]] = [:]
        for line in lines where line.kind == .capture || line.kind == .refund {
            guard let reference = line.reference else { continue }
            groups[reference.attemptKey, default: []].append(line)
        }
        return groups.sorted { $0.key < $1.key }.map { _, lines in
            ProcessorRecord(source: source, reference: lines[0].reference!, lines: lines)
        }
    }

    public var sequence: UInt64 { Base36.value(reference.attempt.suffix(9)) ?? 0 }

    /// False where a merchant's own account has a sequence that the shard has not reached. Its
    /// adoption would move the shard's sequences, which all merchants share.
    public func isCredible(before next: UInt64) -> Bool {
        source.merchant == nil
            || sequence < next && lines.allSatisfy { ($0.reference?.sequence ?? 0) < next }
    }

    /// Of several credits one has paid that has not gone back whole. A partial refund proves it,
    /// as a surplus has none. Their order tells nothing: notices may have had another.
    fileprivate var capture: BookLine? {
        let captures = lines.filter { $0.kind == .capture }
        let kept = captures.filter { !isReturned($0) }
        let refunded = lines.filter { $0.kind == .refund }.map(\.attemptID)
        return kept.first { refunded.contains($0.attemptID) } ?? kept.first ?? captures.first
    }

    private func isReturned(_ credit: BookLine) -> Bool {
        lines.contains { $0.attemptID == credit.attemptID && $0.gross.units == -credit.gross.units }
    }

    /// Whether a lost payment is this merchant's, by the reference or the processor. A merchant's
    /// own account has only its payments, but not those that name another: two may share one.
    public func isOf(_ merchant: MerchantID) -> Bool {
        guard source.merchant == nil || source.merchant == merchant else { return false }
        guard reference.slot == nil else { return reference.names(merchant) }
        return (capture?.merchant ?? source.merchant) == merchant
    }

    /// The id that the lost payment had, where the reference tells it.
    public func payment(of merchant: MerchantID) -> PaymentID? {
        reference.merchant == merchant ? reference.payment : nil
    }

    /// The lost payment, as a sale of the captured amount with an unknown card. Its id ends as the
    /// lost one did, so that later lines and notices find it.
    public func creation(
        for owner: MerchantMode, in context: DecisionContext, random: any RandomSource,
        id: PaymentID? = nil, isHold: Bool = false
    ) throws(ClearingError) -> PaymentCreated {
        let fresh = IdentifierStem(slot: owner.merchant.stem.slot, random: random).text
        guard let capture, let currency = Currency(code: capture.gross.currency),
            let stem = id?.stem ?? IdentifierStem(fresh.dropLast(5) + reference.salt)
        else { throw ClearingError("it has no capture in a known currency") }
        let sale = AcquirerRecord.Movement(
            kind: isHold ? .authorization : .sale, sequence: sequence, amount: capture.gross.units)
        return try AcquirerRecord(
            link: source.link, reference: reference.attempt, merchant: "", maskedNumber: "",
            currency: currency.number, movements: [sale]
        ).creation(
            for: owner, in: context, random: random, version: context.clusterVersion, stem: stem)
    }

    /// Brings a restored payment to where the processor has it, as `PaymentAdoption` does. Adopting
    /// twice changes nothing.
    public func events(
        adopting restored: Payment, in given: DecisionContext,
        window: WindowOfDoubt = WindowOfDoubt()
    ) throws(ClearingError)
        -> (payment: Payment, events: [PaymentEvent])
    {
        var context = given.forLostRefund
        context.arrangement = Arrangement(payee: source.merchant == nil ? .gateway : .merchant)
        if given.clusterVersion.supports(.derivedKeys) {
            context.arrangement?.naming = reference.naming(in: restored.id)
        }
        var clearing = PaymentClearing(restored, in: context, window: window)
        var payment: Payment { clearing.payment }
        guard lines.allSatisfy({ $0.reference?.sequence ?? 0 < Self.sequenceMax }),
            sequence < Self.sequenceMax
        else { throw ClearingError("a reference is impossible") }
        func decide(_ command: PaymentCommand, as sequence: UInt64 = 0) throws(ClearingError) {
            do { try clearing.redo(command, shard: reference.shard, sequence: sequence) } catch {
                throw ClearingError("it does not fit \(payment.id): \(error)")
            }
        }
        if payment.attempts.isEmpty { try decide(.confirm(method: nil), as: sequence) }
        guard
            let attempt = payment.attempts.last(where: {
                source.made($0, of: payment, named: reference)
            }),
            attempt.isRegional || attempt.number == payment.attempts.count - 1
        else { throw ClearingError("another payment has this reference") }
        var paying = capture
        if let paid = attempt.creditID, paid != paying?.attemptID {
            paying = lines.first { $0.credit?.id == paid } ?? paying
        }
        /// False for a line that is about neither a payer's credit nor a surplus.
        func adoptAsPayers(_ line: BookLine) throws(ClearingError) -> Bool {
            let paid = payment.attempts[attempt.number].creditID
            if let credit = line.credit {
                let isFurther = line.attemptID != paying?.attemptID && paid != nil
                guard attempt.isRegional || isFurther else { return false }
                try decide(.payer(.received(attempt: attempt.number, [credit])))
                return true
            }
            guard let named = line.reference?.sequence, named != sequence,
                let surplus = payment.surpluses.first(where: { $0.credit.id == line.attemptID })
            else { return false }
            // The shop's refund of a credit that paid in the original becomes a break of its batch.
            guard line.gross.units == -surplus.credit.amount else { return true }
            let known = surplus.refunds.firstIndex { $0.sequence == named }
            if known == nil {
                let trace = AcquirerTrace(
                    link: source.link, shard: reference.shard, sequence: named,
                    transmittedAt: context.now)
                try decide(surplus.command(.retried))
                try decide(surplus.command(.ordered(trace)), as: named)
            }
            try decide(surplus.command(.returned(refund: known ?? surplus.refunds.count)))
            return true
        }
        let ordered = lines.filter { $0 == paying } + lines.filter { $0 != paying }
        for line in ordered.sorted(by: { order(of: $0) < order(of: $1) }) {
            if try adoptAsPayers(line) { continue }
            guard attempt.number == payment.attempts.count - 1 else {
                throw ClearingError("another attempt has followed it")
            }
            let named = line.reference?.sequence ?? sequence
            let amount = attempt.scale.amount(ofUnits: abs(line.gross.units))
            // A capture that is listed under its attempt's reference takes any free sequence.
            let own = named == sequence ? sequence + 1 : named
            if line.kind == .refund {
                // Beside waiting ones it is found by its id, as it may be one of them.
                if named != sequence, let amount, payment.refund(withID: line.id) == nil,
                    clearing.waitingRefunds.isEmpty,
                    !payment.refunds.contains(where: { $0.trace.sequence == named })
                {
                    try decide(.refund(amount: amount, reason: nil, metadata: []), as: named)
                }
            } else if payment.attempts[attempt.number].isUndecided {
                guard
                    let facts = line.attemptID.flatMap({ ProcessorFacts(id: $0) })
                        ?? attempt.processor
                else { throw ClearingError("the processor's id of it is unknown") }
                let request = AcquirerRequest.authorization(attempt: attempt.number)
                try decide(.processor(.identified(attempt: attempt.number, facts)))
                try decide(.answered(request, .approved(code: "", .absent)), as: own)
            }
            do { try clearing.take(listed: line, attempt: attempt.number, sequence: own) } catch {
                guard case .broken(_, let detail) = error else { continue }
                throw ClearingError("it does not fit \(payment.id): \(detail)")
            }
        }
        return (payment, clearing.events)
    }

    /// Refunds without our reference come last, so that none is taken for one that has its line.
    private func order(of line: BookLine) -> (Int, UInt64) {
        let named = line.reference?.sequence ?? 0
        return (line.kind.turn, line.kind == .refund && named == sequence ? .max : named)
    }
}

extension ProcessorReference {
    /// The same for all messages of one attempt, of one cluster.
    public var attemptKey: String { attempt + salt }
}

extension ProcessorRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(source, reference, lines) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        source = try reader.field()
        reference = try reader.field()
        lines = try reader.field()
    }
}
