public import Primitives

/// The account that a merchant's payouts go to.
public struct BankAccount: Hashable, Sendable {
    /// The random part of `ba_…`.
    public let stem: IdentifierStem
    /// An IBAN, or a routing number and an account number with a slash between them.
    public let number: String
    public let holder: String
    /// Nil for all currencies that have no account of their own.
    public let currency: Currency?
    /// The first day on which a payout is sent to it.
    public let usableFrom: CivilDay

    /// The days in which a merchant can notice an account that is not its own.
    public static let waitingDayCount: Int64 = 3

    public init(
        stem: IdentifierStem, number: String, holder: String, currency: Currency?,
        usableFrom: CivilDay
    ) {
        self.stem = stem
        self.number = number
        self.holder = holder
        self.currency = currency
        self.usableFrom = usableFrom
    }

    /// Whether the text is `ROUTING/ACCOUNT` in digits, or an IBAN with right check digits
    /// (ISO 13616).
    public static func isNumber(_ text: String) -> Bool {
        let parts = text.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        if parts.count == 2 {
            return parts.allSatisfy {
                (3...20).contains($0.count) && $0.allSatisfy { (0x30...0x39).contains($0) }
            }
        }
        let values = text.utf8.map { Base62.value(of: $0) ?? 36 }
        guard (15...34).contains(values.count), values.allSatisfy({ $0 < 36 }),
            values[..<2].allSatisfy({ $0 > 9 }), values[2..<4].allSatisfy({ $0 < 10 })
        else { return false }
        var rest = 0
        for value in values[4...] + values[..<4] {
            rest = (rest * (value < 10 ? 10 : 100) + value) % 97
        }
        return rest == 1
    }
}

/// When and where a merchant is paid, in one mode.
public struct PayoutPlan: Hashable, Sendable {
    public enum Schedule: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        case manual, daily
        /// On Mondays.
        case weekly
        /// On the first.
        case monthly

        /// Whether a day behind `last` and up to `today` is one of the schedule.
        public func isDue(after last: CivilDay, through today: CivilDay) -> Bool {
            (0..<max(0, min(31, today.number - last.number))).contains { age in
                let day = today.advanced(by: -age)
                return switch self {
                case .manual: false
                case .daily: true
                case .weekly: day.isMonday
                case .monthly: CivilTime(day.start).day == 1
                }
            }
        }
    }

    public let owner: MerchantMode
    /// 0 for the plan that every merchant begins with.
    public private(set) var version: UInt64 = 0
    public private(set) var schedule = Schedule.daily
    /// At most one for each currency.
    public private(set) var accounts: [BankAccount] = []

    /// Test mode has an account from the start: the public API's test account that takes payouts.
    public init(owner: MerchantMode) {
        self.owner = owner
        guard !owner.isLive else { return }
        accounts = [
            BankAccount(
                stem: owner.merchant.stem, number: "110000000/000123456789", holder: "Test",
                currency: nil, usableFrom: CivilDay(Timestamp(milliseconds: 0)))
        ]
    }

    public func account(for currency: Currency) -> BankAccount? {
        accounts.first { $0.currency == currency } ?? accounts.first { $0.currency == nil }
    }

    /// The next version. An account that is named again does not wait again.
    public func with(_ schedule: Schedule?, _ account: BankAccount?) -> PayoutPlan {
        var next = self
        next.version += 1
        next.schedule = schedule ?? self.schedule
        guard let account else { return next }
        let old = accounts.first { $0.currency == account.currency }
        guard old?.number != account.number || old?.holder != account.holder else { return next }
        next.accounts = accounts.filter { $0 != old } + [account]
        return next
    }
}

extension BankAccount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, number, holder, currency)
        writer.fields(usableFrom)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        number = try reader.field()
        holder = try reader.field()
        currency = try reader.field()
        usableFrom = try reader.field()
    }
}

extension PayoutPlan: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, version, schedule, accounts)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        version = try reader.field()
        schedule = try reader.field()
        accounts = try reader.field()
    }
}
