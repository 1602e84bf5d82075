public import Payments
public import Primitives

/// An amount as a processor's API counts it.
public struct BookAmount: Hashable, Sendable {
    public var units: Int64
    /// Three letters in lower case.
    public let currency: String

    public init(_ units: Int64, _ currency: String) {
        self.units = units
        self.currency = currency.lowercased()
    }

    /// Far from where the sums of a ledger leave Int64.
    static let unitsMax: UInt64 = 1 << 46

    var isWithinBounds: Bool {
        units.magnitude <= Self.unitsMax && currency.utf8.count == 3
            && currency.utf8.allSatisfy { (0x61...0x7A).contains($0) }
    }
}

/// One movement of an account at a processor. Amounts are positive where the account gains.
public struct BookLine: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        // Of a payment.
        case capture, refund, chargeback
        case captureReturned = "capture_returned"
        case refundReturned = "refund_returned"
        case chargebackReversed = "chargeback_reversed"
        /// The money of a won dispute is taken again, for good.
        case secondChargeback = "second_chargeback"
        // Of the account.
        case fee, reserve, payout
        /// A balance that is carried to the next batch, or from the last one.
        case carried
        /// Any type that the connector does not know. It becomes a break.
        case other
    }

    public var kind: Kind
    /// Of the capture or refund, or else of the attempt; nil for a line that has none of ours.
    public var reference: ProcessorReference?
    /// The processor's id of the movement; of a chargeback, `ProcessorDispute.id`.
    public var id: String
    /// In the currency of the payment, before fees.
    public var gross: BookAmount
    /// The change of the account's balance, in its currency, after fees.
    public var net: BookAmount
    /// The processor's fees within the line, in the currency of `net`; positive where it takes.
    public var fee: Int64

    // For the adoption after a restore, where the processor tells them.

    /// `ProcessorFacts.id` of the attempt; of a regional one, always `PayerCredit.id`.
    public var attemptID: String?
    public var merchant: MerchantID?
    public var at: Timestamp?

    /// - Parameter gross: nil for a line of the account, where it is the net amount and the fee.
    public init(
        _ kind: Kind, reference: ProcessorReference? = nil, id: String = "",
        gross: BookAmount? = nil, net: BookAmount, fee: Int64 = 0, attemptID: String? = nil,
        merchant: MerchantID? = nil, at: Timestamp? = nil
    ) {
        self.kind = kind
        self.reference = reference
        // Breaks show it.
        self.id = ProcessorFacts(id: id)?.id ?? ""
        self.gross = gross ?? BookAmount(net.units &+ fee, net.currency)
        self.net = net
        self.fee = fee
        self.attemptID = attemptID
        self.merchant = merchant
        self.at = at
    }

    public var isWithinBounds: Bool {
        gross.isWithinBounds && net.isWithinBounds && fee.magnitude <= BookAmount.unitsMax
    }
}

/// The state of a dispute at a processor. States come twice, and in any order.
public struct ProcessorDispute: Hashable, Sendable {
    public enum Stage: String, Hashable, Sendable, BinaryCodable {
        /// A question, which takes no money.
        case inquiry
        case inquiryClosed = "inquiry_closed"
        /// A chargeback, answered or not.
        case open
        case won, lost
    }

    /// The same at every stage and in the report: a word of up to 32 characters.
    public let id: String
    public let stage: Stage
    /// Positive, in the currency of the payment.
    public let amount: BookAmount
    public let reason: Dispute.Reason
    /// Nil where the processor names no deadline.
    public let evidenceDue: Timestamp?
    /// Whether the processor ends an inquiry with the same word. One that has not become a
    /// chargeback is then closed, and takes no money.
    public let endsInquiry: Bool
    /// `PayerCredit.id`, where a regional attempt may have several. From version 12 on.
    public let credit: String?
    /// False where `id` may be the payment's: the step then belongs to the payment's dispute. A
    /// notice encodes it, from version 20 on.
    public var namesCase = true

    public init(
        id: String, stage: Stage, amount: BookAmount, reason: Dispute.Reason = .general,
        evidenceDue: Timestamp? = nil, endsInquiry: Bool = false, credit: String? = nil,
        namesCase: Bool = true
    ) {
        self.namesCase = namesCase
        self.credit = credit
        self.id = id
        self.stage = stage
        self.amount = amount
        self.reason = reason
        self.evidenceDue = evidenceDue
        self.endsInquiry = endsInquiry
    }
}

extension BookAmount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(units, currency) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), try reader.field())
    }
}

extension BookLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, reference, id, gross)
        writer.fields(net, fee, attemptID, merchant)
        writer.fields(at)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        self.init(
            try reader.field(), reference: try reader.field(), id: try reader.field(),
            gross: try reader.field(BookAmount.self), net: try reader.field(),
            fee: try reader.field(), attemptID: try reader.field(), merchant: try reader.field(),
            at: try reader.field())
        guard isWithinBounds else { throw .invalid(what: "line of a batch", offset: start) }
    }
}

extension ProcessorDispute: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, stage, amount, reason.rawValue)
        writer.fields(evidenceDue)
        writer.writeRegionalPrefix(credit)
        writer.fields(endsInquiry)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        stage = try reader.field()
        amount = try reader.field()
        reason = try reader.readEnum()
        evidenceDue = try reader.field()
        credit = try reader.readRegionalPrefix(String.self)
        endsInquiry = try reader.field()
    }
}
