import Clearing
import Cluster
import Environment
package import Gateway
import Payments
import Primitives
import Records
import StateStore

// Makes payouts, by hand and by schedule, and orders them from the bank.
extension Treasury {
    /// A merchant's command about a payout or a file, or an operator's about a plan.
    package func perform(_ command: MoneyCommand, _ request: MerchantRequest, _ key: KeyFacts)
        async -> CommandReply?
    {
        await enterLane()
        defer { leaveLane() }
        guard loop.now < request.deadline else { return .failure(.lockTimeout) }
        var facts: [ShardEvent] = []
        do throws(Refusal) {
            guard let record = try await decide(command, of: request.owner, &facts) else {
                return nil
            }
            let reply = await shard.complete(key, with: .money(record), after: facts)
            if case .plan(_, _?) = command, case .outcome = reply {
                await sanctions.screen(request.merchant)
            }
            return reply
        } catch { return await shard.complete(key, with: error) }
    }

    /// Nil for a command of another service.
    private func decide(
        _ command: MoneyCommand, of owner: MerchantMode, _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> MoneyRecord? {
        switch command {
        case .createPayout(let amount, let description, let metadata):
            let payout = try await createPayout(
                amount, of: owner, period: nil, description, metadata
            ).recording(isAdopted: false, in: shard.host.clusterVersion)
            facts.append(payout.fact(after: nil))
            facts += await LostMoney(treasury: self).double(ofNew: payout)
            return .payout(payout)
        case .cancelPayout(let id): return try await change(id, .cancel, of: owner, &facts)
        case .updatePayout(let id, let update):
            return try await change(id, .update(update), of: owner, &facts)
        case .plan(let schedule, let given):
            let day = CivilDay(shard.clock.now(isLive: owner.isLive)).advanced(
                by: BankAccount.waitingDayCount)
            let account = given.map {
                BankAccount(
                    stem: $0.stem, number: $0.number, holder: $0.holder, currency: $0.currency,
                    usableFrom: day)
            }
            let plan = await replica.plan(of: owner).with(schedule, account)
            facts.append(.recordChanged(.money(.plan(plan)), told: nil))
            wake()
            return .plan(plan)
        case .beginFile(let name, let format, let byteCount):
            return .file(try await beginFile(.evidence, name, format, byteCount, of: owner, &facts))
        case .beginLogo(let name, let format, let byteCount):
            return .file(try await beginFile(.logo, name, format, byteCount, of: owner, &facts))
        case .setLogo(let update): return .branding(try await setLogo(update, of: owner, &facts))
        case .fillFile(let id, let piece, let bytes):
            return .file(try await fillFile(id, from: piece, bytes, of: owner, &facts))
        case .finishFile(let id): return .file(try await finishFile(id, of: owner, &facts))
        default: return nil
        }
    }

    /// Reserves the amount until the payout's proposal has ended.
    private func createPayout(
        _ amount: Money, of owner: MerchantMode, period: Int?, _ description: String?,
        _ metadata: Metadata
    ) async throws(Refusal) -> Payout {
        guard let bank = sources.first(where: { $0.isBank && $0.isLive == owner.isLive }) else {
            throw .money(.noBank)
        }
        // A payout that cannot be screened now is screened before it is ordered.
        await sanctions.screen(owner.merchant)
        let bare = await shard.payoutRule(of: owner)
        guard let account = bare.plan.account(for: amount.currency) else {
            throw .money(.noBankAccount)
        }
        if let stop = bare.stop { throw .money(stop == .restore ? .inDoubt : .payoutsHeld) }
        let rule = await shard.withFunds(bare)
        let terms = PayoutTerms(
            owner: owner, amount: amount, created: shard.clock.now(isLive: owner.isLive),
            bank: bank.name, destination: account, period: period, description: description)
        return try await shard.reserves
            .decidePayout(terms, metadata, by: rule, random: shard.random).get()
    }

    private func change(
        _ id: PayoutID, _ command: PayoutCommand, of owner: MerchantMode,
        _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> MoneyRecord {
        guard let payout = await replica.payout(id), payout.terms.owner == owner else {
            throw .money(.noSuchPayout)
        }
        if case .cancel = command, shard.window.mayHaveSent(payout) { throw .money(.inDoubt) }
        var next = try payout.decide(command, at: shard.clock.now(isLive: owner.isLive)).get()
        guard next != payout else { return .payout(payout) }
        next = next.recording(isAdopted: payout.isAdopted, in: shard.host.clusterVersion)
        facts.append(next.fact(after: payout))
        return .payout(next)
    }

    // MARK: The schedule

    /// The wait of a day's payouts for a late acquirer, and of an order for the bank's answer. It
    /// is short in test mode.
    private static func patience(isLive: Bool) -> Duration { .seconds(isLive ? 3600 : 20) }

    /// Runs once a day, after the acquirers' files of the day before.
    func schedulePayouts(by bank: ClearingSource) async {
        let today = CivilDay(shard.clock.now(isLive: bank.isLive))
        let last = await replica.cursor(of: bank.name).payoutDay
        guard last != today, !shard.work.pausesAll else { return }
        if let last, last < today {
            guard !shard.window.holdsPayouts(isLive: bank.isLive),
                await hasWaitedForFiles(of: bank, today)
            else { return }
            var stuck: Set<String> = []
            await forEachOpen(.purse) { treasury, aggregate in
                guard case .money(.purse(let purse)) = aggregate, purse.owner.isLive == bank.isLive,
                    purse.paidOn != today, !treasury.shard.work.pauses(purse.owner.merchant)
                else { return }
                await treasury.inLane {
                    if await ReserveKeeper(treasury: $0).review(purse.owner, purse.currency) {
                        $0.wake()
                    }
                }
                let plan = await treasury.replica.plan(of: purse.owner)
                if plan.schedule != .manual, plan.account(for: purse.currency) == nil {
                    stuck.insert(purse.list)
                }
                let visited = await treasury.lastVisit(of: purse, by: last)
                guard plan.schedule.isDue(after: visited, through: today) else { return }
                await treasury.inLane { await $0.payOut(purse) }
            }
            if bank.isLive {
                unpayable.keep { list, _ in stuck.contains(list) }
                for list in stuck { unpayable.tried(list, at: loop.now, hasFailed: true) }
            }
        }
        await inLane { treasury in
            var cursor = await treasury.replica.cursor(of: bank.name)
            cursor.payoutDay = today
            await treasury.store([.cursor(cursor)])
        }
    }

    /// The day of the last run, unless that has passed the purse over: a payout whose day fell into
    /// a pause or a hold, or that was set aside, is made up for.
    private func lastVisit(of purse: Purse, by last: CivilDay) async -> CivilDay {
        let lead = purse.owner.isLive ? 0 : shard.clock.testLead
        let names = [Work.payouts(of: purse.owner).name, .timers(of: purse.owner.merchant)]
        let hold = await replica.account(purse.owner.merchant)?.controls.released
        let ends = names.map(shard.work.list.releaseTime) + [hold]
        guard let released = ends.compactMap({ $0 }).max(),
            CivilDay(released.advanced(byMilliseconds: lead)) >= last
        else { return last }
        return purse.paidOn ?? last.advanced(by: -31)
    }

    private func hasWaitedForFiles(of bank: ClearingSource, _ today: CivilDay) async -> Bool {
        if waitingDays[bank.name]?.day != today { waitingDays[bank.name] = (today, loop.now) }
        let waited = loop.now - waitingDays[bank.name]!.since
        for source in sources where !source.isBank && source.isLive == bank.isLive {
            let cursor = await replica.cursor(of: source.name)
            let isBeingRead = cursor.next.place > 0 && cursor.obstacle == nil
            if !cursor.isCurrent(on: today),
                isBeingRead || waited < Self.patience(isLive: bank.isLive)
            {
                return false
            }
        }
        // A node that still loads its rates would pass over every merchant with a debt.
        let hasRates = await shard.decider.converter(nil, isLive: bank.isLive) != nil
        return hasRates || waited >= Self.patience(isLive: bank.isLive)
    }

    /// As much of the balance as is payable. `HeldFunds` explains the rest.
    private func payOut(_ purse: Purse) async {
        let books = LedgerBalances(
            await replica.fetch(.books(purse.owner, purse.currency, in: group)))
        let amount = Money(minorUnits: -books[.merchantAvailable], currency: purse.currency)
        guard
            let payout = try? await createPayout(
                amount, of: purse.owner, period: purse.period, nil, [])
        else { return }
        let type: EventType =
            shard.host.clusterVersion.supports(.furtherEvents) ? .payoutReconciled : .payoutCreated
        _ = await shard.proposeCertainly([.recordChanged(.money(.payout(payout)), told: type)])
    }

    // MARK: The bank

    /// Whether an order for an open payout may be written: asks `PayoutRule` again, and screens the
    /// merchant. In the lane, where holds commit too.
    func mayOrder(_ id: PayoutID) async -> Bool {
        guard let payout = await replica.payout(id), payout.isOpen else { return false }
        var rule = await shard.payoutRule(of: payout.terms.owner)
        if payout.state == .pending, rule.stop == nil { rule = await shard.withFunds(rule) }
        switch rule.verdict(on: payout) {
        case .order: return await sanctions.allows(payout)
        case .wait: break
        case .cancel: await cancelUncovered(payout, rule.plan)
        }
        return false
    }

    /// A scheduled payout is followed by a smaller one, as its next day may be a month away.
    private func cancelUncovered(_ payout: Payout, _ plan: PayoutPlan) async {
        let (owner, currency) = (payout.terms.owner, payout.terms.amount.currency)
        let now = shard.clock.now(isLive: owner.isLive)
        guard !shard.window.mayHaveSent(payout),
            case .success(let canceled) = payout.decide(.cancel, at: now),
            await shard.proposeCertainly([canceled.fact(after: payout)])
        else { return }
        await ReserveKeeper(treasury: self).review(owner)
        if payout.terms.period != nil, plan.schedule != .manual,
            case .money(.purse(let purse))? = await replica.fetch(
                .purse(owner, currency, in: group))
        {
            await payOut(purse)
        }
        wake()
    }

    func sendPayouts() async {
        var unknown: Set<PayoutID> = []
        await forEachOpen(.payout) { treasury, aggregate in
            guard case .record(.money(.payout(let found))) = aggregate else { return }
            guard let bank = treasury.sources.first(where: { $0.name == found.terms.bank }) else {
                return await treasury.inLane { await $0.reportMissingBank(of: found) }
            }
            // A restored cluster takes a pause before it opens, in place of a lost hold.
            if found.state == .pending, treasury.shard.work.pauses(found.terms.owner.merchant) {
                return
            }
            await treasury.inLane { await $0.advance(found.id, at: bank) }
            if found.state == .pending, await treasury.shard.holds(.payout(found.id)) { return }
            if let profile = bank.profile {
                return await PayoutCourier(treasury: treasury).advance(found.id, at: bank, profile)
            }
            // An order in ISO 20022 is not repeated, whatever the bank's configuration says.
            guard let payout = await treasury.replica.payout(found.id),
                case .unknown = payout.state,
                await treasury.replica.delivery(of: payout.id) == nil
            else { return }
            unknown.insert(payout.id)
            let now = treasury.loop.now
            if treasury.ordered.isDue(
                payout.id, at: now, after: Self.patience(isLive: bank.isLive)),
                await treasury.inLane({ await $0.mayOrder(payout.id) }),
                await treasury.send(payout.order.bytes, named: "\(payout.id).csv", to: bank)
            {
                treasury.ordered.tried(payout.id, at: now, hasFailed: true)
            }
        }
        ordered.keep { id, _ in unknown.contains(id) }
        if sources.contains(where: { $0.profile != nil }) {
            await PayoutCourier(treasury: self).resolveBreaks()
        }
    }

    /// In the lane.
    private func reportMissingBank(of payout: Payout) async {
        let id = "\(payout.id)"
        guard shard.host.clusterVersion.supports(.breakActions),
            await replica.clearingBreak(id) == nil
        else { return }
        let found = ClearingBreak(
            id: id, kind: .state, source: payout.terms.bank, subject: id,
            detail: "it waits: its bank is not in the node's file any more",
            since: shard.clock.now(isLive: payout.terms.owner.isLive))
        await store([.break(found)])
    }

    /// Cancels a pending payout to a replaced account, which may be a thief's. In the lane.
    func cancelIfRedirected(_ payout: Payout) async -> Bool {
        let terms = payout.terms
        let account = await replica.plan(of: terms.owner).account(for: terms.amount.currency)
        guard account != terms.destination,
            case .success(let next) = payout.decide(
                .cancel, at: shard.clock.now(isLive: terms.owner.isLive))
        else { return false }
        // It is neither sent nor canceled until the bank's records tell.
        if shard.window.mayHaveSent(payout) { return true }
        _ = await shard.proposeCertainly([next.fact(after: payout)])
        return true
    }

    private func advance(_ id: PayoutID, at bank: ClearingSource) async {
        guard let payout = await replica.payout(id) else { return }
        let (terms, closed) = (payout.terms, await replica.cursor(of: bank.name).closing?.day)
        let now = shard.clock.now(isLive: bank.isLive)
        switch payout.state {
        case .pending:
            guard await !cancelIfRedirected(payout), bank.profile == nil,
                terms.departure <= CivilDay(now), await !shard.holds(.payout(id)),
                await mayOrder(id),
                case .success(let next) = payout.decide(.send, at: now)
            else { return }
            _ = await shard.proposeCertainly([next.fact(after: payout)])
        case .unknown(let day) where bank.profile == nil && day.advanced(by: 1) < CivilDay(now):
            let isHeld = await replica.holdsPayouts(of: terms.owner.merchant)
            await report(
                "\(id)", .missingWithThem, bank, subject: "\(id)",
                "ordered on \(day), and not confirmed"
                    + (isHeld ? "; it is not repeated while payouts are held" : ""))
        // A bank may also stop sending statements.
        case .accepted(let day)
        where day < closed ?? day
            || day.advanced(by: Wait.silentDayCount) < CivilDay(now)
                && shard.host.clusterVersion.supports(.breakActions):
            await report("\(id)", .late, bank, subject: "\(id)", "ordered on \(day), and not paid")
        case .unknown, .accepted, .paid, .failed, .canceled: break
        }
    }
}
