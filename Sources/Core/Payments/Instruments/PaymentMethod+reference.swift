import Primitives

// The changes of a card by reference.

extension PaymentMethod {
    /// The next version with the processor's present facts; nil where it is the same card with the
    /// same expiry. An added number goes when the processor has another one.
    ///
    /// - Parameter told: with a fingerprint of this merchant's.
    public func updated(to told: ProcessorCard) -> PaymentMethod? {
        guard let card = instrument.card, let reference = keptReference else { return nil }
        let hasFingerprints = !told.fingerprint.isEmpty && !card.fingerprint.isEmpty
        let brand = told.brand == .unknown ? card.brand : told.brand
        if brand == card.brand, told.lastFour == card.lastFour,
            !hasFingerprints || told.fingerprint == card.fingerprint
        {
            guard told.expiry != card.expiry else { return nil }
            var update = PaymentMethodUpdate()
            (update.expiryMonth, update.expiryYear) = (told.expiry.month, told.expiry.year)
            return applying(update)
        }
        let facts = CardFacts(
            brand: brand, lastFour: told.lastFour, expiry: told.expiry, funding: told.funding,
            fingerprint: told.fingerprint, hasVerificationCode: false,
            issuance: CardIssuance(country: told.country), custody: .processor(reference),
            wallet: told.wallet ?? card.wallet)
        return changing(to: facts, sealedCard: [])
    }

    /// The next version without its reference; nil without one. Only an added number still pays.
    public var withoutReference: PaymentMethod? {
        guard var card = instrument.card, keptReference != nil else { return nil }
        card.custody = card.custody.hasNumber ? .vault : .unsaved
        return changing(to: card, sealedCard: sealedCard)
    }

    /// The next version, which also pays at other links. The fingerprint stays, as shops and fraud
    /// rules know the card by it.
    ///
    /// - Parameter number: the facts that the vault has found for the number.
    public func adding(_ number: CardFacts, sealedCard: [UInt8]) throws(Refusal) -> PaymentMethod {
        guard owner != .detached else { throw .object(.methodWasDetached(id)) }
        guard let card = instrument.card, case .processor(let reference) = card.custody else {
            throw .object(.storedCard(.takesNoNumber))
        }
        guard number.brand == card.brand, number.lastFour == card.lastFour else {
            throw .object(.storedCard(.otherNumber))
        }
        let facts = CardFacts(
            brand: card.brand, lastFour: card.lastFour, expiry: card.expiry,
            funding: card.funding == .unknown ? number.funding : card.funding,
            fingerprint: card.fingerprint, hasVerificationCode: false,
            issuance: number.issuance.country == nil ? card.issuance : number.issuance,
            historyKey: number.historyKey, custody: .both(reference), wallet: card.wallet)
        return changing(to: facts, sealedCard: sealedCard)
    }

    /// A merchant's expiry would not reach the processor, which charges by its own.
    func requireProcessorsExpiry(in update: PaymentMethodUpdate) throws(Refusal) {
        guard reference != nil, instrument.applying(update) != instrument else { return }
        throw .object(.storedCard(.expiryIsProcessors))
    }
}

extension PaymentMethod {
    public var reference: CardReference? { instrument.card?.custody.reference }

    /// Nil once the method is detached.
    public var keptReference: CardReference? { owner == .detached ? nil : reference }
}
