import ConfigText
import Environment
import ISO8583
import ISO8583Link
import Links
import MAC
import Vault

/// The keys of an ISO 8583 link that say how its host is reached, and what protects the messages.
enum HostLinkPart {
    static let keys = [
        "spare_addresses", "tls", "insecure_plaintext", "mac_key", "previous_mac_key",
        "mac_key_file",
    ]

    /// Two data centres with a few front ends each. A round over all takes a timeout for each.
    private static let spareCountMax = 7

    static func read(
        _ section: ConfigurationSection, of link: LinkOptions, folder: String,
        _ environment: DeploymentEnvironment, _ vault: VaultSetting
    ) throws(CommandFailure) -> HostLinkOptions {
        var host = link.host
        host.spareAddresses = try spareAddresses(section, besides: link.address)
        host.tls = try tls(section, folder: folder)
        host.allowsPlaintext = try section.flag("insecure_plaintext", else: false)
        if host.tls != nil, host.allowsPlaintext {
            throw section.failure(
                "insecure_plaintext", "the link has TLS", remedy: "remove one of the two keys")
        }
        if link.isLive, section.has("dialect"), host.tls == nil, !host.allowsPlaintext {
            throw section.failure(
                "dialect", "this live link would send card numbers unencrypted",
                remedy: "add tls (docs/reference/links/iso8583.md); if a tunnel encrypts the "
                    + "whole way, set insecure_plaintext: true")
        }
        host.macKey = try macKey(section, of: link, folder: folder, environment, vault)
        if section.has("previous_mac_key") {
            host.previousMACKey = try label(section, "previous_mac_key")
            guard section.has("mac_key"), host.previousMACKey != host.macKey else {
                throw section.failure(
                    "previous_mac_key", "it needs another key as mac_key",
                    remedy: "name the new key there, or remove this one")
            }
        }
        return host
    }

    private static func spareAddresses(
        _ section: ConfigurationSection, besides own: SocketAddress
    ) throws(CommandFailure) -> [SocketAddress] {
        let key = "spare_addresses"
        guard section.has(key) else { return [] }
        let addresses = try section.list(key, expecting: "a list of HOST:PORT") { text in
            (try? AddressText.read(text)).flatMap { $0.port > 0 ? $0 : nil }
        }
        guard addresses.count <= spareCountMax else {
            throw section.failure(
                key, "there are more than \(spareCountMax)", remedy: "keep the nearest ones")
        }
        guard Set(addresses + [own]).count == addresses.count + 1 else {
            throw section.failure(key, "an address is listed twice", remedy: "name each one once")
        }
        return addresses
    }

    private static func tls(
        _ link: ConfigurationSection, folder: String
    ) throws(CommandFailure) -> HostLinkOptions.TLS? {
        guard link.has("tls") else { return nil }
        let tls = try link.section(
            "tls", keys: ["authorities", "server_name", "certificate", "key"])
        for (key, other) in [("certificate", "key"), ("key", "certificate")]
        where tls.hasPath(key) && !tls.hasPath(other) {
            throw tls.failure(key, "\(other) is missing beside it", remedy: "name both files")
        }
        var name: String?
        if tls.has("server_name") {
            name = try tls.value("server_name", expecting: "a host's name, without a port") {
                // A leading dot would make OpenSSL accept any name below it.
                $0.hasPrefix(".") ? nil : (try? AddressText.read($0 + ":1"))?.host
            }
        }
        return HostLinkOptions.TLS(
            authorities: try tls.optionalPath("authorities", from: folder), serverName: name,
            certificate: try tls.optionalPath("certificate", from: folder),
            key: try tls.optionalPath("key", from: folder))
    }

    private static func macKey(
        _ section: ConfigurationSection, of link: LinkOptions, folder: String,
        _ environment: DeploymentEnvironment, _ vault: VaultSetting
    ) throws(CommandFailure) -> HostLinkOptions.KeyPlace? {
        let given = ["mac_key"].filter(section.has) + ["mac_key_file"].filter(section.hasPath)
        guard link.dialect?.mac != nil else {
            guard let key = given.first else { return nil }
            throw section.failure(
                key, "the link's dialect has no MAC", remedy: "remove it, or add mac to the dialect"
            )
        }
        guard let key = given.last else {
            throw section.failure(
                "dialect", "the dialect has a MAC, but the link has no MAC key",
                remedy: "add mac_key: LABEL, and run sunny links mac-key import")
        }
        guard given.count == 1 else {
            throw section.failure(key, "mac_key is set too", remedy: "remove one of them")
        }
        guard key == "mac_key" else {
            guard environment == .development else {
                throw section.failure(
                    key, "outside development a MAC key belongs in the HSM",
                    remedy: "set mac_key: LABEL, and run sunny links mac-key import")
            }
            return .file(try section.path(key, from: folder))
        }
        guard case .pkcs11 = vault else {
            throw section.failure(
                key, "this node has no HSM",
                remedy: "configure vault.pkcs11 (docs/operate/vault.md), or name a mac_key_file")
        }
        return try label(section, key)
    }

    private static func label(
        _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> HostLinkOptions.KeyPlace {
        try section.value(key, expecting: "a label of \(MACKeyLabel.rule)") {
            MACKeyLabel.isValid($0) ? .hsm(label: $0) : nil
        }
    }

    static func effective(_ host: HostLinkOptions) -> [ConfigurationTree.Pair] {
        var pairs: [(String, ConfigurationTree)] = []
        if !host.spareAddresses.isEmpty {
            pairs.append(("spare_addresses", .list(host.spareAddresses.map { .text("\($0)") })))
        }
        if let tls = host.tls {
            let texts = [
                ("authorities", tls.authorities), ("server_name", tls.serverName),
                ("certificate", tls.certificate), ("key", tls.key),
            ]
            let present = texts.compactMap { key, text in
                text.map { ConfigurationTree.Pair(key: key, value: .text($0)) }
            }
            pairs.append(("tls", .mapping(present)))
        }
        if host.allowsPlaintext { pairs.append(("insecure_plaintext", .flag(true))) }
        for (key, place) in [("mac_key", host.macKey), ("previous_mac_key", host.previousMACKey)] {
            switch place {
            case .hsm(let label)?: pairs.append((key, .text(label)))
            case .file(let path)?: pairs.append((key + "_file", .text(path)))
            case nil: break
            }
        }
        return pairs.map { ConfigurationTree.Pair(key: $0, value: $1) }
    }
}
