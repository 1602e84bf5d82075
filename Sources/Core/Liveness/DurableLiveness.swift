public import Primitives

/// The promises that a node must have on disk, written as a whole, without their ends: after a
/// restart each one is kept for its whole duration again.
public struct DurableLiveness: Hashable, Sendable {
    public enum Promise: Hashable, Sendable {
        /// Supported under the row's epoch, for so long from each heartbeat at most.
        case supporting(durationNanoseconds: Int64)
        /// Not supported under any epoch below the row's.
        case withdrawn
    }

    public struct Row: Hashable, Sendable {
        public let member: MemberID
        public let epoch: SupportEpoch
        public let promise: Promise

        public init(member: MemberID, epoch: SupportEpoch, promise: Promise) {
            self.member = member
            self.epoch = epoch
            self.promise = promise
        }
    }

    /// The node's own epoch.
    public let epoch: SupportEpoch
    /// The lowest epoch for members without a row. It replaces the rows of departed members, so
    /// that none returns to a withdrawn promise.
    public let floor: SupportEpoch
    /// By rising member id.
    public let rows: [Row]

    public init(epoch: SupportEpoch, floor: SupportEpoch = 0, rows: [Row] = []) {
        self.epoch = epoch
        self.floor = floor
        self.rows = rows
    }
}

extension DurableLiveness: BinaryCodable {
    /// The version of the form that this code writes, and the only one that it reads.
    private static let version: UInt8 = 1

    public func encode(to writer: inout ByteWriter) {
        writer.fields(Self.version, epoch, floor)
        writer.writeArray(rows) { writer, row in
            writer.fields(row.member.rawValue, row.epoch)
            // Every promise has a duration, so that zero means none.
            switch row.promise {
            case .supporting(let durationNanoseconds): writer.fields(durationNanoseconds)
            case .withdrawn: writer.fields(Int64(0))
            }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let version = try reader.readByte()
        guard version == Self.version else {
            throw .unsupportedVersion(found: UInt64(version), offset: reader.offset - 1)
        }
        epoch = try Self.readEpoch(&reader)
        floor = try Self.readEpoch(&reader)
        let start = reader.offset
        rows = try reader.readArray { (reader) throws(DecodingError) in
            try Self.readRow(&reader)
        }
        guard rows.count <= Liveness.rowCountMax,
            zip(rows, rows.dropFirst()).allSatisfy({ $0.member < $1.member })
        else { throw .invalid(what: "liveness rows", offset: start) }
    }

    private static func readRow(_ reader: inout ByteReader) throws(DecodingError) -> Row {
        let member = MemberID(try reader.field())
        let epoch = try readEpoch(&reader)
        let start = reader.offset
        let durationNanoseconds: Int64 = try reader.field()
        guard durationNanoseconds >= 0 else { throw .invalid(what: "duration", offset: start) }
        return Row(
            member: member, epoch: epoch,
            promise: durationNanoseconds == 0
                ? .withdrawn : .supporting(durationNanoseconds: durationNanoseconds))
    }

    private static func readEpoch(
        _ reader: inout ByteReader
    ) throws(DecodingError) -> SupportEpoch {
        let start = reader.offset
        let epoch: UInt64 = try reader.field()
        guard epoch <= Liveness.epochMax else { throw .invalid(what: "epoch", offset: start) }
        return epoch
    }
}
