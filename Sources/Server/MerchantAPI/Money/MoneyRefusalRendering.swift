import Payments
import Primitives
import Records
import Requests

// The errors for refused commands about payouts, disputes and files.
extension CommandDraft {
    /// Nil for a refusal that other commands have too.
    func moneyError(for refusal: Refusal) -> APIError? {
        switch (refusal, self) {
        case (.noSuchDispute, .answerDispute(let id, _)):
            CaseKind.disputes.missing(id.text(prefix: "dp_"))
        case (.unexpectedDisputeStatus(_, let status), _):
            .invalid(
                "This dispute has a status of \(status.name): it can only be answered or "
                    + "closed while it needs a response.")
        case (.evidenceTooLarge, _):
            .invalid(
                "The texts of the evidence have more than \(Dispute.evidenceByteCountMax) "
                    + "bytes together. Upload a file instead.", param: "evidence")
        case (.unexpectedPayoutStatus(let status), _):
            .invalid(
                "This payout has a status of \(status.name): only a pending one can be canceled.")
        case (
            .insufficientBalance(_, let payable),
            .object(.command(.money(.createPayout(let amount, _, _))))
        ):
            .invalid(
                "Insufficient funds for a payout of \(amount.formatted): "
                    + Money(minorUnits: payable, currency: amount.currency).roundedDown.formatted
                    + " can be paid out now. See /v1/balance; the console's page Balance "
                    + "explains money that is held back.", code: "balance_insufficient",
                param: "amount")
        default: nil
        }
    }

    func error(for refusal: MoneyRefusal) -> APIError {
        switch refusal {
        case .noSuchPayout:
            let id =
                switch self {
                case .object(.command(.money(.cancelPayout(let id)))),
                    .object(.command(.money(.updatePayout(let id, _)))):
                    id.description
                default: ""
                }
            return .noSuch("payout", id, param: "payout", status: 404)
        case .noBank:
            return .invalid(
                "This gateway has no bank for payouts in this mode. Ask its operator.",
                code: "payouts_not_allowed")
        case .payoutsHeld:
            return .invalid(
                "Your payouts are paused for a review. Ask the gateway's operator.",
                code: "payouts_not_allowed")
        case .inDoubt:
            return .invalid(
                "The gateway was restored, and payouts are paused until the records of its "
                    + "processors and bank confirm your balance. Check your payouts then, and "
                    + "repeat this call with a new idempotency key.", code: "payouts_not_allowed")
        case .noBankAccount:
            return .invalid(
                "You have no bank account for this currency. Ask the gateway's operator.",
                code: "payouts_not_allowed", param: "currency")
        case .noSuchFile:
            return .invalid(
                "The evidence names a file that does not exist, or was removed after its "
                    + "last dispute. Upload it again.", code: "resource_missing", param: "evidence")
        case .noSuchLogo: return .noSuchLogo
        case .noAutomaticPayout: return .noAutomaticPayout
        case .reportEndsLater:
            return .invalid(
                "interval_end is in the future: see the report type's data_available_end.",
                param: "parameters[interval_end]")
        case .reportStartsEarlier:
            return .invalid(
                "The data of this time has passed its retention period: see the report type's "
                    + "data_available_start.", param: "parameters[interval_start]")
        case .unknownZone:
            return .invalid(
                "Invalid timezone: give UTC, or a name such as Europe/Berlin.",
                param: "parameters[timezone]")
        case .reportsExhausted:
            return APIError(
                status: 429, kind: .invalidRequest, code: "rate_limit",
                message: "You can have \(ReportRun.pendingCountMax) pending report runs, "
                    + "\(ReportRun.dailyCountMax) in a day, and "
                    + "\(ReportRun.storedByteCountMax >> 20) MiB of results. Try again later.")
        case .fileIsBusy:
            return .invalid(
                "A file is evidence of \(EvidenceFile.paymentCountMax) open disputes. "
                    + "Upload it again.", param: "evidence")
        case .filesExhausted:
            return .invalid(
                "You can upload \(EvidenceFile.dailyCountMax) files a day. One file can be "
                    + "evidence of many disputes.", param: "file")
        case .evidenceOverdue:
            return .invalid("The deadline for evidence has passed.", param: "evidence")
        }
    }
}

extension APIError {
    static let noSuchLogo = invalid(
        "The logo has to be the id of a file with the purpose business_logo, of this mode. An "
            + "unused one is removed after 30 days: upload it again.", code: "resource_missing",
        param: "settings[branding][logo]")
}
