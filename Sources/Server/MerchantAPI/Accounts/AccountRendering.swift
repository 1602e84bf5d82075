import Payments
import Primitives
import Records

/// The facts of an `account`.
struct ShownAccount: Sendable {
    let id: MerchantID
    let name: String
    /// Nil for an account of a configuration file.
    var created: Timestamp?
    var plan: PayoutPlan?
    var arePayoutsHeld = false
    var arePaymentsPaused = false
    var delayDayCount: Int64 = 0
    var logo: FileID?
    var profile = MerchantProfile()
    var settlement: SettlementTerms?
}

extension ShownAccount {
    init(_ account: Account, plan: PayoutPlan? = nil) {
        self.init(id: account.id, name: account.settings.name, created: account.created, plan: plan)
        profile = account.settings.profile
        settlement = account.settings.settlement
        arePaymentsPaused = account.controls.pausesPayments
        delayDayCount = account.controls.reserveTerms.delayDayCount
    }
}

extension Account: APIObject {
    var resource: APIResource { .account }
    var shownID: String? { nil }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.account(ShownAccount(self))
    }
}

extension JSONWriter {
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
        member("charges_enabled", !account.arePaymentsPaused)
        if !account.profile.isEmpty { company(of: account.profile) }
        if let country = account.profile.country { member("country", country.code) }
        member("created", account.created?.seconds)
        if let terms = account.settlement { member("default_currency", terms.defaultCurrency.code) }
        member("details_submitted", true)
        emptyList("external_accounts", url: "/v1/accounts/\(id)/external_accounts")
        object("metadata") { _ in }
        member("payouts_enabled", plan?.accounts.isEmpty == false && !account.arePayoutsHeld)
        object("settings") { writer in
            writer.object("branding") { writer in
                writer.null("icon")
                writer.member("logo", account.logo?.description)
                writer.null("primary_color")
                writer.null("secondary_color")
            }
            writer.object("card_payments") { $0.null("statement_descriptor_prefix") }
            if let terms = account.settlement {
                writer.object("conversion") { writer in
                    writer.member("fee_basis_points", terms.feeBasisPoints)
                    writer.array("settlement_currencies") { writer in
                        for currency in terms.currencies { writer.element(currency.code) }
                    }
                }
            }
            writer.object("dashboard") { writer in
                writer.member("display_name", name.isEmpty ? nil : name)
                writer.member("timezone", "Etc/UTC")
            }
            if let schedule = plan?.schedule {
                writer.object("payouts") { writer in
                    writer.member("debit_negative_balances", false)
                    writer.object("schedule") { writer in
                        writer.member("delay_days", max(1, account.delayDayCount))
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

    /// As at Stripe, the tax id itself is not shown.
    private mutating func company(of profile: MerchantProfile) {
        object("company") { writer in
            writer.object("address") { writer in
                func part(_ part: MerchantProfile.Part) -> String? {
                    profile[part].isEmpty ? nil : profile[part]
                }
                writer.member("city", part(.city))
                writer.member("country", part(.country))
                writer.member("line1", part(.line1))
                writer.member("line2", part(.line2))
                writer.member("postal_code", part(.postalCode))
                writer.member("state", part(.state))
            }
            writer.member("tax_id_provided", !profile.taxID.isEmpty)
        }
    }
}
