package import Primitives

// The status that nodes report to each other: when a connection begins, every few seconds, and at
// once when some of it changes. It travels as an ask and comes back as the answer to one.
//
//   asked    answers          which means
//   -------  ---------------  -------------------------------------------------------------
//   a node   its own report   it supports the versions that it names
//   65bbff1  `moved(nil)`     it knows no such group: it supports the first version, and its
//                             clock is not known

/// Reasons why a node should not lead.
public enum LeaderUnfitness: UInt8, Hashable, Sendable, CaseIterable {
    /// Its clock differs from that of the majority.
    case clockIsOff = 1
    /// It is stopping.
    case stopping = 2
    case diskIsFull = 3
    /// It can open no card.
    case vaultIsUnavailable = 4
    /// It was cut off from its peers a moment ago (`Probation`).
    case wasCutOff = 5
}

/// One node's report about itself.
package struct NodeReport: Hashable, Sendable {
    package let versions: SupportedVersions
    /// The node's civil time when it sent the report.
    package let wallTime: Timestamp
    package let unfitness: LeaderUnfitness?
    /// Peers that it is connected to.
    package let connected: [MemberID]
    /// Digests by `SharedSetting`; empty for a node that has none, or runs an older release.
    package let settings: [UInt64]

    /// Sent from version 13 on, and in a large cluster.
    package var activity: Activity?

    /// The facts that change too often for gossip.
    package struct Activity: Hashable, Sendable {
        /// See `Probation.steadyTime`.
        package let steadyMilliseconds: UInt32
        /// See `NodeGossip.setLoad`.
        package let load: UInt8
        /// Sent from version 26 on.
        package var pace: Pace?
        /// Whether requests have reached it lately. Sent behind the pace.
        package var hasCallers = false
        /// Whether it has lately run a large job beside callers.
        package var hasJob = false

        package init(steadyMilliseconds: UInt32, load: UInt8) {
            self.steadyMilliseconds = steadyMilliseconds
            self.load = load
        }
    }

    private static let form: UInt8 = 1
    private static let activityTag: UInt8 = 165

    package init(
        versions: SupportedVersions, wallTime: Timestamp, unfitness: LeaderUnfitness?,
        connected: [MemberID], settings: [UInt64] = []
    ) {
        self.settings = settings
        self.versions = versions
        self.wallTime = wallTime
        self.unfitness = unfitness
        self.connected = connected
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter(capacity: 64)
        writer.fields(Self.form, versions, wallTime, unfitness?.rawValue ?? 0)
        writer.writeArray(connected) { $0.fields($1.rawValue) }
        writer.writeArray(settings) { $0.writeFixed($1) }
        if let activity {
            writer.fields(Self.activityTag, UInt64(activity.steadyMilliseconds), activity.load)
            if let pace = activity.pace { writer.fields(pace.rawValue) }
            if activity.pace != nil, activity.hasCallers || activity.hasJob {
                writer.fields(activity.hasCallers, activity.hasJob)
            }
        }
        return writer.bytes
    }

    /// Reads a report of this version or a later one, which may append fields.
    package init(_ bytes: [UInt8]) throws(DecodingError) {
        var reader = ByteReader(bytes)
        let form = try reader.readByte()
        guard form >= Self.form else {
            throw .unsupportedVersion(found: UInt64(form), offset: 0)
        }
        versions = try reader.field()
        wallTime = try reader.field()
        let reason = try reader.readByte()
        // An unknown reason of a later version prevents leadership too.
        unfitness = reason == 0 ? nil : LeaderUnfitness(rawValue: reason) ?? .stopping
        connected = try reader.readArray { (reader) throws(DecodingError) in
            MemberID(try reader.field())
        }
        settings =
            reader.remainingCount == 0
            ? []
            : try reader.readArray { (reader) throws(DecodingError) in
                try reader.readFixed(UInt64.self)
            }
        guard reader.remainingCount > 0, try reader.readByte() == Self.activityTag else { return }
        activity = Activity(
            steadyMilliseconds: try reader.readInteger(UInt32.self), load: try reader.field())
        if reader.remainingCount > 0 { activity?.pace = Pace(rawValue: try reader.readByte()) }
        if reader.remainingCount > 0 { activity?.hasCallers = try reader.readByte() == 1 }
        if reader.remainingCount > 0 { activity?.hasJob = try reader.readByte() == 1 }
    }
}
