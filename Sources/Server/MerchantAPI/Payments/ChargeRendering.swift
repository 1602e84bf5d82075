import Payments
import Primitives
import Records
import Requests

/// The charge's fields that follow from the state of an attempt.
private struct ChargeFacts {
    var isPaid = true
    /// True once nothing more can be captured.
    var isCaptured = false
    var amountCaptured: Int64 = 0
    var amountRefunded: Int64 = 0
    var isRefunded = false
    var hold: Hold?
    var decline: Decline?
    let blockedCheck: VerificationCodeCheck?
    var networkStatus = "approved_by_network"
    var outcomeType = "authorized"

    init(_ attempt: Attempt, of payment: Payment, in version: APIVersion) {
        hold = attempt.hold
        blockedCheck = attempt.blockedCheck
        amountCaptured = attempt.collectible
        switch attempt.state {
        case .authorized:
            amountRefunded = payment.amountRefunded
        case .captured where attempt.failure != nil:
            fail(attempt, networkStatus: "declined_by_network", type: "invalid")
        case .captured(let hold):
            isCaptured = true
            let released =
                version.precedes(.releasedHolds) ? max(0, hold.authorized - hold.captured) : 0
            amountRefunded = payment.amountRefunded + released
            isRefunded = payment.amountRefunded == amountCaptured
        case .voided(let hold):
            isRefunded = version.precedes(.releasedHolds)
            amountRefunded = isRefunded ? hold.authorized : 0
        case .declined:
            fail(attempt, networkStatus: "declined_by_network", type: "issuer_declined")
        case .notSent:
            fail(attempt, networkStatus: "not_sent_to_network", type: "invalid")
        case .reversed:
            fail(attempt, networkStatus: "reversed_after_approval", type: "invalid")
        case .pending, .accepted, .reversing:
            // Only a debit or a prompt is a charge while it waits.
            isPaid = false
            if !attempt.isPendingCharge { networkStatus = "not_sent_to_network" }
        }
    }

    private mutating func fail(_ attempt: Attempt, networkStatus: String, type: String) {
        isPaid = false
        decline = attempt.failure
        self.networkStatus = networkStatus
        outcomeType = type
    }

    /// `cvc_check`: the issuer's result, or the one that its decline implies.
    func verificationCodeCheck(_ card: CardFacts) -> String? {
        if let approval = hold?.approval { return approval.verificationCodeCheck.name }
        if let blockedCheck { return blockedCheck.name }
        guard card.hasVerificationCode else { return nil }
        return decline?.reason == .incorrectCVC ? "fail" : "unchecked"
    }
}

extension JSONWriter {
    /// The members of a `charge`.
    mutating func charge(_ attempt: Attempt, of payment: Payment, _ expansion: Expansion) {
        let facts = ChargeFacts(attempt, of: payment, in: version)
        let terms = payment.terms
        member("id", payment.chargeID(attempt))
        member("object", "charge")
        member("amount", attempt.shownAmount)
        member("amount_captured", facts.amountCaptured)
        member("amount_refunded", facts.amountRefunded)
        null("application")
        null("application_fee")
        null("application_fee_amount")
        member("authorization_code", attempt.isRegional ? nil : facts.hold?.approval.code)
        transaction("balance_transaction", of: .payment(payment), expansion) {
            if case .charge(attempt.number, _) = $0 { true } else { false }
        }
        billingDetails(attempt.method.billing)
        member(
            "calculated_statement_descriptor",
            terms.statementText(for: attempt.method.instrument) ?? terms.statementDescriptor)
        member("captured", facts.isCaptured)
        member("created", attempt.created.seconds)
        member("currency", (attempt.currency ?? terms.amount.currency).code)
        customer(terms.details.customer, expansion)
        member("description", terms.description)
        let lastDispute = facts.amountCaptured > 0 ? payment.disputes.last : nil
        // The SDKs' types have dropped this member, but Stripe still expands it.
        if let expansion = expansion["dispute"] {
            if let lastDispute {
                object("dispute") { $0.dispute(lastDispute, of: payment, expansion) }
            } else {
                null("dispute")
            }
        }
        member("disputed", lastDispute != nil)
        null("failure_balance_transaction")
        member("failure_code", facts.decline?.reason.code(for: attempt.method.instrument.kind))
        member(
            "failure_message", facts.decline?.reason.message(for: attempt.method.instrument.kind))
        fraudDetails(attempt, of: payment)
        if version.precedes(.invoicePayments) { invoice(of: payment, expansion) }
        member("livemode", payment.isLive)
        metadata(terms.metadata)
        offline(attempt.presence.offline)
        null("on_behalf_of")
        outcome(attempt, facts, expansion["outcome"])
        member("paid", facts.isPaid)
        reference("payment_intent", payment.id.description, expansion["payment_intent"]) {
            $0.payment(payment, $1)
        }
        member("payment_method", attempt.method.id.description)
        object("payment_method_details") { $0.methodDetails(attempt, facts, payment) }
        null("presentment_details")
        radarOptions(attempt)
        member("receipt_email", terms.receiptEmail)
        null("receipt_number")
        member("receipt_url", payment.receiptURL(of: attempt))
        member("refunded", facts.isRefunded)
        if expansion["refunds"] != nil || version.precedes(.unexpandedRefunds) {
            refunds(attempt, of: payment, expansion["refunds"] ?? .none)
        }
        review(of: payment, charge: attempt.number, expansion)
        shipping(terms.details.shipping)
        null("source")
        null("source_transfer")
        member("statement_descriptor", terms.statementDescriptor)
        member("statement_descriptor_suffix", terms.statementDescriptorSuffix)
        // A card's without an answer yet is shown to its creator only.
        member(
            "status",
            facts.isPaid
                ? "succeeded" : attempt.isCharge && !attempt.isPendingCharge ? "failed" : "pending")
        null("transfer_data")
        null("transfer_group")
    }

    private mutating func methodDetails(
        _ attempt: Attempt, _ facts: ChargeFacts, _ payment: Payment
    ) {
        let instrument = attempt.method.instrument
        switch instrument {
        case .card(let card): object("card") { $0.details(of: card, attempt, facts, payment) }
        case .regional(let regional):
            object(instrument.kind.name) { $0.regional(regional, in: attempt) }
        case .processorPage: break
        }
        if attempt.shownKind == .processorPage {
            object(attempt.shownKind.name) { writer in
                writer.member("network_transaction_id", attempt.processor?.networkTransactionID)
                writer.member("reference", attempt.processor?.id)
            }
        }
        member("type", attempt.shownKind.name)
    }

    private mutating func outcome(_ attempt: Attempt, _ facts: ChargeFacts, _ expansion: Expansion?)
    {
        object("outcome") { writer in
            let advised = attempt.showsAdvice ? facts.decline : nil
            writer.member("advice_code", advised?.adviceCode)
            writer.member("network_advice_code", advised?.advice?.networkCode)
            let code = facts.decline?.responseCode ?? ""
            writer.member("network_decline_code", code.isEmpty ? nil : code)
            writer.member("network_status", facts.networkStatus)
            writer.outcome(
                of: attempt, facts.decline, type: facts.outcomeType,
                message: facts.decline == nil
                    ? attempt.isPendingCharge ? "Payment pending." : "Payment complete."
                    : facts.outcomeType == "issuer_declined"
                        ? "The bank declined the payment."
                        : attempt.refusal.map { "The processor refused the request: \($0.text)." }
                            ?? "The payment was not completed.",
                expansion)
        }
    }

    private mutating func details(
        of card: CardFacts, _ attempt: Attempt, _ facts: ChargeFacts, _ payment: Payment
    ) {
        let addressChecks = payment.isLive ? nil : TestCards.addressChecks(of: card)
        member("amount_authorized", facts.isPaid ? attempt.shownAmount : nil)
        member("authorization_code", facts.hold?.approval.code)
        member("brand", card.brand.name)
        if payment.terms.capture == .manual, let hold = facts.hold {
            member("capture_before", hold.expires.seconds)
        }
        object("checks") { writer in
            writer.member("address_line1_check", addressChecks?.line)
            writer.member("address_postal_code_check", addressChecks?.postalCode)
            writer.member("cvc_check", facts.verificationCodeCheck(card))
        }
        issuance(of: card)
        member("exp_month", Int64(card.expiry.month))
        member("exp_year", Int64(card.expiry.year))
        object("extended_authorization") { $0.member("status", "disabled") }
        member("fingerprint", card.shownFingerprint)
        member("funding", card.funding.name)
        let granted = facts.hold?.options ?? .none
        availability("incremental_authorization", granted.allowsIncrements)
        null("installments")
        member("last4", card.lastFour)
        null("mandate")
        if attempt.presence.isMailOrder { member("moto", true) }
        availability("multicapture", granted.allowsMulticapture)
        member("network", card.brand.name)
        object("network_token") { $0.member("used", false) }
        member("network_transaction_id", attempt.processor?.networkTransactionID)
        if attempt.acquirerReference != attempt.trace.reference {
            member("acquirer_reference", attempt.acquirerReference)
        }
        object("overcapture") { writer in
            let maximum = facts.hold?.captureLimit ?? attempt.amount
            writer.member("maximum_amount_capturable", maximum)
            writer.member(
                "status", granted.overcapturePercent > 0 ? "available" : "unavailable")
        }
        null("regulated_status")
        threeDSecure(attempt)
        wallet(of: card)
    }

    /// Of a processor's challenge, only an approval tells the result.
    private mutating func threeDSecure(_ attempt: Attempt) {
        let proof = attempt.presence.authentication
        guard proof != nil || attempt.wasChallenged else { return null("three_d_secure") }
        let result = proof.map(\.result) ?? (attempt.hold == nil ? nil : "authenticated")
        object("three_d_secure") { writer in
            if writer.version.precedes(.authenticationFlags) {
                writer.member("authenticated", result == "authenticated")
                writer.member("succeeded", result != nil)
            }
            writer.member("authentication_flow", proof.map(\.flow) ?? "challenge")
            writer.member("electronic_commerce_indicator", proof.map { "0\($0.indicator)" })
            writer.member("exemption_indicator", proof?.imported?.exemption)
            writer.member("result", result)
            writer.null("result_reason")
            writer.member("transaction_id", proof?.transactionID)
            writer.member("version", proof?.version)
        }
    }

    private mutating func availability(_ name: String, _ isAvailable: Bool) {
        object(name) { $0.member("status", isAvailable ? "available" : "unavailable") }
    }

    /// Newest first; refunds belong to the one charge that was captured.
    private mutating func refunds(
        _ attempt: Attempt, of payment: Payment, _ expansion: Expansion
    ) {
        let isCaptured = payment.capturedCharge?.number == attempt.number
        let refunds = isCaptured ? payment.refunds : []
        object("refunds") { writer in
            writer.list(
                url: "/v1/charges/\(payment.chargeID(attempt))/refunds", hasMore: false
            ) { writer in
                for refund in refunds.reversed() {
                    writer.object { $0.refund(refund, of: payment, expansion["data"] ?? .none) }
                }
            }
            if writer.version.precedes(.listCounts) {
                writer.member("total_count", Int64(refunds.count))
            }
        }
    }
}

extension CardholderAuthentication {
    fileprivate var flow: String? {
        guard let imported else { return "challenge" }
        return imported.status == "C" ? "challenge" : imported.status == "Y" ? "frictionless" : nil
    }

    /// Mastercard has 02 and 01 for the others' 05 and 06.
    fileprivate var result: String? {
        if imported?.exemption == "low_risk" { return "exempted" }
        if ["N", "R", "U"].contains(imported?.status) { return nil }
        if imported?.status == "I" { return "data_share_only" }
        return switch indicator {
        case 2, 5: "authenticated"
        case 1, 6: "attempt_acknowledged"
        default: nil
        }
    }
}

extension Payment {
    /// The `receipt_url` of a charge: the same at every node, and in every event.
    fileprivate func receiptURL(of attempt: Attempt) -> String? {
        guard let origin = terms.details.receiptOrigin else { return nil }
        return ReceiptAddress(attempt, of: self).map { origin + $0.path }
    }
}
