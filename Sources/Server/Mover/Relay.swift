import Billing
import Cluster
import Environment
import Gateway
import Invoicing
import Moving
import Payments
import Primitives
import Records
import Vault
import WebWire

/// Takes Stripe's events in the shop's place. Stripe gets its 200 only after the shop's, so its
/// retries are the queue. Loop only.
///
///     verify ─▶ follow the customer ─▶ drop, or sign anew and send
struct Relay {
    let source: Source
    let move: Move
    let deadline: MonotonicInstant

    private var shard: ShardGateway { source.shard }

    /// The tolerance of Stripe's SDKs.
    private static let toleranceSeconds: Int64 = 300

    /// The status for Stripe.
    func take(_ body: [UInt8], signature: String) async -> Int {
        guard let names = move.relay.names, let own = move.relay.own else { return 404 }
        guard isSigned(body, signature, by: own.secret),
            let event = JSONValue(parsing: body).flatMap({ RelayedEvent($0, of: source.owner) })
        else { return 400 }
        do {
            guard !event.isOwn, try await follow(event),
                names.events.contains("*") || names.events.contains(event.type),
                try await !isOfOwnWork(event)
            else { return 200 }
        } catch { return 503 }
        guard let endpoint = await shard.replica.endpoint(names.here), endpoint.isEnabled,
            await shard.deliveries?.relay(SavedCards(source).renamed(in: body), to: endpoint)
                == true
        else { return 503 }
        return 200
    }

    private func isSigned(_ body: [UInt8], _ header: String, by secret: String) -> Bool {
        let (fields, now) = (header.split(separator: ","), shard.clock.nextStamp().seconds)
        guard let time = fields.first(where: { $0.hasPrefix("t=") })?.dropFirst(2),
            let seconds = Int64(time),
            (now - Self.toleranceSeconds...now + Self.toleranceSeconds).contains(seconds)
        else { return false }
        let code = authenticationCode(of: Array("\(time).".utf8) + body, key: Array(secret.utf8))
        let text = code.map { String(256 + Int($0), radix: 16).dropFirst() }.joined()
        // The time of a comparison of digests tells nothing about the signature.
        let expected = sha256Digest(of: Array("v1=\(text)".utf8))
        return fields.contains { sha256Digest(of: Array($0.utf8)) == expected }
    }

    /// Whether it is about a payment or a card of which the gateway tells the shop itself.
    private func isOfOwnWork(_ event: RelayedEvent) async throws(SourceFault) -> Bool {
        do {
            if let method = event.method, let customer = event.customer {
                return try await !SavedCards(source).among([method], of: customer, asksStripe: true)
                    .isEmpty
            }
            guard let intent = event.intent else { return false }
            let json = try await source.calls.get("/payment_intents/\(FormText.escaped(intent))")
            return json.map(RelayedEvent.isOwn) ?? false
        } catch {
            // A refused key must not keep the shop from its events.
            if error == .silent { throw error }
            return false
        }
    }

    /// Brings the event's customer up to date, and returns whether the shop gets the event.
    private func follow(_ event: RelayedEvent) async throws(SourceFault) -> Bool {
        guard let foreign = event.customer else { return true }
        let id = CustomerID(stem: source.aliases.stem(for: foreign))
        var isFollowed = true
        let custody = await subscription(of: event)?.custody
        if case .promised? = custody, event.isEcho, event.cancellation == nil { return false }
        do {
            try await source.following(before: deadline) { () throws(SourceFault) in
                if await shard.replica.record(RecordID(.handover, id.stem)) != nil {
                    try await source.holding(id) { () throws(SourceFault) in
                        try await source.learn(from: event, about: id)
                        _ = try await CustomerHandover(id, source)?.advance()
                    }
                } else if event.type.hasPrefix("customer.") {
                    _ = try await CustomerCopy(source).refresh(foreign)
                }
            }
        } catch {
            isFollowed = false
            // Stripe does not repeat an event that the shop has taken.
            try await source.followLater(id)
        }
        let handover: Handover? = await shard.replica.stored(id.stem)
        let isAtSource = await shard.replica.customer(id)?.details?.billing.isAtSource == true
        let subscription = await subscription(of: event)
        let hasMoved = handover?.state ?? .atSource != .atSource && !isAtSource
        let isNamed = await source.aliases.wasMarked(event.ending)
        let isTaken = subscription?.custody ?? .source != .source
        let isLast = event.type == "customer.subscription.deleted" && event.ending != nil
        let isOwnEnd = isTaken && (isNamed || isLast)
        let passes =
            !isOwnEnd && event.passes(customerHasMoved: hasMoved, custody: subscription?.custody)
        if passes, !isTaken || event.cancellation == nil { return true }
        // The fate of a dropped event may depend on a step that is still to come.
        guard isFollowed, handover?.isUnderway != true else { throw .silent }
        guard let subscription, let name = event.subscription else { return false }
        if subscription.isEndingAtSource {
            // The marker was gone before the gateway could read it back.
            if event.isMark, !isNamed, event.cancellation == nil {
                try await source.note(Tally(.subscription, name, EndEvidence.doubt))
            }
            return !event.isEcho
        }
        if let time = isOwnEnd ? event.cancellation : event.hiddenCancellation {
            try await cancel(subscription, named: name, at: time)
        } else if passes, subscription.status.ended == nil, subscription.cancellation == nil {
            // This cancellation may have been undone before the cut-over.
            try await source.note(Tally(.subscription, name, EndEvidence.warning))
        }
        return passes
    }

    private func subscription(of event: RelayedEvent) async -> Subscription? {
        guard let name = event.subscription else { return nil }
        return await shard.replica.stored(source.aliases.stem(for: name))
    }

    /// Applies a cancellation that was asked for at Stripe between a read and its mark.
    private func cancel(_ subscription: Subscription, named name: String, at time: Timestamp)
        async throws(SourceFault)
    {
        guard subscription.status.ended == nil, subscription.cancellation == nil else { return }
        guard subscription.custody != .source else {
            return try await source.note(Tally(.subscription, name, Stay(.resumedAtStripe)))
        }
        var update = SubscriptionUpdate()
        if time > max(subscription.period.end, source.now) {
            update.cancelAt = .set(.at(time))
        } else {
            update.cancelsAtPeriodEnd = true
            // The payer has canceled before the periods that are still to be billed.
            if subscription.period.end < source.now {
                update.prorationDate = subscription.period.end
            }
        }
        let input = BillingInput.command(.updateSubscription(subscription.id, update))
        guard
            await BillingDesk(shard, of: source.owner).commit(input, of: subscription.customer)
                != nil
        else { throw .silent }
    }
}
