public import Payments
public import Primitives

/// A disagreement with an acquirer or a bank, for people to look at. It moves no money until an
/// operator decides it.
public struct ClearingBreak: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        case missingWithUs = "missing_with_us"
        case missingWithThem = "missing_with_them"
        case otherAcquirer = "other_acquirer"
        case amount, currency, duplicate, late, state
        /// A processor has not confirmed the close of an attempt. From version 9 on.
        case unproven
        /// A foreign file is refused, or gone. From version 11 on.
        case file
        /// A restore has let money move twice. From version 21 on.
        case double
    }

    /// `SOURCE:FILE:LINE`, `PAYMENT:PART`, or the id of the overdue transaction or payout.
    public let id: String
    public var kind: Kind
    public let source: String
    /// The payment, the payout, or the reference that names none.
    public private(set) var subject: String
    public private(set) var detail: String
    /// By the clock of the source's mode.
    public let since: Timestamp
    /// How it ended; nil while it is open.
    public var resolution: String?
    /// Nil where it is about no sum, and for a break from before version 20 of the cluster.
    public private(set) var money: BreakMoney?
    /// Nil until an operator has decided its money.
    public var booking: BreakBooking?
    /// Set in a restored shard, for a line that can be adopted.
    public var line: LostLine?
    /// The charge that was made after a restore, and may repeat this one.
    public var twin: PaymentID?

    /// Masks card numbers: the subject and the detail repeat parts of others' files.
    public init(
        id: String, kind: Kind, source: String, subject: String, detail: String, since: Timestamp
    ) {
        self.id = id
        self.kind = kind
        self.source = source
        self.subject = CardNumber.masked(in: subject)
        self.detail = CardNumber.masked(in: detail)
        self.since = since
    }

    /// The same with its money, in a cluster that can store that.
    public func with(_ money: BreakMoney?, in version: ClusterVersion) -> ClearingBreak {
        var found = self
        if version.supports(.breakActions) { found.money = money }
        return found
    }

    /// Ends the break of a line whose money is booked by now, so that no operator books it again.
    public mutating func explain(_ text: String) {
        (resolution, money) = (text, money.map { .noted($0.amount) })
    }

    /// Says that the money of its line has probably moved twice.
    public mutating func markDouble(_ reason: String) {
        (kind, detail) = (.double, "\(detail); \(reason)")
    }

    /// This open break after one of two equal charges has lost its money. A break of the same two
    /// ends with it; one with a third charge names the kept one instead. Nil for any other.
    public func after(refunding gone: PaymentID, keeping kept: PaymentID, resolution: String)
        -> ClearingBreak?
    {
        var next = self
        let own = PaymentID(subject)
        if own == kept && twin == gone || own == gone && twin == kept {
            next.resolution = resolution
        } else if twin == gone, HeldOrder(breakID: id) == nil {
            next.twin = kept
        } else if own == gone, isOfTwoCharges {
            next.subject = "\(kept)"
        }
        if next.twin != twin || next.subject != subject {
            next.markDouble("\(gone) has no money left, and \(kept) takes its place")
        }
        return next == self ? nil : next
    }

    /// This break of a deferred payment, naming lines that were ended without a payment. Nil where
    /// there are none, or it names them already.
    public func naming(endedLines ids: [String]) -> ClearingBreak? {
        guard let first = ids.min().map({ CardNumber.masked(in: $0) }) else { return nil }
        var next = self
        let start = namesPart ? "\(detail.prefix { $0 != ";" });" : "it waits, as"
        next.detail = "\(start) its charge may be among \(ids.count) ended lines: see \(first)"
        return next == self ? nil : next
    }

    /// The detail for a deferred hold of which the original may have captured a part.
    public static func text(ofPart adopted: PaymentID) -> String { "\(partText) \(adopted)" }

    /// Whether the detail began as `text(ofPart:)`. An operator is asked about a part only once.
    public var namesPart: Bool { detail.utf8.starts(with: Self.partText.utf8) }

    private static let partText = "it waits, as its capture may be the adopted payment"

    public var isOfTwoCharges: Bool { twin != nil && id.hasSuffix(":double") }

    /// The detail for a capture, or with a negative amount a refund, that was made twice.
    public static func text(ofRepeated money: Money) -> String {
        "a \(money.minorUnits < 0 ? "refund" : "capture") of \(money.minorUnits.magnitude) "
            + "\(money.currency.code) was made before the restore, and another after it"
    }

    /// Its part of the difference between the source and the ledger; nil once it has ended.
    public var difference: Money? { resolution == nil ? money?.difference : nil }

    /// The id for a capture that the acquirer has refused is this, and the capture's number.
    public static func prefix(ofCapturesOf payment: String) -> String { "\(payment):capture-" }

    /// The id for a loss that the merchant should bear.
    public static func id(ofShareIn payment: String) -> String { "\(payment):share" }

    /// The id for a failed capture whose money no line has taken back.
    public static func id(ofKept payment: String) -> String { "\(payment):kept" }

    /// The id for a surplus whose way back is refused.
    public static func id(of surplus: Surplus, in payment: PaymentID) -> String {
        "\(payment):surplus-\(surplus.number)"
    }

    /// The id for an attempt whose close has no proof.
    public static func id(ofClose attempt: Int, in payment: PaymentID) -> String {
        "\(payment):close-\(attempt)"
    }

    /// The parts of such an id; nil for any other.
    public static func close(ofID id: String) -> (payment: PaymentID, attempt: Int)? {
        let parts = id.split(separator: ":close-")
        guard parts.count == 2, let payment = PaymentID(String(parts[0])),
            let attempt = UInt8(parts[1])
        else { return nil }
        return (payment, Int(attempt))
    }

    /// The party that has to act next.
    public var owner: String {
        switch kind {
        case .missingWithUs, .state, .unproven, .double: "operator"
        case .missingWithThem, .otherAcquirer, .amount, .currency, .duplicate, .late, .file:
            source
        }
    }
}

/// The reason why a line is not applied.
public enum LineFault: Error, Hashable, Sendable {
    case broken(ClearingBreak.Kind, String)
    /// The answer to its request is in flight, and has more facts than the line.
    case tooEarly
}

extension ClearingBreak: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // No id is empty, or a question mark.
        if line != nil || twin != nil { writer.fields("?", line, twin) }
        if money != nil || booking != nil { writer.fields("", money, booking) }
        writer.fields(id, kind, source, subject)
        writer.fields(detail, since, resolution)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var first: String = try reader.field()
        if first == "?" {
            line = try reader.field()
            twin = try reader.field()
            first = try reader.field()
        }
        if first.isEmpty {
            money = try reader.field()
            booking = try reader.field()
        }
        id = first.isEmpty ? try reader.field() : first
        kind = try reader.field()
        source = try reader.field()
        subject = try reader.field()
        detail = try reader.field()
        since = try reader.field()
        resolution = try reader.field()
    }
}
