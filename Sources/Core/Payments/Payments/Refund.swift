public import Primitives

/// The reason for a refund.
public enum RefundReason: UInt8, Sendable, CaseIterable {
    case duplicate = 0
    case fraudulent, requestedByCustomer

    public var name: String {
        switch self {
        case .duplicate: "duplicate"
        case .fraudulent: "fraudulent"
        case .requestedByCustomer: "requested_by_customer"
        }
    }
}

/// A refund on its way.
///
///     requested ──▶ pending ──▶ succeeded
///         │  │         │            │      the bank may send money back later
///         │  └─────────┴─▶ failed ◀─┘
///         └─▶ canceled                     while its message waits behind another
///
/// An adopted one has no message, and begins as pending or failed.
public struct Refund: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// Committed here, and not acknowledged by the acquirer yet.
        case requested
        /// The acquirer has accepted it, and the bank's result is open.
        case pending(at: Timestamp)
        case succeeded(at: Timestamp)
        case failed(RefundFailure, at: Timestamp)
        case canceled(at: Timestamp)
    }

    public let number: Int
    public let amount: Int64
    public let reason: RefundReason?
    public package(set) var metadata: Metadata
    public let created: Timestamp
    public internal(set) var trace: AcquirerTrace
    public package(set) var state: State
    /// Nil until a processor over HTTPS has named it. From version 20 of the cluster on.
    public internal(set) var identity: RefundIdentity?
    /// The break of the double charge that it pays back. From version 26 on.
    public package(set) var breakID: String?

    public var processorID: String? { identity?.id }
    /// Whether the processor has made it without our order.
    public var isAdopted: Bool { identity?.origin == .adopted }

    public init(
        number: Int, amount: Int64, reason: RefundReason?, metadata: Metadata,
        created: Timestamp, trace: AcquirerTrace, state: State
    ) {
        self.number = number
        self.amount = amount
        self.reason = reason
        self.metadata = metadata
        self.created = created
        self.trace = trace
        self.state = state
    }

    /// The amount, unless the refund failed or was returned.
    var amountThatCounts: Int64 { counts ? amount : 0 }

    /// True unless the refund failed or was returned.
    public var counts: Bool {
        switch state {
        case .requested, .pending, .succeeded: true
        case .failed, .canceled: false
        }
    }
}

/// The processor's id of a refund. No two refunds of a payment have the same.
public struct RefundIdentity: Hashable, Sendable {
    public enum Origin: UInt8, Sendable {
        /// The id came with our reference.
        case ordered = 0
        /// It came without, and was taken for ours by its amount. Ours may exist beside it.
        case matched
        case adopted
    }

    public let id: String
    public let origin: Origin

    public init(_ id: String, _ origin: Origin) {
        self.id = id
        self.origin = origin
    }
}

extension RefundIdentity: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(id, origin.rawValue) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), try reader.readEnum())
    }
}

/// The reason why a refund did not reach the cardholder.
public enum RefundFailure: Hashable, Sendable {
    /// The acquirer rejected the message.
    case refused(responseCode: String)
    /// The bank returned the money.
    case returned
}

/// The bank's result of a refund that the acquirer has accepted.
public enum RefundConclusion: UInt8, Sendable {
    case paid = 0
    case returned
}
