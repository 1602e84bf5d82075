import Payments
import Primitives
import Records
import Requests

extension CommandDraft {
    /// True for the most frequent commands, which name no endpoint and need no `complete`.
    var isReadyToSend: Bool {
        switch self {
        case .createPayment, .confirmPayment, .capturePayment, .createPaymentMethod: true
        default: false
        }
    }
}

extension MerchantReader {
    /// Finds the card of a customer that is charged, and the charge that is changed.
    func complete(
        _ draft: inout CommandDraft
    ) async throws(APIError) {
        switch draft {
        case .createCharge(let terms, nil, let screening):
            guard let customer = terms.details.customer else { return }
            guard let details = try await ask(.customer(customer))?.details
            else { throw .noSuch("customer", "\(customer)", param: "customer", status: 400) }
            guard let method = details.defaultMethod else {
                throw .card(
                    "Cannot charge a customer that has no active card", code: "missing",
                    param: "card")
            }
            draft = .createCharge(terms, .stored(method), screening)
        case .updateCharge(let id, let update) where update.judgement.approvesReview:
            _ = try await review(id)
        case .updateCharge(let id, _), .captureCharge(let id, _, _):
            guard let payment = try await payment(id.payment),
                let charge = payment.charge(id.number)
            else { throw .noSuch("charge", id.text(prefix: "ch_"), param: "id", status: 404) }
            if case .updateCharge(_, let update) = draft, update.judgement.report != nil,
                charge.hold == nil
            {
                throw .invalid(
                    "Only a charge that was approved can be reported.", param: "fraud_details")
            }
            // The payment's other charge may be capturable.
            if case .captureCharge = draft, charge.failure != nil {
                throw .invalid(
                    "Charge \(id.text(prefix: "ch_")) could not be captured because it has failed.")
            }
        case .updatePayment(let id, var update, let method, let price)
        where price.amount != nil || price.currency != nil:
            guard let old = try await payment(id)?.terms.amount else { return }
            update.amount = try PaymentParameters.money(
                price.amount ?? old.minorUnits, price.currency ?? old.currency.code,
                in: clusterVersion)
            draft = .updatePayment(id, update, method)
        case .object(.subscription(let given)): draft = try await given.completed(by: self)
        case .object(.command(.device(.register))):
            guard service.gateway.isOn(.devices, caller.merchant) else { throw .devicesNotEnabled }
        case .object(.command(.move)) where caller.maker.app != nil:
            throw APIError(
                status: 403, kind: .invalidRequest,
                message: "An app cannot move a merchant's account. Use the merchant's own key.")
        default: break
        }
    }
}
