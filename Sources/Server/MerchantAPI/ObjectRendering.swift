import Payments
import Primitives

// Every function here writes the members of one object into an object that its caller opened, and
// depends only on its arguments: the same outcome gives the same bytes on every node.

extension JSONWriter {
    /// A reference: the id, or the whole object when it is to be expanded.
    mutating func reference(
        _ name: String, _ id: String?, _ expansion: Expansion?,
        _ body: (inout JSONWriter, Expansion) -> Void
    ) {
        guard id != nil, let expansion else { return member(name, id) }
        object(name) { body(&$0, expansion) }
    }

    /// A reference to a record: its id, or the whole record where that was brought.
    mutating func reference(
        _ name: String, _ id: String?, stem: IdentifierStem?, _ expansion: Expansion?
    ) {
        guard let expansion, let stem, let whole = expansion.objects.records[stem] else {
            return member(name, id)
        }
        object(name) { $0.record(whole, expansion) }
    }

    mutating func customer(_ id: CustomerID?, _ expansion: Expansion) {
        reference("customer", id?.description, stem: id?.stem, expansion["customer"])
    }

    /// The member `payment_method` of a payment or of one of its parts.
    mutating func method(
        _ method: PaymentMethodSnapshot?, of payment: Payment, _ expansion: Expansion
    ) {
        reference("payment_method", method?.id.description, expansion["payment_method"]) {
            writer, expansion in
            guard let method else { return }
            if let whole = expansion.objects.records[method.id.stem] {
                writer.record(whole, expansion)
            } else {
                writer.paymentMethod(method, of: payment)
            }
        }
    }

    mutating func metadata(_ metadata: Metadata) {
        object("metadata") { writer in
            for entry in metadata { writer.member(entry.key, entry.value) }
        }
    }

    mutating func billingDetails(_ billing: BillingDetails) {
        object("billing_details") { writer in
            writer.object("address") { writer in
                writer.member("city", billing.city)
                writer.member("country", billing.country)
                writer.member("line1", billing.line1)
                writer.member("line2", billing.line2)
                writer.member("postal_code", billing.postalCode)
                writer.member("state", billing.state)
            }
            writer.member("email", billing.email)
            writer.member("name", billing.name)
            writer.member("phone", billing.phone)
            writer.null("tax_id")
        }
    }

    /// The members that a list has around its data.
    mutating func list(url: String, hasMore: Bool, _ data: (inout JSONWriter) -> Void) {
        member("object", "list")
        array("data", data)
        member("has_more", hasMore)
        member("url", url)
    }

    /// A list of objects that this gateway does not have.
    mutating func emptyList(_ name: String, url: String) {
        object(name) { $0.list(url: url, hasMore: false) { _ in } }
    }
}

extension Payment {
    func chargeID(_ attempt: Attempt) -> String {
        PartID(payment: id, number: attempt.number).text(prefix: "ch_")
    }

    func refundID(_ refund: Refund) -> String {
        PartID(payment: id, number: refund.number).text(prefix: "re_")
    }

    func disputeID(_ dispute: Dispute) -> String {
        PartID(payment: id, number: dispute.number).text(prefix: "dp_")
    }

    /// The attempt with that number, if it shows as a charge.
    func charge(_ number: Int) -> Attempt? {
        guard attempts.indices.contains(number), attempts[number].isCharge else { return nil }
        return attempts[number]
    }

    /// The charge whose money refunds pay back.
    var capturedCharge: Attempt? {
        attempts.last { $0.captured > 0 }
    }
}

extension Attempt {
    /// The charge's amount, in minor units: the hold's, or the requested one.
    var shownAmount: Int64 { hold?.authorized ?? amount }
}
