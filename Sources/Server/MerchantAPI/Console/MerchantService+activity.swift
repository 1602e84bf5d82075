import Environment
import Gateway
import Payments
import Primitives

extension MerchantService {
    /// Adds a request to its merchant's log.
    func log(_ exchange: Exchange, _ answer: Answer) {
        guard let merchant = exchange.merchant, let (isLive, key) = exchange.logged else { return }
        let request = LoggedRequest(
            id: exchange.id, at: loop.wallTime,
            template: exchange.route?.endpoint.template
                ?? "\(exchange.request.shownMethod) \(Route.unrecognizedTemplate)",
            object: answer.outcome?.objectID ?? exchange.route?.objectID, status: answer.status,
            errorCode: answer.errorCode,
            microseconds: (loop.now - exchange.request.receivedAt).wholeNanoseconds / 1000,
            key: key)
        activity.add(request, of: MerchantMode(merchant: merchant, isLive: isLive))
    }
}

extension Route {
    /// The id in the address, if it has the form of one: it is a caller's text.
    var objectID: String? {
        let isPlain = id.utf8.allSatisfy { $0 == UInt8(ascii: "_") || Base62.value(of: $0) != nil }
        return isPlain && id.utf8.count <= 80 && id.contains("_") ? id : nil
    }
}

extension Outcome {
    /// The object that a command has made or changed; of a refund, its payment.
    var objectID: String? {
        switch self {
        case .payment(let payment), .refund(let payment, _), .declined(let payment, _),
            .incrementDeclined(let payment, _, _), .refused(_, let payment?):
            payment.id.description
        case .paymentMethod(let method), .record(.method(let method)): method.id.description
        case .record(.customer(let customer)): customer.id.description
        case .record(.endpoint(let endpoint)): endpoint.id.description
        case .record(.setupIntent(let intent)): intent.facts.id.description
        case .record(.money(.payout(let payout))): payout.id.description
        case .record(.money(.file(let file))): file.id.description
        case .record(.checkout(.session(let session))):
            session.id.text(isLive: session.owner.isLive)
        case .record(.checkout(.link(let link))): link.id.description
        case .record, .refused(_, nil): nil
        }
    }
}
