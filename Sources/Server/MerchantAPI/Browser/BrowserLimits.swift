import Environment
import Payments
import Primitives
import Records
import Requests

/// Bounds the rows that strangers write with publishable keys, at this node and within an hour.
struct BrowserLimits: Sendable {
    private struct Place: Hashable {
        let owner: MerchantMode
        let address: String
    }

    private var cardsOfAddresses = PeriodCounter<Place>(period: .seconds(3600))
    private var cardsOfMerchants = PeriodCounter<MerchantMode>(period: .seconds(3600))
    private var commands = PeriodCounter<IdentifierStem>(period: .seconds(3600))

    /// The customers behind one carrier's address. A higher limit of declines raises it.
    private static let addressCardCountMax = 300
    /// Several retries for each card that an intent takes.
    private static let commandCountMax = 100

    /// Counts a payment method or a token.
    mutating func takeCard(
        of caller: Caller, from address: String?, at now: MonotonicInstant
    ) throws(APIError) {
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        let place = address.map { Place(owner: owner, address: IPAddress.subscriber(of: $0)) }
        let maximum = max(Self.addressCardCountMax, caller.limits.addressDeclines ?? 0)
        if let place, cardsOfAddresses.count(of: place, at: now) >= maximum {
            throw .tooMany("\(maximum) cards came from your address within an hour. Try later.")
        }
        // The key's number for a second, which operators raise for a large shop. By default a
        // robot with many addresses adds some megabytes an hour.
        guard cardsOfMerchants.count(of: owner, at: now) < caller.limits.keyRequestMax else {
            throw .tooMany(
                "\(caller.limits.keyRequestMax) cards were stored with this account's publishable "
                    + "keys within an hour. Try later, or ask for a higher limit.")
        }
        if let place { cardsOfAddresses.add(place, at: now) }
        cardsOfMerchants.add(owner, at: now)
    }

    /// Counts a command about an intent: also a refusal is stored.
    mutating func takeCommand(on intent: IdentifierStem, at now: MonotonicInstant) throws(APIError)
    {
        guard commands.count(of: intent, at: now) < Self.commandCountMax else {
            throw .tooMany(
                "\(Self.commandCountMax) requests tried to change this intent within an hour. Try "
                    + "later.")
        }
        commands.add(intent, at: now)
    }
}

extension MerchantService {
    func countCard(of caller: Caller, from address: String?) throws(APIError) {
        try browserLimits.takeCard(of: caller, from: address, at: loop.now)
    }

    func countCommand(on intent: IdentifierStem) throws(APIError) {
        try browserLimits.takeCommand(on: intent, at: loop.now)
    }
}

extension APIRequest {
    /// In live mode a private address is that of a proxy, which all customers share.
    package func payerAddress(isLive: Bool) -> String? {
        remoteAddress.flatMap { text in
            PayerAddress(text).flatMap { $0.isPublic || !isLive ? text : nil }
        }
    }
}

extension TrafficLimits {
    /// The limits for a customer's browser, which has fewer declines than a shop's server.
    func ofPayer(_ request: APIRequest, isLive: Bool) -> TrafficLimits {
        guard isLive, addressDeclines == nil, request.payerAddress(isLive: true) != nil else {
            return self
        }
        var limits = self
        limits.addressDeclines = Self.usualPayerDeclines
        return limits
    }
}
