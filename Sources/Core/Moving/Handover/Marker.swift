public import Payments
import Primitives
public import Records
public import WebWire

/// The entry in an object's metadata at Stripe that tells the gateway's cancellations and balance
/// transactions from all others. Its value is the merchant, as two may copy one account.
public struct Marker: Sendable {
    public static let key = "sunny_move"
    static let parameter = "metadata[\(key)]"
    let value: String

    public init(_ owner: MerchantMode) { value = owner.merchant.description }

    /// A value that means nothing on another subscription.
    func value(for foreign: String) -> String { "\(value):\(foreign)" }

    /// False for a cut-over of release 0.4.0.
    func isBound(to subscription: JSONValue) -> Bool {
        subscription["metadata"][Self.key].text == value(for: subscription["id"].text ?? "")
    }

    public func isOn(_ object: JSONValue) -> Bool { isIn(object["metadata"], of: object) }

    func isIn(_ metadata: JSONValue, of object: JSONValue) -> Bool {
        let text = metadata[Self.key].text
        return text == value || text == value(for: object["id"].text ?? "")
    }

    /// Begins the idempotency key of each write of a move.
    public static let requestPrefix = "sunny_move_"
    public static let namePrefix = "marked_"

    /// Names a subscription's planned end, or a balance transaction, by members that no user can
    /// edit. The gateway stores the names of its own. Another cancellation has another time, but
    /// Stripe does not promise that other updates keep it.
    public static func name(of object: JSONValue) -> String? {
        guard let id = object["id"].text else { return nil }
        guard object["object"] == "subscription" else { return namePrefix + id }
        guard object["cancel_at_period_end"] == true, !isHeld(object) else { return nil }
        return object["canceled_at"].integer.map { name(ofEnd: id, at: $0) }
    }

    public static func name(ofEnd subscription: String, at time: Int64) -> String {
        "\(namePrefix)\(subscription)_\(time)"
    }

    /// The subscription with the note that nothing but its marker speaks for its end. Its copy goes
    /// on, and is not billed.
    public static func holding(_ object: JSONValue) -> JSONValue {
        .object(object.members + [.init(heldMember, true)])
    }

    static func isHeld(_ object: JSONValue) -> Bool { object[heldMember] == true }
    private static let heldMember = "sunny_held"

    /// The object as if no user had removed or changed its marker.
    public func restored(in object: JSONValue) -> JSONValue {
        isOn(object) ? object : replacing(in: object, by: [.init(Self.key, .string(value))])
    }

    public func removed(from object: JSONValue) -> JSONValue {
        isOn(object) ? replacing(in: object, by: []) : object
    }

    private func replacing(in object: JSONValue, by entries: [JSONValue.Member]) -> JSONValue {
        let metadata = object["metadata"].members.filter { $0.name != Self.key } + entries
        let others = object.members.filter { $0.name != "metadata" }
        return .object(others + [.init("metadata", .object(metadata))])
    }

    /// Whether the subscription ends, or has ended, only because it was marked.
    public func ends(_ subscription: JSONValue) -> Bool {
        guard isOn(subscription), subscription["cancel_at_period_end"] == true else { return false }
        guard let ended = subscription["ended_at"].integer else { return true }
        return subscription.periodSeconds("end").map { ended >= $0 } ?? false
    }

    /// The subscription as if it had never been marked.
    public func hidden(in subscription: JSONValue) -> JSONValue {
        guard isOn(subscription) else { return subscription }
        let metadata = subscription["metadata"].members.filter { $0.name != Self.key }
        var changes: [String: JSONValue] = ["metadata": .object(metadata)]
        if ends(subscription) {
            changes["cancel_at_period_end"] = false
            for name in ["cancel_at", "canceled_at", "ended_at", "cancellation_details"] {
                changes[name] = JSONValue.null
            }
            if subscription["status"] == "canceled" {
                let trialEnd = subscription["trial_end"].integer ?? 0
                let isInTrial = trialEnd >= subscription.periodSeconds("end") ?? .max
                changes["status"] = isInTrial ? "trialing" : "active"
            }
        }
        return .object(subscription.members.map { .init($0.name, changes[$0.name] ?? $0.value) })
    }

    static func description(isBack: Bool) -> String {
        isBack ? "Moved back from Sunny" : "Moved to Sunny"
    }

    /// Whether the gateway has made a balance transaction that nothing else explains. It writes
    /// marker and description together, so one alone shows an edit, and gives nil.
    public func hasMade(_ transaction: JSONValue) -> Bool? {
        guard transaction["type"] == "adjustment" else { return false }
        let isDescribed = [true, false].map(Self.description)
            .contains(transaction["description"].text ?? "")
        guard !isOn(transaction) else { return isDescribed ? true : nil }
        return isDescribed && !isOfOtherMerchant(transaction) ? nil : false
    }

    func isOfOtherMerchant(_ transaction: JSONValue) -> Bool {
        !isOn(transaction) && MerchantID(transaction["metadata"][Self.key].text ?? "") != nil
    }

    /// Whether a cut-over that a restore has lost can have made this balance transaction, by the
    /// members that no user can edit.
    public static func mayHaveMade(_ transaction: JSONValue, in forgotten: Period?) -> Bool {
        guard let forgotten, let time = transaction["created"].integer else { return false }
        return transaction["type"] == "adjustment" && transaction["ending_balance"].integer == 0
            && forgotten.covers(time)
    }
}

extension Period {
    /// Whether one of Stripe's times lies in it, its ends included.
    public func covers(_ seconds: Int64) -> Bool {
        start.seconds <= seconds && seconds <= end.seconds
    }
}

extension JSONValue {
    /// The `start` or `end` of a subscription's period. Events of old versions have it outside the
    /// items.
    func periodSeconds(_ side: String) -> Int64? {
        let name = "current_period_\(side)"
        return self["items"]["data"].elements.first?[name].integer ?? self[name].integer
    }
}
