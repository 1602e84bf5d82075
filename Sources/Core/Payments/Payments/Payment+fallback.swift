import Primitives

// A fallback: the gateway's own next attempt, at another acquirer, within the caller's request.
//
//   the last attempt                     fallback
//   -----------------------------------  -----------------------------------------------
//   declined                             yes, but `Routing` applies the schemes' rules
//   certainly not sent                   yes, unless the gateway blocked it
//   reversed, and that is acknowledged   yes, unless the gateway blocked it
//   regional, and perhaps sent           no: its payer may still pay
//   paid on a processor's page           no: only its payer may choose the card
//   perhaps sent, after a restore        no, if its key is derived: that may have been used
//   anything else                        no: money may be held
//
// A retry is a fallback at the same acquirer, after a crash in the gateway has lost an answer.

extension Payment {
    /// Why another acquirer may be asked now without a risk to money; nil when none may.
    public var fallbackCause: Route.FallbackCause? {
        guard case .requiresPaymentMethod(.attempt(let number)?) = status,
            number == attempts.count - 1, attempts.count < PartID.countMax, !hasUnfinishedWork,
            !attempts[number].hasEnteredCard
        else { return nil }
        switch attempts[number].state {
        case let state where attempts[number].isRegional && state != .notSent:
            return nil
        case .declined(let decline):
            return decline.responseCode.isEmpty ? nil : .declined
        case .notSent:
            return attempts[number].isBlocked ? nil : .notSent
        case .reversed:
            guard !attempts[number].isBlocked else { return nil }
            // A refused reversal also ends an attempt, and may have left the money held.
            let kind = Effect.Kind.reversal(.authorization(attempt: number))
            let isReleased = effects.allSatisfy { effect in
                if case .acknowledged = effect.state { true } else { effect.kind != kind }
            }
            return isReleased ? .reversed : nil
        case .pending, .accepted, .authorized, .captured, .reversing, .voided:
            return nil
        }
    }

    /// Whether a failed attempt may have taken money all the same: a host has refused its
    /// reversal, or a debit was given up without its bank's word.
    public var mayHaveUnseenCharge: Bool {
        hasRefusedReversalAtHost
            || attempts.contains {
                if case .reversed = $0.state { $0.presence.regional?.mandate != nil } else { false }
            }
    }

    /// Starts a fallback at the context's link, with the card and presence of the last attempt;
    /// nil when there may be none. It belongs in the entry that ends that attempt.
    public func decideFallback(
        in context: DecisionContext, traces: inout TraceAllocator
    ) -> PaymentEvent? {
        guard let cause = fallbackCause, context.route?.fallback == cause, let link = context.link,
            let last = attempts.last, !latestLinks.contains(link)
        else { return nil }
        // The lost answer may have been the refusal of a used key.
        if context.mayRepeatLost, cause == .reversed, last.arrangement?.keyTurn != nil {
            return nil
        }
        let asks = last.arrangement?.asksForChallenge ?? false
        guard !asks || context.linkChallenges else { return nil }
        return try? start(last.method, last.presence, link, context, &traces, challenges: asks)
            .get()
    }

    /// The time after a confirmation in which it is retried. Later its caller has given up, and the
    /// customer may have paid in another way.
    public static let retryWindowMilliseconds: Int64 = 20_000
    /// The attempts of one confirmation that allow no more retries: it may cause the crashes.
    private static let retriedCountMax = 3

    /// Starts a retry of the last attempt, whose link the context has; nil when there may be none.
    /// It belongs in the entry that ends that attempt.
    public func decideRetry(
        in given: DecisionContext, traces: inout TraceAllocator
    ) -> PaymentEvent? {
        guard let cause = fallbackCause, let last = attempts.last, given.link == last.link,
            last.state == .notSent || last.state == .reversed(.connectionLost)
        else { return nil }
        let count = latestLinks.count
        let confirmed = attempts[attempts.count - count].created
        guard count < Self.retriedCountMax,
            given.now < confirmed.advanced(byMilliseconds: Self.retryWindowMilliseconds)
        else { return nil }
        var context = given
        context.route = Route(onlyTo: last.link, after: last)
        context.route?.fallback = cause
        let asks = last.arrangement?.asksForChallenge ?? false
        return try? start(last.method, last.presence, last.link, context, &traces, challenges: asks)
            .get()
    }

    /// The links of the caller's latest attempt and of its fallbacks, the newest first.
    public var latestLinks: [String] {
        var links: [String] = []
        for number in attempts.indices.reversed() {
            links.append(attempts[number].link)
            if !attempts[number].start.isFallback { break }
        }
        return links
    }

    /// The last fallback that followed an attempt, or else the attempt itself.
    public func lastFallback(after attempt: Int) -> Int {
        var number = attempt
        while number + 1 < attempts.count, attempts[number + 1].start.isFallback { number += 1 }
        return number
    }
}

extension Route {
    /// That of a further attempt which had no choice.
    init(onlyTo link: String, after last: Attempt) {
        var chosen = Candidate(link: link, standing: .usable)
        chosen.share = Route.whole
        self.init(policy: "-", rule: nil, reason: .only, candidates: [chosen])
        border = last.start.route?.border
    }
}

extension AttemptStarted {
    public var isFallback: Bool { route?.fallback != nil }
}
