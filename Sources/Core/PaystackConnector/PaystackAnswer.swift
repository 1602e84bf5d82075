import Connectors
import Payments
import Primitives
import WebWire

/// An answer in Paystack's envelope: `status`, `message` and `data`.
struct PaystackAnswer {
    let call: PaystackCall
    private let status: Int
    private let body: JSONValue

    /// Nil for anything else, such as a proxy's page or a body that was cut.
    init?(_ answer: WebAnswer) {
        guard let call = PaystackCall(rawValue: answer.call), answer.status < 500,
            let body = JSONValue(parsing: answer.body), body["status"].flag != nil
        else { return nil }
        (self.call, status, self.body) = (call, answer.status, body)
    }

    /// It speaks of the call, and not of the payment.
    var isSuccess: Bool { status == 200 && body["status"] == true }
    var data: JSONValue { body["data"] }

    /// The key or the rate limit has kept the call out.
    var isLockedOut: Bool { [401, 403, 429].contains(status) }

    /// Whether Paystack has refused the call, and done nothing. A reference that is in use means
    /// that an earlier call has acted.
    var isRefusal: Bool {
        [400, 404, 422].contains(status) && body["status"] == false && data == .null
            && body["message"].text?.lowercased().contains("duplicate") != true
    }

    /// Nil for a decline, a reference that is in use, and the look-up of an unknown one.
    static func refusal(in answer: WebAnswer) -> ProcessorRefusal? {
        guard 400..<500 ~= answer.status else { return nil }
        let (body, call) = (JSONValue(parsing: answer.body) ?? .null, answer.call)
        let words = body["message"].text?.lowercased() ?? ""
        let isMissing = call == PaystackCall.verify.rawValue && [400, 404].contains(answer.status)
        guard !isMissing, body["data"]["status"] != "failed", !words.contains("duplicate") else {
            return nil
        }
        let isOfCurrency = call == PaystackCall.charge.rawValue && words.contains("currency")
        return ProcessorRefusal(
            status: answer.status, code: body["code"].text ?? body["type"].text,
            cause: answer.status == 429
                ? .temporary : isOfCurrency ? .currencyNotSupported : .account)
    }

    /// A page of a list, with the number of the next one; nil for another answer.
    var page: (objects: [JSONValue], next: Int64?)? {
        guard isSuccess, case .array(let objects) = data else { return nil }
        guard let number = body["meta"]["page"].whole, let count = body["meta"]["pageCount"].whole
        else { return objects.count < PaystackCall.pageSize ? (objects, nil) : nil }
        return (objects, number < count ? number + 1 : nil)
    }
}

/// The members of transactions, refunds and settlements.
extension JSONValue {
    /// Paystack writes some numbers as text. The bound keeps sums of a list within Int64.
    var whole: Int64? {
        (integer ?? text.flatMap { Int64($0) }).flatMap { 0..<1 << 42 ~= $0 ? $0 : nil }
    }

    /// Ids are unsigned, and have 64 bits.
    var id: UInt64? {
        switch self {
        case .number(let text), .string(let text): UInt64(text)
        case .object: self["id"].id
        case .null, .bool, .array: nil
        }
    }

    var reference: ProcessorReference? { text.flatMap { ProcessorReference($0) } }

    func amount(_ name: String = "amount") -> BookAmount? {
        guard let units = self[name].whole, let currency = self["currency"].text,
            currency.utf8.count == 3
        else { return nil }
        return BookAmount(units, currency)
    }

    /// The money of a transaction that has succeeded.
    var credit: PayerCredit? {
        guard self["status"] == "success", let id, let paid = amount(), paid.units > 0 else {
            return nil
        }
        return PayerCredit(id: "\(id)", amount: paid.units, currency: paid.currency)
    }

    /// The reason why a transaction has failed. Paystack passes on each provider's own words.
    var decline: Decline {
        let words = [self["gateway_response"], self["message"]].compactMap(\.text)
            .joined(separator: " ").lowercased()
        let known: [(words: [String], reason: Decline.Reason, code: String)] = [
            (["insufficient", "low_balance"], .insufficientFunds, "51"),
            (["cancel", "rejected"], .customerDeclined, "17"),
            (["timeout", "timed out", "expired"], .attemptExpired, "68"),
        ]
        let found = known.first { $0.words.contains { words.contains($0) } }
        return Decline(reason: found?.reason ?? .generic, responseCode: found?.code ?? "05")
    }

    var time: Timestamp? { text.flatMap(WebTime.time(rfc3339:)) }

    /// Paystack's examples have both spellings.
    var created: Timestamp? { self["createdAt"].time ?? self["created_at"].time }

    /// Whether Paystack has taken money for a refund, and kept it.
    var isDeducted: Bool { self["status"] != "failed" && self["deducted_amount"].whole ?? 0 > 0 }

    /// Our reference of a refund; nil for one that was made elsewhere, as in the dashboard.
    var ownReference: ProcessorReference? {
        guard let own = self["merchant_note"].reference else { return nil }
        return self["transaction_reference"].reference?.isOfAttempt(of: own) == false ? nil : own
    }

    /// The result of a refund; nil while it has none. One that was made elsewhere is adopted only
    /// with its result, as a failed one is in no settlement.
    var refundNotice: ProcessorNotice? {
        let (id, status) = (id.map { "\($0)" }, self["status"].text)
        guard status == "processed" || status == "failed" else { return nil }
        let isDone = status == "processed"
        if let own = ownReference {
            let wasDeducted = self["deducted_amount"].whole ?? 0 > 0
            let failure: ProcessorNotice.Fact =
                wasDeducted ? .returned(code: "05") : .refused(code: "05")
            let paid =
                isDone ? amount().flatMap { ProcessorMovement(id: id ?? "", amount: $0) } : nil
            return ProcessorNotice(
                own, isDone ? .done : failure, id: id, ifLost: paid.map { .refunded($0) })
        }
        // One without its note may be ours. A failed one matters once a settlement has adopted it.
        guard self["merchant_note"].text != nil, isDone || self["deducted_amount"].whole ?? 0 > 0,
            let attempt = self["transaction_reference"].reference, let id, let amount = amount(),
            let refund = ProcessorMovement(
                id: id, amount: amount, state: isDone ? .done : .failed,
                attemptID: self["transaction"].id.map { "\($0)" })
        else { return nil }
        return ProcessorNotice(attempt, .refunded(refund))
    }
}
