public import Primitives

/// A request that the firewall has refused, or would have.
///
/// The id has the cause and the number of the rule, so that these outlast a flood or a restart:
///
///     fw_ <first letter of the cause> <number> _ <random characters>
public struct Finding: Hashable, Sendable {
    public enum Cause: String, CaseIterable, Sendable, BinaryCodable {
        case rule, ban, attack
        case merchantRule = "merchant_rule"
    }

    public enum Action: String, CaseIterable, Sendable, BinaryCodable {
        case refused
        /// Served, as the mode is `report`.
        case reported
        /// Served, as the rule is not enforced.
        case shadow
    }

    public let id: String
    public let cause: Cause
    public let action: Action
    public let reason: String
    /// Nil, and the texts below empty, where only the id is left.
    public var at: Timestamp?
    public var node = ""
    public var address = ""
    /// Method and path, without secrets.
    public var request = ""
    /// Empty for a stranger.
    public var merchant = ""

    public static let randomCharacterCount = 12

    /// - Parameter detail: the rule's text, the kind of the attack, or the reason of the ban.
    public init(_ cause: Cause, _ action: Action, number: Int, detail: String?, random: String) {
        id = "fw_\(cause.rawValue.prefix(1))\(number)_\(random)"
        self.cause = cause
        self.action = action
        let subject =
            switch cause {
            case .rule: "the operators' rule \(FirewallRule.id(number))"
            case .merchantRule: "the merchant's rule \(FirewallRule.id(number))"
            case .ban: "reputation"
            case .attack: "rule \(number) of the Core Rule Set"
            }
        reason = subject + (detail.map { ": " + $0 } ?? "")
    }

    /// The part that an id tells by itself; nil for a text that is no id.
    public init?(id: String, _ policy: FirewallPolicy) {
        let parts = id.split(separator: "_")
        guard parts.count == 3, parts[2].utf8.count == Self.randomCharacterCount,
            parts[2].utf8.allSatisfy({ Base62.value(of: $0) != nil }),
            let cause = Cause.allCases.first(where: { $0.rawValue.first == parts[1].first }),
            let number = UInt32(parts[1].dropFirst())
        else { return nil }
        let rule = cause == .attack ? nil : policy.rules.first { $0.number == number }
        self.init(
            cause, .refused, number: Int(number),
            detail: cause == .ban ? "the address was banned" : rule?.text, random: String(parts[2]))
        guard self.id == id else { return nil }
    }
}

/// The latest findings of a node. Each cause and action has room of its own, so that neither a
/// banned flood nor a rule in the shadow evicts a payer's refusal.
public struct FindingLog: Sendable {
    private var lanes: [[Finding]] = []

    /// Of a lane, which keeps at least half as many: some megabytes in all.
    private static let countMax = 2000

    public init() {}

    public mutating func add(_ finding: Finding) {
        let lane = lanes.firstIndex {
            $0[0].cause == finding.cause && $0[0].action == finding.action
        }
        guard let lane else { return lanes.append([finding]) }
        if lanes[lane].count == Self.countMax { lanes[lane].removeFirst(Self.countMax / 2) }
        lanes[lane].append(finding)
    }

    public subscript(id: String) -> Finding? { lanes.joined().first { $0.id == id } }

    /// Up to `count` of each cause and action, the newest first.
    public func latest(_ count: Int) -> [Finding] {
        lanes.flatMap { $0.suffix(count).reversed() }
            .sorted { ($0.at?.milliseconds ?? 0) > ($1.at?.milliseconds ?? 0) }
    }
}

extension Finding: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, cause, action, reason)
        writer.fields(at, node, address, request)
        writer.fields(merchant)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        cause = try reader.field()
        action = try reader.field()
        reason = try reader.field()
        at = try reader.field()
        node = try reader.field()
        address = try reader.field()
        request = try reader.field()
        merchant = try reader.field()
    }
}
