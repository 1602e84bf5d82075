public import Primitives

/// A report on whether a payment was fraud.
public struct Label: Hashable, Sendable {
    /// In the order of trust: a later source overrules an earlier one.
    public enum Source: UInt8, CaseIterable, Hashable, Sendable {
        /// The merchant refunded the payment as fraudulent.
        case refund
        /// The merchant closed a review.
        case review
        /// The cardholder disputed the payment as fraudulent.
        case dispute
    }

    public let source: Source
    public let isFraud: Bool
    /// The time at which it became known.
    public let at: Timestamp

    public init(source: Source, isFraud: Bool, at: Timestamp) {
        self.source = source
        self.isFraud = isFraud
        self.at = at
    }
}

/// A scored attempt with the reports on it: the material of learning.
public struct PastDecision: Hashable, Sendable {
    public let payment: String
    public let merchant: String
    public let at: Timestamp
    public let observation: Observation
    public let assessment: Assessment
    /// Only then can silence mean that it was good: other attempts are never disputed.
    public let wasApproved: Bool
    public var labels: [Label]

    public init(
        payment: String, merchant: String, at: Timestamp, observation: Observation,
        assessment: Assessment, wasApproved: Bool, labels: [Label]
    ) {
        self.payment = payment
        self.merchant = merchant
        self.at = at
        self.observation = observation
        self.assessment = assessment
        self.wasApproved = wasApproved
        self.labels = labels
    }
}

extension Label: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(source.rawValue)
        writer.fields(isFraud, at)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        guard let source = Source(rawValue: try reader.readByte()) else {
            throw .invalid(what: "source of a label", offset: reader.offset - 1)
        }
        self.source = source
        isFraud = try reader.field()
        at = try reader.field()
    }
}

extension PastDecision: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payment, merchant, at, observation)
        writer.fields(assessment, wasApproved, labels)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        merchant = try reader.field()
        at = try reader.field()
        observation = try reader.field()
        assessment = try reader.field()
        wasApproved = try reader.field()
        labels = try reader.field()
    }
}
