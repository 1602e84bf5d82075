public import Primitives

// A deferred payment: confirmed, shown as `processing`, and known to no acquirer.
//
//   from            input                        events                  to
//   --------------  ---------------------------  ----------------------  ---------------------
//   takes a method  begin                        begun                   deferred
//   deferred        send                         attemptStarted          processing
//   deferred        send, but blocked            attemptStarted notSent  requiresPaymentMethod
//   processing      not sent                     notSent continued       deferred
//   processing      reversal acknowledged        … continued             deferred
//   processing      close unproven               … continued             deferred
//   processing      issuer unreachable           declined continued      deferred
//   any             proof of a close             closeProven             unchanged
//   deferred        an operator's word           closeWaived             deferred
//   deferred        expire, a close in doubt     extended                deferred
//   deferred        expire, end                  ended                   requiresPaymentMethod
//   deferred        cancel                       canceled                canceled
//
// An issuer's decision is final. No attempt begins while an earlier one may hold money
// (`Payment+closes.swift`).

extension Payment {
    /// The sent attempts that end a deferral: each may show on the cardholder's statement, and
    /// the schemes limit the failed attempts of a card.
    public static let deferredReversalCountMax = 10
    /// The time for a payment that can first be sent shortly before its age, in milliseconds.
    private static let graceMilliseconds: Int64 = 3_600_000

    /// The step by which a wait for a close's proof goes on. Each step is an event of the payment.
    private static let extensionMilliseconds: Int64 = 86_400_000

    /// Nil for a payment that was never deferred.
    public var offline: OfflineFacts? { deferral?.presence.offline }

    /// Whether it waits for a link.
    public var isDeferred: Bool {
        if case .deferred = status { true } else { false }
    }

    /// Whether its deferral has no outcome yet: it waits for a link, or for an answer.
    public var isAtRisk: Bool {
        guard deferral != nil else { return false }
        guard case .processing(let number) = status else { return isDeferred }
        return attempts[number].presence.offline != nil
    }

    /// The earliest time of a deferred payment's next attempt; nil for any time. The backoff
    /// doubles from a second to two hours, so that a payment's attempts last for 72 hours.
    public var deferredUntil: Timestamp? {
        guard let last = attempts.last else { return nil }
        guard unprovenAttempt == nil else { return deferral?.expires }
        // The last five sent attempts spread over the rest of its age, to outlast a long fault.
        let shares: [Int64] = [1, 10, 100, 1000, 3600]
        let sentCount = attempts.count { $0.presence.offline != nil && $0.state != .notSent }
        let place = sentCount + shares.count - Self.deferredReversalCountMax
        if last.state != .notSent, shares.indices.contains(place), let deferral {
            let rest = deferral.expires.milliseconds - last.created.milliseconds
            return last.created.advanced(byMilliseconds: rest / 4000 * shares[place])
        }
        let count = min(attempts.count { $0.presence.offline != nil }, 13)
        return last.created.advanced(byMilliseconds: min(Int64(1000) << count, 7_200_000))
    }

    func decideDeferral(
        _ input: DeferralInput, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        switch input {
        case .begin(let method, let presence, let stamp, let ageSeconds):
            decideBegin(method, presence, stamp, ageSeconds, context)
        case .send(let law): decideSend(law, context, &traces)
        case .end(let end): .success(isDeferred ? [.deferral(.ended(end, at: context.now))] : [])
        case .proveClose(let attempt): .success(decideProof(of: attempt, context))
        case .extend:
            .success(
                isDeferred
                    && deferral.map {
                        $0.expires <= context.now.advanced(byMilliseconds: Self.graceMilliseconds)
                    } == true
                    ? [.deferral(.extended(at: context.now))] : [])
        }
    }

    private func decideBegin(
        _ method: PaymentMethodSnapshot, _ given: ConfirmationContext, _ stamp: Timestamp,
        _ ageSeconds: Int64, _ context: DecisionContext
    ) -> Result<[PaymentEvent], Refusal> {
        guard isUnconfirmed else { return unexpectedStatus(.confirm) }
        guard attempts.count < PartID.countMax else { return .failure(.attemptsExhausted) }
        // A cryptogram is never stored. A device's sale is made, so its block comes later.
        // The queue waits for any link that takes numbers, and not for the one that keeps a card.
        guard context.clusterVersion.supports(.deferredPayments),
            method.instrument.card?.custody == .vault,
            given.authentication == nil, passedChallenge(of: method) == nil,
            !given.isBlocked || given.offline != nil, areReversalsDone,
            OfflineTerms.ageSecondsRange.contains(ageSeconds)
        else { return .failure(.noLinkAvailable) }
        var presence = given.withoutChallenge
        let facts = given.offline ?? OfflineFacts(storedAt: context.now)
        presence.offline = facts
        let age = ageSeconds * 1000
        let expires = max(
            min(facts.storedAt, context.now).advanced(byMilliseconds: age),
            context.now.advanced(byMilliseconds: min(age, Self.graceMilliseconds)))
        let deferral = Deferral(method: method, presence: presence, stamp: stamp, expires: expires)
        return .success([.deferral(.begun(deferral))])
    }

    private func decideSend(
        _ law: AppliedLaw?, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        // Only `expire` ends its age, as a restored shard first looks for its charge.
        guard isDeferred, let deferral, context.now < deferral.expires else { return .success([]) }
        guard areReversalsDone else { return .success([]) }
        guard attempts.count < PartID.countMax else { return .failure(.attemptsExhausted) }
        guard let link = context.link else { return .failure(.noLinkAvailable) }
        var presence = deferral.presence
        presence.law = law
        let block = PaymentEvent.notSent(.authorization(attempt: attempts.count), at: context.now)
        return start(deferral.method, presence, link, context, &traces).map {
            presence.isBlocked ? [$0, block] : [$0]
        }
    }

    /// A sale is not lost because a processor's proof or an operator is late.
    func decideEndOfAge(_ context: DecisionContext) -> PaymentEvent {
        let waits =
            context.clusterVersion.supports(.offlineRetries)
            && attempts.indices.contains {
                isCloseUnproven(of: $0) || isClosedAgain($0)
            }
        return .deferral(waits ? .extended(at: context.now) : .ended(.expired, at: context.now))
    }

    /// The event that follows those which end a deferral's attempt without an issuer's decision.
    func continuation(after events: [PaymentEvent], at now: Timestamp) -> [PaymentEvent] {
        guard case .processing(let number) = status, attempts.count < PartID.countMax else {
            return []
        }
        var after = self
        for event in events { guard (try? after.evolve(event)) != nil else { return [] } }
        guard after.isUnconfirmed, !after.hasRefusedReversalAtHost else { return [] }
        let sentCount = after.attempts.count { $0.presence.offline != nil && $0.state != .notSent }
        let hasAttemptsLeft = sentCount < Self.deferredReversalCountMax
        let continues =
            switch after.attempts[number].state {
            case .notSent: true
            case .reversed(.timedOut), .reversed(.connectionLost), .reversed(.mismatchedAnswer):
                hasAttemptsLeft
            case .reversed(.abandoned): hasAttemptsLeft && !attempts[number].wasChallenged
            // Its hold has lapsed, or a restore has lost its close: an issuer's decline has a code.
            case .declined(let decline) where decline == Decline(reason: .generic):
                hasAttemptsLeft && attempts[number].arrangement != nil
                    || (deferral.map { $0.expires <= now } ?? false)
            case .declined(let decline): hasAttemptsLeft && decline.isTransient
            case .reversed(.blocked), .pending, .accepted, .reversing, .authorized, .captured,
                .voided:
                false
            }
        return continues ? [.deferral(.continued(at: now))] : []
    }

    private var isUnconfirmed: Bool {
        status.name == .requiresPaymentMethod || status.name == .requiresConfirmation
    }

    mutating func take(_ event: DeferralEvent) throws(Misfit) {
        switch event {
        case .begun(let begun):
            guard isUnconfirmed else { throw .unexpectedState }
            deferral = begun
            method = begun.method
            status = .deferred
        case .continued:
            guard isUnconfirmed, let deferral else { throw .unexpectedState }
            method = deferral.method
            status = .deferred
        case .ended(let end, _):
            guard isDeferred else { throw .unexpectedState }
            method = nil
            status = .requiresPaymentMethod(lastFailure: .deferral(end))
        case .closeProven(let effect, let at):
            try changeRefusedClose(effect, to: .acknowledged(at: at))
            wait(until: at.advanced(byMilliseconds: Self.graceMilliseconds))
        case .closeWaived(let effect, let at):
            try changeRefusedClose(effect, to: .refused(responseCode: Effect.waivedCode, at: at))
            wait(until: at.advanced(byMilliseconds: Self.graceMilliseconds))
        case .extended(let at):
            guard isDeferred else { throw .unexpectedState }
            wait(until: at.advanced(byMilliseconds: Self.extensionMilliseconds))
        }
    }

    private mutating func wait(until end: Timestamp) {
        guard isDeferred, let old = deferral, old.expires < end else { return }
        deferral = Deferral(
            method: old.method, presence: old.presence, stamp: old.stamp, expires: end)
    }
}

extension Decline {
    /// Whether a system on the way has failed, so that no issuer has judged the card: re-enter the
    /// transaction, issuer unavailable, no route, system malfunction. The schemes allow a retry.
    public var isTransient: Bool {
        !responseCode.isEmpty && row.party == .issuer && row.retry == .afterFault
            && row.allowsFallback
    }
}
