public import Primitives

//   form 1   stamp, events
//   form 2   stamp, `keysAbsentAt`, events; from version 25 of the cluster on

/// One entry of a merchant shard's log: all facts of one decision, applied together or not at all.
public struct ShardEntry: Hashable, Sendable {
    /// The leader's stamp; within a shard it only decreases where it is corrected.
    public let stamp: Timestamp
    public let events: [ShardEvent]
    /// An index of this log at which none of the entry's idempotency keys had a row, or else 0; nil
    /// in the first form. It only spares replicas a read (`EntryKeys.absent`).
    public let keysAbsentAt: LogIndex?
    /// The events of the only payment, as a decoded entry of the second form had them. They go into
    /// its history as they are. Older releases encode them again, which may give other bytes.
    private(set) var paymentBytes: ArraySlice<UInt8>?

    public static let formatVersion: UInt8 = 1
    private static let secondForm: UInt8 = 2

    public init(stamp: Timestamp, events: [ShardEvent], keysAbsentAt: LogIndex? = nil) {
        (self.stamp, self.events, self.keysAbsentAt) = (stamp, events, keysAbsentAt)
    }

    /// The stamp of an encoded entry, without reading its events.
    package static func stamp(of payload: [UInt8]) throws(DecodingError) -> Timestamp {
        var reader = ByteReader(payload)
        try reader.readVersion(payload.first == secondForm ? secondForm : formatVersion)
        return try reader.field()
    }

    public static func == (left: Self, right: Self) -> Bool {
        (left.stamp, left.events, left.keysAbsentAt) == (
            right.stamp, right.events, right.keysAbsentAt
        )
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(events) }
}

extension ShardEntry: BinaryCodable {
    public var encoded: [UInt8] {
        // The first entry of a payment has some 700 bytes.
        var writer = ByteWriter(capacity: 960)
        encode(to: &writer)
        return writer.takeBytes()
    }

    public func encode(to writer: inout ByteWriter) {
        guard let keysAbsentAt else { return writer.fields(Self.formatVersion, stamp, events) }
        writer.fields(Self.secondForm, stamp, keysAbsentAt, events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let form = try reader.readByte()
        guard form == Self.formatVersion || form == Self.secondForm else {
            throw .unsupportedVersion(found: UInt64(form), offset: 0)
        }
        stamp = try reader.field()
        keysAbsentAt = form == Self.secondForm ? try reader.field(LogIndex.self) : nil
        var (bytes, paymentCount) = (ArraySlice<UInt8>?.none, 0)
        events = try reader.readArray { (reader) throws(DecodingError) in
            try ShardEvent(from: &reader) { (bytes, paymentCount) = ($0, paymentCount + 1) }
        }
        if form == Self.secondForm, paymentCount == 1 { paymentBytes = bytes }
    }
}
