public import Payments
public import Primitives

/// One part of a payment that waits.
public struct PaymentWait: Hashable, Sendable {
    /// The part that a break is about.
    public enum Subject: Hashable, Sendable {
        case capture(attempt: Int, number: Int)
        case refund(Int)
        case close(effect: Int)
        case surplus(Int, refundCount: Int)
        case dispute(Int)
        case transaction(BalanceTransactionID, SettlementItem)
    }

    public let wait: Wait
    public let payment: PaymentID
    /// Nil unless its deadline opens a break.
    public let subject: Subject?
    public let link: String
    /// The time from which its deadline counts.
    public let since: Timestamp

    public var breakID: String? {
        switch subject {
        case nil: nil
        case .capture(_, 0): "\(payment):unconfirmed"
        case .capture(_, let number): "\(payment):unconfirmed-capture-\(number)"
        case .refund(let number): "\(payment):unconfirmed-\(number)"
        case .close(let effect): "\(payment):unconfirmed-close-\(effect)"
        case .surplus(let number, let count):
            "\(payment):\(Surplus.unconfirmedPart(of: number, refundCount: count))"
        case .dispute(let number): "\(payment):undecided-\(number)"
        case .transaction(let id, _): id.description
        }
    }

    /// Whether a break has the id of a wait.
    public static func owns(_ found: ClearingBreak) -> Bool {
        if found.kind == .late { return found.booking == nil && found.detail.hasSuffix(unpaid) }
        return found.kind == .missingWithThem
            && ["txn_", "\(found.subject):unconfirmed", "\(found.subject):undecided"]
                .contains(where: found.id.hasPrefix)
    }

    /// Whether its break is due, at a link with these `overdue_days`.
    public func isOverdue(at now: Timestamp, dayCount: Int) -> Bool {
        switch wait.deadline {
        case .days(let count): since.advanced(byMilliseconds: count * CivilDay.milliseconds) <= now
        case .overdueDays: CivilDay(since).advanced(by: Int64(dayCount)) < CivilDay(now)
        case .timeout, .expiry, .inherited, .atOnce, .terms: false
        }
    }

    /// Its break, with the money that it is about; nil where its deadline opens none.
    public func overdueBreak(
        of payment: Payment, dayCount: Int, at now: Timestamp, in version: ClusterVersion
    ) -> ClearingBreak? {
        guard let id = breakID, let subject else { return nil }
        let unconfirmed = "no answer, notification or report confirms its"
        let detail: String
        var money: BreakMoney?
        switch subject {
        case .capture(let attempt, let number):
            money = BreakMoney(awaiting: .capture(attempt: attempt, number: number), of: payment)
            detail = "\(unconfirmed) capture"
        case .refund(let number):
            money = BreakMoney(awaiting: .refund(number: number), of: payment)
            detail = "\(unconfirmed) refund of \(payment.refunds[number].amount)"
        case .close: detail = "\(unconfirmed) reversal: a hold may stay until it expires"
        case .surplus(let number, _):
            let surplus = payment.surpluses[number]
            money = .noted(surplus.amount.negated)
            detail = "\(link) has not confirmed the refund of credit \(surplus.credit.id)"
        case .dispute(let number):
            let dispute = payment.disputes[number]
            money = .noted(
                Money(minorUnits: -dispute.amount, currency: payment.terms.amount.currency))
            detail = "its dispute is undecided, though evidence was due on \(CivilDay(since))"
        case .transaction(_, let item):
            money = BreakMoney(awaiting: item, of: payment)
            let sum = money.map { "\($0.amount.minorUnits) \($0.amount.currency.code) " } ?? ""
            detail = "\(sum)of \(CivilDay(since)), and in no file or batch after \(dayCount) days"
        }
        return ClearingBreak(
            id: id, kind: .missingWithThem, source: link, subject: "\(payment.id)", detail: detail,
            since: now
        ).with(money, in: version)
    }

    private static let unpaid =
        "the processor pays nothing out while its balance is not positive: await further sales, "
        + "or add funds there"

    /// Its break while the processor's balance is not positive. Nil unless the merchant waits for
    /// money of the payment: nothing is missing.
    public func unpaidBreak(of payment: Payment, at now: Timestamp, in version: ClusterVersion)
        -> ClearingBreak?
    {
        guard payment.awaitedByMerchant > 0, case .transaction(let id, let item)? = subject else {
            return nil
        }
        return ClearingBreak(
            id: id.description, kind: .late, source: link, subject: "\(payment.id)",
            detail: "pending since \(CivilDay(since)), as \(Self.unpaid)", since: now
        ).with(BreakMoney(awaiting: item, of: payment), in: version)
    }
}

// These switches have no default, so that a new state does not compile without its deadline.
extension Payment {
    public var waits: [PaymentWait] {
        var found: [PaymentWait] = []
        let link = attempts.last?.trace.link ?? ""
        func add(
            _ wait: Wait?, _ subject: PaymentWait.Subject? = nil, at own: String? = nil,
            since: Timestamp? = nil
        ) {
            guard let wait else { return }
            found.append(
                PaymentWait(
                    wait: wait, payment: id, subject: subject, link: own ?? link,
                    since: since ?? created))
        }
        add(waitOfStatus)
        for attempt in attempts {
            add(attempt.wait)
            for increment in attempt.hold?.increments ?? [] { add(increment.state.wait) }
        }
        let head = nextEffect?.number
        for effect in effects where effect.isOpen {
            let (wait, subject) = effect.number == head ? effect.wait : (.turn, nil)
            add(wait, subject, at: effect.trace.link, since: effect.trace.transmittedAt)
        }
        for refund in refunds {
            add(refund.state.wait, .refund(refund.number), since: refund.trace.transmittedAt)
        }
        for surplus in surpluses {
            let (wait, count) = (surplus.state.wait, surplus.refunds.count)
            add(
                wait, wait == .surplus ? .surplus(surplus.number, refundCount: count) : nil,
                at: attempts[surplus.attempt].trace.link,
                since: surplus.refunds.last?.transmittedAt)
        }
        for dispute in disputes {
            let since = max(dispute.opened, dispute.evidenceDue)
            add(dispute.status.wait, .dispute(dispute.number), since: since)
        }
        for pending in BalanceTransaction.Source.payment(self).transactions {
            guard pending.availableSince == nil, let item = pending.entry.cause.settledBy else {
                continue
            }
            add(.settlement, .transaction(pending.id, item), since: pending.entry.at)
        }
        return found
    }

    /// The merchant's gain from its transactions that are not settled, in minor units.
    public var awaitedByMerchant: Int64 {
        BalanceTransaction.Source.payment(self).transactions.reduce(0) {
            $1.availableSince == nil ? $0 + $1.entry.merchantNet : $0
        }
    }

    /// The ids of the breaks that waits of `before` may have, which have ended in this state.
    public func endedBreaks(since before: Payment, at now: Timestamp) -> [String] {
        // The shortest `overdue_days` is 1.
        guard CivilDay(created).advanced(by: 1) < CivilDay(now) else { return [] }
        let old = before.waits.filter { $0.isOverdue(at: now, dayCount: 1) }.compactMap(\.breakID)
        guard !old.isEmpty else { return [] }
        let open = Set(waits.compactMap(\.breakID))
        return old.filter { !open.contains($0) }
    }

    private var waitOfStatus: Wait? {
        switch status {
        case .requiresAction, .requiresConfirmation(_?): .customer
        case .deferred: unprovenAttempt == nil ? .link : .proof
        // Their attempts have the waits.
        case .processing, .requiresCapture: nil
        case .requiresPaymentMethod, .requiresConfirmation(nil), .succeeded, .canceled: nil
        }
    }
}

extension Attempt {
    fileprivate var wait: Wait? {
        switch state {
        case .pending: .answer
        case .accepted: awaitsFirstUse ? .restore : isPendingCharge ? .debit : .customer
        case .authorized: .hold
        // Their effects have the waits.
        case .reversing, .captured, .voided: nil
        case .declined, .notSent, .reversed: nil
        }
    }
}

extension Increment.State {
    fileprivate var wait: Wait? {
        switch self {
        case .pending: .answer
        // Its effect has the wait.
        case .reversing: nil
        case .approved, .declined, .notSent, .reversed: nil
        }
    }
}

extension Effect {
    /// That of the first open effect.
    fileprivate var wait: (Wait, PaymentWait.Subject?) {
        switch kind {
        case .capture(let attempt, let own, _): (.capture, .capture(attempt: attempt, number: own))
        case .refund(let own): (.refund, .refund(own))
        case .reversal, .partialReversal: (.close, .close(effect: number))
        }
    }
}

extension Refund.State {
    fileprivate var wait: Wait? {
        switch self {
        case .pending: .refund
        // Its effect has the wait.
        case .requested: nil
        case .succeeded, .failed, .canceled: nil
        }
    }
}

extension Surplus.State {
    fileprivate var wait: Wait? {
        switch self {
        case .owed: .turn
        case .sending, .accepted: .surplus
        case .refused: .refusedSurplus
        case .returned, .repaid, .reclaimed: nil
        }
    }
}

extension Dispute.Status {
    fileprivate var wait: Wait? {
        switch self {
        case .needsResponse, .underReview: .dispute
        // An inquiry takes no money.
        case .warningNeedsResponse, .warningUnderReview, .warningClosed, .won, .lost: nil
        }
    }
}

extension Surplus {
    /// The end of the id of the break that its last refund gets after days without a result.
    public var unconfirmedPart: String {
        Self.unconfirmedPart(of: number, refundCount: refunds.count)
    }

    fileprivate static func unconfirmedPart(of number: Int, refundCount: Int) -> String {
        "unconfirmed-\(refundCount):surplus-\(number)"
    }
}

extension PaymentClearing {
    /// The ids of the breaks that its events resolve, if they are open.
    public var endedBreaks: [String] {
        payment.endedBreaks(since: original, at: context.now) + overtakenBreaks
    }
}
