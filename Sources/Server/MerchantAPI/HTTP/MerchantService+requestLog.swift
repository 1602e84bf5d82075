import Environment
import Payments
import Primitives
import Records
import Requests

extension MerchantService {
    /// Adds a request to its merchant's log.
    func log(_ exchange: Exchange, _ answer: Answer) {
        guard let merchant = exchange.merchant, let (isLive, key) = exchange.logged else { return }
        let request = LoggedRequest(
            id: exchange.id, at: loop.wallTime,
            template: exchange.match?.route.template
                ?? "\(exchange.request.shownMethod) \(MaskedPath.text(exchange.request.path))",
            object: answer.outcome?.objectID ?? exchange.match?.objectID, status: answer.status,
            errorCode: answer.errorCode,
            microseconds: (loop.now - exchange.request.receivedAt).wholeNanoseconds / 1000,
            key: key)
        activity.add(request, of: MerchantMode(merchant: merchant, isLive: isLive))
    }
}

extension Outcome {
    /// The object that a command has made or changed; of a refund, its payment.
    package var objectID: String? {
        switch self {
        case .payment(let payment), .refund(let payment, _), .declined(let payment, _),
            .incrementDeclined(let payment, _, _), .refused(_, let payment?):
            payment.id.description
        case .paymentMethod(let method): method.id.description
        case .record(let record): record.apiObject?.shownID
        case .refused(_, nil): nil
        }
    }
}
