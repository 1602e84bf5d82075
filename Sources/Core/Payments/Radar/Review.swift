public import Primitives

/// The merchant's word on the risk of a payment. From version 7 of the cluster on.
public struct Judgement: Hashable, Sendable {
    /// `fraud_details.user_report`.
    public enum Report: UInt8, Sendable {
        case safe = 1
        case fraudulent
        /// The merchant has taken its report back.
        case withdrawn
    }

    public var approvesReview: Bool
    public var report: Report?

    public init(approvesReview: Bool = false, report: Report? = nil) {
        self.approvesReview = approvesReview
        self.report = report
    }

    public static let none = Judgement()
}

/// A payment that went through, and that a person should look at. It follows from the payment.
public struct Review: Hashable, Sendable {
    public enum Closing: String, Sendable {
        case approved, refunded, disputed, canceled
        case refundedAsFraud = "refunded_as_fraud"
    }

    /// The number of its charge.
    public let attempt: Int
    public let opened: Timestamp
    /// Nil while it is open.
    public let closing: Closing?
}

extension Payment {
    public var review: Review? {
        guard !attempts.isEmpty else { return nil }
        // No attempt follows one that was approved.
        let number = attempts.count - 1
        // Most decisions have no review, whatever the issuer says of the code.
        guard attempts[number].start.presence.screening?.mayReview == true else { return nil }
        let opened = attempts.look(number) {
            $0.risk?.action == .review ? $0.hold?.approval.at : nil
        }
        return opened.map { Review(attempt: number, opened: $0, closing: reviewClosing) }
    }

    /// The first of the facts that close a review.
    private var reviewClosing: Review.Closing? {
        if terms.details.judgement.approvesReview { return .approved }
        if case .canceled = status { return .canceled }
        guard let refund = refunds.first else { return disputes.isEmpty ? nil : .disputed }
        if let dispute = disputes.first, dispute.opened < refund.created { return .disputed }
        return refund.reason == .fraudulent ? .refundedAsFraud : .refunded
    }

    /// The judgement after a change. Only an open review can be approved.
    func judgement(after change: Judgement) -> Judgement {
        var next = terms.details.judgement
        if change.approvesReview, let review, review.closing == nil { next.approvesReview = true }
        next.report = change.report ?? next.report
        return next
    }
}

extension Judgement: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields((approvesReview ? 4 : 0) | (report?.rawValue ?? 0))
    }

    /// `none` is never written.
    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let byte = try reader.readByte()
        guard (1...7).contains(byte) else { throw .invalid(what: "judgement", offset: start) }
        self.init(approvesReview: byte & 4 != 0, report: Report(rawValue: byte & 3))
    }
}
