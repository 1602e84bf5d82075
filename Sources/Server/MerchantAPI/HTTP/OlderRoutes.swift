import Payments
import Primitives
import Requests

/// Addresses that Stripe still serves beside its current ones, and that shop programs still call.
enum OlderRoutes {
    static let all: [APIRoute] = [
        .older("GET", "/v1/balance/history", of: "/v1/balance_transactions"),
        .older("GET", "/v1/balance/history/:id", of: "/v1/balance_transactions/:id"),
        .older("POST", "/v1/charges/:id/refund", of: "/v1/charges/:id/refunds")
            .answering(.charge, by: refundShowingCharge),
        .older("GET", "/v1/charges/:id/refunds/:part", of: "/v1/refunds/:id")
            .findingID(by: refund),
        .older("POST", "/v1/charges/:id/refunds/:part", of: "/v1/refunds/:id")
            .findingID(by: refund),
        .older("GET", "/v1/charges/:id/dispute", of: "/v1/disputes/:id")
            .findingID(by: dispute),
        .older("POST", "/v1/charges/:id/dispute", of: "/v1/disputes/:id")
            .findingID(by: dispute),
        .older("POST", "/v1/charges/:id/dispute/close", of: "/v1/disputes/:id/close")
            .findingID(by: dispute),
        .older("GET", "/v1/customers/:id/cards", of: "/v1/customers/:id/sources"),
        .older("GET", "/v1/customers/:id/bank_accounts", of: "/v1/customers/:id/sources")
            .answering(by: SourceRoutes.list(showsCards: false)),
        .older("POST", "/v1/customers/:id/subscriptions", of: "/v1/subscriptions"),
        .older("GET", "/v1/customers/:id/subscriptions/:part", of: "/v1/subscriptions/:id")
            .findingID(by: SubscriptionRoutes.findOfCustomer),
        .older("POST", "/v1/customers/:id/subscriptions/:part", of: "/v1/subscriptions/:id")
            .findingID(by: SubscriptionRoutes.findOfCustomer),
        .older("DELETE", "/v1/customers/:id/subscriptions/:part", of: "/v1/subscriptions/:id")
            .findingID(by: SubscriptionRoutes.findOfCustomer),
        .older("POST", "/v1/account", of: "/v1/accounts/:id")
            .findingID(by: ownAccount),
        .older("GET", "/v1/account/external_accounts", of: "/v1/accounts/:id/external_accounts")
            .findingID(by: ownAccount),
        .older(
            "GET", "/v1/accounts/:id/bank_accounts/:part",
            of: "/v1/accounts/:id/external_accounts/:part"),
    ]

    private static func refundShowingCharge(
        _ charge: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let draft = try RefundParameters.create(charge, &parameters, in: context)
        guard case .createRefund(var refund) = draft else { return draft }
        refund.showsCharge = true
        return .createRefund(refund)
    }

    private static func refund(_ call: APICall) async throws(APIError) -> String {
        guard let payment = try await paymentIfCaptured(call),
            PartID(prefix: "re_", call.part)?.payment == payment.id
        else { throw .noSuch("refund", call.part, param: "id", status: 404) }
        return call.part
    }

    /// The latest one, which the charge shows too.
    private static func dispute(_ call: APICall) async throws(APIError) -> String {
        guard let payment = try await paymentIfCaptured(call), let dispute = payment.disputes.last
        else { throw .noSuch("dispute of the charge", call.id, param: "charge", status: 404) }
        return payment.disputeID(dispute)
    }

    private static func ownAccount(_ call: APICall) async throws(APIError) -> String {
        call.caller.merchant.description
    }

    /// The payment of the charge in the address. Nil unless that is its captured charge, to which
    /// all of its refunds and disputes belong.
    private static func paymentIfCaptured(_ call: APICall) async throws(APIError) -> Payment? {
        guard let charge = PartID(prefix: "ch_", call.id),
            let payment = try await call.reader.payment(charge.payment),
            payment.charge(charge.number) != nil
        else { throw .noSuch("charge", call.id, param: "charge", status: 404) }
        return payment.capturedCharge?.number == charge.number ? payment : nil
    }
}
