public import Primitives

/// `txn_`, the stem of its source, and the place among the posted entries of that in base 62.
public struct BalanceTransactionID: Hashable, Sendable, CustomStringConvertible {
    public let stem: IdentifierStem
    public let place: Int

    public init(stem: IdentifierStem, place: Int) {
        self.stem = stem
        self.place = place
    }

    /// Nil for any other text.
    public init?(_ text: String) {
        let bytes = text.utf8.dropFirst(4)
        let digits = bytes.dropFirst(IdentifierStem.characterCount).prefix(2)
        guard let stem = IdentifierStem(utf8: bytes.prefix(IdentifierStem.characterCount)) else {
            return nil
        }
        self.init(stem: stem, place: digits.reduce(0) { $0 * 62 + (Base62.value(of: $1) ?? 0) })
        guard description == text else { return nil }
    }

    /// The place in one or two digits.
    public var suffix: String {
        let last = String(Unicode.Scalar(Base62.alphabet[place % 62]))
        return place < 62 ? last : String(Unicode.Scalar(Base62.alphabet[place / 62 % 62])) + last
    }

    public var description: String { stem.text(prefix: "txn_", suffix: suffix) }
}

/// A posted ledger entry that changes a merchant's balance. The balance is the sum of these.
public struct BalanceTransaction: Hashable, Sendable {
    public enum Source: Hashable, Sendable {
        indirect case payment(Payment)
        indirect case payout(Payout)
        indirect case adjustment(Adjustment)
    }

    public let id: BalanceTransactionID
    /// In the currency of the balance.
    public let entry: LedgerEntry
    public let source: Source
    /// Nil unless the payment is converted.
    public fileprivate(set) var rate: ExchangeRate?
    /// A part of the entry's fee.
    public fileprivate(set) var conversionFee: Int64 = 0

    /// The amount before its conversion; nil where there was none.
    public var presentedAmount: Money? {
        guard rate != nil, case .payment(let payment) = source else { return nil }
        let own = payment.ledger.filter { $0.isPosted }[id.place]
        return Money(minorUnits: own.merchantGross, currency: payment.terms.amount.currency)
    }

    /// The time at which it became available; nil while it is pending.
    public var availableSince: Timestamp? {
        guard let item = entry.cause.settledBy, case .payment(let payment) = source else {
            return entry.at
        }
        return payment.ledger.first { $0.cause == .settlement(item) }?.at
    }
}

extension BalanceTransaction.Source {
    public var owner: MerchantMode {
        switch self {
        case .payment(let payment): MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        case .payout(let payout): payout.terms.owner
        case .adjustment(let adjustment): adjustment.owner
        }
    }

    public var currency: Currency {
        switch self {
        case .payment(let payment): payment.settlementCurrency
        case .payout(let payout): payout.terms.amount.currency
        case .adjustment(let adjustment): adjustment.credited.currency
        }
    }

    /// The oldest first.
    public var transactions: [BalanceTransaction] {
        switch self {
        case .payment(let payment) where payment.isPaidToMerchant: []
        case .payment(let payment):
            if let converted = ConvertedEntry.all(of: payment) {
                transactions(in: converted.filter { $0.settled.isPosted }, payment.id.stem)
            } else {
                transactions(in: payment.ledger, payment.id.stem)
            }
        case .payout(let payout): transactions(in: payout.ledger, payout.id.stem)
        case .adjustment(let adjustment): transactions(in: adjustment.ledger, adjustment.stem)
        }
    }

    private func transactions(in posted: [ConvertedEntry], _ stem: IdentifierStem)
        -> [BalanceTransaction]
    {
        transactions(in: posted.map { $0.settled }, stem).map { plain in
            var found = plain
            found.rate = posted[plain.id.place].rate
            found.conversionFee = posted[plain.id.place].conversionFee
            return found
        }
    }

    private func transactions(in ledger: some Sequence<LedgerEntry>, _ stem: IdentifierStem)
        -> [BalanceTransaction]
    {
        var found: [BalanceTransaction] = []
        var place = 0
        for entry in ledger where entry.isPosted {
            defer { place += 1 }
            // A settlement at a processor's rate changes it by the difference.
            guard entry.cause.changesBalance || entry.merchantNet != 0 else { continue }
            let id = BalanceTransactionID(stem: stem, place: place)
            found.append(BalanceTransaction(id: id, entry: entry, source: self))
        }
        return found
    }
}

extension LedgerEntry.Cause {
    fileprivate var changesBalance: Bool {
        switch self {
        case .disputeLost, .settlement, .payout(.arrived), .batchLine: false
        case .charge, .refund, .refundReturned, .dispute, .disputeWon, .disputeCovered,
            .disputeCorrected, .payout, .captureReturned:
            true
        }
    }

    /// Whether it only carries money from one payout's period into the next.
    public var isCarry: Bool { self == .payout(.held) || self == .payout(.released) }

    /// The number of the dispute that takes or returns the money.
    public var dispute: Int? {
        switch self {
        case .dispute(let number), .disputeWon(let number), .disputeCovered(let number, _),
            .disputeCorrected(let number, _):
            number
        default: nil
        }
    }

    /// The item whose settlement makes the money available; nil where it is available at once.
    public var settledBy: SettlementItem? {
        switch self {
        case .charge(let attempt, let number): .capture(attempt: attempt, number: number)
        case .refund(let number): .refund(number: number)
        case .refundReturned(let number): .returnedRefund(number: number)
        case .dispute, .disputeWon, .disputeLost, .disputeCovered, .disputeCorrected, .settlement,
            .payout, .captureReturned, .batchLine:
            nil
        }
    }
}

extension BalanceTransaction: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(source, id.place) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let source: Source = try reader.field()
        let place = try reader.readIndex()
        guard let found = source.transactions.first(where: { $0.id.place == place }) else {
            throw .invalid(what: "balance transaction", offset: start)
        }
        self = found
    }
}

extension BalanceTransaction.Source: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let payment): writer.fields(0, payment)
        case .payout(let payout): writer.fields(1, payout)
        case .adjustment(let adjustment): writer.fields(2, adjustment)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.field())
        case 1: self = .payout(try reader.field())
        case 2: self = .adjustment(try reader.field())
        default: throw .invalid(what: "source of a transaction", offset: start)
        }
    }
}

extension BalanceTransactionID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, place)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        place = try reader.field()
    }
}
