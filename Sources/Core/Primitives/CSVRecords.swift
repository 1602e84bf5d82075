/// A fault of a CSV file.
public struct CSVFault: Error, Hashable, Sendable {
    /// Counted from 1; nil for the file as a whole.
    public let line: Int?
    public let what: String
    public let remedy: String

    package init(line: Int?, what: String, remedy: String) {
        self.line = line
        self.what = what
        self.remedy = remedy
    }
}

/// Cuts bytes into records as they arrive: UTF-8 or UTF-16, any line ends, quoted fields.
package struct CSVRecords {
    private enum Encoding { case unknown, bytes, littleEndian, bigEndian }

    /// Nil until the header has shown it: till then a record is one line in one field.
    package var delimiter: UInt8?
    /// The line on which the present record began.
    package private(set) var line = 1
    /// The fields of the present record, one after the other, and their ends.
    package private(set) var bytes: [UInt8] = []
    package private(set) var ends: [Int] = []

    private var encoding = Encoding.unknown
    private var pending: [UInt8] = []
    private var position = 0
    private var nextLine = 1
    private var isQuoted = false
    private var hasQuotes = false
    private var isComplete = false
    private var last: UInt8 = 0

    /// Bounds the memory for a file without line ends, or with a quote that is never closed.
    private static let recordByteCountMax = 1 << 20

    package init() {}

    package mutating func append(_ chunk: ArraySlice<UInt8>) {
        pending.removeFirst(position)
        position = 0
        pending += chunk
    }

    /// Moves to the next record; false when more bytes are needed, or none is left.
    package mutating func next(isEnd: Bool) throws(CSVFault) -> Bool {
        if isComplete {
            bytes.removeAll(keepingCapacity: true)
            ends.removeAll(keepingCapacity: true)
            (line, isComplete) = (nextLine, false)
        }
        guard try findEncoding(isEnd: isEnd) else { return false }
        while !isComplete, let byte = nextByte() {
            take(byte)
            last = byte
            guard bytes.count + ends.count <= Self.recordByteCountMax else { throw unclosed }
        }
        guard !isComplete, isEnd, !(bytes.isEmpty && ends.isEmpty) else { return isComplete }
        guard !isQuoted else { throw unclosed }
        take(UInt8(ascii: "\r"))
        return true
    }

    /// A field without the spaces around it; empty beyond the last one.
    package func field(_ place: Int?) -> ArraySlice<UInt8> {
        guard let place, place < ends.count else { return [] }
        var (start, end) = (place == 0 ? 0 : ends[place - 1], ends[place])
        func isSpace(_ byte: UInt8) -> Bool { byte <= 32 }
        while start < end, isSpace(bytes[start]) { start += 1 }
        while start < end, isSpace(bytes[end - 1]) { end -= 1 }
        return bytes[start..<end]
    }

    private var unclosed: CSVFault {
        CSVFault(
            line: line, what: isQuoted ? "a quote is never closed" : "the line does not end",
            remedy: "save the file as CSV again")
    }

    private mutating func take(_ byte: UInt8) {
        let isLineEnd = byte == 13 || byte == 10
        if isLineEnd {
            guard byte == 13 || last != 13 else { return }
            nextLine += 1
        }
        if byte == UInt8(ascii: "\""), delimiter != nil,
            hasQuotes || (last <= 32 || last == delimiter) && isFieldBlank
        {
            // A doubled quote stands for itself.
            if !isQuoted, hasQuotes, last == byte { bytes.append(byte) }
            (isQuoted, hasQuotes) = (!isQuoted, true)
        } else if !isQuoted, isLineEnd || byte == delimiter {
            ends.append(bytes.count)
            (hasQuotes, isComplete) = (false, isLineEnd)
        } else if byte == 0xA0, last == 0xC2, !bytes.isEmpty {
            // A no-break space.
            bytes[bytes.count - 1] = 32
        } else {
            bytes.append(byte)
        }
    }

    /// Looks at a few bytes only, so that a line of spaces and quotes takes linear time.
    private var isFieldBlank: Bool {
        let field = bytes[(ends.last ?? 0)...]
        return field.count <= 8 && field.allSatisfy { $0 == 32 }
    }

    private mutating func findEncoding(isEnd: Bool) throws(CSVFault) -> Bool {
        guard encoding == .unknown else { return true }
        guard pending.count >= 4 || isEnd else { return false }
        for (magic, kind) in [
            ([0x50, 0x4B, 3, 4], "a workbook or archive"), ([0x1F, 0x8B], "gzip"),
        ]
        where pending.starts(with: magic.map { UInt8($0) }) {
            throw CSVFault(
                line: nil, what: "the file is \(kind), not CSV",
                remedy: "unpack it, or save it as CSV")
        }
        let start = pending.prefix(2) + [1, 1]
        (encoding, position) =
            switch (start[0], start[1]) {
            case (0xFF, 0xFE): (.littleEndian, 2)
            case (0xFE, 0xFF): (.bigEndian, 2)
            case (_, 0): (.littleEndian, 0)
            case (0, _): (.bigEndian, 0)
            default: (.bytes, pending.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)
            }
        return true
    }

    /// Of UTF-16, a byte for each unit: beyond ASCII only ids have to stay apart.
    private mutating func nextByte() -> UInt8? {
        let width = encoding == .bytes ? 1 : 2
        guard position + width <= pending.count else { return nil }
        defer { position += width }
        guard width == 2 else { return pending[position] }
        let (first, second) = (pending[position], pending[position + 1])
        let (high, low) = encoding == .bigEndian ? (first, second) : (second, first)
        if high == 0, low < 0x80 { return low }
        // The unit in UTF-8, whose first bytes no rule of the format looks at.
        if high < 8 {
            bytes.append(0xC0 | high << 2 | low >> 6)
        } else {
            bytes += [0xE0 | high >> 4, 0x80 | (high & 15) << 2 | low >> 6]
        }
        return 0x80 | low & 63
    }
}
