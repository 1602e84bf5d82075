public import Payments
public import Primitives
public import Records

// The engine's inputs and results. It reads records through `BillingContext`, and names those that
// it lacks; the shell then loads them, and asks again:
//
//   input, context ─▶ decide ─┬─▶ needs ─▶ load ─▶ again
//                             ├─▶ refused
//                             └─▶ decision ─▶ one entry ─▶ directive

public enum BillingInput: Sendable {
    case command(BillingCommand)
    /// The timer of a subscription or an invoice. It does at most one step, and nothing before its
    /// time. With `until`, a test clock does the step at its own time, if that is no later.
    case due(RecordID, until: Timestamp? = nil)
    /// The newest state of an invoice's payment. It may be repeated.
    case payment(InvoiceID, CollectionProgress)
    /// The attempt of a directive cannot be made. Without a refusal it counts as failed.
    case attemptRefused(InvoiceID, by: Refusal? = nil)
    /// The same entry gives the customer another default method.
    case defaultChanged(CustomerID)
    /// For an invoice that `awaitsKey`: whether the credential may be newer than its failure.
    case keyChecked(InvoiceID, isNew: Bool)
    /// A restore's original may have charged the invoice.
    case hold(InvoiceID)
    /// A restore may have lost a cancellation from before this renewal.
    case holdCanceled(InvoiceID)
    /// A payment that a restore has adopted pays the invoice, in place of its own.
    case adopt(InvoiceID, PaymentID, amount: Int64)
    /// Its payment is a hold that a restore has adopted, and is known to have ended without money.
    case replacePayment(InvoiceID)
    /// The present amount of a payment whose money the invoice has taken. It may be repeated.
    case recount(InvoiceID, PaymentID, amount: Int64)
    /// The part of its notes' credit that the payer has also got back, as of a payment's version.
    case doubledCredit(InvoiceID, amount: Int64, version: UInt64)
    /// A step of an invoice's `CreditSearch`, begun at this version of it: the invoices that credit
    /// it, down to a place. Without a place the search has reached its end.
    case searched(InvoiceID, version: UInt64, found: [InvoiceID], to: CreditSearch.Place?)
    /// Stores and tells this new or next version of a customer, with the update applied.
    case customer(Customer, CustomerBillingUpdate)
    /// Ends the subscriptions and timers of a customer, whose deletion the same entry stores.
    case customerDeleted(CustomerID)
    /// Derives a subscription's timer anew, and takes no step.
    case plan(SubscriptionID)
    case move(BillingMove)
}

/// The state of an invoice's payment, as far as the invoice depends on it.
public struct CollectionProgress: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case untried
        /// An attempt's outcome is unknown, or a processor waits for the payer.
        case pending
        /// A debit was ordered, and takes days. Its subscription is active meanwhile.
        case debiting
        /// The card is authorized, and its capture is delayed. The subscription is active too.
        case authorized
        /// That authorization has ended without a capture, and its payment with it.
        case lapsed
        /// The payer has to pass a challenge. `isPending` if a processor may then charge unasked.
        case challenged(isPending: Bool)
        /// `isFinal` for the declines that wait for another card.
        case failed(isFinal: Bool, needsAuthentication: Bool)
        case succeeded(amount: Int64)
        case canceled
    }

    public var state: State
    /// The payment's version.
    public var version: UInt64
    /// Of the newest attempt.
    public var method: PaymentMethodID?
    /// Whether the payer wants that method to pay the renewals.
    public var keepsMethod = false
    /// As `Payment.amountReturned`.
    public var amountReturned: Int64?
    /// Whether this step begins the attempt of a directive, and not one of the payer or the API.
    public var isDirected = false
    /// Whether a rule has blocked the newest attempt or the processor misses its card, and no
    /// decline of its method was final.
    public var isBlocked = false
    /// Set if a failed attempt does not count.
    public var fault: Fault?
    /// The number of the newest attempt that shows as a charge.
    public var chargeNumber: Int?

    public init(_ state: State, version: UInt64, method: PaymentMethodID? = nil) {
        (self.state, self.version, self.method) = (state, version, method)
    }
}

/// A row that a decision depends on. The shell gives only the owner's.
public enum BillingNeed: Hashable, Sendable {
    case record(RecordID)
    case product(ProductID)
    case coupon(id: String)
    case settings
    /// It also fills the context's `vatRates`.
    case taxSettings
    /// It has no row, and fills `exchangeRates`.
    case exchangeRates
    /// It has no row, and fills the context's `returned`. Invoices have not kept that fact before
    /// version 26 of the cluster.
    case returned(PaymentID)
    /// These have no row either, and fill `creditDoubts` and `lostCharges`.
    case creditDoubt(CustomerID)
    /// Fills `creditBasis`, for an invoice with this payment.
    case creditBasis(PaymentID?)
    indirect case lostCharge(of: Invoice, paying: PaymentMethodID?)
}

public struct BillingContext: Sendable {
    public let owner: MerchantMode
    /// By the clock of the mode. For a customer with a test clock the engine takes that one's time.
    public internal(set) var now: Timestamp
    /// The source of a command's new ids: the same for its retry in a restored cluster. The ids of
    /// a renewal follow from its subscription and period alone.
    public let seed: [UInt8]
    /// Random. The secrets of invoices follow from it.
    public let entropy: [UInt8]
    /// SHA-256, by which ids and secrets are derived.
    public let digest: @Sendable ([UInt8]) -> [UInt8]
    /// The merchant's last reopening, by the clock of the mode.
    public var reopened: Timestamp?
    /// The opening of a restored cluster.
    public var restored: Timestamp?
    public var clusterVersion = ClusterVersion.newest
    public var seller = Issuance.Seller(name: "", profile: MerchantProfile())
    public var exchangeRates: RateTable?
    public var areExchangeRatesLoading = false
    /// Nil while the node loads them.
    public var vatRates: VATRates? = .shipped
    /// The rows that were loaded, also deleted ones; nil for one that does not exist.
    public var rows: [BillingNeed: MerchantRecord?] = [:]
    /// Gives a row that needs no loading, and so saves a round.
    public var resident: @Sendable (BillingNeed) -> MerchantRecord?? = { _ in nil }
    /// As `Payment.amountReturned`.
    public var returned: [PaymentID: Int64] = [:]
    public var creditBasis = CreditBasis()
    public var creditDoubts: [CustomerID: CreditDoubt] = [:]
    public var lostCharges: [BillingNeed: LostCharge] = [:]

    public init(
        owner: MerchantMode, now: Timestamp, seed: [UInt8], entropy: [UInt8],
        digest: @escaping @Sendable ([UInt8]) -> [UInt8]
    ) {
        self.digest = digest
        (self.owner, self.now, self.seed, self.entropy) = (owner, now, seed, entropy)
    }
}

public enum BillingStop: Error, Sendable {
    case needs([BillingNeed])
    case refused(BillingRefusal)
}

public struct BillingDecision: Sendable {
    public enum Fact: Sendable {
        /// A record's next version; at most one for each record.
        case store(MerchantRecord, told: EventType?)
        /// An event with a copy. That of a finalized invoice comes after the invoice's `store`.
        case tell(MerchantRecord, EventType)
    }

    /// Work outside the entry. Its invoice stays due until it is done, so any leader repeats it.
    public enum Directive: Hashable, Sendable {
        case attempt(AttemptPlan)
        case cancelPayment(PaymentID, of: InvoiceID)
        /// Give the engine the payment's newest state.
        case followPayment(PaymentID, of: InvoiceID)
    }

    /// In the order of their events.
    public var facts: [Fact] = []
    /// The answer to a command.
    public var shown: MerchantRecord?
    /// The payment that the entry creates, unconfirmed, for the one invoice that it finalizes.
    public var payment: (id: PaymentID, terms: PaymentTerms)?
    /// The change of an invoice's payment that the entry of a credit note has to make.
    public var creditOrder: CreditOrder?
    /// The invoice whose requested attempt a command's answer waits for.
    public var awaited: InvoiceID?
    /// Only for `due`, and then without facts.
    public var directive: Directive?

    public init() {}
}

/// An attempt to collect an invoice.
public struct AttemptPlan: Hashable, Sendable {
    public let invoice: InvoiceID
    public let payment: PaymentID
    public let method: PaymentMethodID
    public let isOffSession: Bool
    /// False for one that the merchant has requested.
    public let isAutomatic: Bool
}
