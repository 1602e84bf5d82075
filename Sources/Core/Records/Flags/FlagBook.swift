public import Payments
public import Primitives

/// The merchants that a rule of a feature flag is about.
public enum FlagScope: Hashable, Sendable {
    case all
    case region(String)
    case merchant(MerchantID)
}

/// Switches a flag on for a share of a scope's merchants, and off for its others.
public struct FlagRule: Hashable, Sendable {
    /// By name, so that a node keeps the rules of a newer release's flags.
    public let flag: String
    public let scope: FlagScope
    /// 0 to 100.
    public let percent: Int

    public init(flag: String, scope: FlagScope, percent: Int) {
        self.flag = flag
        self.scope = scope
        self.percent = percent
    }
}

/// An operator's change of one flag.
public enum FlagChange: Hashable, Sendable {
    case set(FlagRule)
    case unset(flag: String, FlagScope)
    /// Removes all rules of the flag.
    case reset(flag: String)
}

/// The rules of all feature flags, as one record of `MerchantID.operators`. Needs version 17.
public struct FlagBook: Hashable, Sendable {
    /// 0 before the first change.
    public private(set) var version: UInt64 = 0
    public private(set) var rules: [FlagRule] = []

    public static let id = RecordID(.flagBook, MerchantID.operators.stem)
    /// The book is one row, and is searched for each decision: 32 KB and some microseconds.
    public static let ruleCountMax = 1000

    public init() {}

    /// The narrowest rule about a merchant: its own, its region's, or that for all.
    public func rule(of flag: FeatureFlag, for merchant: MerchantID, in region: String) -> FlagRule?
    {
        let name = flag.rawValue
        var found: FlagRule?
        for rule in rules {
            switch rule.scope {
            case .merchant(let id): if id == merchant, rule.flag == name { return rule }
            case .region(let other): if other == region, rule.flag == name { found = rule }
            case .all: if found == nil, rule.flag == name { found = rule }
            }
        }
        return found
    }

    public func isOn(_ flag: FeatureFlag, for merchant: MerchantID, in region: String) -> Bool {
        guard let rule = rule(of: flag, for: merchant, in: region) else { return true }
        return flag.bucket(of: merchant) < rule.percent
    }

    /// The same version where nothing changes. A full book takes no further merchant, but still
    /// the few wider rules, by which a feature is switched off in an incident.
    public func applying(_ change: FlagChange) -> FlagBook {
        var next = self
        switch change {
        case .set(let rule):
            if let old = rules.firstIndex(where: { $0.flag == rule.flag && $0.scope == rule.scope })
            {
                next.rules[old] = rule
            } else {
                if case .merchant = rule.scope, rules.count >= Self.ruleCountMax { return self }
                next.rules.append(rule)
            }
        case .unset(let flag, let scope):
            next.rules.removeAll { $0.flag == flag && $0.scope == scope }
        case .reset(let flag): next.rules.removeAll { $0.flag == flag }
        }
        // A stored record counts from 1.
        if next.rules != rules || version == 0 { next.version += 1 }
        return next
    }
}

extension FlagBook: StoredRecord {
    public static var kind: RecordKind { .flagBook }

    public init?(record: MerchantRecord) {
        guard case .flags(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: Self.id.stem, owner: MerchantMode(merchant: .operators, isLive: false),
            created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "feature flags" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(version, rules) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        rules = try reader.field()
    }
}

extension FlagScope: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .all: writer.fields(0)
        case .region(let name): writer.fields(1, name)
        case .merchant(let id): writer.fields(2, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .all
        case 1: self = .region(try reader.field())
        case 2: self = .merchant(try reader.field())
        default: throw .invalid(what: "scope of a flag", offset: start)
        }
    }
}

extension FlagRule: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(flag, scope, percent) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        flag = try reader.field()
        scope = try reader.field()
        let start = reader.offset
        percent = try reader.field()
        guard percent <= 100 else { throw .invalid(what: "percentage", offset: start) }
    }
}

extension FlagChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .set(let rule): writer.fields(0, rule)
        case .unset(let flag, let scope): writer.fields(1, flag, scope)
        case .reset(let flag): writer.fields(2, flag)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .set(try reader.field())
        case 1: self = .unset(flag: try reader.field(), try reader.field())
        case 2: self = .reset(flag: try reader.field())
        default: throw .invalid(what: "change of a flag", offset: start)
        }
    }
}
