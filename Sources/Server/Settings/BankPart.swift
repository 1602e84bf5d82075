import Clearing
import ConfigText
import Gateway
import ISO20022
import Payments

/// The keys of a bank in a node's file that say how it is spoken to.
enum BankPart {
    private enum Format: String, CaseIterable { case sunny, iso20022 }

    private static let isoKeys = ["account", "order_version", "transfers"]
    private static let accountKeys = [
        "name", "iban", "bic", "town", "country", "currencies", "initiating_party", "debtor",
    ]
    static let keys = ["name", "mode", "folder", "format"] + isoKeys

    /// Nil for a bank that speaks Sunny's own format.
    static func profile(_ bank: ConfigurationSection, links: [String]) throws(CommandFailure)
        -> BankProfile?
    {
        let format = try bank.value("format", expecting: "sunny or iso20022", else: Format.sunny) {
            Format(rawValue: $0)
        }
        guard format == .iso20022 else {
            guard let key = isoKeys.first(where: bank.has) else { return nil }
            throw bank.failure(
                key, "a bank in Sunny's own format has no such setting",
                remedy: "remove it, or set format: iso20022")
        }
        let versions = BankProfile.OrderVersion.allCases.map(\.rawValue).joined(separator: " or ")
        let version = try bank.value("order_version", expecting: versions, else: .v09) {
            BankProfile.OrderVersion(rawValue: $0)
        }
        return try account(of: bank, version: version, payers: payers(bank, links: links))
    }

    /// The part `account` of a bank, or of a link that collects debits.
    static func account(
        of bank: ConfigurationSection, version: BankProfile.OrderVersion,
        payers: [BankProfile.Payer]
    ) throws(CommandFailure) -> BankProfile {
        let account = try bank.section("account", keys: accountKeys)
        let name = try account.value("name", expecting: "the name of the account's holder") { $0 }
        let number = try account.value("iban", expecting: "an IBAN, or ROUTING/ACCOUNT") { $0 }
        let (bic, town, country) = (
            try text(account, "bic"), try text(account, "town"), try text(account, "country")
        )
        let others = try otherAccounts(account)
        let ids = (try party(account, "initiating_party"), try party(account, "debtor"))
        do {
            var profile = try BankProfile(
                name: name, account: number, accounts: others, bic: bic, town: town,
                country: country, version: version, payers: payers)
            (profile.initiatorID, profile.debtorID) = ids
            return profile
        } catch {
            let key = error.key == "accounts" ? "currencies" : error.key
            throw (key == "transfers" ? bank : account).failure(
                key, error.problem, remedy: error.remedy)
        }
    }

    private static func party(_ account: ConfigurationSection, _ key: String) throws(CommandFailure)
        -> PartyID?
    {
        guard account.has(key) else { return nil }
        let section = try account.section(key, keys: ["id", "scheme", "issuer", "private"])
        let id = try section.value("id", expecting: "the id that the bank has assigned") { $0 }
        let (scheme, issuer) = (try text(section, "scheme"), try text(section, "issuer"))
        let isPrivate = try section.flag("private", else: false)
        do { return try PartyID(id, scheme: scheme, issuer: issuer, isPrivate: isPrivate) } catch {
            throw section.failure(error.key, error.problem, remedy: error.remedy)
        }
    }

    private static func text(_ section: ConfigurationSection, _ key: String) throws(CommandFailure)
        -> String?
    {
        section.has(key) ? try section.value(key, expecting: "a text") { $0 } : nil
    }

    private static func otherAccounts(_ account: ConfigurationSection) throws(CommandFailure)
        -> [Currency: String]
    {
        guard account.has("currencies") else { return [:] }
        let section = try account.section("currencies", keys: Currency.all.map(\.code))
        var numbers: [Currency: String] = [:]
        for currency in Currency.all { numbers[currency] = try text(section, currency.code) }
        return numbers
    }

    private static func payers(_ bank: ConfigurationSection, links: [String]) throws(CommandFailure)
        -> [BankProfile.Payer]
    {
        guard bank.has("transfers") else { return [] }
        var payers: [BankProfile.Payer] = []
        for section in try bank.sections("transfers", keys: ["link", "account", "text"]) {
            let link = try section.value("link", expecting: "the name of a link") { $0 }
            guard links.contains(link) else {
                let others = links.isEmpty ? "" : ", or name \(links.joined(separator: " or "))"
                throw section.failure(
                    "link", "no link with a folder of settlement files has this name",
                    remedy: "give that link the key folder\(others)")
            }
            payers.append(
                BankProfile.Payer(
                    link: link, account: try text(section, "account"),
                    text: try text(section, "text")))
        }
        return payers
    }

    static func effective(account profile: BankProfile) -> ConfigurationTree {
        let others = ConfigurationTree.texts(Currency.all.map { ($0.code, profile.accounts[$0]) })
        var tree = ConfigurationTree.texts(
            [
                ("name", profile.name), ("iban", profile.account), ("bic", profile.bic),
                ("town", profile.town), ("country", profile.country),
            ], and: profile.accounts.isEmpty ? [:] : ["currencies": others])
        for case (let key, let party?) in [
            ("initiating_party", profile.initiatorID), ("debtor", profile.debtorID),
        ] {
            tree[key] = .texts(
                [("id", party.id), ("scheme", party.scheme), ("issuer", party.issuer)],
                and: ["private": .flag(party.isPrivate)])
        }
        return tree
    }

    static func effective(_ bank: ClearingSource) -> ConfigurationTree {
        let texts = [
            ("name", bank.name), ("mode", bank.isLive ? "live" : "test"),
            ("folder", bank.folder.path),
            // A new node's file is made of this, and older releases refuse the key.
            ("format", bank.profile == nil ? nil : Format.iso20022.rawValue),
        ]
        guard let profile = bank.profile else { return .texts(texts) }
        let account = effective(account: profile)
        let transfers = profile.payers.map {
            ConfigurationTree.texts([("link", $0.link), ("account", $0.account), ("text", $0.text)])
        }
        return .texts(
            texts,
            and: [
                "account": account, "order_version": .text(profile.version.rawValue),
                "transfers": .list(transfers),
            ])
    }
}
