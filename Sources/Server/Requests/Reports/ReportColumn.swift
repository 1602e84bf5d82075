package import Payments
import Primitives
package import Records

/// A row of an itemized report, and a term of a summary's sums.
package struct ReportItem: Sendable {
    /// Nil for money that is carried between payouts.
    package let transaction: BalanceTransaction?
    let currency: Currency
    let category: String
    let fee: Int64
    package let net: Int64
    /// The automatic payout that has paid it.
    package var paidBy: Payout?
    package var customer: Customer?
    /// The one that its payment pays.
    package var invoice: Invoice?

    package init(_ transaction: BalanceTransaction, paidBy: Payout?) {
        (self.transaction, self.paidBy) = (transaction, paidBy)
        (currency, category) = (transaction.source.currency, transaction.words.category)
        (fee, net) = (transaction.entry.fee, transaction.entry.merchantNet)
    }

    /// A fraction that no bank pays, or money from before balance transactions.
    package init(carried amount: Int64, by payout: Payout) {
        (transaction, paidBy) = (nil, payout)
        (currency, category) = (payout.terms.amount.currency, "other_adjustment")
        (fee, net) = (0, amount)
    }

    package var payment: Payment? {
        if case .payment(let payment)? = transaction?.source { payment } else { nil }
    }

    /// Whether it is a payout or its reversal. All else is activity.
    var isPayout: Bool {
        guard let cause = transaction?.entry.cause, case .payout = cause else { return false }
        return !cause.isCarry
    }

    fileprivate var charge: Attempt? {
        if case .charge(let attempt, _)? = transaction?.subject { return attempt }
        return payment?.attempts.last
    }

    fileprivate var refund: Refund? {
        if case .refund(let refund, _)? = transaction?.subject { refund } else { nil }
    }

    fileprivate var dispute: Dispute? {
        if case .dispute(let dispute, _)? = transaction?.subject { dispute } else { nil }
    }

    /// The payout that it is, or else the one that has paid it.
    fileprivate var payout: Payout? {
        if case .payout(let payout)? = transaction?.source { payout } else { paidBy }
    }

    fileprivate var presented: Money? {
        guard payment != nil else { return nil }
        return transaction?.presentedAmount ?? Money(minorUnits: net + fee, currency: currency)
    }
}

/// A column of the itemized reports, by its name in the public API.
package struct ReportColumn: Sendable {
    /// Whether an erasure may change it.
    package private(set) var isPersonal = false
    let write: @Sendable (ReportItem, inout CSVWriter) -> Void

    package static func named(_ name: String) -> ReportColumn? {
        if let read = texts[name] {
            return name.hasSuffix("_id") ? Self { $1.id(read($0)) } : Self { $1.text(read($0)) }
        }
        if let read = personalText(name) { return Self(isPersonal: true) { $1.text(read($0)) } }
        if let read = times[name] { return Self { $1.localTime(read($0)) } }
        if name.hasSuffix("_utc"), let read = times[String(name.dropLast(4))] {
            return Self { $1.time(read($0)) }
        }
        switch name {
        case "gross": return Self { $1.amount($0.net + $0.fee, $0.currency) }
        case "fee": return Self { $1.amount($0.fee, $0.currency) }
        case "net": return Self { $1.amount($0.net, $0.currency) }
        case "customer_facing_amount":
            return Self { item, csv in
                guard let amount = item.presented else { return csv.text(nil) }
                csv.amount(amount.minorUnits, amount.currency)
            }
        default: return absent.contains(name) ? Self { $1.text(nil) } : nil
        }
    }

    private typealias Text = @Sendable (ReportItem) -> String?

    private static let texts: [String: Text] = [
        "automatic_payout_id": { $0.paidBy?.id.description },
        "balance_transaction_id": { $0.transaction?.id.description },
        "card_brand": { $0.charge?.method.instrument.card?.brand.name },
        "card_country": { $0.charge?.method.instrument.card?.issuance.country?.code },
        "card_funding": { $0.charge?.method.instrument.card?.funding.name },
        "charge_id": { item in item.charge.flatMap { item.payment?.chargeID($0) } },
        "currency": { $0.currency.code },
        "customer_facing_currency": { $0.presented?.currency.code },
        "customer_id": { $0.payment?.terms.details.customer?.description },
        "dispute_reason": { $0.dispute?.reason.name },
        "invoice_id": { $0.invoice?.id.description },
        "invoice_number": { $0.invoice?.number },
        "payment_intent_id": { $0.payment?.id.description },
        "payment_method_type": { $0.charge?.shownKind.name },
        "payout_description": { $0.payout?.terms.description },
        "payout_destination_id": { $0.payout?.terms.destination.id },
        "payout_expected_arrival_date": { $0.payout?.terms.arrival.description },
        "payout_id": { $0.payout?.id.description },
        "payout_status": { $0.payout?.status.name },
        "payout_type": { $0.payout == nil ? nil : "bank_account" },
        "reporting_category": { $0.category },
        "source_id": { $0.transaction?.sourceID },
        "statement_descriptor": {
            $0.payment?.terms.statementDescriptor ?? $0.payment?.terms.statementDescriptorSuffix
        },
        "subscription_id": { $0.invoice?.subscription?.description },
    ]

    /// Each also exists with `_utc`.
    private static let times: [String: @Sendable (ReportItem) -> Timestamp?] = [
        "automatic_payout_effective_at": { $0.paidBy?.terms.created },
        "available_on": { $0.transaction?.availableOn ?? $0.paidBy?.terms.created },
        "charge_created": { $0.charge?.start.at },
        "created": { $0.transaction?.entry.at ?? $0.paidBy?.terms.created },
        "effective_at": { $0.transaction?.entry.at ?? $0.paidBy?.terms.created },
        "payout_reversed_at": { $0.payout?.ledger.first { $0.cause == .payout(.returned) }?.at },
    ]

    /// Of products that this gateway lacks. They are empty, as for an account that uses none.
    private static let absent: Set = [
        "connected_account_country", "connected_account_direct_charge_id", "connected_account_id",
        "connected_account_name", "destination_payment_id", "is_link", "order_id", "regulatory_tag",
        "trace_id", "trace_id_status",
    ]

    static let addressParts: KeyValuePairs<String, BillingDetails.Part> = [
        "line1": .line1, "line2": .line2, "city": .city, "state": .state,
        "postal_code": .postalCode, "country": .country,
    ]

    private static func personalText(_ name: String) -> Text? {
        switch name {
        case "description":
            return { $0.transaction.map(\.shownDescription) ?? "Carried between payouts" }
        case "customer_description": return { $0.customer?.details?.description }
        case "customer_email": return { $0.customer?.details?.contact.email }
        case "customer_name": return { $0.customer?.details?.contact.name }
        default: break
        }
        for (word, part) in addressParts {
            switch name {
            case "card_address_\(word)": return { $0.charge?.method.billing[part] }
            case "customer_address_\(word)": return { $0.customer?.details?.contact[part] }
            case "customer_shipping_address_\(word)":
                return { $0.customer?.details?.shipping?[part] }
            case "shipping_address_\(word)": return { $0.payment?.terms.details.shipping?[part] }
            default: break
            }
        }
        let object = name.prefix { $0 != "[" }
        let key = String(name.dropFirst(object.count + 1).dropLast())
        guard name.hasSuffix("]"), (1...40).contains(key.unicodeScalars.count) else { return nil }
        switch object {
        case "payment_metadata":
            return { $0.payment?.terms.metadata.first { $0.key == key }?.value }
        case "refund_metadata": return { $0.refund?.metadata.first { $0.key == key }?.value }
        case "transfer_metadata": return { _ in nil }
        default: return nil
        }
    }
}
