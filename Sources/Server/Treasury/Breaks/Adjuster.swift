import Clearing
import Cluster
import Connectors
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Enters a booking in the shard of its adjustment: one entry has the adjustment, and the events of
/// its payment. A refusal is stored as a void adjustment, so that a request which is still on its
/// way gets the same answer.
struct Adjuster {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    /// Nil when it has to be sent again.
    func enter(_ booking: BreakBooking, _ line: EarlyLine? = nil, isTrial: Bool) async
        -> BreakAnswer?
    {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        var adjustment = booking.adjustment
        guard shard.holds(adjustment.stem.slot) else { return nil }
        if let known: Adjustment = await replica.stored(adjustment.stem) {
            return known.isVoid
                ? .refused("it did not fit any more") : .done(booking.text(of: known))
        }
        var (facts, held, refusal) = ([ShardEvent](), TransactionActor?.none, BreakAnswer?.none)
        refusal = await EarlierCredit(replica: replica).refusal(of: booking).map { .refused($0) }
        switch booking.step {
        case _ where refusal != nil: break
        case .none, .credit:
            let (owner, currency) = (adjustment.owner, adjustment.amount.currency)
            // A debt in a currency that the merchant never earns would never be collected.
            if adjustment.to.belongsToMerchant,
                await replica.fetch(.books(owner, currency, in: replica.group)) == nil
            {
                refusal = .refused("\(owner.merchant) has no balance in \(currency.code)")
            }
        case .undo(let stem):
            guard let first: Adjustment = await replica.stored(stem) else { return nil }
            if first.isVoid { refusal = .refused("the earlier booking was not made") }
            adjustment.converted = first.converted.map {
                Money(minorUnits: -$0.minorUnits, currency: $0.currency)
            }
        case .settle(let id, _), .book(let id, _):
            guard await replica.payment(id) != nil else {
                refusal = .refused("there is no such payment")
                break
            }
            guard case (let actor, var clearing)? = try? await treasury.hold(id) else { return nil }
            held = actor
            do {
                adjustment = try await take(booking, line, &clearing)
                facts = await self.facts(of: clearing, actor, isTrial: isTrial)
            } catch { refusal = BreakAnswer(error) }
        }
        let record = MoneyRecord.adjustment(refusal == nil ? adjustment : adjustment.voided)
        facts.append(.recordChanged(.money(record), told: nil))
        let isCommitted = isTrial ? true : await shard.proposeCertainly(facts)
        await held?.release()
        if !isTrial { await treasury.wake() }
        return isCommitted ? refusal ?? .done(booking.text(of: adjustment)) : nil
    }

    /// A kept line that names the payment is taken as in its file. Otherwise the booking settles an
    /// item of its amount.
    private func take(
        _ booking: BreakBooking, _ line: EarlyLine?, _ clearing: inout PaymentClearing
    )
        async throws(LineFault) -> Adjustment
    {
        var adjustment = booking.adjustment
        let (payment, currency) = (clearing.payment, clearing.payment.terms.amount.currency)
        guard let line, let place = await treasury.attempt(of: line.lookup, at: adjustment.link),
            place.payment == payment.id,
            let account = try? line.apply(to: &clearing, attempt: place.number)
        else { return try clearing.take(booking) }
        adjustment.owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        adjustment.to = account
        if case .mapped(let row) = line, !row.kind.isNotice, currency != adjustment.amount.currency
        {
            adjustment.converted = Money(minorUnits: row.gross.units, currency: currency)
        }
        return adjustment
    }

    /// The events of a payment, with all that follows from them as from a line.
    func facts(of clearing: PaymentClearing, _ actor: TransactionActor, isTrial: Bool) async
        -> [ShardEvent]
    {
        await Bookkeeper(treasury: treasury).facts(of: [(actor, clearing)], isTrial: isTrial)
    }
}
