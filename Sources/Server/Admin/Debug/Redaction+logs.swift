import WebWire

extension Redaction {
    private static let logFields = names(
        """
        after as at backup baseline by bytes call cause certificate child clients clock damage date
        difference due endpoint entries_from_disk for from groups kind leader limit link mechanism
        member merchant missing_bytes node nodes not_logged pack payment payment_method peer region
        requests response_code route segments service shard shards signal source state step through
        term total_bytes trouble unreachable valid_until version work
        """)

    /// The beginnings of the messages whose `reason` and `to` are kept. In others these may quote a
    /// bank's file or a merchant's query, or name an operator.
    private static let messagesWithOwnReason = [
        "acquirer link", "backup", "canary", "certificate", "key not", "keyring", "listener",
        "log not archived", "member", "not ready", "notification", "old work", "peer", "shard",
        "snapshot", "vault", "waiting for admission", "cluster version", "counterpart",
    ]

    private static let levels = names("trace debug info notice warning error critical")

    /// A line of a node's standard error, in either log format. Nil for a line of unknown form.
    package static func logLine(_ line: String) -> String? {
        if line.hasPrefix("{") { return JSONValue(parsing: Array(line.utf8)).flatMap(event) }
        let words = line.split(separator: " ").map { String($0) }
        guard words.count > 3, levels.contains(words[1]), words[2].hasSuffix(":") else {
            return lastWords(line, words)
        }
        var fields = [
            (name: "time", value: words[0]), (name: "level", value: words[1]),
            (name: "process", value: String(words[2].dropLast())),
            (name: "message", value: words[3]),
        ]
        var previous = ""
        for word in words.dropFirst(4) {
            let name = String(word.prefix { ("a"..."z").contains($0) || $0 == "_" })
            // Fields are sorted, so an earlier name is a part of the present value.
            if name > previous, word.hasPrefix(name + "=") {
                fields.append((name, String(word.dropFirst(name.count + 1))))
                previous = name
            } else {
                fields[fields.count - 1].value += " " + word
            }
        }
        return event(.object(fields.map { JSONValue.Member($0.name, .string($0.value)) }))
    }

    private static func event(_ line: JSONValue) -> String? {
        guard let time = line["time"].text, time.utf8.count == 24, time.hasSuffix("Z"),
            let level = line["level"].text, levels.contains(level),
            let process = line["process"].text, let message = line["message"].text
        else { return nil }
        let hasOwnReason = messagesWithOwnReason.contains { message.hasPrefix($0) }
        var text = "\(time) \(level) " + scrub("\(process): \(message)")
        for field in line.members
        where !["time", "level", "process", "message"].contains(field.name) {
            let isKept =
                logFields.contains(field.name)
                || hasOwnReason && ["reason", "to"].contains(field.name)
            text += " \(scrub(field.name))=\(isKept ? scrub(field.value.text ?? "") : mask)"
        }
        return text
    }

    /// The line with which a process ends: a trap, a halt, or a refused start.
    private static func lastWords(_ line: String, _ words: [String]) -> String? {
        // A trap's message may quote a record, and the error at a file's line may quote that line.
        func namesLine(_ word: String) -> Bool {
            let parts = word.split(separator: ":")
            return word.hasSuffix(":") && parts.count == 2 && Int(parts[1]) != nil
        }
        guard let first = words.first else { return nil }
        if first.contains(".swift:"), namesLine(first) { return "\(scrub(first)) \(mask)" }
        guard first == "sunny:" else { return nil }
        let place = words.firstIndex { word in
            // Not an address with its port.
            namesLine(word) && word.contains(where: \.isLetter)
        }
        guard let place else { return scrub(line) }
        return scrub(words[...place].joined(separator: " ")) + " " + mask
    }
}
