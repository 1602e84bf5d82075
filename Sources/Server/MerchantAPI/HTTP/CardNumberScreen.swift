import Payments
import Primitives

extension APIError {
    static let cardNumbersOffCode = "card_numbers_not_accepted"

    /// The refusal of a cluster with `cluster.card_numbers: false`.
    static func cardNumbersOff(param: String?) -> APIError {
        invalid(
            "This gateway never takes card numbers. Let the customer enter the card on the "
                + "processor's page: use Checkout, a payment link or the Payment Element, or "
                + "confirm with payment_method_data[type]=processor_page and a return_url. In test "
                + "mode, tokens such as pm_card_visa work too.",
            code: cardNumbersOffCode, param: param)
    }
}

extension Parameters {
    /// Rejects the number and the code of a card on any route, before either is read.
    func refuseCardFields() throws(APIError) {
        for entry in entries {
            guard let group = entry.path.dropLast().last, ["card", "source"].contains(group),
                ["number", "cvc"].contains(entry.path.last)
            else { continue }
            // The rest of the name is the caller's text, and may hold a number.
            let isKnown = CardDraft.secretNames.contains(entry.name)
            throw .cardNumbersOff(param: isKnown ? entry.name : group)
        }
    }

    /// Rejects card numbers in any value but the number of a card, and the card of this very
    /// request anywhere else.
    ///
    /// - Parameter key: the request's idempotency key.
    func refuseCardNumbers(key: String?) throws(APIError) {
        var cards: [CardNumber] = []
        for entry in entries where entry.secret != nil && CardDraft.numberNames.contains(entry.name)
        {
            if let card = entry.secret?.read({ try? CardNumber($0) }) { cards.append(card) }
        }
        for entry in entries where entry.secret == nil {
            guard !cards.contains(where: { $0.isWritten(in: entry.name) }) else {
                throw .cardNumber(in: "The name of a parameter", param: nil)
            }
            guard !CardNumber.appears(in: entry.value, named: entry.path.last ?? ""),
                !cards.contains(where: { $0.isWritten(in: entry.value) })
            else {
                let name = APIError.shown(entry.name)
                throw .cardNumber(in: "The parameter \(name)", param: name)
            }
        }
        if let key, cards.contains(where: { $0.isWritten(in: key) }) {
            throw .cardNumber(in: "The Idempotency-Key header", param: nil)
        }
    }
}
