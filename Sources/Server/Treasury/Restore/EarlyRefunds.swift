import Clearing
import Cluster
import Gateway
import Payments
import Primitives

/// Adopts a host's lost refunds whose lines have become breaks: once any shard has adopted their
/// payment, once an earlier refund has come back, or after the upgrade from a version in which a
/// dispute kept their money.
struct EarlyRefunds {
    let treasury: Treasury
    let source: String
    private var shard: ShardGateway { treasury.shard }

    /// False without an answer.
    ///
    /// - Parameter reference: only the refunds of this payment.
    @discardableResult
    func adopt(among open: [ClearingBreak], of reference: String? = nil) async -> Bool {
        guard let doubt = shard.window[source], shard.host.clusterVersion.supports(.adoptionFacts)
        else { return true }
        let own = open.compactMap { found -> (found: ClearingBreak, line: ClearingLine)? in
            guard case .host(let line)? = found.line, line.kind == .refund, found.source == source,
                line.reference == reference ?? line.reference,
                found.kind == .missingWithUs || found.kind == .amount,
                PaymentID(found.subject) == nil || doubt.mayExplain(CivilDay(found.since))
            else { return nil }
            return (found, line)
        }
        let locator = LineLocator(source: source, isBank: false, view: shard.place.directory.view)
        guard let places = await locator.places(of: own.map { EarlyLine.own($0.line).lookup })
        else { return false }
        for (one, place) in zip(own, places) {
            guard !shard.hasEnded, await adopt(one.line, of: one.found, at: place) != nil else {
                return false
            }
        }
        return true
    }

    private func adopt(_ line: ClearingLine, of found: ClearingBreak, at place: Int) async
        -> BreakAnswer?
    {
        let ask = EarlyAsk.merchant(ofRefund: line, hadNoRoom: PaymentID(found.subject) != nil)
        let named = await EarlyNotices(treasury: treasury).ask(ask, of: place, about: source)
        guard case .done(let name)? = named, let merchant = MerchantID(name),
            await treasury.replica.clearingBreak(found.id) == found
        else { return named }
        return await DoubleDesk(treasury: treasury).adopt(
            .host(line), of: found, for: merchant, note: EarlyNotices.taken, isTrial: false)
    }

    /// In the payment's shard.
    func merchant(of line: ClearingLine, hadNoRoom: Bool) async -> BreakAnswer {
        guard let place = await LostMoney(treasury: treasury).place(of: .host(line), at: source),
            let payment = await treasury.replica.payment(place.payment),
            !hadNoRoom || !payment.disputes.isEmpty
                || payment.refunds.contains(where: { !$0.counts })
        else { return .refused("no payment can take it") }
        return .done("\(payment.merchant)")
    }
}
