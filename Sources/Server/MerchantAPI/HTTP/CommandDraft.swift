import Payments
import Primitives
import Requests

/// A command as it was read from a request: checked, and with its card not sealed yet.
indirect enum CommandDraft: Sendable {
    case createPaymentMethod(CardDraft)
    /// With a presence if it is confirmed at once, as a confirmation has it.
    case createPayment(PaymentTerms, MethodDraft?, confirm: Bool, ConfirmationContext?)
    case confirmPayment(PaymentID, MethodDraft?, ConfirmationContext?)
    case incrementPayment(PaymentID, total: Int64)
    case capturePayment(PaymentID, amount: Int64?, isFinal: Bool)
    case cancelPayment(PaymentID, reason: CancellationReason?)
    case createRefund(RefundDraft)
    case cancelRefund(PartID)
    case updatePayment(PaymentID, PaymentUpdate, MethodDraft?, PriceChange = PriceChange())
    case updateRefund(PartID, MetadataUpdate)
    case object(ObjectDraft)
    case createToken(CardDraft)
    /// Without a source, the customer's own is charged.
    case createCharge(PaymentTerms, MethodDraft?, Screening?)
    case updateCharge(PartID, PaymentUpdate)
    case captureCharge(PartID, amount: Int64?)
    case answerDispute(PartID, DisputeAnswer)

    /// The card that has to be sealed before the command can go out.
    var card: CardDraft? {
        switch self {
        case .createPaymentMethod(let card), .createToken(let card),
            .createCharge(_, .card(let card), _):
            card
        case .createPayment(_, .card(let card), _, _), .confirmPayment(_, .card(let card), _),
            .updatePayment(_, _, .card(let card), _):
            card
        case .object(let draft): draft.card
        case .createPayment, .confirmPayment, .incrementPayment, .capturePayment, .cancelPayment,
            .createRefund, .cancelRefund, .updatePayment, .updateRefund, .createCharge,
            .updateCharge, .captureCharge, .answerDispute:
            nil
        }
    }

    /// Whether a card is tried.
    var attemptsCharge: Bool {
        switch self {
        case .createPayment(_, _, let confirm, _): confirm
        case .confirmPayment, .createCharge: true
        case .object(.setUp(let action, _)): action.confirms
        default: false
        }
    }

    /// Whether older nodes know the command.
    var isOfFirstVersions: Bool {
        switch self {
        case .updatePayment, .updateRefund, .object, .createToken, .createCharge, .updateCharge,
            .captureCharge, .answerDispute:
            false
        case .createPaymentMethod, .createPayment, .confirmPayment, .incrementPayment,
            .capturePayment, .cancelPayment, .createRefund, .cancelRefund:
            true
        }
    }
}

/// A command about another object than a payment, with its card not sealed yet.
enum ObjectDraft: Sendable {
    case createCustomer(CustomerUpdate, MethodDraft?)
    case attachMethod(MethodDraft, to: CustomerID)
    case setUp(SetupOrder.Action, MethodDraft?)
    /// One without a card.
    case command(ObjectCommand)

    var card: CardDraft? {
        switch self {
        case .createCustomer(_, .card(let card)), .attachMethod(.card(let card), _),
            .setUp(_, .card(let card)):
            card
        case .createCustomer, .attachMethod, .setUp, .command: nil
        }
    }
}

/// An amount or a currency that is changed alone: the payment has the other.
struct PriceChange: Sendable {
    var amount: Int64?
    var currency: String?
}
