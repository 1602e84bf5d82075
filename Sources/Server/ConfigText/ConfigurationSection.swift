import Yams

/// One mapping of a configuration file.
///
/// It is made with its allowed keys, so that an unknown key is rejected with its line before
/// anything is read. Scalars are read as they are written, without YAML's guesses: a node named
/// `no` is named `no`.
package struct ConfigurationSection {
    private let values: [(key: String, value: Yams.Node)]
    private let file: String
    /// The page that explains every key.
    private let guide: String
    /// The keys that lead here, with a dot between: empty at the top.
    private let path: String
    package let line: Int?

    /// Reads a file's text, whose top must be a mapping.
    package init(
        file: String, text: String, keys: [String],
        guide: String = "docs/reference/configuration.md"
    ) throws(CommandFailure) {
        let root: Yams.Node?
        do {
            root = try Yams.compose(yaml: text)
        } catch {
            throw Self.notYAML(file, text, error)
        }
        guard let root else {
            throw CommandFailure(
                .badConfiguration, "the file is empty", at: file,
                remedy: "write the settings into it; \(guide) explains every key")
        }
        try self.init(root, file: file, path: "", keys: keys, guide)
    }

    private init(
        _ node: Yams.Node, file: String, path: String, keys: [String]?, _ guide: String
    ) throws(CommandFailure) {
        self.file = file
        self.guide = guide
        self.path = path
        line = node.mark?.line
        guard let mapping = node.mapping else {
            throw CommandFailure(
                .badConfiguration, "\(path.isEmpty ? "the file" : path) must be a mapping",
                at: Self.place(file, line),
                remedy: "write its keys below it"
                    + (keys.map { ": " + $0.joined(separator: ", ") } ?? ""))
        }
        var values: [(key: String, value: Yams.Node)] = []
        for (keyNode, value) in mapping {
            let place = Self.place(file, keyNode.mark?.line)
            let key = keyNode.scalar?.string ?? "?"
            if let keys, !keys.contains(key) {
                let nearest = Spelling.nearest(to: key, among: keys)
                throw CommandFailure(
                    .badConfiguration, "unknown key \(Self.join(path, key))", at: place,
                    remedy: nearest.map { "did you mean \($0)?" }
                        ?? "the keys here are \(keys.joined(separator: ", "))")
            }
            values.append((key, value))
        }
        self.values = values
    }

    // MARK: Values below a key

    package func has(_ key: String) -> Bool { node(key) != nil }

    /// Whether the value of a key is a mapping.
    package func isMapping(_ key: String) -> Bool { node(key)?.mapping != nil }

    package func isList(_ key: String) -> Bool { node(key)?.sequence != nil }

    /// The keys that it has, in the order of the file.
    package var keys: [String] { values.map(\.key) }

    /// Its keys and values in one line: the same for files that differ in comments, quotes or
    /// layout. Aliases are written out, so ask only after all values have been read.
    package var content: String {
        func text(_ node: Yams.Node) -> String {
            if let items = node.sequence { return "[" + items.map(text).joined() + "]" }
            if let pairs = node.mapping {
                return "{" + pairs.map { text($0) + text($1) }.joined() + "}"
            }
            let word = node.scalar?.string ?? ""
            return "\(word.utf8.count):\(word)"
        }
        return values.sorted { $0.key < $1.key }.map { $0.key + text($0.value) }.joined()
    }

    /// The mapping below a key. With nil for `keys` the file chooses them.
    package func section(_ key: String, keys: [String]?) throws(CommandFailure)
        -> ConfigurationSection
    {
        guard let node = node(key) else { throw missing(key) }
        return try ConfigurationSection(
            node, file: file, path: Self.join(path, key), keys: keys, guide)
    }

    /// The list of mappings below a key.
    package func sections(_ key: String, keys: [String]) throws(CommandFailure)
        -> [ConfigurationSection]
    {
        var sections: [ConfigurationSection] = []
        for (index, item) in try items(key).enumerated() {
            sections.append(
                try ConfigurationSection(
                    item, file: file, path: "\(Self.join(path, key))[\(index)]", keys: keys,
                    guide))
        }
        return sections
    }

    /// The list of mappings below a key, in which a word stands for `{name: word}`.
    package func entries(_ key: String, named name: String, keys: [String]) throws(CommandFailure)
        -> [ConfigurationSection]
    {
        var sections: [ConfigurationSection] = []
        for (index, item) in try items(key).enumerated() {
            var short = Yams.Node.Mapping([(Yams.Node(name), item)])
            short.mark = item.mark
            sections.append(
                try ConfigurationSection(
                    item.scalar == nil ? item : .mapping(short), file: file,
                    path: "\(Self.join(path, key))[\(index)]", keys: keys, guide))
        }
        return sections
    }

    /// The list of words below a key, each read by `read`.
    package func list<Value>(
        _ key: String, expecting what: String, _ read: (String) -> Value?
    ) throws(CommandFailure) -> [Value] {
        var list: [Value] = []
        for item in try items(key) {
            guard let text = item.scalar?.string, let value = read(text) else {
                throw wrong(key, item, expecting: what)
            }
            list.append(value)
        }
        return list
    }

    private func items(_ key: String) throws(CommandFailure) -> [Yams.Node] {
        guard let node = node(key) else { throw missing(key) }
        guard let sequence = node.sequence else { throw wrong(key, node, expecting: "a list") }
        return Array(sequence)
    }

    /// The value of a key, read by `read`; `fallback` when the key is absent and there is one.
    package func value<Value>(
        _ key: String, expecting what: String, else fallback: Value? = nil,
        _ read: (String) -> Value?
    ) throws(CommandFailure) -> Value {
        guard let node = node(key) else {
            guard let fallback else { throw missing(key) }
            return fallback
        }
        guard let text = node.scalar?.string, let value = read(text) else {
            throw wrong(key, node, expecting: what)
        }
        return value
    }

    /// The place of a key, for later errors.
    package func place(of key: String) -> String {
        Self.place(file, node(key)?.mark?.line ?? line)
    }

    package func failure(_ key: String, _ what: String, remedy: String) -> CommandFailure {
        CommandFailure(
            .badConfiguration, "\(Self.join(path, key)): \(what)", at: place(of: key),
            remedy: remedy)
    }

    // MARK: Errors

    private func node(_ key: String) -> Yams.Node? {
        values.first { $0.key == key }?.value
    }

    private func missing(_ key: String) -> CommandFailure {
        CommandFailure(
            .badConfiguration, "\(Self.join(path, key)) is missing", at: Self.place(file, line),
            remedy: "add it; \(guide) explains every key")
    }

    /// The value is not repeated: it might be a secret in the wrong place.
    private func wrong(
        _ key: String, _ node: Yams.Node, expecting what: String
    ) -> CommandFailure {
        CommandFailure(
            .badConfiguration, "\(Self.join(path, key)) must be \(what)",
            at: Self.place(file, node.mark?.line), remedy: "correct the value")
    }

    private static func notYAML(
        _ file: String, _ text: String, _ error: any Error
    ) -> CommandFailure {
        let (line, problem): (Int?, String) =
            switch error as? YamlError {
            case .duplicatedKeysInMapping(let keys, let context):
                (context.mark.line, "a key stands twice: \(keys.first ?? "?")")
            case .scanner(_, let problem, let mark, _), .parser(_, let problem, let mark, _),
                .composer(_, let problem, let mark, _):
                (mark.line, problem)
            default: (nil, "it cannot be read")
            }
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let tab = lines.firstIndex { $0.prefix { $0 == " " || $0 == "\t" }.contains("\t") }
        if let tab, tab < line ?? .max {
            return CommandFailure(
                .badConfiguration, "a tab stands where the line is indented",
                at: place(file, tab + 1), remedy: "YAML takes spaces only there")
        }
        return CommandFailure(
            .badConfiguration, "this is not YAML: \(problem)", at: place(file, line),
            remedy: "look at the keys, the indentation and the quotes here and above")
    }

    private static func place(_ file: String, _ line: Int?) -> String {
        line.map { "\(file):\($0)" } ?? file
    }

    private static func join(_ path: String, _ key: String) -> String {
        path.isEmpty ? key : "\(path).\(key)"
    }
}
