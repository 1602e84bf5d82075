import Clearing
import Cluster
import Environment
import Gateway
import ISO20022
import Payments
import Primitives
import StateStore

// Orders payouts from a bank that speaks ISO 20022, at most once (`PayoutDelivery`).
//
//   record in sent/ ─▶ commit: in transit, begun ─▶ order in out/ ─▶ commit: written
//
// The record comes first. So a folder that cannot be written leaves the payout pending, and a
// restored shard finds the orders that its original has begun.
struct PayoutCourier {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// Does what is due for an open payout. Only the chores call it, so one call runs at a time.
    func advance(_ id: PayoutID, at bank: ClearingSource, _ profile: BankProfile) async {
        guard let payout = await replica.payout(id) else { return }
        let today = CivilDay(shard.clock.now(isLive: bank.isLive))
        switch payout.state {
        case .pending:
            guard payout.terms.departure <= today, !shard.window.holdsPayouts(isLive: bank.isLive)
            else { return }
            await order(payout, PayoutDelivery(id, .due), at: bank, profile)
        case .unknown(let day):
            let delivery = await delivery(of: id, inTransitSince: day)
            switch delivery.step(
                today: today, closed: await replica.cursor(of: bank.name).closing?.day)
            {
            case .wait: break
            case .write:
                // The original may have followed the same operator's word.
                guard shard.window[bank.name]?.isOpen != true else { return }
                await order(payout, delivery, at: bank, profile)
            case .report(let kind, let detail):
                await report(delivery.name, kind, of: id, at: bank, detail)
            }
        case .accepted, .paid, .failed, .canceled: break
        }
    }

    /// A payout without a row was adopted, or was ordered in Sunny's own format.
    private func delivery(of id: PayoutID, inTransitSince day: CivilDay) async -> PayoutDelivery {
        await replica.delivery(of: id) ?? PayoutDelivery(id, .written(on: day))
    }

    private func order(
        _ payout: Payout, _ due: PayoutDelivery, at bank: ClearingSource, _ profile: BankProfile
    ) async {
        let (id, now) = (payout.id, shard.clock.now(isLive: bank.isLive))
        func hold(_ reason: String) async {
            let name = PayoutDelivery.name(of: id, number: 0)
            await report(name, .state, of: id, at: bank, "it waits: \(reason)")
        }
        guard shard.host.clusterVersion.supports(.singleDelivery) else {
            return await hold("ISO 20022 needs version 11 of the cluster; upgrade all nodes")
        }
        guard await inLane({ await treasury.mayOrder(id) }) else { return }
        let transfer: CreditTransfer
        do {
            transfer = try CreditTransfer(
                payout, from: profile, address: await address(of: payout.terms.owner), at: now)
        } catch {
            return await hold("\(error); sunny payouts --account cancels it")
        }
        // A transfer of the leadership waits for this order, or this order for its outcome.
        while shard.host.isMovingNow { await shard.loop.sleep(for: .milliseconds(25)) }
        guard !shard.hasEnded else { return }
        treasury.onLoop { $0.hasBegunOrder = true }
        defer { treasury.onLoop { $0.hasBegunOrder = false } }
        let (path, record) = (bank.folder.record(of: due), payout.order.bytes)
        guard
            let isFirst = await treasury.inFolder(
                of: bank,
                { files in
                    guard try files.revision(of: path) == nil else { return false }
                    try files.write(record, to: path)
                    return true
                })
        else { return await hold("the bank's folder cannot be written; the log says why") }
        // Nil for a payout that was held meanwhile.
        let isBegun: Bool? = await inLane {
            await treasury.mayOrder(id) ? begin(due, at: now) : nil
        }
        guard isBegun == true else {
            // A restore would otherwise adopt a payout that was canceled or held.
            if isFirst, await replica.payout(id)?.state == .canceled || isBegun == nil {
                _ = await treasury.inFolder(of: bank) { try $0.remove(path) }
            }
            return
        }
        // A leader that has lost its lease may have been judged silent already.
        guard isFirst, shard.mayAct,
            await treasury.send(transfer.bytes, named: transfer.fileName, to: bank)
        else { return await treasury.wake() }
        var written = due
        written.state = .written(on: CivilDay(now))
        await treasury.store([.order(written)])
    }

    private func address(of owner: MerchantMode) async -> TownAndCountry? {
        let known = shard.options.profile(of: owner.merchant, await replica.account(owner.merchant))
        guard let country = known.country, !known.city.isEmpty else { return nil }
        return TownAndCountry(town: known.city, country: country.code)
    }

    /// False when the order must not be written. In the lane.
    private func begin(_ due: PayoutDelivery, at now: Timestamp) async -> Bool {
        guard let payout = await replica.payout(due.payout) else { return false }
        var begun = due
        begun.state = .begun
        var facts = [ShardEvent.stored([.order(begun)])]
        switch payout.state {
        case .pending:
            guard await !treasury.cancelIfRedirected(payout),
                case .success(let sent) = payout.decide(.send, at: now)
            else { return false }
            facts.append(sent.fact(after: payout))
        case .unknown: guard await replica.delivery(of: due.payout) == due else { return false }
        case .accepted, .paid, .failed, .canceled: return false
        }
        shard.host.noteInUse(.singleDelivery)
        return await shard.proposeCertainly(facts)
    }

    private func report(
        _ name: String, _ kind: ClearingBreak.Kind, of id: PayoutID, at bank: ClearingSource,
        _ detail: String
    ) async {
        await inLane { await treasury.report(name, kind, bank, subject: "\(id)", detail) }
    }

    private func inLane<Value>(_ work: () async -> Value) async -> Value {
        await treasury.enterLane()
        let value = await work()
        treasury.leaveLane()
        return value
    }

    // MARK: Breaks

    /// An operator's decision about the break of an order. The break's id names the order, so a
    /// repeated request changes nothing. In the lane; nil when a change was not committed.
    func resend(_ name: String, note: String) async -> Resending? {
        if let id = PayoutBookings.payout(ofName: name) { return await fail(id, note: note) }
        guard let (id, number) = PayoutDelivery.parts(ofName: name), number > 0,
            var found = await replica.clearingBreak(name), let payout = await replica.payout(id)
        else { return .noSuchBreak }
        guard case .unknown(let day) = payout.state else { return .knownToBank }
        guard await delivery(of: id, inTransitSince: day).number == number else { return .repeated }
        found.resolution = "sent again: \(note)"
        let next = PayoutDelivery(id, number: number + 1, .due)
        shard.host.noteInUse(.singleDelivery)
        guard await treasury.store([.break(found), .order(next)]) else { return nil }
        await treasury.wake()
        return .ordered
    }

    /// Lets a withheld rejection act: the operator knows that the bank has no other order.
    private func fail(_ id: PayoutID, note: String) async -> Resending? {
        let bookings = await replica.bookings(of: id)
        guard let code = bookings.withheldFailure, let payout = await replica.payout(id),
            var found = await replica.clearingBreak(bookings.name)
        else { return .noSuchBreak }
        let now = shard.clock.now(isLive: payout.terms.owner.isLive)
        guard payout.isOpen, case .success(let failed) = payout.decide(.return(code: code), at: now)
        else { return .knownToBank }
        found.resolution = "failed, to be paid out anew: \(note)"
        var rows = [MoneyRow.break(found)]
        // No line of the bank will come to end the break of an overdue payout.
        if var late = await replica.clearingBreak("\(id)"), late.resolution == nil {
            late.resolution = found.resolution
            rows.append(.break(late))
        }
        guard await shard.proposeCertainly([failed.fact(after: payout), .stored(rows)]) else {
            return nil
        }
        await treasury.wake()
        return .failed
    }

    /// Resolves the breaks of orders that no longer need an operator.
    func resolveBreaks() async {
        for found in await shard.openBreaks() {
            guard let (id, number) = PayoutDelivery.parts(ofName: found.id) else { continue }
            await inLane {
                guard var found = await replica.clearingBreak(found.id), found.resolution == nil,
                    let payout = await replica.payout(id)
                else { return }
                switch payout.state {
                case .pending: return
                case .unknown:
                    guard number == 0, await replica.delivery(of: id)?.state != .due else { return }
                    found.resolution = "it was ordered"
                case .accepted, .paid, .failed: found.resolution = "the bank has answered"
                case .canceled: found.resolution = "it was canceled"
                }
                await treasury.store([.break(found)])
            }
        }
    }
}

/// The outcome of an operator's request to order a payout, or send an offline payment, again.
package enum Resending: String, Hashable, Sendable, BinaryCodable {
    case noSuchBreak
    case ordered
    /// This break was answered by a later order already.
    case repeated
    /// The bank has answered the payout, or the payment does not wait for an operator.
    case knownToBank
    /// The bank has rejected it: its amount is available for a new payout.
    case failed
    /// A host's line without a merchant, open or still to come, may be the deferred payment's
    /// charge. This and the next case need version 21.
    case mayBeCharged
    /// Such a line was ended without a payment. The break names it now, and a second request sends.
    case lineHasEnded
}

extension Replica where Machine == GatewayMachine {
    func delivery(of id: PayoutID) async -> PayoutDelivery? {
        let key = AggregateKey(group: group, kind: .submission, id: "\(id)")
        guard case .money(.order(let found))? = await fetch(key) else {
            return nil
        }
        return found
    }
}
