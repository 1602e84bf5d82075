import Clearing
import Cluster
import Connectors
import Gateway
import Links
import Payments
import Primitives

/// Ends the breaks of facts that have come too early for their payment.
///
///     break of                                   ends when
///     -----------------------------------------  ----------------------------------------------
///     a line                                     the payment takes it: it is booked
///     two lines that undo each other             both are there, as they cancel out
///     a notice of a refund, capture or dispute   the payment adopts it
struct LateLines {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    func book() async {
        guard shard.host.clusterVersion.supports(.processorActs) else { return }
        let open = await shard.openBreaks()
        var paired = Set<String>()
        for (name, own) in Dictionary(grouping: open, by: \.source).sorted(by: { $0.key < $1.key })
        {
            if let source = BookSource(name) { paired.formUnion(await pair(own, of: source)) }
        }
        for found in open
        where !shard.hasEnded && found.kind != .duplicate && !paired.contains(found.id) {
            switch found.money {
            case .moved?, .ofMerchant?:
                guard let line = found.money?.line, line.kind != .other else { continue }
                await book(line, of: found)
            case .noted?, nil:
                guard let id = PaymentID(found.subject), let payment = await replica.payment(id)
                else { continue }
                if payment.hasAdopted(found) {
                    await end(found)
                } else {
                    await NoticeKeeper(treasury: treasury).repeatRefund(of: found, to: payment)
                }
            case .awaited?: continue
            }
        }
    }

    /// Returns the ids of all pairs, also of those that are left to the next round.
    private func pair(_ open: [ClearingBreak], of source: BookSource) async -> [String] {
        guard let link = shard.routing.links?.options(of: source.link) else { return [] }
        let now = shard.clock.now(isLive: link.isLive)
        var trial = BookAccount(source)
        let ids = trial.pair(open, link.currencies, at: now).map(\.id)
        guard !ids.isEmpty else { return [] }
        let chosen = Set(ids.prefix(ClearingBatch.entryCountMax))
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        var current: [ClearingBreak] = []
        for found in open where chosen.contains(found.id) {
            if await replica.clearingBreak(found.id) == found { current.append(found) }
        }
        var account = await Bookkeeper(treasury: treasury).account(source)
        account.itemize(isLive: link.isLive, in: shard.host.clusterVersion)
        let ended = account.pair(current, link.currencies, at: now).map(MoneyRow.break)
        if !ended.isEmpty, await treasury.store(ended + [.account(account)]) {
            await treasury.wake()
        }
        return ids
    }

    private func end(_ given: ClearingBreak) async {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var found = await replica.clearingBreak(given.id), found == given else { return }
        found.explain("its payment has taken it")
        await treasury.store([.break(found)])
    }

    private func book(_ line: BookLine, of given: ClearingBreak) async {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var found = await replica.clearingBreak(given.id), found == given,
            let source = BookSource(found.source), let reference = line.reference,
            let link = shard.routing.links?.options(of: source.link),
            let place = await treasury.attempt(reference.attempt, at: source),
            await replica.payment(place.payment) != nil
        else { return }
        let number = place.number
        let keeper = Bookkeeper(treasury: treasury)
        var account = await keeper.account(source)
        account.itemize(isLive: link.isLive, in: shard.host.clusterVersion)
        guard case (let actor, var clearing)? = try? await treasury.hold(place.payment) else {
            return
        }
        let now = shard.clock.now(isLive: link.isLive)
        let hasFailed = await NoticeKeeper(treasury: treasury).hasFailed(
            line, in: clearing, attempt: number)
        let prefixes = shard.routing.directory.connector(of: link.name).abilities.casePrefixes
        if source.made(clearing.payment.attempts[number], of: clearing.payment, named: reference),
            let against = try? clearing.take(
                line, attempt: number, hasFailed: hasFailed, casePrefixes: prefixes),
            (try? account.move(
                line, to: against, link.currencies, of: PostingSubject(clearing.payment), at: now))
                != nil
        {
            found.explain("its payment has taken it")
            let facts = await keeper.facts(of: [(actor, clearing)])
            if await shard.proposeCertainly(facts + [.stored([.break(found), .account(account)])]) {
                // It may have made room for a line before it.
                await treasury.wake()
            }
        }
        await actor.release()
    }
}

extension Payment {
    fileprivate func hasAdopted(_ found: ClearingBreak) -> Bool {
        if found.id == ClearingBreak.id(ofRefund: nil, in: id) {
            return amountReceived > 0 && amountReceived == found.money?.amount.minorUnits
        }
        if found.detail == PaymentClearing.earlyDispute {
            return disputes.contains { -$0.amount == found.money?.amount.minorUnits }
        }
        // The notice of a surplus's refund has overtaken that credit. Its line books the refund.
        if found.id.hasPrefix(ClearingBreak.prefix(ofRefundsOf: id)),
            surpluses.contains(where: { explains(found, by: $0) })
        {
            return true
        }
        return refunds.contains { refund in
            refund.processorID.map { ClearingBreak.id(ofRefund: $0, in: id) } == found.id
        }
    }

    /// The break does not name its credit, so other credits of that amount have to be excluded.
    private func explains(_ found: ClearingBreak, by surplus: Surplus) -> Bool {
        guard -surplus.amount.minorUnits == found.money?.amount.minorUnits else { return false }
        guard found.kind == .missingWithUs else { return found.kind == .state }
        let attempt = attempts[surplus.attempt]
        return attempt.trace.link == found.source && attempt.captured == 0
            && surplus.ledger.first.map { $0.at >= found.since } == true
    }
}
