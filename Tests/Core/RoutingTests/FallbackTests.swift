import Payments
import Primitives
import Routing
import Testing

private let first = AcquirerRequest.authorization(attempt: 0)
private let now = Timestamp(milliseconds: 1_700_000_000_000)

/// A payment whose first attempt went to the link a.
private struct Paying {
    var payment = Payment(
        PaymentCreated(
            id: PaymentID("pi_0a1ABCDEFGHabcdef")!, merchant: merchant, isLive: false, at: now,
            terms: PaymentTerms(
                amount: request().amount, capture: .automatic, description: nil, receiptEmail: nil,
                statementDescriptor: nil, statementDescriptorSuffix: nil, metadata: [],
                holdOptions: .none), clientSecret: "secret", method: card()))
    var traces = TraceAllocator(shard: 1, next: 0)
    var last: PaymentEvent?

    init(_ commands: PaymentCommand...) throws {
        for command in [.confirm(method: nil)] + commands { try run(command) }
    }

    mutating func run(_ command: PaymentCommand) throws {
        for event in try payment.decide(command, in: context("a", nil), traces: &traces).get() {
            try payment.evolve(event)
            last = event
        }
    }

    func context(_ link: String, _ route: Route?) -> DecisionContext {
        DecisionContext(
            now: now, link: link, fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0),
            route: route)
    }

    func retry(at link: String = "a", after milliseconds: Int64 = 0) -> PaymentEvent? {
        var traces = traces
        let context = DecisionContext(
            now: now.advanced(byMilliseconds: milliseconds), link: link,
            fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        return payment.decideRetry(in: context, traces: &traces)
    }

    mutating func fallback(to link: String = "b") -> PaymentEvent? {
        var candidate = Route.Candidate(link: "b", standing: .degraded)
        (candidate.approval, candidate.cost, candidate.share) = (9000, 45, 10_000)
        let route = Route(
            policy: "p", rule: "r", reason: .only, candidates: [candidate], shadow: "s",
            fallback: payment.fallbackCause == nil ? .declined : payment.permittedFallbackCause)
        return payment.decideFallback(in: context(link, route), traces: &traces)
    }
}

private func declined(_ code: String) -> PaymentCommand {
    .answered(first, .declined(Decline(reason: .generic, responseCode: code)))
}

@Suite("Fallbacks")
struct FallbackTests {
    private let lost = PaymentCommand.unanswered(first, .timedOut)

    @Test("follow a decline that may be retried, no message, or an acknowledged reversal")
    func allowed() throws {
        let cases: [(Paying, Route.FallbackCause)] = [
            (try Paying(declined("91")), .declined), (try Paying(.notSent(first)), .notSent),
            (try Paying(lost, .effectAcknowledged(number: 0)), .reversed),
        ]
        for (var paying, cause) in cases {
            #expect(paying.payment.fallbackCause == cause)
            #expect(paying.fallback(to: "a") == nil)
            let found = paying.fallback()
            let start = try #require(found)
            let told = paying.payment.announcements(
                of: paying.last!, before: .processing(attempt: 0), next: start)
            #expect(told == [Announcement(.chargeFailed, 0)])
            try paying.payment.evolve(start)
            #expect(paying.payment.status == .processing(attempt: 1))
            #expect(paying.payment.lastFallback(after: 0) == 1)
            #expect(paying.payment.latestLinks == ["b", "a"])
        }
    }

    @Test("never start while money may be held, or against the issuer's word")
    func forbidden() throws {
        for var paying in [
            try Paying(), try Paying(lost),
            try Paying(.answered(first, .approved(code: "A", .pass))),
            try Paying(lost, .effectRefused(number: 0, responseCode: "12")),
            try Paying(lost, .approvedLate(first), .effectAcknowledged(number: 0)),
            try Paying(declined("91"), .approvedLate(first)),
            try Paying(declined("91"), .cancel(reason: nil)), try Paying(declined("43")),
            try Paying(declined("54")), try Paying(declined("1A")), try Paying(declined("")),
            try Paying(
                .answered(
                    first,
                    .declined(Decline(reason: .authenticationRequired, responseCode: "65")))),
        ] { #expect(paying.fallback() == nil, "\(paying.payment.status)") }
    }

    @Test("a retry goes to the same link, soon, and at most twice")
    func retries() throws {
        var paying = try Paying()
        for number in 0..<3 {
            try paying.run(.unanswered(.authorization(attempt: number), .connectionLost))
            try paying.run(.effectAcknowledged(number: number))
            #expect(paying.retry(at: "b") == nil)
            #expect(paying.retry(after: 20_000) == nil)
            if let start = paying.retry(after: 19_999) { try paying.payment.evolve(start) }
        }
        #expect(paying.payment.latestLinks == ["a", "a", "a"])
        #expect(paying.payment.lastFallback(after: 0) == 2)
    }

    @Test("no retry starts while money may be held, or after the acquirer's own failure")
    func noRetry() throws {
        let caught = PaymentCommand.unanswered(first, .connectionLost)
        for paying in [
            try Paying(), try Paying(caught), try Paying(declined("91")),
            try Paying(lost, .effectAcknowledged(number: 0)),
            try Paying(caught, .effectRefused(number: 0, responseCode: "12")),
            try Paying(caught, .approvedLate(first), .effectAcknowledged(number: 0)),
        ] { #expect(paying.retry() == nil, "\(paying.payment.status)") }
    }

    @Test("a route survives storage and erasure, and its bytes are pinned")
    func bytes() throws {
        var paying = try Paying(declined("96"))
        let found = paying.fallback()
        let event = try #require(found)
        try paying.payment.evolve(event)
        let route: [UInt8] = [
            1, 112, 1, 1, 114, 0, 1, 1, 98, 1, 0xa8, 0x46, 90, 0, 0x90, 0x4e, 0, 1, 1, 115, 1, 0,
        ]
        #expect(event.encoded.starts(with: [28, 0] + route))
        var reader = ByteReader(event.encoded + paying.payment.encoded)
        #expect(try reader.field(PaymentEvent.self) == event)
        #expect(try reader.field(Payment.self) == paying.payment)
        #expect(paying.payment.erased.attempts[1].start.route?.encoded == route)
    }
}
