package import Connectors
package import Payments

/// The things that the links of a merchant and mode can do together, whether they are up or not.
package struct LinkOffer: Sendable {
    private let isLive: Bool
    private var isEmpty = true
    private var takesCardNumbers = false
    private var challenges = false
    private var hostsPage = false
    package private(set) var methods: [Instrument.Kind] = []
    /// That of the first link with debits.
    package fileprivate(set) var creditor: Creditor?

    package init(isLive: Bool) { self.isLive = isLive }

    package mutating func add(
        _ abilities: LinkAbilities, takesCardNumbers: Bool, methods: [Instrument.Kind] = [.card]
    ) {
        isEmpty = false
        // Links that take the same methods share one array.
        if self.methods.isEmpty { self.methods = methods }
        for method in methods where !self.methods.contains(method) { self.methods.append(method) }
        guard methods.contains(.card) else { return }
        self.takesCardNumbers = self.takesCardNumbers || takesCardNumbers
        // In live mode a challenge follows a card number.
        challenges = challenges || abilities.challenges && takesCardNumbers
        hostsPage = hostsPage || abilities.hostsPage
    }

    /// Whether the payment page has to send its customers to a processor's page.
    package var needsProcessorPage: Bool { hostsPage && !takesCardNumbers }

    /// Whether no link can be sent a card. In test mode the processors' tokens stand for numbers.
    package var refusesCards: Bool { isLive && !isEmpty && !takesCardNumbers }

    /// The confirmation of a payment, as these links can serve it.
    ///
    /// - Parameters:
    ///   - method: a new one for the payment.
    ///   - instrument: the one that is charged.
    ///   - authenticates: whether a test has ordered a challenge.
    ///   - pagesSaveCards: whether the cluster's version has cards by reference.
    package func confirmation(
        _ method: PaymentMethodSnapshot?, charging instrument: Instrument?,
        _ presence: ConfirmationContext, _ details: TermsDetails, authenticates: Bool = false,
        pagesSaveCards: Bool = true
    ) -> Result<PaymentCommand, UnservedConfirmation> {
        if let instrument, instrument.regional != nil {
            guard methods.contains(instrument.kind) else { return .failure(.noLinkForMethod) }
            return .success(.confirm(method: method, presence, authenticates: false))
        }
        let isRequested =
            (presence.challengeRequest ?? details.challengeRequest) != nil
            && presence.authentication == nil
        guard !isRequested || presence.canAuthenticate else { return .failure(.cardholderAbsent) }
        switch instrument {
        case nil, .regional: break
        case .processorPage:
            guard hostsPage else { return .failure(.noLinkWithPage) }
            guard details.futureUsage == nil || pagesSaveCards else {
                return .failure(.pageSavesNoCard)
            }
        case .card(let card) where card.custody != .vault:
            // Routing finds the one link that has it, and that link's processor challenges.
            guard card.custody != .unsaved else { return .failure(.cardOutOfReach) }
        case .card:
            guard !refusesCards else { return .failure(.noLinkForCardNumbers) }
            guard isLive, !challenges else { break }
            guard !isRequested else { return .failure(.noLinkWithChallenge) }
            // Radar's rules then ask for no challenge.
            return .success(
                .confirm(method: method, presence.withoutChallenge, authenticates: false))
        }
        return .success(
            .confirm(method: method, presence, authenticates: authenticates || isRequested))
    }
}

extension LinkParts {
    func offer(to merchant: MerchantID, isLive: Bool) -> LinkOffer {
        var offer = LinkOffer(isLive: isLive)
        for link in links where link.options.isLive == isLive {
            // Such a link serves only the merchants that have an account at its processor.
            // Just after a start that is unknown, and the payment itself waits for the credentials.
            if link.options.payee == .merchant, credentials.version > 0 || credentials.hasCaughtUp,
                credentials.credential(of: link.options.name, merchant: merchant) == nil
            {
                continue
            }
            if !offer.methods.contains(.sepaDebit) { offer.creditor = link.options.creditor }
            offer.add(
                link.abilities, takesCardNumbers: link.options.takesCardNumbers,
                methods: link.options.methods)
        }
        return offer
    }
}
