import Payments
import Records

// The members of all versions are accepted in `expand`, and only those of the caller's are shown.
extension ObjectSchema {
    static let invoice: Self = Self(
        [.invoices],
        members: [
            "charge": .charge, "confirmation_secret": Self([.paymentIntents]),
            "customer": .customer, "default_payment_method": .paymentMethod,
            "discount": .discount.alwaysNested, "discounts": .discount,
            "lines": .list(.invoiceLine.alwaysNested),
            "parent": part("subscription_details", part("subscription", .subscription)),
            "payment_intent": .paymentIntent, "payments": .list(.invoicePayment),
            "subscription": .subscription, "test_clock": .testClock,
            "total_discount_amounts": discountShare, "total_pretax_credit_amounts": discountShare,
            "total_tax_amounts": taxShare, "total_taxes": part("tax_rate_details", taxShare),
        ],
        leaves: """
            account_tax_ids application automatic_tax custom_fields customer_address
            customer_shipping customer_tax_ids default_source default_tax_rates from_invoice issuer
            last_finalization_error latest_revision on_behalf_of payment_settings quote rendering
            shipping_cost shipping_details status_transitions subscription_details threshold_reason
            transfer_data
            """)

    static let invoiceLine: Self = Self(
        [.invoices],
        members: priceMembers.merging([
            "discount_amounts": discountShare, "pretax_credit_amounts": discountShare,
            "tax_amounts": taxShare, "taxes": part("tax_rate_details", taxShare),
        ]) { $1 },
        leaves: "discounts invoice_item parent period proration_details subscription_item tax_rates"
    )

    static let invoiceItem: Self = Self(
        [.invoices],
        members: priceMembers.merging([
            "customer": .customer, "invoice": .invoice, "test_clock": .testClock,
        ]) { $1 },
        leaves: "discounts parent period proration_details tax_rates")

    static let invoicePayment: Self = Self(
        [],
        members: [
            "invoice": .invoice.ifReadable,
            "payment": Self(
                [], members: ["charge": .plain, "payment_intent": .paymentIntent]
            ).ifReadable,
        ],
        leaves: "status_transitions")

    static let customerTransaction: Self = Self(
        [.customers], members: ["customer": .customer, "invoice": .invoice],
        leaves: "checkout_session credit_note")

    private static var priceMembers: [String: Self] {
        [
            "plan": .plan.alwaysNested, "price": .storedPrice.alwaysNested,
            "pricing": part("price_details", part("price", .storedPrice)),
            "subscription": .subscription,
        ]
    }

    private static var discountShare: Self { part("discount", .discount) }
    private static var taxShare: Self { part("tax_rate", .taxRate) }

    /// A nested object with one member that can be expanded.
    private static func part(_ name: String, _ member: Self) -> Self {
        Self([], members: [name: member])
    }
}
