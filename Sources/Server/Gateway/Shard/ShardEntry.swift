public import Primitives

/// One entry of a merchant shard's log: all facts of one decision, applied together or not at all.
public struct ShardEntry: Hashable, Sendable {
    /// The leader's stamp; within a shard it only decreases where it is corrected.
    public let stamp: Timestamp
    public let events: [ShardEvent]
    /// Whether a payment's history takes its events' bytes from the entry, from version 25 of the
    /// cluster on. Older releases encode them again. Only the first byte of the form differs.
    public let keepsBytes: Bool
    /// Those bytes, in a decoded entry with one payment.
    private(set) var paymentBytes: ArraySlice<UInt8>?

    public static let formatVersion: UInt8 = 1
    private static let secondForm: UInt8 = 2

    public init(stamp: Timestamp, events: [ShardEvent], keepsBytes: Bool = false) {
        (self.stamp, self.events, self.keepsBytes) = (stamp, events, keepsBytes)
    }

    /// The stamp of an encoded entry, without reading its events.
    package static func stamp(of payload: [UInt8]) throws(DecodingError) -> Timestamp {
        var reader = ByteReader(payload)
        try reader.readVersion(payload.first == secondForm ? secondForm : formatVersion)
        return try reader.field()
    }

    public static func == (left: Self, right: Self) -> Bool {
        (left.stamp, left.events, left.keepsBytes) == (right.stamp, right.events, right.keepsBytes)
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
        writer.fields(keepsBytes ? Self.secondForm : Self.formatVersion, stamp, events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let form = try reader.readByte()
        guard form == Self.formatVersion || form == Self.secondForm else {
            throw .unsupportedVersion(found: UInt64(form), offset: 0)
        }
        stamp = try reader.field()
        keepsBytes = form == Self.secondForm
        var (bytes, paymentCount) = (ArraySlice<UInt8>?.none, 0)
        events = try reader.readArray { (reader) throws(DecodingError) in
            try ShardEvent(from: &reader) { (bytes, paymentCount) = ($0, paymentCount + 1) }
        }
        if keepsBytes, paymentCount == 1 { paymentBytes = bytes }
    }
}
