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
///     a reversal's and a second chargeback's     both are there, as they cancel out
///     the notice of a refund or capture          the payment adopts it
struct LateLines {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    func book() async {
        guard shard.host.clusterVersion.supports(.processorActs) else { return }
        let open = await replica.openBreaks().filter { $0.kind != .duplicate }
        let bySubject = Dictionary(grouping: open, by: \.subject)
        for found in open where !shard.hasEnded {
            switch found.money {
            case .moved(let money, let line?)? where line.kind == .secondChargeback:
                let reversal = bySubject[found.subject]?.first { other in
                    guard case .moved(let back, let line?)? = other.money else { return false }
                    return line.kind == .chargebackReversed && back.currency == money.currency
                        && back.minorUnits == -money.minorUnits
                }
                guard let reversal else {
                    await book(line, of: found)
                    continue
                }
                await end([reversal, found], "the reversal and the second chargeback cancel out")
            case .moved(_, let line?)? where line.kind != .other: await book(line, of: found)
            case .noted?, nil:
                guard let id = PaymentID(found.subject), let payment = await replica.payment(id)
                else { continue }
                if payment.hasAdopted(found) {
                    await end([found], "its payment has taken it")
                } else {
                    await NoticeKeeper(treasury: treasury).repeatRefund(of: found, to: payment)
                }
            case .moved?, .awaited?: continue
            }
        }
    }

    /// Ends all of them, or none if an operator has ended one meanwhile.
    private func end(_ breaks: [ClearingBreak], _ resolution: String) async {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        var rows: [MoneyRow] = []
        for var found in breaks {
            guard await replica.clearingBreak(found.id) == found else { return }
            found.explain(resolution)
            rows.append(.break(found))
        }
        await treasury.store(rows)
    }

    private func book(_ line: BookLine, of given: ClearingBreak) async {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var found = await replica.clearingBreak(given.id), found == given,
            let source = BookSource(found.source), let reference = line.reference,
            let link = shard.routing.links?.options(of: source.link),
            let place = await treasury.attempt(reference.attempt, at: link.name),
            await replica.payment(place.payment) != nil
        else { return }
        let number = place.number
        let keeper = Bookkeeper(treasury: treasury)
        var account = await keeper.account(source)
        var (actor, clearing) = await treasury.hold(place.payment)
        let now = shard.clock.now(isLive: link.isLive)
        let undone = BookLine(
            line.kind, net: BookAmount(-line.net.units, line.net.currency), fee: -line.fee)
        if source.made(clearing.payment.attempts[number], of: clearing.payment, named: reference),
            let against = try? clearing.take(line, attempt: number),
            (try? account.post(undone, against: .suspense, link.currencies, at: now)) != nil,
            (try? account.post(line, against: against, link.currencies, at: now)) != nil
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
        return refunds.contains { refund in
            refund.processorID.map { ClearingBreak.id(ofRefund: $0, in: id) } == found.id
        }
    }
}
