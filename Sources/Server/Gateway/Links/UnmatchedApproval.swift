import ISO8583
import Payments
import Primitives

/// An approval that its link cannot match: it came too late, or after a restart. The shard in its
/// reference may know the attempt.
struct UnmatchedApproval: Hashable, Sendable {
    let link: String
    let shard: UInt32
    /// DE 37.
    let reference: String
    /// Whether it answers a 0200, and not a 0100.
    private let isFinancial: Bool
    private let terminal: String
    private let stan: UInt32

    /// Nil for a message that answers no attempt of this gateway.
    init?(_ message: Message, link: String) {
        guard message.type == .authorizationResponse || message.type == .financialResponse,
            let reference = message.trimmedText(.retrievalReferenceNumber),
            let shard = AcquirerTrace.shard(ofReference: reference),
            let terminal = message.trimmedText(.terminal), let trace = message.trace
        else { return nil }
        self.link = link
        self.shard = shard
        self.reference = reference
        isFinancial = message.type == .financialResponse
        self.terminal = terminal
        stan = trace.rawValue
    }

    /// The request of `attempt` that it answers: type, terminal and STAN have to match too.
    /// Increments have the reference of their attempt.
    func request(of attempt: Attempt) -> AcquirerRequest? {
        guard attempt.trace.link == link, attempt.trace.reference == reference else { return nil }
        guard isFinancial == (attempt.capture != .manual) else { return nil }
        if isTrace(attempt.trace) { return .authorization(attempt: attempt.number) }
        return attempt.hold?.increments.first { isTrace($0.trace) }.map {
            .increment(attempt: attempt.number, number: $0.number)
        }
    }

    private func isTrace(_ trace: AcquirerTrace) -> Bool {
        trace.terminal == terminal && trace.stan == stan
    }
}

extension UnmatchedApproval: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.write(link)
        writer.writeVarint(UInt64(shard))
        writer.write(reference)
        writer.write(isFinancial)
        writer.write(terminal)
        writer.writeVarint(UInt64(stan))
    }

    init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        link = try reader.readString()
        shard = try reader.readInteger(UInt32.self)
        reference = try reader.readString()
        isFinancial = try reader.readBool()
        terminal = try reader.readString()
        stan = try reader.readInteger(UInt32.self)
    }
}
