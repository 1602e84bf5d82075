import ConfigText
import Firewall
import WebWire

/// The section `firewall`: the node's files and sources. Rules are the cluster's.
package struct FirewallPart: Hashable, Sendable {
    package struct CrowdSec: Hashable, Sendable {
        package let url: String
        package let keyFile: String
        package let authorities: String?
    }

    /// Files of older releases lack the key, so that an upgraded cluster only reports.
    private(set) var mode = FirewallMode.report
    /// The folder of the rules; nil when they are off.
    package private(set) var coreRuleSet: String? = "/usr/share/modsecurity-crs/rules"
    package private(set) var countries: String?
    package private(set) var networks: String?
    package private(set) var crowdSec: CrowdSec?

    private init() {}

    init(_ root: ConfigurationSection, folder: String) throws(CommandFailure) {
        guard root.has("firewall") else { return }
        let section = try root.section(
            "firewall", keys: ["mode", "core_rule_set", "countries", "networks", "crowdsec"])
        mode = try section.choice("mode", else: mode)
        if section.has("core_rule_set") {
            let isOff = try section.value("core_rule_set", expecting: "a folder, or off") {
                ["off", "false", "no", "none"].contains($0.lowercased())
            }
            coreRuleSet =
                isOff ? nil : try section.optionalPath("core_rule_set", from: folder) ?? coreRuleSet
        }
        countries = try section.optionalPath("countries", from: folder)
        networks = try section.optionalPath("networks", from: folder)
        guard section.has("crowdsec") else { return }
        let source = try section.section("crowdsec", keys: ["url", "key_file", "authorities"])
        crowdSec = CrowdSec(
            url: try source.value("url", expecting: "a URL with http:// or https://") {
                HTTPURL($0) == nil ? nil : $0
            }, keyFile: try source.path("key_file", from: folder),
            authorities: try source.optionalPath("authorities", from: folder))
    }

    /// Nil with all defaults, so that a file modelled on this one suits the previous release too.
    var tree: ConfigurationTree? {
        guard self != FirewallPart() else { return nil }
        var tree = ConfigurationTree.texts([
            ("mode", mode.rawValue), ("core_rule_set", coreRuleSet ?? "off"),
            ("countries", countries), ("networks", networks),
        ])
        tree["crowdsec"] = crowdSec.map {
            .texts([("url", $0.url), ("key_file", $0.keyFile), ("authorities", $0.authorities)])
        }
        return tree
    }
}
