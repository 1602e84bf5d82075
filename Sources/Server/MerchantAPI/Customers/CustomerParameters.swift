import Payments
import Primitives
import Requests

/// Reads commands about customers.
enum CustomerParameters {
    private static let unsupportedOfCustomers = [
        "balance", "business_name", "cash_balance", "coupon", "default_source", "individual_name",
        "invoice_prefix", "invoice_settings", "next_invoice_sequence", "preferred_locales",
        "promotion_code", "tax", "tax_exempt", "tax_id_data", "test_clock",
    ]

    private static let defaultMethodName = "invoice_settings[default_payment_method]"

    static func create(
        _: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let (update, token) = try readCustomerUpdate(&parameters)
        let named = try parameters.text("payment_method")
        var method = try named.map { (text) throws(APIError) in
            try MethodDraft.method(text, in: context)
        }
        var created = update
        if let source = try parameters.text("source") {
            guard method == nil else {
                throw .invalid(
                    "You may only specify one of these parameters: payment_method, source.",
                    param: "source")
            }
            method = try MethodDraft.source(source, in: context)
            created.defaultMethod = .set(.ofSameCommand)
        }
        if let token {
            // A test token makes one card, whichever parameters name it.
            guard token == named else {
                throw .noSuch("PaymentMethod", token, param: defaultMethodName, status: 400)
            }
            created.defaultMethod = .set(.ofSameCommand)
        }
        try parameters.finish(unsupported: unsupportedOfCustomers)
        return .object(.createCustomer(created, method))
    }

    static func update(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try CustomerID.named(text)
        let (update, token) = try readCustomerUpdate(&parameters)
        if let token {
            throw .noSuch("PaymentMethod", token, param: defaultMethodName, status: 400)
        }
        try parameters.finish(unsupported: unsupportedOfCustomers + ["source"])
        return .object(.command(.updateCustomer(id, update)))
    }

    static func delete(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .object(.command(.edit(.deleteCustomer(try CustomerID.named(text)))))
    }

    /// The changes, and a default method that is named by a test token.
    private static func readCustomerUpdate(
        _ parameters: inout Parameters
    ) throws(APIError) -> (CustomerUpdate, token: String?) {
        var update = CustomerUpdate()
        update.contact = try parameters.contactChanges { $0 }
        update.shipping = try parameters.shippingUpdate()
        update.description = try parameters.textUpdate("description")
        update.metadata = try parameters.metadataUpdate()
        switch try parameters.textUpdate(defaultMethodName) {
        case .keep: break
        case .set(nil): update.defaultMethod = .set(nil)
        case .set(let text?):
            guard let id = PaymentMethodID(text) else { return (update, text) }
            update.defaultMethod = .set(id)
        }
        return (update, nil)
    }
}

extension CustomerID {
    static func named(_ text: String) throws(APIError) -> Self {
        Self(stem: try CustomerRoutes.resource.stem(text))
    }
}
