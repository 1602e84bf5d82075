import Admin
import ArgumentParser
import CommandKit
import ConfigText
import MerchantAPI

struct MerchantsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "merchants", abstract: "Create, list, change and close merchants.",
        discussion: """
            EXAMPLE:
              sunny merchants create --name "Corner Shop" --dir /tmp/shop
              sunny merchants list --dir /tmp/shop
              sunny merchants update --merchant acct_1a0… --basis-points 250 --dir /tmp/shop

            The cluster stores the merchants, and any node accepts a change. Changes need an \
            operator's certificate, and appear in the audit log.
            """,
        subcommands: [
            MerchantsCreateCommand.self, MerchantsListCommand.self, MerchantsShowCommand.self,
            MerchantsUpdateCommand.self, MerchantsAssignCommand.self, MerchantsExemptCommand.self,
            MerchantsPriceCommand.self, MerchantsStatementCommand.self,
            MerchantsCloseCommand.self, MerchantsReopenCommand.self, MerchantsExposureCommand.self,
        ])
}

/// The settings of a merchant.
struct MerchantSettingsOptions: ParsableArguments {
    @Option(
        help: """
            The percentage fee, in basis points: 250 is 2.5%. [default: fees of the configuration]
            """)
    var basisPoints: Int?

    @Option(
        help: """
            The fixed fee, in minor units of the first settlement currency. Without one, the \
            charge's currency applies.
            """)
    var fixedMinorUnits: Int?

    @Option(help: "The dispute fee, in the same minor units as the fixed fee.")
    var disputeMinorUnits: Int?

    @Option(
        help: """
            The settlement currencies, such as eur,usd. Charges in other currencies are converted \
            to the first. The value none turns conversion off.
            """)
    var settlementCurrencies: String?

    @Option(help: "The currency conversion fee, in basis points. [default: 100]")
    var conversionBasisPoints: Int?

    @Option(
        help: "The amount by which refunds may overdraw the test balance, in minor units, or none.")
    var testBalanceLimit: String?

    @Option(
        help: "The amount by which refunds may overdraw the live balance, in minor units, or none.")
    var liveBalanceLimit: String?

    @Option(help: "The limit of declines per card and hour. The value usual restores the default.")
    var cardDeclines: String?

    @Option(help: "The limit of declines per IP address and hour, or usual for the default.")
    var addressDeclines: String?

    @Option(
        help: """
            The rate limit per API key and node, in requests a second, or usual for the default.
            """)
    var keyRequests: String?

    @OptionGroup var profile: MerchantProfileOptions

    var input: MerchantInput {
        var input = MerchantInput()
        (input.line1, input.line2, input.city) = (profile.line1, profile.line2, profile.city)
        (input.postalCode, input.state) = (profile.postalCode, profile.state)
        (input.country, input.taxId) = (profile.country, profile.taxId)
        (input.cardDeclines, input.addressDeclines) = (cardDeclines, addressDeclines)
        (input.keyRequests, input.settlementCurrencies) = (keyRequests, settlementCurrencies)
        (input.conversionBasisPoints, input.basisPoints) = (conversionBasisPoints, basisPoints)
        (input.fixedMinorUnits, input.disputeMinorUnits) = (fixedMinorUnits, disputeMinorUnits)
        (input.testBalanceLimit, input.liveBalanceLimit) = (testBalanceLimit, liveBalanceLimit)
        return input
    }

    func validate() throws {
        let fees: [(String, Int?, ClosedRange<Int>)] = [
            ("--basis-points", basisPoints, 0...10_000),
            ("--conversion-basis-points", conversionBasisPoints, 0...10_000),
            ("--fixed-minor-units", fixedMinorUnits, 0...100_000),
            ("--dispute-minor-units", disputeMinorUnits, 0...10_000_000),
        ]
        for (name, value, range) in fees {
            guard let value, !range.contains(value) else { continue }
            throw ValidationError("\(name) takes \(range.lowerBound) to \(range.upperBound)")
        }
        for limit in [testBalanceLimit, liveBalanceLimit].compactMap({ $0 }) {
            guard limit != "none", Int64(limit).map({ $0 < 0 }) ?? true else { continue }
            throw ValidationError("a balance limit must be none, or a number of at least 0")
        }
        for limit in [cardDeclines, addressDeclines, keyRequests].compactMap({ $0 }) {
            guard limit != "usual", !(Int(limit).map { (1...1_000_000_000).contains($0) } ?? false)
            else { continue }
            throw ValidationError("a rate limit must be usual, or a number from 1 to 1000000000")
        }
    }
}

struct MerchantsCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a merchant, with its first secret key.",
        discussion: """
            EXAMPLE:
              sunny merchants create --name "Corner Shop" --dir /tmp/shop

            The secret key is shown only once, and --mode sets its mode. Create more keys, \
            including publishable keys for browsers, with `sunny keys create`.
            """)

    @Option(help: "The merchant's name. Card statements show it in ASCII letters.")
    var name: String

    @Option(
        help: """
            The jurisdiction that stores the merchant's cards (data residency). [default: any \
            jurisdiction]
            """)
    var jurisdiction: String?

    @OptionGroup var mode: ModeOption
    @OptionGroup var settings: MerchantSettingsOptions
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let merchant: MerchantsPage.Merchant
        /// Shown this once.
        let secretKey: String
    }

    func run() throws {
        var input = settings.input
        (input.name, input.jurisdiction) = (name, jurisdiction)
        let made = try node.changeMerchant(.create, input)
        let key = try NewKey(of: made.id, mode: mode.value)
        let merchant = try node.changeMerchant(.add, key.input(of: made.id, name: "first key"))
        output.tell(
            Report(merchant: merchant, secretKey: key.text),
            """
            \(name) is the merchant \(merchant.id).\(MerchantText.statementNote(name))\
            \(MerchantText.controls(merchant))

            Secret key for \(mode.value) mode, shown this once: \(key.text)
            """)
        if mode.isDefault {
            mode.value.warnIfWithoutLink(
                at: node, remedy: "run sunny keys create --merchant \(merchant.id)")
        }
    }
}

struct MerchantsListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the merchants.",
        discussion: """
            EXAMPLE:
              sunny merchants list --dir /tmp/shop
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: MerchantsPage = try node.page("merchants")
        output.tell(page.merchants, MerchantText.list(page.merchants))
    }
}

struct MerchantsShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show a merchant and its keys.",
        discussion: """
            EXAMPLE:
              sunny merchants show --merchant acct_1a0… --dir /tmp/shop
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let found = try node.merchant(merchant)
        let money = "For its balances and debts: sunny merchants exposure --merchant \(found.id)"
        output.tell(found, MerchantText.text(found) + "\n\n" + money)
    }
}

struct MerchantsUpdateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update", abstract: "Change a merchant's name, address, fees and limits.",
        discussion: """
            EXAMPLE:
              sunny merchants update --merchant acct_1a0… --basis-points 250 --dir /tmp/shop

            New fees apply to payments that are approved afterwards. After an update, a merchant \
            from the nodes' configuration files no longer follows the settings in those files.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Option(help: "The merchant's name. Card statements show it in ASCII letters.")
    var name: String?

    @OptionGroup var settings: MerchantSettingsOptions
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard name != nil || settings.input != MerchantInput() else {
            throw ValidationError("give at least one setting to change, such as --basis-points 250")
        }
    }

    func run() throws {
        var input = settings.input
        (input.merchant, input.name) = (merchant, name)
        let changed = try node.changeMerchant(.update, input)
        output.tell(changed, MerchantText.text(changed))
    }
}

/// Tables about merchants, for operators.
enum MerchantText {
    static func list(_ merchants: [MerchantsPage.Merchant]) -> String {
        var table = TextTable("MERCHANT", "NAME", "FEE", "KEYS", "SETTINGS", "CREATED")
        for merchant in merchants {
            table.add(
                merchant.id, merchant.name, fee(merchant),
                merchant.closed == nil ? "\(merchant.keys.count(where: \.isValid))" : "closed",
                merchant.followsFiles ? "of the files" : "own", merchant.created)
        }
        return table.text
    }

    static func text(_ merchant: MerchantsPage.Merchant) -> String {
        var table = TextTable("KEY", "MODE", "NAME", "ENDS IN", "ACCESS", "CREATED", "VALID")
        for key in merchant.keys {
            let cut = key.access == ["publishable"] ? "" : "…"
            table.add(
                "\(key.number)", key.mode, key.name, key.hint.map { cut + $0 } ?? "-",
                key.access.joined(separator: " "), key.created, validity(key))
        }
        return """
            \(merchant.id)  \(merchant.name)\(statementNote(merchant.name))\(profile(merchant))
            fee \(fee(merchant)), for a dispute \(merchant.disputeMinorUnits), in minor units of \
            \(merchant.feeCurrency ?? "the charge's currency")\(prices(merchant))\
            \(settlement(merchant))
            balance limit: test \(merchant.testBalanceLimit), live \(merchant.liveBalanceLimit)
            declines an hour: of a card \(text(merchant.cardDeclines)), of an address \
            \(text(merchant.addressDeclines)); requests a second: \(text(merchant.keyRequests))\
            \(exemptions(merchant))

            \(table.text)\(identities(merchant.identities ?? []))
            """
    }

    private static func profile(_ merchant: MerchantsPage.Merchant) -> String {
        let place = [merchant.address?.text, merchant.country].compactMap { $0 }
        let text: String =
            (place.isEmpty ? "" : "\n" + place.joined(separator: ", "))
            + (merchant.taxId.map { "\ntax id \($0)" } ?? "")
            + (merchant.closed.map { "\nclosed since \($0)" } ?? "")
        return text + controls(merchant)
    }

    fileprivate static func controls(_ merchant: MerchantsPage.Merchant) -> String {
        guard let names = merchant.controls else { return "" }
        return "\ncontrols: \(names.joined(separator: ", ")); see sunny controls show"
    }

    private static func exemptions(_ merchant: MerchantsPage.Merchant) -> String {
        guard let fields = merchant.exemptFields else { return "" }
        return "\nexempt from the guard against card numbers: " + fields.joined(separator: ", ")
    }

    private static func identities(_ identities: [MerchantsPage.Identity]) -> String {
        guard !identities.isEmpty else { return "" }
        var table = TextTable("LINK", "MERCHANT NUMBER", "CATEGORY", "FROM", "IN USE", "TERMINALS")
        for one in identities {
            table.add(
                one.link, one.merchantNumber ?? "-", one.category ?? "-",
                one.isEntered ? "an operator" : "the files", one.isInUse ? "yes" : "no",
                one.terminals ?? "-")
        }
        return "\n\n" + table.text
    }

    /// A further line, where statements do not show the name as it is.
    static func statementNote(_ name: String) -> String {
        guard let shown = StatementText.make(name: name) else {
            return "\nCard statements show no name: give one in Latin letters with "
                + "sunny merchants update --name."
        }
        return shown == name ? "" : "\nCard statements show: \(shown)"
    }

    private static func text(_ limit: Int?) -> String { limit.map { "\($0)" } ?? "usual" }

    private static func validity(_ key: MerchantsPage.Key) -> String {
        switch (key.isValid, key.ends) {
        case (true, nil): "yes"
        case (true, let end?): "until \(end)"
        case (false, let end): "ended \(end ?? "")"
        }
    }

    private static func fee(_ merchant: MerchantsPage.Merchant) -> String {
        "\(percent(merchant.basisPoints)) + \(merchant.fixedMinorUnits)"
    }

    private static func prices(_ merchant: MerchantsPage.Merchant) -> String {
        (merchant.prices ?? []).map {
            "\nfee for \($0.subject): \(percent($0.basisPoints)) + \($0.fixedMinorUnits)"
        }.joined()
    }

    private static func settlement(_ merchant: MerchantsPage.Merchant) -> String {
        guard let all = merchant.settlementCurrencies, let first = all.first else { return "" }
        return "\nsettles in \(all.joined(separator: ", ")); other charges are converted to "
            + "\(first) for \(percent(merchant.conversionBasisPoints ?? 0))"
    }

    private static func percent(_ basisPoints: Int64) -> String {
        PercentText.text(Double(basisPoints) / 10_000)
    }
}

extension AdminOption {
    func merchant(_ id: String) throws(CommandFailure) -> MerchantsPage.Merchant {
        let page: MerchantsPage = try page("merchants")
        if let found = page.merchants.first(where: { $0.id == id }) { return found }
        throw CommandFailure(
            .usage, "there is no merchant \(id)",
            remedy: Spelling.nearest(to: id, among: page.merchants.map(\.id))
                .map { "did you mean \($0)?" } ?? "sunny merchants list shows the merchants")
    }
}
