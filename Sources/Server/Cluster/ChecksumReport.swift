package import Primitives

/// A member's checksums, as an ask and as its answer.
package struct ChecksumReport: Hashable, Sendable {
    package let group: GroupID
    /// The sender's row encoding (`ShardMachine.rowFormat`). Different encodings are not compared.
    package let rowFormat: UInt8
    /// The sender's applied index. It has no checksum of earlier windows that it does not name.
    package let appliedIndex: LogIndex
    package let windows: [WindowChecksum]

    package init(
        group: GroupID, rowFormat: UInt8, appliedIndex: LogIndex, windows: [WindowChecksum]
    ) {
        self.group = group
        self.rowFormat = rowFormat
        self.appliedIndex = appliedIndex
        self.windows = windows
    }
}

extension ChecksumReport: BinaryCodable {
    private static let version: UInt8 = 1

    package func encode(to writer: inout ByteWriter) {
        writer.fields(Self.version, UInt64(group.rawValue), rowFormat, appliedIndex)
        writer.writeArray(windows) { writer, window in
            writer.fields(window.end)
            writer.writeFixed(window.checksum)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let version = try reader.readByte()
        guard version == Self.version else {
            throw .unsupportedVersion(found: UInt64(version), offset: start)
        }
        group = GroupID(try reader.readInteger(UInt32.self))
        rowFormat = try reader.readByte()
        appliedIndex = try reader.field()
        windows = try reader.readArray { (reader) throws(DecodingError) in
            WindowChecksum(
                end: try reader.field(), checksum: try reader.readFixed(UInt32.self))
        }
        guard windows.count <= StateChecksums.windowCountMax else {
            throw .invalid(what: "number of windows", offset: start)
        }
    }
}
