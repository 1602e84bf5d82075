public import Primitives

/// The side that captures an approved payment.
public enum CaptureMethod: UInt8, Sendable {
    /// The acquirer, in the same message as the approval.
    case automatic = 0
    /// The merchant, later.
    case manual = 1
}

/// A merchant's rights on a hold beyond a single capture: requested when the payment is created,
/// and granted by the link when it is approved.
public struct HoldOptions: Hashable, Sendable {
    /// Further authorizations that increment the hold.
    public let allowsIncrements: Bool
    /// Several captures, all but the last not final.
    public let allowsMulticapture: Bool
    /// A partial approval counts instead of being reversed.
    public let allowsPartialApproval: Bool
    private let percent: UInt8
    /// The lifetime of the hold in seconds, 1 to `Hold.lifetimeSeconds`.
    public let lifetimeSeconds: UInt32

    /// Per cent of the hold that may be captured beyond it, 0 to 100.
    public var overcapturePercent: Int64 { Int64(percent) }

    /// Values out of range are set to the nearest bound.
    public init(
        allowsIncrements: Bool = false, allowsMulticapture: Bool = false,
        allowsPartialApproval: Bool = false, overcapturePercent: Int64 = 0,
        lifetimeSeconds: UInt32 = Hold.lifetimeSeconds
    ) {
        self.allowsIncrements = allowsIncrements
        self.allowsMulticapture = allowsMulticapture
        self.allowsPartialApproval = allowsPartialApproval
        percent = UInt8(max(0, min(100, overcapturePercent)))
        self.lifetimeSeconds = max(1, min(Hold.lifetimeSeconds, lifetimeSeconds))
    }

    public static let none = HoldOptions()

    /// The same, for holds that end sooner.
    public func lasting(seconds: UInt32) -> HoldOptions {
        HoldOptions(
            allowsIncrements: allowsIncrements, allowsMulticapture: allowsMulticapture,
            allowsPartialApproval: allowsPartialApproval, overcapturePercent: overcapturePercent,
            lifetimeSeconds: seconds)
    }

    /// The options that are both requested and offered.
    public func granted(by offer: HoldOptions) -> HoldOptions {
        HoldOptions(
            allowsIncrements: allowsIncrements && offer.allowsIncrements,
            allowsMulticapture: allowsMulticapture && offer.allowsMulticapture,
            allowsPartialApproval: allowsPartialApproval && offer.allowsPartialApproval,
            overcapturePercent: min(overcapturePercent, offer.overcapturePercent),
            lifetimeSeconds: min(lifetimeSeconds, offer.lifetimeSeconds))
    }
}

/// Whether the card of a payment stays with its customer, and for which later payments.
public enum FutureUsage: UInt8, Sendable {
    /// Those that the cardholder makes.
    case onSession = 0
    /// Also those that the merchant makes alone.
    case offSession
}

/// Parameters of the caller that are only shown again, and the text on the cardholder's statement.
public struct TermsDetails: Hashable, Sendable {
    /// The parameter `automatic_payment_methods`.
    public struct AutomaticMethods: Hashable, Sendable {
        public let isEnabled: Bool
        public let allowsRedirects: Bool

        public init(isEnabled: Bool, allowsRedirects: Bool) {
            self.isEnabled = isEnabled
            self.allowsRedirects = allowsRedirects
        }
    }

    /// `capture_method` was `automatic_async`.
    public package(set) var capturesAsynchronously: Bool
    public let automaticMethods: AutomaticMethods?
    /// The merchant's name and the payment's suffix: up to 22 characters of ASCII.
    public package(set) var statementText: String? {
        get { inlineStatementText?.text }
        set { inlineStatementText = newValue.map { InlineText($0) } }
    }
    var inlineStatementText: InlineText?
    public package(set) var customer: CustomerID?
    /// Name, phone and address of the recipient.
    public package(set) var shipping: BillingDetails?
    public package(set) var futureUsage: FutureUsage?
    /// The session whose page confirms the payment. From version 7 of the cluster on.
    public package(set) var session: SessionID?
    public package(set) var judgement = Judgement.none
    /// After a challenge the merchant confirms again. From version 8 of the cluster on.
    public package(set) var confirmsManually = false
    /// For every confirmation. From version 9 on.
    public package(set) var challengeRequest: ChallengeRequest?
    /// Scheme and authority of its receipts; nil for a payment without any. From version 10 on.
    public package(set) var receiptOrigin: String? {
        get { inlineReceiptOrigin?.text }
        set { inlineReceiptOrigin = newValue.map { InlineText($0) } }
    }
    var inlineReceiptOrigin: InlineText?
    /// The kinds of methods that may pay; nil for cards alone. From version 12 on.
    public package(set) var methods: MethodTerms?
    /// The invoice that it pays. From version 23 on.
    public package(set) var invoice: InvoiceID?
    /// A restore has made the payment from a counterpart's record. From version 26 on.
    public package(set) var isAdopted = false

    public init(
        capturesAsynchronously: Bool = false, automaticMethods: AutomaticMethods? = nil,
        statementText: String? = nil, customer: CustomerID? = nil,
        shipping: BillingDetails? = nil, futureUsage: FutureUsage? = nil
    ) {
        self.futureUsage = futureUsage
        self.capturesAsynchronously = capturesAsynchronously
        self.automaticMethods = automaticMethods
        self.customer = customer
        self.shipping = shipping
        self.statementText = statementText
    }

    public static let none = TermsDetails()
}

/// The stored parts of a payment's terms.
struct TermsParts: Hashable, Sendable {
    let amount: Money
    let capture: CaptureMethod
    let description: String?
    let receiptEmail: String?
    let statementDescriptor: String?
    let statementDescriptorSuffix: String?
    let metadata: Metadata
    let holdOptions: HoldOptions
    var details: TermsDetails
}

/// The terms that the caller sets when it creates a payment.
public struct PaymentTerms: Hashable, Sendable {
    var parts: Box<TermsParts>

    public var amount: Money { parts.value.amount }
    public var capture: CaptureMethod { parts.value.capture }
    public var description: String? { parts.value.description }
    public var receiptEmail: String? { parts.value.receiptEmail }
    /// The whole text on the statement of a payer who uses no card.
    public var statementDescriptor: String? { parts.value.statementDescriptor }
    public var statementDescriptorSuffix: String? { parts.value.statementDescriptorSuffix }
    public var metadata: Metadata { parts.value.metadata }
    public var holdOptions: HoldOptions { parts.value.holdOptions }
    public package(set) var details: TermsDetails {
        get { parts.value.details }
        set {
            var changed = parts.value
            changed.details = newValue
            parts = Box(changed)
        }
    }

    public init(
        amount: Money, capture: CaptureMethod, description: String?, receiptEmail: String?,
        statementDescriptor: String?, statementDescriptorSuffix: String?, metadata: Metadata,
        holdOptions: HoldOptions = .none, details: TermsDetails = .none
    ) {
        parts = Box(
            TermsParts(
                amount: amount, capture: capture, description: description,
                receiptEmail: receiptEmail, statementDescriptor: statementDescriptor,
                statementDescriptorSuffix: statementDescriptorSuffix, metadata: metadata,
                holdOptions: holdOptions, details: details))
    }

    /// The text on the statement of a payer with this instrument.
    public func statementText(for instrument: Instrument) -> String? {
        (instrument.regional == nil ? nil : statementDescriptor) ?? details.statementText
    }
}

/// The facts that are fixed at a payment's creation. An object, as every state of the payment
/// shares it.
public final class PaymentCreated: Hashable, Sendable {
    public let id: PaymentID
    public let merchant: MerchantID
    public let isLive: Bool
    public let at: Timestamp
    public let terms: PaymentTerms
    /// The random part of the client secret.
    public var clientSecret: String { inlineSecret.text }
    let inlineSecret: InlineText
    /// Set when the payment is made with a card.
    public let method: PaymentMethodSnapshot?

    public convenience init(
        id: PaymentID, merchant: MerchantID, isLive: Bool, at: Timestamp, terms: PaymentTerms,
        clientSecret: String, method: PaymentMethodSnapshot?
    ) {
        self.init(
            id: id, merchant: merchant, isLive: isLive, at: at, terms: terms,
            inlineSecret: InlineText(clientSecret), method: method)
    }

    init(
        id: PaymentID, merchant: MerchantID, isLive: Bool, at: Timestamp, terms: PaymentTerms,
        inlineSecret: InlineText, method: PaymentMethodSnapshot?
    ) {
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.at = at
        self.terms = terms
        self.inlineSecret = inlineSecret
        self.method = method
    }

    public static func == (left: PaymentCreated, right: PaymentCreated) -> Bool {
        left === right
            || (left.id == right.id && left.merchant == right.merchant
                && left.isLive == right.isLive && left.at == right.at
                && left.terms == right.terms && left.inlineSecret == right.inlineSecret
                && left.method == right.method)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(id)
    }
}
