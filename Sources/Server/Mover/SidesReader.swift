import Cluster
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

/// Reads both sides of a copied customer. The caller holds it in its `Source`. Loop only.
struct SidesReader: Sendable {
    let source: Source
    let id: CustomerID
    let foreign: String
    let copy: CustomerCopy
    /// Whether the mirror stays as it is.
    let isDry: Bool

    private var replica: Replica<GatewayMachine> { source.shard.replica }
    private var calls: SourceCalls { source.calls }

    /// Brings the mirror up to date on the way.
    ///
    /// - Parameter mayMark: whether a cut-over of the customer is wanted.
    /// - Parameter written: the ids of the marks and adjustments since the last read.
    func read(mayMark: Bool, after written: [String] = []) async throws(SourceFault)
        -> SourceSide
    {
        var copy = self.copy
        copy.justWritten = written
        guard let handover: Handover = await replica.stored(id.stem) else { throw .silent }
        let isHeld = await source.hold(of: id) != nil
        var read = try await copy.read(
            foreign, withTransactions: mayMark || handover.due != nil || isHeld)
        // No list has these once they have ended on both sides, or their customer is deleted.
        for promise in handover.promises {
            guard let name = await source.aliases.foreign(of: promise.subscription.stem),
                !read.subscriptions.contains(where: { $0.sourceID == name }),
                let json = try await copy.subscription(name)
            else { continue }
            read.subscriptions.append(try await copy.complete(json))
        }
        let mirror = try await copy.mirror(of: read)
        var side = SourceSide(foreign: foreign)
        (side.details, side.obstacle) = (mirror.details, mirror.obstacle)
        side.methods = mirror.methods
        side.isDeleted = read.isDeleted || read.customer == .null
        (side.balance, side.ownSum) = (read.balance, read.ownSum ?? 0)
        side.balanceDoubt = read.balanceDoubt
        side.currency = read.customer["currency"].text.flatMap { Currency(code: $0) }
        for name in read.methods.compactMap(\.sourceID) {
            let saved = mirror.savedCards[name] ?? nil
            side.cards[saved ?? PaymentMethodID(stem: source.aliases.stem(for: name))] = name
        }
        if read.isDeleted, !isDry, handover.state == .atSource { _ = try await copy.delete(id) }
        if !side.isDeleted, !isDry {
            // A mirror that could not be stored must not be billed by its older terms.
            let findings = try await copy.store(mirror, isForced: true).findings
            side.obstacle = side.obstacle ?? findings.first { $0.kind == .customer }?.stay
        }
        for json in read.subscriptions {
            side.subscriptions.append(try await subscription(json, in: mirror))
        }
        guard let marking = await sides(with: side).map(Marking.init), marking.needsDebts,
            marking.obstacle == nil, mayMark || marking.hasMarks || handover.isUnderway
        else { return side }
        side.debt = try await debt()
        return side
    }

    private func subscription(_ json: JSONValue, in mirror: CustomerMirror)
        async throws(SourceFault) -> SourceSide.Subscription
    {
        guard let name = json.sourceID else { throw .silent }
        let id = SubscriptionID(stem: source.aliases.stem(for: name))
        var one = SourceSide.Subscription(
            id: id, json: json, copy: mirror.subscriptions.first { $0.id == id })
        one.isUnsupported = mirror.stays.findings.contains {
            $0.foreign == name && $0.stay.reason == .unsupported
        }
        guard one.hasEnded, Marker(source.owner).ends(json) else { return one }
        // A later period would be on one of the newest invoices.
        let page = try await calls.get("/invoices", [("subscription", name), ("limit", "5")])
        guard let page, page["object"] == "list" else { throw .silent }
        for invoice in page["data"].elements where invoice["status"] != "void" {
            let path = "/invoices/\(FormText.escaped(invoice.sourceID ?? ""))/lines"
            let lines = invoice["lines"]
            one.lines +=
                lines["has_more"] == false ? lines["data"].elements : try await calls.all(path)
        }
        return one
    }

    private func debt() async throws(SourceFault) -> StayReason? {
        let lists: [(path: String, filter: (String, String?), reason: StayReason)] = [
            ("/invoices", ("status", "draft"), .openInvoice),
            ("/invoices", ("status", "open"), .openInvoice),
            ("/invoiceitems", ("pending", "true"), .pendingItem),
        ]
        for (path, filter, reason) in lists {
            let page = try await calls.get(path, [("customer", foreign), filter, ("limit", "1")])
            if page?["data"].elements.isEmpty == false { return reason }
        }
        return nil
    }

    /// With the newest rows. Nil once retention has removed the customer.
    func sides(with side: SourceSide) async -> BothSides? {
        guard let handover: Handover = await replica.stored(id.stem),
            let customer = await replica.customer(id)
        else { return nil }
        var sides = BothSides(handover, customer, side, now: source.now)
        sides.bindsMarkers = source.shard.host.clusterVersion.supports(.adoptionFacts)
        let listed = customer.details?.billing.subscriptions ?? []
        for id in listed + side.subscriptions.map(\.id) + handover.promises.map(\.subscription) {
            sides.here[id] = await replica.stored(id.stem)
        }
        if case .on? = await source.move()?.relay {
            sides.isRelayOn = true
        } else {
            sides.isRelayOn = false
        }
        return sides
    }

    /// Whether a card has been attached or detached here, of which Stripe knows nothing.
    func hasOtherCards(than side: SourceSide) async -> Bool {
        for card in side.cards.keys.sorted() {
            if let stored = await replica.method(card), stored.customer == nil { return true }
        }
        return await replica.methods(of: id, source.owner).contains { method in
            side.cards[method.id] == nil
        }
    }
}
