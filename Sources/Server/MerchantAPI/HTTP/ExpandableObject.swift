import Payments

/// An object of the API, as far as its expandable members go. The paths are those of Stripe's API.
enum ExpandableObject: Sendable {
    case paymentIntent, setupIntent, paymentMethod, token, charge, outcome, refund
    case customer, invoiceSettings
    case dispute, evidence, file, fraudWarning, review
    case account, bankAccount, balance, balanceTransaction, payout
    /// The source of a balance transaction.
    case balanceSource
    case session, paymentLink, lineItem, price, product
    indirect case list(ExpandableObject)
    indirect case searchResult(ExpandableObject)
    /// One without members that can be shown whole.
    case plain

    func canExpand(_ names: ArraySlice<String>) -> Bool {
        guard let name = names.first else { return true }
        if let object = member(name) { return object.canExpand(names.dropFirst()) }
        return leaves.split(whereSeparator: \.isWhitespace).contains(name[...])
            && !names.contains("")
    }

    /// The object in a member that this gateway can show whole, or that has such members.
    private func member(_ name: String) -> ExpandableObject? {
        switch (self, name) {
        case (.paymentIntent, "latest_charge"), (.refund, "charge"), (.dispute, "charge"),
            (.fraudWarning, "charge"), (.review, "charge"):
            .charge
        case (.charge, "payment_intent"), (.refund, "payment_intent"),
            (.dispute, "payment_intent"), (.fraudWarning, "payment_intent"),
            (.review, "payment_intent"), (.session, "payment_intent"):
            .paymentIntent
        case (.paymentIntent, "customer"), (.setupIntent, "customer"), (.charge, "customer"),
            (.paymentMethod, "customer"), (.refund, "customer"), (.session, "customer"):
            .customer
        case (.paymentIntent, "payment_method"), (.setupIntent, "payment_method"),
            (.refund, "payment_method"), (.invoiceSettings, "default_payment_method"):
            .paymentMethod
        case (.charge, "balance_transaction"), (.charge, "failure_balance_transaction"),
            (.refund, "balance_transaction"), (.refund, "failure_balance_transaction"),
            (.payout, "balance_transaction"), (.payout, "failure_balance_transaction"),
            (.dispute, "balance_transactions"):
            .balanceTransaction
        case (.paymentIntent, "review"), (.charge, "review"): .review
        case (.charge, "refunds"): .list(.refund)
        case (.charge, "outcome"): .outcome
        case (.outcome, "rule"), (.searchResult, "total_count"): .plain
        case (.customer, "invoice_settings"): .invoiceSettings
        case (.dispute, "evidence"): .evidence
        case (.evidence, _) where EvidenceField.files.contains(name): .file
        case (.payout, "destination"): .bankAccount
        case (.bankAccount, "account"): .account
        case (.balanceTransaction, "source"): .balanceSource
        case (.balanceSource, _): Self.sources.lazy.compactMap { $0.member(name) }.first
        case (.session, "setup_intent"): .setupIntent
        case (.session, "payment_link"): .paymentLink
        case (.session, "line_items"), (.paymentLink, "line_items"): .list(.lineItem)
        case (.lineItem, "price"): .price
        case (.price, "product"): .product
        case (.list(let element), "data"), (.searchResult(let element), "data"): element
        default: nil
        }
    }

    private static let sources: [ExpandableObject] = [.charge, .refund, .dispute, .payout]

    /// Members that are null or absent here, or hold no references. Any path below them is taken,
    /// as it changes nothing.
    private var leaves: String {
        switch self {
        case .paymentIntent:
            """
            amount_details application automatic_payment_methods hooks invoice last_payment_error
            managed_payments next_action on_behalf_of payment_details
            payment_method_configuration_details payment_method_options payment_record
            presentment_details processing shipping source transfer_data
            """
        case .setupIntent:
            """
            application automatic_payment_methods last_setup_error latest_attempt managed_payments
            mandate next_action on_behalf_of payment_method_configuration_details
            payment_method_options single_use_mandate
            """
        case .paymentMethod:
            "billing_details card card_present link radar_options sepa_debit us_bank_account"
        case .token: "bank_account card"
        case .charge:
            """
            application application_fee billing_details fraud_details invoice level3
            on_behalf_of payment_method_details presentment_details radar_options shipping source
            source_transfer transfer transfer_data
            """
        case .refund:
            """
            application destination_details next_action presentment_details
            source_transfer_reversal transfer_reversal
            """
        case .customer:
            """
            address cash_balance default_source discount invoice_credit_balance shipping sources
            subscriptions tax tax_ids test_clock
            """
        case .dispute: "evidence_details payment_method_details"
        case .evidence: "enhanced_evidence"
        case .file: "links"
        case .review: "ip_address_location session"
        case .account:
            """
            business_profile capabilities company controller external_accounts future_requirements
            groups individual requirements settings tos_acceptance
            """
        case .bankAccount: "customer future_requirements requirements"
        case .balance:
            """
            available connect_reserved instant_available issuing pending
            refund_and_dispute_prefunding
            """
        case .balanceTransaction: "fee_details"
        case .payout: "application_fee original_payout reversed_by trace_id"
        case .balanceSource:
            // At Stripe a source may also be a transfer or an application's fee.
            Self.sources.map(\.leaves).joined(separator: " ")
                + " account destination_payment originating_transaction reversals"
                + " source_transaction"
        case .session:
            Self.leavesOfCheckout + " " + """
                adaptive_pricing after_expiration branding_settings collected_information consent
                currency_conversion customer_details discounts invoice
                payment_method_configuration_details permissions presentment_details
                saved_payment_method_options shipping_cost shipping_details subscription
                total_details wallet_options
                """
        case .paymentLink:
            Self.leavesOfCheckout + " " + """
                after_completion application on_behalf_of payment_intent_data restrictions
                subscription_data transfer_data
                """
        case .lineItem: "adjustable_quantity discounts taxes"
        case .price: "currency_options custom_unit_amount recurring tiers transform_quantity"
        case .product: "default_price marketing_features package_dimensions tax_code tax_details"
        case .outcome, .invoiceSettings, .fraudWarning, .list, .searchResult, .plain: ""
        }
    }

    private static let leavesOfCheckout = """
        automatic_tax consent_collection custom_fields custom_text invoice_creation managed_payments
        name_collection optional_items payment_method_options phone_number_collection
        shipping_address_collection shipping_options tax_id_collection
        """
}
