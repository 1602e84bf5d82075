import Payments
public import Primitives

/// One line of a file from or to an acquirer or a bank (`docs/reference/money/clearing-files.md`).
public struct ClearingLine: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        // From an acquirer: money that it pays or takes.
        case sale, capture, refund, chargeback
        case refundReturned = "refund_returned"
        // From an acquirer: notices.
        case inquiry, dispute
        case disputeClosed = "dispute_closed"
        case fraudWarning = "fraud_warning"
        // From a bank.
        case payoutAccepted = "payout_accepted"
        case payoutPaid = "payout_paid"
        case payoutReturned = "payout_returned"
        /// An acquirer's transfer for one of its files; negative where it collects.
        case transfer
        // From the gateway.
        case payout, evidence
        /// Only in the journal of a simulated acquirer that pays net.
        case fee
    }

    public var kind: Kind
    /// DE 37 of the authorization, or the id of a payout.
    public var reference: String
    /// DE 41 and DE 11 of the message, or the number of a case.
    public var item: String
    public var amount: Int64
    /// Three letters in lower case, or digits; they may be of no currency.
    public var currency: String
    /// An approval code, or a reason.
    public var detail: String
    /// The last day for evidence, or the day of a payout's arrival.
    public var due: CivilDay?

    public init(
        _ kind: Kind, reference: String, item: String, amount: Int64, currency: String,
        detail: String = "", due: CivilDay? = nil
    ) {
        self.kind = kind
        self.reference = reference
        self.item = item
        self.amount = amount
        self.currency = currency
        self.detail = detail
        self.due = due
    }

    /// The item of a message.
    public static func item(terminal: String, stan: UInt32) -> String { "\(terminal)-\(stan)" }

    /// The amount that an acquirer pays for the line; negative where it takes.
    public var settledAmount: Int64 {
        switch kind {
        case .sale, .capture, .refundReturned: amount
        case .refund, .chargeback, .fee: -amount
        case .inquiry, .dispute, .disputeClosed, .fraudWarning, .payoutAccepted, .payoutPaid,
            .payoutReturned, .transfer, .payout, .evidence:
            0
        }
    }

    /// The line in a file, without its end.
    public var text: String {
        CSV.text([
            kind.rawValue, reference, item, "\(amount)", currency, detail, due?.description ?? "",
        ])
    }

    public init(text: String) throws(ClearingError) {
        try self.init(fields: CSV.fields(Array(text.utf8)[...]))
    }

    init(fields given: [String]) throws(ClearingError) {
        guard (5...7).contains(given.count) else { throw ClearingError("expected 5 to 7 fields") }
        let fields = given + ["", ""]
        guard let kind = Kind(rawValue: fields[0].lowercased()) else {
            throw ClearingError("unknown kind of line")
        }
        // These become parts of file names.
        guard fields[1].isToken, fields[2].isToken || fields[2].isEmpty else {
            throw ClearingError("reference and item have up to 64 letters, digits, - and _")
        }
        guard let amount = Int64(fields[3]), amount.magnitude < 1 << 60,
            amount > 0 || kind == .transfer
        else {
            throw ClearingError("the amount is not a positive number of minor units")
        }
        guard fields[4].isToken, fields[4].utf8.count == 3 || fields[4].isDigits(upTo: 3) else {
            throw ClearingError("the currency is neither three letters nor its ISO 4217 number")
        }
        let due = CivilDay(written: fields[6])
        guard due != nil || fields[6].isEmpty && ![.inquiry, .dispute, .payout].contains(kind)
        else {
            throw ClearingError("the last field is not a day such as 2026-12-24")
        }
        self.init(
            kind, reference: fields[1], item: fields[2], amount: amount,
            currency: fields[4].lowercased(), detail: fields[5], due: due)
    }

    /// The line with its values as the gateway has them. Hosts write DE 11 and DE 49 as on the
    /// wire, and spreadsheets drop the leading zeros of anything that looks like a number.
    var normalized: ClearingLine {
        var line = self
        if currency.isDigits(upTo: 3), let known = Int(currency).flatMap({ Currency(number: $0) }) {
            line.currency = known.code
        }
        switch kind {
        case .sale, .capture, .refund, .refundReturned:
            let parts = item.split(separator: "-", omittingEmptySubsequences: false)
            if parts.count == 2, let stan = UInt32(parts[1]) {
                line.item = Self.item(terminal: String(parts[0]).withZeros(upTo: 8), stan: stan)
            }
            line.detail = detail.withZeros(upTo: 6)
            line.reference = reference.withZeros(upTo: 12)
        case .chargeback, .inquiry, .dispute, .disputeClosed, .fraudWarning:
            line.reference = reference.withZeros(upTo: 12)
        case .payoutAccepted, .payoutPaid, .payoutReturned, .transfer, .payout, .evidence, .fee:
            break
        }
        return line
    }

    /// Whether the item is this case number, with or without the leading zeros of a number.
    func names(case number: String) -> Bool {
        item.withZeros(upTo: 64) == number.withZeros(upTo: 64)
    }
}

extension String {
    fileprivate func isDigits(upTo count: Int) -> Bool {
        (1...count).contains(utf8.count) && utf8.allSatisfy { (0x30...0x39).contains($0) }
    }

    /// A number with leading zeros; any other text as it is.
    fileprivate func withZeros(upTo count: Int) -> String {
        isDigits(upTo: count) ? String(repeating: "0", count: count - utf8.count) + self : self
    }

    /// Whether it can be a reference or an item.
    package var isToken: Bool {
        (1...64).contains(utf8.count)
            && utf8.allSatisfy { Base62.value(of: $0) != nil || $0 == 0x2D || $0 == 0x5F }
    }
}

/// The reason to refuse a file. It never repeats free text, which could hold a card number.
public struct ClearingError: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) {
        self.description = description
    }
}

extension ClearingLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, reference, item, amount)
        writer.fields(currency, detail, due)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.field()
        reference = try reader.field()
        item = try reader.field()
        amount = try reader.field()
        currency = try reader.field()
        detail = try reader.field()
        due = try reader.field()
    }
}
