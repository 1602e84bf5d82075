import Connectors
import Crypto
import Payments
import Primitives
import WebWire

/// A webhook, signed with HMAC-SHA512 of its body under the secret key. The signature has no time,
/// and a replay is a duplicate like any other.
enum PaystackEvent {
    private static let refunds: Set = [
        "refund.pending", "refund.processing", "refund.processed", "refund.failed",
        "refund.needs-attention",
    ]

    private static let disputes: Set = [
        "charge.dispute.create", "charge.dispute.remind", "charge.dispute.resolve",
    ]

    /// The other events of Paystack's documentation, which move no money of a payment.
    private static let passedOver: Set = [
        // About customers and their accounts.
        "customeridentification.failed", "customeridentification.success",
        "dedicatedaccount.assign.failed", "dedicatedaccount.assign.success",
        // Paystack's own billing, whose money comes as transactions without our reference.
        "invoice.create", "invoice.payment_failed", "invoice.update", "paymentrequest.pending",
        "paymentrequest.success", "subscription.create", "subscription.disable",
        "subscription.expiring_cards", "subscription.not_renew",
        // Paid from the account's balance for transfers, and not from a payment.
        "transfer.failed", "transfer.reversed", "transfer.success",
    ]

    /// Nil for an event that tells nothing about this gateway's payments.
    static func notice(
        in request: WebRequest, _ credential: LinkCredential, isLive: Bool
    ) throws(NoticeFault) -> ProcessorNotice? {
        guard isSigned(request, by: credential.noticeSecrets + [credential.apiKey]) else {
            throw .forged
        }
        guard let event = JSONValue(parsing: request.body), let type = event["event"].text else {
            throw .unreadable
        }
        guard !passedOver.contains(type) else { return nil }
        let data = event["data"]
        guard type == "charge.success" || refunds.contains(type) || disputes.contains(type) else {
            let reference =
                data["reference"].reference ?? data["transaction_reference"].reference
                ?? data["transaction"]["reference"].reference
            return reference.map {
                ProcessorNotice(
                    $0, .unknown(type: shown(type), data.amount()), id: data.id.map { "\($0)" })
            }
        }
        guard data["domain"] == (isLive ? "live" : "test") else { throw .foreign }
        if disputes.contains(type) { return notice(ofDispute: data, type) }
        // An event without the refund's note is covered by the list of refunds.
        guard type == "charge.success" else { return data.refundNotice }
        guard let reference = data["reference"].reference else { return nil }
        guard let credit = data.credit else { throw .unreadable }
        return ProcessorNotice(reference, .received(credit))
    }

    /// A break for a dispute, which Paystack accepts unless it is answered within hours, and
    /// another once it is accepted. Neither has an amount to book: the settlement deducts the
    /// money, as a refund or as a break of its own, and the merchant must not bear it twice.
    private static func notice(ofDispute data: JSONValue, _ type: String) -> ProcessorNotice? {
        let isResolved = type == "charge.dispute.resolve"
        guard !isResolved || data["resolution"] != "declined",
            let reference = data["transaction"]["reference"].reference
                ?? data["transaction_reference"].reference
        else { return nil }
        let step = isResolved ? type : "charge.dispute.create"
        return ProcessorNotice(
            reference, .unknown(type: step, nil),
            id: "\(isResolved ? "resolved" : "dispute")_\(data.id ?? 0)")
    }

    /// Without digits, so that no number of a card or a phone gets into a break.
    private static func shown(_ type: String) -> String {
        String(type.filter { $0.isASCII && ($0.isLetter || "._-".contains($0)) }.prefix(64))
    }

    private static func isSigned(_ request: WebRequest, by secrets: [Secret<String>]) -> Bool {
        let text = request.header("x-paystack-signature") ?? ""
        let digits = text.compactMap(\.hexDigitValue)
        guard digits.count == 128, text.utf8.count == 128 else { return false }
        let signature = stride(from: 0, to: 128, by: 2).map {
            UInt8(digits[$0] << 4 | digits[$0 + 1])
        }
        return secrets.contains { secret in
            let key = secret.reveal { SymmetricKey(data: Array($0.utf8)) }
            // This comparison of Crypto's takes constant time.
            return HMAC<SHA512>.authenticationCode(for: request.body, using: key) == signature
        }
    }
}
