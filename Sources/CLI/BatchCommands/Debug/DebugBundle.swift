import Admin
import CommandKit
import Primitives
import Settings

/// The text files of a debug bundle, and the parts that could not be collected.
struct DebugBundle: Sendable {
    struct File: Sendable {
        let node: String
        let name: String
        let bytes: [UInt8]
    }

    private struct Manifest: Encodable {
        let created: String
        let program: VersionReport
        let missing: [String]
    }

    /// As many as a node keeps in memory.
    static let logLineCountMax = 10_000
    private static let blockByteCount = 512

    var files: [File] = []
    var missing: [String] = []

    /// Nil is recorded as missing.
    mutating func add(_ name: String, of node: String, _ bytes: [UInt8]?) {
        guard let bytes else { return missing.append("\(node)/\(name)") }
        files.removeAll { $0.node == node && $0.name == name }
        files.append(File(node: node, name: name, bytes: bytes))
    }

    /// Redacts the last lines of a log.
    static func log(_ lines: [String]) -> [UInt8] {
        let last = lines.suffix(logLineCountMax)
        var kept = last.compactMap(Redaction.logLine)
        if kept.count < last.count {
            kept.append("(\(Plural.text(last.count - kept.count, "line")) of unknown form omitted)")
        }
        return Array(kept.map { $0 + "\n" }.joined().utf8)
    }

    /// A tar file, in the ustar format of POSIX.
    func archive(at now: Timestamp) -> [UInt8] {
        let manifest = Manifest(
            created: CivilText.text(now), program: VersionReport(), missing: missing)
        var tar: [UInt8] = []
        for file in [File(node: "", name: "manifest.json", bytes: JSON.page(manifest))] + files {
            tar += Self.header(of: file, at: now) + file.bytes
            while !tar.count.isMultiple(of: Self.blockByteCount) { tar.append(0) }
        }
        return tar + [UInt8](repeating: 0, count: 2 * Self.blockByteCount)
    }

    private static func header(of file: File, at now: Timestamp) -> [UInt8] {
        var block = [UInt8](repeating: 0, count: blockByteCount)
        func put(_ text: String, at offset: Int) {
            block.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
        }
        func put(_ number: Int, digits: Int, at offset: Int) {
            let octal = String(repeating: "0", count: digits) + String(number, radix: 8)
            put(String(octal.suffix(digits)), at: offset)
        }
        // The field takes 155 bytes, and the name must not lead out of the folder.
        let node = String(
            file.node.prefix(128).map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" })
        put(file.name, at: 0)
        put(0o600, digits: 7, at: 100)
        for owner in [108, 116] { put(0, digits: 7, at: owner) }
        put(file.bytes.count, digits: 11, at: 124)
        put(Int(now.seconds), digits: 11, at: 136)
        // The checksum counts as blanks; the type is that of a regular file.
        put("        0", at: 148)
        put("ustar\u{0}00", at: 257)
        put(node.isEmpty ? "sunny-debug" : "sunny-debug/" + node, at: 345)
        let checksum = block.reduce(0) { $0 + Int($1) }
        put(checksum, digits: 7, at: 148)
        return block
    }
}
