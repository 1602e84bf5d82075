public import Primitives

/// A step that a processor has taken without our order. It becomes the events of the ordered step,
/// already answered: the shop is told as usual, and nothing is sent.
public enum UnorderedAct: Hashable, Sendable {
    /// After a restore `sequence` is that of the lost message, and otherwise the attempt's.
    case capture(amount: Int64, sequence: UInt64)
    /// The hold was canceled, or has expired.
    case end(isExpiry: Bool)
    /// Needs version 20 of the cluster. No balance limits it: the money has left already.
    case refund(amount: Int64, id: String, hasFailed: Bool)
}

extension Payment {
    public func refund(withID id: String) -> Refund? { refunds.first { $0.processorID == id } }

    /// The refunds behind an open effect.
    var unsentRefunds: [Refund] {
        effects.filter { $0.isOpen }.dropFirst().compactMap {
            if case .refund(let number) = $0.kind { refunds[number] } else { nil }
        }
    }

    /// No events for an act that the payment's state does not allow.
    func decide(_ act: UnorderedAct, _ context: DecisionContext) -> [PaymentEvent] {
        guard let attempt = attempts.last, attempt.arrangement != nil else { return [] }
        func trace(_ sequence: UInt64) -> AcquirerTrace {
            AcquirerTrace(
                link: attempt.link, shard: attempt.trace.shard, sequence: sequence,
                transmittedAt: context.now)
        }
        let own = trace(attempt.trace.sequence)
        let answered = PaymentEvent.effectAcknowledged(
            number: effects.count, at: context.now, isDeferred: false)
        switch act {
        case .capture(let amount, let sequence):
            guard amount > 0, sequence < .max else { return [] }
            var first: [PaymentEvent] = []
            if amount > amountCapturable {
                guard context.clusterVersion.supports(.processorActs),
                    let events = RivalCapture(
                        of: attempt.number, in: self,
                        orOffline: context.clusterVersion.supports(.windowOfDoubt))?
                        .reopening(for: amount, at: context.now)
                else { return [] }
                first = events
            }
            let fee = context.fees.fee(
                for: Money(minorUnits: amount, currency: terms.amount.currency))
            let made = CaptureMade(
                attempt: attempt.number, amount: amount, fee: fee, isFinal: true, at: context.now,
                advice: trace(sequence), release: nil)
            return first + [.captured(made), answered]
        case .end(let isExpiry):
            guard openHold != nil else { return [] }
            let reason: CancellationReason? = isExpiry ? .automatic : nil
            return [.canceled(reason: reason, at: context.now, reversals: [own]), answered]
        case .refund(let amount, let id, let hasFailed):
            guard context.clusterVersion.supports(.processorActs) else { return [] }
            var refund = Refund(
                number: refunds.count, amount: amount, reason: nil, metadata: [],
                created: context.now, trace: own,
                state: hasFailed ? .failed(.returned, at: context.now) : .pending(at: context.now))
            refund.identity = RefundIdentity(id, .adopted)
            return decideAdoption(of: refund, isLost: context.isRefundLost)
        }
    }

    /// Our refunds that were never sent make room, the newest first: the processor would refuse
    /// them.
    private func decideAdoption(of refund: Refund, isLost: Bool) -> [PaymentEvent] {
        var (after, events) = (self, [PaymentEvent]())
        for unsent in unsentRefunds.reversed() {
            guard refund.counts, refund.amount > after.amountRefundable else { continue }
            let number = unsent.number
            events.append(.refundCanceled(number: number, at: refund.created))
            guard (try? after.cancelRefund(number, refund.created)) != nil else { return [] }
        }
        if refund.counts, refund.amount > after.amountRefundable {
            guard isLost,
                let lowered = after.loweringShares(forRefund: refund.amount, at: refund.created)
            else { return [] }
            for event in lowered where (try? after.evolve(event)) == nil { return [] }
            events += lowered
        }
        guard (try? after.append(adopted: refund)) != nil else { return [] }
        return events + [.refundCreated(refund)]
    }

    mutating func append(adopted refund: Refund) throws(Misfit) {
        guard attemptWithMoney != nil, refund.processorID.flatMap(self.refund(withID:)) == nil
        else { throw .unexpectedState }
        guard refund.number == refunds.count, refund.number < PartID.countMax else {
            throw .unexpectedNumber
        }
        guard refund.amount > 0, refund.amount <= posted,
            !refund.counts || refund.amount <= amountReceived - amountRefunded - amountDisputed
        else { throw .unexpectedAmount }
        switch refund.state {
        case .pending:
            ledger.append(
                .refund(refund.number, amount: refund.amount, .pending, at: refund.created))
        case .failed: break
        case .requested, .succeeded, .canceled: throw .unexpectedState
        }
        refunds.append(refund)
    }
}

extension UnorderedAct: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .capture(let amount, let sequence): writer.fields(0, amount, sequence)
        case .end(let isExpiry): writer.fields(1, isExpiry)
        case .refund(let amount, let id, let hasFailed): writer.fields(2, amount, id, hasFailed)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .capture(amount: try reader.readAmount(), sequence: try reader.field())
        case 1: self = .end(isExpiry: try reader.field())
        case 2:
            self = .refund(
                amount: try reader.readAmount(), id: try reader.field(),
                hasFailed: try reader.field())
        default: throw .invalid(what: "unordered act", offset: start)
        }
    }
}
