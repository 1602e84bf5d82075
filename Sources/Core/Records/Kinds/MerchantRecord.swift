public import Payments
public import Primitives

// The sums over all features: any record, and any edit of one. They are enums, so that a switch
// shows what a new kind lacks; each case leads straight to its feature's type.

/// Any `StoredRecord`.
public enum MerchantRecord: Hashable, Sendable {
    indirect case account(Account)
    indirect case customer(Customer)
    indirect case method(PaymentMethod)
    indirect case endpoint(WebhookEndpoint)
    indirect case auditLine(AuditLine)
    indirect case setupIntent(SetupIntent)
    indirect case money(MoneyRecord)
    case checkout(CheckoutRecord)
    indirect case teamMember(TeamMember)
    indirect case charts(ChartBook)
    indirect case cardFiles(CardFileBook)
    indirect case device(Device)
    indirect case deviceSale(DeviceSale)
    indirect case privacy(PrivacyJob)
    indirect case identityProvider(IdentityProvider)
    indirect case rules(RuleBook)
    indirect case valueList(ValueList)
    indirect case listItem(ListItem)
    indirect case credentials(CredentialBook)
    indirect case firewall(FirewallBook)
    indirect case assessments(AssessmentBook)
    indirect case flags(FlagBook)
    indirect case controlDefaults(ControlDefaults)
    indirect case product(Product)
    indirect case price(Price)
    indirect case oauthClient(OAuthClient)
    indirect case oauthGrant(OAuthGrant)
    indirect case lookupKey(LookupKeyEntry)
    indirect case methodConfiguration(MethodConfiguration)
    indirect case offlineSettings(OfflineSettings)
    indirect case storedCard(StoredCardEntry)
    indirect case restoreNotice(RestoreNotice)
    indirect case cardStanding(CardStanding)
    indirect case keptDocument(KeptDocument)
    indirect case cardRelease(CardRelease)
    indirect case subscription(Subscription)
    indirect case invoice(Invoice)
    indirect case invoiceItem(InvoiceItem)
    indirect case creditNote(CreditNote)
    indirect case customerTransaction(CustomerTransaction)
    indirect case coupon(Coupon)
    indirect case promotionCode(PromotionCode)
    indirect case promotionCodeEntry(PromotionCodeEntry)
    indirect case taxSettings(TaxSettings)
    indirect case taxRate(TaxRate)
    indirect case testClock(TestClock)
    indirect case billingSettings(BillingSettings)
    indirect case portalConfiguration(PortalConfiguration)
    indirect case portalSession(PortalSession)
    indirect case invoiceCounter(InvoiceCounter)
    indirect case mail(Mail)
    indirect case mailSettings(MailSettings)
    indirect case mailCursor(MailCursor)
    indirect case blockedAddress(BlockedAddress)
    indirect case alias(Alias)
    indirect case move(Move)
    indirect case handover(Handover)
    indirect case moveFinding(MoveFinding)

    func accept<Visitor: RecordVisitor>(_ visitor: Visitor) -> Visitor.Answer {
        switch self {
        case .account(let record): visitor.visit(record) { .account($0) }
        case .customer(let record): visitor.visit(record) { .customer($0) }
        case .method(let record): visitor.visit(record) { .method($0) }
        case .endpoint(let record): visitor.visit(record) { .endpoint($0) }
        case .auditLine(let record): visitor.visit(record) { .auditLine($0) }
        case .setupIntent(let record): visitor.visit(record) { .setupIntent($0) }
        case .money(.payout(let record)): visitor.visit(record) { .money(.payout($0)) }
        case .money(.plan(let record)): visitor.visit(record) { .money(.plan($0)) }
        case .money(.file(let record)): visitor.visit(record) { .money(.file($0)) }
        case .money(.balance(let record)): visitor.visit(record) { .money(.balance($0)) }
        case .money(.branding(let record)): visitor.visit(record) { .money(.branding($0)) }
        case .money(.sanctions(let record)): visitor.visit(record) { .money(.sanctions($0)) }
        case .money(.report(let record)): visitor.visit(record) { .money(.report($0)) }
        case .money(.adjustment(let record)): visitor.visit(record) { .money(.adjustment($0)) }
        case .checkout(.session(let record)): visitor.visit(record) { .checkout(.session($0)) }
        case .checkout(.link(let record)): visitor.visit(record) { .checkout(.link($0)) }
        case .teamMember(let record): visitor.visit(record) { .teamMember($0) }
        case .charts(let record): visitor.visit(record) { .charts($0) }
        case .cardFiles(let record): visitor.visit(record) { .cardFiles($0) }
        case .device(let record): visitor.visit(record) { .device($0) }
        case .deviceSale(let record): visitor.visit(record) { .deviceSale($0) }
        case .privacy(let record): visitor.visit(record) { .privacy($0) }
        case .identityProvider(let record): visitor.visit(record) { .identityProvider($0) }
        case .rules(let record): visitor.visit(record) { .rules($0) }
        case .valueList(let record): visitor.visit(record) { .valueList($0) }
        case .listItem(let record): visitor.visit(record) { .listItem($0) }
        case .credentials(let record): visitor.visit(record) { .credentials($0) }
        case .firewall(let record): visitor.visit(record) { .firewall($0) }
        case .assessments(let record): visitor.visit(record) { .assessments($0) }
        case .flags(let record): visitor.visit(record) { .flags($0) }
        case .controlDefaults(let record): visitor.visit(record) { .controlDefaults($0) }
        case .product(let record): visitor.visit(record) { .product($0) }
        case .price(let record): visitor.visit(record) { .price($0) }
        case .oauthClient(let record): visitor.visit(record) { .oauthClient($0) }
        case .oauthGrant(let record): visitor.visit(record) { .oauthGrant($0) }
        case .lookupKey(let record): visitor.visit(record) { .lookupKey($0) }
        case .methodConfiguration(let record): visitor.visit(record) { .methodConfiguration($0) }
        case .offlineSettings(let record): visitor.visit(record) { .offlineSettings($0) }
        case .storedCard(let record): visitor.visit(record) { .storedCard($0) }
        case .restoreNotice(let record): visitor.visit(record) { .restoreNotice($0) }
        case .cardStanding(let record): visitor.visit(record) { .cardStanding($0) }
        case .keptDocument(let record): visitor.visit(record) { .keptDocument($0) }
        case .cardRelease(let record): visitor.visit(record) { .cardRelease($0) }
        case .subscription(let record): visitor.visit(record) { .subscription($0) }
        case .invoice(let record): visitor.visit(record) { .invoice($0) }
        case .invoiceItem(let record): visitor.visit(record) { .invoiceItem($0) }
        case .creditNote(let record): visitor.visit(record) { .creditNote($0) }
        case .customerTransaction(let record): visitor.visit(record) { .customerTransaction($0) }
        case .coupon(let record): visitor.visit(record) { .coupon($0) }
        case .promotionCode(let record): visitor.visit(record) { .promotionCode($0) }
        case .promotionCodeEntry(let record): visitor.visit(record) { .promotionCodeEntry($0) }
        case .taxSettings(let record): visitor.visit(record) { .taxSettings($0) }
        case .taxRate(let record): visitor.visit(record) { .taxRate($0) }
        case .testClock(let record): visitor.visit(record) { .testClock($0) }
        case .billingSettings(let record): visitor.visit(record) { .billingSettings($0) }
        case .portalConfiguration(let record): visitor.visit(record) { .portalConfiguration($0) }
        case .portalSession(let record): visitor.visit(record) { .portalSession($0) }
        case .invoiceCounter(let record): visitor.visit(record) { .invoiceCounter($0) }
        case .mail(let record): visitor.visit(record) { .mail($0) }
        case .mailSettings(let record): visitor.visit(record) { .mailSettings($0) }
        case .mailCursor(let record): visitor.visit(record) { .mailCursor($0) }
        case .blockedAddress(let record): visitor.visit(record) { .blockedAddress($0) }
        case .alias(let record): visitor.visit(record) { .alias($0) }
        case .move(let record): visitor.visit(record) { .move($0) }
        case .handover(let record): visitor.visit(record) { .handover($0) }
        case .moveFinding(let record): visitor.visit(record) { .moveFinding($0) }
        }
    }
}

extension MerchantRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind.schema.tags.record)
        switch self {
        case .account(let record): writer.fields(record)
        case .customer(let record): writer.fields(record)
        case .method(let record): writer.fields(record)
        case .endpoint(let record): writer.fields(record)
        case .auditLine(let record): writer.fields(record)
        case .setupIntent(let record): writer.fields(record)
        case .money(let record): writer.fields(record)
        case .checkout(let record): writer.fields(record)
        case .teamMember(let record): writer.fields(record)
        case .charts(let record): writer.fields(record)
        case .cardFiles(let record): writer.fields(record)
        case .device(let record): writer.fields(record)
        case .deviceSale(let record): writer.fields(record)
        case .privacy(let record): writer.fields(record)
        case .identityProvider(let record): writer.fields(record)
        case .rules(let record): writer.fields(record)
        case .valueList(let record): writer.fields(record)
        case .listItem(let record): writer.fields(record)
        case .credentials(let record): writer.fields(record)
        case .firewall(let record): writer.fields(record)
        case .assessments(let record): writer.fields(record)
        case .flags(let record): writer.fields(record)
        case .controlDefaults(let record): writer.fields(record)
        case .product(let record): writer.fields(record)
        case .price(let record): writer.fields(record)
        case .oauthClient(let record): writer.fields(record)
        case .oauthGrant(let record): writer.fields(record)
        case .lookupKey(let record): writer.fields(record)
        case .methodConfiguration(let record): writer.fields(record)
        case .offlineSettings(let record): writer.fields(record)
        case .storedCard(let record): writer.fields(record)
        case .restoreNotice(let record): writer.fields(record)
        case .cardStanding(let record): writer.fields(record)
        case .keptDocument(let record): writer.fields(record)
        case .cardRelease(let record): writer.fields(record)
        case .subscription(let record): writer.fields(record)
        case .invoice(let record): writer.fields(record)
        case .invoiceItem(let record): writer.fields(record)
        case .creditNote(let record): writer.fields(record)
        case .customerTransaction(let record): writer.fields(record)
        case .coupon(let record): writer.fields(record)
        case .promotionCode(let record): writer.fields(record)
        case .promotionCodeEntry(let record): writer.fields(record)
        case .taxSettings(let record): writer.fields(record)
        case .taxRate(let record): writer.fields(record)
        case .testClock(let record): writer.fields(record)
        case .billingSettings(let record): writer.fields(record)
        case .portalConfiguration(let record): writer.fields(record)
        case .portalSession(let record): writer.fields(record)
        case .invoiceCounter(let record): writer.fields(record)
        case .mail(let record): writer.fields(record)
        case .mailSettings(let record): writer.fields(record)
        case .mailCursor(let record): writer.fields(record)
        case .blockedAddress(let record): writer.fields(record)
        case .alias(let record): writer.fields(record)
        case .move(let record): writer.fields(record)
        case .handover(let record): writer.fields(record)
        case .moveFinding(let record): writer.fields(record)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch RecordKind(tag: try reader.readByte(), in: { $0.record }) {
        case .account: self = .account(try reader.field())
        case .customer: self = .customer(try reader.field())
        case .method: self = .method(try reader.field())
        case .endpoint: self = .endpoint(try reader.field())
        case .auditLine: self = .auditLine(try reader.field())
        case .setupIntent: self = .setupIntent(try reader.field())
        case .payout, .plan, .file, .balance, .branding, .reportRun, .sanctionsCase, .adjustment:
            self = .money(try reader.field())
        case .session, .paymentLink: self = .checkout(try reader.field())
        case .teamMember: self = .teamMember(try reader.field())
        case .chartBook: self = .charts(try reader.field())
        case .cardFileBook: self = .cardFiles(try reader.field())
        case .device: self = .device(try reader.field())
        case .deviceSale: self = .deviceSale(try reader.field())
        case .privacyJob: self = .privacy(try reader.field())
        case .identityProvider: self = .identityProvider(try reader.field())
        case .ruleBook: self = .rules(try reader.field())
        case .valueList: self = .valueList(try reader.field())
        case .listItem: self = .listItem(try reader.field())
        case .credentialBook: self = .credentials(try reader.field())
        case .firewallBook: self = .firewall(try reader.field())
        case .assessmentBook: self = .assessments(try reader.field())
        case .flagBook: self = .flags(try reader.field())
        case .controlDefaults: self = .controlDefaults(try reader.field())
        case .product: self = .product(try reader.field())
        case .price: self = .price(try reader.field())
        case .oauthClient: self = .oauthClient(try reader.field())
        case .oauthGrant: self = .oauthGrant(try reader.field())
        case .lookupKey: self = .lookupKey(try reader.field())
        case .methodConfiguration: self = .methodConfiguration(try reader.field())
        case .offlineSettings: self = .offlineSettings(try reader.field())
        case .storedCard: self = .storedCard(try reader.field())
        case .restoreNotice: self = .restoreNotice(try reader.field())
        case .cardStanding: self = .cardStanding(try reader.field())
        case .keptDocument: self = .keptDocument(try reader.field())
        case .cardRelease: self = .cardRelease(try reader.field())
        case .subscription: self = .subscription(try reader.field())
        case .invoice: self = .invoice(try reader.field())
        case .invoiceItem: self = .invoiceItem(try reader.field())
        case .creditNote: self = .creditNote(try reader.field())
        case .customerTransaction: self = .customerTransaction(try reader.field())
        case .coupon: self = .coupon(try reader.field())
        case .promotionCode: self = .promotionCode(try reader.field())
        case .promotionCodeEntry: self = .promotionCodeEntry(try reader.field())
        case .taxSettings: self = .taxSettings(try reader.field())
        case .taxRate: self = .taxRate(try reader.field())
        case .testClock: self = .testClock(try reader.field())
        case .billingSettings: self = .billingSettings(try reader.field())
        case .portalConfiguration: self = .portalConfiguration(try reader.field())
        case .portalSession: self = .portalSession(try reader.field())
        case .invoiceCounter: self = .invoiceCounter(try reader.field())
        case .mail: self = .mail(try reader.field())
        case .mailSettings: self = .mailSettings(try reader.field())
        case .mailCursor: self = .mailCursor(try reader.field())
        case .blockedAddress: self = .blockedAddress(try reader.field())
        case .alias: self = .alias(try reader.field())
        case .move: self = .move(try reader.field())
        case .handover: self = .handover(try reader.field())
        case .moveFinding: self = .moveFinding(try reader.field())
        case nil: throw .invalid(what: "record", offset: start)
        }
    }
}

/// A command that creates or changes one record, and depends on no other.
public enum RecordEdit: Sendable {
    case deleteCustomer(CustomerID)
    case updateMethod(PaymentMethodID, PaymentMethodUpdate)
    case createEndpoint(NewEndpoint)
    case updateEndpoint(EndpointID, EndpointUpdate)
    case deleteEndpoint(EndpointID)
    indirect case setIdentityProvider(MerchantID, ProviderTerms?)
    indirect case saveChart(MerchantID, SavedChart)
    /// Its request is of test mode, as the book is.
    indirect case cardFiles(MerchantID, isLive: Bool, CardFileEdit)
    indirect case privacy(PrivacyEdit)
    case switchMethods(MethodSwitches)
    case confirmRestore(RestoreNoticeID)
    indirect case changeOffline(OfflineChange)
    /// Of an operator.
    case changeCredential(CredentialChange)
    case replaceFirewall(FirewallBook)
    indirect case changeFlag(FlagChange)
    indirect case changeDefault(ControlChange)
    indirect case setAssessment(name: String, AssessmentEntry?)

    /// The record to change; without a stem for a creation, or where each owner has one.
    public var target: (kind: RecordKind, stem: IdentifierStem?) {
        switch self {
        case .deleteCustomer(let id): (.customer, id.stem)
        case .updateMethod(let id, _): (.method, id.stem)
        case .setIdentityProvider(let merchant, _): (.identityProvider, merchant.stem)
        case .saveChart(let merchant, _): (.chartBook, merchant.stem)
        case .cardFiles(let merchant, _, _): (.cardFileBook, merchant.stem)
        case .createEndpoint: (.endpoint, nil)
        case .privacy(let edit): (.privacyJob, edit.stem)
        case .switchMethods: (.methodConfiguration, nil)
        case .confirmRestore(let id): (.restoreNotice, id.stem)
        case .changeOffline: (.offlineSettings, nil)
        case .updateEndpoint(let id, _), .deleteEndpoint(let id): (.endpoint, id.stem)
        case .changeFlag: (.flagBook, FlagBook.id.stem)
        case .changeDefault: (.controlDefaults, ControlDefaults.id.stem)
        case .replaceFirewall: (.firewallBook, FirewallBook.id.stem)
        case .setAssessment: (.assessmentBook, AssessmentBook.id.stem)
        case .changeCredential: (.credentialBook, CredentialBook.id.stem)
        }
    }

    /// The record's next version; the stored one where nothing changes.
    public func decide(in context: EditContext) throws(Refusal) -> MerchantRecord {
        switch self {
        case .deleteCustomer: .customer(try (context.record() as Customer).with(nil))
        case .updateMethod(_, let update):
            .method(try (context.record() as PaymentMethod).edited(by: update))
        case .switchMethods(let switches): .methodConfiguration(switches.decide(in: context))
        case .confirmRestore:
            .restoreNotice(try (context.record() as RestoreNotice).confirming(at: context.now))
        case .changeOffline(let change): .offlineSettings(change.decide(in: context))
        case .setIdentityProvider(_, let terms): .identityProvider(.next(terms, in: context))
        case .saveChart(_, let chart): .charts(chart.decide(in: context))
        case .cardFiles(_, let isLive, let edit):
            .cardFiles(try edit.decide(isLive: isLive, in: context))
        case .privacy(let edit): .privacy(try edit.decide(in: context))
        case .createEndpoint(let new): .endpoint(new.endpoint(in: context))
        case .updateEndpoint(_, let update):
            .endpoint(try (context.record() as WebhookEndpoint).applying(update, at: context.now))
        case .deleteEndpoint: .endpoint(try (context.record() as WebhookEndpoint).deleted)
        case .changeFlag(let change):
            .flags(((try? context.record()) ?? FlagBook()).applying(change))
        case .changeDefault(let change):
            .controlDefaults(
                ((try? context.record()) ?? ControlDefaults()).applying(change, in: context))
        case .replaceFirewall(let book): .firewall(book.decide(in: context))
        case .setAssessment(let name, let entry):
            .assessments(((try? context.record()) ?? AssessmentBook()).setting(name, to: entry))
        case .changeCredential(let change): .credentials(try change.decide(in: context))
        }
    }

    /// The tags are among those of `ObjectCommand`. Those from 60 on are free.
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .deleteCustomer(let id): writer.fields(3, id)
        case .updateMethod(let id, let update): writer.fields(6, id, update)
        case .createEndpoint(let new): writer.fields(7, new)
        case .updateEndpoint(let id, let update): writer.fields(8, id, update)
        case .deleteEndpoint(let id): writer.fields(9, id)
        case .changeFlag(let change): writer.fields(162 as UInt8, change)
        case .changeDefault(let change): writer.fields(163 as UInt8, change)
        case .replaceFirewall(let book): writer.fields(220 as UInt8, book)
        case .setAssessment(let name, let entry): writer.fields(246 as UInt8, name, entry)
        case .changeCredential(let change): writer.fields(65, change)
        case .switchMethods(let switches): writer.fields(115, switches)
        case .confirmRestore(let id): writer.fields(103, id)
        case .changeOffline(let change): writer.fields(135 as UInt8, change)
        case .saveChart(let id, let chart): writer.fields(233 as UInt8, id, chart)
        case .cardFiles(let id, let isLive, let edit): writer.fields(140 as UInt8, id, isLive, edit)
        case .privacy(let edit): writer.fields(234 as UInt8, edit)
        case .setIdentityProvider(let id, let terms): writer.fields(210 as UInt8, id, terms)
        }
    }

    /// Reads the bytes behind a tag; nil for the tag of no edit.
    public init?(tag: UInt8, from reader: inout ByteReader) throws(DecodingError) {
        switch tag {
        case 3: self = .deleteCustomer(try reader.field())
        case 6: self = .updateMethod(try reader.field(), try reader.field())
        case 7: self = .createEndpoint(try reader.field())
        case 8: self = .updateEndpoint(try reader.field(), try reader.field())
        case 9: self = .deleteEndpoint(try reader.field())
        case 65: self = .changeCredential(try reader.field())
        case 103: self = .confirmRestore(try reader.field())
        case 115: self = .switchMethods(try reader.field())
        case 135: self = .changeOffline(try reader.field())
        case 140:
            self = .cardFiles(try reader.field(), isLive: try reader.field(), try reader.field())
        case 162: self = .changeFlag(try reader.field())
        case 163: self = .changeDefault(try reader.field())
        case 210: self = .setIdentityProvider(try reader.field(), try reader.field())
        case 220: self = .replaceFirewall(try reader.field())
        case 233: self = .saveChart(try reader.field(), try reader.field())
        case 234: self = .privacy(try reader.field())
        case 246: self = .setAssessment(name: try reader.field(), try reader.field())
        default: return nil
        }
    }
}
