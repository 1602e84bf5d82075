public import Payments
public import Primitives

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
