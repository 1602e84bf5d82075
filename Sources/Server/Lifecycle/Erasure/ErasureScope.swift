import Cluster
package import Gateway
package import Payments
package import Primitives
package import Records
package import StateStore

/// The rows of some persons: objects of the customers, and objects of no customer with one of the
/// persons' cards, and the files of their disputes. Objects of other customers stay.
package struct ErasureScope: Sendable {
    /// The result of a search.
    package struct Findings: Sendable {
        /// The cards, payments and setup intents that the customer has or had.
        var objects: Set<IdentifierStem> = []
        /// The files that are or were evidence of those payments.
        var files: Set<FileID> = []
        /// Rows that still have personal data.
        var rows: [AggregateKey] = []
        /// The same for copies of files. Only payments lead to them, so that they go first.
        var fileRows: [AggregateKey] = []
        /// The rows that services have named as `CustomerTraces`.
        var traceRows: [AggregateKey] = []
        /// Objects that need their card.
        package var open: [PrivacyObstacle] = []
        /// All objects in the scope, erased ones too, and the events with copies of them.
        package var members: [PersonalObject] = []
        var events: [UInt64] = []
        /// The links of payments that could be refunded.
        var links: Set<String> = []
        /// The values of those rows, by which value lists may name the persons.
        package var values: Set<PersonalValue> = []

        /// The rows to erase, in the order of their erasure.
        package var orderedRows: [AggregateKey] {
            func rows(at step: KindPolicy.Step) -> [AggregateKey] {
                self.rows.filter { $0.kind.policy.step == step }
            }
            return rows(at: .mentions) + fileRows + [.owner, .objects, .copies].flatMap(rows)
                + traceRows
        }

        /// A legal hold on any of these forbids the erasure.
        var stems: [IdentifierStem] { members.map(\.stem) }

        mutating func add(_ other: Findings) {
            objects.formUnion(other.objects)
            files.formUnion(other.files)
            rows += other.rows
            fileRows += other.fileRows
            open += other.open
            members += other.members
            events += other.events
            links.formUnion(other.links)
            values.formUnion(other.values)
        }
    }

    /// The kinds with personal data.
    package static let kinds = AggregateKind.all.filter { $0.policy.step != nil }

    let customers: Set<CustomerID>
    /// Earlier copies of these may not name the customer yet.
    var objects: Set<IdentifierStem>
    /// The files that this erasure has removed.
    var files: Set<FileID> = []

    package init(customers: Set<CustomerID>, objects: Set<IdentifierStem>) {
        (self.customers, self.objects) = (customers, objects)
    }

    package func search(_ keys: [AggregateKey], _ aggregates: [GatewayAggregate]) -> Findings {
        var findings = Findings()
        for (key, aggregate) in zip(keys, aggregates) {
            if let file = aggregate.file {
                if key.kind == .file, file.payments.contains(where: { objects.contains($0.stem) }) {
                    findings.files.insert(file.id)
                }
                if files.contains(file.id), !file.name.isEmpty { findings.fileRows.append(key) }
            }
            guard let person = aggregate.person else { continue }
            let (owner, ids) = (person.customer, person.objects)
            guard owner.map(customers.contains) ?? ids.contains(where: objects.contains) else {
                continue
            }
            // All cards of a session are one person's.
            if owner != nil || key.kind == .session { findings.objects.formUnion(ids) }
            if aggregate.erased != aggregate { findings.rows.append(key) }
            findings.values.formUnion(PersonalValues(aggregate)?.all ?? [])
            let object = aggregate.personalObject
            if let object { findings.members.append(object) }
            switch aggregate {
            case .payment(let recorded):
                let payment = recorded.payment
                findings.files.formUnion(recorded.evidenceFiles)
                if let need = payment.need { findings.open.append(PrivacyObstacle(need, object)) }
                if payment.amountRefundable > 0, let link = payment.attempts.last?.trace.link {
                    findings.links.insert(link)
                }
            // One that only awaits the operator ends with its customer.
            case .record(.invoice(let invoice)) where invoice.collection != .held: break
            // The erasure keeps a queued one from being sent.
            case .record(.mail): break
            case .record(let record) where record.header.isOpen:
                findings.open.append(PrivacyObstacle(.unfinished, object))
            case .eventCopy:
                findings.events += key.id.split(separator: ":").suffix(1).compactMap { UInt64($0) }
            default: break
            }
        }
        return findings
    }
}

extension Payment {
    /// The reason why it needs its card, or its evidence.
    fileprivate var need: PrivacyObstacle.Reason? {
        if disputes.contains(where: \.status.isOpen) { return .disputed }
        if hasUnfinishedWork || hasDelayedCapture { return .unfinished }
        return openHold == nil ? nil : .uncaptured
    }
}

extension RecordedPayment {
    /// Also those that a later answer has replaced.
    fileprivate var evidenceFiles: [FileID] {
        guard !payment.disputes.isEmpty else { return [] }
        var entries = payment.disputes.flatMap(\.evidence)
        for case .disputeAnswered(_, let evidence, _) in events { entries += evidence }
        return entries.compactMap(\.evidenceFile)
    }
}

extension Outcome {
    fileprivate var person: DataSubject? {
        switch self {
        case .payment(let payment), .declined(let payment, _), .refund(let payment, _),
            .incrementDeclined(let payment, _, _):
            payment.person
        case .paymentMethod(let method): method.header.person
        case .record(let record): record.header.person
        case .refused(_, let payment): payment?.person
        }
    }
}

extension GatewayAggregate {
    /// Nil for a copy.
    fileprivate var personalObject: PersonalObject? {
        if case .payment(let recorded) = self {
            let payment = recorded.payment
            return PersonalObject(.payment, payment.id.stem, isLive: payment.isLive)
        }
        guard let record, let stem = record.stem else { return nil }
        return PersonalObject(.record(record.kind), stem, isLive: record.isLive)
    }

    /// A file, or its copy in an event or a stored answer.
    fileprivate var file: EvidenceFile? {
        var record: MerchantRecord?
        switch self {
        case .record(let stored): record = stored
        case .eventCopy(let copy): record = copy.record
        case .idempotency(let key, _):
            if case .completed(.record(let answered)) = key.state { record = answered }
        default: break
        }
        return if case .money(.file(let file))? = record { file } else { nil }
    }

    var person: DataSubject? {
        switch self {
        case .payment(let recorded): recorded.payment.person
        case .method(let method): method.header.person
        case .record(let record): record.header.person
        case .eventCopy(let copy): copy.record.header.person
        case .idempotency(let record, _):
            if case .completed(let outcome) = record.state { outcome.person } else { nil }
        case .books, .backup, .shard, .attempt, .due, .feed, .delivery, .place, .money, .totals,
            .turnover, .auditPlace, .changes, .postings, .opaque:
            nil
        }
    }
}
