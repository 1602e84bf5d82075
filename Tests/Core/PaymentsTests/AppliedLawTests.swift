import Payments
import Primitives
import Testing

struct AppliedLawTests {
    private static let way = Redirect(origin: "https://a", returnURL: nil)
    private static let soft = Decline(reason: .authenticationRequired, responseCode: "1A")

    private static func rule(_ demand: AppliedRule.Demand) -> AppliedRule {
        AppliedRule(demand, pack: "p", version: 3, packID: PackID(0), name: "r")
    }

    /// At a processor.
    private func sent(_ law: AppliedLaw?, isOffSession: Bool = false) -> Walk {
        var presence = ConfirmationContext(isOffSession: isOffSession, redirect: Self.way)
        presence.law = law
        var walk = Walk()
        walk.arrangement = Arrangement()
        return walk.after(.confirm(method: nil, presence, authenticates: false))
    }

    private func declined(_ walk: Walk, _ decline: Decline = soft) -> Walk {
        let last = AcquirerRequest.authorization(attempt: walk.payment.attempts.count - 1)
        return walk.after(.answered(last, .declined(decline)))
    }

    private func challenge(after walk: Walk, linkChallenges: Bool = true) -> PaymentEvent? {
        var (context, traces) = (walk.context, walk.traces)
        context.linkChallenges = linkChallenges
        return walk.payment.decideChallengeAfterDecline(Self.way, in: context, traces: &traces)
    }

    @Test("a refused exemption leads to one challenge, and to no failure") func softDecline() throws
    {
        var walk = declined(sent(AppliedLaw([Self.rule(.exempt(.lowValue))])))
        let start = try #require(challenge(after: walk))
        let decline = PaymentEvent.declined(.authorization(attempt: 0), Self.soft, at: walk.now)
        #expect(walk.payment.announcements(of: decline, before: nil, next: start) == [])
        walk.payment.mustEvolve(start)
        #expect(walk.payment.attempts.map(\.exemption) == [.lowValue, nil])
        #expect(walk.payment.attempts.map(\.isAuthenticated) == [false, true])
        #expect(walk.payment.lastFallback(after: 0) == 1)
        #expect(challenge(after: declined(walk)) == nil)
    }

    @Test("no other end of an attempt leads to one") func otherEnds() {
        let law = AppliedLaw([Self.rule(.exempt(.lowValue))])
        let lost = sent(law).after(.unanswered(.authorization(attempt: 0), .timedOut))
        let others = [
            sent(law), lost, declined(sent(law), Fixture.decline), declined(sent(nil)),
            declined(sent(law, isOffSession: true)),
        ]
        #expect(others.compactMap { challenge(after: $0) } == [])
        #expect(challenge(after: declined(sent(law)), linkChallenges: false) == nil)
    }

    @Test("an attempt that cannot meet a rule has no fallback, and keeps it through erasure")
    func blocked() {
        let law = AppliedLaw([Self.rule(.authenticate)]).withoutLink
        let payment = sent(law).after(.notSent(.authorization(attempt: 0))).payment
        #expect(payment.attempts[0].failure?.reason == .authenticationRequired)
        #expect(payment.fallbackCause == nil)
        #expect(payment.erased.attempts[0].unmetRule == Self.rule(.authenticate))
        #expect(AppliedLaw([Self.rule(.exempt(.mandate))]).withoutLink == nil)
    }

    @Test("an imported result counts only where it authenticates") func imported() {
        func counts(_ indicator: UInt8, _ status: String?, _ exemption: String? = nil) -> Bool {
            let proof = CardholderAuthentication(
                indicator: indicator, verificationValue: "", transactionID: "",
                imported: .init(version: "2.2.0", status: status, exemption: exemption))
            return ConfirmationContext(authentication: proof).isAuthenticated
        }
        #expect(counts(5, nil) && counts(2, "C") && counts(6, "A", "none"))
        #expect(!counts(7, nil) && !counts(5, "N") && !counts(6, "I"))
        #expect(!counts(5, "Y", "low_risk"))
    }

    @Test("the forms of version 16 keep their bytes") func bytes() throws {
        let tail: [UInt8] = [1, 112, 3, 0, 0, 0, 0, 0, 0, 0, 0, 1, 114]
        let demands: [(AppliedRule.Demand, [UInt8])] = [
            (.authenticate, [0]), (.exempt(.mandate), [1, 5]), (.refuse, [2]),
            (.refuseStoring, [3]), (.route(["a"]), [4, 1, 1, 97]),
        ]
        for (demand, head) in demands {
            let (refusal, rule) = (ObjectRefusal.law(Self.rule(demand)), head + tail)
            #expect(refusal.encoded == [204] + rule)
            #expect(try ObjectRefusal(encoded: refusal.encoded) == refusal)
            var presence = ConfirmationContext()
            (presence.isMailOrder, presence.law) = (true, AppliedLaw([Self.rule(demand)]))
            let expected: [UInt8] = [48, 0, 0, 0, 1] + rule + [0]
            #expect(presence.encoded == expected)
            #expect(try Set([presence, ConfirmationContext(encoded: expected)]).count == 1)
        }
        #expect((try? AppliedRule(encoded: [5] + tail)) == nil)
    }
}
