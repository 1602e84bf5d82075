public import Payments
public import Primitives
public import Records
public import WebWire

/// The side that has made a change at Stripe.
public enum Author: Sendable {
    case gateway, user
}

/// An event that Stripe has sent to the gateway's endpoint, and its fate. It has the form of the
/// shop's API version, so only members are read that all versions have.
public struct RelayedEvent: Sendable {
    public enum CauseOfEnd: Equatable, Sendable {
        case request(Author)
        /// The end was planned already, and had this `canceled_at`.
        case earlier(Int64)
    }

    public let type: String
    private let object: JSONValue
    private let previous: JSONValue
    private let marker: Marker
    /// Whether it names a request that was not the move's. Versions before 2017-05-25 show no key.
    private let isByUser: Bool
    /// Whether its request has a move's idempotency key; nil where it does not show that.
    private let hasOwnKey: Bool?

    /// The events that keep the mirrors fresh, and show the fate of the promises.
    public static let neededTypes =
        ["created", "updated", "deleted"].flatMap {
            ["customer.\($0)", "customer.subscription.\($0)", "customer.discount.\($0)"]
        } + ["payment_method.attached", "payment_method.detached"]

    /// Nil for an event of another mode, or of a connected account.
    public init?(_ event: JSONValue, of owner: MerchantMode) {
        guard let type = event["type"].text, event["livemode"].flag == owner.isLive,
            event["account"] == .null
        else { return nil }
        (self.type, marker) = (type, Marker(owner))
        (object, previous) = (event["data"]["object"], event["data"]["previous_attributes"])
        let request = event["request"]
        // Taking the gateway's mark for a user's would cancel here, so that needs another's key.
        let wasEnding = previous["cancel_at_period_end"]
        let isKeylessEdit =
            request["id"].text != nil && wasEnding != false
            || request.text != nil && wasEnding == .null
        let key = request["idempotency_key"].text
        isByUser = key.map { !$0.hasPrefix(Marker.requestPrefix) } ?? isKeylessEdit
        hasOwnKey = key?.hasPrefix(Marker.requestPrefix) ?? (request["id"] == .null ? nil : false)
    }

    /// The customer whose own record, card, subscription or entitlements it is about.
    public var customer: String? {
        guard ["customer.", "payment_method.", "entitlements."].contains(where: type.hasPrefix)
        else { return nil }
        guard object["object"] != "customer" else { return object["id"].text }
        return object["customer"].text ?? previous["customer"].text
    }

    public var subscription: String? {
        object["object"] == "subscription" ? object["id"].text : nil
    }

    /// The `Marker.name` of its subscription's planned end.
    public var ending: String? { subscription == nil ? nil : Marker.name(of: object) }

    /// Whether the gateway has made an object for its own payment, whose events it sends itself.
    public static func isOwn(_ object: JSONValue) -> Bool {
        ["sunny_reference", "sunny_merchant"].contains { object["metadata"][$0] != .null }
    }

    public var isOwn: Bool { Self.isOwn(object) }

    /// The method that an intent has saved, if the gateway has made the intent for this merchant.
    public static func card(savedBy intent: JSONValue, for merchant: MerchantID) -> String? {
        let saves = intent["object"] == "setup_intent" || intent["setup_future_usage"] != .null
        return saves && intent["metadata"]["sunny_merchant"].text == "\(merchant)"
            ? intent["payment_method"].sourceID : nil
    }

    public var method: JSONValue? { object["object"] == "payment_method" ? object : nil }

    /// The payment intent that tells whether a refund, a dispute or a warning is the gateway's own.
    public var intent: String? {
        ["invoice", "charge", "checkout.session"].contains(object["object"].text)
            ? nil : object["payment_intent"].text
    }

    /// Whether it shows only that the gateway has set or removed the marker.
    public var isEcho: Bool {
        !isByUser && previous["metadata"].members.contains { $0.name == Marker.key }
    }

    /// Whether it shows that the gateway has set the marker.
    public var isMark: Bool {
        isEcho && marker.ends(object) && !marker.isIn(previous["metadata"], of: object)
    }

    /// The time of a cancellation that the payer or the merchant has asked for, and that the marker
    /// hides. The gateway sets marker and cancellation together, so one alone is theirs.
    public var hiddenCancellation: Timestamp? { marker.ends(object) ? cancellation : nil }

    /// The same with or without the marker.
    public var cancellation: Timestamp? {
        guard type == "customer.subscription.updated", marker.ends(marker.restored(in: object))
        else { return nil }
        if isMark, let planned = Timestamp(source: previous["cancel_at"].integer) { return planned }
        let isNewlyEnding = previous["cancel_at_period_end"] == false
        return isMark == isNewlyEnding && !hasNewReason
            ? nil : Timestamp(source: object.periodSeconds("end"))
    }

    /// On a portal page that was opened before the mark, only the payer's reason is new.
    private var hasNewReason: Bool {
        previous["cancellation_details"] != .null
            && object["cancellation_details"]["feedback"] != .null
    }

    /// The cause of the planned end; nil if this event has not changed that end.
    public var causeOfEnd: CauseOfEnd? {
        // The way back hands over a cancellation that was made here.
        if hasOwnKey == true, !marker.isOn(object) { return .request(.user) }
        guard previous["cancel_at_period_end"] == false else {
            if hasNewReason { return .request(.user) }
            return previous["canceled_at"].integer.map { .earlier($0) }
        }
        let wasPlanned = previous["cancel_at"].integer ?? .max <= object.periodSeconds("end") ?? 0
        return .request(hasOwnKey ?? isMark && !wasPlanned ? .gateway : .user)
    }

    /// Nil unless it shows this change of a balance, and its request.
    public func author(ofAdjustment one: JSONValue) -> Author? {
        // Versions before 2019-10-17 have another name for it.
        let name = previous["balance"] == .null ? "account_balance" : "balance"
        guard let hasOwnKey, object["id"] == one["customer"], let old = previous[name].integer,
            let new = one["ending_balance"].integer, object[name].integer == new,
            one["amount"].integer == new &- old
        else { return nil }
        return hasOwnKey && !marker.isOfOtherMerchant(one) ? .gateway : .user
    }

    /// Whether the shop gets it.
    ///
    /// - Parameter custody: of its subscription, after the event's effect; nil for an unknown one.
    public func passes(customerHasMoved: Bool, custody: Subscription.Custody?) -> Bool {
        guard subscription != nil else { return customer == nil || !customerHasMoved }
        guard !isEcho, !marker.ends(object) else { return false }
        // Without a marker, it tells of a time in which Stripe billed the subscription.
        return !marker.isOn(object) || custody ?? .source == .source
    }
}
