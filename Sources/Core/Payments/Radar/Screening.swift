public import Primitives

/// The person at a payment, as far as the shop or the payment page knows them.
public struct Payer: Hashable, Sendable {
    /// The IP address of the payer, never that of the shop's server.
    public var address: String?
    /// The shop's or the page's name for the payer's browser.
    public var device: String?
    /// How much typing and pointer resemble a program's, from 0 to 100; nil without a measurement.
    public var robotScore: UInt8?

    public init(address: String? = nil, device: String? = nil, robotScore: UInt8? = nil) {
        self.address = address
        self.device = device
        self.robotScore = robotScore
    }
}

/// The leader's decision about the risk of a confirmation: a fact that is never computed again.
public struct RiskDecision: Hashable, Sendable {
    public enum Action: UInt8, Sendable {
        case allow = 0
        case review, block
    }

    public enum Level: UInt8, Sendable, CaseIterable {
        /// There is no model.
        case notAssessed = 0
        /// The features were missing.
        case unknown
        case normal, elevated, highest

        public var name: String {
            switch self {
            case .notAssessed: "not_assessed"
            case .unknown: "unknown"
            case .normal: "normal"
            case .elevated: "elevated"
            case .highest: "highest"
            }
        }
    }

    /// Observations beside the score.
    public struct Findings: OptionSet, Hashable, Sendable {
        public let rawValue: UInt16

        public init(rawValue: UInt16) { self.rawValue = rawValue }

        public static let featuresMissing = Findings(rawValue: 1)
        public static let testCard = Findings(rawValue: 2)
        /// The attempt belongs to a run of card testing or enumeration.
        public static let cardTesting = Findings(rawValue: 4)
        /// A rule asked for 3-D Secure.
        public static let challengeWanted = Findings(rawValue: 8)
        /// The cardholder was asked, and has passed if an attempt follows.
        public static let challenged = Findings(rawValue: 16)
    }

    public var action = Action.allow
    public var level = Level.notAssessed
    /// From 0 to 100; nil where nothing has scored.
    public var score: UInt8?
    public var findings: Findings = []
    /// The accounts that are linked with the payer's, itself included; 0 where it is not known.
    public var ringSize: UInt8 = 0
    /// The merchant's rule that chose the action, as it was written then.
    public var rule: StoredRule?
    /// Features, reasons and the models' hashes, in the binary forms of `Risk`.
    public var evidence: [UInt8] = []

    public init() {}
}

/// The payer of a confirmation and the decision about it. An object, as the event and every state
/// of the payment share it. From version 7 of the cluster on.
public final class Screening: Hashable, Sendable {
    public let payer: Payer
    /// Nil on the way to the leader.
    public let decision: RiskDecision?

    public init(_ payer: Payer, decision: RiskDecision? = nil) {
        self.payer = payer
        self.decision = decision
    }

    /// Without address and device, and without the text of a rule, which may name the person.
    var erased: Screening {
        var decision = decision
        decision?.rule?.predicate = ""
        return Screening(Payer(robotScore: payer.robotScore), decision: decision)
    }

    public static func == (left: Screening, right: Screening) -> Bool {
        left === right || (left.payer == right.payer && left.decision == right.decision)
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(payer) }
}

extension Attempt {
    /// True when the gateway has refused the attempt: no acquirer has seen it.
    public var isBlocked: Bool { start.isBlocked }
}

extension AttemptStarted {
    public var isBlocked: Bool { presence.screening?.decision?.action == .block }
}

extension Screening: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeOptional(payer.address)
        writer.writeOptional(payer.device)
        writer.writeScore(payer.robotScore)
        writer.writeOptional(decision)
    }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        let payer = Payer(
            address: try reader.readOptionalString(), device: try reader.readOptionalString(),
            robotScore: try reader.readScore())
        self.init(payer, decision: try reader.readOptional())
    }
}

extension RiskDecision: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(action.rawValue)
        writer.write(level.rawValue)
        writer.writeScore(score)
        writer.writeVarint(UInt64(findings.rawValue))
        writer.write(ringSize)
        writer.writeOptional(rule)
        writer.write(evidence)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        action = try reader.readEnum()
        level = try reader.readEnum()
        score = try reader.readScore()
        findings = Findings(rawValue: try reader.readInteger(UInt16.self))
        ringSize = try reader.readByte()
        rule = try reader.readOptional()
        evidence = try reader.readBytes()
    }
}

extension ByteWriter {
    /// One byte: 0 for none, or the score and one.
    fileprivate mutating func writeScore(_ score: UInt8?) {
        write(score.map { min($0, 100) + 1 } ?? 0)
    }
}

extension ByteReader {
    fileprivate mutating func readScore() throws(DecodingError) -> UInt8? {
        let start = offset
        let byte = try readByte()
        guard byte <= 101 else { throw .invalid(what: "score", offset: start) }
        return byte == 0 ? nil : byte - 1
    }
}
