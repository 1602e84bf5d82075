import AdminPages
import Gateway
import Rules
import Settings

/// Reads and checks rules before a node sees them.
enum RuleText {
    /// - Parameter line: file and line, for a rule of a file.
    static func check(_ rule: String, at line: String? = nil) throws(CommandFailure) {
        do { _ = try Rule(rule, RuleAttributes()) } catch {
            // At most 60 characters before the fault, so that the mark stays on its line.
            let start = max(0, error.column - 61)
            let shown = rule.unicodeScalars.dropFirst(start).prefix(90).map {
                $0.properties.generalCategory == .control ? " " : String($0)
            }
            let blanks = String(repeating: " ", count: 7 + error.column - 1 - start)
            throw CommandFailure(
                .usage, error.message,
                at: line.map { "\($0):\(error.column)" } ?? "column \(error.column)",
                remedy: "\(shown.joined())\n\(blanks)^")
        }
    }

    /// The rules of a file: its lines without empty ones and comments.
    static func rules(in path: String) throws(CommandFailure) -> [String] {
        guard let bytes = Files.read(path) else {
            throw CommandFailure(
                .usage, "the file cannot be read", at: path,
                remedy: "name a text file with one rule a line")
        }
        let lines = String(decoding: bytes, as: UTF8.self).trimmingPrefix("\u{FEFF}")
            .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        var rules: [String] = []
        for (place, line) in lines.enumerated() {
            guard let first = line.first(where: { !$0.isWhitespace }), first != "#" else {
                continue
            }
            try check(String(line), at: "\(path):\(place + 1)")
            rules.append(String(line))
        }
        return rules
    }

    static func read<Answer: Decodable>(
        _ type: Answer.Type, _ bytes: [UInt8]
    ) throws(CommandFailure) -> Answer {
        guard let answer = JSON.decode(type, bytes) else {
            throw CommandFailure(
                .unavailable, "this is not the API of a node", remedy: "name its API port")
        }
        return answer
    }
}
