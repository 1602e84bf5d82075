public import Connectors
public import Primitives

/// Reads one file in the format of a bank or an acquirer, in fixed memory. A reader is used for one
/// pass, by one thread at a time, and never after an error.
public protocol ForeignReader: Sendable {
    /// The lines that `bytes` complete. No bytes mean the end of the file, where sums are checked.
    /// An error refuses the whole file: `line N: what is wrong; the remedy`.
    mutating func feed(_ bytes: [UInt8]) throws(ClearingError) -> [ForeignLine]

    /// Valid after the end of the file.
    var facts: ForeignFacts { get }
}

/// The facts of a foreign file as a whole.
public struct ForeignFacts: Hashable, Sendable {
    /// Such as `camt.053.001.08`.
    public var format: String
    /// The source's own name for the statement, the same in each copy. A second file with this id
    /// is a repeat, or adds lines to the first, or is refused.
    public var id: String?
    public var day: CivilDay?
    /// Whether everything up to the end of `day` has been listed with it.
    public var closesDay: Bool
    /// The transfers that an acquirer announces; negative where it collects.
    public var transfers: [BookAmount] = []
    /// The numbers, as in `RowMark.transfer`, of those that are left out since they are zero.
    var emptyTransfers: [Int] = []
    public var steps: [FileStep] = []

    public init(format: String, id: String? = nil, day: CivilDay? = nil, closesDay: Bool = false) {
        self.format = format
        self.id = id
        self.day = day
        self.closesDay = closesDay
    }
}

/// The meaning of one row or entry of a foreign file.
public struct ForeignLine: Hashable, Sendable {
    public enum Content: Hashable, Sendable {
        /// About a payout, or an acquirer's transfer. Amounts are in the API's units.
        case bank(ClearingLine)
        case acquirer(AcquirerLine)
        case debit(DebitLine)
        /// Concerns the gateway, and cannot be applied: a break with this text.
        case unclear(String)
        /// Does not concern the gateway. Only `sunny settlement inspect` shows the reason.
        case ignored(String)
    }

    /// As an editor counts.
    public let row: Int
    public let content: Content
    /// Nil unless it is an acquirer's row with a date or a batch.
    public var mark: RowMark?
    /// For a fee that is exact only by its reference, which may be a payment's: a sale with that
    /// reference and day, to look the payment up. Known only to the node that has read the file.
    public var namedSale: AcquirerLine?

    public init(row: Int, _ content: Content, mark: RowMark? = nil) {
        self.mark = mark
        self.row = min(row, Int(Int32.max))
        self.content = content
    }
}

/// One row of an acquirer's own settlement file. Amounts are in the API's units, and positive where
/// the gateway gains.
public struct AcquirerLine: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        // Money of a payment.
        case sale, refund
        case refundReturned = "refund_returned"
        /// A dispute is lost, and its money is taken now.
        case chargeback
        /// A dispute opens, and its money is taken at once.
        case fundsWithdrawn = "funds_withdrawn"
        /// Such a dispute is won.
        case fundsReinstated = "funds_reinstated"
        // Notices about a payment, which move no money but a fee.
        case inquiry, dispute
        case disputeClosed = "dispute_closed"
        case disputeLost = "dispute_lost"
        case fraudWarning = "fraud_warning"
        // Money of the account.
        case fee, reserve, carried, payout
        /// Becomes a break.
        case other

        public var isNotice: Bool {
            [.inquiry, .dispute, .disputeClosed, .disputeLost, .fraudWarning].contains(self)
        }

        public var isOfPayment: Bool {
            ![.fee, .reserve, .carried, .payout, .other].contains(self)
        }

        /// The sign of its usual amount.
        var direction: Int64 {
            [.sale, .refundReturned, .fundsReinstated, .carried, .other].contains(self) ? 1 : -1
        }
    }

    public let kind: Kind
    /// Ours or the host's; empty in a line of the account.
    public var reference = ""
    /// May be empty.
    public var caseNumber = ""
    /// In the currency of the payment, before fees. Of a notice, the amount that it is about.
    public var gross: BookAmount
    /// The change of the sum that the acquirer owes.
    public var net: BookAmount
    /// In the currency of `net`; positive where the acquirer takes.
    public var fee: Int64
    public var day: CivilDay?
    /// A dispute's reason as the API names it; of a sale, `ClearingLine.particulars`.
    public var detail = ""
    /// The last day for evidence.
    public var due: CivilDay?

    public init(_ kind: Kind, gross: BookAmount, net: BookAmount, fee: Int64) {
        self.kind = kind
        self.gross = gross
        self.net = net
        self.fee = fee
    }
}

extension ForeignLine.Content: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .bank(let line): writer.fields(0, line)
        case .acquirer(let line): writer.fields(1, line)
        case .unclear(let text): writer.fields(2, text)
        case .ignored(let text): writer.fields(3, text)
        case .debit(let line): writer.fields(4, line)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .bank(try reader.field())
        case 1: self = .acquirer(try reader.field())
        case 2: self = .unclear(try reader.field())
        case 3: self = .ignored(try reader.field())
        case 4: self = .debit(try reader.field())
        default: throw .invalid(what: "line of a foreign file", offset: start)
        }
    }
}

extension AcquirerLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, gross, net, fee)
        writer.fields(reference, caseNumber, day, detail)
        writer.fields(due)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        self.init(
            try reader.field(), gross: try reader.field(), net: try reader.field(),
            fee: try reader.field())
        guard BookLine(.other, gross: gross, net: net, fee: fee).isWithinBounds else {
            throw .invalid(what: "line of an acquirer", offset: start)
        }
        reference = try reader.field()
        caseNumber = try reader.field()
        day = try reader.field()
        detail = try reader.field()
        due = try reader.field()
    }
}
