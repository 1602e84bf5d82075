import ConfigText
import ISO8583

/// A part `codes`: that of the dialect, or that of one message.
struct CodesPart {
    private var entries: [CodeTable.Entry] = []
    private var approvedIfRepeated: [String] = []

    /// All codes of four digits, twice.
    private static let countMax = 20_000

    /// - Parameter place: of the response code.
    init(_ parent: ConfigurationSection, at place: Place) throws(CommandFailure) {
        let section = try parent.section(
            "codes", keys: ["approved", "partial", "unknown", "declined", "approved_if_repeated"])
        var seen: Set<String> = []
        for key in section.keys {
            for (text, meaning) in try Self.items(key, section) {
                let codes = try Self.codes(text, at: place, key, section)
                guard key != "approved_if_repeated" else {
                    approvedIfRepeated += codes
                    try checkCount(key, section)
                    continue
                }
                for code in codes {
                    guard seen.insert(code).inserted else {
                        throw section.failure(
                            key, "the code \(code) is listed twice", remedy: "give it one meaning")
                    }
                    entries.append(
                        CodeTable.Entry(code: code, meaning: meaning ?? .declined(as: code)))
                }
                try checkCount(key, section)
            }
        }
    }

    /// These codes, and for the others the meanings of `base`.
    func over(_ base: CodesPart) -> CodesPart {
        var codes = self
        codes.entries += base.entries
        codes.approvedIfRepeated += base.approvedIfRepeated
        return codes
    }

    var table: CodeTable { CodeTable(entries, approvedIfRepeated: approvedIfRepeated) }

    private func checkCount(_ key: String, _ section: ConfigurationSection) throws(CommandFailure) {
        guard entries.count + approvedIfRepeated.count > Self.countMax else { return }
        throw section.failure(
            key, "more than \(Self.countMax) codes are listed", remedy: "write ? for any character")
    }

    /// The meaning is nil for a decline whose code is the schemes' own.
    private static func items(
        _ key: String, _ section: ConfigurationSection
    ) throws(CommandFailure) -> [(text: String, meaning: CodeTable.Meaning?)] {
        if key == "declined", section.isMapping(key) {
            let declines = try section.section(key, keys: nil)
            return try declines.keys.map { text throws(CommandFailure) in
                let code = try declines.value(
                    text, expecting: "the card schemes' code of two letters or digits, such as 05"
                ) { ResponseCode($0) }
                return (text, .declined(as: code.description))
            }
        }
        let texts = try section.list(key, expecting: "a list of codes") { $0 }
        if key == "declined", let text = texts.first(where: { $0.prefix { $0 != "-" }.count != 2 })
        {
            throw section.failure(
                key, "\(text) is no code of the card schemes, which have two characters",
                remedy: "write a mapping from the host's code to theirs: { \"116\": \"51\" }")
        }
        let meanings: [String: CodeTable.Meaning] = [
            "approved": .approved, "partial": .partial, "unknown": .unknown,
        ]
        return texts.map { ($0, meanings[key]) }
    }

    /// The codes of `05`, `01-09` or `1??`.
    private static func codes(
        _ text: String, at place: Place, _ key: String, _ section: ConfigurationSection
    ) throws(CommandFailure) -> [String] {
        guard !text.contains("?") || !key.hasPrefix("approved") else {
            throw section.failure(
                key, "\(text) would approve codes that the host has yet to define",
                remedy: "list each code that approves")
        }
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { String($0) }
        let room = min(4, place.room)
        let isFixed = place.definition.length == .fixed && place.definition.content == .numeric
        let shortest = isFixed ? place.room : min(2, room)
        let fit = ends.allSatisfy { code in
            code.utf8.count >= shortest && code.utf8.count <= room
                && code.allSatisfy { $0 == "?" || $0.isASCII && ($0.isLetter || $0.isNumber) }
                && place.definition.allows(Array(code.replacing("?", with: "0").utf8))
        }
        if fit, ends.count == 1 { return ends }
        guard fit, ends.count == 2, ends[0].count == ends[1].count, let first = Int(ends[0]),
            let last = Int(ends[1]), first <= last
        else {
            throw section.failure(
                key,
                "\(text.prefix(20)) is no code that field \(place) can hold, nor a range of them",
                remedy: "write up to four characters, with leading zeros: \"05\", or \"01-09\"")
        }
        return (first...last).map { String(("000" + String($0)).suffix(ends[0].count)) }
    }
}
