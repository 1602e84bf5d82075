import Primitives

// A payment's ledger is in its own currency. Where it is converted, each entry is posted as two,
// which balance through the account `conversion`. A charge of 100.00 brl at 1/6:
//
//   brl   receivable  100.00  │  conversion  100.00
//   eur   conversion   16.67  │  merchant     15.97, fees 0.53 + 0.17
//
// An entry that resolves, settles or undoes others has their amounts, whatever the rate is by then,
// so that nothing is left behind. Stored books rest on these rules: another rule needs a new event.

/// A ledger entry of a converted payment, in both currencies.
public struct ConvertedEntry: Hashable, Sendable {
    /// In the payment's currency, without the merchant's balance and the fees.
    public let presented: LedgerEntry
    /// Those, in the settlement currency.
    public let settled: LedgerEntry
    public let rate: ExchangeRate
    /// A part of the fee of `settled`.
    public let conversionFee: Int64

    /// One for each entry of the payment's ledger; nil for a payment that is not converted.
    public static func all(of payment: Payment) -> [ConvertedEntry]? {
        guard let conversion = payment.conversion else { return nil }
        var done: [ConvertedEntry] = []
        for entry in payment.ledger {
            let quote = conversion.quote(at: done.count)
            done.append(
                entry.hasOwnRate
                    ? ConvertedEntry(new: entry, in: payment.terms.amount.currency, at: quote)
                    : convert(entry, at: quote, after: done))
        }
        return done
    }

    private static func convert(
        _ entry: LedgerEntry, at quote: Quote, after earlier: [ConvertedEntry]
    ) -> ConvertedEntry {
        let origins = earlier.filter { $0.settled.isOrigin(of: entry) }
        let rate = origins.last?.rate ?? quote.rate
        let (gross, fee) = (
            origins.sum { $0.settled.merchantGross }, origins.sum { $0.settled.fee }
        )
        let conversionFee = origins.sum { $0.conversionFee }
        switch entry.cause {
        case .settlement where quote.source == .processor:
            let difference = quote.convert(entry.settledAmount) - gross
            return ConvertedEntry(entry, quote.rate, gross: difference, released: gross - fee)
        case .settlement:
            return ConvertedEntry(entry, rate, gross: 0, released: gross - fee)
        case .disputeWon, .refundReturned:
            return ConvertedEntry(entry, rate, gross: -gross)
        case .captureReturned:
            return ConvertedEntry(
                entry, rate, gross: -gross, fee: -fee, conversionFee: -conversionFee)
        default:
            return ConvertedEntry(entry, rate, gross: gross, fee: fee, conversionFee: conversionFee)
        }
    }

    private init(new entry: LedgerEntry, in own: Currency, at quote: Quote) {
        let (gross, fee) = (quote.convert(entry.merchantGross), quote.fee(of: entry, in: own))
        let price = FeeSchedule(basisPoints: quote.feeBasisPoints, fixedMinorUnits: 0)
        let asked = price.fee(for: Money(minorUnits: max(0, gross), currency: quote.currency))
        // A dispute's share that comes back is no sale.
        let taken = entry.cause.dispute == nil ? min(asked, max(0, gross - fee)) : 0
        self.init(entry, quote.rate, gross: gross, fee: fee + taken, conversionFee: taken)
    }

    /// - Parameters:
    ///   - gross: the merchant's gain before the fee.
    ///   - released: moves from its pending to its available balance.
    private init(
        _ entry: LedgerEntry, _ rate: ExchangeRate, gross: Int64, fee: Int64 = 0,
        conversionFee: Int64 = 0, released: Int64 = 0
    ) {
        var own = LedgerPostings()
        for posting in entry.postings where !posting.account.isConverted {
            own.append(posting.account, debit: posting.debit)
        }
        if own.sum != 0 { own.append(.conversion, debit: -own.sum) }
        let pendingGain = entry.cause.settledBy == nil ? -released : gross - fee
        var other = LedgerPostings()
        other.append(.conversion, debit: gross)
        other.append(.fees, debit: -fee)
        other.append(.merchantPending, debit: -pendingGain)
        other.append(.merchantAvailable, debit: pendingGain + fee - gross)
        presented = LedgerEntry(entry.cause, entry.phase, at: entry.at, own)
        settled = LedgerEntry(entry.cause, entry.phase, at: entry.at, other)
        self.rate = rate
        self.conversionFee = conversionFee
    }
}

extension LedgerAccount {
    fileprivate var isConverted: Bool {
        self == .merchantPending || self == .merchantAvailable || self == .fees
    }
}

extension LedgerEntry {
    var concernsMerchant: Bool { postings.contains { $0.account.isConverted } }

    /// Whether it begins a movement of the merchant's money, which has the rate of its day.
    var hasOwnRate: Bool {
        switch cause {
        case .settlement, .disputeWon, .refundReturned, .captureReturned: false
        default: concernsMerchant && (phase == .direct || phase == .pending)
        }
    }

    /// Whether `later` resolves, settles or undoes this entry.
    fileprivate func isOrigin(of later: LedgerEntry) -> Bool {
        guard later.phase == .direct else { return phase == .pending && cause == later.cause }
        guard isPosted else { return false }
        switch later.cause {
        case .settlement(let item): return cause.settledBy == item
        case .refundReturned(let number): return cause == .refund(number: number)
        case .disputeWon(let number): return cause.dispute == number
        case .captureReturned(let attempt, let number):
            let item = SettlementItem.capture(attempt: attempt, number: number)
            return cause.settledBy == item || cause == .settlement(item)
        default: return false
        }
    }
}

extension Payment {
    /// The currency of the merchant's balance that has this payment.
    public var settlementCurrency: Currency { conversion?.currency ?? terms.amount.currency }

    /// Whether its money or its fixed fees are converted.
    public func needsRates(for fees: FeeSchedule) -> Bool {
        conversion != nil || fees.currency.map { $0 != terms.amount.currency } == true
    }

    /// The ledger in that currency.
    public var settlementLedger: [LedgerEntry] {
        ConvertedEntry.all(of: self)?.map { $0.settled } ?? ledger
    }
}
