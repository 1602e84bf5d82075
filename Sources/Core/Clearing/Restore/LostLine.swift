public import Connectors
public import Payments
public import Primitives

/// A charge or refund that a counterpart tells, and that a restore may have lost. Its break keeps
/// it, so that it can be adopted later. From version 21 of the cluster on.
public enum LostLine: Hashable, Sendable {
    /// The row of a mapped file has no item.
    case host(ClearingLine)
    case processor(BookLine)

    /// Nil for any other kind of line, and where a name may be a card number.
    public init?(_ given: ClearingLine) {
        guard [.sale, .capture, .refund].contains(given.kind), given.reference.isToken,
            !CardNumber.appears(in: given.reference), !CardNumber.appears(in: given.item)
        else { return nil }
        var line = given
        if !line.detail.isToken || CardNumber.appears(in: line.detail) { line.detail = "" }
        self = .host(line)
    }

    public init?(_ line: BookLine) {
        guard line.kind == .capture || line.kind == .refund, line.reference != nil,
            !CardNumber.appears(in: line.id), !CardNumber.appears(in: line.attemptID ?? "")
        else { return nil }
        self = .processor(line)
    }

    public init?(_ content: ForeignLine.Content, _ currencies: AcquirerCurrencies) {
        switch content {
        case .acquirer(let row):
            guard row.kind == .sale || row.kind == .refund, var line = row.lookup,
                let currency = Currency(code: line.currency),
                (1...Money.chargeMaximum).contains(abs(row.gross.units)),
                let units = try? currencies.scale(of: currency).units(of: abs(row.gross.units))
            else { return nil }
            (line.kind, line.amount) = (row.kind == .sale ? .sale : .refund, units)
            self.init(line)
        case .debit(let debit):
            guard let line = debit.bookLine else { return nil }
            self.init(line)
        case .bank, .unclear, .ignored: return nil
        }
    }

    public var isRefund: Bool {
        switch self {
        case .host(let line): line.kind == .refund
        case .processor(let line): line.kind == .refund
        }
    }
}

extension ClearingLine {
    /// The parts of a charge's detail, `CODE-MERCHANT-CARD`; empty where a host leaves one out.
    public var particulars: (code: String, merchant: String, lastFour: String) {
        let parts: [Substring] = (detail + "--").split(
            separator: "-", omittingEmptySubsequences: false)
        let digits = parts[2].utf8.count == 4 && parts[2].allSatisfy { ("0"..."9").contains($0) }
        return (String(parts[0]), String(parts[1]), digits ? String(parts[2]) : "")
    }
}

extension Doubt {
    /// Hosts present late, debits take days, and processors repeat their notices for weeks.
    private static let lateDayCount: Int64 = 14

    /// The test clock's lead at the opening.
    public var lead: Int64 { end.milliseconds - until.milliseconds }

    /// Whether a record of this day, by the clock of the mode, may be of the window.
    public func mayExplain(_ day: CivilDay) -> Bool {
        // A day for the counterpart's time zone. The test clock's lead is left out, as it may have
        // been smaller at the window's start than at the last opening.
        day >= CivilDay(from).advanced(by: -1) && day <= lastDay.advanced(by: Self.lateDayCount)
    }

    /// The time of a lost act, by the clock of the mode. It is always before the opening.
    ///
    /// - Parameter told: the real time, where a record has it.
    public func time(ofActAt told: Timestamp? = nil) -> Timestamp {
        min(max(from, told ?? from), until.advanced(byMilliseconds: -1))
            .advanced(byMilliseconds: lead)
    }
}

extension LostLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .host(let line): writer.fields(0, line)
        case .processor(let line): writer.fields(1, line)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .host(try reader.field())
        case 1: self = .processor(try reader.field())
        default: throw .invalid(what: "lost line", offset: start)
        }
    }
}
