public import Primitives

// Switches of the whole cluster, for operators: each is kept by the meta group, and every node goes
// by its copy. The list is closed, and each has a default that is right for a cluster that is well.

/// A switch of the cluster.
public enum ClusterFlag: UInt8, Hashable, Sendable, CaseIterable {
    /// Whether shards move only so that they are spread better.
    case rebalancing = 1
    /// Whether leaders go to their shard's home region.
    case leaderPreference = 2
    /// Whether replicas compare checksums of their states.
    case stateChecksums = 3
    /// Whether the chaos harness may break this cluster.
    case chaos = 4
    /// Whether the replicas of dead nodes are rebuilt.
    case healing = 5
    /// Whether shards split by size and load.
    case splitting = 6
    /// Whether a node that starts waits for rule packs and sanctions lists. The first one sets it.
    case requirePacks = 7
    /// Whether merchants' cards may leave in files.
    case cardExport = 8
    /// Whether an upgrade waits for its confirmation.
    case upgradeHold = 12

    /// As operators write it.
    public var name: String {
        switch self {
        case .rebalancing: "rebalancing"
        case .leaderPreference: "leader_preference"
        case .stateChecksums: "state_checksums"
        case .chaos: "chaos"
        case .healing: "healing"
        case .splitting: "splitting"
        case .requirePacks: "require_packs"
        case .cardExport: "card_export"
        case .upgradeHold: "upgrade_hold"
        }
    }

    /// One line for operators.
    public var help: String {
        switch self {
        case .rebalancing:
            "Shards move to be spread better. What has to move, moves without it too."
        case .leaderPreference:
            "Shards with a home region are led there, if a node there can."
        case .stateChecksums:
            "Replicas compare checksums of what they have applied, and halt where they differ."
        case .chaos:
            "sunny chaos run may break this cluster on purpose."
        case .healing:
            "The replicas of a node that is down for cluster.replace_after are rebuilt elsewhere."
        case .splitting:
            "Shards split by size and load. sunny cluster split works without it too."
        case .requirePacks:
            "A node that starts waits for rule packs and sanctions lists. The first one sets it."
        case .cardExport:
            "sunny cards export may write a merchant's cards to a file, once that is approved."
        case .upgradeHold:
            "sunny cluster upgrade holds the version, without rebalancing and with checksums."
        }
    }

    /// The default.
    public var defaultValue: Bool {
        ![.chaos, .requirePacks, .cardExport, .upgradeHold].contains(self)
    }

    /// The first version whose nodes can read it.
    public var firstVersion: ClusterVersion {
        switch self {
        case .rebalancing, .leaderPreference, .stateChecksums: .first
        case .chaos: ClusterFeature.chaosFlag.version
        case .healing: ClusterFeature.healing.version
        case .splitting: ClusterFeature.splits.version
        case .requirePacks: ClusterFeature.rulePacks.version
        case .cardExport: ClusterFeature.moving.version
        case .upgradeHold: ClusterFeature.upgradeMarks.version
        }
    }

    public init?(name: String) {
        guard let flag = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = flag
    }
}

/// A value that was set.
public struct FlagSetting: Hashable, Sendable {
    public let flag: ClusterFlag
    public let isOn: Bool

    /// The values during an upgrade, which suit mixed releases.
    public static let ofUpgrade = [
        FlagSetting(flag: .stateChecksums, isOn: true),
        FlagSetting(flag: .rebalancing, isOn: false),
    ]

    public init(flag: ClusterFlag, isOn: Bool) {
        self.flag = flag
        self.isOn = isOn
    }
}

extension Topology {
    /// Whether a switch is on.
    public func isOn(_ flag: ClusterFlag) -> Bool {
        if let held = FlagSetting.ofUpgrade.first(where: { $0.flag == flag }), isUpgrading {
            return held.isOn
        }
        return setting(of: flag) ?? flag.defaultValue
    }

    /// Whether an upgrade waits for its confirmation, which holds the cluster's version. Before
    /// version 26 the mark is a pair of settings that every release can store.
    public var isUpgrading: Bool {
        version.supports(.upgradeMarks)
            ? setting(of: .upgradeHold) == true : FlagSetting.ofUpgrade.allSatisfy(flags.contains)
    }

    /// The value that was set; nil for the default.
    public func setting(of flag: ClusterFlag) -> Bool? {
        flags.first { $0.flag == flag }?.isOn
    }

    mutating func set(_ flag: ClusterFlag, _ value: Bool?) {
        flags.removeAll { $0.flag == flag }
        if let value { flags.append(FlagSetting(flag: flag, isOn: value)) }
        flags.sort { $0.flag.rawValue < $1.flag.rawValue }
    }
}

// MARK: - As bytes

extension ClusterFlag: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(rawValue) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let flag = ClusterFlag(rawValue: try reader.readByte()) else {
            throw .invalid(what: "flag", offset: start)
        }
        self = flag
    }
}

extension FlagSetting: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(flag, isOn)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        flag = try reader.field()
        isOn = try reader.field()
    }
}
