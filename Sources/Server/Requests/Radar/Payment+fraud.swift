package import Payments

extension Payment {
    /// Whether the issuer, the cardholder or the merchant has called the charge fraud.
    package var isReportedAsFraud: Bool {
        fraudWarning != nil || terms.details.judgement.report == .fraudulent
            || disputes.contains { $0.reason == .fraudulent }
            || refunds.contains { $0.reason == .fraudulent }
    }
}
