import Journal

/// The files of a `Life`.
enum SegmentFile {
    static func path(_ segment: UInt64) -> String {
        Life.directory + "/" + JournalFormat.fileName(ofSegment: segment)
    }

    /// Where the batches of a segment lie.
    static func batches(_ bytes: [UInt8]) throws -> [Range<Int>] {
        let (header, byteCount) = try SegmentHeader.decode(bytes)
        var ranges: [Range<Int>] = []
        var offset = 2 * byteCount
        while let batch = BatchHeader(in: bytes, at: offset, seed: header.chain.seed) {
            ranges.append(offset..<(offset + batch.batchByteCount))
            offset += batch.batchByteCount
        }
        return ranges
    }
}
