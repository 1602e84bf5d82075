import Billing
import Primitives
import Records
import WebWire

/// Holds a customer's promises to what Stripe shows. This is the check before the first charge.
///
///     | Stripe shows                       | the subscription here                          |
///     |------------------------------------|------------------------------------------------|
///     | ended by its marker                | `own`, from the end of the last billed time    |
///     | ending with the same period        | waits                                          |
///     | ending with another period         | is promised until the end of that              |
///     | marked, and canceled earlier       | is canceled, with its event                    |
///     | going on, but canceled here        | is marked again                                |
///     | no marker                          | `source` again                                 |
///     | nothing, or a stale marker         | waits                                          |
struct PromiseCheck {
    let sides: BothSides

    /// Nil if all promises stand.
    var step: HandoverStep? {
        let revived = sides.handover.promises.compactMap { sides.there($0.subscription) }
            .filter(isRevived)
        guard revived.isEmpty else { return .write(revived.map(Marking(sides).mark)) }
        var (change, kept) = (HandoverChange(sides), [Handover.Promise]())
        for promise in sides.handover.promises {
            // Retention has removed one that was canceled.
            guard let here = sides.here[promise.subscription] else { continue }
            guard let there = sides.there(here.id), let period = there.period else {
                kept.append(promise)
                continue
            }
            let (next, promise) = check(promise, here, there, period, findings: &change.findings)
            if next != here { change.move.handed.append(next) }
            if let promise { kept.append(promise) }
        }
        guard kept != sides.handover.promises || !change.move.handed.isEmpty else { return nil }
        change.rest(with: kept, isAtSource: false)
        return .commit(change)
    }

    /// Whether Stripe would charge a customer who has canceled here.
    private func isRevived(_ there: SourceSide.Subscription) -> Bool {
        guard let here = sides.here[there.id], !there.hasEnded, !sides.marker.ends(there.json)
        else { return false }
        return here.status.ended != nil
            || here.cancellation != nil && there.json["cancel_at_period_end"] != true
    }

    private func check(
        _ promise: Handover.Promise, _ here: Subscription, _ there: SourceSide.Subscription,
        _ period: Period, findings: inout [Tally.Finding]
    ) -> (Subscription, Handover.Promise?) {
        func remark(_ reason: StayReason) {
            findings.append(.init(kind: .subscription, foreign: there.foreign, stay: Stay(reason)))
        }
        var (next, promise) = (here, promise)
        guard sides.marker.isOn(there.json) else {
            next = there.copy ?? here
            next.custody = .source
            if there.copy == nil, here.status.ended == nil {
                // No later copy would bring its end, so the promise waits for it.
                if there.hasEnded {
                    (next.status, next.cancellation) = (.canceled(at: sides.now), nil)
                } else if there.json["cancel_at_period_end"] == true {
                    return (here, promise)
                }
            }
            if !there.hasEnded, there.json["cancel_at_period_end"] != true {
                remark(.resumedAtStripe)
            }
            return (next, nil)
        }
        guard sides.marker.ends(there.json) else {
            guard there.hasEnded else { return (here, promise) }
            let ended = Timestamp(source: there.json["ended_at"].integer) ?? sides.now
            if let own = here.status.ended {
                // The time between the two cancellations is not owed.
                if own > promise.until { next.status = .canceled(at: min(own, ended)) }
            } else {
                (next.status, next.cancellation) = (.canceled(at: ended), nil)
                next.cancellationDetails = there.copy?.cancellationDetails ?? .init()
            }
            next.custody = .own
            return (next.afterCancellation(billed: period), nil)
        }
        let agrees = here.status.ended != nil || takeTerms(of: there, into: &next, &promise)
        if period.end != promise.until {
            let isUnchanged = next.terms(from: promise.until) == promise.terms
            next.take(period, of: there.copy)
            promise.until = period.end
            if isUnchanged { promise.terms = next.terms(from: period.end) }
        }
        guard there.hasEnded else { return (next, promise) }
        if !agrees { remark(there.copy == nil ? .unsupported : .changedOnBothSides) }
        var billed = period
        if let end = Self.billedEnd(of: there.lines, after: period.end) {
            billed = Period(start: period.end, end: end)
            next.take(billed, of: nil)
            remark(.billedLater)
        }
        next.custody = .own
        return (next.afterCancellation(billed: billed), nil)
    }

    /// Copies terms that have changed only at Stripe. False if it has to ignore some.
    private func takeTerms(
        of there: SourceSide.Subscription, into here: inout Subscription,
        _ promise: inout Handover.Promise
    ) -> Bool {
        guard var copy = there.copy else { return !there.isUnsupported }
        if there.hasEnded, copy.discounts.isEmpty {
            // Stripe may drop the discounts of a subscription that it ends.
            let isUsed = copy.period.end != promise.until
            copy.discounts = here.discounts.filter { !isUsed || $0.coupon.duration != .once }
        }
        let (ours, theirs) = (here.terms(from: promise.until), copy.terms(from: promise.until))
        guard theirs != promise.terms, theirs != ours else { return true }
        guard ours == promise.terms else { return false }
        (here.items, here.discounts, here.taxRates) = (copy.items, copy.discounts, copy.taxRates)
        (here.collectionPause, here.trialEnding) = (copy.collectionPause, copy.trialEnding)
        here.nextItemNumber = max(here.nextItemNumber, copy.nextItemNumber)
        promise.terms = theirs
        return true
    }

    /// The end of the time that these lines bill from a time on; nil for none. An earlier line
    /// belongs to terms that were replaced, and an invoice item's period is only a note.
    private static func billedEnd(of lines: [JSONValue], after time: Timestamp) -> Timestamp? {
        lines.compactMap { line -> Timestamp? in
            guard line["parent"]["invoice_item_details"] == .null,
                let start = Timestamp(source: line["period"]["start"].integer),
                let end = Timestamp(source: line["period"]["end"].integer),
                start >= time, end > start, line["amount"].integer ?? 0 >= 0
            else { return nil }
            return end
        }.max()
    }
}

extension Subscription {
    /// Keeps time that Stripe has billed out of the missed periods of a canceled subscription.
    fileprivate func afterCancellation(billed: Period) -> Subscription {
        guard let ended = status.ended, period.end < min(ended, billed.end) else { return self }
        var next = self
        next.period = billed
        return next
    }
}
