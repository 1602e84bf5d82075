/// Values that ask for nothing: they switch off a feature that this gateway does not have, or name
/// what it does anyway. Shops send them, and are not rejected for them.
enum NeutralValues {
    /// - Parameter path: of a parameter that its route does not support otherwise.
    static func contains(_ value: String, at path: [String]) -> Bool {
        // The lines of an order all have the same parameters.
        let inner = path.first == "line_items" ? Array(path.dropFirst(2)) : path
        let name = Parameters.name(of: inner.filter { Int($0) == nil })
        return value.isEmpty ? emptiable.contains(name) : values[name] == value.lowercased()
    }

    private static let values = [
        "adaptive_pricing[enabled]": "false",
        "adjustable_quantity[enabled]": "false",
        "after_expiration[recovery][allow_promotion_codes]": "false",
        "after_expiration[recovery][enabled]": "false",
        "allow_promotion_codes": "false",
        "allow_redisplay": "unspecified",
        "allowed_payment_method_types": "card",
        "application_fee_amount": "0",
        "attach_to_self": "false",
        "automatic_tax[enabled]": "false",
        "balance": "0",
        "billing_scheme": "per_unit",
        "connect": "false",
        "custom_unit_amount[enabled]": "false",
        "consent_collection[promotions]": "none",
        "consent_collection[terms_of_service]": "none",
        "customer_update[address]": "never",
        "customer_update[name]": "never",
        "customer_update[shipping]": "never",
        "invoice_creation[enabled]": "false",
        "managed_payments[enabled]": "false",
        "name_collection[business][enabled]": "false",
        "name_collection[individual][enabled]": "false",
        "origin_context": "web",
        "payment_intent_data[application_fee_amount]": "0",
        "payment_method_collection": "always",
        "payment_method_data[allow_redisplay]": "unspecified",
        "payment_method_options[card][installments][enabled]": "false",
        "payment_method_options[card][moto]": "false",
        "payment_method_options[card][request_extended_authorization]": "never",
        "payment_method_options[card][request_three_d_secure]": "automatic",
        "payment_method_options[card][require_cvc_recollection]": "false",
        "payment_method_options[alipay][setup_future_usage]": "none",
        "payment_method_options[ideal][setup_future_usage]": "none",
        "payment_method_options[pix][setup_future_usage]": "none",
        "payment_method_options[upi][setup_future_usage]": "none",
        "payment_method_options[wechat_pay][setup_future_usage]": "none",
        "payment_method_types": "card",
        "price_data[tax_behavior]": "unspecified",
        "refund_application_fee": "false",
        "reverse_transfer": "false",
        "saved_payment_method_options[payment_method_remove]": "disabled",
        "saved_payment_method_options[payment_method_save]": "disabled",
        "tax_exempt": "none",
        "tax_id_collection[enabled]": "false",
        "tax_id_collection[required]": "never",
        "wallet_options[link][display]": "never",
    ]

    /// An empty text is an empty list, or clears a member that is always null here.
    private static let emptiable: Set = [
        "application_fee_amount", "business_name", "discounts",
        "excluded_payment_method_types", "individual_name", "invoice_settings[custom_fields]",
        "invoice_settings[footer]", "invoice_settings[rendering_options]", "mandate_data",
        "optional_items", "preferred_locales", "restrictions",
        "shipping_options", "tax_exempt", "tax_id_data",
        "currency_options", "package_dimensions", "tax_code", "tax_details", "tax_rates",
        "transfer_group", "payment_method_options[wechat_pay][app_id]",
    ]
}
