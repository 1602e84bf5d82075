import Gateway
import Payments
import Primitives
import Records

/// Requests and answers about objects other than payments.
extension WireSamples {
    private static let payment = Samples.payment(1)
    static let asker = MerchantAsker(merchant: Samples.merchant, isLive: false)
    private static let stem = Samples.method.id.stem

    private static let metadataUpdate = MetadataUpdate(clearsAll: true, entries: metadata)

    static let customer: Customer = {
        var details = Customer.Details()
        details.contact = billing
        details.shipping = billing
        details.description = "First customer"
        details.metadata = metadata
        details.defaultMethod = Samples.method.id
        return Customer(
            id: CustomerID(stem: stem), merchant: Samples.merchant, isLive: true,
            created: Samples.now, details: details)
    }()

    static let endpoint = WebhookEndpoint(
        id: EndpointID(stem: stem), merchant: Samples.merchant, isLive: true,
        created: Samples.now, url: "https://hooks.example/", events: ["*"], description: nil,
        metadata: metadata, secret: "whsec_1", apiVersion: nil)

    private static let settings = AccountSettings(
        name: "Sunny Shop", fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30),
        testBalanceLimit: .everywhere(0), liveBalanceLimit: nil)

    private static let key = APIKeyDraft(
        digest: [UInt8](0..<32), isLive: true,
        access: .only([KeyAccess.Grant(.refunds, allowsWriting: true)]), name: "till",
        hint: "9xYz")

    static let records: [MerchantRecord] = [
        .account(
            try! Account.decide(
                .create(settings, keys: [key]), on: nil, id: Samples.merchant, now: Samples.now
            ).get()),
        .customer(customer), .method(method), .endpoint(endpoint), .auditLine(auditLine),
        .setupIntent(setup),
    ]

    static let setup = SetupIntent(
        SetupCreated(
            id: SetupIntentID(stem: stem), merchant: Samples.merchant, isLive: true,
            at: Samples.now, isForOffSession: true, customer: customer.id, description: nil,
            metadata: metadata, clientSecret: "secret", method: Samples.method.snapshot))

    static let auditLine = AuditLine(
        number: 300, at: Samples.now, previous: AuditLine.noDigest,
        entry: .requested(
            OperatorRequest(name: "anna", text: "POST /", certificate: [1], signature: [2, 3])))

    static let objectCommands: [(name: String, command: MerchantCommand)] = {
        var payments = PaymentUpdate()
        payments.description = .set("Three tickets")
        payments.customer = .set(customer.id)
        var customers = CustomerUpdate()
        customers.contact = [ContactChange(.name, "Ada"), ContactChange(.phone, nil)]
        customers.description = .set(nil)
        var methods = PaymentMethodUpdate()
        methods.metadata = metadataUpdate
        var endpoints = EndpointUpdate()
        endpoints.url = "https://hooks.example/new"
        let new = NewEndpoint(
            url: "https://hooks.example/", events: ["charge.refunded"], description: "Bookkeeping",
            metadata: metadata, secret: "whsec_1", apiVersion: "2025-03-31.basil")
        let objects: [(name: String, command: ObjectCommand)] = [
            ("account", .account(.create(settings, keys: [key]))),
            ("createCustomer", .createCustomer(customers, method: nil)),
            (
                "createCustomer-new",
                .createCustomer(customers, method: .new(newMethod(code: "735")))
            ),
            ("updateCustomer", .updateCustomer(customer.id, customers)),
            ("deleteCustomer", .edit(.deleteCustomer(customer.id))),
            ("attachMethod", .attachMethod(.stored(Samples.method.id), to: customer.id)),
            ("detachMethod", .detachMethod(Samples.method.id)),
            ("bringInCard", .storedCard(StoredCardSamples.bringIn)),
            ("addNumber", .storedCard(StoredCardSamples.addNumber)),
            ("redeemToken", .storedCard(.redeemToken(Samples.method.id, methods))),
            ("updateMethod", .edit(.updateMethod(Samples.method.id, methods))),
            ("createEndpoint", .edit(.createEndpoint(new))),
            ("updateEndpoint", .edit(.updateEndpoint(endpoint.id, endpoints))),
            ("deleteEndpoint", .edit(.deleteEndpoint(endpoint.id))),
            ("resendEvent", .resendEvent(300, to: endpoint.id)),
            ("log", .log(auditLine.entry)),
        ]
        return [
            ("updatePayment", .updatePayment(payment, payments, method: nil)),
            (
                "updatePayment-new",
                .updatePayment(payment, payments, method: .new(newMethod(code: "735")))
            ),
            ("updateRefund", .updateRefund(payment, number: 61, metadataUpdate)),
            (
                "confirmPayment-present",
                .confirmPayment(payment, method: .new(newMethod(code: "735")), presence)
            ),
            (
                "createPayment-present",
                .createPayment(
                    NewPayment(
                        terms: Samples.creation(payment).terms,
                        method: .stored(Samples.method.id), confirm: true, presence: presence))
            ),
            (
                "setUp-create",
                .object(
                    .setUp(
                        SetupOrder(
                            .create(SetupUpdate(), isForOffSession: true, presence),
                            method: .new(newMethod(code: "735")))))
            ),
            (
                "setUp-cancel",
                .object(.setUp(SetupOrder(.cancel(SetupIntentID(stem: stem), .duplicate))))
            ),
            ("authenticatePayment", .authenticatePayment(payment, challenge: 300, proof)),
            ("authenticatePayment-failed", .authenticatePayment(payment, challenge: 2, nil)),
            ("returnFromProcessor", .returnFromProcessor(payment, result: "a=b")),
        ] + objects.map { ($0.name, .object($0.command)) }
    }()

    static let objectQueries: [(name: String, query: MerchantQuery)] = [
        ("key", .key([UInt8](0..<32))), ("account", .account),
        ("customer", .customer(customer.id)), ("endpoint", .endpoint(endpoint.id)),
        ("customers", list(.all(.customer), nil)),
        ("methods", list(.methods(of: customer.id), .after(stem))),
        ("endpoints", list(.all(.endpoint), .before(stem))),
        ("accounts", list(.all(.account), nil)),
        ("auditLines", list(.all(.auditLine), .after(stem))),
        ("charges", list(.charges, nil)),
        ("refunds", list(.refunds, .after(PartID(payment: payment, number: 61)))),
        (
            "customer-payments",
            list(.payments(of: customer.id), .before(PartID(payment: payment, number: 0)))
        ),
        ("event", .event(300)),
        ("search", .search(search)), ("setupIntent", .setupIntent(SetupIntentID(stem: stem))),
        ("setupIntents", list(.all(.setupIntent), nil)),
        (
            "events",
            .events(
                EventPage(
                    limit: 100, cursor: nil, types: [], createdFrom: nil, createdThrough: nil))
        ),
        (
            "events-after",
            .events(
                EventPage(
                    limit: 1, cursor: .after(300), types: ["charge.refunded"], createdFrom: 1,
                    createdThrough: 2))
        ),
    ]

    private static let proof = CardholderAuthentication(
        indicator: 5, verificationValue: "AAABBBCCCDDDEEEFFFGGGHHHIII=",
        transactionID: "f25084f0-5b16-4c0a-ae5d-b24808a95e4b")
    private static let presence = ConfirmationContext(
        isOffSession: true, authentication: proof,
        credential: StoredCredential(initiator: .merchant, networkTransactionID: "1234"),
        redirect: Redirect(origin: "https://pay.example", returnURL: "https://shop.example/"))
    private static let search = SearchPage(
        kind: .charges,
        query: SearchQuery(
            [
                SearchQuery.Condition(.metadata("a"), .equal, nil, isNegated: true),
                SearchQuery.Condition(.lastFour, .contains, "424", isNegated: false),
            ], needsAll: false), limit: 10, cursor: SearchPage.Cursor(stem: stem, number: 3))

    private static func list(
        _ kind: ObjectPage.Kind, _ cursor: ObjectPage.Cursor?
    ) -> MerchantQuery {
        .objects(
            ObjectPage(kind: kind, limit: 10, cursor: cursor, createdFrom: nil, createdThrough: 1))
    }

    private static func list(_ kind: PartPage.Kind, _ cursor: PartPage.Cursor?) -> MerchantQuery {
        .parts(
            PartPage(kind: kind, limit: 10, cursor: cursor, createdFrom: 1, createdThrough: nil))
    }

    /// Asks with the digest of the caller's key.
    static let keyedAsks: [(name: String, ask: MerchantAsk)] = [
        (
            "keyed-command",
            .command(
                MerchantRequest(
                    merchant: Samples.merchant, isLive: true, requestID: "req_1",
                    claim: callerClaim, command: .createPaymentMethod(newMethod(code: "735")),
                    deadline: deadline, keyDigest: [UInt8](0..<32)))
        ),
        (
            "keyed-replay",
            .command(
                MerchantRequest(
                    merchant: Samples.merchant, isLive: true, requestID: "req_1",
                    claim: callerClaim, command: .createPaymentMethod(newMethod(code: "735")),
                    deadline: deadline, keyDigest: [UInt8](0..<32), isReplayOnly: true))
        ),
        (
            "command-with-fault",
            .command(
                MerchantRequest(
                    merchant: Samples.merchant, isLive: false, requestID: "req_1",
                    claim: callerClaim, command: .createPaymentMethod(newMethod(code: "735")),
                    deadline: deadline, fault: .webhookTwice))
        ),
        (
            "keyed-query",
            .query(
                .account,
                by: MerchantAsker(
                    merchant: Samples.merchant, isLive: true, keyDigest: [UInt8](0..<32)))
        ),
    ]

    static let events: [MerchantEvent] = [
        event(
            .refundCreated, .payment(payment, version: 1, part: 0),
            .payment(refunded, before: nil, part: 0)),
        event(
            .chargeRefunded, .payment(payment, version: 1, part: 0),
            .payment(refunded, before: held, part: 0)),
        event(.customerCreated, .copy, .record(records[1], before: nil)),
        event(.customerUpdated, .copy, .record(records[1], before: records[1])),
    ]

    private static func event(
        _ type: EventType, _ line: EventLine.Subject, _ subject: MerchantEvent.Subject
    ) -> MerchantEvent {
        MerchantEvent(
            id: EventID(merchant: Samples.merchant, isLive: true, number: 300),
            line: EventLine(type: type, at: Samples.now, requestID: "req_1", subject: line),
            subject: subject)
    }

    static let objectReplies: [(name: String, reply: QueryReply)] = [
        (
            "key",
            .key(AuthenticatedKey(isLive: true, access: key.access, merchantName: "Sunny Shop"))
        ),
        ("key-none", .key(nil)), ("object", .object(records[3])), ("object-none", .object(nil)),
        ("objects", .objects(records, hasMore: true)),
        ("parts", .parts([PaymentPart(payment: refunded, number: 0)], hasMore: false)),
        ("noSuchObject", .noSuchObject), ("events", .events(events, hasMore: true)),
    ]
}
