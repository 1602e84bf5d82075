import Connectors
import Foundation
import Payments

/// A trial connector, for a made-up processor that takes one JSON object on each connection and
/// answers with one.
struct JSONConnector: Connector {
    struct Request: Codable {
        let action: String
        /// The same for each repetition.
        let key: String
        /// The key of the request that this one acts on.
        let original: String
        let amount: Int64
        let currency: String?
        var number: String?
        var cvc: String?
    }

    struct Answer: Codable {
        let key: String
        /// `succeeded`, `declined`, or anything else for an error.
        let status: String
        var networkCode: String?
    }

    func message(for operation: LinkOperation) -> LinkMessage? {
        var (original, amount) = (operation.authorization, operation.amount)
        let action: String
        switch operation.kind {
        case .authorize: action = operation.capture == .manual ? "hold" : "charge"
        case .increment, .prepare, .lookUp, .resume: return nil
        case .verify: action = "verify"
        case .capture: action = "capture"
        case .refund: action = "refund"
        case .reverse(let request): (action, original) = ("void", request)
        case .release(let captured): (action, amount) = ("release", amount - captured)
        }
        return LinkMessage(
            json: Request(
                action: action, key: operation.trace.reference, original: original.reference,
                amount: amount, currency: operation.currency?.code))
    }

    func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        guard let answer = answer.json(Answer.self), answer.key == operation.trace.reference else {
            return .unknown
        }
        switch (answer.status, answer.networkCode) {
        case ("succeeded", _): return .approved()
        case ("declined", let code?):
            return .declined(
                Decline(reason: code == "51" ? .insufficientFunds : .generic, responseCode: code))
        default: return .unknown
        }
    }

    func name(of message: LinkMessage) -> String { message.json(Request.self)?.action ?? "" }

    func summary(of answer: LinkMessage) -> AnswerSummary {
        let status = answer.json(Answer.self)?.status
        return AnswerSummary(isApproval: status == "succeeded", responseCode: status)
    }
}

extension LinkMessage {
    init?(json value: some Encodable) {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        guard let data = try? encoder.encode(value) else { return nil }
        self.init(Array(data))
    }

    func json<Value: Decodable>(_ type: Value.Type) -> Value? {
        try? JSONDecoder().decode(type, from: Data(bytes))
    }
}
