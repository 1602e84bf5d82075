import Archive
import Clearing
import Cluster
import Connectors
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

// Adopts the money that has moved since the restored moment.

extension Adopter {
    /// The facts of one entry.
    private var factCountMax: Int { shard.options.bounds.batch(256) }
    /// No shard's counter gets this high, so such a reference is foreign.
    private static let sequenceMax: UInt64 = 1 << 40

    private var clerk: AdoptionClerk { AdoptionClerk(shard) }

    func adopt(_ records: [HostRecord], _ payouts: [BankOrder]) async throws -> BackupAnswer {
        await readMerchants()
        var (count, conflicts) = (0, [String]())
        var (facts, changed) = ([ShardEvent](), Set<PaymentID>())
        let removed = await replica.sweepRecord().movements
        for given in records {
            let record = given.record
            let known = await payment(of: given)
            if known == nil, removed.covers(attempt: given.ownReference, at: record.link) {
                continue
            }
            // A payment with two attempts has two records.
            if facts.count >= factCountMax || known.map({ changed.contains($0) }) == true {
                try await commitAdopted(facts)
                (facts, changed) = ([], [])
            }
            do throws(ClearingError) {
                let more = try await adopt(given, known)
                guard !more.isEmpty else { continue }
                facts += more
                count += await isCounted(more) ? 0 : 1
                if let known { changed.insert(known) }
            } catch { conflicts.append("\(record.link) \(record.reference): \(error)") }
        }
        if !facts.isEmpty { try await commitAdopted(facts) }
        for order in payouts {
            do { if try await adopt(order) { count += 1 } } catch let error as ClearingError {
                conflicts.append("\(order.bank) \(order.line.reference): \(error)")
            }
        }
        return .done(count: UInt64(count), conflicts: conflicts)
    }

    /// Whether a record's facts are of a payment that the report has from the replay already.
    private func isCounted(_ facts: [ShardEvent]) async -> Bool {
        guard let tally, let position = await replica.replayPosition() else { return false }
        for case .payment(let scope, _, _) in facts {
            guard let known = await replica.payment(scope.payment) else { return false }
            return tally.includes(known, position)
        }
        return false
    }

    private func commitAdopted(_ facts: [ShardEvent]) async throws {
        for case .payment(let scope, let base, let events) in facts where base > 0 {
            guard let old = await replica.payment(scope.payment), old.version == base else {
                continue
            }
            await RecordedApproval(events, of: old)?.commitAhead(in: shard)
        }
        let listed = await AdoptionClerk(shard).listing(facts)
        try await shard.commit(facts + listed)
        for case .payment(let scope, let base, _) in facts where base > 0 {
            guard let payment = await replica.payment(scope.payment) else { continue }
            await shard.billing?.follow(payment)
        }
    }

    /// Creates the payments that carried records name and no acquirer has, as canceled ones.
    func cancelUnsent() async throws {
        var facts: [ShardEvent] = []
        for (id, new) in (named?.creations ?? [:]).sorted(by: { $0.key.stem < $1.key.stem }) {
            // A shop that saw one of these canceled would charge it again.
            if named?.possiblyCharged.contains(id) == true { continue }
            guard await replica.payment(id) == nil else { continue }
            var payment = Payment(new)
            var traces = TraceAllocator(shard: 0, next: 0)
            let context = DecisionContext(
                now: shard.clock.now(isLive: payment.isLive), link: nil, fees: shard.options.fees)
            let decision = payment.decide(.cancel(reason: nil), in: context, traces: &traces)
            let events = try decision.get()
            for event in events { try payment.evolve(event) }
            facts.append(.payment(PaymentScope(payment), base: 0, events: [.created(new)] + events))
        }
        for start in stride(from: 0, to: facts.count, by: factCountMax) {
            try await shard.commit(Array(facts[start...].prefix(factCountMax)))
        }
    }

    /// This shard's claim on each record.
    func claims(_ named: [HostRecord], _ listed: [ProcessorRecord]) async throws -> BackupAnswer {
        await readMerchants()
        var claims: [AdoptionClaim] = []
        for given in named {
            let record = given.record
            // A parent may still have rows that it has given away.
            var isKnown = await payment(of: given).map { shard.holds($0.stem.slot) } == true
            var fits = merchants.contains { $0.stem.text.prefix(15) == record.merchant }
            if let name = given.names.first {
                let logged = laterAttempts["\(record.link) \(name.key)"] ?? []
                isKnown = isKnown || logged.contains { given.begins(with: $0.trace) }
                fits = !fitting(record, name).isEmpty
            }
            claims.append(isKnown ? .payment : fits ? .merchant : .unrelated)
        }
        for record in listed {
            let known = await payment(of: record.reference.attempt, at: record.source.link)
            let fits = merchants.contains(where: record.isOf)
            claims.append(
                known.map { shard.holds($0.stem.slot) } == true
                    ? .payment : fits ? .merchant : .unrelated)
        }
        // A merchant writes the references of its own account.
        try await skip(
            named.compactMap(\.ownReference)
                + listed.filter { $0.source.merchant == nil }.map(\.reference.attempt))
        return .claims(claims)
    }

    /// Keeps this shard from using its references again where a child adopts their payments.
    private func skip(_ references: [String]) async throws {
        let last = references.filter {
            AcquirerTrace.shard(ofReference: $0) == replica.group.rawValue
        }.compactMap { Base36.value($0.dropFirst(3)) }.filter { $0 < Self.sequenceMax }.max()
        let next = await replica.facts().nextTraceSequence
        guard let last, last >= next, await shard.isClosed else { return }
        try await shard.commit([.idRangesSkipped(eras: 0, traces: last + 1 - next)])
    }

    /// The merchants that have a record's number and terminal, each with its category.
    private func fitting(_ record: AcquirerRecord, _ name: MessageName) -> [(MerchantID, String)] {
        merchants.compactMap { merchant in
            guard let identity = shard.traces.identity(of: merchant, at: record.link),
                identity.merchantNumber == record.merchant,
                identity.terminals.contains(name.terminal), let category = identity.category
            else { return nil }
            return (merchant, category)
        }
    }

    /// Each record is of another attempt. Merchants' own accounts are left to their windows of
    /// doubt: a forged record must cause no conflict, and move no sequence.
    func adopt(listed all: [ProcessorRecord]) async throws -> BackupAnswer {
        await readMerchants()
        let hasWindow = shard.host.clusterVersion.supports(.windowOfDoubt)
        let records = all.filter { $0.source.merchant == nil || !hasWindow }
        var (count, conflicts, facts) = (0, [String](), [ShardEvent]())
        var salts: Set<String> = []
        // An earlier copy may have died with refunds that waited for its window.
        let window = await replica.windowOfDoubt()
        for (place, record) in records.enumerated() {
            // Two attempts of one payment have two records, whose references end alike.
            if !salts.insert(record.reference.salt).inserted, !facts.isEmpty {
                try await commitAdopted(facts)
                facts = []
            }
            do throws(ClearingError) {
                // Two clusters at one account have references that differ only in their ends.
                if records[..<place].last?.reference.attempt == record.reference.attempt {
                    throw ClearingError("another payment has this reference")
                }
                let more = try await adopt(record, in: window)
                facts += more
                if !more.isEmpty, await !isCounted(more) { count += 1 }
            } catch { conflicts.append("\(record.source) \(record.reference.attempt): \(error)") }
            if facts.count >= factCountMax || place == records.count - 1, !facts.isEmpty {
                try await commitAdopted(facts)
                facts = []
            }
        }
        return .done(count: UInt64(count), conflicts: conflicts)
    }

    private func adopt(_ record: ProcessorRecord, in window: WindowOfDoubt)
        async throws(ClearingError) -> [ShardEvent]
    {
        guard let link = shard.routing.links?.options(of: record.source.link) else {
            throw ClearingError("there is no such link")
        }
        let id = await payment(of: record.reference.attempt, at: link.name)
        let removed = await replica.sweepRecord().movements
        if id == nil, removed.covers(attempt: record.reference.attempt, at: link.name) { return [] }
        let known: Payment? = if let id { await replica.payment(id) } else { nil }
        // The link's own key may reach a merchant's account, whose money is paid out already.
        if known == nil, record.source.merchant == nil, link.payee == .merchant { return [] }
        guard let merchant = known?.merchant ?? merchants.first(where: record.isOf)
        else { throw ClearingError("its merchant is unknown") }
        let context = await clerk.context(of: merchant, at: link)
        if let known {
            var clearing = PaymentClearing(known, in: context, window: window)
            try clearing.adopt(record)
            await shard.billing?.recount(clearing.payment)
            return await clerk.facts(of: (clearing.payment, clearing.events))
                + clerk.repetition(from: known, to: clearing.payment)
                + clearing.breaksOfRepeatedRefunds.map { .stored([.break($0)]) }
        }
        let owner = MerchantMode(merchant: merchant, isLive: link.isLive)
        if record.payment(of: merchant) != nil, context.clusterVersion.supports(.derivedKeys) {
            var lost = try LostPayment(
                record, of: owner, beside: await clerk.namesakes(of: record, merchant),
                at: context.now, in: context, random: shard.random)
            try lost.adopt(record)
            guard lost.creation == nil else { return clerk.facts(of: lost) }
            return await clerk.facts(of: lost)
                + clerk.repetition(from: lost.clearing.original, to: lost.clearing.payment)
        }
        let new = try record.creation(for: owner, in: context, random: shard.random)
        let kept = await keepingID(new, of: record.reference.attempt, at: link.name)
        // Another cluster at this account has the same references, with other ends.
        let creation = kept.id.stem.text.suffix(5) == new.id.stem.text.suffix(5) ? kept : new
        let adopted = try record.events(adopting: Payment(creation), in: context)
        return clerk.facts(of: adopted, creation: creation)
    }

    private func payment(of reference: String, at link: String) async -> PaymentID? {
        let key = AggregateKey.attempt(link: link, reference: reference, in: replica.group)
        return if case .attempt(let place)? = await replica.fetch(key) { place.payment } else {
            nil
        }
    }

    private func payment(of given: HostRecord) async -> PaymentID? {
        guard let name = given.names.first else {
            return await payment(of: given.record.reference, at: given.record.link)
        }
        return await AttemptFinder(replica: replica, link: given.record.link)
            .first(reference: given.record.reference, name: name) { attempt, _ in
                given.begins(with: attempt.trace)
            }?.place.payment
    }

    private func adopt(_ given: HostRecord, _ id: PaymentID?) async throws(ClearingError)
        -> [ShardEvent]
    {
        let record = given.record
        guard let link = shard.routing.links?.options(of: record.link) else {
            throw ClearingError("there is no such link")
        }
        let known: Payment? = if let id { await replica.payment(id) } else { nil }
        let assigned = given.names.isEmpty ? nil : try origin(of: given, known)
        guard
            let merchant = assigned?.0 ?? known?.merchant
                ?? merchants.first(where: { $0.stem.text.prefix(15) == record.merchant }),
            assigned != nil || merchant.stem.text.hasPrefix(record.merchant)
        else { throw ClearingError("its merchant is unknown, or another") }
        let context = await clerk.context(of: merchant, at: link)
        var creation: PaymentCreated?
        if known == nil {
            let new = try record.creation(
                for: MerchantMode(merchant: merchant, isLive: link.isLive), in: context,
                random: shard.random, version: shard.host.clusterVersion)
            let reference = assigned?.1.reference ?? record.reference
            creation = await keepingID(new, of: reference, at: link.name)
        }
        let payment = known ?? Payment(creation!)
        let adopted = try shard.traces.use { traces in
            Result { () throws(ClearingError) -> (payment: Payment, events: [PaymentEvent]) in
                let adoption =
                    if let (_, first, category) = assigned {
                        try PaymentAdoption(
                            of: payment, to: given, from: first, category: category, in: context,
                            terminals: &traces.terminals)
                    } else {
                        try PaymentAdoption(
                            of: payment, to: record, facts: given.facts, in: context)
                    }
                return (adoption.payment, adoption.events)
            }
        }.get()
        guard let known else { return clerk.facts(of: adopted, creation: creation) }
        return await clerk.facts(of: adopted) + clerk.repetition(from: known, to: adopted.payment)
    }

    /// The merchant and first trace of a record of assigned terminals: by the restored payment, by
    /// the original's later log, or else by the one merchant that has this number and terminal.
    private func origin(of given: HostRecord, _ known: Payment?) throws(ClearingError) -> (
        MerchantID, AcquirerTrace, category: String
    ) {
        let (record, name) = (given.record, given.names[0])
        var logged = laterAttempts["\(record.link) \(name.key)"] ?? []
        if let known { logged = known.attempts.map { (known.merchant, $0.trace) } }
        if let (merchant, trace) = logged.last(where: { given.begins(with: $0.trace) }) {
            guard let assigned = trace.assigned, assigned.merchantNumber == record.merchant,
                name.names(trace)
            else { throw ClearingError("another payment has this reference") }
            return (merchant, trace, assigned.category)
        }
        let fitting = fitting(record, name)
        guard fitting.count == 1 else {
            throw ClearingError("\(fitting.count) merchants have its merchant number and terminal")
        }
        // The archive may lack the creation of another merchant, which had these names too.
        if shard.host.clusterVersion.supports(.windowOfDoubt),
            let common = shard.options.identities[record.link]?.common,
            common.merchantNumber == record.merchant, common.terminals.contains(name.terminal)
        {
            throw ClearingError("its merchant number and terminal are those of all merchants")
        }
        let assigned = shard.traces.assignment(of: fitting[0].0, at: record.link)
        if shard.host.clusterVersion.supports(.windowOfDoubt), assigned.merchantNumber == nil,
            assigned.terminals.isEmpty
        {
            throw ClearingError("only the node file names its merchant, and may be out of date")
        }
        let named = shard.options.identities[record.link].map { Array($0.merchants.keys) } ?? []
        for lost in named.sorted() where shard.holds(lost.stem.slot) && !merchants.contains(lost) {
            let identity = shard.traces.identity(of: lost, at: record.link)
            guard identity?.merchantNumber == record.merchant,
                identity?.terminals.contains(name.terminal) == true
            else { continue }
            throw ClearingError("it may be of \(lost), a merchant that the archive lacks")
        }
        let trace = shard.traces.use { traces in
            guard let sequence = given.ownReference.flatMap({ Base36.value($0.dropFirst(3)) })
            else { return traces.allocate(link: record.link, at: shard.clock.nextStamp()) }
            return AcquirerTrace(
                link: record.link,
                shard: AcquirerTrace.shard(ofReference: record.reference) ?? traces.shard,
                sequence: sequence,
                transmittedAt: shard.clock.nextStamp())
        }
        return (fitting[0].0, trace, fitting[0].1)
    }

    /// The balance follows once the acquirers' files are read again.
    private func adopt(_ order: BankOrder) async throws -> Bool {
        let facts = try await clerk.facts(ofPayout: order.line, at: order.bank, among: merchants)
        // Only a new payout has two facts.
        var named = facts.count > 1 ? await double(of: facts[0]) : []
        for fact in facts {
            try await shard.commit([fact] + named)
            named = []
        }
        return !facts.isEmpty
    }

    /// Two restores may have lost a payout and its repetition.
    private func double(of fact: ShardEvent) async -> [ShardEvent] {
        guard case .recordChanged(.money(.payout(let new)), _) = fact else { return [] }
        let query = AggregateQuery(
            group: shard.group, kind: .payout, owner: new.terms.owner.listText, limit: 100)
        let now = shard.clock.now(isLive: new.terms.owner.isLive)
        for case .record(.money(.payout(let lost))) in await replica.list(query) {
            if let found = new.double(of: lost, at: now, in: shard.host.clusterVersion) {
                return [.stored([.break(found)])]
            }
        }
        return []
    }
}
