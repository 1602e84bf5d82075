import ISO8583Connector
public import Payments
public import Primitives

/// The terminal and STAN of a message: its name where a host's reference is not known yet.
public struct MessageName: Hashable, Sendable {
    public let terminal: String
    public let stan: UInt32

    public init(terminal: String, stan: UInt32) {
        self.terminal = terminal
        self.stan = stan
    }

    public init(_ trace: AcquirerTrace) { self.init(terminal: trace.terminal, stan: trace.stan) }

    /// Nil for a line that names a case, or nothing.
    public init?(_ line: ClearingLine) {
        let parts = line.item.split(separator: "-", omittingEmptySubsequences: false)
        guard [.sale, .capture, .refund, .refundReturned].contains(line.kind), parts.count == 2,
            let stan = UInt32(parts[1])
        else { return nil }
        self.init(terminal: String(parts[0]), stan: stan)
    }

    /// The same for all spellings of it: files add and drop the leading zeros of numbers.
    public var key: String { "\(terminal.withoutLeadingZeros)-\(stan)" }

    public func names(_ trace: AcquirerTrace) -> Bool {
        trace.stan == stan && trace.terminal.withoutLeadingZeros == terminal.withoutLeadingZeros
    }

    /// Our reference of the message, if the gateway has made up its terminal.
    public var ownReference: String? {
        guard let sequence = AcquirerTrace.sequence(terminal: terminal, stan: stan),
            let shard = Base36.value(terminal.prefix(3))
        else { return nil }
        return AcquirerTrace(
            link: "", shard: UInt32(shard), sequence: sequence,
            transmittedAt: Timestamp(milliseconds: 0)
        ).reference
    }

    /// The shards that may have sent it: with an assigned terminal, or with one of their own.
    public func shards(of count: Int) -> [Int] {
        let assigned = TerminalBook.shard(ofSTAN: stan, of: count)
        let own = ownReference.flatMap { AcquirerTrace.shard(ofReference: $0) }.map { Int($0) }
        guard let own, own < count, own != assigned else { return [assigned] }
        return [assigned, own]
    }

    /// The request of an attempt that has this name.
    public func request(of attempt: Attempt) -> AcquirerRequest? {
        if names(attempt.trace) { return .authorization(attempt: attempt.number) }
        return attempt.hold?.increments.first { names($0.trace) }.map {
            .increment(attempt: attempt.number, number: $0.number)
        }
    }
}

extension String {
    public var withoutLeadingZeros: Substring { drop { $0 == "0" } }
}

extension MessageName: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(terminal, UInt64(stan)) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(terminal: try reader.field(), stan: try reader.readInteger(UInt32.self))
    }
}
