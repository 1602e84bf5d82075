package import Payments

/// The language tags that a visitor may be served in, in lower case and the best first.
package struct LanguageWishes {
    package let tags: [String]

    /// - Parameters:
    ///   - chosen: the merchant's choice. The browser's region refines one that names none.
    ///   - accepted: the header `Accept-Language`.
    package init(chosen: String?, accepted: String) {
        let wishes = Self.wishes(accepted)
        var first = chosen.map { [$0.lowercased()] } ?? []
        if let language = first.first, !language.contains("-") {
            first = wishes.filter { $0.hasPrefix("\(language)-") } + first
        }
        tags = first + wishes
    }

    /// A guess at the visitor's, which only sorts the methods.
    package var country: Country? { tags.lazy.compactMap(Self.country).first }

    /// The region of a tag, or the home of a language whose speakers have methods of their own.
    private static func country(of tag: String) -> Country? {
        let parts = tag.split(separator: "-").map(String.init)
        let homes = ["de": "de", "nl": "nl", "zh": "cn"]
        let code = parts.dropFirst().first { $0.count == 2 } ?? homes[parts.first ?? ""]
        return code.flatMap { Country(code: $0) }
    }

    /// The tags of the header by their weights (RFC 9110, section 12.5.4); browsers send a few.
    private static func wishes(_ header: String) -> [String] {
        let members = header.prefix(500).lowercased().filter { $0 != " " }.split(separator: ",")
        let weighted = members.compactMap { member -> (tag: String, weight: Double)? in
            let parts = member.split(separator: ";")
            let weight =
                parts.first { $0.hasPrefix("q=") }.map { Double($0.dropFirst(2)) ?? 0 } ?? 1
            guard let tag = parts.first, weight > 0 else { return nil }
            return (String(tag), weight)
        }
        return weighted.sorted { $0.weight > $1.weight }.map(\.tag)
    }
}
