public import Payments
public import Primitives

/// An acquirer's record, with the names that the acquirer has assigned.
public struct HostRecord: Hashable, Sendable {
    /// With assigned terminals its sequences only count its movements, from 0.
    public let record: AcquirerRecord
    /// One for each movement; empty where the gateway has made up the terminals.
    public let names: [MessageName]
    /// The host's own reference.
    public let facts: ProcessorFacts?

    public init(_ record: AcquirerRecord, names: [MessageName] = [], facts: ProcessorFacts? = nil) {
        self.record = record
        self.names = names
        self.facts = facts
    }

    /// Whether a release before version 11 of the cluster can adopt it.
    public var isPlain: Bool { names.isEmpty && facts == nil }

    /// Nil where the request has carried no reference, and the record has only the host's.
    public var ownReference: String? { facts?.id == record.reference ? nil : record.reference }

    /// The record with the sequences of a payment's traces, and the terminals that go with them.
    /// Messages that the payment lacks follow its last one: such a sequence is never sent.
    ///
    /// - Parameter first: the trace of the attempt, which the payment may lack.
    func numbered(from first: AcquirerTrace, in payment: Payment, category: String) -> (
        record: AcquirerRecord, sent: [UInt64: AssignedTerminal]
    ) {
        let increments = payment.attempts.flatMap { $0.hold?.increments.map(\.trace) ?? [] }
        let known = ([first] + increments + payment.effects.map(\.trace)).filter {
            $0.link == record.link
        }
        var next = known.map(\.sequence).max() ?? 0
        var sent: [UInt64: AssignedTerminal] = [:]
        let sequences = names.enumerated().map { place, name in
            var sequence = place == 0 ? first.sequence : known.first(where: name.names)?.sequence
            if sequence == nil {
                next += 1
                sequence = next
            }
            sent[sequence!] = AssignedTerminal(
                merchantNumber: record.merchant, category: category, terminal: name.terminal,
                stan: name.stan)
            return sequence!
        }
        let movements = zip(record.movements, sequences).map { movement, sequence in
            AcquirerRecord.Movement(
                kind: movement.kind, sequence: sequence, amount: movement.amount,
                responseCode: movement.responseCode, approvalCode: movement.approvalCode,
                transmitted: movement.transmitted,
                original: movement.original.map { sequences[Int($0)] })
        }
        let numbered = AcquirerRecord(
            link: record.link, reference: first.reference, merchant: record.merchant,
            maskedNumber: record.maskedNumber, currency: record.currency, movements: movements)
        return (numbered, sent)
    }

    /// Whether the record begins with this message, and not with another use of its STAN.
    public func begins(with trace: AcquirerTrace) -> Bool {
        if let ownReference { return trace.reference == ownReference }
        guard names.first?.names(trace) == true, let first = record.movements.first else {
            return false
        }
        // Hosts state the time in their own zone, and a STAN returns after more than a day.
        let gap = first.time(near: trace.transmittedAt).milliseconds
        return abs(gap - trace.transmittedAt.milliseconds) < 15 * 3_600_000
    }
}

/// STANs of a terminal that an acquirer has received.
public struct SentSTANs: Hashable, Sendable {
    public let terminal: String
    public let stans: ClosedRange<UInt32>

    public init(terminal: String, stans: ClosedRange<UInt32>) {
        self.terminal = terminal
        self.stans = stans
    }
}

extension HostRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(record, names, facts) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        self.init(try reader.field(), names: try reader.field(), facts: try reader.field())
        let count = names.count
        guard
            count == 0
                || count == record.movements.count
                    && record.movements.allSatisfy({ $0.original ?? 0 < count })
                    && names.allSatisfy({ (1...AssignedTerminal.stanMax).contains(Int($0.stan)) })
        else { throw .invalid(what: "host's record", offset: start) }
    }
}

extension SentSTANs: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(terminal, UInt64(stans.lowerBound), UInt64(stans.count - 1))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        terminal = try reader.field()
        let first = UInt32(try reader.field(Int.self))
        stans = first...first + UInt32(try reader.field(Int.self))
    }
}
