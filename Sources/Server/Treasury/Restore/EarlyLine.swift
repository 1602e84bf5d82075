import Clearing
import Payments
import Primitives

/// A host's dispute, fraud warning or returned refund, kept until its lost payment is adopted.
enum EarlyLine: Hashable, Sendable {
    case own(ClearingLine)
    case mapped(AcquirerLine)

    /// Nil for any other kind of line, and where a name may be a card number.
    init?(_ given: ClearingLine) {
        let kinds: [ClearingLine.Kind] = [
            .inquiry, .dispute, .disputeClosed, .chargeback, .fraudWarning, .refundReturned,
        ]
        guard kinds.contains(given.kind), !CardNumber.appears(in: given.reference),
            !CardNumber.appears(in: given.item)
        else { return nil }
        var line = given
        if !line.detail.isToken || CardNumber.appears(in: line.detail) { line.detail = "" }
        self = .own(line)
    }

    init?(_ content: ForeignLine.Content) {
        guard case .acquirer(var row) = content, row.lookup != nil, row.kind != .sale,
            row.kind != .refund, !CardNumber.appears(in: row.reference),
            !CardNumber.appears(in: row.caseNumber)
        else { return nil }
        if !row.detail.isToken || CardNumber.appears(in: row.detail) { row.detail = "" }
        self = .mapped(row)
    }

    /// Finds its payment also in a shard that has disowned the line, as no file has such a line.
    var lookup: ClearingLine {
        let reference =
            switch self {
            case .own(let line): line.reference
            case .mapped(let row): row.lookup?.reference ?? ""
            }
        return ClearingLine(.fraudWarning, reference: reference, item: "", amount: 0, currency: "")
    }

    /// A mapped file may number each stage of a case anew.
    func mayShareCase(with other: EarlyLine) -> Bool {
        guard lookup == other.lookup else { return false }
        return switch (self, other) {
        case (.own(let one), .own(let two)): one.item == two.item
        case (.mapped(let one), .mapped(let two)):
            one.kind != .refundReturned && two.kind != .refundReturned
        default: true
        }
    }

    /// Returns the account that its money is booked against.
    func apply(to clearing: inout PaymentClearing, attempt: Int) throws(LineFault) -> LedgerAccount
    {
        switch self {
        case .mapped(let row): return try clearing.take(row, attempt: attempt)
        case .own(let line):
            try clearing.take(line, attempt: attempt)
            return .bank
        }
    }
}

/// A request about lines that precede their payments' adoption. From version 26 of the cluster on.
enum EarlyAsk: Hashable, Sendable {
    /// No shard has the payments of these lines, and another one gets their breaks.
    case disown([ClearingLine])
    /// Answered with the id of the payment that takes it. A line with money comes only as a trial.
    case offer(EarlyLine, isTrial: Bool)
    /// Like `BreakAsk.enter`, with the line that is booked.
    case enter(BreakBooking, EarlyLine, isTrial: Bool)
    /// Answered with the merchant of a payment that may take a lost refund now. `hadNoRoom` is
    /// for a line that this payment has refused before.
    case merchant(ofRefund: ClearingLine, hadNoRoom: Bool)
}

extension EarlyLine: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .own(let line): writer.fields(0, line)
        case .mapped(let row): writer.fields(1, row)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .own(try reader.field())
        case 1: self = .mapped(try reader.field())
        default: throw .invalid(what: "early line", offset: start)
        }
    }
}

extension EarlyAsk: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        switch self {
        case .disown(let lines): writer.fields(0, lines)
        case .offer(let line, let isTrial): writer.fields(1, line, isTrial)
        case .enter(let booking, let line, let isTrial): writer.fields(2, booking, line, isTrial)
        case .merchant(let line, let hadNoRoom): writer.fields(3, line, hadNoRoom)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .disown(try reader.field())
        case 1: self = .offer(try reader.field(), isTrial: try reader.field())
        case 2: self = .enter(try reader.field(), try reader.field(), isTrial: try reader.field())
        case 3: self = .merchant(ofRefund: try reader.field(), hadNoRoom: try reader.field())
        default: throw .invalid(what: "ask about early lines", offset: start)
        }
    }
}
