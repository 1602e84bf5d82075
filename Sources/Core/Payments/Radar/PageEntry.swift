public import Primitives

/// How the form of a payment page was filled. From version 15 of the cluster on.
public struct PageEntry: Hashable, Sendable {
    /// A digest of the rhythm; 0 where that is too short to be one person's.
    public let trace: UInt32
    /// The fields that were pasted, and those that the browser or a program filled in. Nil from a
    /// page that does not tell.
    public let pastedCount: UInt8?
    public let filledCount: UInt8?

    public init(trace: UInt32, pastedCount: UInt8?, filledCount: UInt8?) {
        self.trace = trace
        self.pastedCount = pastedCount
        self.filledCount = filledCount
    }
}

extension PageEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(trace)
        writer.fields(pastedCount, filledCount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        trace = try reader.readFixed(UInt32.self)
        pastedCount = try reader.field()
        filledCount = try reader.field()
    }
}
