import Billing
import Primitives
import Records
import WebWire

/// Ends a customer's subscriptions at Stripe at their periods' ends: all of them, or none.
public struct Marking {
    private let sides: BothSides
    /// The subscriptions that neither a promise nor the gateway has taken over.
    private let open: [SourceSide.Subscription]

    public init(_ sides: BothSides) {
        self.sides = sides
        let promised = Set(sides.handover.promises.map(\.subscription))
        open = sides.source.subscriptions.filter { one in
            let here = sides.here[one.id]
            guard here?.custody != .own, !promised.contains(one.id) else { return false }
            // A restore may have lost the promise of one that has ended since.
            return !one.hasEnded || sides.marker.ends(one.json) && here != nil
        }
    }

    private var marked: [SourceSide.Subscription] { open.filter { sides.marker.ends($0.json) } }
    private var unmarked: [SourceSide.Subscription] { open.filter { !sides.marker.ends($0.json) } }

    public var hasMarks: Bool { !marked.isEmpty }
    /// The subscriptions that a cut-over would move.
    public var count: Int { open.count }
    /// Once all are marked, Stripe collects its debts by itself, and the customer moves.
    public var needsDebts: Bool { !unmarked.isEmpty || open.isEmpty }

    public var beginning: HandoverChange {
        var change = HandoverChange(sides)
        change.enter(.marking(sides.handover.promises))
        return change
    }

    /// The subscriptions whose next invoices have to be compared. A promised one is among them
    /// once its end is undone, as the next step may drop its promise.
    public var unjudged: [SourceSide.Subscription] {
        guard obstacle == nil || hasMarks && sides.source.obstacle == nil else { return [] }
        return sides.source.subscriptions.filter { !$0.hasEnded && !sides.marker.ends($0.json) }
    }

    /// The reason for the customer to stay.
    public var verdict: Stay? { obstacle ?? unmarked.compactMap(difference).first }

    private func difference(_ one: SourceSide.Subscription) -> Stay? {
        let invoices = sides.source.invoices[one.id] ?? NextInvoices(here: nil, there: nil)
        return invoices.difference(of: one.foreign)?.gated(isKnown: sides.bindsMarkers)
    }

    /// A reason to stay that needs no preview.
    public var obstacle: Stay? {
        if sides.customer.details == nil { return Stay(.deletedHere) }
        if let found = sides.source.obstacle { return found }
        for one in open {
            if let reason = reason(against: one) { return Stay(reason, one.foreign) }
        }
        guard needsDebts else { return nil }
        if let doubt = sides.source.balanceDoubt { return doubt }
        let patience = BothSides.callMilliseconds
        if let call = sides.handover.unansweredCall,
            sides.now < call.advanced(byMilliseconds: patience)
        {
            return Stay(.unansweredCall)
        }
        return sides.source.debt.map { Stay($0) }
    }

    private func reason(against one: SourceSide.Subscription) -> StayReason? {
        guard let copy = one.copy, let period = one.period else { return .unsupported }
        guard copy.status == .active || copy.status == .trialing else { return .notActive }
        guard copy.cancellation == nil else { return .canceling }
        // The next period has to begin where Stripe's last one ends.
        guard copy.naturalEnd == period.end else { return .unsupported }
        guard !sides.marker.ends(one.json) else { return nil }
        if sides.sent[mark(one)] == .rejected { return .refusedByStripe }
        return sides.isSoon(period.end) ? .renewsSoon : nil
    }

    func mark(_ one: SourceSide.Subscription) -> SourceWrite {
        let value = sides.bindsMarkers ? sides.marker.value(for: one.foreign) : sides.marker.value
        return SourceWrite(
            .mark, one.foreign, [("cancel_at_period_end", "true"), (Marker.parameter, value)])
    }

    private func unmark(_ one: SourceSide.Subscription) -> SourceWrite {
        SourceWrite(
            .unmark, one.foreign, [("cancel_at_period_end", "false"), (Marker.parameter, "")])
    }

    /// A marker whose cancellation was undone would make the payer's next one look like ours.
    var clearingStaleMarkers: HandoverStep? {
        let stale = sides.source.subscriptions.filter {
            !$0.hasEnded && sides.marker.isOn($0.json) && !sides.marker.ends($0.json)
        }
        guard !stale.isEmpty else { return nil }
        return .write(stale.map { SourceWrite(.unmark, $0.foreign, [(Marker.parameter, "")]) })
    }

    var step: HandoverStep {
        if let step = clearingStaleMarkers { return step }
        // Stripe never bills one again that has ended, so then there is only the way forward.
        guard !marked.contains(where: \.hasEnded) else {
            let able = unmarked.filter {
                sides.isRelayOn && reason(against: $0) == nil && difference($0) == nil
            }
            return able.isEmpty ? promising : .write(able.map(mark))
        }
        let obstacle = verdict
        guard obstacle != nil || !sides.isRelayOn else {
            return unmarked.isEmpty ? promising : .write(unmarked.map(mark))
        }
        guard marked.isEmpty else { return .write(marked.map(unmark)) }
        var change = HandoverChange(sides)
        change.rest(with: sides.handover.promises, isAtSource: sides.isAtSource)
        change.findings = obstacle.map { [sides.finding($0)] } ?? []
        return .commit(change)
    }

    private var promising: HandoverStep {
        var (change, promises) = (HandoverChange(sides), sides.handover.promises)
        for one in marked {
            guard var subscription = sides.here[one.id] else { continue }
            guard let period = one.period else { return .wait }
            let terms = (one.copy ?? subscription).terms(from: period.end)
            subscription.take(period, of: one.copy)
            change.move.handed.append(subscription)
            promises.append(Handover.Promise(subscription: one.id, until: period.end, terms: terms))
        }
        // Without its mirror, only the removal of the marker keeps a subscription billed.
        let lost = marked.filter { sides.here[$0.id] == nil }
        guard lost.isEmpty else { return .write(lost.map(unmark)) }
        change.rest(with: promises, isAtSource: false)
        return .commit(change)
    }
}

extension Subscription {
    /// Promises it until the end of the period that Stripe has billed last.
    mutating func take(_ billed: Period, of copy: Subscription?) {
        custody = .promised(until: billed.end)
        guard status.ended == nil else { return }
        if let copy { (anchor, trial) = (copy.anchor, copy.trial) }
        if status == .trialing || status == .active {
            status = trial.map { billed.end <= $0.end } == true ? .trialing : .active
        }
        if cancellation?.isAtPeriodEnd == true { cancellation?.at = billed.end }
        let end = min(billed.end, cancellation?.at ?? billed.end)
        period = Period(start: min(billed.start, end), end: end)
    }
}
