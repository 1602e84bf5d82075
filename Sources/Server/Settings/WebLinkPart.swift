import ConfigText
import Connectors
import Environment
import Links
import NodeTLS
import Payments
import WebWire

/// The keys of a link whose processor is reached over HTTPS.
enum WebLinkPart {
    static let keys = [
        "addresses", "authority", "paid_to", "card_numbers", "omit_parameters",
        "requests_per_second", "external_settlement",
    ]

    private enum PaidTo: String, CaseIterable {
        case gateway, merchant
    }

    private static let otherServices = WebCall.Service.allCases.filter { $0 != .payments }

    static func read(
        _ section: ConfigurationSection, _ kind: String, _ connector: any WebConnector,
        folder: String
    ) throws(CommandFailure) -> LinkOptions {
        var addresses: [WebCall.Service: HTTPURL] = [:]
        addresses[.payments] = try url(section, "address")
        if section.has("addresses") {
            let others = try section.section("addresses", keys: otherServices.map(\.rawValue))
            for service in otherServices { addresses[service] = try url(others, service.rawValue) }
        }
        guard
            var link = LinkOptions(
                name: try section.name("name"), kind: kind, connector,
                isLive: try section.choice("mode") == NodeFile.Mode.live, addresses: addresses),
            var web = link.web
        else {
            throw section.failure(
                "address", "each account of \(kind) has its own address in this mode",
                remedy: "write the URL that the processor shows for yours")
        }
        let paidTo = try section.choice("paid_to", else: PaidTo.gateway)
        link.payee = paidTo == .merchant ? .merchant : .gateway
        link.takesCardNumbers = try section.flag("card_numbers", else: link.takesCardNumbers)
        link.hasExternalSettlement = try section.flag("external_settlement", else: false)
        if kind == "adyen", link.isLive, !section.has("external_settlement") {
            link.hasExternalSettlement = nil
        }
        if link.hasExternalSettlement == true, kind != "adyen" {
            throw section.failure(
                "external_settlement", "only a link of kind adyen has this setting",
                remedy: "remove it")
        }
        if section.has("omit_parameters") {
            let known = connector.abilities.parametersOnRequest
            let names = known.isEmpty ? "\(kind) has none" : known.joined(separator: ", ")
            link.omittedParameters = try section.list(
                "omit_parameters",
                expecting: "parameters that the processor enables on request (\(names))"
            ) { known.contains($0) ? $0 : nil }
        }
        if section.has("requests_per_second") {
            web.requestsPerSecond = try section.integer("requests_per_second", in: 1...1_000_000)
        }
        web.authority = try section.optionalPath("authority", from: folder)
        do throws(CredentialError) {
            if web.addresses.values.contains(where: \.isSecure) {
                web.channels = try WebChannels(authority: web.authority)
            }
        } catch {
            throw section.failure(
                "authority", "no certificate can be read from \(web.authority ?? "the system")",
                remedy: "name a readable file of PEM certificates")
        }
        link.web = web
        return link
    }

    /// Nil without the key. Its text is not repeated, as a URL may hold a password.
    private static func url(
        _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> HTTPURL? {
        guard section.has(key) else { return nil }
        let text = try section.value(key, expecting: "a URL") { $0 }
        guard let url = HTTPURL(text), !url.target.contains("?") else {
            throw section.failure(
                key, "this is not a server's URL", remedy: "write https://HOST or https://HOST/PATH"
            )
        }
        guard url.isSecure || SocketAddress(url).isLoopback else {
            throw section.failure(
                key, "keys and cards would cross the network unencrypted",
                remedy: "write https://; http:// is for this machine only")
        }
        return url
    }

    /// Nil for a link of another kind.
    static func effective(_ link: LinkOptions) -> [ConfigurationTree.Pair]? {
        guard let web = link.web, let kind = link.webKind else { return nil }
        let others = otherServices.compactMap { service in
            web.addresses[service].map {
                ConfigurationTree.Pair(key: service.rawValue, value: .text($0.text))
            }
        }
        let omitted = link.omittedParameters.map(ConfigurationTree.text)
        let isExternal = kind == "adyen" ? link.hasExternalSettlement : nil
        let values: [(String, ConfigurationTree?)] = [
            ("kind", .text(kind)), ("addresses", .mapping(others)),
            ("authority", web.authority.map { .text($0) }),
            ("paid_to", .text(link.payee == .merchant ? "merchant" : "gateway")),
            ("card_numbers", .flag(link.takesCardNumbers)),
            ("external_settlement", isExternal.map { .flag($0) }),
            ("omit_parameters", omitted.isEmpty ? nil : .list(omitted)),
            ("requests_per_second", web.requestsPerSecond.map { .number($0) }),
        ]
        return values.compactMap { key, value in value.map { .init(key: key, value: $0) } }
    }
}
