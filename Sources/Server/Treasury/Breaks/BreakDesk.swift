import Clearing
import Cluster
import Environment
import Gateway
import Links
import Payments
import Primitives
import StateStore
import Topology

// Takes operators' decisions in the shard of a break.
//
//   a request ─▶ a trial in the adjustment's shard ─▶ one entry: the break, with its booking due
//             ─▶ that shard's entry (`Adjuster`) ─▶ one entry: the booking is not due any more
//
// The chores deliver a booking that is still due, after a change of leader or a restore. No lane is
// held while another shard is asked, as that one may be asking this one.
struct BreakDesk {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// Time for an election and a commit.
    static let patience = Duration.seconds(3)
    private static let failed = "it has failed: "

    /// Nil when a change was not committed.
    func answer(_ ask: BreakAsk) async -> BreakAnswer? {
        shard.host.noteInUse(.breakActions)
        guard await !shard.isClosed else { return nil }
        switch ask {
        case .enter(let booking, let isTrial):
            return await Adjuster(treasury: treasury).enter(booking, isTrial: isTrial)
        case .adopt(let line, let link, let merchant, let isTrial):
            guard shard.holds(merchant.stem.slot) else { return nil }
            return await inLane {
                do throws(LineFault) {
                    let id = try await LostMoney(treasury: treasury).adopt(
                        line, at: link, for: merchant, isTrial: isTrial)
                    return .done(id?.description ?? "")
                } catch { return BreakAnswer(error) }
            }
        case .skip(let source, let file): return await inLane { await skip(file, of: source) }
        case .end(let id, .fail, _, let note, let isTrial):
            return await inLane { await fail(id, note: note, isTrial: isTrial) }
        case .end(let id, let action, let amount, let note, let isTrial):
            guard let found = await replica.clearingBreak(id) else { return .noSuchBreak }
            let doubles = DoubleDesk(treasury: treasury)
            if action == .refund {
                return await doubles.refund(found, note: note, isTrial: isTrial)
            }
            if case .adopt(let merchant) = action {
                return await doubles.adopt(found, for: merchant, note: note, isTrial: isTrial)
            }
            guard let booking = found.booking else {
                return await end(found, by: action, amount, note: note, isTrial: isTrial)
            }
            guard booking.action == action, !isTrial,
                amount ?? booking.adjustment.amount == booking.adjustment.amount
            else { return .refused("it has ended: \(found.resolution ?? "")") }
            return await deliver(found)
        }
    }

    private func inLane<Value>(_ work: () async -> Value) async -> Value {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        return await work()
    }

    /// The break with the money that waits, if it is from before breaks had that.
    func completed(_ found: ClearingBreak) async -> ClearingBreak {
        guard found.money == nil, found.kind == .missingWithThem || found.commands.first == .return,
            let payment = await payment(of: found)
        else { return found }
        let refused = payment.surpluses.first {
            $0.isRefused && ClearingBreak.id(of: $0, in: payment.id) == found.id
        }
        let money =
            refused.map { BreakMoney(refused: $0, of: payment) }
            ?? found.awaitedItem(of: payment).flatMap { BreakMoney(awaiting: $0, of: payment) }
        return found.with(money, in: shard.host.clusterVersion)
    }

    /// Nil also for a payment that a split has given away.
    private func payment(of found: ClearingBreak) async -> Payment? {
        guard let id = PaymentID(found.subject), shard.holds(id.stem.slot) else { return nil }
        return await replica.payment(id)
    }

    /// Nil for a source that is not configured any more.
    private func context(of found: ClearingBreak) async -> BreakBooking.Context? {
        let source = treasury.sources.first { $0.name == found.source }
        let link = BookSource(found.source)?.link ?? found.source
        guard let isLive = source?.isLive ?? shard.routing.links?.options(of: link)?.isLive
        else { return nil }
        var merchant = await payment(of: found)?.merchant
        if let id = PayoutID(found.subject) {
            merchant = await replica.payout(id)?.terms.owner.merchant
        }
        var context = BreakBooking.Context(
            isLive: isLive, account: account(of: found), merchant: merchant,
            now: shard.clock.now(isLive: isLive))
        // An old payment may be gone; a split has only moved it.
        let isMoved = PaymentID(found.subject).map { !shard.holds($0.stem.slot) } ?? false
        context.winsLate =
            shard.host.clusterVersion.supports(.lateWins) && (merchant != nil || isMoved)
        return context
    }

    /// Banks and files in Sunny's format have no books of their own, and so no suspense.
    private func account(of found: ClearingBreak) -> LedgerAccount {
        guard found.id != ClearingBreak.id(ofKept: found.subject) else {
            return .acquirerReceivable
        }
        let source = treasury.sources.first { $0.name == found.source }
        let hasBooks = source.map { !$0.isBank && $0.makeReader != nil } ?? true
        let isCounted = !found.detail.hasPrefix(ClearingBreak.equalRow)
        return hasBooks && found.isOfLine && isCounted ? .suspense : .bank
    }

    // MARK: Bookings

    private func end(
        _ stored: ClearingBreak, by action: BreakAction, _ amount: Money?, note: String,
        isTrial: Bool
    ) async -> BreakAnswer? {
        var found = await completed(stored)
        // `resolve` may only have hidden a line or a wait.
        let isWaiting = await payment(of: found).flatMap { found.awaitedItem(of: $0) } != nil
        guard found.resolution == nil || found.isOfLine || found.isLateWin || isWaiting else {
            return .refused("it has ended: \(found.resolution ?? "")")
        }
        guard let context = await context(of: found) else {
            return .refused("the cluster has no link or bank \(found.source)")
        }
        let booking: BreakBooking
        do {
            booking = try BreakBooking(
                action, on: found, given: amount, in: context, random: shard.random)
        } catch { return .refused("\(error)") }
        let trial = await send(booking, of: found, isTrial: true)
        guard case .done(let text)? = trial, !isTrial else { return trial }
        (found.booking, found.resolution) = (booking, "\(text): \(note)")
        let isStored = await inLane {
            await replica.clearingBreak(found.id) == stored
                ? treasury.store([.break(found)]) : false
        }
        return isStored ? await deliver(found) : nil
    }

    private func send(_ booking: BreakBooking, of found: ClearingBreak, isTrial: Bool) async
        -> BreakAnswer?
    {
        let (early, slot) = (EarlyNotices(treasury: treasury), booking.adjustment.stem.slot)
        guard case .book = booking.action, let line = await early.line(of: found) else {
            return await ask(.enter(booking, isTrial: isTrial), in: slot)
        }
        return await early.ask(
            .enter(booking, line, isTrial: isTrial), of: shard.place.directory.view.place(of: slot),
            about: found.source)
    }

    /// Asks the shard of a slot, which may be this one.
    func ask(_ ask: BreakAsk, in slot: Slot) async -> BreakAnswer? {
        if shard.holds(slot) { return await answer(ask) }
        let view = shard.place.directory.view
        let reply = await view.ask(
            .break(ask), of: view.place(of: slot),
            deadline: shard.loop.now + Self.patience)
        return if case .break(let own)? = reply { own } else { nil }
    }

    /// Nil while the booking stays due.
    @discardableResult
    func deliver(_ found: ClearingBreak) async -> BreakAnswer? {
        guard let booking = found.booking, booking.isDue else {
            return .done(found.resolution ?? "")
        }
        let answer = await send(booking, of: found, isTrial: false)
        await treasury.wake()
        guard let answer, answer != .noSuchBreak else { return nil }
        return await inLane { () -> BreakAnswer? in
            guard var now = await replica.clearingBreak(found.id),
                now.booking?.adjustment.stem == booking.adjustment.stem
            else { return answer }
            now.booking?.isDue = false
            if case .refused(let reason) = answer {
                switch booking.step {
                case .none, .book, .credit: (now.booking, now.resolution) = (nil, nil)
                // The wait has ended in another way, so that there is no difference.
                case .settle, .undo:
                    now.booking?.isUndone = true
                    now.resolution = "nothing was booked: \(reason)"
                }
            }
            guard await treasury.store([.break(now)]) else { return nil }
            return if case .done = answer { .done(now.resolution ?? "") } else { answer }
        }
    }

    /// The rows of a file's portion, as far as they follow operators' decisions: a break that is
    /// read again after a restore gets its booking again, and a late line takes back the booking
    /// that was made in its place. In the lane.
    func admitting(_ given: [MoneyRow]) async -> [MoneyRow] {
        guard shard.host.clusterVersion.supports(.breakActions) else { return given }
        var (rows, undone) = ([MoneyRow](), Set<String>())
        for row in given {
            guard case .break(var found) = row, found.isOfLine || found.difference != nil,
                found.resolution == nil
            else {
                rows.append(row)
                continue
            }
            if var decided = await replica.clearingBreak(found.id), decided.booking != nil {
                decided.booking?.isDue = true
                rows.append(.break(decided))
                continue
            }
            for var earlier in await waits(endedFor: found) where !undone.contains(earlier.id) {
                guard let back = await opposite(of: earlier, from: account(of: found)) else {
                    continue
                }
                (found.kind, found.booking) = (.late, back)
                found.resolution = "it takes back the booking of \(earlier.id)"
                earlier.booking?.isUndone = true
                undone.insert(earlier.id)
                rows.append(.break(earlier))
                break
            }
            rows.append(.break(found))
        }
        return rows
    }

    /// The breaks that an operator has ended without this line.
    private func waits(endedFor line: ClearingBreak) async -> [ClearingBreak] {
        guard line.kind == .duplicate, let payment = await payment(of: line) else { return [] }
        return await waits(of: payment).filter { $0.money?.amount == line.difference }
    }

    private func waits(of payment: Payment) async -> [ClearingBreak] {
        let start = "\(payment.id):unconfirmed"
        var ids = BalanceTransaction.Source.payment(payment).transactions.map { "\($0.id)" }
        ids += [start] + payment.refunds.map { "\(start)-\($0.number)" }
        ids += (payment.attempts.last?.hold?.captures ?? []).map { "\(start)-capture-\($0.number)" }
        var found: [ClearingBreak] = []
        for id in ids {
            if let one = await replica.clearingBreak(id) { found.append(one) }
        }
        return found
    }

    private func opposite(of found: ClearingBreak, from account: LedgerAccount) async
        -> BreakBooking?
    {
        guard let booking = found.booking else { return nil }
        let now = shard.clock.now(isLive: booking.adjustment.owner.isLive)
        return booking.opposite(from: account, at: now, random: shard.random)
    }

    /// The rows that take back the booking of a break whose difference the bank has changed. The
    /// break's id is then free for a new difference. In the lane; nil while the booking is due.
    func undoing(_ id: String) async -> [MoneyRow]? {
        guard let found = await replica.clearingBreak(id) else { return [] }
        guard found.booking?.isDue != true else { return nil }
        return await undoing(found, from: .bank, "the bank has booked again")
    }

    /// The rows that take back the booking of an overdue capture which has failed since, as the
    /// failure takes the money from the merchant. In the lane.
    ///
    /// - Parameter others: the other rows of the entry, where a late line may have done so.
    func undoingCapture(of clearing: PaymentClearing, besides others: [MoneyRow]) async
        -> [MoneyRow]
    {
        var rows: [MoneyRow] = []
        for case .cleared(.captureReturned) in clearing.events {
            let ids = others.compactMap { if case .break(let one) = $0 { one.id } else { nil } }
            for found in await waits(of: clearing.payment) where !ids.contains(found.id) {
                guard case .awaited(_, .capture)? = found.money else { continue }
                rows += await undoing(found, from: .acquirerReceivable, "its capture has failed")
            }
        }
        return rows
    }

    private func undoing(_ given: ClearingBreak, from account: LedgerAccount, _ detail: String)
        async -> [MoneyRow]
    {
        var found = given
        let id = found.id
        guard let booking = found.booking, let back = await opposite(of: found, from: account)
        else { return [] }
        var late = ClearingBreak(
            id: "\(id):\(booking.adjustment.stem)", kind: .late, source: found.source,
            subject: found.subject, detail: detail,
            since: back.adjustment.created)
        (late.booking, late.resolution) = (back, "it takes back the booking of \(id)")
        found.booking?.isUndone = true
        return [.break(found), .break(late)]
    }

    // MARK: Failures

    private func fail(_ id: String, note: String, isTrial: Bool) async -> BreakAnswer? {
        guard let stored = await replica.clearingBreak(id) else { return .noSuchBreak }
        if let resolution = stored.resolution, resolution.hasPrefix(Self.failed), !isTrial,
            await hasFailed(stored)
        {
            return .done(resolution)
        }
        var found = await completed(stored)
        guard found.commands.contains(.fail) else { return .refused("\(found.refusal)") }
        if let order = HeldOrder(breakID: id),
            let reason = await HeldOrderDesk(treasury: treasury).obstacleToFailing(order, found)
        {
            return .refused(reason)
        }
        let resolution = Self.failed + note
        found.resolution = resolution
        let done = BreakAnswer.done(isTrial ? "\(found.subject) stops waiting for it" : resolution)
        if let id = found.unansweredPayout {
            guard let payout = await replica.payout(id), await waits(payout, for: stored) else {
                return .refused("it has ended")
            }
            // A payout whose bank is not configured any more was never ordered.
            let command: PayoutCommand =
                payout.state == .pending ? .cancel : .return(code: "could_not_process")
            let now = shard.clock.now(isLive: payout.terms.owner.isLive)
            guard payout.isOpen, case .success(let next) = payout.decide(command, at: now) else {
                return .refused("the payout is not in transit")
            }
            let rows = await replica.resolution(of: "\(id)", resolution) + [.break(found)]
            return await commit([next.fact(after: payout), .stored(rows)], isTrial) ? done : nil
        }
        guard let payment = await payment(of: found) else { return .refused("its payment is gone") }
        guard case (let actor, var clearing)? = try? await treasury.hold(payment.id) else {
            return nil
        }
        var answer: BreakAnswer?
        do throws(LineFault) {
            try clearing.fail(found)
            var refusal = clearing.payment.refusal(in: clearing.events)
            refusal?.resolution = resolution
            let rows = ([refusal, found] as [ClearingBreak?]).compactMap { $0.map(MoneyRow.break) }
            let facts = await Adjuster(treasury: treasury)
                .facts(of: clearing, actor, isTrial: isTrial)
            answer = await commit(facts + [.stored(rows)], isTrial) ? done : nil
        } catch { answer = BreakAnswer(error) }
        await actor.release()
        return answer
    }

    /// `resolve` may only have hidden the break. That of an order also ends by a later order, or by
    /// the bank's answer, and then says nothing about the payout.
    private func waits(_ payout: Payout, for found: ClearingBreak) async -> Bool {
        guard found.resolution != nil, let (_, number) = PayoutDelivery.parts(ofName: found.id)
        else { return true }
        guard case .unknown = payout.state else { return false }
        return await replica.delivery(of: payout.id)?.number ?? 1 == number
    }

    /// The resolution alone does not tell, as a note of `resolve` may have the same words.
    private func hasFailed(_ found: ClearingBreak) async -> Bool {
        guard let id = found.unansweredPayout else {
            return await payment(of: found).flatMap(found.wait(in:)) == nil
        }
        let status = await replica.payout(id)?.status
        return status == .failed || status == .canceled
    }

    private func commit(_ facts: [ShardEvent], _ isTrial: Bool) async -> Bool {
        guard !isTrial else { return true }
        let isCommitted = await shard.proposeCertainly(facts)
        await treasury.wake()
        return isCommitted
    }

    private func skip(_ number: Int, of name: String) async -> BreakAnswer? {
        var cursor = await replica.cursor(of: name)
        let done = BreakAnswer.done("\(name) is read from behind file \(number)")
        guard let source = treasury.sources.first(where: { $0.name == name }),
            source.makeReader == nil
        else { return .noSuchBreak }
        guard cursor.next.file <= number else { return done }
        guard cursor.next.file == number, cursor.obstacle != nil else {
            return .refused("only a file that is missing or refused can be skipped")
        }
        let today = CivilDay(shard.clock.now(isLive: source.isLive))
        cursor.skip(on: today)
        let rows = [MoneyRow.cursor(cursor)] + (cursor.progress.map { [.progress($0)] } ?? [])
        return await commit([.stored(rows)], false) ? done : nil
    }
}

extension BreakAnswer {
    init(_ fault: LineFault) {
        switch fault {
        case .broken(_, let reason): self = .refused(reason)
        case .tooEarly: self = .refused("the payment waits for an answer: try again")
        }
    }
}
