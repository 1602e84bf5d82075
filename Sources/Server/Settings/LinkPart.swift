import Clearing
import ConfigText
import Environment
import Gateway
import Links
import Payments
import Primitives

/// The part `links` of a node's file: the acquirers that it reaches.
enum LinkPart {
    private static let keys = [
        "name", "address", "mode", "answer_timeout", "quiet_period", "connect_timeout",
        "echo_interval", "currency_exponents", "acquirer_id", "card_in_advices", "folder",
    ]

    /// The links with a `folder`, and the part `banks`.
    static func sources(_ root: ConfigurationSection, folder: String) throws(CommandFailure)
        -> [ClearingSource]
    {
        let links = try root.sections("links", keys: keys)
        let banks =
            root.has("banks") ? try root.sections("banks", keys: ["name", "mode", "folder"]) : []
        var names: Set<String> = []
        var sources: [ClearingSource] = []
        for (place, section) in (links + banks).enumerated() {
            let (name, isBank) = (try section.name("name"), place >= links.count)
            guard names.insert(name).inserted else {
                throw section.failure(
                    "name", "a link or a bank is called \(name) already",
                    remedy: "name it differently")
            }
            guard isBank || section.has("folder") else { continue }
            let source = ClearingSource(
                name: name, isBank: isBank,
                isLive: try section.choice("mode") == NodeFile.Mode.live,
                folder: ClearingFolder(try section.path("folder", from: folder)))
            if let other = sources.first(where: { $0.folder == source.folder }) {
                throw section.failure(
                    "folder", "\(other.name) has this folder too", remedy: "give each its own")
            }
            guard !sources.contains(where: { $0.isBank && $0.isLive == source.isLive }) else {
                throw section.failure(
                    "mode", "this mode has a bank already", remedy: "name one bank for each mode")
            }
            sources.append(source)
        }
        return sources
    }

    static func read(
        _ root: ConfigurationSection
    ) throws(CommandFailure) -> [LinkOptions] {
        var links: [LinkOptions] = []
        let sections = try root.sections("links", keys: keys)
        for section in sections {
            var link = LinkOptions(
                name: try section.name("name"), address: try section.addressWithPort("address"),
                isLive: try section.choice("mode") == NodeFile.Mode.live)
            guard !links.contains(where: { $0.name == link.name }) else {
                throw section.failure(
                    "name", "two links are called \(link.name)", remedy: "name one differently")
            }
            link.answerTimeout = try section.duration("answer_timeout", else: link.answerTimeout)
            link.quietPeriod = try section.duration("quiet_period", else: link.quietPeriod)
            link.connectTimeout = try section.duration(
                "connect_timeout", else: link.connectTimeout)
            link.echoInterval = try section.duration("echo_interval", else: link.echoInterval)
            link.currencies = try currencies(section)
            if section.has("acquirer_id") {
                link.acquirerID = try section.value(
                    "acquirer_id", expecting: "the acquirer's number, of 1 to 11 digits"
                ) { text in
                    UInt64(text).flatMap { $0 <= LinkOptions.acquirerIDMaximum ? $0 : nil }
                }
            }
            link.wantsCardInAdvices = try section.flag(
                "card_in_advices", else: link.wantsCardInAdvices)
            links.append(link)
        }
        guard !links.isEmpty else {
            throw root.failure(
                "links", "a node without a link takes no payment",
                remedy: "add an acquirer's name, address and mode")
        }
        return links
    }

    /// `currency_exponents`: such as `isk: 2`, for an acquirer that counts in hundredths.
    private static func currencies(
        _ link: ConfigurationSection
    ) throws(CommandFailure) -> AcquirerCurrencies {
        let key = "currency_exponents"
        guard link.has(key) else { return .standard }
        let section = try link.section(key, keys: Currency.all.map(\.code))
        var exponents: [Currency: Int] = [:]
        for currency in Currency.all where section.has(currency.code) {
            exponents[currency] = try section.integer(currency.code, in: 0...4)
        }
        guard let currencies = AcquirerCurrencies(exponents: exponents) else {
            preconditionFailure("an exponent of 0 to 4 was refused")
        }
        return currencies
    }
}
