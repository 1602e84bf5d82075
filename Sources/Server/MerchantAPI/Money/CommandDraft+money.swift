import Gateway
import Payments
import Primitives

// Reads commands about payouts and disputes, and words their refusals.
extension CommandDraft {
    static func money(_ command: MoneyCommand) -> CommandDraft {
        .object(.command(.money(command)))
    }

    static func readPayout(_: String, _ parameters: inout Parameters, in _: ReadingContext)
        throws(APIError) -> CommandDraft
    {
        guard let amount = try parameters.positiveInteger("amount") else {
            throw .missing("amount")
        }
        guard let currency = try parameters.currency() else { throw .missing("currency") }
        guard amount % currency.amountStep == 0 else {
            throw .amountInexact(step: currency.amountStep, currency, param: "amount")
        }
        let description = try parameters.clearableText("description", characterCountMax: 1000)
        let metadata = try parameters.metadata()
        _ = try parameters.choice("method", of: [("standard", true)])
        _ = try parameters.choice("source_type", of: [("card", true)])
        try parameters.finish(unsupported: ["destination", "payout_method", "statement_descriptor"])
        return .money(
            .createPayout(
                Money(minorUnits: amount, currency: currency), description: description, metadata))
    }

    static func readPayoutChange(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let metadata = try parameters.metadataUpdate()
        try parameters.finish()
        return .money(.updatePayout(try PayoutID.named(text), metadata))
    }

    static func readPayoutCancellation(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .money(.cancelPayout(try PayoutID.named(text)))
    }

    static func readDisputeChange(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        _ = try parameters.group("evidence")
        var entries: Metadata = []
        for name in EvidenceField.texts + EvidenceField.files {
            let param = "evidence[\(name)]"
            guard let value = try parameters.take(param) else { continue }
            if EvidenceField.files.contains(name), !value.isEmpty, FileID(value) == nil {
                throw .noSuch("file", value, param: param, status: 400)
            }
            entries.append(MetadataEntry(key: name, value: value))
        }
        let answer = DisputeAnswer.update(
            evidence: MetadataUpdate(clearsAll: false, entries: entries),
            metadata: try parameters.metadataUpdate(),
            isSubmitted: try parameters.boolean("submit") ?? !entries.isEmpty)
        try parameters.finish()
        return .answerDispute(try CaseKind.disputes.id(text), answer)
    }

    static func readDisputeClosing(
        _ text: String, _ parameters: inout Parameters, in _: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try parameters.finish()
        return .answerDispute(try CaseKind.disputes.id(text), .accept)
    }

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
                    + " can be paid out now. See /v1/balance.", code: "balance_insufficient",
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
        case .noBankAccount:
            return .invalid(
                "You have no bank account for this currency. Ask the gateway's operator.",
                code: "payouts_not_allowed", param: "currency")
        case .noSuchFile:
            return .invalid(
                "The evidence names a file that does not exist, or was removed after its "
                    + "last dispute. Upload it again.", code: "resource_missing", param: "evidence")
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

extension PayoutID {
    static func named(_ text: String) throws(APIError) -> PayoutID {
        guard let id = PayoutID(text) else {
            throw .noSuch("payout", text, param: "payout", status: 404)
        }
        return id
    }
}

extension Parameters {
    mutating func currency() throws(APIError) -> Currency? {
        guard let code = try text("currency") else { return nil }
        guard let currency = Currency(code: code) else {
            throw .invalid("Invalid currency: \(APIError.shown(code))", param: "currency")
        }
        return currency
    }
}
