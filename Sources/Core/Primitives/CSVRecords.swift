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
package struct CSVRecords: Sendable {
    /// Nil until the header has shown it: till then a record is one line in one field.
    package var delimiter: UInt8?
    /// The line on which the present record began.
    package private(set) var line = 1
    /// The fields of the present record, one after the other, and their ends.
    package private(set) var bytes: [UInt8] = []
    package private(set) var ends: [Int] = []

    private var decoder = TextDecoder()
    private var isText = false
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
        pending += decoder.feed(chunk, isEnd: false)
    }

    /// Moves to the next record; false when more bytes are needed, or none is left.
    package mutating func next(isEnd: Bool) throws(CSVFault) -> Bool {
        if isComplete {
            bytes.removeAll(keepingCapacity: true)
            ends.removeAll(keepingCapacity: true)
            (line, isComplete) = (nextLine, false)
        }
        if isEnd { pending += decoder.feed([], isEnd: true) }
        if !isText, try !checkStart(isEnd: isEnd) { return false }
        while !isComplete, position < pending.count {
            let byte = pending[position]
            position += 1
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

    /// False while too few bytes have come to tell an archive from text.
    private mutating func checkStart(isEnd: Bool) throws(CSVFault) -> Bool {
        guard pending.count >= 4 || isEnd else { return false }
        for (magic, kind) in [
            ([0x50, 0x4B, 3, 4], "a workbook or archive"), ([0x1F, 0x8B], "gzip"),
        ]
        where pending.starts(with: magic.map { UInt8($0) }) {
            throw CSVFault(
                line: nil, what: "the file is \(kind), not CSV",
                remedy: "unpack it, or save it as CSV")
        }
        isText = true
        return true
    }
}
