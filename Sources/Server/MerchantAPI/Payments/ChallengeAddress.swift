package import Payments

/// `/3ds/acct_…/pi_…_secret_…`, and the same with `seti_…`.
package struct ChallengeAddress: Sendable {
    package enum Subject: Sendable {
        case payment(PaymentID)
        case setup(SetupIntentID)

        package init?(clientSecret: Substring) {
            let id = clientSecret.split(separator: "_").prefix(2).joined(separator: "_")
            guard let found = PaymentID(id).map(Self.payment) ?? SetupIntentID(id).map(Self.setup)
            else { return nil }
            self = found
        }
    }

    package let merchant: MerchantID
    package let subject: Subject
    package let clientSecret: String

    package static let template = "/3ds/:account/:client_secret"

    package static func path(of payment: Payment) -> String {
        "/3ds/\(payment.merchant)/\(payment.clientSecretText)"
    }

    package static func path(of intent: SetupIntent) -> String {
        "/3ds/\(intent.facts.merchant)/\(intent.clientSecretText)"
    }

    package init?(_ path: String) {
        let parts = path.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 4, parts[0].isEmpty, parts[1] == "3ds",
            let merchant = MerchantID(parts[2]), let subject = Subject(clientSecret: parts[3])
        else { return nil }
        self.subject = subject
        self.merchant = merchant
        clientSecret = String(parts[3])
    }
}
