public import Primitives

/// An object of a merchant that is stored whole in each of its versions.
public enum MerchantRecord: Hashable, Sendable {
    indirect case account(Account)
    indirect case customer(Customer)
    indirect case method(PaymentMethod)
    indirect case endpoint(WebhookEndpoint)
    indirect case auditLine(AuditLine)
    indirect case setupIntent(SetupIntent)
    /// From version 5 of the cluster on.
    indirect case money(MoneyRecord)
    /// From version 7 on.
    indirect case checkout(CheckoutRecord)
    indirect case teamMember(TeamMember)
    indirect case rules(RuleBook)

    public var merchant: MerchantID {
        switch self {
        case .account(let account): account.id
        case .customer(let customer): customer.merchant
        case .method(let method): method.merchant
        case .endpoint(let endpoint): endpoint.merchant
        case .auditLine: .operators
        case .teamMember(let member): member.merchant
        case .rules(let book): book.owner.merchant
        case .setupIntent(let intent): intent.facts.merchant
        case .money(let record): record.owner.merchant
        case .checkout(let record): record.owner.merchant
        }
    }

    /// Accounts count as of test mode.
    public var isLive: Bool {
        switch self {
        case .account, .auditLine, .teamMember: false
        case .customer(let customer): customer.isLive
        case .method(let method): method.isLive
        case .endpoint(let endpoint): endpoint.isLive
        case .setupIntent(let intent): intent.facts.isLive
        case .money(let record): record.owner.isLive
        case .checkout(let record): record.owner.isLive
        case .rules(let book): book.owner.isLive
        }
    }

    public var created: Timestamp {
        switch self {
        case .account(let account): account.created
        case .customer(let customer): customer.created
        case .method(let method): method.created
        case .endpoint(let endpoint): endpoint.created
        case .auditLine(let line): line.at
        case .teamMember(let member): member.created
        case .setupIntent(let intent): intent.facts.at
        case .money(let record): record.created
        case .checkout(let record): record.created
        case .rules(let book): book.created
        }
    }

    public var metadata: Metadata {
        switch self {
        case .account, .auditLine, .teamMember, .rules: []
        case .customer(let customer): customer.details?.metadata ?? []
        case .method(let method): method.metadata
        case .endpoint(let endpoint): endpoint.metadata
        case .setupIntent(let intent): intent.facts.metadata
        case .money(.payout(let payout)): payout.metadata
        case .money: []
        case .checkout(let record): record.terms.metadata
        }
    }

    /// Whether only its id is left.
    public var isDeleted: Bool {
        switch self {
        case .money(.file(let file)): file.state != .stored
        case .account, .method, .auditLine, .setupIntent, .money, .checkout, .rules: false
        case .customer(let customer): customer.details == nil
        case .endpoint(let endpoint): endpoint.isDeleted
        case .teamMember(let member): member.state == .removed
        }
    }

    /// Counts from 1.
    public var version: UInt64 {
        switch self {
        case .account(let account): account.version
        case .customer(let customer): customer.version
        case .method(let method): method.version
        case .endpoint(let endpoint): endpoint.version
        case .auditLine: 1
        case .teamMember(let member): member.version
        case .setupIntent(let intent): intent.revision
        case .money(let record): record.version
        case .checkout(let record): record.version
        case .rules(let book): book.version
        }
    }
}

/// Reasons to reject a command about a merchant's object.
public enum ObjectRefusal: Hashable, Sendable {
    case account(AccountRefusal)
    case team(TeamRefusal)
    case noSuchCustomer(CustomerID)
    case noSuchEndpoint(EndpointID)
    /// The method belongs to another customer.
    case methodHasCustomer(PaymentMethodID)
    /// The method belongs to no customer.
    case methodNotAttached(PaymentMethodID)
    /// The method was detached, and is not charged again.
    case methodWasDetached(PaymentMethodID)
    /// The payment names another customer than its method has, or none.
    case otherCustomer(PaymentMethodID, CustomerID)
    case endpointsExhausted
    case noSuchSetup(SetupIntentID)
    case money(MoneyRefusal)
    case checkout(CheckoutRefusal)
    case rules(RuleRefusal)
}

extension MerchantRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .account(let account): writer.fields(0, account)
        case .customer(let customer): writer.fields(1, customer)
        case .method(let method): writer.fields(2, method)
        case .endpoint(let endpoint): writer.fields(3, endpoint)
        case .auditLine(let line): writer.fields(4, line)
        case .teamMember(let member): writer.fields(40, member)
        case .setupIntent(let intent): writer.fields(5, intent)
        case .money(let record): writer.fields(6, record)
        case .checkout(let record): writer.fields(7, record)
        case .rules(let book): writer.fields(50, book)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .account(try reader.field())
        case 1: self = .customer(try reader.field())
        case 2: self = .method(try reader.field())
        case 3: self = .endpoint(try reader.field())
        case 4: self = .auditLine(try reader.field())
        case 40: self = .teamMember(try reader.field())
        case 5: self = .setupIntent(try reader.field())
        case 6: self = .money(try reader.field())
        case 7: self = .checkout(try reader.field())
        case 50: self = .rules(try reader.field())
        default: throw .invalid(what: "record", offset: start)
        }
    }
}

extension ObjectRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .account(let refusal): writer.fields(0, refusal.rawValue)
        case .team(let refusal): writer.fields(40, refusal)
        case .noSuchCustomer(let id): writer.fields(1, id)
        case .noSuchEndpoint(let id): writer.fields(2, id)
        case .methodHasCustomer(let id): writer.fields(3, id)
        case .methodNotAttached(let id): writer.fields(4, id)
        case .methodWasDetached(let id): writer.fields(5, id)
        case .otherCustomer(let method, let customer): writer.fields(6, method, customer)
        case .endpointsExhausted: writer.fields(7)
        case .noSuchSetup(let id): writer.fields(8, id)
        case .money(let refusal): writer.fields(9, refusal)
        case .checkout(let refusal): writer.fields(10, refusal)
        case .rules(let refusal): writer.fields(50, refusal)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .account(try reader.readEnum())
        case 40: self = .team(try reader.field())
        case 1: self = .noSuchCustomer(try reader.field())
        case 2: self = .noSuchEndpoint(try reader.field())
        case 3: self = .methodHasCustomer(try reader.field())
        case 4: self = .methodNotAttached(try reader.field())
        case 5: self = .methodWasDetached(try reader.field())
        case 6: self = .otherCustomer(try reader.field(), try reader.field())
        case 7: self = .endpointsExhausted
        case 8: self = .noSuchSetup(try reader.field())
        case 9: self = .money(try reader.field())
        case 10: self = .checkout(try reader.field())
        case 50: self = .rules(try reader.field())
        default: throw .invalid(what: "refusal about an object", offset: start)
        }
    }
}
