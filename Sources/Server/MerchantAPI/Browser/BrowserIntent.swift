import Payments
import Primitives
import Records
import Requests

/// A payment or a setup intent whose client secret a browser has shown.
enum BrowserIntent {
    case payment(Payment)
    case setup(SetupIntent)

    enum Kind: Sendable { case payment, setup }

    /// Another merchant's or mode's intent does not exist for the caller.
    init(
        _ kind: Kind, id: String, secret: String, _ reader: MerchantReader
    ) async throws(APIError) {
        let expected: String
        switch kind {
        case .payment:
            guard let payment = try await reader.payment(try PaymentID.named(id)) else {
                throw .noSuch("payment_intent", id, param: "intent", status: 404)
            }
            (self, expected) = (.payment(payment), payment.clientSecretText)
        case .setup:
            let stem = try SetupRoutes.resource.stem(id)
            guard let intent = try await reader.ask(.setupIntent(SetupIntentID(stem: stem)))
            else { throw SetupRoutes.resource.missing(id) }
            (self, expected) = (.setup(intent), intent.clientSecretText)
        }
        guard secret.isEqualInConstantTime(to: expected) else {
            throw invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "\(name).", param: "client_secret")
        }
    }

    var name: String {
        switch self {
        case .payment: "PaymentIntent"
        case .setup: "SetupIntent"
        }
    }

    var stem: IdentifierStem {
        switch self {
        case .payment(let payment): payment.id.stem
        case .setup(let intent): intent.facts.id.stem
        }
    }

    var customer: CustomerID? {
        switch self {
        case .payment(let payment): payment.terms.details.customer
        case .setup(let intent): intent.facts.customer
        }
    }

    var method: PaymentMethodID? {
        switch self {
        case .payment(let payment): payment.method?.id
        case .setup(let intent): intent.method?.id
        }
    }

    /// The command that gives up the open challenge; nil without one.
    var abandonment: MerchantCommand? {
        switch self {
        case .payment(let payment):
            switch CheckoutProgress(payment) {
            case .challenged(let number, _), .atProcessor(let number, _):
                return .authenticatePayment(payment.id, challenge: number, nil)
            default: return nil
            }
        case .setup(let intent):
            switch CheckoutProgress(intent) {
            case .challenged(let number, _), .atProcessor(let number, _):
                return .object(
                    .setUp(SetupOrder(.authenticate(intent.facts.id, challenge: number, nil))))
            default: return nil
            }
        }
    }

    func refuseIfOfSession() throws(APIError) {
        let session =
            switch self {
            case .payment(let payment): payment.terms.details.session
            case .setup(let intent): intent.facts.session
            }
        guard session != nil else { return }
        throw invalid(
            "This \(name) belongs to a Checkout Session, and only its page can change it.",
            param: "intent")
    }

    func invalid(_ message: String, param: String) -> APIError {
        let code =
            switch self {
            case .payment: "payment_intent_invalid_parameter"
            case .setup: "setup_intent_invalid_parameter"
            }
        return .invalid(message, code: code, param: param)
    }

    func answer(_ call: BrowserCall) async throws(APIError) -> Answer {
        switch self {
        case .payment(let payment):
            let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
            return Answer(for: call.viewer) { $0.payment(payment, whole) }
        case .setup(let intent):
            return try await call.reader.answer(showing: .setupIntent(intent), call.expansion)
        }
    }
}
