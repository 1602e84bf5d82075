import Foundation
import Payments
import Primitives
import Records
import Testing

extension Samples {
    static let eighthEvents: [PaymentEvent] = [
        .disputeCovered(number: 0, total: 1, isCorrection: false, at: Fixture.start),
        .disputeCovered(number: 1, total: 2, isCorrection: true, at: Fixture.start),
        .captureFailed(at: Fixture.start),
        .challengePassed(
            Challenge(
                number: 2, method: Fixture.visa,
                presence: ConfirmationContext(authentication: Fixture.authentication), attempt: nil,
                created: Fixture.start)),
    ]
}

private func dispute(_ number: Int, _ amount: Int64) -> PaymentCommand {
    .openDispute(
        DisputeCase(
            caseNumber: "\(number)", amount: Money(minorUnits: amount, currency: Fixture.usd),
            reason: .fraudulent, isInquiry: false, evidenceDue: Fixture.start))
}

private func refund(_ amount: Int64?) -> PaymentCommand {
    .refund(amount: amount, reason: nil, metadata: [])
}

@Suite("The merchant's share of a dispute")
struct ShareTests {
    /// `make model` goes further.
    private static let isLarge = ProcessInfo.processInfo.environment["SUNNY_MODEL"] != nil

    private static func twoDisputes(in version: ClusterVersion) -> Walk {
        var walk = Walk.paid
        walk.clusterVersion = version
        return walk.after(
            dispute(0, 1000), dispute(1, 1000), .closeDispute(number: 0, .won),
            .closeDispute(number: 1, .lost))
    }

    @Test("rises when another dispute is won")
    func secondLost() {
        var walk = Self.twoDisputes(in: .eighth)
        #expect(walk.payment.disputes.map(\.covered) == [1000, 1000])
        #expect(walk.postedEntries.map(\.merchantNet) == [941, -1000, 0, 1000, -1000, 0])
        #expect(walk.run(refund(nil)) == .failure(.chargeDisputed))
    }

    @Test("rises when a refund comes back")
    func refundReturned() {
        let lost = Walk.paid.after(
            refund(800), .effectAcknowledged(number: 0), dispute(0, 900),
            .closeDispute(number: 0, .lost))
        #expect(lost.payment.loss == 700)
        let back = lost.after(.concludeRefund(number: 0, .returned))
        #expect((back.payment.loss, back.payment.amountRefundable) == (0, 100))
    }

    @Test("that is stored wrongly changes only by a correction, which says so")
    func correction() throws {
        var walk = Self.twoDisputes(in: .seventh)
        walk.clusterVersion = .eighth
        #expect(walk.run(refund(nil)) == .failure(.chargeDisputed))
        walk = walk.after(
            .settle(.dispute(number: 1), Money(minorUnits: -1000, currency: Fixture.usd)))
        #expect(walk.payment.misplacedLoss == 1000)
        for event in walk.payment.corrections(at: walk.now) { walk.payment.mustEvolve(event) }
        #expect(walk.payment.ledger.last?.cause == .disputeCorrected(number: 1, total: 1000))
        #expect(PaymentAudit(walk.payment, isInOrder: true, disputeFee: 0).faults == [])
        #expect(walk.payment.corrections(at: walk.now) == [])
        #expect(try Payment(encoded: walk.payment.encoded) == walk.payment)
    }

    @Test(
        "is right after every order of captures, refunds, their returns and three disputes",
        .tags(.long))
    func everyOrder() {
        let (stateCount, faults) = Self.explore(in: .eighth)
        print("shares: \(stateCount) states")
        #expect(faults == [])
        #expect(stateCount > 10_000)
    }

    @Test("was wrong in such orders before version 8, which the audit sees")
    func everyOrderBefore() {
        #expect(
            Self.explore(in: .seventh).faults.contains(
                "the gateway bears a dispute while the merchant has the money"))
    }

    /// Visits every state of a hold of three. The order of a ledger's entries decides nothing, so
    /// states that differ only in it are one.
    private static func explore(in version: ClusterVersion) -> (Int, faults: Set<String>) {
        var start = Walk(amount: 3)
        (start.offer, start.clusterVersion) = (HoldOptions(allowsMulticapture: true), version)
        var frontier = [
            start.after(
                .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
        ]
        var (seen, faults) = (Set<StateDigest>(), Set<String>())
        while let walk = frontier.popLast(), faults.count < 2 {
            for command in inputs(of: walk.payment) {
                var next = walk
                guard case .success(let events) = next.run(command), !events.isEmpty else {
                    continue
                }
                faults.formUnion(PaymentAudit(next.payment, isInOrder: true, disputeFee: 0).faults)
                var state = next
                state.payment.ledger = []
                if seen.insert(StateDigest(state)).inserted { frontier.append(next) }
            }
        }
        return (seen.count, faults)
    }

    private static func inputs(of payment: Payment) -> [PaymentCommand] {
        var inputs: [PaymentCommand] = [.cancel(reason: nil), .capture(amount: nil)]
        if payment.amountCaptured == 0 { inputs.append(.capture(amount: 2, isFinal: false)) }
        if payment.refunds.count < (isLarge ? 2 : 1) { inputs += [refund(1), refund(nil)] }
        for number in payment.refunds.indices {
            inputs += [
                .cancelRefund(number: number), .concludeRefund(number: number, .paid),
                .concludeRefund(number: number, .returned),
            ]
        }
        if let number = payment.nextEffect?.number {
            inputs += [
                .effectAcknowledged(number: number, isDeferred: true),
                .effectRefused(number: number, responseCode: "12"),
            ]
        }
        if payment.disputes.count < 3 {
            inputs += [1, 3].map { dispute(payment.disputes.count, $0) }
        }
        for number in payment.disputes.indices {
            inputs += [.closeDispute(number: number, .won), .closeDispute(number: number, .lost)]
        }
        return inputs
    }
}

@Suite("A capture that the acquirer refuses")
struct RefusedCaptureTests {
    private static let refusal = PaymentCommand.effectRefused(number: 0, responseCode: "05")

    @Test("ends the payment, which takes no further confirmation")
    func whole() {
        var walk = Walk.authorized.after(.capture(amount: nil), Self.refusal)
        #expect((walk.payment.status.name, walk.payment.amountReceived) == (.canceled, 0))
        #expect(walk.payment.attempts[0].failure?.responseCode == "05")
        #expect(
            walk.run(.confirm(method: Fixture.visa))
                == .failure(.unexpectedStatus(operation: .confirm, status: .canceled)))
    }

    @Test("beside others lowers what was received, and what can be refunded")
    func part() {
        var walk = Walk.granted.after(.capture(amount: 300, isFinal: false), Self.refusal)
        #expect(walk.run(refund(nil)) == .failure(.nothingCaptured))
        #expect(walk.after(.cancel(reason: nil)).payment.status.name == .canceled)
        walk = walk.after(.capture(amount: 200), .effectAcknowledged(number: 1))
        #expect((walk.payment.status.name, walk.payment.amountReceived) == (.succeeded, 200))
        #expect(walk.run(refund(201)) == .failure(.refundTooLarge(requested: 201, remaining: 200)))
    }

    @Test("before version 8 waits for a correction")
    func stored() {
        var walk = Walk.authorized.after(.capture(amount: nil))
        walk.clusterVersion = .seventh
        walk = walk.after(Self.refusal)
        #expect(walk.payment.status.name == .succeeded)
        #expect(walk.payment.corrections(at: walk.now) == [.captureFailed(at: walk.now)])
    }
}

@Suite("The proof of a passed challenge")
struct ManualConfirmationTests {
    private static let passed = Walk(confirmsManually: true).after(
        .confirm(method: nil, ConfirmationContext(), authenticates: true),
        .authenticated(challenge: 2, Fixture.authentication))

    private func proof(after commands: PaymentCommand...) -> CardholderAuthentication? {
        commands.reduce(Self.passed) { $0.after($1) }.payment.attempts[0].presence.authentication
    }

    @Test("goes with the next confirmation, for the same card and amount only")
    func kept() {
        var dearer = PaymentUpdate()
        dearer.amount = Money(minorUnits: 2000, currency: Fixture.usd)
        #expect(Self.passed.payment.status.name == .requiresConfirmation)
        #expect(proof(after: .confirm(method: nil)) == Fixture.authentication)
        #expect(proof(after: .confirm(method: Fixture.visa)) == Fixture.authentication)
        #expect(proof(after: .confirm(method: Fixture.mastercard)) == nil)
        #expect(proof(after: .update(dearer, method: nil), .confirm(method: nil)) == nil)
    }

    @Test("expires after an hour")
    func expiry() throws {
        var walk = Self.passed
        walk.now = try #require(walk.payment.expires)
        #expect(walk.after(.expire).payment.status.name == .requiresPaymentMethod)
        #expect(
            walk.after(.confirm(method: nil)).payment.attempts[0].presence == ConfirmationContext())
    }

    @Test("and the other events of version 8 keep their bytes", arguments: Samples.eighthEvents)
    func bytes(event: PaymentEvent) throws {
        #expect(try PaymentEvent(encoded: event.encoded) == event)
        #expect((29...31).contains(event.encoded[0]))
    }
}

@Test(
    "An API version before 2025-03-31 counts a released hold as refunded",
    arguments: [
        ("2025-02-24.acacia", true), ("2020-08-27", true), ("2025-03-30; beta=v1", true),
        ("2025-03-31.basil", false), ("2026-10-28.endive", false), ("1", false), ("", false),
    ])
func releasedHolds(version: String, isRefund: Bool) {
    #expect(APIVersion(version).precedes(.releasedHolds) == isRefund)
}
