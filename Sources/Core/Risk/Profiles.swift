public import Primitives

/// The profiles of one attempt's subjects at one moment. Features are read from them; then they
/// count the attempt, and are stored again.
public struct Profiles: Hashable, Sendable {
    public let observation: Observation
    public let now: Timestamp
    /// Nil where the observation lacks the subject.
    public private(set) var card: Profile?
    public private(set) var customer: Profile?
    public private(set) var address: Profile?
    public private(set) var device: Profile?
    public private(set) var merchant: Profile?

    /// - Parameter stored: the profile of a subject's digest; nil for one that is new.
    public init(
        of observation: Observation, at now: Timestamp, stored: (Subject, UInt64) -> Profile?
    ) {
        self.observation = observation
        self.now = now
        func read(_ subject: Subject) -> Profile? {
            guard let digest = observation[subject] else { return nil }
            var profile = stored(subject, digest) ?? Profile()
            profile.advance(to: now)
            return profile
        }
        card = read(.card)
        customer = read(.customer)
        address = read(.address)
        device = read(.device)
        merchant = read(.merchant)
    }

    /// Hands over each profile, to be stored.
    public func forEach(_ store: (Subject, UInt64, Profile) -> Void) {
        func give(_ subject: Subject, _ profile: Profile?) {
            if let profile, let digest = observation[subject] { store(subject, digest, profile) }
        }
        give(.card, card)
        give(.customer, customer)
        give(.address, address)
        give(.device, device)
        give(.merchant, merchant)
    }

    /// The run that the attempt would continue. A card that was approved before tests nothing.
    public var cardTesting: CardTesting? {
        guard let card, card.approvedCount == 0 else { return CardTesting(card, .card) }
        return CardTesting(device, .device) ?? CardTesting(customer, .customer)
            ?? CardTesting(address, .address) ?? CardTesting(card, .card)
    }

    /// Counts the attempt, after its features were read.
    ///
    /// - Parameter chargeMinimum: the smallest charge of its currency, in minor units.
    public mutating func observe(isBlocked: Bool = false, chargeMinimum: Int64 = 0) {
        let seen = observation
        let isProbe = isProbe(upTo: CardTesting.probeAmountMax(chargeMinimum: chargeMinimum))
        change { $0.observe(seen, as: $1, isProbe: isProbe, isBlocked: isBlocked) }
    }

    /// Counts the issuer's decline; an approval changes nothing. Failures of links and acquirers
    /// say nothing about a card, and do not belong here.
    public mutating func decline() {
        let seen = observation
        change { $0.decline(seen, as: $1) }
    }

    /// Counts a report that the attempt was fraud: once for a payment.
    public mutating func reportFraud(paidAt: Timestamp) {
        let secondsAgo = now.seconds - paidAt.seconds
        let distance = card?.spending.distance(of: observation.amount, in: observation.currency)
        let isUsual = distance ?? 0 < 250
        change { profile, _ in profile.reportFraud(isUsual: isUsual, secondsAgo: secondsAgo) }
    }

    /// A tiny amount, unless the merchant is known to sell for such amounts.
    private func isProbe(upTo amountMax: Int64) -> Bool {
        guard observation.amount <= amountMax else { return false }
        guard let spending = merchant?.spending, spending.samples >= 100,
            let usual = spending.usualAmount(in: observation.currency)
        else { return true }
        return usual > 2 * amountMax
    }

    private mutating func change(_ body: (inout Profile, Subject) -> Void) {
        if card != nil { body(&card!, .card) }
        if customer != nil { body(&customer!, .customer) }
        if address != nil { body(&address!, .address) }
        if device != nil { body(&device!, .device) }
        if merchant != nil { body(&merchant!, .merchant) }
    }
}
