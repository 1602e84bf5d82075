import Clearing
import Gateway
import Packs
import Payments
import Primitives
import Records
import Requests
import StateStore
import Testing

/// One row of each kind. Those of a person name Ada Lovelace.
enum KindSamples {
    static let group = GroupID(0)
    static let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    static let stem = Samples.method.id.stem
    private static let (now, payment) = (Samples.now, PaymentID(stem: stem))
    /// Its details are stored with their length, so each text has that of a card number.
    private static let customer: MerchantRecord = {
        var details = Customer.Details()
        details.contact.name = "Ada von Lovelace"
        details.contact.email = "aada@example.org"
        details.shipping = details.contact
        details.description = "A first customer"
        details.metadata = WireSamples.metadata
        return .customer(WireSamples.customer.with(details))
    }()

    static func row(of kind: AggregateKind) throws -> (AggregateKey, GatewayAggregate) {
        func key(_ id: String) -> AggregateKey { AggregateKey(group: group, kind: kind, id: id) }
        if let recordKind = RecordKind(rawValue: kind.rawValue) {
            let record = try record(of: recordKind)
            let key = key(record.stem?.text ?? "\(record.merchant.stem.text):test")
            guard case .method(let method) = record else { return (key, .record(record)) }
            return (key, .method(method))
        }
        let rowKind = RowKind(rawValue: kind.rawValue) ?? .models
        let id =
            switch rowKind {
            case .models: "models"
            case .pack: PackKind.allCases[0].name
            case .retention: "\(Samples.merchant.stem.text):holds"
            default: stem.text
            }
        return (key(id), try aggregate(of: rowKind, key(id)))
    }

    /// The first of the kind among the samples of the wire, unless it needs a richer one.
    static func record(of kind: RecordKind) throws -> MerchantRecord {
        var all = try [customer] + ownRecords() + WireSamples.records
        for (_, reply) in WireSamples.queryReplies {
            if case .object(let record?) = reply { all.append(record) }
            if case .objects(let records, _) = reply { all += records }
        }
        return try #require(all.first { $0.kind == kind }, "\(kind) needs a sample")
    }

    private static func ownRecords() throws -> [MerchantRecord] {
        let edits: [RecordEdit] = [
            .saveChart(Samples.merchant, SavedChart(name: "Refunds", choices: ["by=week"])),
            .setIdentityProvider(Samples.merchant, nil),
            .cardFiles(Samples.merchant, isLive: true, .setKey(CardFileBookTests.key)),
            .privacy(.create(.export, [], fixes: false)),
        ]
        let edited = try edits.map {
            try $0.decide(
                in: EditContext(
                    id: RecordID($0.target.kind, stem), owner: owner, now: now, stored: nil))
        }
        let list = ValueList(
            id: ValueListID(stem: stem), owner: owner, created: now, itemType: .email)
        let item = ListItem(
            id: ListItemID(stem: stem), of: list, created: now, value: "ada@example.org")
        let setup = SetupCreated(
            id: SetupIntentID(stem: stem), merchant: Samples.merchant, isLive: false, at: now,
            isForOffSession: true, customer: nil, description: "For Ada Lovelace", metadata: [],
            clientSecret: "secret", method: nil)
        let line = LineItem(name: "Ticket for Ada Lovelace", unitAmount: 1099, quantity: 1)
        let session = CheckoutSession(
            id: SessionID(stem: stem), owner: owner, created: now, expires: now, link: nil,
            intent: stem,
            terms: CheckoutTerms(.payment(WireSamples.terms, [line]), origin: "https://a.example"))
        let method = PaymentMethodSnapshot(
            id: PaymentMethodID(stem: stem), instrument: .processorPage, billing: BillingDetails())
        var standing = CardStanding(of: method, owner, on: nil) { $0 }
        standing.decline(RefusalRow(.issuer, .never), amount: 1, link: "a", at: now, stamp: now)
        standing.version = 1
        let notice = RestoreNotice(
            id: RestoreNoticeID(stem: stem), owner: owner, from: now, until: now,
            hasSubscriptions: true)
        return edited + MailSamples.records + [
            .creditNote(CreditSamples.note),
            .cardStanding(standing), .restoreNotice(notice),
            .keptDocument(KeptDocument(BillingSamples.finalized(3))),
            .listItem(item), .setupIntent(SetupIntent(setup)), .checkout(.session(session)),
            .credentials(CredentialBook(created: now)), .firewall(FirewallBook()),
            .assessments(AssessmentBook()), .flags(FlagBook()), .controlDefaults(ControlDefaults()),
            .methodConfiguration(MethodConfiguration(owner: owner)),
            .offlineSettings(OfflineSettings(owner: owner)),
            .storedCard(StoredCardSamples.entry), .cardRelease(StoredCardSamples.release),
        ] + (try moneyRecords().map { .money($0) })
    }

    private static func moneyRecords() throws -> [MoneyRecord] {
        let terms = PayoutTerms(
            owner: owner, amount: Money(minorUnits: 100, currency: Samples.usd), created: now,
            bank: "bank", destination: PayoutPlan(owner: owner).accounts[0], period: nil,
            description: "March")
        let file = EvidenceFile(
            id: FileID(stem: stem), owner: owner, created: now, name: "Ada Lovelace.png",
            format: .png, byteCount: 3)
        let run = ReportRun(
            id: ReportRunID(stem: stem), owner: owner, created: now, terms: ReportTerms(.balance))
        return [
            .payout(
                try Payout.create(PayoutID(stem: stem), terms, metadata: [], payable: 100).get()),
            .file(file.stored), .report(run), .branding(Branding(owner: owner)),
            .sanctions(SanctionsCase(of: Samples.merchant)),
            .adjustment(
                Adjustment(
                    stem: stem, owner: owner, created: now, link: "east", subjects: ["1"],
                    amount: terms.amount, from: .suspense, to: .merchantAvailable)),
            .balance(Balance(owner: owner, funds: [])),
        ]
    }

    private static func aggregate(of kind: RowKind, _ key: AggregateKey) throws -> GatewayAggregate
    {
        /// For rows that only the gateway can make.
        func read(_ write: (inout ByteWriter) -> Void) throws -> GatewayAggregate {
            var writer = ByteWriter()
            write(&writer)
            return try GatewayAggregate(
                row: AggregateRow(
                    key: key, owner: "", created: 0, version: 0, isOpen: false,
                    payload: writer.bytes))
        }
        let place = PaymentIndexEntry(payment: payment, number: 0, created: now)
        switch kind {
        case .payment:
            let creation = PaymentCreated(
                id: payment, merchant: Samples.merchant, isLive: false, at: now,
                terms: WireSamples.terms, clientSecret: "secret", method: nil)
            return .payment(RecordedPayment(Payment(creation)))
        case .idempotency, .mintedIdempotency:
            let answer = IdempotencyRecord(
                keyDigest: WireSamples.callerClaim.keyDigest,
                fingerprint: WireSamples.callerClaim.fingerprint, requestID: "req_1", created: now,
                state: .completed(.record(customer)))
            return .idempotency(answer, merchant: Samples.merchant)
        case .eventCopy: return try read { $0.fields(customer, Optional(customer), now) }
        case .books: return .books(LedgerBalances(), owner: "\(Samples.merchant)")
        case .shard: return .shard(ShardFacts())
        case .attempt: return .attempt(place)
        case .refundPlace, .customerPayment, .disputePlace, .warningPlace, .reviewPlace:
            return .place(place)
        case .due, .setupDue, .fileDue, .sessionDue:
            return try read { $0.fields(stem, Optional(now)) }
        case .feed, .feedPage: return .feed(FeedPage())
        case .delivery:
            return .delivery(DeliveryProgress(endpoint: EndpointID(stem: stem), next: 1))
        case .transaction, .share:
            return try read {
                $0.fields(UInt8(kind == .share ? 1 : 0), BalanceTransactionID(stem: stem, place: 0))
                $0.fields("list", now, String?.none, now)
            }
        case .purse:
            return try read {
                $0.fields(2 as UInt8, owner, Samples.usd, 0 as Int)
                $0.fields(CivilDay?.none, false, false)
            }
        case .cursor: return .money(.cursor(ClearingCursor(source: "acquirer")))
        case .progress: return .money(.inbox(.refused(source: "acquirer", [])))
        case .clearingBreak:
            let found = ClearingBreak(
                id: "\(payment)", kind: .amount, source: "acquirer", subject: "\(payment)",
                detail: "", since: now)
            return .money(.break(found))
        case .piece: return .money(.piece(FileID(stem: stem), 0, [1]))
        case .submission:
            var writer = ByteWriter()
            writer.fields(payment, 0 as Int, 1 as Int, false)
            return .money(.submission(try Submission(encoded: writer.bytes)))
        case .backup: return .backup(.adopted(request: "a", payment))
        case .turnover: return .turnover(Turnover(owner: owner))
        case .totals: return .totals(HourTotals(owner: owner, hour: 1))
        case .auditPlace: return try read { $0.fields(Samples.merchant, 1 as UInt64, UInt64?.none) }
        case .changes, .changePage: return try read { $0.fields(now, 1 as UInt64, now, [UInt8]()) }
        case .postings: return .postings(PostingHead(since: CivilDay(now)))
        case .profile, .knownProfile, .cardHistory, .models, .pack, .postingPage, .retention,
            .mention:
            return try read {
                $0.fields(key.kind.rawValue, key.id, "", 0 as Int64)
                $0.fields([UInt8](1...8))
            }
        }
    }
}
