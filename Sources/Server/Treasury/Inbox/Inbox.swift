import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import StateStore

// A shard's side of one source's foreign files.
//
//   a file ────▶ lane ─▶ the register: new, a repeat, longer, refused (`Arrival`)
//   a portion ─▶ lane ─▶ its payments' lanes ─▶ one entry: events, breaks, books, place, cursor
//
// An acquirer's line is booked once, as a processor's is: against its payment, against an account
// of the acquirer, or as a break against suspense.
struct Inbox {
    let treasury: Treasury
    let source: ClearingSource
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }
    private var now: Timestamp { shard.clock.now(isLive: source.isLive) }
    /// Begins the label under which a file is fed to `review`.
    private static let again = "again:"

    /// Nil when a change was not committed.
    func answer(_ ask: InboxAsk) async -> InboxAnswer? {
        shard.host.noteInUse(.foreignFiles)
        switch ask {
        case .unseen(let versions):
            let rows = versions.map { InboxRow.seen(source: source.name, $0) }
            await replica.prefetch(rows.map { MoneyRow.inbox($0).key(in: replica.group) })
            var unseen: [Int] = []
            for (place, row) in rows.enumerated() where await replica.inboxRow(row.id) != row {
                unseen.append(place)
            }
            return .places(unseen)
        case .equalFees(let sales): return .places(await withEqualFees(among: sales))
        case .offer(let file): return await inLane { await admit(file).map { .verdict($0) } }
        case .portion(let portion) where portion.label.hasPrefix(Self.again):
            return await inLane { await review(portion).map { .verdict($0) } }
        case .portion(let portion): return await take(portion).map { .verdict($0) }
        case .refusals(let refusals): return await inLane { await note(refusals) ? .done : nil }
        case .announce(let number, let amounts):
            return await inLane {
                let watch = TransferMatcher(treasury: treasury)
                let inAPIUnits = amounts.map { watch.amount(inUnitsOf: source, $0) }
                let rows = await watch.rows(announcing: inAPIUnits, file: "\(number)", of: source)
                return await store(rows) ? .done : nil
            }
        case .repeats(let label, let marks):
            return await inLane {
                let counter = await RowCounter(marks, file: label, of: source, treasury)
                return await store(counter.subtracting(marks)) ? .done : nil
            }
        case .rows(let count):
            var rows = await replica.inboxRows(InboxRow.list(of: source.name), count: count)
            for case .transfer(let one) in await replica.inboxRows(
                InboxRow.transferList, count: count * treasury.sources.count)
            where one.link == source.name && one.amount.units != 0 { rows.append(.transfer(one)) }
            return .rows(rows + [await row("books")].compactMap { $0 })
        }
    }

    private func inLane<Value>(_ work: () async -> Value) async -> Value {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        return await work()
    }

    private func store(_ rows: [MoneyRow]) async -> Bool {
        guard !rows.isEmpty else { return true }
        let isStored = await treasury.store(rows)
        await treasury.wake()
        return isStored
    }

    private func row(_ key: String) async -> InboxRow? {
        await replica.inboxRow(InboxRow.id(key, of: source.name))
    }

    private func arrival(_ label: String) async -> Arrival? {
        if case .arrival(let found)? = await row(label) { found } else { nil }
    }

    private func arrival(marked keys: [String]) async -> Arrival? {
        for key in keys {
            if case .mark(_, _, let label)? = await row(key) { return await arrival(label) }
        }
        return nil
    }

    // MARK: Files

    private func admit(_ file: ForeignFile) async -> FileVerdict? {
        let copy = await arrival(marked: Admission.marks(ofCopies: file))
        let namesake = await arrival(marked: [Admission.mark(ofID: file)].compactMap { $0 })
        let admission = Admission(file, of: source.name, copy: copy, namesake: namesake, at: now)
        if let first = copy ?? namesake, copy != nil || admission.arrival?.label == first.label,
            first.key != file.version.key, source.mapping != nil,
            shard.window[source.name]?.mayExplain(file.day ?? CivilDay(now)) == true,
            await row(Self.again + file.version.key + first.label) == nil
        {
            return .wanted(label: Self.again + first.label, from: 0)
        }
        var rows: [InboxRow] =
            admission.verdict == .known ? [.seen(source: source.name, file.version)] : []
        var transfers: [MoneyRow] = []
        if let arrival = admission.arrival {
            // A repeat keeps the time at which it was first seen.
            let isListed = await replica.inboxRow(InboxRow.arrival(arrival).id) != nil
            if arrival.original == nil || !isListed { rows.append(.arrival(arrival)) }
            rows += admission.marks.map {
                .mark(source: source.name, key: $0, label: arrival.label)
            }
            if arrival.original == nil {
                transfers = await TransferMatcher(treasury: treasury).rows(
                    announcing: file.transfers, file: arrival.label, of: source)
            }
        }
        return await store(rows.map(MoneyRow.inbox) + transfers) ? admission.verdict : nil
    }

    /// Passes a file that has the lines of an earlier one under another name, before it counts as
    /// a repeat or a longer version. Its rows may be second movements of a window of doubt.
    private func review(_ portion: InboxPortion) async -> FileVerdict? {
        let (key, label) = (portion.version.key, String(portion.label.dropFirst(Self.again.count)))
        guard let first = await arrival(label) else { return nil }
        var rows: [MoneyRow] = []
        for entry in portion.entries where entry.place < first.lines.count {
            let id = "\(first.id)-\(key.prefix(12)):\(entry.place + 1)"
            guard entry.line.mark?.isExact != true, await mayBeRepetition(entry.line),
                await replica.clearingBreak(id) == nil
            else { continue }
            rows += doubt(about: entry.line, id: id, in: "a file that repeats \(first.name)")
        }
        let mark = InboxRow.mark(source: source.name, key: Self.again + key + label, label: "")
        if portion.end == portion.lines.count { rows.append(.inbox(mark)) }
        return await store(rows) ? .wanted(label: portion.label, from: portion.end) : nil
    }

    /// Opens a break for each refused file, and resolves those of files that are no longer refused.
    private func note(_ refusals: [FileRefusal]) async -> Bool {
        let before =
            if case .refused(_, let ids)? = await row("refused") { ids } else { [String]() }
        var (ids, rows) = ([String](), [MoneyRow]())
        for refusal in refusals {
            let id = "\(source.name):\(refusal.key.prefix(12))"
            let isKnown = before.contains(id)
            if isKnown || refusal.reason != nil { ids.append(id) }
            let told = isKnown ? await replica.clearingBreak(id)?.detail : nil
            guard let reason = refusal.reason, reason != told else { continue }
            rows.append(
                .break(
                    ClearingBreak(
                        id: id, kind: .file, source: source.name, subject: refusal.name,
                        detail: reason, since: now)))
        }
        for id in before where !ids.contains(id) {
            rows += await replica.resolution(of: id, "the file was replaced, removed or read")
        }
        if ids != before { rows.append(.inbox(.refused(source: source.name, ids))) }
        // Also the break that a version before 11 has opened.
        var cursor = await replica.cursor(of: source.name)
        if cursor.obstacle != nil {
            cursor.obstacle = nil
            rows.append(.cursor(cursor))
        }
        return await store(rows)
    }

    // MARK: Lines

    /// Commits as much of the portion as can be decided now.
    private func take(_ portion: InboxPortion) async -> FileVerdict? {
        if replica.unwrittenCount < Treasury.unwrittenCountMax {
            let lookups = portion.entries.compactMap { entry -> ClearingLine? in
                if case .acquirer(let line) = entry.line.content { line.lookup } else { nil }
            }
            if !lookups.isEmpty { await treasury.prefetch(lookups, at: source.name) }
            await inLane { await commit(portion) }
        }
        guard let file = await arrival(portion.label), file.lines == portion.lines else {
            return .refused("another version of it is being read")
        }
        return file.isDone ? .known : .wanted(label: file.label, from: file.place)
    }

    private func commit(_ portion: InboxPortion) async {
        guard var file = await arrival(portion.label), !file.isDone, file.lines == portion.lines,
            portion.start <= file.place, file.place <= portion.end
        else { return }
        var books = BookAccount(BookSource(link: source.name, merchant: nil))
        if case .books(let found)? = await row("books") { books = found }
        guard books.hasRoom else { return }
        books.itemize(isLive: source.isLive, in: shard.host.clusterVersion)
        var intake = Intake(source: source, file: file.name, day: file.day, now: now)
        var (end, appliedCount, rows) = (portion.end, 0, [MoneyRow]())
        let entries = portion.entries.filter { $0.place >= file.place }
        var counter = await RowCounter(
            entries.compactMap(\.line.mark), file: file.label, of: source, treasury)
        var gauge = EntryGauge(shard)
        for entry in entries {
            if await gauge.isFull(with: intake.payments, rows, intake.facts) {
                end = entry.place
                break
            }
            let (mark, id) = (entry.line.mark, "\(file.id):\(entry.place + 1)")
            let isDoubtful = counter.isDoubtful(mark)
            let isAwaited = isDoubtful ? await awaits(entry.line, &intake) : false
            guard counter.isNew(mark, at: entry.place, isAwaited: isAwaited) else {
                let mayBeDouble = isDoubtful ? await mayBeRepetition(entry.line) : false
                if await counter.staysInDoubt(entry.line) || mayBeDouble {
                    rows += doubt(about: entry.line, id: id, in: file.name)
                }
                continue
            }
            do throws(LineFault) {
                try await take(entry.line.content, &intake, &books)
                appliedCount += 1
            } catch {
                guard case .broken(let kind, let detail) = error else {
                    end = entry.place
                    counter.putBack(mark)
                    break
                }
                var found = ClearingBreak(
                    id: id, kind: kind, source: source.name,
                    subject: ForeignText.shown(intake.subject, countMax: 64),
                    detail: "\(detail), in line \(entry.line.row) of \(file.name)",
                    since: intake.now
                ).with(BreakMoney(entry.line.content), in: shard.host.clusterVersion)
                treasury.keep(lost(entry.line.content), in: &found)
                rows.append(.break(found))
                intake.facts += EarlyNotices(treasury: treasury).keeping(
                    EarlyLine(entry.line.content), of: found)
            }
        }
        if end > file.place || file.lines.count == 0, let counted = await counter.rows() {
            var cursor = await replica.cursor(of: source.name)
            file.advance(
                to: end, applied: appliedCount, broken: rows.count, at: intake.now, &cursor)
            rows += [.cursor(cursor), .inbox(.arrival(file))] + counted
            if !source.isBank { rows.append(.inbox(.books(books))) }
            if file.isDone {
                rows.append(.inbox(.seen(source: source.name, portion.version)))
                rows += await replica.resolution(of: file.id, "it was read to its end")
            }
            if await treasury.propose(intake, with: rows), file.isDone { await treasury.wake() }
        }
        for (actor, _) in intake.payments { await actor.release() }
    }

    /// Nil unless the shard was restored.
    private func lost(_ content: ForeignLine.Content) -> LostLine? {
        guard shard.window[source.name] != nil else { return nil }
        return LostLine(
            content, shard.routing.links?.options(of: source.name)?.currencies ?? .standard)
    }

    private func doubt(about row: ForeignLine, id: String, in file: String) -> [MoneyRow] {
        let isConfirmed = row.mark?.share.units != 0 && source.isConfirmed(among: treasury.sources)
        guard case .acquirer(let line) = row.content,
            let money = line.moneyInDoubt(isConfirmed: isConfirmed)
        else { return [] }
        let found = ClearingBreak(
            id: id, kind: .duplicate, source: source.name, subject: "-",
            detail: "\(ClearingBreak.equalRow), so the \(line.kind.rawValue) of \(line.net.units) "
                + "\(line.net.currency) in line \(row.row) of \(file) was not counted",
            since: now)
        return [.break(found.with(money, in: shard.host.clusterVersion))]
    }

    private func withEqualFees(among sales: [AcquirerLine]) async -> [Int] {
        await treasury.prefetch(sales.compactMap(\.lookup), at: source.name)
        var found: [Int] = []
        for (index, sale) in sales.enumerated() {
            guard let lookup = sale.lookup, let day = sale.day,
                let place = await treasury.attempt(of: lookup, at: source.name),
                let payment = await replica.payment(place.payment)
            else { continue }
            if payment.mayHaveEqualFees(on: day) { found.append(index) }
        }
        return found
    }

    private func mayBeRepetition(_ row: ForeignLine) async -> Bool {
        guard let doubt = shard.window[source.name], case .acquirer(let line) = row.content,
            let lookup = line.lookup
        else { return false }
        let place = await treasury.attempt(of: lookup, at: source.name)
        let payment: Payment? = if let place { await replica.payment(place.payment) } else { nil }
        return doubt.mayHaveRepeated(line, of: payment)
    }

    private func awaits(_ row: ForeignLine, _ intake: inout Intake) async -> Bool {
        guard case .acquirer(let line) = row.content, let lookup = line.lookup,
            let place = await treasury.attempt(of: lookup, at: source.name),
            let index = try? await hold(place.payment, in: &intake)
        else { return false }
        return intake.payments[index].clearing.awaits(
            line, minutesAhead: source.mapping?.minutesAhead ?? 0)
    }

    private func take(
        _ content: ForeignLine.Content, _ intake: inout Intake, _ books: inout BookAccount
    )
        async throws(LineFault)
    {
        switch content {
        case .ignored: break
        case .unclear(let text):
            intake.subject = "-"
            throw .broken(.state, ForeignText.shown(text))
        case .bank(let line):
            intake.subject = line.reference
            try await treasury.take(ofBank: line, &intake)
        case .debit(var line):
            intake.subject = "\(line.reference)"
            do throws(LineFault) {
                let account = try await account(of: &line, &intake)
                // The debit's failure is committed all the same.
                if account == .suspense, line.kind == .returned,
                    shard.host.clusterVersion.supports(.breakActions)
                {
                    throw .broken(.state, "the bank takes back a debit that no credit has settled")
                }
                let own = PostingSubject(intake.subject, among: intake.payments)
                try books.post(line, against: account, of: own, at: intake.now)
            } catch {
                if error != .tooEarly { try books.post(line, against: .suspense, at: intake.now) }
                throw error
            }
        case .acquirer(let line):
            intake.subject = line.reference.isEmpty ? "-" : line.reference
            let isPaid = source.mapping?.paysEachBatch ?? false
            var suspended = books
            // First, so that no payment is settled by a line that cannot be booked.
            try suspended.post(line, against: .suspense, isPaid: isPaid, at: intake.now)
            do throws(LineFault) {
                let account = try await account(of: line, &intake)
                let own = PostingSubject(intake.subject, among: intake.payments)
                try books.post(line, against: account, isPaid: isPaid, of: own, at: intake.now)
            } catch {
                if error != .tooEarly { books = suspended }
                throw error
            }
        }
    }

    private func account(of line: inout DebitLine, _ intake: inout Intake) async throws(LineFault)
        -> LedgerAccount
    {
        let money = LostMoney(treasury: treasury)
        let own = try await money.naming(lost(.debit(line)), by: source)
        // The adoption enters the payment's lane, so the lines before it are committed first.
        if case .processor(let named)? = own,
            intake.payments.contains(where: { $0.actor.id == named.reference?.payment })
        {
            throw .tooEarly
        }
        _ = try await money.adoptUnknown(own, at: source.name, on: intake.day)
        guard let place = await treasury.attempt(line.reference.attempt, at: source.name),
            let payment = await replica.payment(place.payment),
            BookSource(link: source.name, merchant: nil).made(
                payment.attempts[place.number], of: payment, named: line.reference)
        else { throw .broken(.missingWithUs, "a line \(line.kind.rawValue) of \(line.amount) eur") }
        let index = try await hold(place.payment, in: &intake)
        return try intake.payments[index].clearing.take(&line, attempt: place.number)
    }

    /// Returns its place among the payments of the intake.
    private func hold(_ payment: PaymentID, in intake: inout Intake) async throws(LineFault) -> Int
    {
        intake.subject = payment.description
        if let index = intake.payments.firstIndex(where: { $0.actor.id == payment }) {
            return index
        }
        intake.payments.append(try await treasury.hold(payment))
        return intake.payments.count - 1
    }

    private func account(of line: AcquirerLine, _ intake: inout Intake) async throws(LineFault)
        -> LedgerAccount
    {
        if let account = line.account { return account }
        let (money, own, day) = (
            LostMoney(treasury: treasury), lost(.acquirer(line)), line.day ?? intake.day
        )
        var known: PaymentIndexEntry?
        if let lookup = line.lookup { known = await treasury.attempt(of: lookup, at: source.name) }
        if known == nil {
            for other in treasury.sources where !other.isBank {
                guard let lookup = line.lookup,
                    await treasury.attempt(of: lookup, at: other.name) != nil
                else { continue }
                throw .broken(.otherAcquirer, "it was sent to \(other.name)")
            }
            known = try await money.adoptUnknown(own, at: source.name, on: day)
        }
        guard let place = known else {
            throw .broken(
                .missingWithUs,
                "a line \(line.kind.rawValue) of \(line.gross.units) \(line.gross.currency)")
        }
        let index = try await hold(place.payment, in: &intake)
        if case .host(let host)? = own {
            money.prepare(
                &intake.payments[index].clearing, for: host, attempt: place.number, on: day)
        }
        return try intake.payments[index].clearing.take(line, attempt: place.number)
    }
}

extension Replica where Machine == GatewayMachine {
    func inboxRow(_ id: String) async -> InboxRow? {
        let key = AggregateKey(group: group, kind: .progress, id: id)
        return if case .money(.inbox(let row))? = await fetch(key) { row } else { nil }
    }

    /// The newest of a list.
    fileprivate func inboxRows(_ name: String, count: Int) async -> [InboxRow] {
        await list(AggregateQuery(group: group, kind: .progress, owner: name, limit: count))
            .compactMap { if case .money(.inbox(let row)) = $0 { row } else { nil } }
    }

    /// The row that resolves a break, if that is open.
    func resolution(of id: String, _ note: String) async -> [MoneyRow] {
        guard var found = await clearingBreak(id), found.resolution == nil else { return [] }
        found.resolution = note
        return [.break(found)]
    }
}
