import Payments
import Primitives
import Records

/// A column of the report of invoices.
package struct InvoiceColumn: Sendable {
    /// Whether an erasure may change it.
    package private(set) var isPersonal = false
    let write: @Sendable (Invoice, inout CSVWriter) -> Void

    package static func named(_ name: String) -> InvoiceColumn? {
        if let read = texts[name] {
            return name.hasSuffix("_id") ? Self { $1.id(read($0)) } : Self { $1.text(read($0)) }
        }
        if let read = personalText(name) { return Self(isPersonal: true) { $1.text(read($0)) } }
        if let read = amounts[name] { return Self { $1.amount(read($0), $0.currency) } }
        if let read = times[name] { return Self { $1.localTime(read($0)) } }
        guard name.hasSuffix("_utc"), let read = times[String(name.dropLast(4))] else { return nil }
        return Self { $1.time(read($0)) }
    }

    private typealias Text = @Sendable (Invoice) -> String?

    private static let texts: [String: Text] = [
        "billing_reason": { $0.reason.rawValue },
        "currency": { $0.currency.code },
        "customer_id": { $0.customer.description },
        "customer_tax_exempt": { $0.taxExemption.rawValue },
        "invoice_id": { $0.id.description },
        "invoice_number": { $0.number },
        "payment_intent_id": { $0.payment?.description },
        "status": { $0.status.name },
        "subscription_id": { $0.subscription?.description },
    ]

    private static let amounts: [String: @Sendable (Invoice) -> Int64] = [
        "amount_due": { $0.amountDue },
        "amount_paid": { $0.amountPaid },
        "discount": { $0.discountAmount },
        "ending_balance": { $0.finalization?.endingBalance ?? 0 },
        "starting_balance": { $0.finalization?.startingBalance ?? 0 },
        "subtotal": { $0.subtotal },
        "tax": { $0.taxAmount },
        "total": { $0.total },
    ]

    /// Each also exists with `_utc`.
    private static let times: [String: @Sendable (Invoice) -> Timestamp?] = [
        "created": { $0.created },
        "finalized_at": { $0.finalization?.at },
        "marked_uncollectible_at": { $0.markedUncollectible },
        "paid_at": { $0.paidAt },
        "voided_at": { $0.voidedAt },
    ]

    private static func personalText(_ name: String) -> Text? {
        switch name {
        case "description": return { $0.description }
        case "customer_email": return { $0.recipient.email }
        case "customer_name": return { $0.recipient.name }
        default: break
        }
        for (word, part) in ReportColumn.addressParts where name == "customer_address_\(word)" {
            return { $0.recipient[part] }
        }
        let start = "invoice_metadata["
        let key = String(name.dropFirst(start.count).dropLast())
        guard name.hasPrefix(start), name.hasSuffix("]"),
            (1...40).contains(key.unicodeScalars.count)
        else { return nil }
        return { $0.metadata.first { $0.key == key }?.value }
    }
}
