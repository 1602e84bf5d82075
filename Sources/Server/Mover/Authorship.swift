import Cluster
import Gateway
import Moving
import Payments
import Primitives
import Records
import StateStore
import WebWire

/// Finds out who has made a change at Stripe, from the stored names or else from Stripe's events.
/// No user can edit either. Loop only.
struct Authorship: Sendable {
    let source: Source
    /// Whether findings are left out.
    let isDry: Bool
    let justWritten: [String]
    /// Whether a marker counts where nothing else is known.
    let trustsMarkers: Bool

    private var replica: Replica<GatewayMachine> { source.shard.replica }
    private var owner: MerchantMode { source.owner }

    /// The seconds behind a change in which its event is looked for. Nearly all are in the first
    /// window, which is one page even during a cut-over.
    private static let windows: [Int64] = [2, 60]
    /// The relay names each new `canceled_at`, so a longer chain needs as many lost events.
    private static let editCountMax = 8

    // MARK: Ends

    /// One that ends with its period gets the marker if that end is the gateway's, or loses it.
    func judged(_ json: JSONValue, named foreign: String)
        async throws(SourceFault) -> JSONValue
    {
        guard json["cancel_at_period_end"] == true else { return json }
        let (marker, stem) = (Marker(owner), owner.stem(ofImported: foreign))
        let marked = marker.restored(in: json)
        let here: Subscription? = await replica.stored(stem)
        guard marker.ends(marked), here?.custody != .own else { return json }
        // Retention has removed it.
        if here == nil, await source.aliases.alias(stem) != nil { return json }
        var handover: Handover?
        if let here { handover = await replica.stored(here.customer.stem) }
        var evidence = EndEvidence(owner, here: here, state: handover?.state ?? .atSource)
        evidence.isNamed = await source.aliases.wasMarked(Marker.name(of: json))
        evidence.hasNamedEnd = await source.aliases.wasMarked(Marker.namePrefix + foreign)
        evidence.isJustMarked = justWritten.contains(foreign)
        evidence.forgotten = await forgotten()
        if evidence.wantsAuthor(of: json), let time = json["canceled_at"].integer {
            evidence.author = try await author(
                ofEnd: foreign, at: time, isNeeded: evidence.needsAuthor(of: json))
        }
        let verdict = evidence.verdict(on: json)
        // Release 0.4.0 may have applied this cancellation, and the payer resumed here.
        let mayBeResumed =
            evidence.author == .user && !evidence.hasNamedEnd && here?.custody ?? .source != .source
        if verdict == .unclear || mayBeResumed {
            try await note(.subscription, foreign, EndEvidence.doubt)
        }
        if evidence.isUnproven(json), !trustsMarkers {
            try await hold(json["customer"].sourceID ?? "", since: json["canceled_at"].integer)
            return Marker.holding(marked)
        }
        return verdict == .gateway ? marked : marker.removed(from: json)
    }

    private func author(ofEnd foreign: String, at last: Int64, isNeeded: Bool)
        async throws(SourceFault) -> Author?
    {
        var time = last
        let waiting = isNeeded ? (MovedKind.subscription, foreign) : nil
        for _ in 0..<Self.editCountMax {
            let name = Marker.name(ofEnd: foreign, at: time)
            if time != last, await source.aliases.wasMarked(name) { return .gateway }
            let causes = try await find("customer.subscription.updated", at: time, waiting: waiting)
            {
                $0.ending == name ? $0.causeOfEnd : nil
            }
            switch causes.first {
            case nil: return nil
            case .request(let author)?: return author
            case .earlier(let earlier)?: time = earlier
            }
        }
        return nil
    }

    // MARK: Balances

    /// Fills in the gateway's own part of a customer's balance, or the doubt about it.
    ///
    /// - Parameter transactions: newest first.
    func judge(_ transactions: [JSONValue], of read: inout SourceCustomer, _ handover: Handover?)
        async throws(SourceFault)
    {
        let adjustments = transactions.filter { $0["type"] == "adjustment" }
        let forgotten = await forgotten()
        var (evidence, isJudged) = (BalanceEvidence(owner), false)
        for one in adjustments {
            if await source.aliases.wasMarked(BalanceEvidence.name(until: one)) { isJudged = true }
            if await source.aliases.wasMarked(Marker.name(of: one))
                || justWritten.contains(one.sourceID ?? "")
            {
                evidence.add(one, by: .gateway)
            } else if !isJudged {
                evidence.add(one, by: try await author(ofAdjustment: one, forgotten))
            }
        }
        // One of the gateway's may have come between the two reads.
        if let last = transactions.first, last == evidence.own.first,
            last["ending_balance"].integer != read.balance
        {
            throw .silent
        }
        // A balance is booked here before the gateway empties it at Stripe.
        var storedSum: Int64?
        if let handover, handover.state != .atSource, !handover.isUnderway, read.balance == 0,
            forgotten == nil
        {
            storedSum = 0 &- handover.copiedBalance
        }
        read.balanceDoubt = evidence.doubt(storedSum: storedSum)
        if let doubt = read.balanceDoubt { return try await note(.customer, read.foreign, doubt) }
        let expected = await expectedSums(of: handover)
        if evidence.isUnproven(expected: expected, in: forgotten), !trustsMarkers {
            read.balanceDoubt = Stay(.unconfirmed)
            return try await hold(read.foreign, since: nil)
        }
        read.ownSum = evidence.sum
        read.judgedNames =
            evidence.own.compactMap(Marker.name) + adjustments.prefix(1).map(BalanceEvidence.name)
    }

    /// The gateway leaves zero at Stripe for a customer that it bills, and else the balance here.
    private func expectedSums(of handover: Handover?) async -> [Int64] {
        guard let handover else { return [0] }
        let here = await replica.customer(handover.customer)?.details?.billing.balance ?? 0
        return (handover.state == .atSource ? [here] : [0, here]).map {
            $0 &- handover.copiedBalance
        }
    }

    private func author(ofAdjustment one: JSONValue, _ forgotten: Period?)
        async throws(SourceFault) -> Author?
    {
        guard let time = one["created"].integer else { return nil }
        let isPlain = Marker(owner).hasMade(one) == false
        if isPlain, let move = await source.move(), time < move.created.seconds { return .user }
        let isNeeded =
            !trustsMarkers && forgotten?.covers(time) == true
            && (!isPlain || one["ending_balance"] == 0)
        let waiting = isNeeded ? (MovedKind.customer, one["customer"].text ?? "") : nil
        let authors = try await find("customer.updated", at: time, waiting: waiting) {
            $0.author(ofAdjustment: one)
        }
        return Set(authors).count == 1 ? authors.first : nil
    }

    // MARK: Evidence

    /// Asks the merchant, unless the event of the change may still come.
    private func hold(_ customer: String, since time: Int64?) async throws(SourceFault) {
        if let time, isRecent(time) { throw .silent }
        try await note(.customer, customer, Stay(.unconfirmed))
    }

    private func isRecent(_ time: Int64) -> Bool {
        Self.windows.contains { (source.now.seconds &- time).magnitude <= $0 }
    }

    /// The values of the events of a change, newest first. Stripe lists those of 30 days.
    ///
    /// - Parameter waiting: the object that rather waits for them than goes on without.
    private func find<Value>(
        _ type: String, at time: Int64, waiting: (MovedKind, String)?,
        _ value: (RelayedEvent) -> Value?
    ) async throws(SourceFault) -> [Value] {
        for window in Self.windows {
            let query: SourceCalls.Form = [
                ("type", type), ("created[gte]", "\(time)"), ("created[lte]", "\(time &+ window)"),
            ]
            let events: [JSONValue]
            do {
                events = try await source.calls.all("/events", query, isOptional: waiting == nil)
            } catch {
                if error == .stop(.keyRefused), let (kind, foreign) = waiting {
                    try await note(
                        kind, foreign, Stay(.refusedByStripe, "Let the key read events."))
                }
                throw error
            }
            let found = events.compactMap { RelayedEvent($0, of: owner).flatMap(value) }
            if !found.isEmpty { return found }
        }
        // Stripe may not list it yet.
        if waiting != nil, isRecent(time) { throw .silent }
        return []
    }

    /// From the move's beginning until a restored cluster has opened, by the clock of the mode.
    private func forgotten() async -> Period? {
        guard let restoration = await replica.restoration() else { return nil }
        let now = source.now
        let lead = now.milliseconds - source.shard.clock.nextStamp().milliseconds
        let end = restoration.openedAt?.advanced(byMilliseconds: lead) ?? now
        let start = await source.move()?.created ?? end
        return Period(start: min(start, end), end: end)
    }

    private func note(_ kind: MovedKind, _ foreign: String, _ stay: Stay) async throws(SourceFault)
    {
        if !isDry { try await source.note(Tally(kind, foreign, stay)) }
    }
}

extension Source {
    /// The finding that asks the merchant to confirm a customer's markers.
    nonisolated func hold(of id: CustomerID) async -> MerchantRecord? {
        guard let foreign = await aliases.foreign(of: id.stem) else { return nil }
        return await shard.replica.record(RecordID(.moveFinding, stem(of: .unconfirmed, foreign)))
    }

    /// Stores the proof for a mark whose answer was lost, as the key may not read events.
    nonisolated func learn(from event: RelayedEvent, about id: CustomerID) async throws(SourceFault)
    {
        guard event.causeOfEnd == .request(.gateway), let name = event.ending,
            let handover: Handover = await shard.replica.stored(id.stem), handover.isUnderway
        else { return }
        _ = try await commit { (try? await aliases.fact(naming: name, at: now)).map { [$0] } ?? [] }
    }
}
