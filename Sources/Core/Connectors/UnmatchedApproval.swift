import Payments
public import Primitives

/// An approval that its link cannot match: it came too late, or after a restart. The shard in its
/// reference may know the attempt.
public struct UnmatchedApproval: Hashable, Sendable {
    public let link: String
    public let shard: UInt32
    /// The `AcquirerTrace.reference` of the attempt.
    public let reference: String
    /// Whether it charges the amount, rather than holds it.
    public let isCharge: Bool
    /// The connector's identity of the message, which tells an attempt from its increments.
    public let series: String
    public let number: UInt32

    /// Nil for a reference that is not this gateway's.
    public init?(link: String, reference: String, isCharge: Bool, series: String, number: UInt32) {
        guard let shard = AcquirerTrace.shard(ofReference: reference) else { return nil }
        self.link = link
        self.shard = shard
        self.reference = reference
        self.isCharge = isCharge
        self.series = series
        self.number = number
    }

    /// One of a host that has answered with its own reference, or with none. Only terminal and STAN
    /// tell its shard, so each shard that could have sent them is asked.
    public init(link: String, hostReference: String, isCharge: Bool, series: String, number: UInt32)
    {
        self.link = link
        shard = Self.unknownShard
        reference = hostReference
        self.isCharge = isCharge
        self.series = series
        self.number = number
    }

    private static let unknownShard = UInt32.max

    public var hasHostReference: Bool { shard == Self.unknownShard }
}

extension UnmatchedApproval: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(link, UInt64(shard), reference)
        writer.fields(isCharge, series, UInt64(number))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        shard = try reader.readInteger(UInt32.self)
        reference = try reader.field()
        isCharge = try reader.field()
        series = try reader.field()
        number = try reader.readInteger(UInt32.self)
    }
}
