import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import ISO20022
import Links
import Payments
import Primitives
import Records
import StateStore
import Topology

// Adopts the payments and payouts that a restore has lost, in an open shard.
//
//   a line, a list, a notice ─▶ its attempt is unknown ─▶ it names a merchant ─▶ one entry
//                                                       └─▶ a break, until an operator names one
//
// That entry writes the index of attempts, so any further record finds the payment, and is taken as
// usual. All of it runs in the treasury's lane, and `tooEarly` means that nothing was committed.
struct LostMoney {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }
    private var clerk: AdoptionClerk { AdoptionClerk(shard) }

    /// Adopts the unknown payment of a file's line if its merchant is certain, and returns its
    /// attempt. Throws only `tooEarly`, and the fault of a line that waits for an `IdentityWord`.
    func adoptUnknown(_ line: LostLine?, at link: String, on day: CivilDay) async throws(LineFault)
        -> PaymentIndexEntry?
    {
        guard let line, !line.isRefund, shard.window[link]?.mayExplain(day) == true else {
            return nil
        }
        switch line {
        case .processor(var own):
            // A statement may be read long after its day.
            own.at = shard.window[link]?.from
            try await adoptUnknown(in: [own], of: BookSource(link: link, merchant: nil))
        case .host(let own):
            guard let merchant = await merchant(of: own, at: link) else { return nil }
            let word = IdentityWord(treasury: treasury, link: link)
            if let fault = await word.fault(fitting: merchant) { throw fault }
            do { try await create(own, at: link, for: merchant) } catch {
                if error == .tooEarly { throw error }
            }
        }
        return await place(of: line, at: link)
    }

    /// Gives an unknown debit's line the reference that names its payment and merchant. The record
    /// of its order begins with that, unless it is older or removed. Throws only `tooEarly`.
    func naming(_ line: LostLine?, by source: ClearingSource) async throws(LineFault) -> LostLine? {
        guard case .processor(var own)? = line, own.kind == .capture, let short = own.reference,
            await treasury.attempt(short.attempt, at: source.name) == nil
        else { return line }
        let path = "\(source.folder.sent)/\(DebitReference(short, isRefund: false))"
        let found = await treasury.inFolder(of: source) { files -> [UInt8] in
            try files.revision(of: path) == nil
                ? [] : files.read(path, at: 0, count: ProcessorReference.characterCountMax)
        }
        guard let bytes = found else { throw .tooEarly }
        guard let whole = (try? TextDecoder.text(bytes)).flatMap(ProcessorReference.init),
            whole == short
        else { return line }
        own.reference = whole
        return .processor(own)
    }

    /// Adopts the unknown payments of a processor's lines.
    func adoptUnknown(in lines: [BookLine], of source: BookSource) async throws(LineFault) {
        let captures = lines.filter { $0.kind == .capture }
        // Only their refunds tell which of several credits has paid.
        let refunds = lines.filter { $0.kind == .refund }
        let paidTwice = ProcessorRecord.all(in: captures + refunds, of: source).filter {
            Set($0.lines.compactMap(\.credit?.id)).count > 1
        }
        guard await adopt(listed: paidTwice) else { throw .tooEarly }
        for record in ProcessorRecord.all(in: captures, of: source) {
            try await adoptUnknown(record)
        }
    }

    /// Adopts a line for the merchant that an operator names, and returns its payment.
    func adopt(_ line: LostLine, at link: String, for merchant: MerchantID, isTrial: Bool)
        async throws(LineFault) -> PaymentID?
    {
        let known = await place(of: line, at: link)
        if let known, await replica.payment(known.payment)?.merchant != merchant {
            throw .broken(.state, "it is of \(known.payment), which is another merchant's")
        }
        guard known != nil || !line.isRefund else {
            throw .broken(.state, "its payment is unknown: adopt the line of the charge first")
        }
        // A merchant that the restore has lost may have been created anew since.
        if await !treasury.merchantsOfWindow().contains(merchant) {
            await treasury.forgetMerchants()
        }
        guard await treasury.merchantsOfWindow().contains(merchant) else {
            throw .broken(.state, "there is no such merchant")
        }
        guard !isTrial else { return known?.payment }
        switch line {
        case .host(let own) where known == nil: try await create(own, at: link, for: merchant)
        case .host: break
        case .processor(let own):
            let source = BookSource(link: link, merchant: nil)
            for record in ProcessorRecord.all(in: [own], of: source) where known == nil {
                try await create(record, for: merchant)
            }
        }
        guard let place = await place(of: line, at: link) else { throw .tooEarly }
        try await complete(place, with: line, from: BookSource(link: link, merchant: nil))
        return place.payment
    }

    /// The attempt of a line. The names of a lost capture or refund are news, so a host's own
    /// reference alone finds theirs.
    func place(of line: LostLine, at link: String) async -> PaymentIndexEntry? {
        switch line {
        case .processor(let own):
            return await treasury.attempt(own.reference?.attempt ?? "", at: link)
        case .host(var own):
            if let found = await treasury.attempt(of: own, at: link) { return found }
            guard own.kind != .sale, shard.window[link] != nil else { return nil }
            own.item = ""
            return await treasury.attempt(of: own, at: link)
        }
    }

    /// Prepares a payment for a host's line of this day.
    func prepare(
        _ clearing: inout PaymentClearing, for line: ClearingLine, attempt: Int, on day: CivilDay?
    ) {
        let link = clearing.payment.attempts[attempt].trace.link
        guard let doubt = shard.window[link], day.map(doubt.mayExplain) != false else { return }
        let offer = shard.options.offer(isLive: doubt.isLive)
        clearing.adopt(line, attempt: attempt, offer: offer) { freshTrace(at: link).sequence }
    }

    private func complete(_ place: PaymentIndexEntry, with line: LostLine, from source: BookSource)
        async throws(LineFault)
    {
        try await change(place) { clearing in
            switch line {
            case .host(let own): prepare(&clearing, for: own, attempt: place.number, on: nil)
            case .processor(let own):
                for record in ProcessorRecord.all(in: [own], of: source) {
                    try? clearing.adopt(record)
                }
            }
        }
    }

    private func change(_ place: PaymentIndexEntry, _ edit: (inout PaymentClearing) -> Void)
        async throws(LineFault)
    {
        guard await replica.payment(place.payment) != nil else { return }
        var (actor, clearing) = try await treasury.hold(place.payment)
        edit(&clearing)
        let facts = await Bookkeeper(treasury: treasury).facts(of: [(actor, clearing)])
        let isCommitted = facts.isEmpty ? true : await shard.proposeCertainly(facts)
        await actor.release()
        guard isCommitted else { throw .tooEarly }
    }

    // MARK: Hosts

    /// The merchant that a host's line names if this node's file is right; nil if that is not
    /// certain. A shard's only merchant is not, as the archive may lack the creation of another.
    func merchant(of line: ClearingLine, at link: String) async -> MerchantID? {
        guard let doubt = shard.window[link], !doubt.hasAllAttempts, doubt.closer != .adoption
        else { return nil }
        let (name, number) = (MessageName(line), line.particulars.merchant.withoutLeadingZeros)
        func has(_ identity: AcquirerIdentity?) -> (number: Bool, terminal: Bool) {
            let terminals = identity?.terminals.map(\.withoutLeadingZeros) ?? []
            return (
                number.isEmpty || identity?.merchantNumber?.withoutLeadingZeros == number,
                name.map { terminals.contains($0.terminal.withoutLeadingZeros) } ?? true
            )
        }
        let common = shard.options.identities[link]?.common
        // The link's own names fit every new merchant, and others may be shared across shards.
        let isNamed =
            common == nil
            ? !number.isEmpty : has(common) != (true, true) && isOnlySender(of: line, at: link)
        guard isNamed else { return nil }
        // The rows of `MoveMarks`.
        for id in common == nil ? [] : line.identityKeys.map({ InboxRow.id($0, of: link) }) {
            guard case .mark(_, _, let until)? = await replica.inboxRow(id) else { continue }
            if Int64(until) ?? .max > doubt.from.milliseconds { return nil }
        }
        let known = await treasury.merchantsOfWindow()
        // The file may name a merchant whose creation the archive lacks.
        let named = shard.options.identities[link].map { Array($0.merchants.keys) } ?? []
        let fitting = Set(known + named.filter { shard.holds($0.stem.slot) }).filter { merchant in
            guard common == nil else {
                // One without a category counts too: the archive may lack only that.
                return has(shard.traces.identity(of: merchant, at: link)) == (true, true)
            }
            return String(merchant.stem.text.prefix(15)).withoutLeadingZeros == number
        }
        return fitting.count == 1 ? known.first(where: fitting.contains) : nil
    }

    /// Whether this shard has sent the line of an assigned terminal, and still has all merchants
    /// that it had then.
    private func isOnlySender(of line: ClearingLine, at link: String) -> Bool {
        guard let holding = shard.holding, holding.children.isEmpty else { return false }
        let (group, name) = (shard.group.rawValue, MessageName(line))
        guard assignsReferences(link) else {
            return AcquirerTrace.shard(ofReference: line.reference) == group
        }
        guard let name else { return shard.place.directory.count == 1 }
        return Int(group) < shard.host.shardCount && holding.stans.contains(name.stan)
    }

    private func assignsReferences(_ link: String) -> Bool {
        shard.routing.directory.connector(of: link).abilities.assignsReferences
    }

    /// It leaves the next sequence free too, for a release.
    private func freshTrace(at link: String, as identity: AcquirerIdentity? = nil) -> AcquirerTrace
    {
        let now = shard.clock.nextStamp()
        return shard.traces.use { traces in
            defer { traces.next += 1 }
            return traces.allocate(link: link, at: now, as: identity)
        }
    }

    /// The trace of a line's request, as far as the line tells it.
    private func trace(of line: ClearingLine, at link: String, _ merchant: MerchantID)
        throws(LineFault) -> AcquirerTrace
    {
        var identity = shard.traces.identity(of: merchant, at: link)
        guard identity?.isComplete != false else {
            throw .broken(.state, "\(merchant) has no terminal at \(link)")
        }
        let name = line.kind == .sale ? MessageName(line) : nil
        // A capture has its hold's terminal. The line pads that with zeros, and the host does not.
        let told = MessageName(line)?.terminal
        let terminal = identity?.terminals.first {
            $0.withoutLeadingZeros == told?.withoutLeadingZeros
        }
        if let terminal { identity?.terminals = [terminal] }
        let fresh = freshTrace(at: link, as: identity)
        let madeUp = identity == nil ? name?.ownReference : nil
        let reference = assignsReferences(link) ? madeUp ?? fresh.reference : line.reference
        let assigned = fresh.assigned.map {
            AssignedTerminal(
                merchantNumber: $0.merchantNumber, category: $0.category,
                terminal: terminal ?? told ?? $0.terminal, stan: name?.stan ?? $0.stan)
        }
        let trace = AcquirerTrace(
            link: link, shard: AcquirerTrace.shard(ofReference: reference) ?? 0,
            sequence: Base36.value(reference.dropFirst(3)) ?? 0, transmittedAt: fresh.transmittedAt,
            assigned: assigned)
        guard trace.reference == reference, trace.sequence < ProcessorRecord.sequenceMax,
            name?.names(trace) != false,
            (1...AssignedTerminal.stanMax).contains(Int(name?.stan ?? 1))
        else { throw .broken(.state, "the gateway cannot have sent it under these names") }
        return trace
    }

    private func create(_ line: ClearingLine, at link: String, for merchant: MerchantID)
        async throws(LineFault)
    {
        let trace = try trace(of: line, at: link, merchant)
        let (owner, context, doubt) = try await terms(
            of: trace.reference, BookSource(link: link, merchant: nil), merchant)
        let lost: LostPayment
        do {
            lost = try LostPayment(
                line, of: owner, from: trace, in: context.at(doubt.time()), random: shard.random)
        } catch { throw .broken(.state, "\(error)") }
        try await commit(lost)
    }

    // MARK: Processors

    /// Takes a processor's list; false when a change was not committed. A record that does not fit
    /// is left to its line in a batch, which becomes a break.
    func adopt(listed records: [ProcessorRecord]) async -> Bool {
        do throws(LineFault) {
            for record in records {
                guard let doubt = shard.window["\(record.source)"] else { continue }
                let place = await treasury.attempt(record.reference.attempt, at: record.source)
                if place == nil { try await adoptUnknown(record) }
                guard let place, place.created < doubt.end,
                    record.isCredible(before: shard.traces.use({ $0.next }))
                else { continue }
                guard let rest = await withoutFailedCaptures(record, of: place.payment) else {
                    continue
                }
                try await change(place) { try? $0.adopt(rest) }
            }
            return true
        } catch { return false }
    }

    /// A daily report keeps the row of a capture that has failed since. Nil if no line is left.
    private func withoutFailedCaptures(_ record: ProcessorRecord, of payment: PaymentID) async
        -> ProcessorRecord?
    {
        let connector = shard.routing.directory.connector(of: record.source.link)
        guard (connector as? any ProcessorBooks)?.hasNumberedReports == true else { return record }
        let keeper = NoticeKeeper(treasury: treasury)
        var lines: [BookLine] = []
        for line in record.lines {
            if line.kind == .capture, await keeper.hasFailed(capture: line.id, of: payment) {
                continue
            }
            lines.append(line)
        }
        return ProcessorRecord.all(in: lines, of: record.source).first
    }

    /// Takes the notice of an unknown attempt; false when that was not committed.
    func adopt(_ notice: ProcessorNotice, from source: BookSource) async -> Bool {
        var isHold = false
        let (id, amount): (String?, BookAmount)
        switch notice.fact {
        // An approval of zero is that of a setup intent.
        case .approved(let facts, let units, let currency, _) where units != 0:
            (id, amount, isHold) = (facts.id, BookAmount(units, currency), true)
        case .captured(let capture) where capture.state == .done:
            (id, amount) = (capture.attemptID, capture.amount)
        case .received(let credit):
            (id, amount) = (credit.id, BookAmount(credit.amount, credit.currency))
        default: return true
        }
        let line = BookLine(.capture, reference: notice.reference, net: amount, attemptID: id)
        guard line.isWithinBounds, let record = ProcessorRecord.all(in: [line], of: source).first
        else { return true }
        return (try? await adoptUnknown(record, approval: isHold ? notice : nil)) != nil
    }

    private func adoptUnknown(_ record: ProcessorRecord, approval: ProcessorNotice? = nil)
        async throws(LineFault)
    {
        let (source, reference) = (record.source, record.reference)
        guard let doubt = shard.window["\(source)"], !reference.isOfCheck,
            case let time = record.lines.first?.at ?? shard.clock.nextStamp(),
            // A simulated processor's books may be ahead by the test clock already.
            case let isAhead = CivilDay(time) > CivilDay(shard.clock.nextStamp()).advanced(by: 1),
            doubt.mayExplain(CivilDay(time.advanced(byMilliseconds: isAhead ? 0 : doubt.lead))),
            await treasury.attempt(reference.attempt, at: source) == nil,
            record.isCredible(before: shard.traces.use({ $0.next }))
        else { return }
        // The link's own key may then reach a merchant's account, whose money is paid out already.
        if source.merchant == nil, shard.routing.links?.options(of: source.link)?.payee == .merchant
        {
            return
        }
        // Without a tail it may be the known payment of a merchant that shares the account.
        if reference.slot == nil, await treasury.attempt(reference.attempt, at: source.link) != nil
        {
            return
        }
        guard let merchant = await treasury.merchantsOfWindow().first(where: record.isOf) else {
            return
        }
        do { try await create(record, approval: approval, for: merchant) } catch {
            if error == .tooEarly { throw error }
        }
    }

    private func create(
        _ record: ProcessorRecord, approval: ProcessorNotice? = nil, for merchant: MerchantID
    ) async throws(LineFault) {
        let (owner, context, doubt) = try await terms(
            of: record.reference.attempt, record.source, merchant)
        // A retry may be creating the payment that the reference names.
        var actor: TransactionActor?
        if let id = record.payment(of: merchant) { actor = await shard.transaction(id) }
        await actor?.hold()
        // The original may have closed this hold, and an offline payer cannot be asked again. So
        // the sale waits for the records, and is sent anew unless they have its capture.
        if approval != nil, let actor, await replica.payment(actor.id)?.isAtRisk == true {
            return await actor.release()
        }
        var fault: LineFault?
        var standIn: PaymentID?
        do {
            let began = doubt.time(ofActAt: record.lines.first?.at)
            // A key's life is real time, and the test clock may have moved.
            let lead = owner.isLive ? 0 : shard.clock.testLead
            let keysEnd = doubt.until.advanced(
                byMilliseconds: IdempotencyRecord.lifetimeMilliseconds + lead)
            var lost = try LostPayment(
                record, isHold: approval != nil, of: owner,
                beside: await clerk.namesakes(of: record, merchant), at: began, keysEnd: keysEnd,
                in: approval == nil ? context.at(began) : context, random: shard.random)
            if let approval {
                try lost.approve(by: approval, next: freshTrace(at: record.source.link))
            } else {
                try lost.adopt(record)
            }
            try await commit(lost, actor)
            if approval != nil, lost.namesake != nil, lost.clearing.payment.nextEffect != nil {
                standIn = lost.clearing.payment.id
            }
        } catch { fault = error as? LineFault ?? .broken(.state, "\(error)") }
        await actor?.release()
        if let fault { throw fault }
        // The release of its lane sends its capture.
        if let standIn { await (try? treasury.hold(standIn))?.0.release() }
    }

    // MARK: Entries

    private func terms(of reference: String, _ source: BookSource, _ merchant: MerchantID)
        async throws(LineFault) -> (MerchantMode, DecisionContext, Doubt)
    {
        guard let doubt = shard.window["\(source)"],
            let link = shard.routing.links?.options(of: source.link)
        else { throw .broken(.state, "no restore has lost anything at \(source)") }
        // Later lines and notices would look for it in the sender's family.
        let sender = GroupID(AcquirerTrace.shard(ofReference: reference) ?? 0)
        guard shard.place.directory.slots.family(of: sender).contains(shard.group) else {
            throw .broken(.state, "it is of shard \(sender.rawValue), which never had \(merchant)")
        }
        guard await treasury.attempt(reference, at: source) == nil,
            await !replica.sweepRecord().movements.covers(attempt: reference, at: link.name)
        else { throw .broken(.state, "another payment has, or has had, this reference") }
        let owner = MerchantMode(merchant: merchant, isLive: link.isLive)
        return (owner, await clerk.context(of: merchant, at: link), doubt)
    }

    private func commit(_ lost: LostPayment, _ actor: TransactionActor? = nil)
        async throws(LineFault)
    {
        var facts = clerk.facts(of: lost)
        facts += await clerk.listing(facts)
        if lost.creation == nil, let actor {
            // The clerk's facts have the fee that goes back already.
            facts += await Bookkeeper(treasury: treasury).consequences(of: [(actor, lost.clearing)])
                .filter {
                    if case .recordChanged(.money(.adjustment), _) = $0 { false } else { true }
                }
        }
        skipTraces(of: lost.clearing.payment)
        guard await shard.proposeCertainly(facts) else { throw .tooEarly }
        await treasury.wake()
    }

    /// A window may be longer than the range that the opening has skipped.
    private func skipTraces(of payment: Payment) {
        let traces = payment.attempts.map(\.trace) + payment.effects.map(\.trace)
        guard let last = traces.map(\.sequence).max() else { return }
        shard.traces.use { $0.next = max($0.next, last + 1) }
    }

    /// The facts that go with the events of a line or a notice in a restored shard: the rows that
    /// refuse repetitions, and the breaks of captures and refunds that were made twice.
    func consequences(of clearing: PaymentClearing) async -> [ShardEvent] {
        let payment = clearing.payment
        guard !clearing.events.isEmpty, let doubt = shard.window.newest(isLive: payment.isLive)
        else { return [] }
        var facts = await WatchedCharge.facts(from: clearing.original, to: payment, in: shard)
        guard let attempt = payment.attempts.last, attempt.created < doubt.end else { return facts }
        skipTraces(of: payment)
        facts += clerk.requests(behind: clearing.events, of: payment)
        facts += clerk.fee(of: payment, after: clearing.events, lostFrom: doubt.time())
        facts += clearing.breaksOfRepeatedRefunds.map { .stored([.break($0)]) }
        facts += clearing.breaksOfDroppedCaptures.map { .stored([.break($0)]) }
        if let found = payment.breakOfCrossedCredits(at: shard.clock.now(isLive: payment.isLive)),
            await replica.clearingBreak(found.id) == nil
        {
            facts.append(.stored([.break(found)]))
        }
        for (place, amount) in clearing.doubles(since: doubt.oldestEnd).enumerated() {
            let money = Money(minorUnits: amount, currency: payment.terms.amount.currency)
            let found = ClearingBreak(
                id: "\(payment.id):double-\(payment.version)-\(place)", kind: .double,
                source: attempt.trace.link, subject: "\(payment.id)",
                detail: ClearingBreak.text(ofRepeated: money),
                since: shard.clock.now(isLive: payment.isLive))
            facts.append(
                .stored([.break(found.with(.noted(money), in: shard.host.clusterVersion))]))
        }
        return facts
    }

    // MARK: Banks

    /// Adopts the payout of a bank's line if the original has sent it, and throws only `tooEarly`.
    func adoptPayout(of line: ClearingLine, at bank: ClearingSource) async throws(LineFault) {
        guard let doubt = shard.window[bank.name], let id = PayoutID(line.reference) else { return }
        let known = await replica.payout(id)
        if let known {
            guard known.state == .pending, known.terms.created < doubt.end,
                known.terms.bank == bank.name
            else { return }
        }
        let merchants = await treasury.merchantsOfWindow()
        let facts = try? await clerk.facts(
            ofPayout: line, at: bank.name, among: merchants, time: doubt.time())
        for (place, fact) in (facts ?? []).enumerated() {
            var named: [ShardEvent] = []
            if place == 0, known == nil, case .recordChanged(.money(.payout(let lost)), _) = fact {
                named = await double(of: lost, doubt)
                let now = shard.clock.now(isLive: doubt.isLive)
                if let found = doubt.ownerBreak(of: lost.terms, by: line, at: now) {
                    named.append(.stored([.break(found)]))
                }
            }
            guard await shard.proposeCertainly([fact] + named) else { throw .tooEarly }
        }
    }

    /// The break of a lost payout whose merchant was paid again without it.
    private func double(of lost: Payout, _ doubt: Doubt) async -> [ShardEvent] {
        let since = max(doubt.oldestEnd, min(doubt.firstEnd, lost.terms.created))
        let query = AggregateQuery(
            group: shard.group, kind: .payout, owner: lost.terms.owner.listText,
            createdFrom: since.milliseconds, limit: 100)
        for case .record(.money(.payout(let later))) in await replica.list(query)
        where later.terms.amount.currency == lost.terms.amount.currency
            && later.status != .canceled && later.status != .failed
        {
            let found = ClearingBreak(
                id: "\(lost.id):double", kind: .double, source: doubt.source, subject: "\(lost.id)",
                detail: "it was paid before the restore, and \(later.id) was made without it: "
                    + "the merchant's balance bears both",
                since: shard.clock.now(isLive: doubt.isLive))
            let money = BreakMoney.noted(lost.terms.amount)
            return [.stored([.break(found.with(money, in: shard.host.clusterVersion))])]
        }
        // A second restore may have lost the repetition too.
        return await double(repeating: lost, doubt)
    }

    /// The break of a payout by hand whose request may repeat one with a lost key.
    func double(ofNew payout: Payout) async -> [ShardEvent] {
        guard let doubt = shard.window[payout.terms.bank],
            shard.clock.nextStamp()
                < doubt.until.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds)
        else { return [] }
        return await double(repeating: payout, doubt)
    }

    private func double(repeating payout: Payout, _ doubt: Doubt) async -> [ShardEvent] {
        let query = AggregateQuery(
            group: shard.group, kind: .payout, owner: payout.terms.owner.listText, limit: 100)
        let now = shard.clock.now(isLive: doubt.isLive)
        for case .record(.money(.payout(let lost))) in await replica.list(query) {
            if let found = payout.double(of: lost, at: now, in: shard.host.clusterVersion) {
                return [.stored([.break(found)])]
            }
        }
        return []
    }
}

extension Treasury {
    /// The shard's merchants. Those of a window are older than any term that asks.
    func merchantsOfWindow() async -> [MerchantID] {
        if let windowMerchants { return windowMerchants }
        let found = await AdoptionClerk(shard).merchants().filter {
            $0 != .operators && shard.holds($0.stem.slot)
        }
        windowMerchants = found
        return found
    }

    fileprivate func forgetMerchants() { windowMerchants = nil }
}
