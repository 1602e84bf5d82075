import Connectors
import ISO8583
import ISO8583Connector
import Payments

/// All that a connector says and understands, as lines.
struct Recording {
    let connector: ISO8583Connector
    let specification: MessageSpecification
    /// The step of the link's owner, and its judgement of a late answer.
    let complete: (LinkMessage, _ hasCode: Bool) throws -> Message
    let mayHoldMoney: (Message) -> Bool

    func lines() throws -> [String] {
        try Operations().all.flatMap { name, operation -> [String] in
            let message = connector.message(for: operation)!
            let isFirst = operation.kind == .authorize || operation.kind == .verify
            let whole = try complete(message, isFirst)
            return [
                "\(name), between nodes: \(String(decoding: message.bytes, as: UTF8.self))|",
                "\(name), to the host: \(String(decoding: try bytes(whole), as: UTF8.self))|",
            ] + (isFirst ? ["\(name), kind: \(connector.kind(of: message)?.name ?? "none")"] : [])
                + (try meanings(of: whole, operation).map { "\(name), \($0)" })
        }
    }

    /// The codes of each meaning, of all digits and some letters.
    private func meanings(of request: Message, _ operation: LinkOperation) throws -> [String] {
        let codes =
            (0..<100).map { String(String(100 + $0).dropFirst()) } + ["1A", "N7", "zz", "0 "]
        var lists: [String: [String]] = [:]
        for code in codes {
            var answer = request.response(.approved)!
            answer.set(.responseCode, text: code)
            answer.set(.approvalCode, text: "A1B2  ")
            answer.set(
                .additionalResponseData, text: code == "08" ? "PENDING" : code == "11" ? "N" : "M")
            let message = LinkMessage(try bytes(answer))
            var meaning =
                switch connector.read(message, to: operation) {
                case .approved(let code, let check, nil): "approved '\(code)' \(check)"
                case .declined(let decline) where decline == Decline(iso8583: code): "declined"
                case .deferred: "deferred"
                case .unknown: "unknown"
                default: "other"
                }
            if connector.summary(of: message).isApproval { meaning += ", counted" }
            if [.authorize, .increment].contains(operation.kind), mayHoldMoney(answer) {
                meaning += ", may hold"
            }
            lists[meaning, default: []].append(code)
        }
        return lists.sorted { $0.key < $1.key }.map { meaning, codes in
            "\(meaning): "
                + (codes.count > 50 ? "\(codes.count) others" : codes.joined(separator: " "))
        }
    }

    private func bytes(_ message: Message) throws -> [UInt8] {
        try Codec.encode(message, specification: specification)
    }
}
