import Gateway
package import Node
package import Payments
package import Primitives
package import Records
import Settings

/// `/admin/merchants`: the accounts of the cluster, for operators and scripts.
package struct MerchantsPage: Codable, Sendable {
    package struct Key: Codable, Sendable {
        package let number: Int
        /// `test` or `live`.
        package let mode: String
        package let name: String
        /// The last characters, or all of a publishable key; left out for a key of the nodes'
        /// files.
        package let hint: String?
        /// `all`, `publishable`, or resources such as `refunds:write`.
        package let access: [String]
        package let created: String
        /// When it stops working, or did; left out where nothing ends it.
        package let ends: String?
        package let isValid: Bool
        /// Left out where it is unknown.
        package let createdBy: String?
    }

    /// Each part is left out where it is not set.
    package struct Address: Codable, Sendable {
        package let line1: String?
        package let line2: String?
        package let city: String?
        package let postalCode: String?
        package let state: String?
    }

    /// A merchant's identity at one link, as its next payment would have it.
    package struct Identity: Codable, Sendable {
        package let link: String
        package let merchantNumber: String?
        package let category: String?
        /// With ranges, as they are typed.
        package let terminals: String?
        package let terminalCount: Int
        /// Whether an operator has entered any of it; the rest is of the nodes' files.
        package let isEntered: Bool
        /// False while a part is missing, or the link has no key `identity`.
        package let isInUse: Bool
    }

    package struct Price: Codable, Sendable {
        let method: String
        let origin: String?
        package let basisPoints: Int64
        package let fixedMinorUnits: Int64

        /// Such as `domestic card`.
        package var subject: String { origin.map { "\($0) \(method)" } ?? method }

        fileprivate init(_ price: MethodPrice) {
            (method, origin) = (price.method.name, price.origin?.name)
            (basisPoints, fixedMinorUnits) = (price.basisPoints, price.fixedMinorUnits)
        }
    }

    package struct Merchant: Codable, Sendable {
        package let id: String
        package let name: String
        package let created: String
        /// Left out while it is open.
        package let closed: String?
        /// Counts the changes.
        package let version: UInt64
        /// Whether its settings are those of the nodes' files.
        package let followsFiles: Bool
        package let basisPoints: Int64
        package let fixedMinorUnits: Int64
        package let disputeMinorUnits: Int64
        /// Of those two; left out where it is that of each charge.
        package let feeCurrency: String?
        /// How far refunds may take the balance below zero: `none`, a number, or one for
        /// currencies.
        package let testBalanceLimit: String
        package let liveBalanceLimit: String
        /// Declines of a card and of an address within an hour, and requests with a key within a
        /// second; left out for the usual number.
        package let cardDeclines: Int?
        package let addressDeclines: Int?
        package let keyRequests: Int?
        package let keys: [Key]
        /// These are left out where they are not set.
        package let country: String?
        package let address: Address?
        package let taxId: String?
        package let identities: [Identity]?
        package let prices: [Price]?
        /// From the guard against card numbers.
        package let exemptFields: [String]?
        /// Their names; `/admin/controls` has their terms and reasons.
        package let controls: [String]?
        /// Other charges are converted to the first.
        package let settlementCurrencies: [String]?
        package let conversionBasisPoints: Int64?
    }

    package let merchants: [Merchant]

    /// Nil when a shard does not answer.
    package init?(_ node: Node) async {
        guard let accounts = await MerchantAccounts(node).accounts() else { return nil }
        let now = await node.now
        let links = node.router.identities
        merchants = accounts.map { Merchant($0, now: now, links: links) }
    }
}

extension MerchantsPage.Merchant {
    package init(_ account: Account, now: Timestamp, links: [String: LinkIdentities]) {
        let profile = account.settings.profile
        func part(_ part: MerchantProfile.Part) -> String? {
            profile[part].isEmpty ? nil : profile[part]
        }
        (country, taxId) = (part(.country), part(.taxID))
        let lines = [part(.line1), part(.line2), part(.city), part(.postalCode), part(.state)]
        address =
            lines.allSatisfy { $0 == nil }
            ? nil
            : MerchantsPage.Address(
                line1: lines[0], line2: lines[1], city: lines[2], postalCode: lines[3],
                state: lines[4])
        let names = Set(links.keys).union(account.identities.map(\.link)).sorted()
        identities = names.isEmpty ? nil : names.map { .init(of: account, at: $0, links[$0]) }
        exemptFields = account.exemptFields.isEmpty ? nil : account.exemptFields.map(\.name)
        prices = account.settings.prices.isEmpty ? nil : account.settings.prices.map { .init($0) }
        let kinds = account.controls.all.map(\.terms.kind.rawValue)
        controls = kinds.isEmpty ? nil : kinds
        id = "\(account.id)"
        name = account.settings.name
        created = CivilText.text(account.created)
        closed = account.closed.map { CivilText.text($0) }
        version = account.version
        settlementCurrencies = account.settings.settlement?.currencies.map(\.code)
        conversionBasisPoints = account.settings.settlement?.feeBasisPoints
        followsFiles = account.followsFiles
        basisPoints = account.settings.fees.basisPoints
        fixedMinorUnits = account.settings.fees.fixedMinorUnits
        disputeMinorUnits = account.settings.fees.disputeMinorUnits
        feeCurrency = account.settings.fees.currency?.code
        testBalanceLimit = Self.text(account.settings.testBalanceLimit)
        liveBalanceLimit = Self.text(account.settings.liveBalanceLimit)
        cardDeclines = account.settings.limits.cardDeclines
        addressDeclines = account.settings.limits.addressDeclines
        keyRequests = account.settings.limits.keyRequests
        keys = account.keys.map { key in
            MerchantsPage.Key(
                number: key.number, mode: key.isLive ? "live" : "test", name: key.name,
                hint: key.isOfFile ? nil : key.hint, access: AccessText.words(key.access),
                created: CivilText.text(key.created), ends: key.ends.map { CivilText.text($0) },
                isValid: key.isValid(at: now), createdBy: key.maker?.text)
        }
    }

    private static func text(_ limit: BalanceLimit?) -> String {
        switch limit {
        case nil: "none"
        case .everywhere(let number)?: "\(number)"
        case .named(let numbers)?:
            numbers.sorted { $0.key < $1.key }.map { "\($0.key.code) \($0.value)" }
                .joined(separator: ", ")
        }
    }
}

/// The access of a key as text: `all`, `publishable`, or `refunds:write,charges:read`.
package enum AccessText {
    package static func words(_ access: KeyAccess) -> [String] {
        switch access {
        case .all: ["all"]
        case .publishable: ["publishable"]
        case .only(let grants):
            grants.map { "\($0.resource.name):\($0.allowsWriting ? "write" : "read")" }
        }
    }

    /// Nil for a word that is none.
    package static func access(_ text: String) -> KeyAccess? {
        guard text != "all" else { return .all }
        guard text != "publishable" else { return .publishable }
        var grants: [KeyAccess.Grant] = []
        for word in text.split(separator: ",", omittingEmptySubsequences: false) {
            let parts = word.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2, ["read", "write"].contains(parts[1]),
                let resource = APIResource.allCases.first(where: { $0.name == parts[0] })
            else { return nil }
            grants.append(KeyAccess.Grant(resource, allowsWriting: parts[1] == "write"))
        }
        return .only(grants)
    }
}

extension MerchantsPage.Address {
    package var text: String {
        let place = [postalCode, city].compactMap { $0 }.joined(separator: " ")
        return [line1, line2, place.isEmpty ? nil : place, state].compactMap { $0 }
            .joined(separator: ", ")
    }
}

extension MerchantsPage.Identity {
    fileprivate init(of account: Account, at link: String, _ given: LinkIdentities?) {
        let entered = account.identity(at: link)
        let whole =
            given?.identity(of: account.id, assigned: entered) ?? entered ?? AcquirerIdentity()
        self.init(
            link: link, merchantNumber: whole.merchantNumber, category: whole.category,
            terminals: whole.terminals.isEmpty ? nil : whole.terminalsText,
            terminalCount: whole.terminals.count, isEntered: entered != nil,
            isInUse: given != nil && whole.isComplete)
    }
}
