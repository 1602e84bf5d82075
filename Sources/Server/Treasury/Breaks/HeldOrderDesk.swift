import Clearing
import Cluster
import Environment
import Gateway
import Links
import Payments
import Primitives
import Topology

/// Ends the breaks of `HeldOrder`s. Its calls run in the treasury's lane.
struct HeldOrderDesk {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    private static let released = "sent: "

    /// Lets the outbox or the chores send the order. Nil when that was not committed.
    func release(_ order: HeldOrder, note: String) async -> Resending? {
        guard var found = await replica.clearingBreak(order.breakID) else { return .noSuchBreak }
        if let resolution = found.resolution {
            return resolution.hasPrefix(Self.released) ? .repeated : .knownToBank
        }
        guard await waits(order) else {
            // A cluster without folders and processors has no chores.
            await review(order)
            return .knownToBank
        }
        if case .deferral(let id) = order, let payment = await replica.payment(id) {
            let clues = ChargeClues(deferred: payment)
            var lines: [ClearingBreak] = []
            for answer in await namelessCharges(like: payment) {
                guard let answer else { return nil }
                guard case .breaks(let own) = answer else { return .mayBeCharged }
                lines += own.filter { other in
                    other.line.map { clues.likeness(to: ChargeClues($0)) } == .nameless
                }
            }
            if lines.contains(where: { $0.resolution == nil }) { return .mayBeCharged }
            if let named = found.naming(endedLines: lines.map(\.id)) {
                return await treasury.store([.break(named)]) ? .lineHasEnded : nil
            }
        }
        found.resolution = Self.released + note
        guard await treasury.store([.break(found)]) else { return nil }
        await treasury.wake()
        return .ordered
    }

    /// A silent shard counts as a line without clues. The line of a hold may have any amount.
    func lines(like payment: Payment) async -> [ChargeClues] {
        func clues(in answer: ClearingAnswer?, countMax: Int = .max) -> [ChargeClues] {
            guard case .breaks(let all)? = answer else { return [ChargeClues()] }
            return ChargeClues.nameless(among: all, isCut: all.count >= countMax) { link in
                shard.routing.links?.options(of: link)?.isLive != !payment.isLive
            }
        }
        var found = await namelessCharges(like: payment).flatMap { clues(in: $0) }
        guard payment.terms.capture == .manual else { return found }
        found += await clues(in: .breaks(replica.openBreaks()))
        for answer in await askAncestors(.breaks(areOpen: true)) {
            found += clues(in: answer, countMax: ClearingBreak.listedCountMax)
        }
        return found
    }

    private func namelessCharges(like payment: Payment) async -> [ClearingAnswer?] {
        let ask = WindowAsk.namelessCharges(payment.terms.amount, isLive: payment.isLive)
        let own = await WindowKeeper(treasury: treasury).answer(ask)
        return await [own] + askAncestors(.window(ask))
    }

    /// `LineLocator` gives a nameless line to the shard that has sent it, or to the first.
    private func askAncestors(_ ask: ClearingAsk) async -> [ClearingAnswer?] {
        let view = shard.place.directory.view
        var (answers, group) = ([ClearingAnswer?](), shard.group)
        while group.rawValue != 0 {
            group = view.map.parent(of: group) ?? GroupID(0)
            let end = shard.loop.now + BreakDesk.patience
            answers.append(await view.ask(ask, of: Int(group.rawValue), deadline: end))
        }
        return answers
    }

    /// The reason why an operator cannot fail the order now.
    func obstacleToFailing(_ order: HeldOrder, _ found: ClearingBreak) async -> String? {
        guard await waits(order) else { return "it does not wait any more" }
        var source = found.source
        if case .refund(let id, _) = order, let payment = await replica.payment(id),
            payment.isPaidToMerchant
        {
            source = "\(BookSource(link: source, merchant: payment.merchant))"
        }
        if case .deferral(let id) = order, let payment = await replica.payment(id),
            shard.window.mayLackAttempts(
                of: MerchantMode(merchant: payment.merchant, isLive: payment.isLive))
        {
            return "the original may have sent it over any link: see sunny backup window"
        }
        if case .refund = order,
            let row = await replica.openBreaks().first(where: { $0.mayBeRefund(at: found.source) })
        {
            return "the row of the break \(row.id) may be this refund: end that break first"
        }
        guard shard.window[source]?.isOpen == true else { return nil }
        return "the original may have sent it: wait for the records of \(source), "
            + "see sunny backup window"
    }

    /// Resolves the break of an order that a counterpart has confirmed, or a merchant has canceled.
    func review(_ order: HeldOrder) async {
        guard await !waits(order), var found = await replica.clearingBreak(order.breakID),
            found.resolution == nil
        else { return }
        found.resolution = "it was sent before the restore, or is canceled"
        await treasury.store([.break(found)])
    }

    private func waits(_ order: HeldOrder) async -> Bool {
        switch order {
        case .refund(let id, let number):
            await replica.payment(id)?.unansweredRefunds.contains(number) == true
        case .deferral(let id): await replica.payment(id)?.isAtRisk == true
        case .payout(let id): await replica.payout(id)?.state == .pending
        }
    }
}
