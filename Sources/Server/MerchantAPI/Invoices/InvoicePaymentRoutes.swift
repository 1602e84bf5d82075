import Payments
import Primitives
import Records
import Requests

/// An invoice has at most one payment, so an `invoice_payment` is a view of its invoice. Programs
/// such as Pay for Rails ask for it with every charge, and may read nothing but payments.
enum InvoicePaymentRoutes {
    fileprivate static let resource = RecordResource(
        kind: .invoice, url: "/v1/invoice_payments", prefix: InvoiceKind.prefix,
        name: "invoice payment")
    fileprivate static let prefix = "inpay_"

    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/invoice_payments", .list(.invoicePayment), list,
            key: .paymentIntents, team: .read, feature: nil),
        .query(
            "GET", "/v1/invoice_payments/:id", .invoicePayment, retrieve,
            key: .paymentIntents, team: .read, feature: .billing),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard let stem = IdentifierStem(prefix: prefix, call.id),
            let invoice = try await call.reader.invoice(InvoiceID(stem: stem)),
            invoice.payment != nil
        else { throw resource.missing(call.id) }
        let whole = try await call.reader.bringReferences(
            of: [.invoice(invoice)], to: call.expansion)
        return Answer(for: call.viewer) { $0.invoicePayment(of: invoice, whole) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let (invoices, hasMore) = try await invoices(&call)
        let whole = try await call.reader.bringReferences(
            of: invoices.map { .invoice($0) }, to: call.expansion["data"] ?? .none)
        return Answer(for: call.viewer, list: invoices, url: resource.url, hasMore: hasMore) {
            $0.invoicePayment(of: $1, whole)
        }
    }

    /// A filter that names nothing gives an empty list.
    private static func invoices(
        _ call: inout APICall
    ) async throws(APIError) -> ([Invoice], hasMore: Bool) {
        _ = try call.parameters.group("payment")
        let (invoice, payment) = try (
            call.parameters.text("invoice"), call.parameters.text("payment[payment_intent]")
        )
        let (record, type) = try (
            call.parameters.text("payment[payment_record]"), call.parameters.text("payment[type]")
        )
        let status = try call.parameters.text("status")
        let statuses = ["canceled", "open", "paid"].filter { $0 == status ?? $0 }
        let mayExist =
            call.reader.clusterVersion.supports(.billing) && !statuses.isEmpty && record == nil
            && type ?? "payment_intent" == "payment_intent"
        if mayExist, invoice == nil, payment == nil {
            let (records, hasMore) = try await resource.records(
                [BillingFilter(.paymentStatus, anyOf: statuses)], cursorPrefix: prefix, &call)
            return (records.compactMap(Invoice.init(record:)), hasMore)
        }
        let page = try call.parameters.page(of: BillingList(.invoice), resource.name) { $0 }
        try call.parameters.finish()
        guard mayExist, page.cursor == nil,
            let found = try await find(invoice, paidBy: payment, call.reader),
            statuses.contains(found.paymentStatus ?? ""),
            found.created.isWithin(page.createdFrom, page.createdThrough)
        else { return ([], false) }
        return ([found], false)
    }

    private static func find(
        _ invoice: String?, paidBy payment: String?, _ reader: MerchantReader
    ) async throws(APIError) -> Invoice? {
        var id = invoice.flatMap { InvoiceID($0) }
        if invoice == nil, let named = payment.flatMap({ PaymentID($0) }) {
            id = try await reader.payment(named)?.terms.details.invoice
        }
        guard let id, let found = try await reader.invoice(id) else { return nil }
        return payment == nil || found.payment?.description == payment ? found : nil
    }
}

extension JSONWriter {
    /// The members of an `invoice_payment`.
    mutating func invoicePayment(of invoice: Invoice, _ expansion: Expansion) {
        let status = invoice.paymentStatus
        member("id", invoice.id.stem.text(prefix: InvoicePaymentRoutes.prefix))
        member("object", "invoice_payment")
        member("amount_paid", status == "paid" ? invoice.amountPaid : nil)
        member("amount_requested", invoice.amountDue)
        member("created", invoice.created.seconds)
        member("currency", invoice.currency.code)
        reference("invoice", invoice.id.description, expansion["invoice"]) {
            invoice.write(to: &$0, $1)
        }
        member("is_default", true)
        member("livemode", invoice.owner.isLive)
        object("payment") { writer in
            writer.paymentIntent(of: invoice, expansion["payment"])
            writer.member("type", "payment_intent")
        }
        member("status", status)
        object("status_transitions") { writer in
            let ended = (invoice.paidAt ?? invoice.voidedAt)?.seconds
            writer.member("canceled_at", status == "canceled" ? ended : nil)
            writer.member("paid_at", status == "paid" ? ended : nil)
        }
    }
}
