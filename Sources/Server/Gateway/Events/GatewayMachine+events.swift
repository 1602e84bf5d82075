import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// Events: each gets the next number in the feed of its merchant and mode, in the order of the log.

/// The facts of an entry that all of its events share.
struct EntryContext {
    let group: GroupID
    let stamp: Timestamp
    let keepsEvents: Bool
    let keepsTotals: Bool
    private(set) var keepsTurnover = false
    private(set) var tellsAllChanges = false
    private(set) var answersByVersion = false
    private(set) var namesDueOwners = false
    private(set) var isCorrected = false
    /// The id of the first request whose command the entry begins or ends.
    private(set) var requestID: String?
    /// Nil before version 5 of the cluster.
    private(set) var testLead: Int64?
    let paymentBytes: ArraySlice<UInt8>?
    /// The shard's stamp, for an entry of an earlier time.
    var replayedAt: Timestamp?
    /// The step that the entry takes, and whether the shard has the index then.
    private(set) var mentionState: MentionState?
    var keepsMentions = false

    init(_ entry: ShardEntry, _ group: GroupID) {
        (self.group, stamp, paymentBytes) = (group, entry.stamp, entry.paymentBytes)
        (keepsEvents, keepsTotals) = (entry.keepsEvents, entry.keepsTotals)
        for (place, event) in entry.events.enumerated() {
            switch event {
            case .testClock(let lead) where place == 1: testLead = lead
            case .countsInTotals(true) where place == 2: keepsTurnover = true
            case .allChangesTold: tellsAllChanges = true
            case .answersByVersion: answersByVersion = true
            case .dueOwnersNamed: namesDueOwners = true
            case .clockCorrected: isCorrected = true
            case .mentions(let state): mentionState = state
            case .keyClaimed(let key, _), .keyCompleted(let key, _, _):
                if requestID == nil { requestID = key.requestID }
            default: continue
            }
        }
    }

    /// False for a key that another replica may have removed before a replay.
    func hasKept(_ record: IdempotencyRecord) -> Bool {
        guard let replayedAt else { return true }
        return !record.isExpired(at: replayedAt)
            && replayedAt.milliseconds - record.created.milliseconds
                <= IdempotencyRecord.lifetimeMilliseconds
    }

    /// The entry's time by the clock of a mode.
    func time(isLive: Bool) -> Timestamp {
        stamp.advanced(byMilliseconds: isLive ? 0 : testLead ?? 0)
    }

    func line(of announcement: Announcement, _ payment: Payment) -> EventLine {
        EventLine(
            type: announcement.type, at: time(isLive: payment.isLive), requestID: requestID,
            subject: .payment(payment.id, version: payment.version, part: announcement.part))
    }
}

extension ShardEntry {
    var keepsEvents: Bool { if case .eventsKept? = events.first { true } else { false } }

    var isCorrected: Bool {
        events.contains { if case .clockCorrected = $0 { true } else { false } }
    }

    var testLead: Int64? {
        if events.count > 1, case .testClock(let lead) = events[1] { lead } else { nil }
    }

    var keepsTotals: Bool {
        if events.count > 2, case .countsInTotals = events[2] { true } else { false }
    }
}

extension ShardEvent {
    /// Whether its entry needs `allChangesTold`.
    var isToldInTwoWays: Bool {
        guard case .payment(_, _, let events) = self else { return false }
        return events.contains { $0.isToldInTwoWays }
    }
}

extension GatewayMachine {
    static func tell(
        _ lines: [EventLine], to owner: MerchantMode, _ group: GroupID,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        guard !lines.isEmpty else { return }
        let key = AggregateKey.feed(owner, in: group)
        var page = if case .feed(let page) = table.take(key) { page } else { FeedPage() }
        let era = shardFacts(group, table).era
        for var line in lines {
            line.era = era
            page.append(line)
            guard page.isFull else { continue }
            table.set(.feedPage(owner, FeedPage.index(of: page.first), in: group), .feed(page))
            page = FeedPage(first: page.next)
        }
        table.set(key, .feed(page))
    }

    /// Enters new refunds, disputes and warnings, and the payment of a customer, into their lists.
    static func list(
        _ events: [PaymentEvent], of payment: Payment, _ group: GroupID,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        func enter(_ kind: AggregateKind, _ number: Int, at created: Timestamp) {
            let owner = objectOwner(payment.merchant, isLive: payment.isLive)
            let place = PaymentIndexEntry(
                payment: payment.id, number: number, created: created, owner: owner)
            table.set(
                .place(kind, PartID(payment: payment.id, number: number), in: group), .place(place))
        }
        for event in events {
            switch event {
            case .refundCreated(let refund):
                enter(.refundPlace, refund.number, at: refund.created)
            case .disputeOpened(let dispute, _):
                enter(.disputePlace, dispute.number, at: dispute.opened)
            case .cleared(.fraudWarned(let at)):
                enter(.warningPlace, 0, at: at)
            case .disputeAnswered(let number, _, isSubmitted: true):
                let submission = Submission(
                    payment: payment.id, dispute: number,
                    number: payment.disputes[number].submissionCount)
                store(.submission(submission), group, &table)
            case .created, .updated:
                let customer = payment.terms.details.customer
                // A payment that never had one has no line.
                if case .created = event, customer == nil { continue }
                let place = PaymentIndexEntry(
                    payment: payment.id, number: 0, created: payment.created,
                    owner: customer.map {
                        objectOwner(payment.merchant, isLive: payment.isLive, of: $0)
                    } ?? "")
                table.set(.customerPayment(payment.id, in: group), .place(place))
            default:
                continue
            }
        }
    }

    /// Stores the next version of a merchant's object, and a copy for the event about it.
    static func change(
        _ record: MerchantRecord, _ type: EventType?, _ context: EntryContext,
        _ table: inout AggregateTable<GatewayAggregate>
    ) {
        let group = context.group
        let key = AggregateKey.record(record, in: group)
        let before = record.version == 1 ? nil : table[key]?.record
        var record = number(record, after: before, group, &table)
        // The session may have been erased since the decision.
        if case .checkout(.session(let old))? = before, old.isErased { record = record.erased }
        if case .method(var method) = record {
            // The card may have been resealed or erased since the decision.
            if case .method(let old)? = before { method = method.replacing(old) }
            record = .method(method)
            table.set(key, .method(method))
            index(method, after: before.flatMap { PaymentMethod(record: $0) }, context, &table)
        } else {
            table.set(key, .record(record))
        }
        schedule(record, after: before, context, &table)
        if context.keepsMentions {
            Mentions.update(
                key, from: Mentions.names(in: before), to: Mentions.names(in: record), &table)
        }
        if case .money(let money) = record { follow(money, before, context, &table) }
        // An automatic payout has its transactions from its creation on: one fact tells of both.
        if type == .payoutReconciled { tell(.payoutCreated, of: record, before, context, &table) }
        if let type { tell(type, of: record, before, context, &table) }
        if type != nil, case .method(let old)? = before, case .method(let method) = record {
            Mandates.tellEnd(from: old, to: method, context, &table)
        }
    }

    static func tell(
        _ type: EventType, of record: MerchantRecord, _ before: MerchantRecord?,
        _ context: EntryContext, _ table: inout AggregateTable<GatewayAggregate>
    ) {
        let group = context.group
        let owner = record.owner
        let number =
            if case .feed(let page) = table[.feed(owner, in: group)] { page.next } else {
                UInt64(1)
            }
        let copy = EventCopy(
            record: record.shownInEvents,
            before: type.isChange || type.isDeletion ? before?.shownInEvents : nil,
            at: context.stamp)
        table.set(.eventCopy(owner, number, in: group), .eventCopy(copy))
        let line = EventLine(
            type: type, at: context.time(isLive: owner.isLive), requestID: context.requestID,
            subject: .copy)
        tell([line], to: owner, group, &table)
    }
}

extension MerchantMode {
    /// The owner column of lists.
    package var listText: String { objectOwner(merchant, isLive: isLive) }

    package init(_ scope: PaymentScope) {
        self.init(merchant: scope.merchant, isLive: scope.isLive)
    }
}

extension MerchantRecord {
    /// Without the sealed card of a payment method.
    package var withoutSecrets: MerchantRecord {
        switch self {
        case .move(let move): .move(move.withoutSecrets)
        case .mail(let mail): .mail(mail.withoutSecrets)
        case .method(let method): .method(method.withoutSealedCard)
        case .credentials(let book): .credentials(book.withoutSecrets)
        case .cardFiles(let book): .cardFiles(book.withoutSecrets)
        default: self
        }
    }

    fileprivate var shownInEvents: MerchantRecord {
        if case .endpoint(let endpoint) = self { return .endpoint(endpoint.withoutSecrets) }
        if case .portalSession(let one) = self { return .portalSession(one.withoutSecrets) }
        return withoutSecrets
    }
}

extension RecordedPayment {
    /// Applies an event of this shard's log; see `Payment.mustEvolve`.
    mutating func mustEvolve(
        _ event: PaymentEvent, bytes: ArraySlice<UInt8>?, _ context: EntryContext
    ) {
        do throws(Misfit) {
            try evolve(event, at: context.stamp, keepsHistory: context.keepsEvents, bytes: bytes)
        } catch {
            preconditionFailure(
                "\(payment.id) at version \(payment.version) does not take \(event.name): "
                    + "\(error)")
        }
    }
}
