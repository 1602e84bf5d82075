package import Cluster
package import Payments
package import Primitives
package import Records
package import StateStore
import Vault

/// Notes the issuers' answers to payments with saved cards in the standings of those cards.
struct StandingParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        payment.terms.details.customer != nil
            && (payment.terms.details.invoice != nil
                || payment.attempts.last?.presence.credential != nil)
            && shard.host.clusterVersion.supports(.cardStops)
    }

    func lanes(for step: PaymentStep, in shard: ShardGateway) async -> [Lane] {
        guard let attempt = step.answered, attempt.issuersRow != nil,
            let standing = await standing(of: attempt, in: step.new, shard)
        else { return [] }
        return [standing.lane]
    }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        guard let attempt = step.answered, let row = attempt.issuersRow,
            let customer = step.new.terms.details.customer,
            var standing = await standing(of: attempt, in: step.new, shard)
        else { return [] }
        // Only saved cards are charged automatically, so card testing leaves no rows.
        if standing.version == 0, await shard.replica.method(attempt.method.id)?.customer == nil {
            return []
        }
        let now =
            await shard.replica.frozenTime(of: customer) ?? shard.clock.now(isLive: step.new.isLive)
        standing.decline(
            row, amount: attempt.amount, link: attempt.trace.link, at: now,
            stamp: shard.clock.nextStamp())
        return [standing.storing]
    }

    /// An approval gets an entry of its own, so that the payments of a card without declines never
    /// wait for its lane. If a crash loses that entry, the standing only stays stricter.
    func committed(_ step: PaymentStep, in shard: ShardGateway) async {
        guard let attempt = step.answered, attempt.hold != nil,
            let standing = await standing(of: attempt, in: step.new, shard), standing.version > 0
        else { return }
        let isConsent = attempt.givesConsent(in: step.new)
        _ = await shard.change([standing]) {
            $0.approve()
            if isConsent { $0.consent() }
        }
    }

    /// Notes the approval of the last attempt, which may be days old.
    func noteLateApproval(of payment: Payment, in shard: ShardGateway) async {
        guard takesPart(in: payment, of: shard), let attempt = payment.attempts.last,
            let customer = payment.terms.details.customer,
            let standing = await standing(of: attempt, in: payment, shard), standing.version > 0
        else { return }
        let time = await shard.replica.frozenTime(of: customer) ?? attempt.created
        let isConsent = attempt.givesConsent(in: payment)
        _ = await shard.change([standing]) { $0.approve(at: time, isConsent: isConsent) }
    }

    /// Whether the card's standing, with the answer of this step, forbids a further attempt.
    @inline(never)
    func barsFallback(from old: Payment, to new: Payment, in shard: ShardGateway) async -> Bool {
        guard takesPart(in: new, of: shard), let last = new.attempts.last, last.hold == nil,
            let customer = new.terms.details.customer,
            var standing = await standing(of: last, in: new, shard), standing.version > 0,
            let method = await shard.replica.method(last.method.id)
        else { return false }
        let now =
            await shard.replica.frozenTime(of: customer) ?? shard.clock.now(isLive: new.isLive)
        if old.attempts.last?.isUndecided == true, let row = last.issuersRow {
            standing.decline(
                row, amount: last.amount, link: last.trace.link, at: now,
                stamp: shard.clock.nextStamp())
        }
        return await shard.replica.verdict(of: standing, on: method, amount: last.amount, at: now)
            != .clear
    }

    private func standing(of attempt: Attempt, in payment: Payment, _ shard: ShardGateway) async
        -> CardStanding?
    {
        await shard.replica.standing(of: attempt.method, payingFor: payment.terms.details.customer)
    }
}

extension PaymentStep {
    /// The attempt that had no outcome before this step.
    fileprivate var answered: Attempt? {
        guard !isCommand, old.attempts.last?.isUndecided == true else { return nil }
        return new.attempts[old.attempts.count - 1]
    }
}

extension Attempt {
    fileprivate func givesConsent(in payment: Payment) -> Bool {
        !presence.isOffSession && payment.terms.details.futureUsage != nil
    }

    var issuersRow: RefusalRow? {
        // The answer may be a decline with a code that the link's dialect lacks.
        if case .reversing(.mismatchedAnswer) = state { return RefusalRow(.issuer, .later) }
        guard case .declined(let decline) = state else { return nil }
        // An issuer may also send a code that is about the processor account.
        return decline.row.party == .issuer || !decline.responseCode.isEmpty ? decline.row : nil
    }
}

extension CardStanding {
    /// The owner column of the stopped cards of all merchants.
    static let stoppedColumn = "stopped"

    var column: String? { isStopped ? Self.stoppedColumn : nil }
    package var lane: Lane { .record(RecordID(.cardStanding, stem)) }

    /// The fact that stores it as its next version.
    package var storing: ShardEvent {
        var next = self
        next.version += 1
        return .recordChanged(.cardStanding(next), told: nil)
    }
}

extension Replica where Machine == GatewayMachine {
    /// Nil without that customer.
    package func standing(of method: PaymentMethodSnapshot, payingFor id: CustomerID?) async
        -> CardStanding?
    {
        guard let id, let found = await customer(id), let billing = found.details?.billing
        else { return nil }
        let blank = CardStanding(of: method, found.header.owner, on: billing.testClock) {
            sha256Digest(of: $0)
        }
        return await stored(blank.stem) ?? blank
    }

    package func verdict(
        of standing: CardStanding, on method: PaymentMethod, amount: Int64, at now: Timestamp
    ) async -> CardStanding.Verdict {
        let hasAlias = standing.isStopped ? await hasAlias(method) : false
        return standing.verdict(on: method, hasAlias: hasAlias, amount: amount, at: now)
    }

    func hasAlias(_ method: PaymentMethod) async -> Bool {
        for stem in method.aliasStems where await record(RecordID(.alias, stem)) != nil {
            return true
        }
        return false
    }

    /// The time of the customer's test clock, if it has one.
    func frozenTime(of id: CustomerID) async -> Timestamp? {
        guard let clock = await customer(id)?.details?.billing.testClock else { return nil }
        return (await stored(clock.stem) as TestClock?)?.frozen
    }

    /// The stored standings of the cards among these rows that are or were saved.
    package func standings(ofRows keys: some Sequence<AggregateKey>) async -> [AggregateKey] {
        var found: [AggregateKey] = []
        for key in keys where key.kind == .method {
            guard case .method(let method)? = await fetch(key), method.owner != .none else {
                continue
            }
            let blank = CardStanding(of: method.snapshot, method.header.owner, on: nil) {
                sha256Digest(of: $0)
            }
            let row = AggregateKey.record(RecordID(.cardStanding, blank.stem), in: group)
            if await fetch(row) != nil, !found.contains(row) { found.append(row) }
        }
        return found
    }
}

extension ShardGateway {
    /// Edits the newest versions of standings in one entry. False when the term ends before.
    nonisolated func change(_ standings: [CardStanding], _ edit: (inout CardStanding) -> Void) async
        -> Bool
    {
        func edited(_ standing: CardStanding) -> CardStanding? {
            var next = standing
            edit(&next)
            return next == standing ? nil : next
        }
        let affected = standings.filter { edited($0) != nil }
        let held = affected.map(\.lane).sorted()
        for lane in held { await lanes.enter(lane) }
        defer { lanes.leave(held) }
        var facts: [ShardEvent] = []
        for one in affected {
            guard let newest: CardStanding = await replica.stored(one.stem),
                let next = edited(newest)
            else { continue }
            facts.append(next.storing)
        }
        if facts.isEmpty { return true }
        return await proposeCertainly(facts)
    }
}
