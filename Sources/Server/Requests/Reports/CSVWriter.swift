package import Payments
package import Primitives

/// The time zone of a file.
package struct ExportZone: Sendable {
    package var name = "UTC"
    package var offsets = ZoneOffsets.utc

    package init() {}

    package func local(_ time: Timestamp) -> Timestamp { offsets.local(time) }
}

/// Writes rows of a table for spreadsheets (RFC 4180), in which no cell is a formula.
package struct CSVWriter {
    package private(set) var bytes: [UInt8] = []
    package var zone = ExportZone()
    /// Whether balance transactions end with the columns of a conversion.
    package var showsRates = false
    /// The cells in `bytes` that may have an imported id in the end.
    package private(set) var markedIDs: [MarkedID] = []
    private var markedCells: [Range<Int>] = []
    private var isInRow = false

    package init() {}

    /// Begins a file. By the byte order mark Excel knows UTF-8.
    package mutating func header(_ names: [String]) {
        bytes += "\u{FEFF}".utf8
        for name in names { text(name) }
        endRow()
    }

    /// A text that a spreadsheet would evaluate gets an apostrophe before it. So does one behind a
    /// semicolon, a tab or a line's end, where a spreadsheet of another locale begins a cell.
    package mutating func text(_ text: String?) {
        guard let text, !text.isEmpty else { return cell("") }
        var (quoted, mayBeginCell) = ("\"", true)
        for scalar in text.unicodeScalars {
            if mayBeginCell, "=+-@＝＋－＠".unicodeScalars.contains(scalar) { quoted += "'" }
            quoted.unicodeScalars.append(scalar)
            if scalar == "\"" { quoted += "\"" }
            mayBeginCell =
                ";\t\r\n".unicodeScalars.contains(scalar)
                || mayBeginCell && (scalar.properties.isWhitespace || scalar == "\"")
        }
        cell(quoted + "\"")
    }

    /// The id of a kind that can be imported.
    package mutating func id(_ id: String?) {
        let start = bytes.count + (isInRow ? 1 : 0)
        text(id)
        guard let marked = id.flatMap({ MarkedID($0.utf8) }) else { return }
        markedIDs.append(marked)
        markedCells.append(start..<bytes.count)
    }

    /// Puts imported ids in the place of `markedIDs`.
    package mutating func show(_ names: ImportedNames) {
        var (shown, end) = ([UInt8](), 0)
        for (cell, id) in zip(markedCells, markedIDs) {
            var other = CSVWriter()
            other.text(names[id] ?? id.text)
            shown += bytes[end..<cell.lowerBound] + other.bytes
            end = cell.upperBound
        }
        (bytes, markedIDs, markedCells) = (shown + bytes[end...], [], [])
    }

    /// In major units, such as `10.99`.
    package mutating func amount(_ minorUnits: Int64, _ currency: Currency) {
        let count = currency.apiExponent
        let digits = String(minorUnits.magnitude)
        let padded = String(repeating: "0", count: max(0, count + 1 - digits.count)) + digits
        let fraction = count > 0 ? ".\(padded.suffix(count))" : ""
        cell("\(minorUnits < 0 ? "-" : "")\(padded.dropLast(count))\(fraction)")
    }

    /// In UTC, such as `2026-12-25 18:30:00`.
    package mutating func time(_ time: Timestamp?) {
        guard let time else { return cell("") }
        let civil = CivilTime(time)
        let clock = [civil.hour, civil.minute, civil.second].map { String($0 + 100).dropFirst() }
        cell("\(CivilDay(time)) \(clock.joined(separator: ":"))")
    }

    /// The same in the file's zone.
    package mutating func localTime(_ time: Timestamp?) { self.time(time.map(zone.local)) }

    /// As `key=value`, a line for each.
    package mutating func metadata(_ metadata: Metadata) {
        text(metadata.map { "\($0.key)=\($0.value)" }.joined(separator: "\n"))
    }

    package mutating func endRow() {
        bytes += "\r\n".utf8
        isInRow = false
    }

    mutating func takeBytes() -> [UInt8] {
        defer { (bytes, markedIDs, markedCells) = ([], [], []) }
        return bytes
    }

    private mutating func cell(_ text: String) {
        if isInRow { bytes.append(UInt8(ascii: ",")) }
        bytes += text.utf8
        isInRow = true
    }
}
