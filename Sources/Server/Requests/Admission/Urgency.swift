/// The kinds of requests, in the order in which an overloaded node sheds them.
package enum Urgency: Int, CaseIterable, Sendable {
    /// Lists and searches.
    case list
    /// New payments, and everything without a case of its own.
    case payment
    /// Captures, refunds, cancellations, and retries of requests that were begun.
    case completion

    package init(_ command: MerchantCommand) {
        switch command {
        case .capturePayment, .cancelPayment, .createRefund, .cancelRefund, .authenticatePayment,
            .returnFromProcessor:
            self = .completion
        case .createPaymentMethod, .createPayment, .confirmPayment, .incrementPayment,
            .updatePayment, .updateRefund, .object, .answerDispute:
            self = .payment
        }
    }

    package init(_ query: MerchantQuery) {
        switch query {
        case .payments, .objects, .parts, .events, .search, .lists, .catalog, .billing(.list):
            self = .list
        case .payment, .paymentMethod, .key, .account, .record, .event, .console, .money, .checkout,
            .offer, .methods, .offline, .billing, .move:
            self = .payment
        }
    }

    /// A label of metrics.
    var name: String {
        switch self {
        case .list: "list"
        case .payment: "payment"
        case .completion: "completion"
        }
    }
}
