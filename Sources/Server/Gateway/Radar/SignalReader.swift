package import Environment
package import Payments
package import Risk

/// Gathers the signals of a term's confirmations.
package struct SignalReader: Sendable {
    private var traces = RecentTraces()

    package init() {}

    package mutating func read(
        _ seen: Observation, _ method: PaymentMethodSnapshot, _ terms: PaymentTerms,
        _ payer: Payer, atlas: (any AddressAtlas)?
    ) -> Signals {
        func place(_ code: String?) -> Place? { code.flatMap { Place(code: $0.utf8) } }
        var signals = Signals()
        signals.card = place(method.instrument.card?.issuance.country?.code)
        signals.billing = place(method.billing.country)
        signals.shipping = place(terms.details.shipping?.country)
        if let atlas, let address = payer.address.flatMap({ PayerAddress($0) }) {
            signals.address = place(atlas.country(of: address.bytes))
        }
        guard let entry = payer.entry else { return signals }
        (signals.pastedCount, signals.filledCount) = (entry.pastedCount, entry.filledCount)
        if entry.trace != 0, let card = seen.card, let merchant = seen.merchant {
            signals.repeatCount = traces.count(entry.trace, card: card, merchant: merchant)
        }
        return signals
    }
}
