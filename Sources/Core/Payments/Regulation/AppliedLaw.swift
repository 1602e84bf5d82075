public import Primitives

/// A reason for which the law lets a card be charged without authentication.
public enum Exemption: UInt8, Sendable, CaseIterable {
    case lowValue = 0
    case riskAnalysis, merchantInitiated, mailOrder
    /// The card's issuer is outside the law's area.
    case oneLegOut
    /// Within the limit of a mandate for recurring payments.
    case mandate

    public var name: String {
        switch self {
        case .lowValue: "low_value"
        case .riskAnalysis: "risk_analysis"
        case .merchantInitiated: "merchant_initiated"
        case .mailOrder: "mail_order"
        case .oneLegOut: "one_leg_out"
        case .mandate: "mandate"
        }
    }
}

/// One rule of a pack that has matched.
public struct AppliedRule: Hashable, Sendable {
    public enum Demand: Hashable, Sendable {
        case authenticate
        case exempt(Exemption)
        case refuse, refuseStoring
        /// Only the links of these names may be asked.
        case route([String])

        public var name: String {
            switch self {
            case .authenticate: "authenticate"
            case .exempt: "exempt"
            case .refuse: "refuse"
            case .refuseStoring: "refuse_storing"
            case .route: "route"
            }
        }
    }

    public let demand: Demand
    public let pack: String
    public let version: UInt64
    public let packID: PackID
    public let name: String

    public init(_ demand: Demand, pack: String, version: UInt64, packID: PackID, name: String) {
        self.demand = demand
        self.pack = pack
        self.version = version
        self.packID = packID
        self.name = name
    }

    public var exemption: Exemption? {
        if case .exempt(let exemption) = demand { exemption } else { nil }
    }

    public var links: [String]? {
        if case .route(let links) = demand { links } else { nil }
    }

    /// The decline of a confirmation that cannot meet the rule.
    public var declineReason: Decline.Reason {
        demand == .authenticate ? .authenticationRequired : .transactionNotAllowed
    }
}

/// The rules that met a confirmation at its leader: a fact that is never computed again. An object,
/// as the event and every state of the payment share it. From version 16 of the cluster on.
public final class AppliedLaw: Hashable, Sendable {
    public let rules: [AppliedRule]
    /// The one of them that the confirmation cannot meet: no acquirer sees its attempt.
    public let unmet: AppliedRule?

    public init(_ rules: [AppliedRule], unmet: AppliedRule? = nil) {
        self.rules = rules
        self.unmet = unmet
    }

    /// The same where no link can serve the rules; nil if none of them narrows the links.
    public var withoutLink: AppliedLaw? {
        let rule = rules.first { $0.links != nil } ?? rules.first { $0.demand == .authenticate }
        return rule.map { AppliedLaw(rules, unmet: unmet ?? $0) }
    }

    public var exemption: Exemption? { rules.first { $0.exemption != nil }?.exemption }

    /// Nil for any link. A blocked attempt may name any, as it is never sent.
    public var permittedLinks: [String]? {
        unmet == nil ? rules.first { $0.links != nil }?.links : nil
    }

    public static func == (left: AppliedLaw, right: AppliedLaw) -> Bool {
        left === right || (left.rules == right.rules && left.unmet == right.unmet)
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(rules) }
}

extension AppliedRule: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch demand {
        case .authenticate: writer.fields(0)
        case .exempt(let exemption): writer.fields(1, exemption.rawValue)
        case .refuse: writer.fields(2)
        case .refuseStoring: writer.fields(3)
        case .route(let links): writer.fields(4, links)
        }
        writer.fields(pack, version, packID, name)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: demand = .authenticate
        case 1: demand = .exempt(try reader.readEnum())
        case 2: demand = .refuse
        case 3: demand = .refuseStoring
        case 4: demand = .route(try reader.field())
        default: throw .invalid(what: "demand of a rule", offset: start)
        }
        pack = try reader.field()
        version = try reader.field()
        packID = try reader.field()
        name = try reader.field()
    }
}

extension AppliedLaw: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(rules, unmet) }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        let rules: [AppliedRule] = try reader.field()
        self.init(rules, unmet: try reader.field())
    }
}
