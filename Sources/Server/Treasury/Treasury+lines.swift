import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

/// The effects of a batch's lines, before they are committed together.
struct Intake {
    let source: ClearingSource
    /// The file's number or name.
    let file: String
    let day: CivilDay
    let now: Timestamp
    /// Their lanes are held.
    var payments: [(actor: TransactionActor, clearing: PaymentClearing)] = []
    var payouts: Set<PayoutID> = []
    var facts: [ShardEvent] = []
    /// The payment or payout of the present line, or its reference.
    var subject = ""
}

// Takes the lines of acquirers and banks, and finds what their files leave out.
extension Treasury {
    /// A file comes faster than the store writes: it waits above so many rows, 32 MiB.
    static let unwrittenCountMax = 8192

    /// Commits as much of the batch as can be decided now; nil for an unknown source.
    func take(_ batch: ClearingBatch) async -> ClearingCursor? {
        guard let source = sources.first(where: { $0.name == batch.file.header.source }) else {
            return nil
        }
        // A mistyped year would close every day until then.
        let header = batch.file.header
        guard header.day <= CivilDay(shard.clock.now(isLive: source.isLive)).advanced(by: 1) else {
            let reason = "its day, \(header.day), is in the future"
            return await inLane { await $0.obstruct(source.name, at: header.number, reason) }
        }
        if replica.unwrittenCount < Self.unwrittenCountMax {
            if !source.isBank {
                await prefetch(batch.entries.map(\.line), at: source.name)
            }
            await inLane { await $0.commit(batch, of: source) }
        }
        return await replica.cursor(of: source.name)
    }

    /// Nil for a link whose host repeats our references.
    private func finder(at link: String) -> AttemptFinder? {
        shard.routing.directory.connector(of: link).abilities.assignsReferences
            ? AttemptFinder(replica: replica, link: link) : nil
    }

    func prefetch(_ lines: [ClearingLine], at link: String) async {
        if let finder = finder(at: link) {
            return await prefetch(lines.flatMap { finder.keys($0.reference, MessageName($0)) })
        }
        await prefetch(lines.map(\.reference), at: link)
    }

    /// The attempt that an acquirer's line is about.
    func attempt(of line: ClearingLine, at link: String) async -> PaymentIndexEntry? {
        if let finder = finder(at: link) { return own(await finder.attempt(of: line)) }
        return await attempt(line.reference, at: link)
    }

    func prefetch(_ references: [String], at link: String) async {
        await prefetch(references.map { .attempt(link: link, reference: $0, in: group) })
    }

    private func prefetch(_ keys: [AggregateKey]) async {
        await replica.prefetch(keys)
        await replica.prefetch(
            keys.compactMap { key in
                if case .attempt(let place)? = replica.aggregate(key) {
                    .payment(place.payment, in: group)
                } else {
                    nil
                }
            })
    }

    private func commit(_ batch: ClearingBatch, of source: ClearingSource) async {
        var cursor = await replica.cursor(of: source.name)
        guard let entries = cursor.rest(of: batch) else { return }
        var intake = Intake(
            source: source, file: "\(batch.file.header.number)", day: batch.file.header.day,
            now: shard.clock.now(isLive: source.isLive))
        var (end, appliedCount) = (batch.end, 0)
        var breaks: [MoneyRow] = []
        var gauge = EntryGauge(shard)
        for entry in entries {
            if await gauge.isFull(with: intake.payments, breaks, intake.facts) {
                end = entry.place
                break
            }
            do throws(LineFault) {
                intake.subject = entry.line.reference
                if source.isBank {
                    try await take(ofBank: entry.line, &intake)
                } else {
                    try await take(ofAcquirer: entry.line, &intake)
                }
                appliedCount += 1
            } catch {
                guard case .broken(let kind, let detail) = error else {
                    end = entry.place
                    break
                }
                // An editor counts the header as line 1.
                let id = "\(source.name):\(intake.file):\(entry.place + 2)"
                var found = ClearingBreak(
                    id: id, kind: kind, source: source.name, subject: intake.subject,
                    detail: detail, since: intake.now
                ).with(money(of: entry.line, from: source), in: shard.host.clusterVersion)
                if kind != .duplicate { keep(LostLine(entry.line), in: &found) }
                breaks.append(.break(found))
                intake.facts += EarlyNotices(treasury: self).keeping(
                    EarlyLine(entry.line), of: found)
            }
        }
        let before = cursor
        cursor.advance(in: batch.file, to: end, applied: appliedCount, broken: breaks.count)
        if cursor != before, let progress = cursor.progress {
            let rows = breaks + [.cursor(cursor), .progress(progress)]
            if await propose(intake, with: rows), progress.isDone { wake() }
        }
        for (actor, _) in intake.payments { await actor.release() }
    }

    /// Lets the break of a restored shard keep its line.
    nonisolated func keep(_ line: @autoclosure () -> LostLine?, in found: inout ClearingBreak) {
        if shard.window[found.source] != nil, found.kind != .otherAcquirer { found.line = line() }
    }

    private func money(of line: ClearingLine, from source: ClearingSource) -> BreakMoney? {
        let own = shard.routing.links?.options(of: source.name)?.currencies
        return BreakMoney(line, source.isBank ? nil : own ?? .standard)
    }

    /// The effects of lines, in one entry with the position after them.
    func propose(_ intake: Intake, with rows: [MoneyRow]) async -> Bool {
        var facts = intake.facts + intake.payments.compactMap { $0.clearing.fact }
        facts += await Bookkeeper(treasury: self).consequences(of: intake.payments)
        let rows = await BreakDesk(treasury: self).admitting(rows)
        return await shard.propose(facts + [.stored(await lateArrivals(in: intake) + rows)])
    }

    private func take(ofAcquirer line: ClearingLine, _ intake: inout Intake) async throws(LineFault)
    {
        let lost = LostMoney(treasury: self)
        var known = await lost.place(of: .host(line), at: intake.source.name)
        if known == nil {
            for other in sources where await attempt(of: line, at: other.name) != nil {
                throw .broken(.otherAcquirer, "it was sent to \(other.name)")
            }
            known = try await lost.adoptUnknown(
                LostLine(line), at: intake.source.name, on: intake.day)
        }
        guard let place = known else {
            // In the API's units, as other breaks have their amounts.
            let currencies =
                shard.routing.links?.options(of: intake.source.name)?.currencies ?? .standard
            let amount = Currency(code: line.currency).flatMap {
                currencies.scale(of: $0).amount(ofUnits: line.amount)
            }
            throw .broken(
                .missingWithUs,
                "a \(line.kind.rawValue) of \(amount ?? line.amount) \(line.currency)")
        }
        intake.subject = place.payment.description
        let index =
            intake.payments.firstIndex { $0.actor.id == place.payment } ?? intake.payments.count
        if index == intake.payments.count { intake.payments.append(try await hold(place.payment)) }
        lost.prepare(
            &intake.payments[index].clearing, for: line, attempt: place.number, on: intake.day)
        try intake.payments[index].clearing.take(line, attempt: place.number)
    }

    func take(ofBank line: ClearingLine, _ intake: inout Intake) async throws(LineFault) {
        // Acquirers' transfers are booked by their own files, and only confirmed here.
        guard line.kind != .transfer else {
            let rows = await TransferMatcher(treasury: self).rows(booking: line, at: intake.source)
            if !rows.isEmpty { intake.facts.append(.stored(rows)) }
            return
        }
        if PayoutID(line.reference).map(intake.payouts.contains) == false {
            try await LostMoney(treasury: self).adoptPayout(of: line, at: intake.source)
        }
        guard let id = PayoutID(line.reference), let payout = await replica.payout(id),
            payout.terms.bank == intake.source.name
        else {
            let amount = line.amount == 0 ? "" : " of \(line.amount) \(line.currency)"
            throw .broken(.missingWithUs, "a \(line.kind.rawValue)\(amount)")
        }
        // An entry has one version of a payout.
        guard !intake.payouts.contains(id) else { throw .tooEarly }
        let facts = try await facts(of: line, from: intake.source, about: payout, at: intake.now)
        guard !facts.isEmpty else { return }
        intake.payouts.insert(id)
        intake.facts += facts
    }

    func attempt(_ reference: String, at link: String) async -> PaymentIndexEntry? {
        let key = AggregateKey.attempt(link: link, reference: reference, in: group)
        return if case .attempt(let place)? = await replica.fetch(key) { own(place) } else { nil }
    }

    /// A merchant's own account finds only that merchant's.
    func attempt(_ reference: String, at source: BookSource) async -> PaymentIndexEntry? {
        own(await shard.indexEntry(of: reference, at: source))
    }

    /// Nil for a row that a split has left behind.
    private func own(_ place: PaymentIndexEntry?) -> PaymentIndexEntry? {
        place.flatMap { shard.holds($0.payment.stem.slot) ? $0 : nil }
    }

    /// Throws for a payment that is gone: during the wait for its lane, a split or a later leader
    /// may have removed it.
    func hold(_ id: PaymentID) async throws(LineFault) -> (TransactionActor, PaymentClearing) {
        let actor = await shard.transaction(id)
        await actor.hold()
        guard let payment = await replica.payment(id) else {
            await actor.release()
            throw .broken(.missingWithUs, "its payment is gone")
        }
        let link = payment.attempts.last.flatMap { shard.routing.links?.options(of: $0.trace.link) }
        var context = DecisionContext(
            now: shard.clock.now(isLive: payment.isLive), link: nil,
            fees: await shard.decider.fees(of: payment.merchant),
            currencies: link?.currencies ?? .standard, clusterVersion: shard.host.clusterVersion)
        context.prices = shard.options.prices(of: await replica.account(payment.merchant))
        if payment.needsRates(for: context.fees) {
            context.converter = await shard.decider.converter(nil, isLive: payment.isLive)
        }
        return (actor, PaymentClearing(payment, in: context, window: shard.window))
    }

    // MARK: Overdue items

    /// Resolves the breaks of items that were overdue, and have come now.
    private func lateArrivals(in intake: Intake) async -> [MoneyRow] {
        var ids: [String] = []
        for case .recordChanged(.money(.payout(let payout)), _) in intake.facts where !payout.isOpen
        { ids.append(payout.id.description) }
        ids += intake.payments.flatMap { $0.clearing.endedBreaks }
        return await replica.lateRows(of: ids, "it came in file \(intake.file)")
    }

    /// The file of the next day may have an item of just before midnight.
    private static func isOverdue(_ created: Timestamp, on closed: CivilDay) -> Bool {
        CivilDay(created) < closed
    }

    /// The time that a request may spend in an acquirer's queues, and clocks may differ by.
    private static let cutOverMargin: Int64 = 600_000

    /// Once for each closing file: fails the unknown sales that it lacks, and reports the
    /// transactions.
    func sweep(_ source: ClearingSource) async {
        let cursor = await replica.cursor(of: source.name)
        guard source.makeReader == nil, let closing = cursor.closing, let cutOver = closing.cutOver,
            swept[source.name] != closing, cursor.next.place == 0
        else { return }
        swept[source.name] = closing
        await forEachOpen(.payment) { treasury, aggregate in
            guard case .payment(let recorded) = aggregate,
                recorded.payment.unknownSale?.trace.link == source.name,
                let changed = recorded.changed,
                changed.advanced(byMilliseconds: Self.cutOverMargin) < cutOver
            else { return }
            guard case (let actor, var clearing)? = try? await treasury.hold(recorded.payment.id)
            else {
                return
            }
            if clearing.payment.version == recorded.payment.version { clearing.failUnknownSale() }
            if let fact = clearing.fact { _ = await treasury.shard.proposeCertainly([fact]) }
            await actor.release()
        }
        await forEachOpen(.transaction) { treasury, aggregate in
            guard case .money(.transaction(let line)) = aggregate, line.awaitedLink == source.name,
                line.stamp < cutOver, Self.isOverdue(line.created, on: closing.day)
            else { return }
            await treasury.inLane { treasury in
                guard await treasury.replica.transaction(line.id)?.availableSince == nil else {
                    return
                }
                await treasury.report(
                    "\(line.id)", .missingWithThem, source,
                    subject: "\(PaymentID(stem: line.id.stem))",
                    "of \(CivilDay(line.created)), and in no file through \(closing.day)")
            }
        }
    }

    /// Records an overdue item, once. In the lane.
    func report(
        _ id: String, _ kind: ClearingBreak.Kind, _ source: ClearingSource, subject: String,
        _ detail: String, money: BreakMoney? = nil
    ) async {
        guard await replica.clearingBreak(id) == nil else { return }
        let now = shard.clock.now(isLive: source.isLive)
        await store([
            .break(
                ClearingBreak(
                    id: id, kind: kind, source: source.name, subject: subject, detail: detail,
                    since: now
                ).with(money, in: shard.host.clusterVersion))
        ])
    }
}

extension PaymentClearing {
    var fact: ShardEvent? {
        guard !events.isEmpty else { return nil }
        return .payment(
            PaymentScope(payment), base: payment.version - UInt64(events.count), events: events)
    }
}

extension AttemptFinder {
    /// A host's reference may look like another payment's, so all that the line says has to fit.
    fileprivate func attempt(of line: ClearingLine) async -> PaymentIndexEntry? {
        let name = MessageName(line)
        return await first(reference: line.reference, name: name) { attempt, payment in
            let isNamed =
                attempt.acquirerReference.withoutLeadingZeros == line.reference.withoutLeadingZeros
            guard let name else { return isNamed }
            // The reference of a lost approval is news.
            if name.names(attempt.trace) { return isNamed || attempt.hostFacts == nil }
            return isNamed && payment.effects.contains { name.names($0.trace) }
        }?.place
    }
}
