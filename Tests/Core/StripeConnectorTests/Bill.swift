import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

/// A request for 2,000 units by a regional method, whose messages the test sends.
final class Bill {
    let sandbox: Sandbox
    var draft: LinkOperation.Draft
    private let number: String
    private let connector = StripeConnector()

    static let debit = RegionalInstrument.sepaDebit(
        BankAccountFacts(
            country: Country(code: "NL")!, bankCode: "", lastFour: "4300", fingerprint: "f"))

    init(
        _ instrument: RegionalInstrument, _ currency: String = "eur",
        number: String = "NL91ABNA0417164300", at sandbox: Sandbox = Sandbox()
    ) throws {
        self.sandbox = sandbox
        self.number = number
        var (billing, presence) = (BillingDetails(), Purchase.present)
        (billing.name, billing.email) = (#"Ada","iban":"&amount=1"#, "ada@example.com")
        presence.regional = RegionalConfirmation(
            mandate: Mandate(reference: "M1", accepted: sandbox.now))
        draft = LinkOperation.Draft(
            authorization: try #require(Purchase(at: sandbox).payment.attempts.first).trace,
            currency: try #require(Currency(code: currency)),
            method: PaymentMethodSnapshot(
                id: PaymentMethodID(stem: try #require(IdentifierStem("0001Method1234567"))),
                instrument: .regional(instrument), billing: billing),
            presence: presence, storesCard: false, arrangement: Arrangement(prepares: true),
            account: nil, mayCarryNumber: false)
        if case .prepared(let facts) = try send(.prepare) { draft.processor = facts }
    }

    var close: LinkOperation.Kind { .reverse(draft.authorization) }
    var page: String { "http://stripe.test/payer/\(operation(.authorize).reference)" }

    func operation(_ kind: LinkOperation.Kind) -> LinkOperation {
        // A refund needs an idempotency key of its own.
        let later = AcquirerTrace(
            link: "link", shard: 3, sequence: 1000, transmittedAt: sandbox.now)
        return LinkOperation(
            kind, kind == .refund ? later : draft.authorization, amount: 2000, of: draft,
            isRepeat: false)
    }

    /// - Parameter change: alters the answer.
    @discardableResult
    func send(_ kind: LinkOperation.Kind, change: (JSONValue) -> JSONValue = { $0 }) throws
        -> Reading
    {
        let call = try #require(connector.message(for: operation(kind)).flatMap { WebCall($0) })
        let answer = sandbox.send(call, number: number)
        let body = change(try #require(JSONValue(parsing: answer.body))).bytes
        return connector.read(
            WebAnswer(to: call.name, status: answer.status, body: body).message, to: operation(kind)
        )
    }

    @discardableResult
    func play(_ act: PayerAct) -> String? { sandbox.post(page, "act=\(act.rawValue)") }
}
