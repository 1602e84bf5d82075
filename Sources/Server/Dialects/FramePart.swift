import ConfigText
import ISO8583

/// The part `frame` of a dialect.
enum FramePart {
    private static let styles: [(name: String, style: FrameFormat.LengthStyle)] = [
        ("binary2", .binary2), ("binary3", .binary3), ("binary4", .binary4),
        ("binary2_zeros", .binary2AndZeros), ("bcd2", .bcd2), ("ascii4", .ascii(digitCount: 4)),
        ("ascii5", .ascii(digitCount: 5)), ("hex4", .hexadecimal(digitCount: 4)),
        ("ebcdic4", .ebcdic(digitCount: 4)),
    ]
    private static let headerKeys = ["header", "header_text", "tpdu"]
    /// The longest known header has 26 bytes.
    private static let byteCounts = 1...128

    static func read(_ root: ConfigurationSection) throws(CommandFailure) -> FrameFormat {
        let section = try root.section(
            "frame", keys: ["length", "counts_itself", "trailer"] + headerKeys)
        let style = try section.value(
            "length", expecting: "one of " + styles.map(\.name).joined(separator: ", ")
        ) { name in styles.first { $0.name == name }?.style }
        if let second = headerKeys.filter(section.has).dropFirst().first {
            throw section.failure(
                second, "a frame has one header", remedy: "keep one of header, header_text, tpdu")
        }
        func bytes(_ key: String, _ counts: ClosedRange<Int>) throws(CommandFailure) -> [UInt8] {
            let size = counts.count == 1 ? "" : "up to "
            return try section.value(
                key, expecting: "\(size)\(counts.upperBound) bytes as hexadecimal digits", else: []
            ) { text in
                Hexadecimal.bytes(text.filter { $0 != " " }).flatMap {
                    counts ~= $0.count ? $0 : nil
                }
            }
        }
        let text = try section.value(
            "header_text", expecting: "up to \(byteCounts.upperBound) characters of ASCII", else: []
        ) { byteCounts ~= $0.utf8.count && $0.allSatisfy(\.isASCII) ? Array($0.utf8) : nil }
        return FrameFormat(
            style, countsItself: try section.flag("counts_itself", else: false),
            header: try text + bytes("header", byteCounts) + bytes("tpdu", 5...5),
            swapsAddresses: section.has("tpdu"), trailer: try bytes("trailer", byteCounts))
    }
}
