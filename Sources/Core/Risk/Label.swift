public import Primitives

/// A report on whether a payment was fraud.
public struct Label: Hashable, Sendable {
    /// In the order of trust: a later source overrules an earlier one.
    public enum Source: UInt8, CaseIterable, Hashable, Sendable {
        /// The merchant refunded the payment as fraudulent.
        case refund
        /// The merchant approved a review, or reported the payment as safe or fraudulent.
        case review
        /// The cardholder disputed the payment as fraudulent, or the issuer warned of fraud.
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

/// An approved payment with the reports on it: the material of learning. It names no person.
/// Blocked and declined attempts are never disputed, so silence says nothing about them.
public struct PastDecision: Hashable, Sendable {
    public let merchant: String
    public let isLive: Bool
    public let at: Timestamp
    public let assessment: Assessment
    public var labels: [Label]
    /// Of the feature `amount`.
    public var unit: AmountUnit

    public init(
        merchant: String, isLive: Bool, at: Timestamp, assessment: Assessment, labels: [Label],
        unit: AmountUnit = .cents
    ) {
        self.unit = unit
        self.merchant = merchant
        self.isLive = isLive
        self.at = at
        self.assessment = assessment
        self.labels = labels
    }
}

extension Label: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(source.rawValue, isFraud, at)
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
        writer.fields(merchant, isLive, at)
        writer.fields(assessment, labels)
        // A decision is a line of its own, and older ones end here.
        if unit != .cents { writer.fields(UInt64(unit.currency)) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        isLive = try reader.field()
        at = try reader.field()
        assessment = try reader.field()
        labels = try reader.field()
        unit = AmountUnit(
            currency: reader.remainingCount > 0 ? try reader.readInteger(UInt32.self) : 0)
    }
}
