import Gateway
import Payments
import Primitives
import Risk
import Testing

/// Card testing through e-mail addresses and changing addresses, and the counts of rules.
@Suite struct TrailTests {
    private var radar = Radar()
    private var rows: [String: OpaqueRow] = [:]
    private var now = Samples.now
    private var rules = RuleSet([])
    private var device: String?

    init() { (radar.profiles, radar.hasSharedRisk) = (ProfileTable(), true) }

    /// A payment with its issuer's answer; then the trails are read again from their rows.
    @discardableResult
    private mutating func pay(
        _ card: Int, _ amount: Int64, from address: String? = nil, email: String? = nil,
        declined reason: Decline.Reason? = nil, authenticates: Bool = false,
        canBeAsked: Bool = true, abandons: Bool = false
    ) throws -> RiskDecision {
        let facts = CardFacts(
            brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2034)!,
            funding: .credit, fingerprint: "card \(card)", hasVerificationCode: true)
        let method = PaymentMethodSnapshot(
            id: Samples.method.id, instrument: .card(facts), billing: BillingDetails())
        var payment = Payment(Samples.creation(Samples.payment(1), amount: amount))
        var presence = ConfirmationContext(
            declinesOnAction: !canBeAsked,
            screening: Screening(Payer(address: address, device: device)))
        let decision = radar.decide(
            payment, method, presence, authenticates: authenticates, rules, customerEmail: email,
            at: now)
        let screening = Screening(Payer(address: address, device: device), decision: decision)
        presence.screening = screening
        radar.countTrail(payment, method, screening, customerEmail: email, at: now)
        radar.count(payment, method.instrument, screening, email: email, at: now)
        var traces = TraceAllocator(shard: 0, next: 0)
        let context = DecisionContext(
            now: now, link: "a", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        let answer: AcquirerAnswer =
            reason.map { .declined(Decline(reason: $0)) } ?? .approved(code: "1", .pass)
        let commands: [PaymentCommand] = [
            .confirm(method: method, presence, authenticates: false),
            .answered(.authorization(attempt: 0), answer),
        ]
        for command in commands where decision.action != .block && !abandons {
            for event in try payment.decide(command, in: context, traces: &traces).get() {
                radar.countTrail(event, of: payment, customerEmail: email, at: context.now)
                try payment.evolve(event)
            }
        }
        if let reason, let attempt = payment.attempts.first {
            radar.count(Decline(reason: reason), of: attempt, payment, at: now)
        }
        for row in radar.takeRows() where row.id.hasPrefix("t") { rows[row.id] = row }
        radar.trails = TrailTable()
        for case .trail(let stored)? in rows.values.map(StoredSlot.init) {
            radar.trails.admit(stored)
        }
        return decision
    }

    @Test("one e-mail address, in any case")
    mutating func email() throws {
        for card in 1...19 { #expect(try pay(card, 100, email: "eve@x.example").action == .allow) }
        #expect(try pay(20, 100, email: "EVE@x.example").run?.subject == .email)
        #expect(try pay(1, 5000, email: "eve@x.example").action == .allow)
        #expect(try pay(21, 100, email: "ada@x.example").action == .allow)
    }

    @Test(
        "addresses that change within a network",
        arguments: [(Int64(100), Decline.Reason?.none), (2500, .incorrectCVC)])
    mutating func network(amount: Int64, reason: Decline.Reason?) throws {
        for card in 1...25 {
            let decision = try pay(card, amount, from: "192.0.2.\(card)", declined: reason)
            #expect(decision.run?.subject == (card < 20 ? nil : .network))
        }
        #expect(try pay(26, amount, from: "198.51.100.1").action == .allow)
    }

    @Test("an office's coffees lead to 3-D Secure, or else to a review", arguments: [0, 1])
    mutating func office(step: Int) throws {
        func address(_ card: Int) -> String { "192.0.2.\(1 + card * step)" }
        for card in 1...19 {
            try pay(card, 180, from: address(card), declined: card == 5 ? .expiredCard : nil)
        }
        #expect(try pay(20, 1250, from: address(20)).action == .allow)
        let reviewed = try pay(21, 180, from: address(21), canBeAsked: false)
        #expect(reviewed.action == .review && reviewed.level == .elevated)
        // Only an approval makes the card known.
        for abandons in [true, true, false] {
            let asked = try pay(22, 180, from: address(22), abandons: abandons)
            #expect(asked.action == .allow && asked.causesChallenge)
        }
        #expect(try pay(22, 180, from: address(22)).run == nil)
        // A tester who goes on with ordinary amounts is stopped by the declines.
        for card in 23...30 { try pay(card, 1250, from: address(card), declined: .stolenCard) }
        #expect(try pay(31, 1250, from: address(31), authenticates: true).action == .block)
    }

    @Test("an office with usual declines is never blocked", arguments: [0, 1], [false, true])
    mutating func largeOffice(step: Int, canBeAsked: Bool) throws {
        for card in 1...130 {
            let decision = try pay(
                card, 180, from: "192.0.2.\(1 + card * step)",
                declined: card % 10 == 0 ? .expiredCard : nil, canBeAsked: canBeAsked)
            #expect(decision.action != .block)
            // By then the merchant is known to sell for such amounts.
            if card > 120 { #expect(decision.run == nil) }
        }
    }

    /// Returns its e-mail address, unless it is known by its device.
    private mutating func openKiosk(hasDevice: Bool) -> String? {
        radar.profiles?.keepsKnown = true
        device = hasDevice ? "kiosk" : nil
        return hasDevice ? nil : "kiosk@x.example"
    }

    @Test(
        "a kiosk whose declined guests try again goes on", arguments: [false, true], [false, true])
    mutating func kiosk(hasDevice: Bool, canBeAsked: Bool) throws {
        let email = openKiosk(hasDevice: hasDevice)
        for card in 1...60 {
            let reason: Decline.Reason? = card % 10 == 5 ? .generic : nil
            for _ in 0..<(reason == nil ? 1 : 3) {
                let made = try pay(
                    card, 180, email: email, declined: reason, canBeAsked: canBeAsked)
                #expect(made.action == (card < 20 || canBeAsked ? .allow : .review))
                #expect(made.causesChallenge == (card >= 20 && canBeAsked))
            }
        }
        #expect(try pay(61, 1250, email: email).run == nil)
    }

    @Test("declines or haste tell a tester from a kiosk", arguments: [false, true], [false, true])
    mutating func testerAtKiosk(hasDevice: Bool, isBurst: Bool) throws {
        let email = openKiosk(hasDevice: hasDevice)
        for card in 1...25 {
            let decision = try pay(
                card, 100, email: email, declined: card % 3 == 0 ? .stolenCard : nil,
                canBeAsked: false, abandons: isBurst)
            #expect((decision.action == .block) == (card >= 20))
        }
    }

    @Test("the morning's usual declines do not count against the afternoon's coffees")
    mutating func earlierDeclines() throws {
        for card in 1...60 {
            try pay(card, 1250, from: "192.0.2.1", declined: card % 10 == 0 ? .generic : nil)
        }
        now = now.advanced(byMilliseconds: 3 * 3_600_000)
        for card in 61...85 { #expect(try pay(card, 180, from: "192.0.2.1").action == .allow) }
    }

    @Test("probes of which a third are declined die at the twentieth", arguments: [0, 1])
    mutating func tester(step: Int) throws {
        for card in 1...25 {
            let decision = try pay(
                card, 100, from: "192.0.2.\(1 + card * step)",
                declined: card % 3 == 0 ? .stolenCard : nil, canBeAsked: false)
            #expect((decision.action == .block) == (card >= 20))
        }
    }

    @Test("declined probes from anywhere stop probes for an hour, and no purchase")
    mutating func anywhere() throws {
        for card in 1...25 {
            let decision = try pay(card, 100, from: "2001:db8:\(card)::1", declined: .doNotHonor)
            #expect(decision.run?.subject == (card < 20 ? nil : .anywhere))
        }
        #expect(try pay(26, 2500, from: "192.0.2.1").action == .allow)
        #expect(try pay(27, 100).action == .allow)
        now = now.advanced(byMilliseconds: 3_601_000)
        #expect(try pay(28, 100, from: "192.0.2.2").action == .allow)
    }

    @Test("a run from one address does not block its neighbours")
    mutating func neighbours() throws {
        for card in 1...30 { try pay(card, 100, from: "192.0.2.1", declined: .stolenCard) }
        #expect(try pay(31, 100, from: "192.0.2.2").action == .allow)
    }

    @Test(
        "a busy shop goes on, also while its issuer fails",
        arguments: [Decline.Reason?.none, .doNotHonor, .generic, .issuerNotAvailable])
    mutating func honest(reason: Decline.Reason?) throws {
        for card in 1...60 {
            #expect(try pay(card, 2500, from: "192.0.2.\(card)", declined: reason).action == .allow)
        }
    }

    @Test(
        "a failed account or issuer makes a card neither suspect nor known",
        arguments: [Decline.Reason.processorRefused, .issuerNotAvailable])
    mutating func failures(reason: Decline.Reason) throws {
        for card in 1...25 {
            #expect(try pay(card, 2500, from: "192.0.2.1", declined: reason).run == nil)
        }
        for card in 31...49 { try pay(card, 2500, from: "198.51.100.1", declined: .stolenCard) }
        #expect(try pay(1, 2500, from: "198.51.100.1").action == .block)
    }

    @Test("a shop that sells for a dollar goes on")
    mutating func cheap() throws {
        for card in 1...140 {
            let reason: Decline.Reason? = card > 100 ? .doNotHonor : nil
            #expect(try pay(card, 100, from: "2001:db8:\(card)::1", declined: reason).run == nil)
        }
    }

    @Test("a card alone writes no further row, and nothing does before version 15")
    mutating func cost() throws {
        try pay(1, 100)
        try pay(2, 100, declined: .stolenCard)
        radar.hasSharedRisk = false
        try pay(3, 100, from: "192.0.2.1", email: "a@x.example", declined: .stolenCard)
        #expect(rows.isEmpty)
    }

    @Test("charges are counted by outcome and window", arguments: ["email", "ip_address"])
    mutating func counts(subject: String) throws {
        func review(_ counts: [(String, Int)], _ window: String) -> RuleSet {
            let id = RuleID(stem: Samples.merchant.stem)
            let parts = counts.map { ":\($0)_charges_per_\(subject)_\(window): = \($1)" }
            return RuleSet([
                StoredRule(id: id, action: .block, predicate: ":amount_in_usd: > 50"),
                StoredRule(id: id, action: .review, predicate: parts.joined(separator: " and ")),
            ])
        }
        func next(_ amount: Int64 = 1000, _ reason: Decline.Reason? = nil) throws -> Bool {
            try pay(1, amount, from: "192.0.2.1", email: "a@x.example", declined: reason).action
                == .review
        }
        // The first comes before the rule.
        _ = try next()
        rules = review(
            [("total", 5), ("authorized", 2), ("declined", 1), ("blocked", 1)], "hourly")
        let found = try [
            next(), next(1000, .generic), next(1000, .processingError), next(9000), next(),
        ]
        #expect(found == [false, false, false, false, true])
        now = now.advanced(byMilliseconds: 2 * 86_400_000)
        rules = review([("total", 0), ("authorized", 0), ("blocked", 0)], "daily")
        #expect(try next())
        rules = review([("total", 7), ("authorized", 4), ("blocked", 1)], "weekly")
        #expect(try next())
    }
}
