import ArgumentParser

/// The format of a demo's bank.
package enum DemoBank: String, Codable, CaseIterable, Sendable, ExpressibleByArgument {
    case sunny, iso20022
    /// The versions of 2009, and payouts in batches.
    case oldISO20022 = "iso20022-old"

    /// Those of `sunny bank`.
    var arguments: [String] {
        switch self {
        case .sunny: []
        case .iso20022: ["--format", "iso20022"]
        case .oldISO20022: ["--format", "iso20022", "--versions", "old", "--batch"]
        }
    }

    /// The lines of the bank in a node's file, with the account that `sunny bank` has by default.
    func settings(confirming links: [String]) -> [String] {
        guard self != .sunny else { return [] }
        let transfers = links.map { "  - {link: \($0), text: \($0)}" }
        return [
            "format: iso20022",
            "account: {name: Sunny demo, iban: DE89370400440532013000, bic: COBADEFFXXX}",
            "order_version: pain.001.001.\(self == .iso20022 ? "09" : "03")",
        ] + (links.isEmpty ? [] : ["transfers:"] + transfers)
    }
}
