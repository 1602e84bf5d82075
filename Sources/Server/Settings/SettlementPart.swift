package import Clearing
package import ConfigText
package import Gateway
import Payments
import Primitives

/// The key `settlement` of a link: how the acquirer's own CSV files are read.
package enum SettlementPart {
    private typealias Role = SettlementMapping.Role
    private typealias RowKind = SettlementMapping.RowKind

    private static let guide = "docs/reference/money/clearing-files.md"
    private static let keys = [
        "columns", "kinds", "files", "currency", "units", "decimal_mark", "signed", "date_order",
        "time_zone", "adds_up_to_zero", "overdue_days",
    ]

    /// Reads a file that has the keys below `settlement`, or that key alone.
    package static func mapping(file: String, text: String) throws(CommandFailure)
        -> SettlementMapping
    {
        let root = try ConfigurationSection(
            file: file, text: text, keys: keys + ["settlement"], guide: guide)
        return try read(root.has("settlement") ? root.section("settlement", keys: keys) : root)
    }

    /// The links and banks with folders in a node's file, whose other parts are not looked at.
    package static func sources(file: String, text: String, folder: String) throws(CommandFailure)
        -> [ClearingSource]
    {
        try LinkPart.sources(
            ConfigurationSection(file: file, text: text, keys: NodeFile.keys), folder: folder)
    }

    /// Nil for a link whose files have Sunny's own format.
    static func mapping(of link: ConfigurationSection, _ currencies: AcquirerCurrencies)
        throws(CommandFailure) -> SettlementMapping?
    {
        guard link.has("settlement") else { return nil }
        guard link.hasPath("folder") else {
            throw link.failure(
                "settlement", "the link has no folder", remedy: "name the folder of its files")
        }
        var mapping = try read(link.section("settlement", keys: keys))
        mapping.currencies = currencies
        return mapping
    }

    private static func read(_ section: ConfigurationSection) throws(CommandFailure)
        -> SettlementMapping
    {
        var mapping = SettlementMapping()
        func optional<Value>(_ key: String, _ what: String, _ read: (String) -> Value?)
            throws(CommandFailure) -> Value?
        {
            section.has(key) ? try section.value(key, expecting: what, read) : nil
        }
        mapping.files = try optional("files", "a pattern such as \"settlement_*.csv\"") {
            $0.isEmpty || $0.contains("/") ? nil : $0
        }
        mapping.currency = try optional("currency", "a currency such as eur") {
            Currency(code: $0.lowercased())
        }
        mapping.units =
            try optional("units", "major, minor or hundredths") { .init(rawValue: $0) } ?? .major
        mapping.decimalMark = try optional("decimal_mark", "\".\" or \",\"") {
            $0 == "." || $0 == "," ? $0.first : nil
        }
        mapping.isSigned = try section.flag("signed", else: true)
        mapping.dateOrder = try optional("date_order", "dmy, mdy or ymd") { .init(rawValue: $0) }
        mapping.minutesAhead =
            try optional("time_zone", "UTC, or an offset such as +01:00") {
                $0 == "UTC" ? 0 : SettlementMapping.minutesAhead($0[...])
            } ?? 0
        mapping.addsUpToZero = try section.flag("adds_up_to_zero", else: false)
        if section.has("overdue_days") {
            mapping.overdueDayCount = try section.integer("overdue_days", in: 1...365)
        }
        mapping.columns = try columns(
            section.section("columns", keys: Role.allCases.map(\.rawValue)))
        if section.has("kinds") || mapping.columns[.kind] != nil {
            mapping.kinds = try kinds(section.section("kinds", keys: RowKind.allCases.map(\.name)))
        }
        try check(mapping, section)
        return mapping
    }

    /// One text, or a list of them.
    private static func texts(_ key: String, in section: ConfigurationSection, _ what: String)
        throws(CommandFailure) -> [String]
    {
        func read(_ text: String) -> String? {
            SettlementMapping.compared(text).isEmpty ? nil : text
        }
        if let one = try? section.value(key, expecting: what, read) { return [one] }
        let all = try section.list(key, expecting: what, read)
        guard !all.isEmpty else {
            throw section.failure(key, "the list is empty", remedy: "remove it")
        }
        return all
    }

    private static func columns(_ section: ConfigurationSection) throws(CommandFailure)
        -> [Role: [String]]
    {
        var columns: [Role: [String]] = [:]
        for role in Role.allCases where section.has(role.rawValue) || role == .reference {
            let names = try texts(
                role.rawValue, in: section, "a column's name, in quotes if it has [ or :")
            guard names.count == 1 || role.takesSeveral else {
                throw section.failure(
                    role.rawValue, "this field takes only one column", remedy: "name only one")
            }
            columns[role] = names
        }
        guard columns[.gross] != nil || columns[.net] != nil && columns[.fees] != nil else {
            throw section.failure(
                "gross", "no column has the amounts of payments",
                remedy: "name gross, or both net and fees")
        }
        return columns
    }

    private static func kinds(_ section: ConfigurationSection) throws(CommandFailure)
        -> [RowKind: [String]]
    {
        var (kinds, taken) = ([RowKind: [String]](), [String: RowKind]())
        for kind in RowKind.allCases where section.has(kind.name) {
            let values = try texts(kind.name, in: section, "a value of the column kind")
            for value in values {
                guard let other = taken.updateValue(kind, forKey: SettlementMapping.compared(value))
                else { continue }
                throw section.failure(
                    kind.name, "\(value) is listed under \(other.name) already",
                    remedy: "list each value once")
            }
            kinds[kind] = values
        }
        return kinds
    }

    private static func check(_ mapping: SettlementMapping, _ section: ConfigurationSection)
        throws(CommandFailure)
    {
        let columns = mapping.columns
        guard columns[.currency] ?? columns[.netCurrency] != nil || mapping.currency != nil else {
            throw section.failure(
                "columns", "the currency is unknown",
                remedy: "name the column currency, or set currency beside columns")
        }
        let hasLines = mapping.kinds.keys.contains { $0 != .total && $0 != .ignored }
        guard columns[.kind] != nil || !hasLines && (mapping.isSigned || columns[.side] != nil)
        else {
            throw section.failure(
                "columns", "no column gives the kind of a row", remedy: "name the column kind")
        }
        guard !mapping.addsUpToZero || !mapping.paysEachBatch else {
            throw section.failure(
                "adds_up_to_zero", "only a file with its payout adds up to zero",
                remedy: "list the payout's row under kinds.payout")
        }
    }

    /// The same keys, with their defaults.
    static func effective(_ mapping: SettlementMapping) -> ConfigurationTree {
        func lists(_ pairs: [(String, [String]?)]) -> ConfigurationTree {
            .mapping(
                pairs.compactMap { key, texts in
                    texts.map {
                        ConfigurationTree.Pair(key: key, value: .list($0.map { .text($0) }))
                    }
                })
        }
        let minutes = abs(mapping.minutesAhead)
        let sign = mapping.minutesAhead < 0 ? "-" : "+"
        let zone = "\(sign)\(minutes / 60):\(minutes % 60 / 10)\(minutes % 10)"
        let tree = ConfigurationTree.texts(
            [
                ("files", mapping.files), ("currency", mapping.currency?.code),
                ("units", mapping.units.rawValue),
                ("decimal_mark", mapping.decimalMark.map(String.init)),
                ("date_order", mapping.dateOrder?.rawValue), ("time_zone", zone),
            ],
            and: [
                "signed": .flag(mapping.isSigned), "adds_up_to_zero": .flag(mapping.addsUpToZero),
                "overdue_days": .number(mapping.overdueDayCount),
                "columns": lists(Role.allCases.map { ($0.rawValue, mapping.columns[$0]) }),
            ])
        guard !mapping.kinds.isEmpty, case .mapping(let pairs) = tree else { return tree }
        let kinds = lists(RowKind.allCases.map { ($0.name, mapping.kinds[$0]) })
        return .mapping(pairs + [ConfigurationTree.Pair(key: "kinds", value: kinds)])
    }
}
