public import Primitives

/// Reasons to reject a command about a merchant's object.
public enum ObjectRefusal: Hashable, Sendable {
    case account(AccountRefusal)
    case team(TeamRefusal)
    /// For kinds with a `missingTag`.
    case noSuchRecord(RecordID)
    /// The method belongs to another customer.
    case methodHasCustomer(PaymentMethodID)
    /// The method belongs to no customer.
    case methodNotAttached(PaymentMethodID)
    /// The method was detached, and is not charged again.
    case methodWasDetached(PaymentMethodID)
    /// The payment names another customer than its method has, or none.
    case otherCustomer(PaymentMethodID, CustomerID)
    case endpointsExhausted
    indirect case method(MethodRefusal)
    case money(MoneyRefusal)
    case checkout(CheckoutRefusal)
    case order(OrderRefusal)
    case rules(RuleRefusal)
    /// From version 9 of the cluster on.
    case unserved(UnservedConfirmation)
    case catalog(CatalogRefusal)
    /// From version 12 on.
    case rate(RateRefusal)
    /// This and the next case need version 14.
    case oauth(OAuthRefusal)
    /// The stored outcome of a proof: it is valid for this use alone.
    case spent(by: UInt64)
    /// From version 16 on.
    indirect case privacy(PrivacyRefusal)
    /// The command cannot meet this rule of a pack. From version 16 on.
    indirect case law(AppliedRule)
    /// The field has a card number. From version 19 on.
    indirect case cardNumber(field: String)
    /// From version 22 on.
    indirect case storedCard(StoredCardRefusal)
    /// From version 23 on.
    indirect case billing(BillingRefusal)
    /// From version 24 on.
    case move(MoveRefusal)
    case cardFiles(CardFileRefusal)
}

/// Reasons why a confirmation cannot be served, however long its caller waits.
public enum UnservedConfirmation: UInt8, Error, Sendable, CaseIterable {
    case noLinkForCardNumbers = 0
    case noLinkWithPage
    case noLinkWithChallenge
    /// The merchant requests a challenge, and says that the cardholder cannot be asked.
    case cardholderAbsent
    /// The card on a processor's page cannot be saved before version 22 of the cluster.
    case pageSavesNoCard
    /// The links lack the merchant's number, category or terminals. This and the next case need
    /// version 11 of the cluster.
    case noIdentity
    /// The merchant's terminals have no STAN for a new payment.
    case terminalsExhausted
    /// No link has the payment's method. From version 12 on.
    case noLinkForMethod
    /// A processor keeps the card, and its link is gone, changed or ruled out. From version 22 on.
    case cardOutOfReach
    /// These two need `ClusterFeature.merchantControls`.
    case paymentsPaused, dailyVolumeReached
}

extension Refusal {
    /// Whether an operator's control over the merchant refuses a new payment.
    public var isByControl: Bool {
        guard case .object(.unserved(let reason)) = self else { return false }
        return reason == .paymentsPaused || reason == .dailyVolumeReached
    }
}

extension ObjectRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .account(let refusal): writer.fields(0, refusal.rawValue)
        case .noSuchRecord(let id):
            guard let tag = id.kind.missingTag else {
                preconditionFailure("records of the kind \(id.kind.rawValue) have no such refusal")
            }
            writer.fields(tag, id.stem)
        case .methodHasCustomer(let id): writer.fields(3, id)
        case .methodNotAttached(let id): writer.fields(4, id)
        case .methodWasDetached(let id): writer.fields(5, id)
        case .otherCustomer(let method, let customer): writer.fields(6, method, customer)
        case .endpointsExhausted: writer.fields(7)
        case .method(let refusal): writer.fields(110, refusal)
        case .rate(let refusal): writer.fields(105, refusal)
        case .oauth(let refusal): writer.fields(195 as UInt8, refusal.rawValue)
        case .spent(let use): writer.fields(196 as UInt8, use)
        case .law(let rule): writer.fields(204 as UInt8, rule)
        case .cardNumber(let field): writer.fields(100, field)
        case .cardFiles(let refusal): writer.fields(140 as UInt8, refusal)
        case .storedCard(let refusal): writer.fields(66, refusal)
        case .billing(let refusal): writer.fields(169 as UInt8, refusal)
        case .move(let refusal): writer.fields(191 as UInt8, refusal)
        case .money(let refusal): writer.fields(9, refusal)
        case .checkout(let refusal): writer.fields(10, refusal)
        case .order(let refusal): writer.fields(80, refusal)
        case .team(let refusal): writer.fields(40, refusal)
        case .rules(let refusal): writer.fields(50, refusal)
        case .unserved(let reason): writer.fields(51, reason.rawValue)
        case .catalog(let refusal): writer.fields(74, refusal)
        case .privacy(let refusal): writer.fields(235 as UInt8, refusal)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .account(try reader.readEnum())
        case 3: self = .methodHasCustomer(try reader.field())
        case 4: self = .methodNotAttached(try reader.field())
        case 5: self = .methodWasDetached(try reader.field())
        case 6: self = .otherCustomer(try reader.field(), try reader.field())
        case 7: self = .endpointsExhausted
        case 110: self = .method(try reader.field())
        case 9: self = .money(try reader.field())
        case 10: self = .checkout(try reader.field())
        case 80: self = .order(try reader.field())
        case 40: self = .team(try reader.field())
        case 50: self = .rules(try reader.field())
        case 51: self = .unserved(try reader.readEnum())
        case 74: self = .catalog(try reader.field())
        case 105: self = .rate(try reader.field())
        case 195: self = .oauth(try reader.readEnum())
        case 196: self = .spent(by: try reader.field())
        case 235: self = .privacy(try reader.field())
        case 204: self = .law(try reader.field())
        case 100: self = .cardNumber(field: try reader.field())
        case 140: self = .cardFiles(try reader.field())
        case 169: self = .billing(try reader.field())
        case 191: self = .move(try reader.field())
        case 66: self = .storedCard(try reader.field())
        case let tag:
            guard let kind = RecordKind.allCases.first(where: { $0.missingTag == tag }) else {
                throw .invalid(what: "refusal about an object", offset: start)
            }
            self = .noSuchRecord(RecordID(kind, try reader.field()))
        }
    }
}
