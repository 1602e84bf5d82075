import Clearing
package import Gateway
package import Payments
package import Primitives
import Records
package import StateStore

/// The facts of a row by which retention judges it.
package struct AgingObject: Sendable {
    /// The lane in which its changes are decided.
    enum Lane { case treasury, objects }

    let key: AggregateKey
    package var owner: MerchantMode
    /// Its creation, or its last change where that is known.
    package var lastUsed: Timestamp
    /// Whether that is a stamp in test mode too, and not a time of the test clock.
    var isStamped = false
    /// The stamp of the entry that a test payment's `lastUsed` is from, where that is known.
    var stampOfLastUse: Timestamp?
    package var isOpen = false
    /// It stays while one of these is used by another object: itself, and a card's customer.
    var anchors: [IdentifierStem] = []
    /// The cards, customer and session that stay for as long as it does.
    var uses: [IdentifierStem] = []
    /// The periods that erase it; none once it is erased.
    var erasedBy: [DataKind] = []
    /// The payment or payout that a break is about, and that has to go first.
    var parent: IdentifierStem?
    /// The source of a break, which gives the break's mode.
    var source: String?
    /// Whether it is in use until its merchant is closed.
    var endsWithAccount = false
    /// The customer of an open claim or contract, whose deletion ends that.
    package var party: CustomerID?
    /// The invoice that an unpaid payment is for. The payment is open as long as that.
    var claim: RecordID?
    /// As `Aging.keeper`.
    var keeper: CustomerID?
    /// Whether it stays for its customer's sake, without keeping that customer.
    package var outlastsPeriods = false
    /// The date of an invoice, a credit note or a copy, from which the period of `invoices` runs.
    var issued: Timestamp?
    /// A user that the index of mentions lacks: an invoice's subscription, an alias's customer.
    var partner: RecordID?
    var lane = Lane.treasury
    var mailbox: PaymentID?
    /// Grows with the number of its rows.
    var weight: UInt64 = 2

    /// Nil for a row that no period ends.
    package init?(_ key: AggregateKey, _ aggregate: GatewayAggregate) {
        self.key = key
        (owner, lastUsed) = (
            MerchantMode(merchant: .operators, isLive: true), Timestamp(milliseconds: 0)
        )
        let policy = key.kind.policy
        guard policy.turn != nil else { return nil }
        if case .period(let period, _) = policy.retention, period != .payments {
            // A guest's card is personal data too.
            erasedBy = period == .guestCards ? [.personalData, period] : [period]
        }
        switch aggregate {
        case .payment(let recorded): describe(recorded)
        case .money(.break(let found)) where found.kind != .file:
            (lastUsed, isOpen, source) = (found.since, found.resolution == nil, found.source)
            if found.booking?.isDue == true { isOpen = true }
            parent = PaymentID(found.subject)?.stem ?? PayoutID(found.subject)?.stem
        case .backup(.adopted(_, let payment)): parent = payment.stem
        case .backup(.charge(let charge)): parent = charge.payment.stem
        default:
            guard let record = aggregate.record else { return nil }
            describe(record)
        }
        if policy.retention == .withAccount {
            // It ages by the real clock only.
            owner = MerchantMode(merchant: owner.merchant, isLive: true)
            (lastUsed, endsWithAccount) = (Timestamp(milliseconds: .max), true)
        }
        guard let person = aggregate.person else { return }
        uses += person.objects.dropFirst() + [person.customer?.stem].compactMap { $0 }
        if aggregate.erased == aggregate { erasedBy = [] }
    }

    /// Keeps a claim or contract while both parties exist. A closed merchant may be opened again,
    /// so the periods then count from its closing.
    package mutating func awaitParties(merchantClosed closed: Timestamp?, customerExists: Bool) {
        guard customerExists else { return }
        if let closed { lastUsed = max(lastUsed, closed) } else { isOpen = true }
    }

    /// The kinds with such rows. Each comes before those that it uses.
    package static let kinds: [AggregateKind] = AggregateKind.all
        .compactMap { kind in kind.policy.turn.map { (turn: $0, kind: kind) } }
        .sorted { ($0.turn, $0.kind) < ($1.turn, $1.kind) }.map(\.kind)

    /// Whether a whole pass meets users of the first kind before it judges the second. Cards and
    /// customers keep each other.
    static func marks(_ user: AggregateKind, _ used: AggregateKind) -> Bool {
        if user == .method { return used == .customer || used == .method }
        guard let first = kinds.firstIndex(of: user), let second = kinds.firstIndex(of: used)
        else { return false }
        return first < second
    }

    private mutating func describe(_ recorded: RecordedPayment) {
        let payment = recorded.payment
        let source = BalanceTransaction.Source.payment(payment)
        var times = payment.ledger.map(\.at) + payment.attempts.map(\.created)
        times += payment.disputes.map(\.opened) + payment.surpluses.flatMap(\.ledger).map(\.at)
        (owner, lastUsed) = (source.owner, times.reduce(payment.created, max))
        lastUsed = max(lastUsed, recorded.changed ?? lastUsed)
        if !payment.isLive, case .settled? = recorded.events.last {
            stampOfLastUse = recorded.changed
        }
        isOpen =
            Self.isUnfinished(payment) || source.transactions.contains { $0.availableSince == nil }
        (anchors, mailbox) = ([payment.id.stem], payment.id)
        let details = payment.terms.details
        uses = [details.session?.stem, details.invoice?.stem].compactMap { $0 }
        if payment.amountReceived == 0 {
            claim = details.invoice.map { RecordID(.invoice, $0.stem) }
        }
        weight = payment.version
    }

    private static func isUnfinished(_ payment: Payment) -> Bool {
        if case .processing = payment.status { return true }
        if let review = payment.review, review.closing == nil { return true }
        for refund in payment.refunds { if case .pending = refund.state { return true } }
        return payment.hasUnfinishedWork || payment.expires != nil || payment.misplacedLoss > 0
            || payment.disputes.contains(where: \.status.isOpen)
            || payment.surpluses.contains(where: \.isHeld)
    }

    private mutating func describe(_ record: MerchantRecord) {
        let (header, aging) = (record.header, record.aging)
        (owner, lastUsed) = (header.owner, max(header.created, aging.lastUsed ?? header.created))
        (isOpen, isStamped) = (header.isOpen || aging.isUnfinished, !aging.followsTestClock)
        if aging.awaitsParties { party = header.person?.customer }
        keeper = aging.keeper
        anchors = [header.stem, aging.customer?.stem].compactMap { $0 }
        (uses, mailbox) = (aging.uses.map { [$0] } ?? [], aging.payment)
        if aging.customer != nil { erasedBy = [.customers] }
        switch record {
        case .invoice(let invoice):
            if invoice.number != nil { issued = invoice.finalization?.at }
            partner = invoice.subscription.map { RecordID(.subscription, $0.stem) }
        case .alias(let alias): partner = RecordID(.customer, alias.stem)
        case .creditNote(let note): issued = note.created
        case .keptDocument(let copy):
            issued = copy.issued
            // For legal holds.
            anchors += [copy.invoice.customer.stem, copy.invoice.payment?.stem].compactMap { $0 }
        default: break
        }
        if case .money = record { return }
        if mailbox == nil { lane = .objects }
    }

    /// The object's own row, and its lines in all indexes. Lines of due times expire by themselves.
    package func rows(of aggregate: GatewayAggregate) -> [AggregateKey] {
        var keys = [key] + Mentions.rows(of: key, aggregate).map { $0.key(in: key.group) }
        func add(_ kind: AggregateKind, _ id: String) {
            keys.append(AggregateKey(group: key.group, kind: kind, id: id))
        }
        for transaction in aggregate.transactions {
            add(.transaction, "\(transaction.id)")
            add(.share, "\(transaction.id)")
        }
        if case .record(.money(.payout(let payout))) = aggregate {
            add(.submission, "\(payout.id)")
            keys.append(.bookings(of: payout.id, in: key.group))
        }
        guard case .payment(let recorded) = aggregate else { return keys }
        let payment = recorded.payment
        func add(_ kind: AggregateKind, part: Int) {
            keys.append(.place(kind, PartID(payment: payment.id, number: part), in: key.group))
        }
        for refund in payment.refunds { add(.refundPlace, part: refund.number) }
        for dispute in payment.disputes {
            add(.disputePlace, part: dispute.number)
            for earlier in 0..<dispute.submissionCount {
                add(.submission, "\(payment.id):\(dispute.number):\(earlier + 1)")
            }
        }
        if payment.fraudWarning != nil { add(.warningPlace, part: 0) }
        if let review = payment.review { add(.reviewPlace, part: review.attempt) }
        return keys + [.customerPayment(payment.id, in: key.group)]
            + payment.attempts.flatMap { names(of: $0, payment.merchant) }
    }

    private func names(of attempt: Attempt, _ merchant: MerchantID) -> [AggregateKey] {
        let (link, group) = (attempt.trace.link, key.group)
        var keys = [
            AggregateKey.attempt(attempt.trace, attempt.arrangement, of: merchant, in: group)
        ]
        for trace in [attempt.trace] + (attempt.hold?.increments ?? []).map(\.trace)
        where trace.assigned != nil {
            keys.append(.attempt(link: link, message: MessageName(trace), in: group))
        }
        if let id = attempt.hostFacts?.id {
            keys.append(.attempt(link: link, hostReference: id, in: group))
        }
        return keys
    }
}
