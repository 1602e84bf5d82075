import Payments
import Primitives

/// The language of the payment page, and the way in which it writes amounts.
struct PageLocale: Sendable {
    let texts: PageTexts
    let amounts: AmountFormat
    /// A guess at the visitor's, which only sorts the methods.
    let country: Country?

    /// For the page's `lang`.
    var tag: String { amounts.tag }
    var language: String { String(tag.prefix { $0 != "-" }) }
    var methods: MethodTexts { MethodTexts.all[language] ?? .english }

    func message(_ problem: PageProblem) -> String { texts.message(problem, methods) }

    /// A method as payers know it.
    func name(of kind: Instrument.Kind) -> String {
        switch kind {
        case .card, .processorPage: ReceiptTexts(self).card
        case .sepaDebit: methods.debit
        case .mobileMoney: methods.mobileMoney
        case .alipay where language == "zh": "支付宝"
        case .wechatPay where language == "zh": "微信支付"
        case .pix, .ideal, .alipay, .wechatPay, .upi: kind.rules?.title ?? ""
        }
    }

    /// - Parameters:
    ///   - chosen: the merchant's choice. The browser's region refines one that names none.
    ///   - accepted: the header `Accept-Language`.
    init(chosen: String?, accepted: String) {
        let wishes = Self.wishes(accepted)
        var first = chosen.map { [$0.lowercased()] } ?? []
        if let language = first.first, !language.contains("-") {
            first = wishes.filter { $0.hasPrefix("\(language)-") } + first
        }
        country = (first + wishes).lazy.compactMap(Self.country).first
        for wish in first + wishes {
            let parts = wish.split(separator: "-").map(String.init)
            guard let language = parts.first, let texts = PageTexts.all[language] else { continue }
            let region = parts.dropFirst().first { $0.count == 2 || $0 == "419" } ?? ""
            let tag = "\(language)-\(region)"
            self.texts = texts
            amounts =
                AmountFormat.all[Self.parents[tag] ?? tag] ?? AmountFormat.all[language] ?? .english
            return
        }
        (texts, amounts) = (.english, .english)
    }

    /// The region of a tag, or the home of a language whose speakers have methods of their own.
    private static func country(of tag: String) -> Country? {
        let parts = tag.split(separator: "-").map(String.init)
        let homes = ["de": "de", "nl": "nl", "zh": "cn"]
        let code = parts.dropFirst().first { $0.count == 2 } ?? homes[parts.first ?? ""]
        return code.flatMap { Country(code: $0) }
    }

    /// Regions without a format of their own here, and the nearest one.
    private static let parents: [String: String] = {
        let regions = [
            "en-gb": "ie nz sg hk", "es-419": "us pe gt hn ni pa pr sv do", "de-ch": "li",
            "pt-pt": "ao mz",
        ]
        var parents: [String: String] = [:]
        for (parent, names) in regions {
            let language = String(parent.prefix(3))
            for name in names.split(separator: " ") { parents[language + name] = parent }
        }
        return parents
    }()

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
