public import Connectors
public import Payments
public import Primitives
public import Records
import StripeConnector
import WebWire

/// A subscription's next invoice on one side, to the minor unit and the day in UTC.
public enum NextInvoice: Hashable, Sendable, CustomStringConvertible {
    /// `due` is the total after the customer's balance, and `period` the time that the lines bill.
    case invoice(total: Money, due: Int64, day: Timestamp, period: Period)
    /// The subscription ends or pauses first.
    case never

    public init(_ draft: Invoice?) {
        guard let draft else {
            self = .never
            return
        }
        self = Self.inDays(
            Money(minorUnits: draft.total, currency: draft.currency), due: draft.amountDue,
            at: draft.period.end, draft.lines.map(\.billed.period))
    }

    /// It changes nothing, and so has no idempotency key.
    public static func call(customer: String, subscription: String) -> WebCall {
        WebCall(
            "move_read", "POST", "/invoices/create_preview",
            headers: [
                "Stripe-Version: \(StripeConnector.version)",
                "Content-Type: application/x-www-form-urlencoded",
            ],
            body: [.text(FormText.text([("customer", customer), ("subscription", subscription)]))])
    }

    /// Nil unless the answer is a whole preview, or says that no invoice is to come.
    public static func shown(by answer: WebAnswer) -> NextInvoice? {
        guard let json = JSONValue(parsing: answer.body) else { return nil }
        guard answer.status == 200 else {
            let isNone = json["error"]["code"] == "invoice_upcoming_none"
            return isNone && answer.status < 500 ? .never : nil
        }
        // The first page of lines is enough, as all items have one period.
        let (fields, lines) = (SourceFields(json), json["lines"]["data"].elements)
        let periods = lines.compactMap { line -> Period? in
            let period = SourceFields(line["period"])
            return try? Period(start: period.time("start"), end: period.time("end"))
        }
        guard json["object"] == "invoice", !lines.isEmpty, periods.count == lines.count,
            let currency = try? fields.currency(), let due = try? fields.number("amount_due"),
            let total = try? fields.number("total", in: -Money.chargeMaximum...Money.chargeMaximum),
            let created = try? fields.time("created")
        else { return nil }
        // A renewal's `period_end` is its own time. Stripe does not promise that of `created`.
        let time = max(created, (try? fields.time("period_end")) ?? created)
        return inDays(Money(minorUnits: total, currency: currency), due: due, at: time, periods)
    }

    private static func inDays(_ total: Money, due: Int64, at time: Timestamp, _ lines: [Period])
        -> NextInvoice
    {
        func day(_ moment: Timestamp?) -> Timestamp {
            Timestamp(milliseconds: (moment ?? time).milliseconds / 86_400_000 * 86_400_000)
        }
        let period = Period(start: day(lines.map(\.start).min()), end: day(lines.map(\.end).max()))
        return .invoice(total: total, due: due, day: day(time), period: period)
    }

    public var description: String {
        guard case .invoice(let total, let due, let day, let period) = self else {
            return "no further invoice"
        }
        func text(_ day: Timestamp) -> String {
            let time = CivilTime(day)
            return [time.year, time.month, time.day].map { $0 < 10 ? "0\($0)" : "\($0)" }
                .joined(separator: "-")
        }
        let rest = Money(minorUnits: due, currency: total.currency)
        return total.formatted + (rest == total ? "" : " (\(rest.formatted) due)")
            + " on \(text(day)) for \(text(period.start)) to \(text(period.end))"
    }
}

/// The next invoice of a subscription on both sides. A side that has given none is nil.
public struct NextInvoices: Sendable {
    private let here: NextInvoice?
    private let there: NextInvoice?
    /// Whether Stripe has answered 403.
    public var isForbidden = false

    public init(here: NextInvoice?, there: NextInvoice?) { (self.here, self.there) = (here, there) }

    /// Nil only if both are known, and equal.
    func difference(of subscription: String) -> Stay? {
        guard here == nil || here != there else { return nil }
        let texts = [here, there].map { $0?.description ?? "no preview" }
        return Stay(
            here == nil || there == nil ? .noPreview : .invoiceDiffers,
            "\(subscription) at Sunny: \(texts[0]); at Stripe: \(texts[1])"
                + (isForbidden ? ", as the key lacks the permission for invoice previews" : ""))
    }
}
