/// One possible state of a payment, given the answers so far.
public struct PaymentPossibility: Hashable, Sendable {
    typealias Command = PaymentModel.Command
    typealias Output = PaymentModel.Output
    typealias Status = PaymentModel.Status
    typealias Snapshot = PaymentModel.Snapshot

    /// The state of a request, by its idempotency key.
    private struct Claim: Hashable, Sendable {
        let request: String
        let command: Command
        var progress: Progress
    }

    private enum Progress: Hashable, Sendable {
        case waiting
        /// Its increment will not count; the answer says so later.
        case lost
        case answered(Outcome)
    }

    /// An outcome, without the id.
    private enum Outcome: Hashable, Sendable {
        case shown(Facts)
        case declined(Facts)
        case refund(number: Int, amount: Int64)
        case refused(String, Facts?)
    }

    private struct Facts: Hashable, Sendable {
        let status: Status
        let amount: Int64
        let capturable: Int64
        let received: Int64
        let refunded: Int64
    }

    /// Nil while there is no payment.
    private var status: Status?
    /// Known from the first answer that has it.
    private var id: String?
    private var isManual = false
    private var isFlexible = false
    private var amount: Int64 = 0
    private var received: Int64 = 0
    private var refunded: Int64 = 0
    private var refundCount = 0
    /// The requested total of an increment in flight.
    private var pendingTotal: Int64?
    /// By request.
    private var claims: [Claim] = []

    init() {}

    private var facts: Facts? {
        guard let status else { return nil }
        let isHeld = status == .requiresCapture
        return Facts(
            status: status, amount: amount, capturable: isHeld ? max(0, amount - received) : 0,
            received: received, refunded: refunded)
    }
}

// MARK: Requests

extension PaymentPossibility {
    /// After a request took effect; nil when it cannot at this moment. One whose key is known does
    /// nothing.
    func submitting(
        _ command: Command, _ request: String, refundsOpenHolds: Bool
    ) -> PaymentPossibility? {
        if let claim = claims.first(where: { $0.request == request }) {
            return claim.command == command ? self : nil
        }
        var next = self
        guard let progress = next.act(command, refundsOpenHolds) else { return nil }
        let place = claims.firstIndex { $0.request > request } ?? claims.count
        next.claims.insert(
            Claim(request: request, command: command, progress: progress), at: place)
        return next
    }

    private mutating func act(_ command: Command, _ refundsOpenHolds: Bool) -> Progress? {
        switch command {
        case .create(let amount, let isManual, let isFlexible, let confirms):
            guard status == nil else { return nil }
            self.amount = amount
            self.isManual = isManual
            self.isFlexible = isFlexible
            status = confirms ? .processing : .requiresConfirmation
            return confirms ? .waiting : shown
        case .confirm:
            switch status {
            case nil: return nil
            case .requiresConfirmation, .requiresPaymentMethod: break
            case .processing, .requiresCapture, .succeeded, .canceled: return unexpected
            }
            status = .processing
            return .waiting
        case .increment(let total): return increment(to: total)
        case .capture(let part, let isFinal): return capture(part, isFinal)
        case .cancel: return cancel()
        case .refund(let part): return refund(part, refundsOpenHolds)
        }
    }

    private var shown: Progress? { facts.map { .answered(.shown($0)) } }

    /// Rejected because of the payment's state, which the answer shows.
    private var unexpected: Progress {
        .answered(.refused("payment_intent_unexpected_state", facts))
    }

    private mutating func increment(to total: Int64) -> Progress? {
        guard let status else { return nil }
        guard status == .requiresCapture, isFlexible else { return unexpected }
        guard pendingTotal == nil else { return nil }
        guard received <= amount else { return unexpected }
        guard total > amount else { return .answered(.refused("amount_too_small", nil)) }
        pendingTotal = total
        return .waiting
    }

    private mutating func capture(_ part: Int64, _ isFinal: Bool) -> Progress? {
        guard let status else { return nil }
        guard status == .requiresCapture else { return unexpected }
        guard pendingTotal == nil, isFinal || isFlexible else { return nil }
        let most = isFlexible ? amount + amount * 15 / 100 : amount
        guard part <= max(0, most - received) else {
            return .answered(.refused("amount_too_large", nil))
        }
        received += part
        if isFinal { self.status = .succeeded }
        return .waiting
    }

    private mutating func cancel() -> Progress? {
        switch status {
        case nil: return nil
        case .processing, .succeeded, .canceled: return unexpected
        case .requiresConfirmation, .requiresPaymentMethod: status = .canceled
        case .requiresCapture:
            guard pendingTotal == nil else { return nil }
            status = received > 0 ? .succeeded : .canceled
        }
        return shown
    }

    private mutating func refund(_ part: Int64, _ refundsOpenHolds: Bool) -> Progress? {
        guard let status else { return nil }
        guard status == .succeeded || refundsOpenHolds && received > 0 else { return unexpected }
        guard refunded < received else {
            return .answered(.refused("charge_already_refunded", nil))
        }
        guard part <= received - refunded else {
            return .answered(.refused("amount_too_large", nil))
        }
        refunded += part
        refundCount += 1
        return .answered(.refund(number: refundCount - 1, amount: part))
    }
}

// MARK: Timers

extension PaymentPossibility {
    /// The possible next states without a request.
    var movedOn: [PaymentPossibility] {
        var next: [PaymentPossibility] = []
        switch status {
        case .processing: next += answered()
        case .requiresCapture where pendingTotal != nil: next += incrementAnswered()
        case .requiresCapture: next.append(expired)
        case nil, .requiresConfirmation, .requiresPaymentMethod, .succeeded, .canceled: break
        }
        for place in claims.indices { next += answered(place) }
        return next
    }

    /// The issuer approved or declined, or the outcome is the same as one of these.
    private func answered() -> [PaymentPossibility] {
        var approved = self
        approved.status = isManual ? .requiresCapture : .succeeded
        if !isManual { approved.received = amount }
        var failed = self
        failed.status = .requiresPaymentMethod
        // A request that waits for the answer is answered with it.
        for place in claims.indices where claims[place].progress == .waiting {
            guard let yes = approved.facts, let no = failed.facts else { continue }
            approved.claims[place].progress = .answered(.shown(yes))
            failed.claims[place].progress = .answered(.declined(no))
        }
        return [approved, failed]
    }

    private func incrementAnswered() -> [PaymentPossibility] {
        var approved = self
        approved.amount = pendingTotal ?? amount
        approved.pendingTotal = nil
        var lost = self
        lost.pendingTotal = nil
        for place in claims.indices where claims[place].progress == .waiting {
            guard case .increment = claims[place].command, let yes = approved.facts else {
                continue
            }
            approved.claims[place].progress = .answered(.shown(yes))
            lost.claims[place].progress = .lost
        }
        return [approved, lost]
    }

    /// The hold, or the rest of it, expired uncaptured.
    private var expired: PaymentPossibility {
        var expired = self
        expired.status = received > 0 ? .succeeded : .canceled
        return expired
    }

    /// A waiting request is answered with the present state after its patience.
    private func answered(_ place: Int) -> [PaymentPossibility] {
        guard let facts else { return [] }
        var outcomes: [Outcome] = []
        switch claims[place].progress {
        case .waiting: outcomes = [.shown(facts)]
        case .lost: outcomes = [.shown(facts), .declined(facts)]
        case .answered: break
        }
        return outcomes.map { outcome in
            var next = self
            next.claims[place].progress = .answered(outcome)
            return next
        }
    }
}

// MARK: Answers

extension PaymentPossibility {
    /// The state after an answer to a request; nil when the answer is impossible here.
    func telling(_ output: Output, of request: String) -> PaymentPossibility? {
        guard let claim = claims.first(where: { $0.request == request }),
            case .answered(let answered) = claim.progress
        else { return nil }
        switch (answered, output) {
        case (.shown(let facts), .shown(let snapshot)),
            (.declined(let facts), .declined(let snapshot)):
            return matching(facts, snapshot)
        case (.refund(let number, let amount), .refund(let toldNumber, let toldAmount)):
            return number == toldNumber && amount == toldAmount ? self : nil
        case (.refused(let code, let facts), .refused(let toldCode, let snapshot)):
            guard code == toldCode else { return nil }
            guard let facts, let snapshot else { return self }
            return matching(facts, snapshot)
        case (.shown, _), (.declined, _), (.refund, _), (.refused, _):
            return nil
        }
    }

    /// The state after a query; nil when its answer is impossible here.
    func showing(_ output: Output) -> PaymentPossibility? {
        switch output {
        case .absent: status == nil ? self : nil
        case .shown(let snapshot): facts.flatMap { matching($0, snapshot) }
        case .taken, .declined, .refund, .refused: nil
        }
    }

    private func matching(_ facts: Facts, _ snapshot: Snapshot) -> PaymentPossibility? {
        guard facts.status == snapshot.status, facts.amount == snapshot.amount,
            facts.capturable == snapshot.capturable, facts.received == snapshot.received,
            snapshot.refunded == nil || snapshot.refunded == facts.refunded,
            id == nil || id == snapshot.id
        else { return nil }
        var next = self
        next.id = snapshot.id
        return next
    }
}

extension PaymentPossibility: CustomStringConvertible {
    public var description: String {
        guard let status else { return "none" }
        let open = claims.filter { claim in
            if case .answered = claim.progress { false } else { true }
        }
        return "\(status.rawValue) \(amount), received \(received), refunded \(refunded)"
            + (pendingTotal.map { ", asking for \($0)" } ?? "")
            + (open.isEmpty ? "" : ", waiting \(open.map(\.request))")
    }
}
