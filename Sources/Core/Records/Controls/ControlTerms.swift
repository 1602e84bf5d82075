public import Payments
public import Primitives

/// A way in which an operator restricts a merchant. A merchant has at most one of each.
public enum ControlKind: String, Hashable, Sendable, CaseIterable, BinaryCodable {
    case hold, pause, delay
    case rollingReserve = "rolling-reserve"
    case fixedReserve = "fixed-reserve"
    case dailyVolume = "daily-volume"
}

/// A control with its figures.
public enum ControlTerms: Hashable, Sendable {
    /// Of payouts.
    case hold(limitsRefunds: Bool)
    /// Of new payments.
    case pause
    /// From a charge to its first possible payout.
    case delay(dayCount: Int64)
    case rollingReserve(ReserveTerms.Rolling)
    /// One amount for each currency.
    case fixedReserve([Money])
    /// Other currencies count at the day's rate.
    case dailyVolume(Money)

    /// Sums of such amounts stay far from the end of Int64.
    public static let amountMax = Money.chargeMaximum

    public var kind: ControlKind {
        switch self {
        case .hold: .hold
        case .pause: .pause
        case .delay: .delay
        case .rollingReserve: .rollingReserve
        case .fixedReserve: .fixedReserve
        case .dailyVolume: .dailyVolume
        }
    }

    public var isWithinBounds: Bool {
        func fits(_ amount: Money) -> Bool { (1...Self.amountMax).contains(amount.minorUnits) }
        return switch self {
        case .hold, .pause, .rollingReserve: true
        case .delay(let dayCount): (1...ReserveTerms.dayCountMax).contains(dayCount)
        case .fixedReserve(let amounts):
            !amounts.isEmpty && amounts.allSatisfy(fits)
                && Set(amounts.map { $0.currency }).count == amounts.count
        case .dailyVolume(let amount): fits(amount)
        }
    }
}

/// An operator's change of one control.
public enum ControlChange: Hashable, Sendable {
    /// Replaces the control of the same kind.
    case set(ControlTerms, reason: String)
    case lift(ControlKind)
}

extension ControlTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind)
        switch self {
        case .hold(let limitsRefunds): writer.fields(limitsRefunds)
        case .pause: break
        case .delay(let dayCount): writer.fields(dayCount)
        case .rollingReserve(let rolling): writer.fields(rolling)
        case .fixedReserve(let amounts): writer.fields(amounts)
        case .dailyVolume(let amount): writer.fields(amount)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.field(ControlKind.self) {
        case .hold: self = .hold(limitsRefunds: try reader.field())
        case .pause: self = .pause
        case .delay: self = .delay(dayCount: try reader.field())
        case .rollingReserve: self = .rollingReserve(try reader.field())
        case .fixedReserve: self = .fixedReserve(try reader.field())
        case .dailyVolume: self = .dailyVolume(try reader.field())
        }
        guard isWithinBounds else { throw .invalid(what: "control", offset: start) }
    }
}

extension ControlChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .set(let terms, let reason): writer.fields(0, terms, reason)
        case .lift(let kind): writer.fields(1, kind)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .set(try reader.field(), reason: try reader.field())
        case 1: self = .lift(try reader.field())
        default: throw .invalid(what: "change of a control", offset: start)
        }
    }
}
