import Payments
import Primitives
import Records

/// A merchant's other objects, in each of their forms.
extension Samples {
    static let metadataUpdate = MetadataUpdate(
        clearsAll: false,
        entries: [MetadataEntry(key: "a", value: "b"), MetadataEntry(key: "order", value: "")])

    static let description: PaymentUpdate = {
        var update = PaymentUpdate()
        update.description = .set("Three tickets")
        return update
    }()

    static let update: PaymentUpdate = {
        var update = PaymentUpdate()
        update.amount = Money(minorUnits: 1500, currency: Fixture.usd)
        update.capture = .automatic
        update.description = .set("Three tickets")
        update.receiptEmail = .set(nil)
        update.metadata = metadataUpdate
        update.customer = .set(customer.id)
        update.shipping = .set(billing)
        update.futureUsage = .set(.offSession)
        return update
    }()

    static let customerUpdate: CustomerUpdate = {
        var update = CustomerUpdate()
        update.contact = [
            ContactChange(.name, "Ada"), ContactChange(.phone, nil), ContactChange(.country, "GB"),
        ]
        update.shipping = .set(billing)
        update.description = .set("First customer")
        update.metadata = metadataUpdate
        update.defaultMethod = .set(Fixture.visa.id)
        return update
    }()

    static let customer = Customer(
        id: CustomerID(stem: Fixture.visa.id.stem), merchant: Fixture.merchant, isLive: true,
        created: at, details: customerUpdate.applied(to: Customer.Details()))

    static let settings = AccountSettings(
        name: "Sunny Shop",
        fees: FeeSchedule(basisPoints: 290, fixedMinorUnits: 30, disputeMinorUnits: 1500),
        testBalanceLimit: nil, liveBalanceLimit: .everywhere(500))

    static func keyDraft(_ seed: UInt8, _ access: KeyAccess = .all) -> APIKeyDraft {
        APIKeyDraft(
            digest: [UInt8](repeating: seed, count: 32), isLive: seed % 2 == 0, access: access,
            name: "key \(seed)", hint: "9xYz")
    }

    static let accountCommands: [AccountCommand] = [
        .create(
            settings,
            keys: [
                keyDraft(1), keyDraft(2, .only([KeyAccess.Grant(.refunds, allowsWriting: true)])),
            ]),
        .update(settings), .addKey(keyDraft(3)),
        .rollKey(number: 1, keyDraft(4), keepsFor: 86_400_000), .revokeKey(number: 2),
        .adopt(settings, keys: [keyDraft(1)]),
    ]

    /// After each of the commands above.
    static let account: Account = {
        var account: Account?
        for command in accountCommands {
            account = try! Account.decide(command, on: account, id: Fixture.merchant, now: at).get()
        }
        return account!
    }()

    static let endpointUpdate: EndpointUpdate = {
        var update = EndpointUpdate()
        update.url = "https://hooks.example/sunny"
        update.events = ["charge.refunded"]
        update.description = .set("Bookkeeping")
        update.metadata = metadataUpdate
        update.isEnabled = false
        update.secret = "whsec_2"
        update.oldSecretMilliseconds = 1000
        return update
    }()

    static let endpoint = WebhookEndpoint(
        id: EndpointID(stem: Fixture.visa.id.stem), merchant: Fixture.merchant, isLive: false,
        created: at, url: "https://hooks.example/", events: ["*"], description: nil,
        metadata: metadata, secret: "whsec_1", apiVersion: "2025-03-31.basil")

    static let objects: [MerchantRecord] =
        [
            .account(account), .customer(customer), .customer(customer.with(nil)),
            .method(storedMethod), .endpoint(endpoint),
            .endpoint(endpoint.applying(endpointUpdate, at: at)),
            .endpoint(endpoint.disabledForFailures(at: at)), .endpoint(endpoint.deleted),
        ] + auditLines.map { .auditLine($0) } + setups.map { .setupIntent($0) }

    /// A setup intent in each status.
    static let setups: [SetupIntent] = {
        let new = SetupIntent(
            SetupCreated(
                id: SetupIntentID(stem: Fixture.stem), merchant: Fixture.merchant, isLive: true,
                at: at, isForOffSession: false, customer: customer.id, description: "later",
                metadata: metadata, clientSecret: "secret", method: Fixture.visa))
        let challenge = Challenge(
            number: 2, method: Fixture.visa, presence: presences[3], attempt: nil, created: at)
        let verification = Verification(
            number: 0, trace: trace, method: Fixture.visa, presence: presences[0], at: at)
        let events: [[SetupEvent]] = [
            [], [.actionRequired(challenge)],
            [.actionRequired(challenge), .authenticationFailed(at: at)],
            [.verificationStarted(verification)],
            [
                .verificationStarted(verification),
                .declined(Decline(reason: .insufficientFunds, responseCode: "51"), at: at),
            ],
            [
                .verificationStarted(verification),
                .verified(networkTransactionID: "016150703802094", at: at),
            ],
            [.canceled(reason: .abandoned, at: at)],
        ]
        let arranged = Verification(
            number: 0, trace: trace, method: Fixture.visa, presence: presences[3], at: at,
            arrangement: Arrangement(payee: .merchant, asksForChallenge: true))
        let acceptance = Acceptance(action: CustomerAction(url: "https://a.example"), deadline: at)
        let waiting: [SetupEvent] = [
            .verificationStarted(arranged), .accepted(ProcessorFacts(id: "seti_1"), acceptance),
        ]
        var asked = new
        asked.facts.challengeRequest = .any
        return (events + [waiting, waiting + [.givenUp(at: at)]]).map { new.committing($0) } + [
            asked
        ]
    }()

    static let auditLines: [AuditLine] = [
        AuditLine(
            number: 1, at: at, previous: AuditLine.noDigest,
            entry: .requested(
                OperatorRequest(name: "anna", text: "POST /", certificate: [1], signature: [2]))),
        AuditLine(
            number: .max, at: at, previous: AuditLine.noDigest,
            entry: .concluded(request: 1, isDone: true, text: "done")),
    ]

    static let objectRefusals: [ObjectRefusal] =
        [
            AccountRefusal.exists, .missing, .noSuchKey, .keyHasEnded, .tooManyKeys, .keyIsTaken,
        ].map { .account($0) } + [
            .noSuchRecord(RecordID(.customer, customer.id.stem)),
            .noSuchRecord(RecordID(.endpoint, endpoint.id.stem)),
            .methodHasCustomer(Fixture.visa.id), .methodNotAttached(Fixture.visa.id),
            .methodWasDetached(Fixture.visa.id), .otherCustomer(Fixture.visa.id, customer.id),
            .endpointsExhausted,
        ]

    static let lines: [EventLine] = [
        EventLine(
            type: .paymentCreated, at: at, requestID: "req_1",
            subject: .payment(Fixture.payment, version: 1, part: nil)),
        EventLine(
            type: .chargeRefunded, at: at, requestID: nil,
            subject: .payment(Fixture.payment, version: 300, part: 0)),
        EventLine(type: .customerUpdated, at: at, requestID: "", subject: .copy),
    ]
}
