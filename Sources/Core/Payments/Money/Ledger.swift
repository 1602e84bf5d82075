public import Primitives

/// An account of money, for each currency and mode. The merchant's accounts exist for each
/// merchant, the others for each shard, so that an entry is always within one shard.
public enum LedgerAccount: UInt8, Hashable, Sendable, CaseIterable {
    /// Owed by acquirers for captured payments.
    case acquirerReceivable = 0
    /// Owed to the merchant, and not received from the acquirer yet.
    case merchantPending = 1
    /// Available to the merchant for payouts.
    case merchantAvailable = 2
    /// Fees paid by merchants.
    case fees = 3
    /// Losses of this gateway.
    case losses = 4
    /// Withdrawn from the merchant by a dispute that is open.
    case disputeHold = 5
    /// On the way to the merchant's bank.
    case payoutInTransit = 6
    /// In the gateway's own bank account.
    case bank = 7

    // From version 9 of the cluster on.

    /// Settled by a processor's batch: debited by each payment, and credited by its line.
    case processorClearing = 8
    /// In the account at a processor.
    case processorBalance = 9
    /// Fees paid to a processor.
    case processorFees = 10
    /// Held back by a processor.
    case processorReserve = 11
    /// Carried from one batch to the next, or from a shard to its child.
    case carried = 12
    /// Exchanged by a processor, or for a merchant: each of the two currencies balances through it.
    case conversion = 13
    /// Moved by lines that became breaks.
    case suspense = 14

    /// Owed to the merchant, and kept against refunds and disputes. From version 26 on.
    case merchantReserve = 15

    static let count = 16
    /// The accounts of books before version 26.
    static let secondCount = 15
    /// The accounts of books that have no others.
    static let firstCount = 8
}

/// One side of an entry: positive is a debit, negative a credit, in minor units.
public struct LedgerPosting: Hashable, Sendable {
    public let account: LedgerAccount
    public let debit: Int64

    public init(_ account: LedgerAccount, debit: Int64) {
        self.account = account
        self.debit = debit
    }
}

/// A balanced movement with its cause. Never changed; a correction is another entry.
///
/// A movement that is committed here, and not acknowledged outside, is a pending entry. A second
/// entry with the same postings resolves it: it posts or voids the movement.
public struct LedgerEntry: Hashable, Sendable {
    public enum Cause: Hashable, Sendable {
        case charge(attempt: Int, capture: Int)
        case refund(number: Int)
        /// The bank sent a refund back.
        case refundReturned(number: Int)
        /// Money withdrawn for a dispute, returned, or lost.
        case dispute(number: Int)
        case disputeWon(number: Int)
        case disputeLost(number: Int)
        /// The merchant's share of a dispute has changed to `total`.
        case disputeCovered(number: Int, total: Int64)
        /// The same, by an operator's correction.
        case disputeCorrected(number: Int, total: Int64)
        /// The acquirer paid.
        case settlement(SettlementItem)
        /// A payout left for the bank, arrived, or came back.
        case payout(PayoutStep)
        /// A capture has failed after it was posted. This and later cases need version 9.
        case captureReturned(attempt: Int, capture: Int)
        /// A line of a processor's batch, or an operator's `Adjustment` for one.
        case batchLine
    }

    public enum Phase: UInt8, Hashable, Sendable {
        /// Posted at once.
        case direct = 0
        /// Pending until it is resolved.
        case pending
        /// Moves a pending entry's postings to the posted ones.
        case posting
        /// Removes a pending entry's postings.
        case voiding
    }

    public let cause: Cause
    public let phase: Phase
    public let at: Timestamp
    /// Two to four, each of another account.
    public let postings: LedgerPostings

    /// Unequal debits and credits stop the process.
    package init(
        _ cause: Cause, _ phase: Phase, at: Timestamp, _ postings: LedgerPostings
    ) {
        precondition(
            postings.sum == 0, "an entry is out of balance by \(postings.sum)")
        self.cause = cause
        self.phase = phase
        self.at = at
        self.postings = postings
    }

    /// A captured charge: the acquirer owes the amount; the merchant gets it less the fee.
    static func charge(
        attempt: Int, _ capture: Capture, _ phase: Phase, at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.acquirerReceivable, debit: capture.amount)
        postings.append(.merchantPending, debit: capture.fee - capture.amount)
        if capture.fee > 0 { postings.append(.fees, debit: -capture.fee) }
        return LedgerEntry(
            .charge(attempt: attempt, capture: capture.number), phase, at: at, postings)
    }

    /// The opposite of a charge whose share is available, with its fee.
    static func captureReturned(attempt: Int, _ capture: Capture, at: Timestamp) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.acquirerReceivable, debit: -capture.amount)
        postings.append(.merchantAvailable, debit: capture.amount - capture.fee)
        if capture.fee > 0 { postings.append(.fees, debit: capture.fee) }
        return LedgerEntry(
            .captureReturned(attempt: attempt, capture: capture.number), .direct, at: at, postings)
    }

    /// A processor moves `gross` between its balance and `account`, and the balance changes by
    /// `net`. The difference is its fee.
    package static func batchLine(
        _ account: LedgerAccount, gross: Int64, net: Int64, at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.processorBalance, debit: net)
        postings.append(account, debit: account == .processorFees ? -net : -gross)
        if account != .processorFees { postings.append(.processorFees, debit: gross - net) }
        return LedgerEntry(.batchLine, .direct, at: at, postings)
    }

    /// The side of a line in the payment's currency, where the processor pays in another.
    package static func conversion(_ account: LedgerAccount, gross: Int64, at: Timestamp)
        -> LedgerEntry
    {
        var postings = LedgerPostings()
        postings.append(.conversion, debit: gross)
        postings.append(account, debit: -gross)
        return LedgerEntry(.batchLine, .direct, at: at, postings)
    }

    /// A refund: the acquirer owes less, and the merchant gets less. The fee is kept.
    static func refund(
        _ number: Int, amount: Int64, _ phase: Phase, at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.acquirerReceivable, debit: -amount)
        postings.append(.merchantPending, debit: amount)
        return LedgerEntry(.refund(number: number), phase, at: at, postings)
    }

    /// A refund that came back: the opposite of it.
    static func refundReturned(_ number: Int, amount: Int64, at: Timestamp) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.acquirerReceivable, debit: amount)
        postings.append(.merchantPending, debit: -amount)
        return LedgerEntry(.refundReturned(number: number), .direct, at: at, postings)
    }

    /// A dispute withdraws the amount from the merchant as far as possible, with a fee; the rest is
    /// a loss.
    static func dispute(_ dispute: Dispute, fee: Int64, at: Timestamp) -> LedgerEntry {
        let loss = dispute.amount - dispute.covered
        var postings = LedgerPostings()
        postings.append(.disputeHold, debit: -dispute.amount)
        if dispute.covered + fee > 0 {
            postings.append(.merchantAvailable, debit: dispute.covered + fee)
        }
        if loss > 0 { postings.append(.losses, debit: loss) }
        if fee > 0 { postings.append(.fees, debit: -fee) }
        return LedgerEntry(.dispute(number: dispute.number), .direct, at: at, postings)
    }

    /// Moves a part of a dispute between the gateway and the merchant, whose share becomes `total`.
    static func disputeCovered(
        _ dispute: Dispute, total: Int64, isCorrection: Bool, at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.merchantAvailable, debit: total - dispute.covered)
        postings.append(.losses, debit: dispute.covered - total)
        let cause: Cause =
            isCorrection
            ? .disputeCorrected(number: dispute.number, total: total)
            : .disputeCovered(number: dispute.number, total: total)
        return LedgerEntry(cause, .direct, at: at, postings)
    }

    /// Returns the money of a won dispute. The fee is kept.
    static func disputeWon(_ dispute: Dispute, at: Timestamp) -> LedgerEntry {
        let loss = dispute.amount - dispute.covered
        var postings = LedgerPostings()
        // A lost dispute's money has gone on to the acquirer.
        let source: LedgerAccount = dispute.status == .lost ? .acquirerReceivable : .disputeHold
        postings.append(source, debit: dispute.amount)
        if dispute.covered > 0 {
            postings.append(.merchantAvailable, debit: -dispute.covered)
        }
        if loss > 0 { postings.append(.losses, debit: -loss) }
        return LedgerEntry(.disputeWon(number: dispute.number), .direct, at: at, postings)
    }

    /// Gives the money of a lost dispute to the acquirer.
    static func disputeLost(_ dispute: Dispute, at: Timestamp) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(.disputeHold, debit: dispute.amount)
        postings.append(.acquirerReceivable, debit: -dispute.amount)
        return LedgerEntry(.disputeLost(number: dispute.number), .direct, at: at, postings)
    }

    /// The acquirer pays its debt, or is paid when `amount` is negative; the merchant's share
    /// becomes available.
    static func settlement(
        _ item: SettlementItem, amount: Int64, merchantShare: Int64, to account: LedgerAccount,
        at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(account, debit: amount)
        postings.append(.acquirerReceivable, debit: -amount)
        if merchantShare != 0 {
            postings.append(.merchantPending, debit: merchantShare)
            postings.append(.merchantAvailable, debit: -merchantShare)
        }
        return LedgerEntry(.settlement(item), .direct, at: at, postings)
    }

    /// A step of a payout between three accounts.
    static func payout(
        _ step: PayoutStep, amount: Int64, from: LedgerAccount, to: LedgerAccount, at: Timestamp
    ) -> LedgerEntry {
        var postings = LedgerPostings()
        postings.append(from, debit: amount)
        postings.append(to, debit: -amount)
        return LedgerEntry(.payout(step), .direct, at: at, postings)
    }

    /// True for an entry that counts among the posted.
    public var isPosted: Bool {
        switch phase {
        case .direct, .posting: true
        case .pending, .voiding: false
        }
    }

    /// The gain of the merchant's balance, in minor units; negative for a refund.
    public var merchantNet: Int64 {
        -sum(of: .merchantPending) - sum(of: .merchantAvailable)
    }

    /// The gain of the merchant's balance, in minor units, counted before the acknowledgement: with
    /// the pending entry, and back with the one that voids it.
    public var merchantGain: Int64 {
        switch phase {
        case .direct, .pending: merchantNet
        case .posting: 0
        case .voiding: -merchantNet
        }
    }

    /// Whether it only moves money between the merchant's balance and its reserve.
    public var movesReserve: Bool { sum(of: .merchantReserve) != 0 }

    /// `merchantNet` before the fee.
    public var merchantGross: Int64 { merchantNet + fee }

    /// The amount that an acquirer or a processor has paid, in minor units.
    public var settledAmount: Int64 { sum(of: .bank) + sum(of: .processorClearing) }

    /// The fee earned, in minor units.
    public var fee: Int64 { -sum(of: .fees) }

    /// The debit of one account, in minor units.
    public func sum(of account: LedgerAccount) -> Int64 {
        postings.reduce(0) { $1.account == account ? $0 + $1.debit : $0 }
    }
}

/// An item of an acquirer's settlement file.
public enum SettlementItem: Hashable, Sendable {
    case capture(attempt: Int, number: Int)
    case refund(number: Int)
    case dispute(number: Int)
    case returnedRefund(number: Int)
}

/// Sums of postings per account in one currency; debits positive.
public struct LedgerBalances: Hashable, Sendable {
    var posted = [Int64](repeating: 0, count: LedgerAccount.count)
    var pending = [Int64](repeating: 0, count: LedgerAccount.count)
    /// The posted sums before the first entry that the posting log has, without the last zeros. Nil
    /// until that entry, and so before version 26 of the cluster.
    var opened: [Int64]?

    public init() {}

    /// Books with nothing but these totals, carried to or from another shard.
    public init(carrying total: Int64, pending pendingTotal: Int64) {
        posted[Int(LedgerAccount.carried.rawValue)] = total
        pending[Int(LedgerAccount.carried.rawValue)] = pendingTotal
    }

    /// Debits minus credits of an account among the posted, in minor units.
    public subscript(account: LedgerAccount) -> Int64 { posted[Int(account.rawValue)] }

    /// Debits minus credits of an account among the pending, in minor units.
    public func pending(_ account: LedgerAccount) -> Int64 { pending[Int(account.rawValue)] }

    /// The part of an account's posted sum that the posting log lacks. It never changes once the
    /// shard has that log.
    public func opening(_ account: LedgerAccount) -> Int64 {
        (opened ?? posted).dropFirst(Int(account.rawValue)).first ?? 0
    }

    /// Says that all further entries are in the posting log too.
    public mutating func itemize() {
        guard case nil = opened else { return }
        opened = posted.lastIndex { $0 != 0 }.map { Array(posted[...$0]) } ?? []
    }

    /// Adds an entry. A sum beyond Int64 stops the process, as the books would be wrong.
    public mutating func post(_ entry: LedgerEntry, to accounts: (LedgerAccount) -> Bool) {
        for posting in entry.postings where accounts(posting.account) {
            let index = Int(posting.account.rawValue)
            switch entry.phase {
            case .direct:
                posted[index] += posting.debit
            case .pending:
                pending[index] += posting.debit
            case .posting:
                pending[index] -= posting.debit
                posted[index] += posting.debit
            case .voiding:
                pending[index] -= posting.debit
            }
        }
    }

    /// The merchant's balance in minor units: pending, available and reserved, with unacknowledged
    /// movements; negative for a debt. A sum beyond Int64 gives its lowest value.
    public var merchantBalance: Int64 {
        var debits: Int64 = 0
        for account in [LedgerAccount.merchantPending, .merchantAvailable, .merchantReserve] {
            for sum in [self[account], pending(account)] {
                let (next, overflow) = debits.addingReportingOverflow(sum)
                guard !overflow else { return .min }
                debits = next
            }
        }
        return debits == .min ? .min : -debits
    }

    /// The largest payout, in minor units: the available balance, less refunds that pending sales
    /// do not cover.
    public func payable(reserved: Int64) -> Int64 {
        let free = max(0, merchantBalance) + self[.merchantReserve]
        return max(0, min(-self[.merchantAvailable], free - reserved))
    }

    /// Debits minus credits over all accounts, posted and pending: both zero over all books of a
    /// shard at every log index.
    public var total: Int64 { posted.reduce(0, +) }
    public var pendingTotal: Int64 { pending.reduce(0, +) }
}

extension LedgerAccount {
    /// True for the accounts that each merchant has; the others belong to the shard.
    public var belongsToMerchant: Bool {
        switch self {
        case .merchantPending, .merchantAvailable, .merchantReserve, .disputeHold,
            .payoutInTransit:
            true
        case .acquirerReceivable, .fees, .losses, .bank, .processorClearing, .processorBalance,
            .processorFees, .processorReserve, .carried, .conversion, .suspense:
            false
        }
    }
}
