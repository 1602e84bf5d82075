public import Primitives

/// The ledger entries with which an operator ends a break, or a restored cluster gives a fee back.
/// It never changes. From version 20 of the cluster on.
public struct Adjustment: Hashable, Sendable {
    public let stem: IdentifierStem
    /// The operators, where it concerns no merchant.
    public var owner: MerchantMode
    public let created: Timestamp
    /// The link or bank of the break.
    public let link: String
    /// The payments, payouts and references whose difference it explains.
    public let subjects: [String]
    /// Debited to `from`, and credited to `to`: negative where `to` bears a loss.
    public var amount: Money
    public var from: LedgerAccount
    public var to: LedgerAccount
    /// The same sum in the currency of `to`, where that is another.
    public var converted: Money?
    /// Shown to the merchant, so only one of its own.
    public var payment: PaymentID?
    /// The adjustment that it takes back.
    public var undone: IdentifierStem?

    /// Far above any transfer, and far from where the sums of a ledger leave Int64.
    public static let amountMax: UInt64 = 1 << 46

    public init(
        stem: IdentifierStem, owner: MerchantMode, created: Timestamp, link: String,
        subjects: [String], amount: Money, from: LedgerAccount, to: LedgerAccount
    ) {
        self.stem = stem
        self.owner = owner
        self.created = created
        self.link = link
        self.subjects = subjects
        self.amount = amount
        self.from = from
        self.to = to
    }

    /// The same without money, for a decision that events have overtaken.
    public var voided: Adjustment {
        var void = self
        (void.amount, void.converted) = (Money(minorUnits: 0, currency: amount.currency), nil)
        return void
    }

    public var isVoid: Bool { amount.minorUnits == 0 }

    /// The only subject of a merchant's debt that is repaid to the bank, or written off to losses.
    public static var debtSubject: String { "merchant debt" }

    public var endsDebt: Bool { subjects == [Self.debtSubject] }

    /// Whether it releases a merchant's reserve, or adds to it by a negative amount. It has no
    /// link then.
    public var isReserve: Bool { from == .merchantReserve }

    /// The sum that `to` gains.
    public var credited: Money { converted ?? amount }

    /// The entry in the currency of `credited`; none where no money changes its account.
    public var ledger: [LedgerEntry] {
        let source = converted == nil ? from : .conversion
        return isVoid || source == to ? [] : [move(credited, from: source, to: to)]
    }

    /// The entry in the currency of `amount`, where that is another.
    public var exchange: LedgerEntry? {
        converted == nil ? nil : move(amount, from: from, to: .conversion)
    }

    private func move(_ money: Money, from: LedgerAccount, to: LedgerAccount) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(from, debit: money.minorUnits)
        postings.append(to, debit: -money.minorUnits)
        return LedgerEntry(.batchLine, .direct, at: created, postings)
    }
}

extension Adjustment: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, created, link)
        writer.fields(subjects, amount, from.rawValue, to.rawValue)
        writer.fields(converted, payment, undone)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        self.init(
            stem: try reader.field(), owner: try reader.field(), created: try reader.field(),
            link: try reader.field(), subjects: try reader.field(), amount: try reader.field(),
            from: try reader.readEnum(), to: try reader.readEnum())
        converted = try reader.field()
        payment = try reader.field()
        undone = try reader.field()
        guard max(amount.minorUnits.magnitude, credited.minorUnits.magnitude) <= Self.amountMax,
            !from.belongsToMerchant || isReserve && to == .merchantAvailable && converted == nil
        else { throw .invalid(what: "adjustment", offset: start) }
    }
}
