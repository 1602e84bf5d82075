import Clearing
import Cluster
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

// Names the charges that a restore has let happen twice, and refunds them at an operator's word.
//
//   an adopted charge ─┐
//                      ├─▶ unchecked ─▶ the other side's list ─▶ a twin: `PAYMENT:double`
//   a later charge ────┘
//
// Checks run one after the other, so the second of two twins finds the first, whichever that is.
// Every lost charge with a twin gets a break: amounts cannot tell which of two was repeated.
struct DoubleDesk {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// The rows of one entry, and the twins that are looked at for one charge.
    private static let pageSize = 100
    /// Half of the trace numbers that an opening skips at the least.
    private static let clusterGap: UInt64 = 5_000_000

    var hasUnchecked: Bool {
        get async { await !rows(of: WatchedCharge.uncheckedList, limit: 1).isEmpty }
    }

    func doChores() async {
        guard await shard.openedAt != nil, shard.host.clusterVersion.supports(.windowOfDoubt) else {
            return
        }
        let limit = shard.options.bounds.page(Self.pageSize)
        while await inLane({ await checkPage(limit: limit) }) {}
        for found in await shard.openBreaks() where !shard.hasEnded {
            if let line = found.line { await review(found, line) }
            // A second restore may have lost the invoices that tell two renewals apart.
            guard found.isOfTwoCharges, let id = PaymentID(found.subject), let other = found.twin,
                id != other.standIn, let twin = await replica.payment(other), twin.isAdopted,
                let lost = await replica.payment(id), await isOtherRenewal(twin, than: lost)
            else { continue }
            var ended = found
            ended.resolution = "no double: the two are not for the same renewal"
            await inLane {
                if await replica.clearingBreak(found.id) == found {
                    await treasury.store([.break(ended)])
                }
            }
        }
    }

    private func inLane<Value>(_ work: () async -> Value) async -> Value {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        return await work()
    }

    private func rows(of list: String, ranks: ClosedRange<Int64>? = nil, limit: Int = pageSize)
        async -> [WatchedCharge]
    {
        let query = AggregateQuery(
            group: shard.group, kind: .backup, owner: list, createdFrom: ranks?.lowerBound,
            createdThrough: ranks?.upperBound, limit: limit)
        return await replica.list(query).compactMap {
            if case .backup(.charge(let row)) = $0 { row } else { nil }
        }
    }

    /// False when there is no more to check. In the lane.
    private func checkPage(limit: Int) async -> Bool {
        let page = await rows(of: WatchedCharge.uncheckedList, limit: limit)
        var (changed, breaks) = ([String: WatchedCharge](), [PaymentID: ClearingBreak]())
        var cancels: [PaymentID: ClearingBreak] = [:]
        for var row in page {
            row.state = .listed
            changed[row.id] = row
            if row.side != .later {
                for other in await twins(of: row, on: row.side == .lost ? .canceled : .lost, page) {
                    let (lost, order) = row.side == .lost ? (row, other) : (other, row)
                    cancels[lost.payment] = await charge(lost.payment, ofCanceled: order.payment)
                }
            }
            if row.side == .canceled { continue }
            let others = await twins(of: row, on: row.side == .lost ? .later : .lost, page)
            let named = row.side == .lost ? row.namesake : row.payment.standIn
            for other in [named].compactMap({ $0 }) + others.map(\.payment) {
                let (lost, twin) = row.side == .lost ? (row.payment, other) : (other, row.payment)
                guard breaks[lost] == nil || other == named,
                    let found = await double(lost, twin, isExact: other == named)
                else { continue }
                breaks[lost] = found
            }
            for one in [row] + others where one.side == .lost && breaks[one.payment] != nil {
                changed[one.id] = one
            }
            // A second restore may have lost the repetition too.
            for other in row.side == .lost ? await twins(of: row, on: .lost, page) : [] {
                guard let (lost, twin) = await inOrderOfClusters(row, other),
                    breaks[lost.payment] == nil,
                    let found = await double(lost.payment, twin.payment, isExact: false)
                else { continue }
                (breaks[lost.payment], changed[lost.id]) = (found, lost)
            }
        }
        for (id, row) in changed where breaks[row.payment] != nil { changed[id]?.state = .named }
        let all = Array(breaks.values) + Array(cancels.values)
        let found = all.sorted { $0.id < $1.id }.map(MoneyRow.break)
        let facts = changed.values.sorted { $0.id < $1.id }.map(\.fact)
        guard !facts.isEmpty else { return false }
        let entry = facts + (found.isEmpty ? [] : [.stored(found)])
        // Each charge may be the twin of a thousand lost ones.
        if page.count > 1, entry.reduce(0, { $0 + $1.encoded.count }) > EntryParts.byteCountMax {
            return await checkPage(limit: max(1, page.count / 10))
        }
        return await shard.proposeCertainly(entry)
    }

    private func twins(of row: WatchedCharge, on side: WatchedCharge.Side, _ page: [WatchedCharge])
        async -> [WatchedCharge]
    {
        var found: [WatchedCharge] = []
        for ranks in row.twinRanks {
            found += page.filter {
                $0.side == side && $0.likeness == row.likeness && ranks.contains($0.rank)
            }
            found += await rows(
                of: WatchedCharge.list(of: side, row.likeness), ranks: ranks,
                limit: row.side == .lost ? Self.pageSize : AggregateQuery.limitMax)
            if side == .lost { found += await rows(of: row.namedList, ranks: ranks) }
        }
        return found
    }

    /// The break of an adopted charge that may be of a canceled payment, if it is new.
    private func charge(_ id: PaymentID, ofCanceled other: PaymentID) async -> ClearingBreak? {
        guard id != other, shard.holds(id.stem.slot), let lost = await replica.payment(id),
            lost.mayKeepPayersMoney, await replica.payment(other)?.merchant == lost.merchant,
            await replica.clearingBreak("\(id):canceled") == nil
        else { return nil }
        return ClearingBreak(
            id: "\(id):canceled", kind: .unproven, source: lost.attempts.last?.trace.link ?? "",
            subject: "\(id)",
            detail: "it may be the charge of the deferred payment \(other), which was canceled "
                + "after the restore: ask the shop whether to refund it",
            since: shard.clock.now(isLive: lost.isLive))
    }

    /// Nil where one cluster has made both charges, and so has known the key of the first.
    private func inOrderOfClusters(_ one: WatchedCharge, _ other: WatchedCharge) async
        -> (WatchedCharge, WatchedCharge)?
    {
        guard let first = await replica.payment(one.payment)?.attempts.last?.trace.sequence,
            let second = await replica.payment(other.payment)?.attempts.last?.trace.sequence,
            max(first, second) - min(first, second) >= Self.clusterGap
        else { return nil }
        return first < second ? (one, other) : (other, one)
    }

    /// The break of two payments, if both have money and it is new.
    ///
    /// - Parameter isExact: whether the lost reference names the twin. Such a break replaces one
    ///   with another twin, which an operator may have resolved as a second purchase.
    private func double(
        _ id: PaymentID, _ other: PaymentID, isExact: Bool, under freeName: String? = nil
    ) async -> ClearingBreak? {
        guard id != other, shard.holds(id.stem.slot), let lost = await replica.payment(id),
            let twin = await replica.payment(other), lost.mayKeepPayersMoney,
            twin.mayKeepPayersMoney,
            let sign = sign(that: twin, repeats: lost, isExact: isExact),
            let first = lost.attempts.last,
            let second = twin.attempts.last,
            isExact || second.created >= first.created
                || second.trace.sequence > first.trace.sequence
        else { return nil }
        if !isExact, await isOtherRenewal(twin, than: lost) { return nil }
        var name = freeName ?? "\(id):double"
        // An operator has resolved the break while a lost dispute had the money of one half.
        let isWonBack = lost.lateWinCount + twin.lateWinCount > 0
        if let old = await replica.clearingBreak(name), !isExact || old.twin == other,
            !isWonBack || old.resolution == nil || old.isRefunded || old.twin != other
        {
            // The first twin has lost its money, and lends its name to the third charge's break.
            guard let gone = old.twin, await replica.payment(gone)?.mayKeepPayersMoney == false,
                await replica.clearingBreak("\(gone):double") == nil
            else { return nil }
            name = "\(gone):double"
        }
        var found = ClearingBreak(
            id: name, kind: .double, source: first.trace.link, subject: "\(id)",
            detail: "it was charged before the restore, and \(other) after it, "
                + "with the same \(sign)",
            since: shard.clock.now(isLive: lost.isLive))
        found.twin = other
        return found.with(.noted(lost.terms.amount), in: shard.host.clusterVersion)
    }

    private func isTwin(_ own: ChargeClues, of lost: ChargeClues) -> Bool {
        RepeatRule(for: .paid, age: .recent, awaitsRecords: false).verdict(on: own, among: [lost])
            == .hold(.twin, lost)
    }

    /// The clues that two twins share, for their break; nil if they are no twins.
    private func sign(that twin: Payment, repeats adopted: Payment, isExact: Bool) -> String? {
        let lost = ChargeClues(charged: adopted, madeFor: isExact ? twin.id : nil)
        var own = ChargeClues(charged: twin)
        // Their rows have the same amount, which may be that of a first capture.
        own.amount = lost.amount
        guard isTwin(own, of: lost) else { return nil }
        return isExact ? "request" : lost.digits == nil ? "amount" : "amount and card digits"
    }

    /// Renewals have the amount and the card of earlier ones. One cannot repeat a lost charge if
    /// its period began after the opening, or if that charge has paid another renewal.
    private func isOtherRenewal(_ twin: Payment, than lost: Payment) async -> Bool {
        // A stand-in may not name its invoice, but its reference names that one's payment.
        func renewalOfNamesake(_ charge: Payment) async -> Invoice? {
            let key = AggregateKey.backup(WatchedCharge(charge, .lost).id, in: shard.group)
            guard case .backup(.charge(let row))? = await replica.fetch(key), let id = row.namesake,
                let namesake = await replica.payment(id), namesake.merchant == charge.merchant,
                namesake.isLive == charge.isLive
            else { return nil }
            return await renewal(of: namesake)
        }
        var (own, other) = (await renewal(of: twin), await renewal(of: lost))
        if own == nil, twin.isAdopted { own = await renewalOfNamesake(twin) }
        if other?.payment != lost.id { other = await renewalOfNamesake(lost) }
        guard let own else {
            // A second restore may have lost the twin's invoice too. A processor's charge names its
            // renewal, which the first copy then does not charge again. If the twin is a repetition
            // all the same, its merchant learns of it by the break `unclaimed`.
            return other != nil && twin.isAdopted && twin.terms.details.invoice == nil
                && lost.attempts.last?.arrangement != nil
        }
        if let other { return other.id != own.id }
        guard let end = shard.window.newest(isLive: twin.isLive)?.end else { return false }
        return own.period.end >= end.advanced(byMilliseconds: Doubt.marginMilliseconds)
    }

    /// Nil also for the final invoice of a cancellation, which a shop may repeat.
    private func renewal(of payment: Payment) async -> Invoice? {
        guard let id = payment.terms.details.invoice,
            let invoice: Invoice = await replica.stored(id.stem), invoice.reason == .cycle,
            invoice.lines.contains(where: { $0.item == nil })
        else { return nil }
        return invoice
    }

    /// Names the twin of a line that no payment has taken. Adopts a refund whose payment has come
    /// since, and a sale whose `IdentityWord` has.
    private func review(_ found: ClearingBreak, _ line: LostLine) async {
        guard let link = shard.routing.links?.options(of: found.source),
            let doubt = shard.window[link.name], let money = found.difference
        else { return }
        var next = found
        if let id = PaymentID(found.subject) {
            guard found.kind != .double, let payment = await replica.payment(id),
                payment.attempts.last.map({ $0.created < doubt.end }) == true,
                payment.effects.contains(where: {
                    $0.trace.transmittedAt >= doubt.oldestEnd
                        && payment.movement(of: $0) == money.minorUnits
                })
            else { return }
            next.markDouble(ClearingBreak.text(ofRepeated: money))
        } else if let place = await LostMoney(treasury: treasury).place(of: line, at: link.name) {
            // `LateLines` books those of processors.
            guard line.isRefund, found.money == .moved(money, nil),
                let merchant = await replica.payment(place.payment)?.merchant
            else { return }
            _ = await adopt(found, for: merchant, note: "its payment has come", isTrial: false)
            return
        } else if IdentityWord.isAwaited(by: found), case .host(let own) = line,
            await IdentityWord(treasury: treasury, link: link.name).isGiven,
            let merchant = await LostMoney(treasury: treasury).merchant(of: own, at: link.name)
        {
            _ = await adopt(found, for: merchant, note: "the identity is confirmed", isTrial: false)
            return
        } else {
            let likeness = WatchedCharge.likeness(of: money, isLive: link.isLive)
            guard found.twin == nil, !line.isRefund,
                let twin = await rows(of: WatchedCharge.list(of: .later, likeness))
                    .first(where: { isTwin($0.clues, of: ChargeClues(line)) })
            else { return }
            next.twin = twin.payment
            next.markDouble("\(twin.payment) has the same amount, and was made after the restore")
        }
        await inLane {
            if await replica.clearingBreak(found.id) == found {
                await treasury.store([.break(next)])
            }
        }
    }

    // MARK: Operators' decisions

    /// Has the merchant's shard adopt a break's line, and books the line to that payment.
    func adopt(_ found: ClearingBreak, for merchant: MerchantID, note: String, isTrial: Bool) async
        -> BreakAnswer?
    {
        if case .book? = found.booking?.action, !isTrial {
            return await BreakDesk(treasury: treasury).deliver(found)
        }
        guard let line = found.line, found.booking == nil, found.commands.contains(.adopt) else {
            return .refused("\(found.refusal)")
        }
        return await adopt(line, of: found, for: merchant, note: note, isTrial: isTrial)
    }

    /// Nil while another caller adopts the line, or if its break has changed: a mapped row has no
    /// name, and would be adopted again once it is booked.
    func adopt(
        _ line: LostLine, of found: ClearingBreak, for merchant: MerchantID, note: String,
        isTrial: Bool
    ) async -> BreakAnswer? {
        guard treasury.onLoop({ $0.adoptingBreaks.insert(found.id).inserted }) else { return nil }
        defer { treasury.onLoop { _ = $0.adoptingBreaks.remove(found.id) } }
        guard await replica.clearingBreak(found.id) == found else { return nil }
        let desk = BreakDesk(treasury: treasury)
        let ask = BreakAsk.adopt(line, link: found.source, merchant, isTrial: isTrial)
        let answer = await desk.ask(ask, in: merchant.stem.slot)
        guard case .done(let text)? = answer else { return answer }
        guard !isTrial, let id = PaymentID(text) else {
            return .done("its line is adopted for \(merchant)")
        }
        return await desk.answer(
            .end(id: found.id, .book(id), amount: nil, note: note, isTrial: false))
    }

    /// Gives the payer one of two charges back.
    func refund(_ found: ClearingBreak, note: String, isTrial: Bool) async -> BreakAnswer? {
        guard let id = PaymentID(found.subject), let other = found.twin,
            found.commands.contains(.refund), shard.holds(other.stem.slot)
        else { return .refused("it ends by adopt, charge, write-off or resolve, as it lists") }
        // Its lost refunds have had no payment until now, and leave less to give back.
        for open in await replica.openBreaks() where !isTrial {
            if let line = open.line, line.isRefund { await review(open, line) }
        }
        return await inLane {
            let name = found.isOfTwoCharges ? found.id : "\(id):double"
            return await refund(id, beside: other, under: name, note: note, isTrial: isTrial)
        }
    }

    /// The other breaks that change when a double is resolved whose one half has lost its money, as
    /// a hold does that expires. In the lane.
    func breaks(after found: ClearingBreak, note: String) async -> [MoneyRow] {
        guard found.resolution == nil, found.isOfTwoCharges, let id = PaymentID(found.subject),
            let twin = found.twin, let isKept = await replica.payment(id)?.mayKeepPayersMoney,
            await replica.payment(twin)?.mayKeepPayersMoney == !isKept
        else { return [] }
        let (gone, kept) = isKept ? (twin, id) : (id, twin)
        let others = await replica.openBreaks().filter { $0.id != found.id }
        var changed = others.compactMap {
            $0.after(refunding: gone, keeping: kept, resolution: note)
        }
        let isNamed = (others + changed).contains {
            $0.isOfTwoCharges && ($0.twin == id || $0.subject == found.subject)
        }
        if isKept, !isNamed, let next = await nextDouble(of: id, after: gone) {
            changed.append(next)
        }
        return changed.map(MoneyRow.break)
    }

    /// The break with a further twin, which got none while the last one had its money.
    private func nextDouble(of id: PaymentID, after gone: PaymentID) async -> ClearingBreak? {
        let name = "\(gone):double"
        guard await replica.clearingBreak(name) == nil, let lost = await replica.payment(id)
        else { return nil }
        let first = WatchedCharge(lost, .lost)
        for row in [first, first.capture(of: lost)].compactMap({ $0 }) {
            for other in await twins(of: row, on: .later, []) {
                if let found = await double(id, other.payment, isExact: false, under: name) {
                    return found
                }
            }
        }
        return nil
    }

    /// In the lane.
    private func refund(
        _ id: PaymentID, beside other: PaymentID, under name: String, note: String, isTrial: Bool
    ) async -> BreakAnswer? {
        var stored = await replica.clearingBreak(name)
        if stored == nil { stored = await double(id, other, isExact: false) }
        if let text = stored?.resolution, stored?.isRefunded == true { return .done(text) }
        guard var found = stored, let lost = await replica.payment(id), lost.mayKeepPayersMoney,
            let twin = await replica.payment(other), twin.mayKeepPayersMoney
        else { return .refused("one of the two has been refunded or disputed: resolve the break") }
        guard lost.hasPayersMoney, twin.hasPayersMoney else {
            return .refused("one of the two is disputed: repeat this once the dispute is decided")
        }
        // A mere hold gives way to a charge: its shop may never capture it.
        let isHold = twin.amountRefundable == 0 && lost.amountRefundable > 0
        // No record has the number of a lost card or account, and the twin has its own.
        let isLost = await canRefund(lost) && !isHold
        let fits = twin.amountRefundable == lost.amountRefundable && twin.amountRefundable > 0
        guard await canRefund(twin) && fits || isLost || isHold else {
            return .refused(
                "\(found.source) needs the payer's number for a refund: have it refund \(id), "
                    + "whose line is then adopted or charged to the merchant, and resolve the break"
            )
        }
        let (gone, kept) = isLost ? (id, other) : (other, id)
        let others = await replica.openBreaks().filter { $0.id != found.id }
        guard let (actor, clearing) = try? await treasury.hold(gone) else { return nil }
        let payment = clearing.payment
        let mark = MetadataEntry(key: Payment.doubleKey, value: found.id)
        let command: PaymentCommand =
            payment.amountRefundable > 0
            ? .refund(amount: nil, reason: .duplicate, metadata: [mark])
            : .cancel(reason: .duplicate)
        let cause = isHold ? "is captured" : "has no card"
        let text = isLost ? "\(id)" : "\(other) in place of \(id), which \(cause)"
        var answer: BreakAnswer? = .done(ClearingBreak.refunded + text)
        let context = clearing.context
        switch shard.traces.use({ payment.decide(command, in: context, traces: &$0) }) {
        case .failure(let refusal): answer = .refused("\(payment.id) refuses that: \(refusal)")
        case .success where isTrial: break
        case .success(let events):
            let resolution = "\(ClearingBreak.refunded)\(text): \(note)"
            found.resolution = resolution
            // After a second restore, other breaks may name this charge too.
            let changed = others.compactMap {
                $0.after(refunding: gone, keeping: kept, resolution: resolution)
            }
            let rows = ([found] + changed).map(MoneyRow.break)
            let fact = ShardEvent.payment(
                PaymentScope(payment), base: payment.version,
                events: found.marking(events, in: context.clusterVersion))
            if await !shard.proposeCertainly([fact, .stored(rows)]) { answer = nil }
        }
        await actor.release()
        await treasury.wake()
        return answer
    }

    private func canRefund(_ payment: Payment) async -> Bool {
        guard let attempt = payment.attempts.last,
            shard.routing.links?.options(of: attempt.trace.link)?.wantsCardInAdvices == true
        else { return true }
        return await replica.method(attempt.method.id)?.sealedCard.isEmpty == false
    }
}
