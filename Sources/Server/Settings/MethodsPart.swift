import ConfigText
import Links
import Payments
import WebWire

/// The keys of a link that say which payment methods it takes.
enum MethodsPart {
    static let keys = ["methods", "creditor", "payer_page"]

    /// - Parameter known: the methods of the link's connector.
    static func read(
        _ section: ConfigurationSection, into link: inout LinkOptions, known: [Instrument.Kind]
    ) throws(CommandFailure) {
        if section.has("methods") {
            let names = known.map(\.name).joined(separator: ", ")
            let given = try section.list("methods", expecting: "one of \(names)") { name in
                known.first { $0.name == name }
            }
            guard !given.isEmpty else {
                throw section.failure(
                    "methods", "a link without a method takes no payment",
                    remedy: "name some of \(names)")
            }
            link.methods = known.filter(given.contains)
        }
        if section.has("creditor"), link.creditor == nil {
            link.creditor = try creditor(section, name: nil)
        }
        guard section.has("payer_page") else { return }
        guard !link.isLive else {
            throw section.failure(
                "payer_page", "live payers are not simulated", remedy: "remove it")
        }
        link.payerPage = try section.value("payer_page", expecting: "a URL") { HTTPURL($0)?.text }
    }

    /// - Parameter name: the default; nil where it has to be given.
    static func creditor(_ link: ConfigurationSection, name: String?) throws(CommandFailure)
        -> Creditor
    {
        let section = try link.section("creditor", keys: ["name", "id"])
        let holder =
            if let name, !section.has("name") { name } else {
                try section.value("name", expecting: "the creditor's name") { $0 }
            }
        return try section.value(
            "id",
            expecting: "a creditor identifier with valid check digits, such as DE98ZZZ09999999999"
        ) { Creditor(name: holder, identifier: $0) }
    }

    /// The names of the links that share no method with another.
    static func unrivaled(among links: [LinkOptions]) -> [String] {
        links.filter { link in
            links.count { $0.methods.contains(where: link.methods.contains) } == 1
        }.map(\.name)
    }

    /// A new node's file is made of this, and older releases refuse these keys.
    static func effective(_ link: LinkOptions) -> [ConfigurationTree.Pair] {
        let methods = ConfigurationTree.list(link.methods.map { .text($0.name) })
        let values: [(String, ConfigurationTree?)] = [
            ("methods", link.methods == [.card] ? nil : methods),
            ("creditor", link.creditor.map { .texts([("name", $0.name), ("id", $0.identifier)]) }),
            ("payer_page", link.payerPage.map { .text($0) }),
        ]
        return values.compactMap { key, value in value.map { .init(key: key, value: $0) } }
    }
}
