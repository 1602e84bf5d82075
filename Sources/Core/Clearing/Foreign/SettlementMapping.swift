public import Payments
public import Primitives

/// Says how an acquirer's own settlement CSV is read: `links[].settlement`.
public struct SettlementMapping: Hashable, Sendable {
    /// The meaning of a column.
    public enum Role: String, Hashable, Sendable, CaseIterable {
        case kind, reference, date, batch, currency, gross, fees, net
        case netCurrency = "net_currency"
        /// Says whether the gross and net amounts are debits or credits.
        case side
        case feeSide = "fee_side"
        case caseNumber = "case"
        case reason, due
        /// DE 42 and the masked card number, for sales that a restore has lost.
        case merchant, card

        /// Whether its columns are added up. A name with a leading minus is subtracted.
        public var isAmount: Bool { self == .gross || self == .fees || self == .net }
        public var takesSeveral: Bool { isAmount || self == .kind || self == .batch }
    }

    public enum RowKind: Hashable, Sendable, CaseIterable {
        case line(AcquirerLine.Kind)
        /// Has the sum of the rows before it, and ends a whole file.
        case total
        case ignored

        public static var allCases: [RowKind] {
            AcquirerLine.Kind.allCases.map(line) + [.total, .ignored]
        }

        public var name: String {
            switch self {
            case .line(let kind): kind.rawValue
            case .total: "total"
            case .ignored: "ignored"
            }
        }
    }

    public enum Units: String, Hashable, Sendable, CaseIterable {
        case major
        /// Those of DE 4.
        case minor
        /// Of every currency, also of yen.
        case hundredths
    }

    public typealias DateOrder = WrittenTime.Order

    public var columns: [Role: [String]] = [:]
    /// The values of the column `kind`; one that ends in `*` stands for all with that beginning.
    public var kinds: [RowKind: [String]] = [:]
    /// The names of the files to read, with `*` for any text; nil for all.
    public var files: String?
    /// Of files without such a column.
    public var currency: Currency?
    public var units = Units.major
    /// Nil reads either mark, and refuses an amount that has two meanings.
    public var decimalMark: Character?
    /// False where a row's kind gives its sign.
    public var isSigned = true
    /// Nil refuses a date that has two meanings.
    public var dateOrder: DateOrder?
    /// Of times that name no offset.
    public var minutesAhead: Int64 = 0
    /// Whether each file's net amounts add up to zero, with its payouts and carried balances.
    public var addsUpToZero = false
    /// A charge or refund that is in no file after so many days is a break. Holidays make five.
    public var overdueDayCount = 7
    /// The link's.
    public var currencies = AcquirerCurrencies.standard

    public init() {}

    /// Whether the acquirer transfers the net sum of each batch, which has no row for it.
    public var paysEachBatch: Bool { kinds[.line(.payout)] == nil }

    public func reads(fileNamed name: String) -> Bool {
        guard
            let parts = files?.lowercased().split(separator: "*", omittingEmptySubsequences: false)
        else { return true }
        var rest = name.lowercased()[...]
        guard parts.count > 1 else { return rest == parts[0] }
        guard rest.hasPrefix(parts[0]) else { return false }
        rest = rest.dropFirst(parts[0].count)
        for part in parts.dropFirst().dropLast() {
            while !rest.hasPrefix(part) {
                guard rest.popFirst() != nil else { return false }
            }
            rest = rest.dropFirst(part.count)
        }
        return rest.hasSuffix(parts[parts.count - 1])
    }

    /// The kind of a value: its own entry, or else the longest beginning.
    func kind(of value: String) -> RowKind? {
        let text = Self.compared(value)
        var best: (kind: RowKind, length: Int)?
        for kind in RowKind.allCases {
            for listed in kinds[kind, default: []].map(Self.compared) {
                if listed == text { return kind }
                guard listed.hasSuffix("*"), !text.isEmpty, text.hasPrefix(listed.dropLast()),
                    listed.count > best?.length ?? 0
                else { continue }
                best = (kind, listed.count)
            }
        }
        return best?.kind
    }

    /// Names and kinds are compared without case and blanks.
    public static func compared(_ text: String) -> String {
        text.lowercased().filter { !$0.isWhitespace }
    }
}

extension SettlementMapping {
    /// Reads `+01:00`, `-0800` or `+1`.
    public static func minutesAhead(_ text: Substring) -> Int64? {
        let digits = text.dropFirst().filter { $0 != ":" }
        guard text.first == "+" || text.first == "-", (1...4).contains(digits.count),
            let number = UInt16(digits).map(Int64.init)
        else { return nil }
        let (hours, minutes) = digits.count > 2 ? (number / 100, number % 100) : (number, 0)
        guard hours <= 14, minutes < 60 else { return nil }
        return (hours * 60 + minutes) * (text.first == "-" ? -1 : 1)
    }
}
