public import Primitives

// An attempt whose idempotency key the processor has seen before: a restore has lost its first use.
//
//   pending ─ key used ─▶ accepted ─┬─ a record has the first use ─▶ not sent, and that one resumed
//                                   ├─ its stand-in has it ────────▶ not sent, and canceled
//                                   └─ no record can have it ──────▶ not sent
//
// Safety:
// - It holds nothing, and takes no id from the answer: its close cannot reach the first use.
// - Nothing is sent for the payment while it waits.

extension ProcessorRefusal {
    /// The mark of such an attempt, at any processor. From version 21 of the cluster on.
    public static let keyUsed = ProcessorRefusal(
        status: 409, code: "idempotency_key_used", cause: .temporary)
}

extension Attempt {
    /// Whether it waits for the outcome of an earlier call with its key.
    public var awaitsFirstUse: Bool { acceptance != nil && refusal == .keyUsed }
}

extension Payment {
    /// The `Arrangement.keyTurn` of a new attempt. It stays where the last key is certainly unused.
    /// After a restore it also stays where the processor may have refused that key unheard.
    func keyTurn(at link: String, mayRepeatLost: Bool) -> Int {
        guard
            let last = attempts.last(where: { $0.link == link && $0.arrangement?.keyTurn != nil }),
            let turn = last.arrangement?.keyTurn
        else { return 0 }
        let isUsedUp =
            switch last.state {
            // Stripe limits the rate before it looks at the key.
            case .notSent where last.refusal?.code == "rate_limit": false
            // A processor keeps some refusals under their key. A preparation has its own.
            case .notSent:
                last.refusal == .keyUsed
                    || last.refusal != nil && !mayRepeatLost
                        && (last.processor != nil || last.arrangement?.prepares == false)
            case .reversed(.timedOut), .reversed(.connectionLost), .reversed(.mismatchedAnswer):
                !mayRepeatLost
            case .reversed(.blocked), .reversed(.abandoned), .declined, .pending, .accepted,
                .reversing, .authorized, .captured, .voided:
                true
            }
        return isUsedUp ? turn + 1 : turn
    }

    /// Whether the last attempt waits for the outcome of an earlier call with its key.
    public var awaitsFirstUse: Bool { attempts.last?.awaitsFirstUse == true }

    /// Whether it has the lost attempt of that payment. The id alone proves nothing, as a merchant
    /// can write any into the references of its own account. An id also returns once retention has
    /// removed its payment, which takes more than a year.
    public func standsIn(for other: Payment) -> Bool {
        id == other.id.standIn && merchant == other.merchant && isLive == other.isLive
            && statusName != .canceled
            && other.created < created.advanced(byMilliseconds: 365 * CivilDay.milliseconds)
    }

    /// The events that start an attempt which a restore has lost. Nil where the payment has money,
    /// is canceled, or has an attempt that may hold some.
    ///
    /// - Parameter method: stands in where the payment has none.
    public func events(
        resuming trace: AcquirerTrace, _ arrangement: Arrangement, method: PaymentMethodSnapshot,
        scale: AcquirerScale, at now: Timestamp
    ) -> [PaymentEvent]? {
        guard attempts.count < PartID.countMax else { return nil }
        var (events, presence) = ([PaymentEvent](), ConfirmationContext())
        var route: Route?
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation: break
        case .requiresAction(let challenge): presence = challenge.presence
        case .deferred: presence = deferral?.presence ?? presence
        case .processing(let number):
            let waiting = attempts[number]
            guard waiting.awaitsFirstUse else { return nil }
            events.append(.notSent(.authorization(attempt: number), at: now))
            presence = waiting.presence
            // As a fallback it answers the waiting caller, and no failure is announced.
            route = Route(onlyTo: trace.link, after: waiting)
            route?.fallback = .notSent
        case .requiresCapture, .succeeded, .canceled: return nil
        }
        let used = self.method ?? method
        var arranged = arrangement
        arranged.currency = used.instrument.regional == nil ? nil : terms.amount.currency
        let start = AttemptStarted(
            number: attempts.count, trace: trace, method: used, presence: presence.stored, at: now,
            scale: scale, route: route, arrangement: arranged)
        return events + [.attemptStarted(start)]
    }
}

extension PaymentID {
    /// The id under which a lost attempt of this payment is adopted if the payment cannot resume
    /// it. It keeps the slot, and the chance by which references match.
    public var standIn: PaymentID {
        let text = stem.text
        return PaymentID(stem: IdentifierStem(String(text.prefix(3)) + "lost" + text.suffix(10))!)
    }
}
