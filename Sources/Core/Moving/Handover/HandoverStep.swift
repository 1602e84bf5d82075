public import Billing
public import Payments
import Primitives
import WebWire

// Safety:
// - A subscription gets the custody `own` only once Stripe shows that its marker has ended it, and
//   it then renews from the end of the last time that Stripe has billed.
// - It is first marked only while its next invoice here equals Stripe's preview.
// - It gets the custody `source` only while Stripe does not end it by the marker.
// - A marker without a promise is always taken up again, so a late write strands no customer.
// - The gateway's transactions at Stripe never change the balance here, so none counts twice.

/// The next thing to do for a moving customer.
public enum HandoverStep: Sendable {
    /// After these, read Stripe again.
    case write([SourceWrite])
    case commit(HandoverChange)
    /// Stripe has to act first. The handover stays due.
    case wait
    case rest

    public init(_ sides: BothSides) {
        switch sides.handover.state {
        case .marking: self = sides.source.hasHeldEnd ? .wait : Marking(sides).step
        case .returning: self = Returning(sides).step
        case .atSource, .promised, .done:
            self = Self.repricing(sides) ?? PromiseCheck(sides: sides).step ?? Self.resting(sides)
        }
    }

    /// Gives a promised item the plan that it has at Stripe under the same id. Release 0.4.0 took
    /// the catalog's, and a promise's digest has only the id. The shop may have chosen the plan of
    /// an item that it has changed since, so that renewal waits for it as a draft.
    private static func repricing(_ sides: BothSides) -> Self? {
        var change = HandoverChange(sides)
        for promise in sides.handover.promises {
            guard var here = sides.here[promise.subscription], here.status.ended == nil,
                let there = sides.there(here.id)
            else { continue }
            for (place, item) in here.items.enumerated() {
                guard let own = there.copy?.items.first(where: { $0.number == item.number })?.price,
                    own.id == item.price.id, !own.hasTerms(of: item.price),
                    // After a later release's cut-over, only the shop can have chosen a newer plan.
                    own.created > item.price.created || !sides.marker.isBound(to: there.json)
                else { continue }
                let found = NewPrice(termsOf: item.price).difference(from: NewPrice(termsOf: own))
                let start = max(here.period.start, here.freeUntil ?? here.period.start)
                let asks = found != nil && item.debits.contains { $0.period.start > start }
                if asks {
                    guard there.hasEnded else { continue }
                    here.collectionPause = here.collectionPause ?? .init(behavior: .keepAsDraft)
                } else {
                    here.items[place].price = own
                }
                guard let detail = found?.detail else { continue }
                let result =
                    asks ? "; check its items, and unset pause_collection" : ", which now applies"
                let stay = Stay(.otherPrice, detail + result)
                    .gated(isKnown: sides.bindsMarkers)
                // One entry takes one finding for a subscription.
                change.findings.removeAll { $0.foreign == there.foreign }
                change.findings.append(
                    .init(kind: .subscription, foreign: there.foreign, stay: stay))
            }
            if here != sides.here[here.id] { change.move.handed.append(here) }
        }
        return change.move.handed.isEmpty ? nil : .commit(change)
    }

    private static func resting(_ sides: BothSides) -> Self {
        let marking = Marking(sides)
        if let step = marking.clearingStaleMarkers { return step }
        if sides.source.hasHeldEnd { return .wait }
        if marking.hasMarks { return .commit(marking.beginning) }
        var change = HandoverChange(sides)
        if let step = balancing(sides) {
            guard case .write(let writes) = step, sides.sent[writes[0]] == .rejected else {
                return step
            }
            change.findings = [sides.finding(Stay(.refusedByStripe, "balance"))]
        }
        change.handover.due = sides.handover.promises.map(\.until).min()
        if change.handover.due.map({ $0 <= sides.now }) == true { return .wait }
        return change.handover == sides.handover ? .rest : .commit(change)
    }

    /// Books the changes of Stripe's balance here, and leaves the whole with the side that bills.
    /// Nil when nothing is left to do.
    static func balancing(_ sides: BothSides) -> Self? {
        let source = sides.source
        guard let billing = sides.customer.details?.billing, !source.isDeleted,
            source.balanceDoubt == nil,
            let currency = source.currency ?? billing.currency,
            billing.currency ?? currency == currency
        else { return nil }
        let foreign = source.balance &- source.ownSum
        if foreign != sides.handover.copiedBalance {
            var change = HandoverChange(sides)
            change.move.adjustment = Money(
                minorUnits: foreign &- sides.handover.copiedBalance, currency: currency)
            change.handover.copiedBalance = foreign
            return .commit(change)
        }
        let amount = (billing.isAtSource ? billing.balance : 0) &- source.balance
        // Before its first cut-over, nothing of a customer is changed at Stripe.
        guard amount != 0, sides.handover.state != .atSource || source.ownSum != 0
        else { return nil }
        let form: SourceWrite.Form = [
            ("amount", "\(amount)"), ("currency", currency.code.lowercased()),
            ("description", Marker.description(isBack: billing.isAtSource)),
            (Marker.parameter, sides.marker.value),
        ]
        return .write([
            SourceWrite(.balance, source.foreign, form, number: source.ownSum)
        ])
    }
}

/// One entry of a handover.
public struct HandoverChange: Sendable {
    /// It is due at once, unless the step says otherwise. So any leader goes on with it.
    public var handover: Handover
    public var move: BillingMove
    public var findings: [Tally.Finding] = []

    init(_ sides: BothSides) {
        (handover, move) = (sides.handover, BillingMove(sides.customer))
        handover.due = min(handover.due ?? sides.now, sides.now)
    }

    /// Writes of another state must not get the stored answers of this one.
    mutating func enter(_ state: Handover.State) {
        handover.state = state
        handover.attempt += 1
    }

    mutating func rest(with promises: [Handover.Promise], isAtSource: Bool) {
        enter(isAtSource ? .atSource : promises.isEmpty ? .done : .promised(promises))
        place(isAtSource: isAtSource)
    }

    mutating func place(isAtSource: Bool) {
        guard var details = move.customer.details else { return }
        details.billing.isAtSource = isAtSource
        move.customer = move.customer.amending(details)
    }
}
