import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `dispute`.
    mutating func dispute(_ dispute: Dispute, of payment: Payment, _ expansion: Expansion) {
        member("id", payment.disputeID(dispute))
        member("object", "dispute")
        member("amount", dispute.amount)
        array("balance_transactions") { writer in
            for found in BalanceTransaction.Source.payment(payment).transactions
            where found.entry.cause.dispute == dispute.number {
                writer.object { $0.transaction(found, expansion["balance_transactions"] ?? .none) }
            }
        }
        lastCharge(of: payment, expansion)
        member("created", dispute.opened.seconds)
        member("currency", payment.terms.amount.currency.code)
        array("enhanced_eligibility_types") { _ in }
        object("evidence") { writer in
            writer.object("enhanced_evidence") { _ in }
            for name in (EvidenceField.texts + EvidenceField.files).sorted() {
                let value = dispute.evidence.first { $0.key == name }?.value
                writer.reference(
                    name, value, stem: value.flatMap { FileID($0)?.stem },
                    expansion["evidence"]?[name])
            }
        }
        object("evidence_details") { writer in
            writer.member("due_by", dispute.evidenceDue.seconds)
            writer.object("enhanced_eligibility") { _ in }
            writer.member("has_evidence", !dispute.evidence.isEmpty)
            // Late evidence is refused.
            writer.member("past_due", false)
            writer.member("submission_count", Int64(dispute.submissionCount))
            writer.member(
                "submission_method", dispute.submissionCount > 0 ? "manual" : "not_submitted")
        }
        member("is_charge_refundable", payment.isRefundable)
        member("livemode", payment.isLive)
        metadata(dispute.metadata)
        reference("payment_intent", payment.id.description, expansion["payment_intent"]) {
            $0.payment(payment, $1)
        }
        details(of: dispute, payment.attempts.last?.method.instrument)
        member("reason", dispute.reason.name)
        member("status", dispute.status.name)
    }

    private mutating func details(of dispute: Dispute, _ instrument: Instrument?) {
        // Stripe has none for regional methods.
        guard instrument?.regional == nil else { return }
        object("payment_method_details") { writer in
            let kind = instrument?.shownKind ?? .card
            writer.object(kind.name) { writer in
                guard kind == .card else { return }
                let brand = instrument?.brand ?? .unknown
                let isChargeback = dispute.status.holdsMoney || dispute.status == .won
                writer.member("brand", brand.name)
                writer.member("case_type", isChargeback ? "chargeback" : "inquiry")
                writer.member("network", brand.name)
                writer.null("network_reason_code")
            }
            writer.member("type", kind.name)
        }
    }

    /// The members of a `radar.early_fraud_warning`.
    mutating func fraudWarning(of payment: Payment, _ expansion: Expansion) {
        member("id", PartID(payment: payment.id, number: 0).text(prefix: "issfr_"))
        member("object", "radar.early_fraud_warning")
        member("actionable", payment.isRefundable && payment.disputes.isEmpty)
        lastCharge(of: payment, expansion)
        member("created", payment.fraudWarning?.seconds)
        member("fraud_type", "misc")
        member("livemode", payment.isLive)
        reference("payment_intent", payment.id.description, expansion["payment_intent"]) {
            $0.payment(payment, $1)
        }
    }

    /// No attempt follows one that was captured.
    private mutating func lastCharge(of payment: Payment, _ expansion: Expansion) {
        guard let attempt = payment.attempts.last else { return null("charge") }
        reference("charge", payment.chargeID(attempt), expansion["charge"]) {
            $0.charge(attempt, of: payment, $1)
        }
    }

    /// The members of a `file`. It has no URL, as answers are the same at every node.
    mutating func file(_ file: EvidenceFile) {
        member("id", file.id.description)
        member("object", "file")
        member("created", file.created.seconds)
        member("expires_at", file.payments.isEmpty ? file.expires?.seconds : nil)
        member("filename", file.name.isEmpty ? nil : file.name)
        null("links")
        member("purpose", file.purpose.rawValue)
        member("size", Int64(file.byteCount))
        null("title")
        member("type", file.format.rawValue)
        null("url")
    }
}

extension Payment {
    fileprivate var isRefundable: Bool { !hasOpenDispute && amountRefundable > 0 }
}

extension EvidenceFile: APIObject {
    var resource: APIResource { .files }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.file(self)
    }
}
