public import Payments
public import Primitives

/// A change of a merchant's rules.
public enum RuleChange: Hashable, Sendable {
    case add(StoredRule)
    case remove(RuleID)
    case replace([StoredRule])
    /// From version 26 of the cluster on.
    case thresholds(RiskThresholds)
}

/// The rules of a merchant in one mode. From version 7 of the cluster on.
public struct RuleBook: Hashable, Sendable {
    public let owner: MerchantMode
    public let created: Timestamp
    /// 0 before the first change.
    public private(set) var version: UInt64 = 0
    public private(set) var rules: [StoredRule] = []
    public private(set) var thresholds = RiskThresholds.standard

    /// The public API's limit. Every payment may be held against all of them.
    public static let countMax = 200
    /// Of all predicates: each change commits the whole book.
    public static let byteCountMax = 65_536

    public init(owner: MerchantMode, created: Timestamp) {
        self.owner = owner
        self.created = created
    }

    /// The next version. A rule that is there already keeps its id, and is not added again.
    public func applying(_ change: RuleChange) -> Result<RuleBook, RuleRefusal> {
        var next = self
        next.version += 1
        switch change {
        case .add(let rule):
            if twin(of: rule) == nil { next.rules.append(rule) }
        case .remove(let id):
            guard rules.contains(where: { $0.id == id }) else { return .failure(.noSuchRule) }
            next.rules.removeAll { $0.id == id }
        case .replace(let given):
            guard given.count <= Self.countMax else { return .failure(.rulesExhausted) }
            next.rules = []
            for rule in given where next.twin(of: rule) == nil {
                next.rules.append(twin(of: rule) ?? rule)
            }
        case .thresholds(let given): next.thresholds = given
        }
        let byteCount = next.rules.reduce(0) { $0 + $1.predicate.utf8.count }
        guard next.rules.count <= Self.countMax, byteCount <= Self.byteCountMax else {
            return .failure(.rulesExhausted)
        }
        return .success(next)
    }

    /// The rule that says the same.
    public func twin(of rule: StoredRule) -> StoredRule? {
        rules.first { $0.action == rule.action && $0.predicate == rule.predicate }
    }
}

extension RuleChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .add(let rule): writer.fields(0, rule)
        case .remove(let id): writer.fields(1, id)
        case .replace(let rules): writer.fields(2, rules)
        case .thresholds(let thresholds): writer.fields(3, thresholds)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .add(try reader.field())
        case 1: self = .remove(try reader.field())
        case 2: self = .replace(try reader.field())
        case 3: self = .thresholds(try reader.field())
        default: throw .invalid(what: "change of rules", offset: start)
        }
    }
}

extension RuleBook: BinaryCodable {
    /// Flag in the version: `thresholds` follows at the end.
    private static let thresholdsFlag: UInt64 = 1 << 48

    public func encode(to writer: inout ByteWriter) {
        let flag = thresholds == .standard ? 0 : Self.thresholdsFlag
        writer.fields(owner, created, version | flag, rules)
        if flag != 0 { writer.fields(thresholds) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        created = try reader.field()
        let flagged: UInt64 = try reader.field()
        version = flagged & ~Self.thresholdsFlag
        rules = try reader.field()
        if flagged != version { thresholds = try reader.field() }
    }
}

extension RuleBook: StoredRecord {
    public static var kind: RecordKind { .ruleBook }

    public init?(record: MerchantRecord) {
        guard case .rules(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: nil, owner: owner, created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "fraud rules" }
    public var texts: FreeTexts { FreeTexts().with("predicate", rules.map { $0.predicate }) }
}
