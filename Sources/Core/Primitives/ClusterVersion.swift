// The version of a cluster limits what its nodes may write: a node would stop at an entry, row or
// message that it cannot read. Each node reports the versions that it supports, and the cluster's
// version rises once all nodes support the next one. It never falls.
// Code asks for a `ClusterFeature`, never for a number.

/// The version that a cluster works in.
public struct ClusterVersion: RawRepresentable, Hashable, Comparable, Sendable {
    public let rawValue: UInt16

    public init(rawValue: UInt16) {
        self.rawValue = rawValue
    }

    /// The version of release 65bbff1, which does not report one.
    public static let first = ClusterVersion(rawValue: 1)
    public static let second = ClusterVersion(rawValue: 2)
    public static let third = ClusterVersion(rawValue: 3)
    public static let fourth = ClusterVersion(rawValue: 4)
    public static let fifth = ClusterVersion(rawValue: 5)
    public static let sixth = ClusterVersion(rawValue: 6)
    public static let seventh = ClusterVersion(rawValue: 7)
    public static let eighth = ClusterVersion(rawValue: 8)
    public static let ninth = ClusterVersion(rawValue: 9)
    public static let tenth = ClusterVersion(rawValue: 10)
    public static let eleventh = ClusterVersion(rawValue: 11)
    public static let twelfth = ClusterVersion(rawValue: 12)
    public static let thirteenth = ClusterVersion(rawValue: 13)
    public static let fourteenth = ClusterVersion(rawValue: 14)
    public static let fifteenth = ClusterVersion(rawValue: 15)
    public static let sixteenth = ClusterVersion(rawValue: 16)
    public static let seventeenth = ClusterVersion(rawValue: 17)
    public static let eighteenth = ClusterVersion(rawValue: 18)
    public static let nineteenth = ClusterVersion(rawValue: 19)
    public static let twentieth = ClusterVersion(rawValue: 20)
    public static let twentyFirst = ClusterVersion(rawValue: 21)
    public static let twentySecond = ClusterVersion(rawValue: 22)
    public static let twentyThird = ClusterVersion(rawValue: 23)
    public static let twentyFourth = ClusterVersion(rawValue: 24)
    public static let twentyFifth = ClusterVersion(rawValue: 25)
    public static let twentySixth = ClusterVersion(rawValue: 26)
    public static let newest = twentySixth

    /// The one after it.
    public var next: ClusterVersion { ClusterVersion(rawValue: rawValue + 1) }

    public static func < (left: ClusterVersion, right: ClusterVersion) -> Bool {
        left.rawValue < right.rawValue
    }
}

extension ClusterVersion: CustomStringConvertible {
    public var description: String { "\(rawValue)" }
}

/// The versions that a node can work in.
public struct SupportedVersions: Hashable, Sendable {
    public let oldest: ClusterVersion
    public let newest: ClusterVersion

    /// - Precondition: `oldest` is not newer than `newest`.
    public init(oldest: ClusterVersion, newest: ClusterVersion) {
        precondition(oldest <= newest, "versions \(oldest) to \(newest)")
        self.oldest = oldest
        self.newest = newest
    }

    /// Those of this program.
    public static let current = SupportedVersions(oldest: .first, newest: .newest)
    /// Those of release 65bbff1.
    public static let ofFirstRelease = SupportedVersions(oldest: .first, newest: .first)

    public func contains(_ version: ClusterVersion) -> Bool {
        oldest <= version && version <= newest
    }
}

extension SupportedVersions: CustomStringConvertible {
    public var description: String { oldest == newest ? "\(oldest)" : "\(oldest) to \(newest)" }
}

extension ClusterVersion: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(UInt64(rawValue)) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        rawValue = try reader.readInteger(UInt16.self)
        guard rawValue > 0 else { throw .invalid(what: "cluster version", offset: start) }
    }
}

extension SupportedVersions: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(oldest, newest)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let oldest: ClusterVersion = try reader.field()
        let newest: ClusterVersion = try reader.field()
        guard oldest <= newest else { throw .invalid(what: "supported versions", offset: start) }
        self.init(oldest: oldest, newest: newest)
    }
}
