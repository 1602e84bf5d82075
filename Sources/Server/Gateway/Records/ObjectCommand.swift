public import Payments
public import Primitives

/// A command about a merchant's object other than a payment.
public enum ObjectCommand: Sendable {
    /// Of an operator.
    case account(AccountCommand)
    case team(TeamCommand)
    case createCustomer(CustomerUpdate, method: MethodSource?)
    case updateCustomer(CustomerID, CustomerUpdate)
    case deleteCustomer(CustomerID)
    case attachMethod(MethodSource, to: CustomerID)
    case detachMethod(PaymentMethodID)
    case updateMethod(PaymentMethodID, PaymentMethodUpdate)
    case createEndpoint(NewEndpoint)
    case updateEndpoint(EndpointID, EndpointUpdate)
    case deleteEndpoint(EndpointID)
    /// Sends an event once more, whatever became of it.
    case resendEvent(UInt64, to: EndpointID)
    /// Adds a line to the audit log, which belongs to `MerchantID.operators`.
    case log(AuditLine.Entry)
    case setUp(SetupOrder)
    case money(MoneyCommand)
    case checkout(CheckoutCommand)
    case rules(RuleChange)
}

/// The facts of a new webhook endpoint.
public struct NewEndpoint: Hashable, Sendable {
    public let url: String
    public let events: [String]
    public let description: String?
    public let metadata: Metadata
    public let secret: String
    public let apiVersion: String?

    public init(
        url: String, events: [String], description: String?, metadata: Metadata, secret: String,
        apiVersion: String?
    ) {
        self.url = url
        self.events = events
        self.description = description
        self.metadata = metadata
        self.secret = secret
        self.apiVersion = apiVersion
    }
}

/// A page of a merchant's objects, newest first.
public struct ObjectPage: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case customers
        case methods(of: CustomerID)
        case endpoints
        /// Of operators: all accounts of the asked merchant's shard.
        case accounts
        case auditLines
        case teamMembers
        case setupIntents
        case payouts, files
        /// At most one.
        case ruleBooks
    }

    public enum Cursor: Hashable, Sendable {
        /// The page behind the object of this stem (older).
        case after(IdentifierStem)
        /// The page before it (newer).
        case before(IdentifierStem)
    }

    public let kind: Kind
    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?
    /// Seconds since the Unix epoch, both inclusive; nil for an open end.
    public let createdFrom: Int64?
    public let createdThrough: Int64?

    public init(
        kind: Kind, limit: Int, cursor: Cursor?, createdFrom: Int64?, createdThrough: Int64?
    ) {
        self.kind = kind
        self.limit = limit
        self.cursor = cursor
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }
}

/// A part of a payment: a charge, a refund, or the payment itself.
public struct PaymentPart: Hashable, Sendable {
    public let payment: Payment
    /// The number of the charge or refund.
    public let number: Int

    public init(payment: Payment, number: Int) {
        self.payment = payment
        self.number = number
    }
}

/// A page of a merchant's charges or refunds, or of a customer's payments, newest first.
public struct PartPage: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case charges
        case refunds
        case payments(of: CustomerID)
        case disputes, fraudWarnings
        /// The open ones.
        case reviews
    }

    public enum Cursor: Hashable, Sendable {
        case after(PartID)
        case before(PartID)
    }

    public let kind: Kind
    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?
    public let createdFrom: Int64?
    public let createdThrough: Int64?

    public init(
        kind: Kind, limit: Int, cursor: Cursor?, createdFrom: Int64?, createdThrough: Int64?
    ) {
        self.kind = kind
        self.limit = limit
        self.cursor = cursor
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }
}

/// A page of a merchant's events, newest first.
public struct EventPage: Hashable, Sendable {
    public enum Cursor: Hashable, Sendable {
        case after(UInt64)
        case before(UInt64)
    }

    /// From 1 to 100.
    public let limit: Int
    public let cursor: Cursor?
    /// Names of event types; empty for all.
    public let types: [String]
    public let createdFrom: Int64?
    public let createdThrough: Int64?

    public init(
        limit: Int, cursor: Cursor?, types: [String], createdFrom: Int64?, createdThrough: Int64?
    ) {
        self.limit = limit
        self.cursor = cursor
        self.types = types
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }
}

/// What a key stands for, as its account says.
public struct AuthenticatedKey: Hashable, Sendable {
    public let isLive: Bool
    public let access: KeyAccess
    /// The merchant's name on statements; may be empty.
    public let merchantName: String
    public let limits: TrafficLimits

    public init(
        isLive: Bool, access: KeyAccess, merchantName: String,
        limits: TrafficLimits = TrafficLimits()
    ) {
        self.limits = limits
        self.isLive = isLive
        self.access = access
        self.merchantName = merchantName
    }
}
