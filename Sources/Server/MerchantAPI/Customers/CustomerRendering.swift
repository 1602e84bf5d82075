import Payments
import Primitives

/// The facts of an `account`.
struct ShownAccount: Sendable {
    let id: MerchantID
    let name: String
    /// Nil for an account of a configuration file.
    var created: Timestamp?
    var plan: PayoutPlan?
}

extension ShownAccount {
    init(_ account: Account, plan: PayoutPlan? = nil) {
        self.init(id: account.id, name: account.settings.name, created: account.created, plan: plan)
    }
}

extension JSONWriter {
    /// The members of a `customer`, or of what is left of a deleted one.
    mutating func customer(_ customer: Customer, _ expansion: Expansion = .none) {
        member("id", customer.id.description)
        member("object", "customer")
        guard let details = customer.details else { return member("deleted", true) }
        contactAddress("address", details.contact)
        member("balance", 0)
        member("created", customer.created.seconds)
        null("currency")
        null("default_source")
        member("delinquent", false)
        member("description", details.description)
        null("discount")
        member("email", details.contact.email)
        // Invoices are not made here; the prefix is part of the object all the same.
        member("invoice_prefix", customer.id.stem.text.suffix(8).uppercased())
        object("invoice_settings") { writer in
            writer.null("custom_fields")
            let (name, method) = ("default_payment_method", details.defaultMethod)
            writer.reference(
                name, method?.description, stem: method?.stem, expansion["invoice_settings"]?[name])
            writer.null("footer")
            writer.null("rendering_options")
        }
        member("livemode", customer.isLive)
        metadata(details.metadata)
        member("name", details.contact.name)
        member("phone", details.contact.phone)
        array("preferred_locales") { _ in }
        shipping(details.shipping)
        // Cards are payment methods here, and never sources.
        for name in ["sources", "subscriptions", "tax_ids"] where expansion[name] != nil {
            emptyList(name, url: "/v1/customers/\(customer.id)/\(name)")
        }
        member("tax_exempt", "none")
        null("test_clock")
    }

    /// The recipient of goods; null without one.
    mutating func shipping(_ shipping: BillingDetails?) {
        guard let shipping else { return null("shipping") }
        object("shipping") { writer in
            writer.contactAddress("address", shipping)
            writer.member("name", shipping.name)
            writer.member("phone", shipping.phone)
        }
    }

    /// An address; null where no part of it is known.
    private mutating func contactAddress(_ name: String, _ contact: BillingDetails) {
        let parts = [
            ("city", contact.city), ("country", contact.country), ("line1", contact.line1),
            ("line2", contact.line2), ("postal_code", contact.postalCode),
            ("state", contact.state),
        ]
        guard parts.contains(where: { $0.1 != nil }) else { return null(name) }
        object(name) { writer in
            for (name, text) in parts { writer.member(name, text) }
        }
    }

    /// What is left of a deleted object.
    mutating func deleted(_ id: String, _ kind: String) {
        member("id", id)
        member("object", kind)
        member("deleted", true)
    }

    /// The members of an `account`, as far as a merchant's own program needs it.
    mutating func account(_ account: ShownAccount) {
        let (id, name, plan) = (account.id, account.name, account.plan)
        member("id", id.description)
        member("object", "account")
        object("business_profile") { writer in
            writer.null("mcc")
            writer.member("name", name.isEmpty ? nil : name)
            writer.null("url")
        }
        member("charges_enabled", true)
        member("created", account.created?.seconds)
        member("details_submitted", true)
        emptyList("external_accounts", url: "/v1/accounts/\(id)/external_accounts")
        object("metadata") { _ in }
        member("payouts_enabled", plan?.accounts.isEmpty == false)
        object("settings") { writer in
            writer.object("branding") { writer in
                for name in ["icon", "logo", "primary_color", "secondary_color"] {
                    writer.null(name)
                }
            }
            writer.object("card_payments") { $0.null("statement_descriptor_prefix") }
            writer.object("dashboard") { writer in
                writer.member("display_name", name.isEmpty ? nil : name)
                writer.member("timezone", "Etc/UTC")
            }
            if let schedule = plan?.schedule {
                writer.object("payouts") { writer in
                    writer.member("debit_negative_balances", false)
                    writer.object("schedule") { writer in
                        writer.member("delay_days", 1)
                        writer.member("interval", schedule.rawValue)
                        if schedule == .monthly { writer.member("monthly_anchor", 1) }
                        if schedule == .weekly { writer.member("weekly_anchor", "monday") }
                    }
                }
            }
            writer.object("payments") { writer in
                writer.member("statement_descriptor", StatementText.make(name: name))
            }
        }
        member("type", "standard")
    }
}
