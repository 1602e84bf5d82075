import Primitives
import WebWire

/// The transitions of subscriptions.
///
///     incomplete ─paid─▶ active ◀─paid─ past_due ─attempts used up─▶ unpaid
///         │ 23 hours       ▲ └─declined──▶
///     incomplete_expired   trialing ─no method─▶ paused or canceled       any ─▶ canceled
enum StripePeriods {
    typealias Period = (start: Int64, end: Int64)

    static let incompleteSeconds: Int64 = 23 * 3600

    static func hasEnded(_ one: JSONValue) -> Bool { one["ended_at"] != .null }

    static func period(of one: JSONValue) -> Period {
        let item = one["items"]["data"].elements.first ?? .null
        return (item.number("current_period_start"), item.number("current_period_end"))
    }

    static func interval(of one: JSONValue) -> (unit: String, count: Int64) {
        let plan = one["items"]["data"].elements.first?["plan"] ?? .null
        return (plan["interval"].text ?? "", max(1, plan.number("interval_count")))
    }

    /// A month that lacks the day ends the time on its last one.
    static func adding(_ count: Int64, _ unit: String, to time: Int64) -> Int64 {
        if unit == "day" || unit == "week" {
            return time + count * (unit == "day" ? 1 : 7) * 86_400
        }
        let date = CivilTime(Timestamp(milliseconds: time * 1000))
        let months = date.year * 12 + date.month - 1 + Int(count) * (unit == "year" ? 12 : 1)
        func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        let day = (1...date.day).reversed().lazy
            .compactMap { CivilDay("\(months / 12)-\(padded(months % 12 + 1))-\(padded($0))") }
            .first
        return day.map { $0.start.seconds + time % 86_400 } ?? StripeForm.numberMax * 100
    }

    /// Gives the items their period, and puts its end and that of the subscription on the agenda.
    static func set(_ period: Period, of one: inout JSONValue, _ book: inout StripeBook) {
        let times: JSONValue = [
            "current_period_start": JSONValue(period.start),
            "current_period_end": JSONValue(period.end),
        ]
        one.set(["items", "data"], .array(one["items"]["data"].elements.map { $0.with(times) }))
        if one["cancel_at_period_end"] == true { one.set("cancel_at", JSONValue(period.end)) }
        book.schedule(one.id, at: period.end)
        if let end = one["cancel_at"].integer, end != period.end { book.schedule(one.id, at: end) }
    }

    /// Does what is due.
    static func look(_ one: JSONValue, _ book: inout StripeBook) {
        guard !hasEnded(one) else { return }
        if one["status"] == "incomplete" {
            guard one.number("created") + incompleteSeconds <= book.time,
                let invoice = book.find(.invoices, one["latest_invoice"].text)
            else { return }
            StripeInvoices.void(invoice, &book)
        } else if one["cancel_at"].integer ?? .max <= book.time {
            end(one, &book)
            // Stripe still collects the pending items.
            guard let customer = book.find(.customers, one["customer"].text),
                !StripeInvoices.pendingItems(of: customer, book).isEmpty
            else { return }
            StripeInvoices.collectLater(StripeInvoices.draft(for: customer, &book), &book)
        } else if one["status"] != "paused", period(of: one).end <= book.time {
            guard let invoice = begin(one, trialEnd: nil, "subscription_cycle", &book),
                one["status"] != "unpaid"
            else { return }
            StripeInvoices.collectLater(invoice, &book)
        }
    }

    /// Begins a period now, with a new anchor, and collects its invoice.
    static func restart(
        _ old: JSONValue, trialEnd: Int64?, _ reason: String, charges: Bool = true,
        _ book: inout StripeBook
    ) {
        var one = old.with(["billing_cycle_anchor": JSONValue(trialEnd ?? book.time)])
        if trialEnd != nil || one["status"] == "trialing" {
            one.set("trial_end", one["billing_cycle_anchor"])
            if one["trial_start"] == .null { one.set("trial_start", JSONValue(book.time)) }
        }
        guard let draft = begin(one, trialEnd: trialEnd, reason, &book) else { return }
        let invoice = StripeInvoices.finalize(draft, &book)
        if charges { StripeInvoices.look(invoice, &book) }
    }

    /// Returns the period's draft invoice; nil if a trial's end has stopped the subscription.
    private static func begin(
        _ old: JSONValue, trialEnd: Int64?, _ reason: String, _ book: inout StripeBook
    ) -> JSONValue? {
        guard let customer = book.find(.customers, old["customer"].text) else { return nil }
        var one = old
        if trialEnd != nil {
            one.set("status", "trialing")
        } else if one["status"] == "trialing" {
            let hasMethod = StripeInvoices.method(for: one, customer) != nil
            switch hasMethod
                ? nil : one["trial_settings"]["end_behavior"]["missing_payment_method"].text
            {
            case "cancel":
                cancel(one, &book)
                return nil
            case "pause":
                book.save(book.save(one.with(["status": "paused"])), event: "paused")
                return nil
            default: one.set("status", "active")
            }
        }
        let (anchor, step) = (one.number("billing_cycle_anchor"), interval(of: one))
        let ends = (Int64(1)...).lazy.map { adding($0 * step.count, step.unit, to: anchor) }
        let now = book.time
        set((now, trialEnd ?? ends.first { $0 > now } ?? now), of: &one, &book)
        let invoice = StripeInvoices.draft(for: customer, of: &one, reason, &book)
        book.save(one.with(["latest_invoice": invoice["id"]]))
        return invoice
    }

    /// Ends it now, whatever was planned.
    static func cancel(_ old: JSONValue, _ book: inout StripeBook) {
        var one = old.with([
            "cancel_at": .null, "cancel_at_period_end": false, "canceled_at": JSONValue(book.time),
        ])
        one.set(["cancellation_details", "reason"], "cancellation_requested")
        end(one, &book)
    }

    private static func end(_ one: JSONValue, _ book: inout StripeBook) {
        book.save(
            one.with(["ended_at": JSONValue(book.time), "status": "canceled"]), event: "deleted")
        for invoice in book.all(.invoices, of: one["customer"].text)
        where StripeInvoices.subscription(of: invoice) == one.id && invoice["auto_advance"] == true
        {
            book.save(invoice.with(StripeInvoices.atRest))
        }
    }

    /// Lets a subscription's status follow that of its latest invoice.
    static func follow(_ invoice: JSONValue, _ book: inout StripeBook) {
        guard var one = book.find(.subscriptions, StripeInvoices.subscription(of: invoice)),
            one["latest_invoice"] == invoice["id"], !hasEnded(one), one["status"] != "trialing"
        else { return }
        let isFirst = one["status"] == "incomplete"
        if invoice["status"] == "open" {
            if isFirst { return }
            one.set("status", invoice["next_payment_attempt"] == .null ? "unpaid" : "past_due")
        } else if isFirst, invoice["status"] == "void" {
            one = one.with(["ended_at": JSONValue(book.time), "status": "incomplete_expired"])
        } else {
            one.set("status", "active")
        }
        book.save(one)
    }
}

extension StripeBook {
    mutating func schedule(_ id: String, at time: Int64) {
        billingAgenda.add(.init(id: id, time: time), at: Timestamp(milliseconds: time * 1000))
    }
}
