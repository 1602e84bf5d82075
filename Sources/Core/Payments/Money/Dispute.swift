public import Primitives

/// A cardholder's objection, as the acquirer brings it.
///
///     warningNeedsResponse ──evidence──▶ warningUnderReview
///       │        │                          │        │
///       │        └──────▶ warningClosed ◀───┘        │
///       └── escalated ──▶ needsResponse ◀─ escalated ┘
///                            │  │  └──── accepted, or no evidence ─────▶ lost
///                            │  └─ evidence ─▶ underReview ─▶ won, lost
///                            └─ withdrawn ─▶ won ◀─ withdrawn ─ lost
public struct Dispute: Hashable, Sendable {
    public enum Reason: UInt8, Sendable, CaseIterable {
        case general = 0
        case creditNotProcessed, duplicate, fraudulent, productNotReceived, productUnacceptable
        case subscriptionCanceled, unrecognized
        // Of debits. From version 12 of the cluster on.
        case insufficientFunds, debitNotAuthorized, incorrectAccountDetails, bankCannotProcess

        /// The reason as a cluster of this version can store it.
        public func known(in version: ClusterVersion) -> Reason {
            rawValue <= Self.unrecognized.rawValue || version.supports(.regionalMethods)
                ? self : .general
        }

        public var name: String {
            switch self {
            case .general: "general"
            case .creditNotProcessed: "credit_not_processed"
            case .duplicate: "duplicate"
            case .fraudulent: "fraudulent"
            case .productNotReceived: "product_not_received"
            case .productUnacceptable: "product_unacceptable"
            case .subscriptionCanceled: "subscription_canceled"
            case .unrecognized: "unrecognized"
            case .insufficientFunds: "insufficient_funds"
            case .debitNotAuthorized: "debit_not_authorized"
            case .incorrectAccountDetails: "incorrect_account_details"
            case .bankCannotProcess: "bank_cannot_process"
            }
        }
    }

    public enum Status: UInt8, Sendable, CaseIterable {
        case warningNeedsResponse = 0
        case warningUnderReview, warningClosed, needsResponse, underReview, won, lost

        public var name: String {
            switch self {
            case .warningNeedsResponse: "warning_needs_response"
            case .warningUnderReview: "warning_under_review"
            case .warningClosed: "warning_closed"
            case .needsResponse: "needs_response"
            case .underReview: "under_review"
            case .won: "won"
            case .lost: "lost"
            }
        }

        /// True while the money is withdrawn from the merchant, or gone.
        public var holdsMoney: Bool {
            switch self {
            case .needsResponse, .underReview, .lost: true
            case .warningNeedsResponse, .warningUnderReview, .warningClosed, .won: false
            }
        }

        /// True while the merchant may answer.
        public var needsResponse: Bool { self == .needsResponse || self == .warningNeedsResponse }

        public var isOpen: Bool {
            switch self {
            case .warningNeedsResponse, .warningUnderReview, .needsResponse, .underReview: true
            case .warningClosed, .won, .lost: false
            }
        }
    }

    public let number: Int
    /// The network's case number, up to 32 characters: the same case is never opened twice.
    public internal(set) var caseNumber: String
    public let amount: Int64
    public let reason: Reason
    public let opened: Timestamp
    public package(set) var evidenceDue: Timestamp
    public package(set) var status: Status
    /// The merchant's evidence, by the names of the public API.
    public package(set) var evidence: Metadata
    /// The part of the amount that the merchant's balance covers. The rest is this gateway's loss,
    /// as more is disputed than is left of the payment. It rises when money of the payment returns.
    public package(set) var covered: Int64
    /// At most one for the inquiry, and one for the chargeback.
    public package(set) var submissionCount = 0
    public package(set) var metadata: Metadata = []

    public init(
        number: Int, caseNumber: String, amount: Int64, reason: Reason, opened: Timestamp,
        evidenceDue: Timestamp, status: Status, evidence: Metadata = [], covered: Int64 = 0
    ) {
        self.number = number
        self.caseNumber = caseNumber
        self.amount = amount
        self.reason = reason
        self.opened = opened
        self.evidenceDue = evidenceDue
        self.status = status
        self.evidence = evidence
        self.covered = covered
    }

    /// The loss: it is flagged, and never hidden in a balance.
    public var loss: Int64 { status.holdsMoney ? amount - covered : 0 }

    public static let caseNumberByteCountMax = 32
    /// Pieces of evidence, each a text of up to 20,000 bytes, together up to 150,000, as the public
    /// API has it.
    public static let evidenceCountMax = 30
    public static let evidenceTextByteCountMax = 20_000
    public static let evidenceByteCountMax = 150_000
}

/// A merchant's answer to a dispute.
public enum DisputeAnswer: Hashable, Sendable {
    case update(evidence: MetadataUpdate, metadata: MetadataUpdate, isSubmitted: Bool)
    /// The merchant gives up.
    case accept
}

extension DisputeAnswer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .update(let evidence, let metadata, let isSubmitted):
            writer.fields(0, evidence, metadata, isSubmitted)
        case .accept: writer.fields(1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .update(
                evidence: try reader.field(), metadata: try reader.field(),
                isSubmitted: try reader.field())
        case 1: self = .accept
        default: throw .invalid(what: "answer to a dispute", offset: start)
        }
    }
}

/// The pieces of evidence, by the names of the public API.
public enum EvidenceField {
    public static let texts = [
        "access_activity_log", "billing_address", "cancellation_policy_disclosure",
        "cancellation_rebuttal", "customer_email_address", "customer_name", "customer_purchase_ip",
        "duplicate_charge_explanation", "duplicate_charge_id", "product_description",
        "refund_policy_disclosure", "refund_refusal_explanation", "service_date",
        "shipping_address", "shipping_carrier", "shipping_date", "shipping_tracking_number",
        "uncategorized_text",
    ]
    /// Their values are ids of files.
    public static let files = [
        "cancellation_policy", "customer_communication", "customer_signature",
        "duplicate_charge_documentation", "receipt", "refund_policy", "service_documentation",
        "shipping_documentation", "uncategorized_file",
    ]
}

/// A dispute as the acquirer reports it.
public struct DisputeCase: Hashable, Sendable {
    public let caseNumber: String
    public let amount: Money
    public let reason: Dispute.Reason
    /// An inquiry: no money moves before it is escalated.
    public let isInquiry: Bool
    public let evidenceDue: Timestamp

    public init(
        caseNumber: String, amount: Money, reason: Dispute.Reason, isInquiry: Bool,
        evidenceDue: Timestamp
    ) {
        self.caseNumber = caseNumber
        self.amount = amount
        self.reason = reason
        self.isInquiry = isInquiry
        self.evidenceDue = evidenceDue
    }
}

/// How a dispute ends.
public enum DisputeResolution: UInt8, Sendable {
    case won = 0
    case lost
    /// The cardholder or the issuer withdraws the dispute, which may have been lost already.
    case withdrawn
}
