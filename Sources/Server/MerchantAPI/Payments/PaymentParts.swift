import Payments
import Primitives
import Requests

// The charges, refunds and disputes of a payment, as the API names them.

extension Payment {
    /// The attempt with that number, if it shows as a charge.
    func charge(_ number: Int) -> Attempt? {
        guard attempts.indices.contains(number), attempts[number].isCharge else { return nil }
        return attempts[number]
    }

    /// The charge whose money refunds pay back.
    var capturedCharge: Attempt? {
        attempts.last { $0.captured > 0 }
    }
}

extension Attempt {
    /// The charge's amount, in minor units: the hold's, or the requested one.
    var shownAmount: Int64 { hold?.authorized ?? amount }
}

extension PaymentPart {
    var charge: Attempt { payment.attempts[number] }
}

/// The payment or charge whose parts a list shows.
struct ChargeFilter {
    let payment: PaymentID
    let charge: PartID?
    /// The error when nothing has this id.
    let missing: APIError
}

extension ChargeFilter {
    init(charge text: String) throws(APIError) {
        let missing = APIError.noSuch("charge", text, param: "charge", status: 404)
        guard let part = PartID(prefix: "ch_", text) else { throw missing }
        self.init(payment: part.payment, charge: part, missing: missing)
    }
}

extension Parameters {
    mutating func chargeFilter() throws(APIError) -> ChargeFilter {
        let charge = try text("charge")
        let payment = try text("payment_intent")
        switch (charge, payment) {
        case (nil, nil), (.some, .some):
            throw .invalid(
                "You may only specify one of these parameters: charge, payment_intent.",
                param: "payment_intent")
        case (let text?, nil): return try ChargeFilter(charge: text)
        case (nil, let text?):
            let missing = APIError.noSuch(
                "payment_intent", text, param: "payment_intent", status: 404)
            guard let id = PaymentID(text) else { throw missing }
            return ChargeFilter(payment: id, charge: nil, missing: missing)
        }
    }
}
