// Decodes the bytes of a configuration file.
//
//   begins with                    is read as
//   -----------------------------  ------------------------------------------
//   a byte order mark of UTF-16    UTF-16, the default of some editors
//   a byte order mark of UTF-8     UTF-8 without it
//   anything else                  UTF-8; an invalid line is rejected by its number

/// Reads the bytes of a configuration file.
public enum ConfigurationText {
    public static func read(_ bytes: [UInt8], file: String) throws(CommandFailure) -> String {
        if bytes.starts(with: [0xFF, 0xFE]) { return utf16(bytes) { $0 | $1 << 8 } }
        if bytes.starts(with: [0xFE, 0xFF]) { return utf16(bytes) { $0 << 8 | $1 } }
        let content = bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? bytes.dropFirst(3) : bytes[...]
        if let text = String(validating: content, as: UTF8.self), !content.contains(0) {
            return text
        }
        throw CommandFailure(
            .badConfiguration, "this is not UTF-8 but another code page",
            at: "\(file):\(lineOfMistake(content))",
            remedy: "save the file as UTF-8; for one from Windows: iconv -f WINDOWS-1252 -t UTF-8")
    }

    private static func utf16(
        _ bytes: [UInt8], _ unit: (UInt16, UInt16) -> UInt16
    ) -> String {
        let units = stride(from: 2, to: bytes.count - 1, by: 2).map {
            unit(UInt16(bytes[$0]), UInt16(bytes[$0 + 1]))
        }
        return String(decoding: units, as: UTF16.self)
    }

    private static func lineOfMistake(_ content: ArraySlice<UInt8>) -> Int {
        let lines = content.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let index = lines.firstIndex {
            $0.contains(0) || String(validating: $0, as: UTF8.self) == nil
        }
        return (index ?? 0) + 1
    }
}
