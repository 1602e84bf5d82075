public import Payments
public import Primitives
public import Telemetry

/// An authenticated and validated command of a merchant, for the merchant's shard.
public struct MerchantRequest: Sendable {
    public let merchant: MerchantID
    /// Live or test mode.
    public let isLive: Bool
    /// The `Request-Id` of the HTTP exchange.
    public let requestID: String
    /// The caller's key, or a minted id for a request without one.
    public let claim: IdempotencyClaim
    public let command: MerchantCommand
    /// The time by which the caller needs an answer.
    public let deadline: MonotonicInstant
    /// SHA-256 of the caller's key, which its account has to accept; nil where the asking node
    /// alone decides, as for operators and in older clusters.
    public let keyDigest: [UInt8]?
    /// Whether only a stored answer is given, as to a caller that may try no more cards.
    public let isReplayOnly: Bool
    /// Something that goes wrong on purpose; only in test mode.
    public let fault: OrderedFault?
    /// Nil while traces are off.
    public var timeline: Timeline?

    /// Whether the node that sends it has seen records in use.
    var usesRecords: Bool {
        if case .object = command { return true }
        return keyDigest != nil
    }

    public init(
        merchant: MerchantID, isLive: Bool, requestID: String, claim: IdempotencyClaim,
        command: MerchantCommand, deadline: MonotonicInstant, keyDigest: [UInt8]? = nil,
        isReplayOnly: Bool = false, fault: OrderedFault? = nil
    ) {
        self.fault = isLive ? nil : fault
        self.keyDigest = keyDigest
        self.isReplayOnly = isReplayOnly
        self.merchant = merchant
        self.isLive = isLive
        self.requestID = requestID
        self.claim = claim
        self.command = command
        self.deadline = deadline
    }
}

/// An idempotency key as the shard knows it: digests only, so that no text of a merchant's key
/// reaches the log.
///
/// A request without a key gets a minted one, so that a node can retry it at the shard without
/// acting twice. Its id is shorter than a digest, and never equals a caller's key.
public struct IdempotencyClaim: Hashable, Sendable {
    /// 16 bytes: a keyed digest of merchant, mode and key. 12 random bytes for a minted key.
    public let keyDigest: [UInt8]
    /// 32 bytes: a keyed digest of method, path and canonical parameters. Empty for a minted key,
    /// which only its node repeats.
    public let fingerprint: [UInt8]

    public init(keyDigest: [UInt8], fingerprint: [UInt8]) {
        self.keyDigest = keyDigest
        self.fingerprint = fingerprint
    }

    /// A claim for one request without a key. 96 random bits are unique within the minute for which
    /// the shard remembers them.
    public static func minted(from random: any RandomSource) -> IdempotencyClaim {
        IdempotencyClaim(keyDigest: random.bytes(12), fingerprint: [])
    }

    /// True for a claim that the ingress minted.
    public var isMinted: Bool { fingerprint.isEmpty }
}

/// A merchant's command to a shard.
public indirect enum MerchantCommand: Sendable {
    case createPaymentMethod(NewPaymentMethod)
    case createPayment(NewPayment)
    /// The presence is from version 3 of the cluster on: without one, an issuer that requires the
    /// cardholder to authenticate declines.
    case confirmPayment(PaymentID, method: MethodSource?, ConfirmationContext?)
    /// Raises the hold to `total` minor units.
    case incrementPayment(PaymentID, total: Int64)
    /// `amount` in minor units; nil captures the whole hold. Unless final, more captures may
    /// follow.
    case capturePayment(PaymentID, amount: Int64?, isFinal: Bool)
    case cancelPayment(PaymentID, reason: CancellationReason?)
    /// `amount` in minor units; nil refunds the rest. `charge` is the number of the charge that the
    /// caller named, or nil for the payment.
    case createRefund(
        PaymentID, charge: Int?, amount: Int64?, reason: RefundReason?, metadata: Metadata)
    case cancelRefund(PaymentID, number: Int)
    /// This and later cases need version 3.
    case updatePayment(PaymentID, PaymentUpdate, method: MethodSource?)
    case updateRefund(PaymentID, number: Int, MetadataUpdate)
    case object(ObjectCommand)
    /// The cardholder's answer to a challenge; nil for a failure.
    case authenticatePayment(PaymentID, challenge: UInt64, CardholderAuthentication?)
    /// From version 5 on.
    case answerDispute(PaymentID, number: Int, DisputeAnswer)
}

/// A payment to create.
public struct NewPayment: Sendable {
    public let terms: PaymentTerms
    public let method: MethodSource?
    /// Whether to confirm it at once.
    public let confirm: Bool
    /// As that of a confirmation.
    public let presence: ConfirmationContext?

    public init(
        terms: PaymentTerms, method: MethodSource?, confirm: Bool,
        presence: ConfirmationContext? = nil
    ) {
        self.presence = presence
        self.terms = terms
        self.method = method
        self.confirm = confirm
    }
}

/// The source of a payment's card.
public enum MethodSource: Sendable {
    case stored(PaymentMethodID)
    indirect case new(NewPaymentMethod)

    var storedID: PaymentMethodID? { if case .stored(let id) = self { id } else { nil } }
}

/// A newly tokenized instrument.
public struct NewPaymentMethod: Sendable {
    /// Chosen before sealing, as the seal is bound to it.
    public let id: PaymentMethodID
    public let instrument: Instrument
    /// The vault's seal of number and expiry.
    public let sealedCard: [UInt8]
    /// ASCII digits; in memory only, never in the log. The request's shard wipes them once it has
    /// its reply: until then it may have to retry.
    public let verificationCode: SensitiveBytes?
    public let billing: BillingDetails
    public let metadata: Metadata

    public init(
        id: PaymentMethodID, instrument: Instrument, sealedCard: [UInt8],
        verificationCode: SensitiveBytes?, billing: BillingDetails, metadata: Metadata
    ) {
        self.id = id
        self.instrument = instrument
        self.sealedCard = sealedCard
        self.verificationCode = verificationCode
        self.billing = billing
        self.metadata = metadata
    }
}

/// A merchant's query to a shard.
public enum MerchantQuery: Sendable {
    case payment(PaymentID)
    case paymentMethod(PaymentMethodID)
    case payments(PaymentPage)
    /// This and later cases need version 3.
    /// The owner of a key, by its SHA-256.
    case key([UInt8])
    case account
    case customer(CustomerID)
    case endpoint(EndpointID)
    case objects(ObjectPage)
    case parts(PartPage)
    case event(UInt64)
    case events(EventPage)
    case search(SearchPage)
    case console(ConsoleQuery)
    case setupIntent(SetupIntentID)
    case money(MoneyQuery)
    case checkout(CheckoutQuery)
}

/// A page of a merchant's payments, newest first.
public struct PaymentPage: Hashable, Sendable {
    public enum Cursor: Hashable, Sendable {
        /// The page behind this payment (older).
        case after(PaymentID)
        /// The page before this payment (newer).
        case before(PaymentID)
    }

    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?
    /// Seconds since the Unix epoch, both inclusive; nil for an open end.
    public let createdFrom: Int64?
    public let createdThrough: Int64?

    public init(limit: Int, cursor: Cursor?, createdFrom: Int64?, createdThrough: Int64?) {
        self.limit = limit
        self.cursor = cursor
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }
}

/// The outcome of a command.
public enum CommandReply: Sendable {
    /// An outcome; `replayOf` is the first request's id when this is a retry's replay.
    case outcome(Outcome, replayOf: String?)
    case failure(GatewayFailure)
}

/// The result of a query.
public enum QueryReply: Sendable {
    /// Nil when this merchant, in this mode, has no such payment.
    case payment(Payment?)
    indirect case paymentMethod(PaymentMethod?)
    case payments([Payment], hasMore: Bool)
    /// The cursor names no payment of this merchant.
    case noSuchCursor(PaymentID)
    /// Nil for a key that is unknown, or has ended.
    case key(AuthenticatedKey?)
    /// Any merchant record.
    case object(MerchantRecord?)
    case objects([MerchantRecord], hasMore: Bool)
    case parts([PaymentPart], hasMore: Bool)
    /// The cursor is no object of this kind.
    case noSuchObject
    case events([MerchantEvent], hasMore: Bool)
    case transactions([BalanceTransaction], hasMore: Bool)
    case report(ConsoleReport)
    /// A part of a file.
    case contents([UInt8])
    indirect case checkout(CheckoutView)
    case failure(GatewayFailure)
}

/// Reasons why there is no outcome; nothing is stored under the key.
public enum GatewayFailure: Hashable, Sendable {
    /// No leader, no quorum, or no certain commit before the deadline: retry with the same key.
    case unavailable
    /// The same key of the caller is in flight.
    case keyInUse
    /// The same key was used with other parameters.
    case keyMismatch
    /// Another command on the same payment did not end in time.
    case lockTimeout
    /// Too much work is queued; nothing was done.
    case overloaded
    /// The account does not accept the caller's key any more.
    case keyEnded
    /// Too many events do not match the filter.
    case searchTooWide
    /// The card was declined too often; it was not tried.
    case cardBlocked
    /// No answer is stored, and the request asked for nothing else.
    case nothingStored
    /// The card cannot be opened now; nothing was done. An older release cannot read this
    /// answer, and retries.
    case vaultUnavailable
    /// The cluster was restored, and is not open yet.
    case closed
    /// The request may repeat one whose key a restore has lost.
    case adopted(PaymentID)
}

/// The shards as the API sees them. Callers run on the node's loop.
public protocol MerchantGateway: Sendable {
    /// The version that all nodes can read. Requests leave out facts of newer versions. Loop only.
    var clusterVersion: ClusterVersion { get }
    /// Civil time, as the cluster's nodes agree on it; nil where they do not. Loop only.
    var agreedTime: Timestamp? { get }
    func perform(_ request: MerchantRequest) async -> CommandReply
    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply
    /// Whether a risk model scores the merchant's payments; nil without an answer in time.
    func hasModel(for merchant: MerchantID, deadline: MonotonicInstant) async -> Bool?
}

extension MerchantGateway {
    public var agreedTime: Timestamp? { nil }

    public func hasModel(for _: MerchantID, deadline _: MonotonicInstant) async -> Bool? { nil }
}

/// The merchant on whose behalf a query is made.
public struct MerchantAsker: Hashable, Sendable {
    public let merchant: MerchantID
    public let isLive: Bool
    /// As that of a `MerchantRequest`.
    public let keyDigest: [UInt8]?

    public init(merchant: MerchantID, isLive: Bool, keyDigest: [UInt8]? = nil) {
        self.merchant = merchant
        self.isLive = isLive
        self.keyDigest = keyDigest
    }
}
