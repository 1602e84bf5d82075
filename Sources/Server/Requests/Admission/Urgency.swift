package import Payments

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

extension MerchantAsk {
    /// Nil without an API key: such asks are operators', the nodes' own or those of pages, and do
    /// not wait.
    package var traffic: (owner: MerchantMode, urgency: Urgency)? {
        switch self {
        case .command(let request):
            request.keyDigest == nil ? nil : (request.owner, Urgency(request.command))
        case .query(let query, let asker):
            asker.keyDigest == nil ? nil : (MerchantMode(asker), Urgency(query))
        }
    }

    /// The answer when it is shed. Nil for one that has to be sent again: a command that may have
    /// begun, or a read that a command's answer may need.
    package func refusal(mayHaveBegun: Bool) -> MerchantAnswer? {
        switch self {
        case .command: mayHaveBegun ? nil : .command(.failure(.overloaded))
        case .query(let query, _): Urgency(query) == .list ? .query(.failure(.overloaded)) : nil
        }
    }
}
