public import Primitives

/// A merchant in one mode: the owner of a balance, of payouts, and of a feed of events.
public struct MerchantMode: Hashable, Sendable {
    public let merchant: MerchantID
    public let isLive: Bool

    public init(merchant: MerchantID, isLive: Bool) {
        self.merchant = merchant
        self.isLive = isLive
    }
}

/// A merchant's object of the time after a sale.
public enum MoneyRecord: Hashable, Sendable {
    case payout(Payout)
    case plan(PayoutPlan)
    case file(EvidenceFile)
    case branding(Branding)
    case report(ReportRun)
    case sanctions(SanctionsCase)
    case adjustment(Adjustment)
    /// Stored only as the object of an event.
    case balance(Balance)

    public var owner: MerchantMode {
        switch self {
        case .payout(let payout): payout.terms.owner
        case .plan(let plan): plan.owner
        case .file(let file): file.owner
        case .branding(let branding): branding.owner
        case .report(let run): run.owner
        case .sanctions(let found): found.header.owner
        case .adjustment(let adjustment): adjustment.owner
        case .balance(let balance): balance.owner
        }
    }
}

/// Reasons to reject a command about a payout, a file, evidence or a report.
public enum MoneyRefusal: String, Hashable, Sendable, CaseIterable, BinaryCodable {
    case noSuchPayout
    /// The nodes' files name no bank for the mode.
    case noBank
    case noBankAccount
    case noSuchFile
    /// The file is evidence of too many open disputes.
    case fileIsBusy
    case filesExhausted
    case evidenceOverdue
    /// From version 10 on.
    case noSuchLogo
    /// From version 15 on.
    case reportEndsLater, unknownZone, noAutomaticPayout, reportsExhausted
    /// From version 16 on.
    case reportStartsEarlier
    /// From version 16 on.
    case payoutsHeld
    /// A restore's window of doubt is open. From version 21 on.
    case inDoubt
}

extension MerchantMode: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, isLive)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        isLive = try reader.field()
    }
}

extension MoneyRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payout(let payout): writer.fields(0, payout)
        case .plan(let plan): writer.fields(1, plan)
        case .file(let file): writer.fields(file.purpose == .logo ? 92 : 2, file)
        case .branding(let branding): writer.fields(93, branding)
        case .report(let run): writer.fields(221 as UInt8, run)
        case .sanctions(let found): writer.fields(223 as UInt8, found)
        case .adjustment(let adjustment): writer.fields(60, adjustment)
        case .balance(let balance): writer.fields(3, balance)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payout(try reader.field())
        case 1: self = .plan(try reader.field())
        case 2: self = .file(try reader.field())
        case 3: self = .balance(try reader.field())
        case 92:
            var file: EvidenceFile = try reader.field()
            file.purpose = .logo
            self = .file(file)
        case 60: self = .adjustment(try reader.field())
        case 93: self = .branding(try reader.field())
        case 223: self = .sanctions(try reader.field())
        case 221: self = .report(try reader.field())
        default: throw .invalid(what: "record about money", offset: start)
        }
    }
}
