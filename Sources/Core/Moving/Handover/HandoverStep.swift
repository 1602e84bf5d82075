public import Billing
import Payments
import Primitives
public import Records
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
            self = Self.repricing(sides) ?? Self.checking(sides) ?? Self.resting(sides)
        }
    }

    /// Gives a promised item the plan that it has at Stripe under the same id. Release 0.4.0 took
    /// the catalog's, and a promise's digest has only the id.
    private static func repricing(_ sides: BothSides) -> Self? {
        var change = HandoverChange(sides)
        for promise in sides.handover.promises {
            guard var here = sides.here[promise.subscription], let there = sides.there(here.id)
            else { continue }
            let plans = otherPlans(of: here, sides)
            guard !plans.isEmpty, !plans.contains(where: \.mayBeChosen) else { continue }
            for plan in plans { here.items[plan.place].price = plan.price }
            change.move.handed.append(here)
            guard let detail = plans.compactMap(\.detail).last else { continue }
            let stay = Stay(.otherPrice, "\(detail), which now applies")
                .gated(isKnown: sides.bindsMarkers)
            change.findings.append(.init(kind: .subscription, foreign: there.foreign, stay: stay))
        }
        return change.move.handed.isEmpty ? nil : .commit(change)
    }

    /// The step of `PromiseCheck`. The shop may have chosen the plan of an item that it has changed
    /// since the cut-over, so that subscription's renewals wait for it as drafts.
    private static func checking(_ sides: BothSides) -> Self? {
        let step = PromiseCheck(sides: sides).step
        guard case .commit(var change)? = step else { return step }
        for (place, next) in change.move.handed.enumerated() where next.custody == .own {
            guard let there = sides.there(next.id),
                let detail = otherPlans(of: next, sides).compactMap(\.detail).first
            else { continue }
            change.move.handed[place].collectionPause =
                next.collectionPause ?? .init(behavior: .keepAsDraft)
            let stay = Stay(.otherPrice, "\(detail); check its items, and unset pause_collection")
                .gated(isKnown: sides.bindsMarkers)
            // One entry takes one finding for a subscription.
            change.findings.removeAll { $0.foreign == there.foreign }
            change.findings.append(.init(kind: .subscription, foreign: there.foreign, stay: stay))
        }
        return .commit(change)
    }

    /// Stripe's plans that have the id of an item's price, and other terms.
    private static func otherPlans(of here: Subscription, _ sides: BothSides) -> [(
        place: Int, price: Price, detail: String?, mayBeChosen: Bool
    )] {
        guard here.status.ended == nil, let there = sides.there(here.id) else { return [] }
        let start = max(here.period.start, here.freeUntil ?? here.period.start)
        return here.items.enumerated().compactMap { place, item in
            guard let own = there.copy?.items.first(where: { $0.number == item.number })?.price,
                own.id == item.price.id, !own.hasTerms(of: item.price),
                // After a later release's cut-over, only the shop can have chosen a newer plan.
                own.created > item.price.created || !sides.marker.isBound(to: there.json)
            else { return nil }
            let found = NewPrice(termsOf: item.price).difference(from: NewPrice(termsOf: own))
            let isChanged = item.debits.contains { $0.period.start > start }
            return (place, own, found?.detail, found != nil && isChanged)
        }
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
