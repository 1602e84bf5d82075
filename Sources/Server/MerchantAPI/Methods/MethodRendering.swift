import Payments
import Primitives
import Records
import WebWire

// The members that regional methods add to payment methods, charges and intents.

extension JSONWriter {
    /// The object under the type's name in a payment method or, with its attempt, in a charge.
    mutating func regional(_ instrument: RegionalInstrument, in attempt: Attempt? = nil) {
        switch instrument {
        case .pix:
            if let attempt { member("bank_transaction_id", attempt.creditID) }
        case .sepaDebit(let account):
            declare(.bankDebit)
            member("bank_code", account.bankCode)
            null("branch_code")
            member("country", account.country.code)
            member("fingerprint", account.fingerprint)
            if attempt == nil { null("generated_from") }
            member("last4", account.lastFour)
            if let attempt { member("mandate", attempt.method.id.mandateID) }
        case .ideal(let bank):
            member("bank", bank)
            member("bic", IDEALMethod.banks.first { $0.name == bank }?.bic)
            guard let attempt else { return }
            null("generated_sepa_debit")
            null("generated_sepa_debit_mandate")
            null("iban_last4")
            member("transaction_id", attempt.creditID)
            null("verified_name")
        case .alipay, .wechatPay:
            guard let attempt else { return }
            null("fingerprint")
            member("transaction_id", attempt.creditID)
        case .upi: null("vpa")
        case .mobileMoney(let phone):
            declare(.phone)
            member("country", phone.country.code)
            member("fingerprint", phone.fingerprint)
            member("last4", phone.lastFour)
            member("provider", phone.provider.name)
            if let attempt { member("transaction_id", attempt.creditID) }
        }
    }

    /// The members of `payment_method_options` beside `card`.
    mutating func regionalOptions(_ methods: MethodTerms?) {
        guard let methods else { return }
        let options = methods.options
        for kind in methods.kinds where kind.rules != nil {
            object(kind.name) { writer in
                switch kind {
                case .pix:
                    let usual = options.pixExpires == nil ? PixMethod.rules.lifetimeSeconds : nil
                    writer.member(
                        "expires_after_seconds",
                        (options.pixLifetimeSeconds ?? usual).map { Int64($0) })
                    writer.member("expires_at", options.pixExpires?.seconds)
                case .sepaDebit:
                    guard let prefix = options.mandatePrefix else { return }
                    writer.object("mandate_options") { $0.member("reference_prefix", prefix) }
                case .wechatPay:
                    writer.null("app_id")
                    writer.member("client", "web")
                case .card, .processorPage, .ideal, .alipay, .upi, .mobileMoney: break
                }
            }
        }
    }

    /// The gateway's own member `prompt`, while a phone shows one. The SDKs' type of `processing`
    /// allows only cards.
    mutating func prompt(_ payment: Payment) {
        guard case .mobileMoney? = payment.method?.instrument.regional,
            let deadline = payment.accepted?.acceptance.deadline
        else { return }
        let page = payment.latestPresence?.redirect.map(payment.payerPage)
        object("prompt") { writer in
            writer.member("expires_at", deadline.seconds)
            writer.member(
                "hosted_instructions_url", page.flatMap { writer.secret($0, of: .paymentIntents) })
        }
    }

    /// The gateway's own member `surpluses`, of a payment that has some.
    mutating func surpluses(_ payment: Payment) {
        guard !payment.surpluses.isEmpty else { return }
        array("surpluses") { writer in
            for surplus in payment.surpluses {
                writer.object { writer in
                    writer.member("amount", surplus.amount.minorUnits)
                    writer.member("created", surplus.ledger.first?.at.seconds)
                    writer.member("currency", surplus.amount.currency.code)
                    writer.member("reason", surplus.reason.name)
                    writer.member(
                        "status",
                        surplus.isRefused ? "failed" : surplus.isHeld ? "pending" : "returned")
                    writer.member("transaction_id", surplus.credit.id)
                }
            }
        }
    }

    /// The `next_action` of a payment that waits for its payer.
    ///
    /// - Parameter page: the gateway's own page, which shows the code or leads to the processor.
    ///   Nil where the viewer may not see the client secret.
    mutating func nextAction(
        _ action: CustomerAction, of kind: Instrument.Kind, until deadline: Timestamp,
        page: String?,
        _ redirect: Redirect
    ) {
        // A processor's page, which a code may name too, leads back with the client secret.
        let processors = secret(action.url, of: .paymentIntents)
        let url = action.form == nil && action.code == nil ? processors : page
        let code = secret(action.code ?? action.url, of: .paymentIntents)
        switch kind {
        case .card: challenge(redirect, at: url)
        case .processorPage, .ideal, .sepaDebit, .mobileMoney: self.redirect(redirect, to: url)
        case .alipay:
            nextAction("alipay_handle_redirect") { writer in
                writer.null("native_data")
                writer.null("native_url")
                writer.member("return_url", redirect.returnURL)
                writer.member("url", url)
            }
        case .pix:
            nextAction("pix_display_qr_code") { writer in
                writer.member("data", code)
                writer.member("expires_at", deadline.seconds)
                writer.member("hosted_instructions_url", page)
                writer.images(at: page)
            }
        case .wechatPay:
            nextAction("wechat_pay_display_qr_code") { writer in
                let image = code.map { Base64.encoded(QRCode($0)?.png ?? []) }
                writer.member("data", code)
                writer.member("hosted_instructions_url", page)
                writer.member("image_data_url", image.map { "data:image/png;base64," + $0 })
                writer.images(at: page)
            }
        case .upi:
            nextAction("upi_handle_redirect_or_display_qr_code") { writer in
                writer.member("hosted_instructions_url", page)
                writer.object("qr_code") { writer in
                    writer.member("expires_at", deadline.seconds)
                    writer.images(at: page)
                }
            }
        }
    }

    private mutating func nextAction(_ type: String, _ body: (inout JSONWriter) -> Void) {
        object("next_action") { writer in
            writer.object(type, body)
            writer.member("type", type)
        }
    }

    private mutating func images(at page: String?) {
        member("image_url_png", page.map { $0 + "/qr.png" })
        member("image_url_svg", page.map { $0 + "/qr.svg" })
    }
}

extension ObjectSchema {
    fileprivate static let bankDebit = Self(
        [], publicMembers: "bank_code branch_code country last4")
    fileprivate static let phone = Self([], publicMembers: "country last4 provider")
}
