import Payments
import Primitives
import Records
import Requests

/// A command as it was read from a request: checked, and with its card not sealed yet.
indirect enum CommandDraft: Sendable {
    case createPaymentMethod(MethodDraft)
    /// With a presence if it is confirmed at once, as a confirmation has it.
    case createPayment(PaymentTerms, MethodDraft?, confirm: Bool, ConfirmationContext?)
    case confirmPayment(PaymentID, MethodDraft?, ConfirmationContext?, PaymentUpdate?)
    case incrementPayment(PaymentID, total: Int64)
    case capturePayment(PaymentID, amount: Int64?, isFinal: Bool, PaymentUpdate?)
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
    case captureCharge(PartID, amount: Int64?, PaymentUpdate?)
    case answerDispute(PartID, DisputeAnswer)

    /// Its method, which has to be sealed before the command can go out if it is new.
    @inline(never)
    var method: MethodDraft? {
        switch self {
        case .createPaymentMethod(let method), .object(.attachMethod(let method, _)),
            .object(.addSource(let method, _)):
            method
        case .createToken(let card), .object(.addNumber(let card)): .card(card)
        case .createCharge(_, let method, _), .createPayment(_, let method, _, _),
            .confirmPayment(_, let method, _, _), .updatePayment(_, _, let method, _),
            .object(.createCustomer(_, let method)), .object(.setUp(_, let method)):
            method
        case .incrementPayment, .capturePayment, .cancelPayment, .createRefund, .cancelRefund,
            .updateRefund, .updateCharge, .captureCharge, .answerDispute, .object(.command),
            .object(.subscription):
            nil
        }
    }

    /// Changes of the payment that are committed together with the command, or not at all.
    var accompanyingUpdate: PaymentUpdate? {
        switch self {
        case .confirmPayment(_, _, _, let update), .capturePayment(_, _, _, let update),
            .captureCharge(_, _, let update):
            update
        default: nil
        }
    }

    /// Whether a card is tried.
    var attemptsCharge: Bool {
        switch self {
        case .createPayment(_, _, let confirm, _): confirm
        case .confirmPayment, .createCharge, .object(.command(.billing(.payInvoice))): true
        case .object(.setUp(let action, _)): action.confirms
        case .object(.subscription(let draft)): draft.attemptsCharge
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
indirect enum ObjectDraft: Sendable {
    case createCustomer(CustomerUpdate, MethodDraft?)
    case attachMethod(MethodDraft, to: CustomerID)
    case addSource(MethodDraft, to: CustomerID)
    case addNumber(CardDraft)
    case setUp(SetupOrder.Action, MethodDraft?)
    case subscription(SubscriptionDraft)
    /// One without a card.
    case command(ObjectCommand)
}

/// An amount or a currency that is changed alone: the payment has the other.
struct PriceChange: Sendable {
    var amount: Int64?
    var currency: String?
}
