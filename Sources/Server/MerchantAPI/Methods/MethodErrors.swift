import Payments
import Primitives

extension APIError {
    init(_ refusal: MethodRefusal) {
        let (name, rules) = (refusal.kind.name, refusal.kind.rules)
        let currency = refusal.amount?.currency.code ?? ""
        func error(_ text: String, code: String? = nil, _ param: String) -> APIError {
            .invalid("The payment method type \(name) \(text)", code: code, param: param)
        }
        switch refusal.reason {
        case .notListed:
            self = error(
                "is not among the payment_method_types of this intent. Name it there, or switch it "
                    + "on and use automatic_payment_methods.",
                code: "payment_intent_incompatible_payment_method", "payment_method")
        case .currency:
            let known = (rules?.currencies ?? []).map(\.code).joined(separator: ", ")
            self = error("does not support the currency \(currency), only \(known).", "currency")
        case .amount:
            guard let amount = refusal.amount, let range = rules?.amounts(in: amount.currency)
            else {
                self = error("does not support this amount.", "amount")
                return
            }
            let bounds = [range.lowerBound, range.upperBound].map {
                Money(minorUnits: $0, currency: amount.currency).formattedWithCode
            }
            self = error(
                "takes amounts from \(bounds[0]) to \(bounds[1]).",
                code: amount.minorUnits < range.lowerBound
                    ? "amount_too_small" : "amount_too_large",
                "amount")
        case .walletCurrency:
            self = error(
                "pays in the currency of the phone's country, which is not \(currency).",
                code: "payment_method_currency_mismatch", "payment_method")
        case .manualCapture:
            self = error("cannot hold money: capture_method cannot be manual.", "capture_method")
        case .notReusable:
            self = error(
                "cannot be saved: it cannot be attached to a customer, or used with a SetupIntent "
                    + "or setup_future_usage.", "payment_method")
        case .payerAbsent:
            self = error(
                "needs an action of the payer: it cannot be used with off_session or "
                    + "error_on_requires_action.", "payment_method")
        case .returnURLMissing:
            self = error("redirects the payer, so you must provide a `return_url`.", "return_url")
        case .expiryPassed:
            self = error(
                "has an expires_at that is over. Pass a new one.",
                "payment_method_options[pix][expires_at]")
        case .mandateMissing:
            self = error(
                "needs a mandate: pass mandate_data with the payer's acceptance when you confirm.",
                code: "parameter_missing", "mandate_data")
        case .accountNumberMissing:
            self = error(
                "needs the IBAN, and this PaymentMethod was copied from Stripe without it. Ask the "
                    + "gateway's operator to import Stripe's SEPA file.",
                code: "payment_intent_mandate_invalid", "payment_method")
        case .mandateInactive:
            self = error(
                "needs an active mandate, and that of this PaymentMethod has ended or was for one "
                    + "payment. Have the payer accept another, with a new PaymentMethod.",
                code: "payment_intent_mandate_invalid", "payment_method")
        case .refundTooLate:
            self = error(
                "can be refunded for \(rules?.refundDays ?? 0) days, and this payment is older. "
                    + "Pay the money back in another way.", code: "charge_not_refundable", "charge")
        }
    }
}
