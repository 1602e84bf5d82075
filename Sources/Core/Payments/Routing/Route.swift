public import Primitives

/// The kinds of attempt that an acquirer may treat differently.
public enum PaymentKind: UInt8, Sendable, CaseIterable {
    /// Charged at once.
    case sale = 0
    /// Captured later.
    case hold
    /// Either, with a proof of 3-D Secure.
    case authenticated
    /// Either, begun by the merchant with a stored card.
    case recurring

    public init(_ capture: CaptureMethod, _ presence: ConfirmationContext) {
        if presence.authentication != nil {
            self = .authenticated
        } else if presence.credential?.initiator == .merchant {
            self = .recurring
        } else {
            self = capture == .manual || presence.delaysCapture ? .hold : .sale
        }
    }

    public var name: String {
        switch self {
        case .sale: "sale"
        case .hold: "hold"
        case .authenticated: "authenticated"
        case .recurring: "recurring"
        }
    }
}

/// The place of a card's issuer, seen from the merchant's country. Acquirers price by it.
public enum CardOrigin: UInt8, Sendable, CaseIterable {
    case domestic = 0
    /// Another country of the same area, such as the EEA.
    case regional
    case international

    public var name: String {
        switch self {
        case .domestic: "domestic"
        case .regional: "regional"
        case .international: "international"
        }
    }
}

/// Why an attempt went to its link: the leader's decision, committed as a fact. From version 7 of
/// the cluster on.
public struct Route: Hashable, Sendable {
    /// Why the chosen link was chosen.
    public enum Reason: UInt8, Sendable, CaseIterable {
        /// No other link could take it.
        case only = 0
        case order, weight, best, cheapest, fastest
        /// To keep the figures of a link current.
        case exploration
        /// To find out whether a degraded link has recovered.
        case probe
    }

    /// Whether a link could take the attempt.
    public enum Standing: UInt8, Sendable, CaseIterable {
        case usable = 0
        /// Usable, but it declines more than usual.
        case degraded
        case down, breakerOpen, drained
        /// The rule does not name it.
        case excluded
        /// An earlier attempt of the same request went there.
        case tried
        /// Its acquirer cannot express the amount.
        case unfit
        /// It lacks what the attempt needs. These need version 9 of the cluster; before, and for a
        /// link that needs that version itself, the standing is `unfit`.
        case noCredential, noCardNumbers, noPage, noChallenge
        /// The merchant has no identity there, or its terminals have no STAN for a new payment.
        /// These need version 11.
        case noIdentity, terminalsExhausted
        /// A rule pack permits only other links. From version 16 on.
        case forbidden
        /// Only another link or account has the card. From version 22 on.
        case cardElsewhere

        public var isUsable: Bool { self == .usable || self == .degraded }
    }

    /// The end of the attempt that a fallback follows.
    public enum FallbackCause: UInt8, Sendable, CaseIterable {
        case declined = 0
        case notSent, reversed
    }

    /// A link of the payment's mode, as the leader saw it.
    public struct Candidate: Hashable, Sendable {
        public let link: String
        public var standing: Standing
        /// The estimated chance of an approval, of `Route.whole`.
        public var approval: UInt16 = 0
        /// The acquirer's price, in minor units.
        public var cost: Int64 = 0
        /// Parts of that price. From version 12 of the cluster on.
        public var surcharges = Surcharges()
        /// The usual time of an answer; 0 before the first.
        public var milliseconds: UInt16 = 0
        /// Its chance to be chosen, of `Route.whole`: replays weigh outcomes by it.
        public var share: UInt16 = 0
        /// The same under the shadow policy.
        public var shadowShare: UInt16 = 0

        public init(link: String, standing: Standing) {
            self.link = link
            self.standing = standing
        }
    }

    /// The prices of a foreign card and of a foreign currency at one link, in minor units.
    public struct Surcharges: Hashable, Sendable {
        public var crossBorder: Int64 = 0
        public var conversion: Int64 = 0

        public init() {}

        public var sum: Int64 { crossBorder + conversion }
    }

    /// The countries by which the candidates were priced; the card has its own.
    public struct Border: Hashable, Sendable {
        public let merchant: Country
        public let origin: CardOrigin

        public init(merchant: Country, origin: CardOrigin) {
            self.merchant = merchant
            self.origin = origin
        }
    }

    /// Certainty, in hundredths of a per cent.
    public static let whole: UInt16 = 10_000
    /// More acquirers than a gateway has contracts with; each costs about 20 bytes an attempt.
    public static let candidateCountMax = 16

    public let policy: String
    public let rule: String?
    public let reason: Reason
    public private(set) var candidates: [Candidate]
    /// The name of the policy that ran in the shadow.
    public let shadow: String?
    /// Nil for an attempt that the caller asked for.
    public var fallback: FallbackCause?
    /// Nil unless both countries are known. From version 11 of the cluster on.
    public var border: Border?

    public init(
        policy: String, rule: String?, reason: Reason, candidates: [Candidate],
        shadow: String? = nil, fallback: FallbackCause? = nil
    ) {
        self.policy = policy
        self.rule = rule
        self.reason = reason
        self.candidates = candidates
        self.shadow = shadow
        self.fallback = fallback
    }

    /// With each price as one sum, as nodes before version 12 read it.
    public var withoutSurcharges: Route {
        var route = self
        for place in candidates.indices where candidates[place].surcharges.sum > 0 {
            route.candidates[place].surcharges = Surcharges()
        }
        return route
    }
}

extension Route: BinaryCodable {
    /// In the byte of the reason: the border follows at the end.
    private static let borderFlag: UInt8 = 0x80

    public func encode(to writer: inout ByteWriter) {
        let flag = border == nil ? 0 : Self.borderFlag
        writer.fields(policy, rule, reason.rawValue | flag, candidates)
        writer.fields(shadow, fallback?.rawValue)
        if let border { writer.fields(border.merchant, border.origin.rawValue) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        policy = try reader.field()
        rule = try reader.field()
        let byte = try reader.readByte()
        guard let reason = Reason(rawValue: byte & ~Self.borderFlag) else {
            throw .invalid(what: "enumeration", offset: reader.offset - 1)
        }
        self.reason = reason
        candidates = try reader.field()
        shadow = try reader.field()
        fallback = try reader.readOptionalEnum()
        if byte & Self.borderFlag != 0 {
            border = Border(merchant: try reader.field(), origin: try reader.readEnum())
        }
        guard candidates.count <= Self.candidateCountMax else {
            throw .invalid(what: "route", offset: start)
        }
    }
}

extension Route.Candidate: BinaryCodable {
    /// In the byte of the standing: the surcharges follow at the end.
    private static let surchargesFlag: UInt8 = 0x80

    public func encode(to writer: inout ByteWriter) {
        let flag = surcharges.sum == 0 ? 0 : Self.surchargesFlag
        writer.fields(link, standing.rawValue | flag, UInt64(approval), cost)
        writer.fields(UInt64(milliseconds), UInt64(share), UInt64(shadowShare))
        if flag != 0 { writer.fields(surcharges.crossBorder, surcharges.conversion) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        let byte = try reader.readByte()
        guard let standing = Route.Standing(rawValue: byte & ~Self.surchargesFlag) else {
            throw .invalid(what: "enumeration", offset: reader.offset - 1)
        }
        self.standing = standing
        approval = try reader.readInteger(UInt16.self)
        cost = try reader.readAmount()
        milliseconds = try reader.readInteger(UInt16.self)
        share = try reader.readInteger(UInt16.self)
        shadowShare = try reader.readInteger(UInt16.self)
        guard byte & Self.surchargesFlag != 0 else { return }
        surcharges.crossBorder = try reader.readAmount()
        surcharges.conversion = try reader.readAmount()
        guard surcharges.sum > 0 else { throw .invalid(what: "surcharges", offset: reader.offset) }
    }
}
