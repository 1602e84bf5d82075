import Connectors
import Payments
import Primitives
import Testing

/// Keys that follow from a payment's id, and references that name it.
@Suite struct UsedKeyTests {
    private static let first = AcquirerRequest.authorization(attempt: 0)

    private func confirmed(_ naming: ReferenceNaming = .payment(nil), from next: UInt64 = 0) -> Walk
    {
        var (walk, arrangement) = (Walk(.automatic), Arrangement())
        (arrangement.naming, arrangement.keyTurn) = (naming, 0)
        (walk.arrangement, walk.traces.next) = (arrangement, next)
        return walk.after(.confirm(method: nil))
    }

    private func request(of walk: Walk) throws -> LinkOperation {
        let last = AcquirerRequest.authorization(attempt: walk.payment.attempts.count - 1)
        return try #require(LinkOperation(last, of: walk.payment))
    }

    private func waiting() throws -> Walk {
        let walk = confirmed()
        let input = Reading.keyUsed.input(
            for: Self.first, try request(of: walk), sentVerificationCode: false,
            acceptedFor: .seconds(60))
        return walk.after(try #require(input.first), try #require(input.command))
    }

    private func nextTurn(of walk: Walk, isRestored: Bool) throws -> Int? {
        var (context, traces) = (walk.context, walk.traces)
        context.mayRepeatLost = isRestored
        let events = walk.payment.decide(
            .confirm(method: Fixture.visa), in: context, traces: &traces)
        guard case .attemptStarted(let start)? = try events.get().last else { return nil }
        return start.arrangement?.keyTurn
    }

    @Test("a copy has the key of its original, but not at another link or turn")
    func keys() throws {
        let (lost, retry) = (try request(of: confirmed()), try request(of: confirmed(from: 99)))
        #expect(
            lost.idempotencyKey() == retry.idempotencyKey() && lost.reference != retry.reference)
        #expect(lost.idempotencyKey().utf8.count == 36)
        let again = confirmed().after(
            .answered(Self.first, .declined(.orderedRefusal)), .confirm(method: Fixture.visa))
        var elsewhere = confirmed().after(.notSent(Self.first))
        elsewhere.link = "west"
        let others = try [again, elsewhere.after(.confirm(method: Fixture.visa))].map(request)
        #expect(Set(([lost] + others).map { $0.idempotencyKey() }).count == 3)
    }

    @Test("only an earlier attempt since the opening is the copy's own use of a key")
    func ownUse() throws {
        var copy = confirmed()
        copy.mayRepeatLost = true
        let again = copy.after(
            .unanswered(Self.first, .timedOut), .effectAcknowledged(number: 0),
            .confirm(method: Fixture.visa))
        let (payment, sent) = (again.payment, again.payment.attempts[0].created)
        let uses = try [confirmed(), again, confirmed(from: 99)].map {
            FirstUse.reference(try request(of: $0).attemptReference)
        }
        let fits = (uses + [.running, .object("pi_other")]).map {
            $0.fitsEarlierAttempt(of: payment, since: sent)
        }
        #expect(fits == [true, false, false, true, false])
        #expect(!uses[0].fitsEarlierAttempt(of: payment, since: sent.advanced(byMilliseconds: 1)))
        #expect(!FirstUse.running.fitsEarlierAttempt(of: confirmed().payment, since: sent))
    }

    @Test("after a restore, a key whose answer is lost is tried again, and at no other link")
    func turns() throws {
        let closed = confirmed().after(
            .unanswered(Self.first, .timedOut), .effectAcknowledged(number: 0))
        #expect(try nextTurn(of: closed, isRestored: false) == 1)
        #expect(try nextTurn(of: closed, isRestored: true) == 0)
        #expect(try nextTurn(of: confirmed().after(.notSent(Self.first)), isRestored: false) == 0)
        #expect(try nextTurn(of: waiting().after(.notSent(Self.first)), isRestored: true) == 1)

        var route = Route(policy: "-", rule: nil, reason: .only, candidates: [])
        route.fallback = .reversed
        for isRestored in [false, true] {
            var context = DecisionContext(
                now: closed.now, link: "west", fees: closed.fees, route: route)
            context.mayRepeatLost = isRestored
            var traces = closed.traces
            let start = closed.payment.decideFallback(in: context, traces: &traces)
            #expect((start == nil) == isRestored)
        }
    }

    @Test("an original and its copy both keep a key that the rate limit has turned away")
    func rateLimit() throws {
        for (code, turns) in [("rate_limit", [0, 0]), ("lock_timeout", [1, 0])] {
            let walk = confirmed()
            let refusal = ProcessorRefusal(status: 429, code: code, cause: .temporary)
            let sequence = walk.payment.attempts[0].trace.sequence
            let refused = walk.after(
                .processor(.refused(sequence: sequence, refusal)), .notSent(Self.first))
            #expect(try nextTurn(of: refused, isRestored: false) == turns[0])
            #expect(try nextTurn(of: refused, isRestored: true) == turns[1])
        }
    }

    @Test("a used key neither fails nor expires, and the lost attempt is resumed in its place")
    func resumed() throws {
        var walk = try waiting()
        walk.now = walk.now.advanced(byMilliseconds: 365 * 86_400_000)
        #expect(try walk.run(.expire).get() == [])
        #expect(walk.payment.statusName == .processing && walk.payment.effects.isEmpty)
        #expect(try Payment(encoded: walk.payment.encoded) == walk.payment)

        let lost = AcquirerTrace(link: "west", shard: 7, sequence: 500, transmittedAt: walk.now)
        func resuming(_ payment: Payment) -> [PaymentEvent]? {
            payment.events(
                resuming: lost, Arrangement(), method: Fixture.visa, scale: .same,
                at: lost.transmittedAt)
        }
        #expect(resuming(confirmed().payment) == nil)
        for event in try #require(resuming(walk.payment)) { walk.payment.mustEvolve(event) }
        #expect(walk.attemptStates == [.notSent, .pending])
        #expect(walk.payment.lastFallback(after: 0) == 1)
    }

    @Test("a reference names its merchant within each limit, and matches its released form")
    func references() throws {
        let texts = try [ReferenceNaming.unnamed, .merchant, .payment(nil)].map {
            "\(try request(of: confirmed($0)).reference)"
        }
        #expect(texts.map(\.count) == [26, 35, 55])
        let read = texts.compactMap { ProcessorReference($0) }
        try #require(read.map(\.description) == texts && Set(read).count == 1)
        #expect(read.map { $0.names(Fixture.merchant) } == [false, true, true])
        #expect(read.map(\.payment) == [nil, nil, Fixture.payment])
        #expect(read.map(\.slot) == [nil, Fixture.merchant.stem.slot, Fixture.merchant.stem.slot])
        #expect(read[2].naming(in: Fixture.payment.standIn) == .payment(Fixture.payment))
        for broken in [texts[2] + "0", String(texts[2].dropLast()), texts[0] + "-12345678"] {
            #expect(ProcessorReference(broken) == nil)
        }
        let foreign = ProcessorReference(texts[0] + String(repeating: "z", count: 29))
        #expect(foreign != nil && foreign?.merchant == nil && foreign?.slot == nil)
    }
}
