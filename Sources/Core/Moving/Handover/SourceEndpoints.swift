public import Payments
import Primitives
public import Records
public import WebWire

/// The webhook endpoints at Stripe, and the changes that put the gateway between them and the shop.
public struct SourceEndpoints: Sendable {
    private let all: [JSONValue]
    private let owner: MerchantMode
    private let stored: String?

    /// In the metadata of the gateway's endpoint, for a restored cluster that lacks them.
    private static let (oldKey, hereKey) = ("sunny_old_endpoint", "sunny_endpoint")

    /// Old endpoints may list these, which Stripe has refused for new ones since September 2023.
    private static let retiredTypes: Set = [
        "invoiceitem.updated", "order.created", "recipient.created", "recipient.deleted",
        "recipient.updated", "sku.created", "sku.deleted", "sku.updated",
    ]

    /// - Parameter stored: the id of the gateway's endpoint, if the move has one.
    public init(_ all: [JSONValue], of owner: MerchantMode, stored: String?) {
        (self.all, self.owner, self.stored) = (all, owner, stored)
    }

    /// One whose id was lost is known by its target. A user can remove the marker, or copy it.
    private func isOwn(_ endpoint: JSONValue) -> Bool {
        if let stored, endpoint["id"].text == stored { return true }
        return endpoint["url"].text?.hasSuffix(path) == true
    }

    /// The endpoints that the gateway has registered.
    public var own: [String] { all.filter(isOwn).compactMap { $0["id"].text } }

    public func has(_ id: String) -> Bool { self[id] != .null }
    public func isEnabled(_ id: String) -> Bool { self[id]["status"] == "enabled" }

    private subscript(id: String?) -> JSONValue {
        id.flatMap { id in all.first { $0["id"].text == id } } ?? .null
    }

    /// The enabled endpoints that would hear of a subscription's end at Stripe. That of a link's
    /// notices ignores subscriptions, and one for connected accounts gets none of these.
    public func listeners(besides old: String?, link: String) -> [String] {
        all.filter { one in
            let events = one["enabled_events"].elements.compactMap(\.text)
            return one["status"] == "enabled" && !isOwn(one) && one["id"].text != old
                && one["url"].text?.contains("/notices/\(link)") != true
                && events.contains {
                    ["*", "customer.subscription.", "entitlements."].contains(where: $0.hasPrefix)
                }
        }.compactMap { $0["id"].text }
    }

    /// The two endpoints of the shop. By default the one here has the old one's address.
    ///
    /// - Parameter known: those of an earlier cut-over, of which only the one here can change.
    public func names(
        for order: MoveOrder, among endpoints: [WebhookEndpoint], known: Move.Relay.Names?
    ) -> Result<Move.Relay.Names, Move.Stop> {
        let old = self[order.oldEndpoint]
        guard order.oldEndpoint == nil || old != .null && !isOwn(old) else {
            return .failure(.noOldEndpoint)
        }
        let chosen = order.endpoint ?? known?.here
        // An app's endpoint has only its scope.
        let fitting = endpoints.filter { $0.isEnabled && $0.maker?.app == nil }.filter { one in
            chosen.map { $0 == one.id } ?? (old == .null || old["url"].text == one.url)
        }
        guard let here = fitting.first, fitting.count == 1 else { return .failure(.noEndpoint) }
        if let known { return .success(.init(old: known.old, here: here.id, events: known.events)) }
        let events = old == .null ? here.events : old["enabled_events"].elements.compactMap(\.text)
        return .success(Move.Relay.Names(old: order.oldEndpoint, here: here.id, events: events))
    }

    /// The order that registers the gateway's endpoint anew, where the shop gets no events: a
    /// restore has lost the secret, or the endpoint is disabled or gone. Otherwise nil.
    public func mending(_ relay: Move.Relay, origin: String) -> MoveOrder? {
        let found = all.first(where: isOwn) ?? .null
        let isWorking = relay.own.map { isEnabled($0.id) } ?? false
        switch relay {
        case .off: guard found != .null else { return nil }
        case .on, .enabling: guard !isWorking else { return nil }
        case .registering, .disabling: break
        }
        let old = relay.names.map(\.old) ?? found["metadata"][Self.oldKey].text
        guard old.map(isEnabled) != true else { return nil }
        let address = found["url"].text.flatMap { $0.hasSuffix(path) ? $0 : nil }
        var order = MoveOrder(
            kind: .copy, isDry: false,
            origin: address.map { String($0.dropLast(path.count)) } ?? origin)
        order.oldEndpoint = old.flatMap { has($0) ? $0 : nil }
        order.endpoint =
            relay.names?.here ?? found["metadata"][Self.hereKey].text.flatMap { EndpointID($0) }
        return order
    }

    private var path: String { "/moves/\(owner.merchant)/\(owner.isLive ? "live" : "test")" }

    /// - Parameter version: of the endpoint here, for a shop without an old one.
    public func registering(_ names: Move.Relay.Names, origin: String, version: String?)
        -> SourceWrite
    {
        let needed = RelayedEvent.neededTypes.filter { !names.events.contains($0) }
        let wanted = names.events.filter { !Self.retiredTypes.contains($0) }
        let events = wanted.contains("*") ? ["*"] : wanted + needed
        let form: SourceWrite.Form = [
            ("url", origin + path),
            ("description", "Sunny passes these events on to the shop."),
            ("api_version", names.old == nil ? version : self[names.old]["api_version"].text),
            (Marker.parameter, Marker(owner).value),
            ("metadata[\(Self.oldKey)]", names.old), ("metadata[\(Self.hereKey)]", "\(names.here)"),
        ]
        return SourceWrite(
            .register, "\(names.here)", form + events.map { ("enabled_events[]", $0) })
    }

    /// Whether an error is about the event types of a new endpoint.
    public static func refusesTypes(_ answer: JSONValue) -> Bool {
        answer["error"]["param"].text?.hasPrefix("enabled_events") == true
            || answer["error"]["message"].text?.contains("event type") == true
    }

    public static func setting(_ id: String, isEnabled: Bool) -> SourceWrite {
        SourceWrite(isEnabled ? .enable : .disable, id, [("disabled", "\(!isEnabled)")])
    }

    public static func deleting(_ id: String) -> SourceWrite { SourceWrite(.delete, id) }
}

extension Move.Relay {
    public var names: Names? {
        switch self {
        case .off: nil
        case .registering(let names), .disabling(let names, _), .on(let names, _),
            .enabling(let names, _):
            names
        }
    }

    public var own: Own? {
        switch self {
        case .off, .registering: nil
        case .disabling(_, let own), .on(_, let own), .enabling(_, let own): own
        }
    }
}
