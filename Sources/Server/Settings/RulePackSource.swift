import CRulePacks
package import ConfigText
package import Law
package import Primitives

/// Reads the YAML of rule packs.
package enum RulePackSource {
    package static let shippedNames = ["eea", "uk", "india", "us", "schemes"]

    /// Without `until`, its signer vouches for a pack for a year.
    private static let usualDays: Int64 = 366
    private static let guide = "docs/reference/security/rule-packs.md"

    /// Nil for another name.
    package static func yaml(ofShipped name: String) -> String? {
        shippedNames.firstIndex(of: name).map { String(cString: sunny_rule_pack(Int32($0))) }
    }

    package static func shipped(_ name: String, jurisdiction: String, today: CivilDay)
        throws(CommandFailure) -> RulePackText
    {
        try read(yaml(ofShipped: name) ?? "", file: name, jurisdiction: jurisdiction, today: today)
    }

    /// A pack whose examples pass.
    package static func read(_ yaml: String, file: String, jurisdiction: String, today: CivilDay)
        throws(CommandFailure) -> RulePackText
    {
        let lists = ["countries", "parameters", "rules", "examples"]
        let root = try ConfigurationSection(
            file: file, text: yaml, keys: ["name", "version", "from", "until"] + lists, guide: guide
        )
        var places: [String: String] = [:]
        func items(_ list: String, _ keys: [String]) throws(CommandFailure)
            -> [ConfigurationSection]
        {
            let items = root.has(list) ? try root.sections(list, keys: keys) : []
            for (index, item) in items.enumerated() {
                places["\(list)[\(index)]"] = item.place(of: "name")
            }
            return items
        }
        var text = RulePackText(
            name: try root.words("name"),
            version: try root.integer("version", in: 1...Int(Int32.max)),
            jurisdiction: jurisdiction, from: try root.words("from"),
            until: try root.optionalWords("until") ?? "\(today.advanced(by: usualDays))")
        if root.has("countries") {
            text.countries = try root.list("countries", expecting: "countries") { $0.uppercased() }
        }
        let common = ["name", "from", "until", "citation", "checked"]
        for item in try items("parameters", common + ["value"]) {
            text.parameters.append(try clause(item, item.words("value"), if: ""))
        }
        for item in try items("rules", common + ["if", "then"]) {
            text.rules.append(try clause(item, item.words("then"), if: item.words("if")))
        }
        text.examples = try items("examples", ["at", "facts", "expect", "holds"]).map(example)
        do throws(LawError) {
            let pack = try RulePack(text, id: PackID(0))
            try pack.test()
            try Statutes([pack]).checkPassage(from: today.start, links: [])
        } catch {
            throw CommandFailure(
                .badConfiguration, error.description,
                at: error.place.flatMap { places[$0] } ?? file,
                remedy: "correct the pack; \(guide) explains its format")
        }
        return text
    }

    private static func clause(_ item: ConfigurationSection, _ value: String, if condition: String)
        throws(CommandFailure) -> RulePackText.Clause
    {
        var clause = RulePackText.Clause(
            try item.words("name"), value, if: condition, citation: try item.words("citation"))
        clause.from = try item.optionalWords("from")
        clause.until = try item.optionalWords("until")
        clause.checked = try item.choice("checked", else: clause.checked)
        return clause
    }

    private static func example(_ item: ConfigurationSection) throws(CommandFailure)
        -> RulePackText.Example
    {
        var example = RulePackText.Example([], expect: try item.words("expect"))
        if item.has("facts") {
            let facts = try item.section("facts", keys: nil)
            for key in facts.keys { example.facts.append("\(key)=\(try facts.words(key))") }
        }
        example.at = try item.optionalWords("at")
        example.holds = try item.optionalWords("holds")
        return example
    }
}

extension ConfigurationSection {
    /// A text on one line, however YAML has folded it.
    fileprivate func words(_ key: String) throws(CommandFailure) -> String {
        try value(key, expecting: "a text") {
            $0.isEmpty ? nil : $0.split(whereSeparator: \.isNewline).joined(separator: " ")
        }
    }

    fileprivate func optionalWords(_ key: String) throws(CommandFailure) -> String? {
        has(key) ? try words(key) : nil
    }
}
