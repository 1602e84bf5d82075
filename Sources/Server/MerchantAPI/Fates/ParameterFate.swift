/// The declared fate of some parameters of Stripe's API. A parameter that a route reads and obeys
/// needs none: the OpenAPI file declares it.
///
/// `test_parameters.py` reads the files of this folder, holds them against Stripe's
/// SDK and a running node, and writes `docs/reference/api/parameters.md` from them.
struct ParameterFate: Sendable {
    enum Kind: Sendable {
        /// The route reads it, and answers show it; nothing else follows.
        case stored
        /// Accepted without effect, because it configures something that is off.
        case ignored
        /// Refused by name, because ignoring it would change money or break a promise.
        case refused
    }

    /// Both are lists with blanks between their words.
    ///
    /// Routes are addresses below `/v1/`, each with the last HTTP method before it. A name has no
    /// indexes, and also stands for all below it that have no fate of their own. `name=a|b` is
    /// refused unless it has one of these values, which ask for nothing; a value may be empty.
    /// `METHOD` stands for each of `missingMethods`.
    typealias Scope = (routes: String, names: String)

    let kind: Kind
    /// Whole sentences, for the error and the manual.
    let reason: String
    let scopes: [Scope]

    static func stored(_ reason: String, _ scopes: Scope...) -> Self {
        Self(kind: .stored, reason: reason, scopes: scopes)
    }

    static func ignored(_ reason: String, _ scopes: Scope...) -> Self {
        Self(kind: .ignored, reason: reason, scopes: scopes)
    }

    static func refused(_ reason: String, _ scopes: Scope...) -> Self {
        Self(kind: .refused, reason: reason, scopes: scopes)
    }
}

// Lists that several fates share.
extension ParameterFate {
    static let missingMethods = """
        acss_debit affirm afterpay_clearpay alma amazon_pay apple_pay apple_pay_later au_becs_debit
        bacs_debit bancontact billie bizum blik boleto card_present cartes_bancaires cashapp crypto
        custom customer_balance demo_pay eps fpx fr_meal_voucher_conecs giropay google_pay grabpay
        interac_present jcb kakao_pay klarna konbini kr_card link mb_way mobilepay multibanco
        naver_pay nz_bank_account oxxo p24 pay_by_bank payco paynow paypal paypay payto promptpay
        revolut_pay samsung_pay satispay scalapay sequra sofort sunbit swish twint us_bank_account
        wero zip
        """

    static let payments = "POST payment_intents payment_intents/:id payment_intents/:id/confirm"
    static let holds =
        "POST payment_intents/:id/capture payment_intents/:id/increment_authorization"
    static let setups = "POST setup_intents setup_intents/:id setup_intents/:id/confirm"
    static let intents = """
        POST payment_intents payment_intents/:id payment_intents/:id/confirm
        setup_intents setup_intents/:id setup_intents/:id/confirm
        """
    static let pages = "POST checkout/sessions payment_links payment_links/:id"
    static let links = "POST payment_links payment_links/:id"
    static let orders = """
        POST checkout/sessions checkout/sessions/:id payment_links payment_links/:id
        """
    static let intentsAndPages = """
        POST payment_intents payment_intents/:id payment_intents/:id/confirm
        setup_intents setup_intents/:id setup_intents/:id/confirm
        checkout/sessions payment_links payment_links/:id
        """
    static let customers = "POST customers customers/:id"
    static let subscriptions = "POST subscriptions subscriptions/:id"
    static let subscriptionItems = "POST subscription_items subscription_items/:id"
    static let invoices = "POST invoices invoices/:id"
    static let invoiceItems = "POST invoiceitems invoiceitems/:id"
    static let preview = "POST invoices/create_preview"
    static let line = "POST invoices/:id/lines/:part"
    static let lines = "POST invoices/:id/add_lines invoices/:id/update_lines"
    static let products = "POST products products/:id"
    static let methods = "POST payment_methods payment_methods/:id"
    static let refunds = "POST refunds charges/:id/refunds"
}
