import Payments
import Primitives

/// The golden walks of regional methods.
enum PayerVectors {
    private static func start(_ instrument: RegionalInstrument) -> Walk {
        var walk = Walk()
        walk.payment = PayerWalk(instrument).payment
        walk.arrangement = Arrangement()
        return walk
    }

    private static func credit(_ id: String, _ amount: Int64) -> PaymentCommand {
        .payer(.received(attempt: 0, [PayerCredit(id: id, amount: amount, currency: "eur")]))
    }

    private static func step(_ step: Surplus.Step, of number: Int = 0) -> PaymentCommand {
        .payer(.surplus(number: number, step))
    }

    private static var briefMandate: ConfirmationContext {
        var presence = ConfirmationContext()
        presence.regional = RegionalConfirmation(
            mandate: Mandate(reference: "M1", accepted: Fixture.start), lifetimeSeconds: 1)
        return presence
    }

    static let walks = [
        GoldenWalk(
            "a code, paid too little and then right", start(.wechatPay),
            [
                "confirm with a card": .confirm(method: Fixture.visa),
                "confirm": .confirm(method: PayerWalk(.wechatPay).method),
                "asked": .processor(
                    .accepted(attempt: 0, PayerWalk.code, seconds: 1, testPage: "http://a.test/p")),
                "too little": credit("E0", 999),
                "expire": .expire,
                "paid while it is closed": credit("E1", 1000),
                "the surplus is sent": .payer(.orderRefunds),
                "accepted": step(.accepted(refund: 0)),
                "returned": step(.returned(refund: 0)),
                "its refund is settled": step(.settled(.refund(number: 0))),
                "it bounces": step(.refused(refund: 0, code: "14")),
                "an operator retries": step(.retried),
                "sent again": .payer(.orderRefunds),
                "refused": step(.refused(refund: 1, code: "14")),
                "paid by hand": step(.repaid),
            ]),
        GoldenWalk(
            "a debit that is late, fails, comes and goes", start(PayerWalk.debit),
            [
                "confirm": .confirm(
                    method: PayerWalk(PayerWalk.debit).method, briefMandate, authenticates: false),
                "no answer": .unanswered(.authorization(attempt: 0), .timedOut),
                "under way": .payer(.underWay(effect: 0, testPage: nil)),
                "expire": .expire,
                "still under way": .payer(.underWay(effect: 1, testPage: nil)),
                "failed": .payer(.failed(attempt: 0, Decline(reason: .accountClosed))),
                "credited": credit("E0", 1000),
                "taken back": step(.reclaimed),
            ]),
    ]
}
