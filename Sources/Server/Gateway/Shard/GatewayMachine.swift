import Clearing
public import Cluster
import Links
import Payments
public import Primitives
import Records
import Risk
public import StateStore

/// The meaning of a merchant shard's log. It checks every base version before it changes anything:
/// an entry is applied completely or not at all, and alike on every replica.
public enum GatewayMachine: ShardMachine {
    public typealias Aggregate = GatewayAggregate
    public typealias Entry = ShardEntry

    public static func entry(of payload: [UInt8]) throws(Primitives.DecodingError) -> ShardEntry {
        try ShardEntry(encoded: payload)
    }

    public static func keys(of entry: ShardEntry, in group: GroupID) -> EntryKeys {
        var keys = EntryKeys()
        addKeys(of: entry, in: group, to: &keys)
        return keys
    }

    public static func addKeys(of entry: ShardEntry, in group: GroupID, to keys: inout EntryKeys) {
        keys.known.append(.shard(group))
        for event in entry.events {
            switch event {
            case .payment(let scope, let base, let events):
                let payment = AggregateKey.payment(scope.payment, in: group)
                if base == 0 { keys.created.append(payment) } else { keys.known.append(payment) }
                if let id = scope.debited { keys.known.append(.method(id, in: group)) }
                if events.contains(where: { $0.mayPost }) {
                    addBooks(of: events, scope, group, to: &keys.known)
                }
                if entry.keepsEvents { keys.known.append(.feed(MerchantMode(scope), in: group)) }
                if entry.keepsTotals {
                    let time = scope.timeInTotals(entry.stamp, testLead: entry.testLead)
                    keys.known.append(.totals(MerchantMode(scope), at: time, in: group))
                    keys.known.append(.turnover(MerchantMode(scope), in: group))
                }
            case .methodCreated(let method):
                keys.created.append(.method(method.id, in: group))
            case .keyClaimed(let facts, _):
                keys.known.append(.idempotency(facts.claim, in: group))
            case .keyCompleted(let facts, let reference, let payment):
                keys.known.append(.idempotency(facts.claim, in: group))
                if let payment { keys.known.append(.payment(payment, in: group)) }
                if case .paymentMethod(let id) = reference {
                    keys.known.append(.method(id, in: group))
                } else if case .record(let record) = reference, record.lacksNumber {
                    keys.known.append(.record(record, in: group))
                }
            case .recordChanged(let record, let type):
                let key = AggregateKey.record(record, in: group)
                if record.version == 1 { keys.created.append(key) } else { keys.known.append(key) }
                if type != nil { keys.known.append(.feed(record.owner, in: group)) }
                if record.lacksNumber { keys.known.append(counterKey(of: record.owner, group)) }
                if case .money(.payout(let payout)) = record {
                    keys.known += Self.keys(of: payout.terms, group)
                }
                if case .money(.adjustment(let adjustment)) = record {
                    keys.known += Self.keys(of: adjustment, group)
                }
                if case .account(let next) = record { keys.known += purses(under: next, group) }
            case .delivered(let progress):
                keys.known += progress.map { .delivery($0.endpoint, in: group) }
            case .cardsResealed(let cards):
                keys.known += cards.map { .method($0.method, in: group) }
            case .erased(let rows):
                keys.known += rows.map { $0.key(in: group) }
            case .balanceAvailable(let balance):
                keys.known.append(.feed(balance.owner, in: group))
                keys.known += balance.funds.map { .purse(balance.owner, $0.currency, in: group) }
            case .recordCarried(let record):
                keys.known.append(.record(record, in: group))
                if record.lacksNumber { keys.known.append(counterKey(of: record.owner, group)) }
            case .split(let event):
                keys.known += SplitRules.keys(of: event, in: group)
            case .removed(let rows):
                keys.known += RetentionRows.aliases(among: rows, in: group)
            case .replayed(let entries):
                // A restore may have carried a row that such an entry creates.
                for inner in entries { keys.known += Self.keys(of: inner, in: group).all }
            case .recordTold(let record, _):
                keys.known += [.record(record, in: group), .feed(record.owner, in: group)]
            case .changesKept:
                keys.known.append(ChangeLog.head(in: group))
            case .postings: keys.known += PostingLog.heads(in: group)
            case .stored(let rows) where rows.contains { $0.bookAccount?.isLive != nil }:
                keys.known += PostingLog.heads(in: group)
            case .clockCorrected, .eventsKept, .testClock, .stored, .backup, .idRangesSkipped,
                .countsInTotals,
                .auditPlaced, .opaque, .allChangesTold, .dueOwnersNamed, .answersByVersion,
                .mentions:
                break
            }
        }
    }

    public static func apply(
        _ entry: ShardEntry, in group: GroupID, to table: inout AggregateTable<GatewayAggregate>
    ) -> ApplyVerdict {
        var facts = shardFacts(group, table)
        if let tenure = facts.tenure,
            !entry.events.allSatisfy({ SplitRules.admits($0, under: tenure) })
        {
            return .stale(.shard(group))
        }
        for event in entry.events {
            if let key = staleKey(of: event, entry.stamp, group, table) { return .stale(key) }
        }
        var context = EntryContext(entry, group)
        if let state = context.mentionState {
            facts.advanceMentions(to: state, isFirstEntry: facts == ShardFacts())
        }
        context.keepsMentions = facts.mentions != .absent
        facts.stamp = context.isCorrected ? entry.stamp : max(facts.stamp, entry.stamp)
        if let log = ChangeLog(entry, in: group) {
            for event in entry.events {
                log.record(event, in: &table) { evolve(event, context, &$0, &facts) }
            }
        } else {
            for event in entry.events { evolve(event, context, &table, &facts) }
        }
        table.set(.shard(group), .shard(facts))
        return .applied
    }

    /// The rows that each replica removes by itself, by the policies of their kinds.
    public static func expired(
        in group: GroupID, _ table: AggregateTable<GatewayAggregate>
    ) -> [(kind: AggregateKind, createdBefore: Int64)] {
        guard table.knows(.shard(group)) else { return [] }
        let stamp = shardFacts(group, table).stamp
        let hasChanges = ChangeLog.exists(in: group, table)
        return shortLivedKinds.compactMap { kind, lifetime in
            guard kind != .changePage || hasChanges else { return nil }
            let end = lifetime.map { stamp.advanced(byMilliseconds: -$0).milliseconds }
            return (kind, end ?? AggregateKey.notDue + 1)
        }
    }

    /// A child shows no row before it is open, and a parent none that it has given away.
    public static func visibility(in replica: Replica<GatewayMachine>) async -> RowFilter? {
        switch await replica.facts().tenure {
        case .receiving?: return { _, _ in false }
        case .serving(let holding)? where holding.handover != nil: return { holding.has($0, $1) }
        case .serving?, nil: return nil
        }
    }

    /// With their lifetimes; nil for rows that go once they are empty.
    private static let shortLivedKinds: [(AggregateKind, Int64?)] = AggregateKind.all.compactMap {
        switch $0.policy.retention {
        case .expires(let lifetime): ($0, lifetime)
        case .untilEmptied: ($0, nil)
        case .period, .withAccount, .withParent, .withMonth, .forever: nil
        }
    }

    /// The kinds whose rows each replica removes in its own time, whatever they hold.
    package static let expiringKinds = Set(shortLivedKinds.filter { $0.1 != nil }.map { $0.0 })

    static func shardFacts(
        _ group: GroupID, _ table: AggregateTable<GatewayAggregate>
    ) -> ShardFacts {
        guard case .shard(let facts) = table[.shard(group)] else { return ShardFacts() }
        return facts
    }

    // MARK: Checking

    private static func staleKey(
        of event: ShardEvent, _ stamp: Timestamp, _ group: GroupID,
        _ table: AggregateTable<GatewayAggregate>
    ) -> AggregateKey? {
        switch event {
        case .payment(let scope, let base, _):
            let key = AggregateKey.payment(scope.payment, in: group)
            return payment(key, table)?.version ?? 0 == base ? nil : key
        case .methodCreated(let method):
            let key = AggregateKey.method(method.id, in: group)
            return table[key] == nil ? nil : key
        case .recordChanged(let record, _):
            let key = AggregateKey.record(record, in: group)
            return version(of: table[key]) + 1 == record.version ? nil : key
        case .keyClaimed(let facts, _):
            let key = AggregateKey.idempotency(facts.claim, in: group)
            guard let record = record(key, table) else { return nil }
            return record.isExpired(at: stamp) ? nil : key
        case .keyCompleted(let facts, _, _):
            let key = AggregateKey.idempotency(facts.claim, in: group)
            guard let record = record(key, table), !record.isExpired(at: stamp) else { return nil }
            switch record.state {
            case .inFlight: return record.requestID == facts.requestID ? nil : key
            case .completed, .answered: return key
            }
        case .clockCorrected, .eventsKept, .delivered, .cardsResealed, .erased, .testClock, .stored,
            .answersByVersion, .balanceAvailable, .backup, .recordCarried, .idRangesSkipped,
            .countsInTotals,
            .auditPlaced, .opaque,
            .allChangesTold, .dueOwnersNamed, .changesKept, .postings, .split, .removed, .replayed,
            .recordTold, .mentions:
            return nil
        }
    }

    private static func version(of aggregate: GatewayAggregate?) -> UInt64 {
        aggregate?.record?.version ?? 0
    }

    /// The same for a replayed fact, which must not end the node if its line of descent is another.
    /// Keys may have expired here, and other records may have been carried or changed.
    private static func fits(_ event: ShardEvent, _ group: GroupID, _ table: Table) -> Bool {
        switch event {
        case .payment(let scope, let base, let events):
            guard var payment = payment(.payment(scope.payment, in: group), table) else {
                return base == 0
            }
            return payment.version == base && events.allSatisfy { (try? payment.evolve($0)) != nil }
        case .recordChanged(let record, _)
        where record.kind == .payout || record.kind == .adjustment:
            return version(of: table[.record(record, in: group)]) + 1 == record.version
        default: return true
        }
    }

    // MARK: Evolving

    private static func replay(
        _ entry: ShardEntry, in group: GroupID, _ table: inout Table, _ facts: inout ShardFacts
    ) {
        var context = EntryContext(entry, group)
        (context.replayedAt, context.keepsMentions) = (facts.stamp, facts.mentions != .absent)
        for event in entry.events {
            switch event {
            case .testClock(let lead): facts.testLead = max(facts.testLead ?? lead, lead)
            case .methodCreated(let method) where table[.method(method.id, in: group)] != nil: break
            case .recordChanged(let record, let type)
            where record.version < version(of: table[.record(record, in: group)]):
                let shown = record.numbered(as: table[.record(record, in: group)]?.record)
                if let type { tell(type, of: shown, nil, context, &table) }
            default: evolve(event, context, &table, &facts)
            }
        }
        // The next entry's events need the era.
        table.set(.shard(group), .shard(facts))
    }

    private static func evolve(
        _ event: ShardEvent, _ context: EntryContext,
        _ table: inout AggregateTable<GatewayAggregate>, _ facts: inout ShardFacts
    ) {
        let (group, stamp) = (context.group, context.stamp)
        switch event {
        case .payment(let scope, _, let events):
            evolve(scope, events, context, &table, &facts)
        case .methodCreated(let method):
            table.set(.method(method.id, in: group), .method(method))
            index(method, after: nil, context, &table)
        case .keyClaimed(let key, let awaited):
            let record = IdempotencyRecord(
                keyDigest: key.claim.keyDigest, fingerprint: key.claim.fingerprint,
                requestID: key.requestID, created: stamp, state: .inFlight(awaited))
            table.set(
                .idempotency(key.claim, in: group), .idempotency(record, merchant: key.merchant))
        case .keyCompleted(let key, let reference, let paymentID):
            let shown = paymentID.flatMap { payment(.payment($0, in: group), table) }
            let outcome = outcome(reference, shown, group, table)
            let rowKey = AggregateKey.idempotency(key.claim, in: group)
            let begun = record(rowKey, table).flatMap {
                context.hasKept($0) && !$0.isExpired(at: stamp) ? $0.created : nil
            }
            let record = IdempotencyRecord(
                keyDigest: key.claim.keyDigest, fingerprint: key.claim.fingerprint,
                requestID: key.requestID, created: begun ?? stamp, state: .completed(outcome))
            let kept = context.answersByVersion ? record.withoutCopy : record
            table.set(rowKey, .idempotency(kept, merchant: key.merchant))
        case .recordChanged(let record, let type):
            if case .setupIntent(let intent) = record, case .processing(let begun) = intent.status {
                facts.note(begun.trace)
            }
            if case .account(let next) = record { dropReleasedSales(before: next, context, &table) }
            change(record, type, context, &table)
        case .delivered(let progress):
            for one in progress {
                table.set(.delivery(one.endpoint, in: group), .delivery(one))
            }
        case .cardsResealed(let cards):
            for card in cards { reseal(card, group, &table) }
        case .erased(let rows):
            for row in rows { erase(row.key(in: group), context, &table) }
        case .removed(let rows):
            RetentionRows.remove(rows, group, &table)
        case .postings(let event): PostingLog.evolve(event, context, &table)
        case .testClock(let lead):
            facts.testLead = lead
        case .stored(let rows):
            for row in rows {
                store(PostingLog.takeLines(of: row, context, &table), group, &table)
                if case .terminal = row { facts.hasTerminals = true }
            }
        case .balanceAvailable(let balance):
            tell(balance, context, &table)
        case .backup(let row):
            table.set(row.key(in: group), .backup(row))
        case .recordCarried(let record):
            guard record.version >= version(of: table[.record(record, in: group)]) else { break }
            change(record, nil, context, &table)
        case .idRangesSkipped(let eras, let traces):
            facts.era = (facts.era + UInt8(eras % Int(EventID.eraCount))) % EventID.eraCount
            facts.nextTraceSequence &+= traces
        case .auditPlaced(let place):
            table.set(place.key(in: group), .auditPlace(place))
        case .opaque(let rows):
            for row in rows { table.set(row.key(in: group), .opaque(row)) }
        case .split(let event):
            SplitRules.evolve(event, group, &table, &facts)
        case .replayed(let entries):
            for entry in entries {
                guard entry.events.allSatisfy({ fits($0, group, table) }) else { break }
                replay(entry, in: group, &table, &facts)
            }
        case .recordTold(let record, let type):
            let row = table[.record(record, in: group)]?.record
            tell(type, of: record.numbered(as: row), row, context, &table)
        case .clockCorrected, .eventsKept, .countsInTotals, .allChangesTold, .dueOwnersNamed,
            .answersByVersion,
            .changesKept, .mentions:
            break
        }
    }

    private static func evolve(
        _ scope: PaymentScope, _ events: [PaymentEvent], _ context: EntryContext,
        _ table: inout AggregateTable<GatewayAggregate>, _ facts: inout ShardFacts
    ) {
        let group = context.group
        let key = AggregateKey.payment(scope.payment, in: group)
        var current: RecordedPayment? =
            if case .payment(let recorded) = table.take(key) { recorded } else { nil }
        let postedCount = current?.payment.ledger.count ?? 0
        let surpluses = current?.payment.surpluses ?? []
        let wasDue = current?.payment.expires
        let named =
            context.keepsMentions && current != nil ? Mentions.names(in: current!.payment) : []
        let sold = context.keepsTotals && current != nil ? Sales(current!.payment) : Sales()
        var lines: [EventLine] = []
        lines.reserveCapacity(2)
        var review = current?.payment.review
        for (place, event) in events.enumerated() {
            facts.note(tracesOf: event)
            if case .attemptStarted(let start) = event {
                let place = PaymentIndexEntry(
                    payment: scope.payment, number: start.number,
                    created: start.trace.transmittedAt,
                    owner: context.keepsEvents ? MerchantMode(scope).listText : "")
                table.set(
                    .attempt(start.trace, start.arrangement, of: scope.merchant, in: group),
                    .attempt(place))
            }
            let before = current?.payment.status
            let bytes = place == 0 ? context.paymentBytes : context.paymentBytes?.prefix(0)
            if current == nil {
                current = RecordedPayment(
                    first: event, at: context.stamp, keepsHistory: context.keepsEvents, bytes: bytes
                )
                precondition(
                    current != nil, "\(scope.payment): \(event.name) came before its creation")
            } else {
                current!.mustEvolve(event, bytes: bytes, context)
            }
            index(event, of: current!.payment, group, &table)
            guard context.keepsEvents else { continue }
            let next = events.indices.contains(place + 1) ? events[place + 1] : nil
            let told = current!.payment.announcements(
                of: event, before: before, next: next, tellsAll: context.tellsAllChanges)
            for one in told { lines.append(context.line(of: one, current!.payment)) }
            if let told = follow(&review, of: current!.payment, group, &table) {
                lines.append(context.line(of: told, current!.payment))
            }
        }
        guard let payment = current?.payment else { return }
        if context.keepsTurnover { countTurnover(of: payment, since: sold, scope, context, &table) }
        if payment.ledger.count > postedCount, !payment.isPaidToMerchant {
            post(payment, from: postedCount, scope, context, &table)
        }
        SurplusBooks.post(payment, since: surpluses, context, &table)
        table.set(key, .payment(current!))
        if context.keepsMentions {
            Mentions.update(key, from: named, to: Mentions.names(in: payment), &table)
        }
        if context.keepsTotals {
            let captured = payment.amountCaptured - sold.volume
            count(events, of: scope, captured: captured, context, &table)
        }
        if context.keepsEvents { list(events, of: payment, group, &table) }
        tell(lines, to: MerchantMode(scope), group, &table)
        if let id = scope.debited { Mandates.follow(payment, debiting: id, context, &table) }
        let due = payment.expires
        // The previous line follows from the payment, and need not be read.
        if due != wasDue {
            let isTest = !scope.isLive && context.testLead != nil
            let object = DueObject.payment(scope.payment, hasTestClock: isTest)
            table.set(.due(object, in: group), .due(object, at: due))
        }
    }

    private static func outcome(
        _ reference: OutcomeReference, _ payment: Payment?, _ group: GroupID,
        _ table: AggregateTable<GatewayAggregate>
    ) -> Outcome {
        switch (reference, payment) {
        case (.payment, let payment?): return .payment(payment)
        case (.declined(let attempt), let payment?): return .declined(payment, attempt: attempt)
        case (.incrementDeclined(let attempt, let number), let payment?):
            return .incrementDeclined(payment, attempt: attempt, number: number)
        case (.refund(let number), let payment?): return .refund(payment, number: number)
        case (.refused(let refusal), let payment): return .refused(refusal, payment)
        case (.paymentMethod(let id), _):
            guard case .method(let method) = table[.method(id, in: group)] else {
                preconditionFailure("\(id) is an outcome and does not exist")
            }
            return .paymentMethod(method)
        case (.record(let record), _):
            guard record.lacksNumber else { return .record(record) }
            return .record(record.numbered(as: table[.record(record, in: group)]?.record))
        case (.payment, nil), (.declined, nil), (.incrementDeclined, nil), (.refund, nil):
            preconditionFailure("an outcome \(reference) without its payment")
        }
    }

    private static func payment(
        _ key: AggregateKey, _ table: AggregateTable<GatewayAggregate>
    ) -> Payment? {
        guard case .payment(let recorded) = table[key] else { return nil }
        return recorded.payment
    }

    private static func record(
        _ key: AggregateKey, _ table: AggregateTable<GatewayAggregate>
    ) -> IdempotencyRecord? {
        guard case .idempotency(let record, _) = table[key] else { return nil }
        return record
    }

}

extension ShardFacts {
    /// Marks the event's traces as used.
    fileprivate mutating func note(tracesOf event: PaymentEvent) {
        event.forEachTrace { note($0) }
    }

    fileprivate mutating func note(_ trace: AcquirerTrace) {
        nextTraceSequence = max(nextTraceSequence, trace.sequence + 1)
    }
}
