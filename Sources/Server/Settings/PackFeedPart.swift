import ConfigText
import WebWire

/// An item of `pack_feeds`: the address at which the newest version of one pack is published.
package struct PackFeedPart: Hashable, Sendable {
    /// The name of a rule pack, or another kind of packs.
    package let pack: String
    package let url: String
    package let authorities: String?
    package let interval: Duration
    /// The feed is stale once its pack was signed so many days ago.
    package let staleDays: Int

    static func all(_ root: ConfigurationSection, folder: String) throws(CommandFailure) -> [Self] {
        guard root.has("pack_feeds") else { return [] }
        let keys = ["pack", "url", "authorities", "interval", "stale_days"]
        var feeds: [Self] = []
        for item in try root.sections("pack_feeds", keys: keys) {
            let pack = try item.name("pack")
            guard !feeds.contains(where: { $0.pack == pack }) else {
                throw item.failure("pack", "\(pack) has a feed already", remedy: "remove one")
            }
            feeds.append(
                Self(
                    pack: pack,
                    url: try item.value("url", expecting: "a URL with http:// or https://") {
                        HTTPURL($0) == nil ? nil : $0
                    }, authorities: try item.optionalPath("authorities", from: folder),
                    interval: try item.duration("interval", else: .seconds(900)),
                    staleDays: try item.integer("stale_days", in: 1...400, else: 7)))
        }
        return feeds
    }

    var tree: ConfigurationTree {
        .texts(
            [
                ("pack", pack), ("url", url), ("authorities", authorities),
                ("interval", NodeFile.text(interval)),
            ], and: ["stale_days": .number(staleDays)])
    }
}
