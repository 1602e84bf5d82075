// How the values of a configuration file are written.

extension ConfigurationSection {
    /// Letters, digits, dots, dashes and underscores, as they go into file names and metrics.
    package func name(_ key: String, else fallback: String? = nil) throws(CommandFailure) -> String
    {
        try value(
            key, expecting: "1 to 63 letters, digits, dots, dashes or underscores", else: fallback
        ) { text in
            let isPlain = text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"),
                    UInt8(ascii: "."):
                    true
                default: false
                }
            }
            return isPlain && (1...63).contains(text.utf8.count) ? text : nil
        }
    }

    /// YAML's words for no value and for false, and those that templates write for an unset value.
    private static let unsetWords: Set = [
        "", "~", "null", "nil", "none", "undefined", "<nil>", "<no value>", "off", "false", "no",
    ]

    /// Whether a key is there, with another value than `null`, `off` or the like.
    package func hasPath(_ key: String) -> Bool {
        guard has(key) else { return false }
        let text = try? value(key, expecting: "a path") { $0.lowercased() }
        return text.map(Self.unsetWords.contains) != true
    }

    /// A path, relative to the folder of its file.
    ///
    /// - Parameter isInUse: true for a path that is taken although it looks like a mistake.
    package func path(
        _ key: String, from folder: String, isInUse: (String) -> Bool = { _ in false }
    ) throws(CommandFailure) -> String {
        let text = try value(key, expecting: "a path") { text in
            text.isEmpty || text.utf8.contains(0) ? nil : text
        }
        // A shell would put something else there; a service has no home.
        let isOfHome = text.hasPrefix("~")
        guard !isOfHome, !Self.namesVariable(text) else {
            throw failure(
                key, "\(isOfHome ? "~" : "a variable") is not replaced here",
                remedy: "write the whole path from /, or one that counts from the file's folder")
        }
        let path = text.hasPrefix("/") ? text : "\(folder)/\(text)"
        if !hasPath(key) || ["true", "yes", "on"].contains(text.lowercased()), !isInUse(path) {
            throw failure(
                key, "\(text) is no path, and one is needed",
                remedy: "name one, or leave out what needs it; ./\(text) is a file of that name")
        }
        if "“”„‘’‚«»".contains(text[text.startIndex]), !isInUse(path) {
            throw failure(
                key, "typographic quotes would be a part of the path",
                remedy: "leave them out, or write straight ones")
        }
        return path
    }

    package func optionalPath(_ key: String, from folder: String) throws(CommandFailure) -> String?
    {
        hasPath(key) ? try path(key, from: folder) : nil
    }

    /// `$HOME`, `${HOME}`.
    private static func namesVariable(_ text: String) -> Bool {
        zip(text, text.dropFirst()).contains { dollar, next in
            dollar == "$" && (next.isLetter || next == "{" || next == "_")
        }
    }

    package func integer(
        _ key: String, in range: ClosedRange<Int>, else fallback: Int? = nil
    ) throws(CommandFailure) -> Int {
        try value(
            key, expecting: "a number from \(range.lowerBound) to \(range.upperBound)",
            else: fallback
        ) { text in
            Int(text).flatMap { range.contains($0) ? $0 : nil }
        }
    }

    package func flag(_ key: String, else fallback: Bool) throws(CommandFailure) -> Bool {
        try value(key, expecting: "true or false", else: fallback) { text in
            // All forms that versions of YAML have for a boolean.
            switch text.lowercased() {
            case "true", "yes", "on": true
            case "false", "no", "off": false
            default: nil
            }
        }
    }

    package static let durationMax = Duration.seconds(3600)

    /// `500ms`, `10s`, `2min`, `1h`, with a blank between them or without.
    package func duration(_ key: String, else fallback: Duration) throws(CommandFailure) -> Duration
    {
        try value(
            key, expecting: "a time of 1ms to 60min, such as 500ms, 10s or 2min", else: fallback,
            Self.time)
    }

    /// Nil for another text.
    package static func time(_ text: String) -> Duration? {
        let digits = text.prefix { $0.isNumber }
        guard let number = Int64(digits), number <= 3_600_000 else { return nil }
        let milliseconds: Int64
        switch text.dropFirst(digits.count).drop(while: { $0 == " " }) {
        case "ms": milliseconds = number
        case "s": milliseconds = number * 1000
        case "m", "min": milliseconds = number * 60_000
        case "h": milliseconds = number * 3_600_000
        default: return nil
        }
        return (1...3_600_000).contains(milliseconds) ? .milliseconds(milliseconds) : nil
    }

    package func choice<Choice: RawRepresentable & CaseIterable>(
        _ key: String, else fallback: Choice? = nil
    ) throws(CommandFailure) -> Choice where Choice.RawValue == String {
        let words = Choice.allCases.map(\.rawValue).joined(separator: " or ")
        return try value(key, expecting: words, else: fallback) { Choice(rawValue: $0) }
    }
}
