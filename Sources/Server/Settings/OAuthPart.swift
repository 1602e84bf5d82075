import ConfigText
import WebWire

/// The section `oauth`.
enum OAuthPart {
    static func origins(_ root: ConfigurationSection) throws(CommandFailure) -> [String] {
        guard root.has("oauth") else { return [] }
        return try root.section("oauth", keys: ["origins"]).list(
            "origins", expecting: "an address without a path, such as https://pay.example"
        ) { HTTPURL($0)?.target == "/" ? $0 : nil }
    }

    static func tree(_ origins: [String]) -> ConfigurationTree? {
        origins.isEmpty ? nil : ["origins": .list(origins.map { .text($0) })]
    }
}
