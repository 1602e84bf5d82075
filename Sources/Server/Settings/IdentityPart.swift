import ConfigText
import ISO8583
import ISO8583Link
import Links
import Payments
import Primitives

/// The key `identity` of a link: the merchant numbers and terminals that its acquirer has assigned.
enum IdentityPart {
    static let key = "identity"
    private static let partKeys = ["merchant_number", "category", "terminals"]

    /// By link.
    static func read(
        _ root: ConfigurationSection, _ links: [LinkOptions], shardCount: Int
    ) throws(CommandFailure) -> [String: LinkIdentities] {
        var all: [String: LinkIdentities] = [:]
        let sections = try root.sections("links", keys: LinkPart.keys)
        for (place, link) in zip(sections, links) where place.has(key) {
            let section = try place.section(key, keys: partKeys + ["stan_max", "merchants"])
            var found = LinkIdentities(common: AcquirerIdentity())
            if let dialect = link.dialect {
                found.terminalLengthMax = dialect.longest(.terminal) ?? found.terminalLengthMax
                found.merchantNumberLengthMax =
                    dialect.longest(.merchantNumber) ?? found.merchantNumberLengthMax
                let digitCount = min(6, dialect.longest(.stan) ?? 6)
                found.stanMax = (0..<digitCount).reduce(0) { nines, _ in nines * 10 + 9 }
            }
            found.common = try identity(section, found)
            // Each shard needs a payment and what follows it.
            found.stanMax = try section.integer(
                "stan_max", in: min(2 * shardCount, found.stanMax)...found.stanMax,
                else: found.stanMax)
            let merchants =
                section.has("merchants")
                ? try section.sections("merchants", keys: ["id"] + partKeys) : []
            for merchant in merchants {
                let id = try merchant.value("id", expecting: "an account, acct_ and 17 characters")
                { MerchantID($0) }
                guard found.merchants[id] == nil else {
                    throw merchant.failure("id", "\(id) is listed twice", remedy: "make one entry")
                }
                let own = try identity(merchant, found)
                let whole = own.filled(from: found.common)
                let missing = zip(
                    partKeys,
                    [whole.merchantNumber == nil, whole.category == nil, whole.terminals.isEmpty]
                ).first { $0.1 }
                if let (name, _) = missing {
                    throw merchant.failure(
                        name, "neither this merchant nor the link has this setting",
                        remedy: "add it here, or under identity for all merchants")
                }
                found.merchants[id] = own
            }
            all[link.name] = found
        }
        return all
    }

    private static func identity(
        _ section: ConfigurationSection, _ link: LinkIdentities
    ) throws(CommandFailure) -> AcquirerIdentity {
        AcquirerIdentity(
            merchantNumber: try section.typed("merchant_number", link.merchantNumber(typed:)),
            category: try section.typed("category", LinkIdentities.category(typed:)),
            terminals: try section.typed("terminals", mayBeList: true, link.terminals(typed:)) ?? []
        )
    }

    static func effective(_ link: LinkIdentities) -> ConfigurationTree.Pair {
        func pairs(_ identity: AcquirerIdentity) -> [ConfigurationTree.Pair] {
            zip(partKeys, [identity.merchantNumber, identity.category, identity.terminalsText])
                .compactMap { key, text in
                    text.flatMap { $0.isEmpty ? nil : .init(key: key, value: .text($0)) }
                }
        }
        let merchants = link.merchants.sorted { $0.key < $1.key }.map { id, identity in
            ConfigurationTree.mapping([.init(key: "id", value: .text("\(id)"))] + pairs(identity))
        }
        return .init(
            key: key,
            value: .mapping(
                pairs(link.common) + [.init(key: "stan_max", value: .number(link.stanMax))]
                    + (merchants.isEmpty ? [] : [.init(key: "merchants", value: .list(merchants))]))
        )
    }
}

/// The keys `country`, `address` and `tax_id` of a merchant.
enum ProfilePart {
    static let keys = ["country", "address", "tax_id"]
    private static let addressParts: [MerchantProfile.Part] = [
        .line1, .line2, .city, .postalCode, .state,
    ]

    static func read(_ merchant: ConfigurationSection) throws(CommandFailure) -> MerchantProfile {
        var profile = MerchantProfile()
        var places = [(merchant, MerchantProfile.Part.country), (merchant, .taxID)]
        if merchant.has("address") {
            let address = try merchant.section("address", keys: addressParts.map(\.rawValue))
            places += addressParts.map { (address, $0) }
        }
        for (section, part) in places {
            _ = try section.typed(part.rawValue) { (text) throws(TypingError) in
                try profile.set(part, typed: text)
            }
        }
        return profile
    }

    static func effective(_ profile: MerchantProfile) -> [ConfigurationTree.Pair] {
        func pairs(_ parts: [MerchantProfile.Part]) -> [ConfigurationTree.Pair] {
            parts.filter { !profile[$0].isEmpty }.map {
                .init(key: $0.rawValue, value: .text(profile[$0]))
            }
        }
        let address = pairs(addressParts)
        return pairs([.country])
            + (address.isEmpty ? [] : [.init(key: "address", value: .mapping(address))])
            + pairs([.taxID])
    }
}

extension ConfigurationSection {
    /// The value of a key as `read` takes it; nil when the key is absent.
    fileprivate func typed<Value>(
        _ key: String, mayBeList: Bool = false, _ read: (String) throws(TypingError) -> Value
    ) throws(CommandFailure) -> Value? {
        guard has(key) else { return nil }
        let items = mayBeList ? try? list(key, expecting: "") { $0 } : nil
        let text: String
        if let items {
            text = items.joined(separator: ",")
        } else {
            text = try value(key, expecting: mayBeList ? "a text, or a list of texts" : "a text") {
                $0
            }
        }
        do { return try read(text) } catch {
            throw failure(key, "\(error)", remedy: "correct the value")
        }
    }
}
