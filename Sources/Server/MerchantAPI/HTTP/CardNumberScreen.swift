import Payments
import Primitives

extension Parameters {
    /// Rejects card numbers in any value but the number of a card, and the card of this very
    /// request anywhere else.
    ///
    /// - Parameter key: the request's idempotency key.
    func refuseCardNumbers(key: String?) throws(APIError) {
        let cards = entries.compactMap { entry in
            CardDraft.numberNames.contains(entry.name)
                ? entry.secret.flatMap { secret in try? secret.read { try CardNumber($0) } } : nil
        }
        for entry in entries where entry.secret == nil {
            let name = APIError.shown(entry.name)
            guard !cards.contains(where: { $0.isWritten(in: entry.name) }) else {
                throw .cardNumber(in: "The name of a parameter", param: nil)
            }
            guard !CardNumber.appears(in: entry.value, named: entry.path.last ?? ""),
                !cards.contains(where: { $0.isWritten(in: entry.value) })
            else { throw .cardNumber(in: "The parameter \(name)", param: name) }
        }
        if let key, cards.contains(where: { $0.isWritten(in: key) }) {
            throw .cardNumber(in: "The Idempotency-Key header", param: nil)
        }
    }
}
