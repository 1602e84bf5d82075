import Connectors
import Payments
import Primitives
import WebWire

/// One item of a standard webhook, whose signature is verified. Adyen signs eight fields, and
/// these alone move money. The others describe it, or at most withhold a change.
struct AdyenEvent {
    let account: String
    private let item: JSONValue
    private let amount: Int64
    private let currency: String
    private var isSuccess: Bool { item["success"] == "true" }

    /// A notification may name a variant of the method, such as `alipay_wap`.
    private var isRegional: Bool {
        ["sepadirectdebit", "ideal", "alipay", "wechatpay", "upi"]
            .contains(where: (item["paymentMethod"].text ?? "").hasPrefix)
    }

    init(_ item: JSONValue, _ keys: AdyenKeys) throws(NoticeFault) {
        func text(_ name: String) -> String { item[name].text ?? "" }
        guard let amount = item["amount"]["value"].integer else { throw .unreadable }
        self.item = item
        self.amount = amount
        account = text("merchantAccountCode")
        currency = item["amount"]["currency"].text ?? ""
        let before = [text("pspReference"), text("originalReference"), account]
        let after = ["\(amount)", currency, text("eventCode"), text("success")]
        // The fields are joined without escaping. A colon in any but the merchant's reference would
        // let the signature of one event stand for another.
        let signed = (before + [text("merchantReference")] + after).joined(separator: ":")
        guard !(before + after).contains(where: { $0.utf8.contains(UInt8(ascii: ":")) }),
            keys.haveSigned(Array(signed.utf8), as: item["additionalData"]["hmacSignature"].text)
        else { throw .forged }
    }

    /// Nil for an event that tells the gateway nothing.
    var notice: ProcessorNotice? {
        guard let reference = item["merchantReference"].text.flatMap(ProcessorReference.init),
            isSuccess || item["success"] == "false"
        else { return nil }
        let code = AdyenEventCode(item["eventCode"].text ?? "")
        if amount == 0, case .authorisation = code { return notice(ofSetup: reference) }
        let fact = reference.namesAttempt ? fact(ofAttempt: code) : fact(ofOrder: code)
        let isNamed =
            switch (code, fact) {
            case (_, .unknown?): true
            case (.refund, _), (.refundFailed, _): !reference.namesAttempt
            default: false
            }
        let ifLost = fact == .done ? self.fact(ofAttempt: code) : nil
        return fact.map {
            ProcessorNotice(
                reference, $0, id: isNamed ? item["pspReference"].text : nil, ifLost: ifLost)
        }
    }

    /// A second chargeback proves the first one's reversal, whose row may come later. Without this
    /// the first would be lost, and the order of the two would decide the number of disputes.
    var impliedReversal: ProcessorNotice? {
        guard item["eventCode"] == "SECOND_CHARGEBACK", !isRegional, let notice else { return nil }
        return dispute(.won, endsInquiry: false).map { ProcessorNotice(notice.reference, $0) }
    }

    /// A verification without a setup's id in its reference was decided by its answer.
    private func notice(ofSetup reference: ProcessorReference) -> ProcessorNotice? {
        guard reference.payment != nil, reference.namesAttempt else { return nil }
        // After a refusal the page takes another card.
        let fact = isSuccess ? approval : isOfPage ? .changed : .declined(decline)
        return fact.map { ProcessorNotice(reference, $0) }
    }

    private var isOfPage: Bool { item["additionalData"]["paymentLinkId"] != .null }

    /// The result of a capture, refund or cancel that the gateway has ordered.
    private func fact(ofOrder code: AdyenEventCode) -> ProcessorNotice.Fact? {
        switch code {
        case .cancel, .capture, .refund: isSuccess ? .done : .refused(code: AdyenRefusal.generic)
        case .captureFailed, .refundFailed:
            isSuccess && !isRetried ? .returned(code: AdyenRefusal.generic) : nil
        case .dispute, .unknown: fact(ofAttempt: code)
        case .cancelOrRefund: fact(ofAttempt: .unknown)
        case .authorisation, .offerClosed, .expire, .movesNoMoney: nil
        }
    }

    /// A modification without a reference of its own, as from the Customer Area, has the payment's.
    private func fact(ofAttempt code: AdyenEventCode) -> ProcessorNotice.Fact? {
        guard isSuccess else {
            return switch code {
            case .authorisation: .declined(decline)
            case .cancel: .refused(code: AdyenRefusal.generic)
            default: nil
            }
        }
        switch code {
        case .authorisation: return approval
        case .offerClosed: return isRegional ? .declined(Decline(reason: .attemptExpired)) : nil
        case .expire where amount == 0: return nil
        case .expire:
            return .ended(attemptID: payment ?? ProcessorFacts(adyen: item)?.id, isExpiry: true)
        // The action is not signed. A wrong one moves no money: a hold has nothing to refund, and
        // a charge no hold to end. The report then has the refund.
        case .cancelOrRefund where item["additionalData"]["modification.action"] == "refund",
            .refund:
            return movement(.done).map { .refunded($0) }
        case .cancel, .cancelOrRefund: return .ended(attemptID: payment, isExpiry: false)
        // The money of a regional payment has come with its AUTHORISATION.
        case .capture: return isRegional ? nil : movement(.done).map { .captured($0) }
        case .captureFailed: return isRetried ? nil : movement(.failed).map { .captured($0) }
        case .refundFailed: return isRetried ? nil : movement(.failed).map { .refunded($0) }
        case .dispute(let stage, let endsInquiry): return dispute(stage, endsInquiry: endsInquiry)
        case .movesNoMoney: return nil
        case .unknown:
            let type = ProcessorFacts(id: item["eventCode"].text ?? "")?.id ?? "unreadable"
            return amount == 0 ? nil : .unknown(type: type, BookAmount(amount, currency))
        }
    }

    /// The PSP reference of the payment, where the event has one of its own besides.
    private var payment: String? {
        item["originalReference"].text.flatMap { ProcessorFacts(id: $0)?.id }
    }

    private func movement(_ state: ProcessorMovement.State) -> ProcessorMovement? {
        ProcessorMovement(
            id: item["pspReference"].text ?? "", amount: BookAmount(amount, currency), state: state,
            attemptID: payment)
    }

    /// Adyen itself repeats a capture or refund that has failed for "a technical issue"
    /// (docs.adyen.com, "CAPTURE_FAILED and REFUND_FAILED reasons"). A shop that heard of the
    /// failure would repeat it too.
    private var isRetried: Bool {
        let words = (item["reason"].text ?? "").lowercased().split { !$0.isLetter }
        return zip(words, words.dropFirst()).contains { $0 == "technical" && $1 == "issue" }
    }

    /// The reason codes of Visa, Mastercard, American Express and SEPA.
    private static let reasons: [String: Dispute.Reason] = [
        "10.4": .fraudulent, "4837": .fraudulent, "F29": .fraudulent, "4863": .unrecognized,
        "12.6": .duplicate, "12.6.1": .duplicate, "4834": .duplicate, "P08": .duplicate,
        "13.1": .productNotReceived, "4855": .productNotReceived, "C08": .productNotReceived,
        "13.2": .subscriptionCanceled, "4841": .subscriptionCanceled, "C28": .subscriptionCanceled,
        "13.3": .productUnacceptable, "C31": .productUnacceptable, "13.6": .creditNotProcessed,
        "4860": .creditNotProcessed, "C02": .creditNotProcessed,
        "AM04": .insufficientFunds, "AC01": .incorrectAccountDetails, "AC04": .bankCannotProcess,
        "AC06": .bankCannotProcess, "AG01": .bankCannotProcess, "MD01": .debitNotAuthorized,
        "MD06": .debitNotAuthorized, "AM05": .duplicate,
    ]

    /// Some events have the dispute's PSP reference and the payment's only if the webhook is set so
    /// (docs.adyen.com, "Dispute webhooks"). Adyen does not say which one they have otherwise.
    private func dispute(_ stage: ProcessorDispute.Stage, endsInquiry: Bool)
        -> ProcessorNotice.Fact?
    {
        guard amount > 0, let id = ProcessorFacts(adyen: item)?.id else { return nil }
        let data = item["additionalData"]
        let code = (data["chargebackReasonCode"].text ?? data["rfiReasonCode"].text ?? "")
        // The end of a case whose opening is lost must not pass for that of a chargeback.
        let isOfInquiry =
            data["rfiReasonCode"].text != nil && data["chargebackReasonCode"].text == nil
        let stage = endsInquiry && isOfInquiry ? .inquiryClosed : stage
        return .disputed(
            ProcessorDispute(
                id: id, stage: stage, amount: BookAmount(amount, currency),
                reason: Self.reasons[code.filter { $0 != " " }] ?? .general,
                evidenceDue: data["defensePeriodEndsAt"].text.flatMap(WebTime.time(rfc3339:)),
                endsInquiry: endsInquiry, credit: isRegional ? payment : nil,
                namesCase: payment != nil && payment != id))
    }

    private var approval: ProcessorNotice.Fact? {
        guard amount >= 0, var facts = ProcessorFacts(adyen: item) else { return nil }
        if isOfPage { facts.card = ProcessorCard.adyen(authorisation: item) }
        return .approved(facts, amount: amount, currency: currency, .init(adyen: item))
    }

    /// The reason is not signed. So it words the decline and may forbid a retry, but does not
    /// choose a code by which routing would pay at another link.
    private var decline: Decline {
        let code = AdyenRefusal.schemeCode(
            number: nil, words: item["reason"].text,
            raw: item["additionalData"]["refusalReasonRaw"].text)
        if isRegional { return AdyenMethod.decline(Decline(iso8583: code)) }
        let isFinal = RefusalRow(responseCode: code).retry == .never
        return Decline(
            reason: Decline(iso8583: code).reason,
            responseCode: isFinal ? code : AdyenRefusal.generic,
            advice: Decline.Advice(adyen: item))
    }
}

extension ProcessorReference {
    /// Whether it is that of the attempt itself, rather than of a later message.
    var namesAttempt: Bool { Base36.value(attempt.suffix(9)) == sequence }
}
