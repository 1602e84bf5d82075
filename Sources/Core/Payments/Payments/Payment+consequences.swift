public import Primitives

// Events that follow from the state which other events leave, and are committed with them.
//
//   state                                                       event
//   ----------------------------------------------------------  --------------
//   the gateway bears a dispute while the merchant has money    disputeCovered
//   of the payment: a dispute was won, a refund has come back,
//   a capture was acknowledged
//   the hold has ended, and every capture was refused           captureFailed
//
// Before version 8 of the cluster neither was written. Payments that are stored without them
// stay as they are until an operator has them corrected.

// MARK: Deciding

extension Payment {
    /// The gateway's loss from disputes, in minor units.
    public var loss: Int64 { disputes.sum { $0.loss } }

    /// The part of the loss that the merchant has money of this payment for: zero, unless the
    /// payment is stored wrongly.
    public var misplacedLoss: Int64 { min(loss, disputable) }

    private var hasSucceededWithoutMoney: Bool {
        if case .succeeded = status { amountReceived == 0 } else { false }
    }

    func mayHaveConsequences(_ events: [PaymentEvent]) -> Bool {
        loss > 0 || events.contains { $0.mayEndCaptures }
    }

    package func consequences(of events: [PaymentEvent], at now: Timestamp) -> [PaymentEvent] {
        var after = self
        for event in events {
            guard (try? after.evolve(event)) != nil else { return [] }
        }
        if after.hasSucceededWithoutMoney, !hasSucceededWithoutMoney {
            return [.captureFailed(at: now)]
        }
        return after.covering(after.misplacedLoss - misplacedLoss, isCorrection: false, at: now)
    }

    /// The events that correct a payment which is stored wrongly; none for any other.
    public func corrections(at now: Timestamp) -> [PaymentEvent] {
        hasSucceededWithoutMoney
            ? [.captureFailed(at: now)] : covering(misplacedLoss, isCorrection: true, at: now)
    }

    /// Moves `amount` of the loss to the merchant: that of lost disputes first, as it is certain.
    private func covering(_ amount: Int64, isCorrection: Bool, at: Timestamp) -> [PaymentEvent] {
        var (rest, events) = (amount, [PaymentEvent]())
        let lost = disputes.filter { $0.status == .lost }
        for dispute in lost + disputes.filter({ $0.status != .lost }) {
            let share = min(rest, dispute.loss)
            guard share > 0 else { continue }
            rest -= share
            events.append(
                .disputeCovered(
                    number: dispute.number, total: dispute.covered + share,
                    isCorrection: isCorrection, at: at))
        }
        return events
    }
}

extension PaymentEvent {
    fileprivate var mayEndCaptures: Bool {
        switch self {
        case .effectRefused, .released: true
        default: false
        }
    }
}

// MARK: Evolving

extension Payment {
    mutating func cover(
        _ number: Int, _ total: Int64, _ isCorrection: Bool, _ at: Timestamp
    ) throws(Misfit) {
        guard disputes.indices.contains(number) else { throw .unexpectedNumber }
        let dispute = disputes[number]
        guard total > dispute.covered, total <= dispute.covered + min(dispute.loss, disputable)
        else { throw .unexpectedAmount }
        disputes[number].covered = total
        ledger.append(.disputeCovered(dispute, total: total, isCorrection: isCorrection, at: at))
    }

    /// The hold is not reversed: the acquirer may have the capture after all.
    mutating func failCapture(_ at: Timestamp) throws(Misfit) {
        guard hasSucceededWithoutMoney else { throw .unexpectedState }
        status = .canceled(at: at, reason: .automatic)
    }
}
