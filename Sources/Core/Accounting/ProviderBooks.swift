import Clearing
public import Payments
public import Primitives

/// Whole days at UTC, by the clock of a mode.
public struct BooksPeriod: Hashable, Sendable {
    public let isLive: Bool
    public let days: Range<CivilDay>

    public init(isLive: Bool, days: Range<CivilDay>) { (self.isLive, self.days) = (isLive, days) }
}

extension LedgerAccount {
    /// Its word in reports, and in an operator's file of names.
    public var name: String {
        switch self {
        case .acquirerReceivable: "acquirer_receivable"
        case .merchantPending: "merchant_pending"
        case .merchantAvailable: "merchant_available"
        case .merchantReserve: "merchant_reserve"
        case .fees: "fees"
        case .losses: "losses"
        case .disputeHold: "dispute_hold"
        case .payoutInTransit: "payout_in_transit"
        case .bank: "bank"
        case .processorClearing: "processor_clearing"
        case .processorBalance: "processor_balance"
        case .processorFees: "processor_fees"
        case .processorReserve: "processor_reserve"
        case .carried: "carried"
        case .conversion: "conversion"
        case .suspense: "suspense"
        }
    }
}

/// A row of the trial balance, in minor units. A positive balance is a debit.
public struct AccountBalance: Hashable, Sendable {
    public let account: LedgerAccount
    /// As `PostingParties.party(of:)`.
    public let party: String
    public let currency: Currency
    public fileprivate(set) var opening: Int64 = 0
    public fileprivate(set) var debits: Int64 = 0
    public fileprivate(set) var credits: Int64 = 0

    public var closing: Int64 { opening + debits - credits }
}

/// The money that merchants are owed at a period's end, against the money that is there.
public struct Cover: Hashable, Sendable {
    public let currency: Currency
    /// Positive balances with their reserves, payouts in transit, and open disputes.
    public fileprivate(set) var owed: Int64 = 0
    public fileprivate(set) var atBank: Int64 = 0
    public fileprivate(set) var dueFromProcessors: Int64 = 0
    /// Negative balances. One merchant's debt does not lower another's claim.
    public fileprivate(set) var debts: Int64 = 0
    /// Positive where the money is held in another currency.
    public fileprivate(set) var inConversion: Int64 = 0
    /// Has come in, and belongs to no merchant so far.
    public fileprivate(set) var unexplained: Int64 = 0

    /// Negative where the provider has to add its own money.
    public var surplus: Int64 { atBank + dueFromProcessors - owed }
}

/// A period's earnings from one merchant at one link.
public struct Margin: Hashable, Sendable {
    /// Nil for costs that belong to no payment.
    public let merchant: MerchantID?
    public let link: String
    public let currency: Currency
    public fileprivate(set) var fees: Int64 = 0
    public fileprivate(set) var processorFees: Int64 = 0
    public fileprivate(set) var losses: Int64 = 0

    public var margin: Int64 { fees - processorFees - losses }
}

/// The provider's books of one period. Any sum over one currency's rows fits Int64.
public struct ProviderBooks: Hashable, Sendable {
    /// Whether every shard has closed the period, so that these figures are final.
    public let hasEnded: Bool
    /// The day up to which the history is only an opening balance; nil where all is itemized.
    public let begins: CivilDay?
    /// By currency, account and party.
    public let balances: [AccountBalance]
    /// By currency, merchant and link.
    public let margins: [Margin]

    init(before: PostingSums, within: PostingSums, hasEnded: Bool, begins: CivilDay?)
        throws(BooksFailure)
    {
        try Self.checkSize(before, within)
        (self.hasEnded, self.begins) = (hasEnded, begins)
        balances = Self.balances(before, within)
        margins = within.all.compactMap(Self.margin).sorted {
            ($0.currency.code, $0.merchant ?? .operators, $0.link)
                < ($1.currency.code, $1.merchant ?? .operators, $1.link)
        }
    }

    /// By currency.
    public var cover: [Cover] {
        Dictionary(grouping: balances, by: \.currency).map(Self.cover)
            .sorted { $0.currency.code < $1.currency.code }
    }

    private static func checkSize(_ before: PostingSums, _ within: PostingSums) throws(BooksFailure)
    {
        var sizes: [Currency: Int128] = [:]
        for (sums, isOpening) in [(before, true), (within, false)] {
            for sum in sums.all {
                let currency = sum.parties.currency
                let size = sum.sides.reduce(sizes[currency] ?? 0) {
                    $0 + (isOpening ? abs($1.balance) : $1.debits + $1.credits)
                }
                guard size <= Int64.max else { throw .tooLarge(currency) }
                sizes[currency] = size
            }
        }
    }

    private static func balances(_ before: PostingSums, _ within: PostingSums) -> [AccountBalance] {
        // By the same row without amounts.
        var rows: [AccountBalance: AccountBalance] = [:]
        for (sums, isOpening) in [(before, true), (within, false)] {
            for sum in sums.all {
                for side in sum.sides {
                    let empty = AccountBalance(
                        account: side.account, party: sum.parties.party(of: side.account),
                        currency: sum.parties.currency)
                    var row = rows[empty] ?? empty
                    if isOpening {
                        row.opening += Int64(side.balance)
                    } else {
                        row.debits += Int64(side.debits)
                        row.credits += Int64(side.credits)
                    }
                    rows[empty] = row == empty ? nil : row
                }
            }
        }
        return rows.values.sorted {
            ($0.currency.code, $0.account.rawValue, $0.party)
                < ($1.currency.code, $1.account.rawValue, $1.party)
        }
    }

    private static func margin(_ sum: PostingSum) -> Margin? {
        let empty = Margin(
            merchant: sum.parties.merchant, link: sum.parties.link, currency: sum.parties.currency)
        var row = empty
        for side in sum.sides {
            switch side.account {
            case .fees: row.fees = -Int64(side.balance)
            case .processorFees: row.processorFees = Int64(side.balance)
            case .losses: row.losses = Int64(side.balance)
            default: continue
            }
        }
        return row == empty ? nil : row
    }

    private static func cover(_ currency: Currency, _ rows: [AccountBalance]) -> Cover {
        var (cover, merchants) = (Cover(currency: currency), [String: Int64]())
        for row in rows {
            switch row.account {
            case .merchantPending, .merchantAvailable, .merchantReserve:
                merchants[row.party, default: 0] -= row.closing
            case .disputeHold, .payoutInTransit: cover.owed -= row.closing
            case .bank: cover.atBank += row.closing
            case .acquirerReceivable, .processorClearing, .processorBalance, .processorReserve,
                .carried:
                cover.dueFromProcessors += row.closing
            case .conversion: cover.inConversion += row.closing
            case .suspense: cover.unexplained -= row.closing
            case .fees, .losses, .processorFees: continue
            }
        }
        for balance in merchants.values {
            if balance > 0 { cover.owed += balance } else { cover.debts -= balance }
        }
        return cover
    }
}
