import Connectors
import Payments
import Primitives

/// The operations of payments, as their decisions make them.
struct Operations {
    private(set) var all: [(name: String, operation: LinkOperation)] = []
    private var traces = TraceAllocator(shard: 37, next: 999_990)
    private var now = Timestamp(milliseconds: 1_798_761_590_000)
    private var payment: Payment!

    static let merchant = MerchantID(stem: IdentifierStem("0001Merchant12345")!)
    static let proof = CardholderAuthentication(
        indicator: 5, verificationValue: "AAECAwQFBgcICQoLDA0ODxAREhM=",
        transactionID: "f25084f0-5b16-4c0a-ae5d-b24808a95e4b")
    private static let first = AcquirerRequest.authorization(attempt: 0)

    subscript(name: String) -> LinkOperation { all.first { $0.name == name }!.operation }

    /// - Parameter told: what the host tells in its approvals.
    init(told: ProcessorFacts? = nil) throws {
        func approve(_ request: AcquirerRequest, in operations: inout Operations) throws {
            if let told, request == Self.first {
                try operations.run(.processor(.identified(attempt: 0, told)))
            }
            try operations.run(.answered(request, .approved(code: "A1B2C3", .pass)))
        }
        try begin("hold", .manual, "eur", text: "SHOP* ORDER 7")
        try approve(Self.first, in: &self)
        let increment = AcquirerRequest.increment(attempt: 0, number: 0)
        try run(.increment(total: 2600))
        all.append(("increment", LinkOperation(increment, of: payment)!))
        try run(.unanswered(increment, .timedOut))
        try effect("reversed increment")
        try run(.capture(amount: 1500))
        try effect("capture")
        try effect("release")
        try run(.refund(amount: 400, reason: nil, metadata: []))
        try effect("refund")

        try begin(
            "authenticated sale", .automatic, "aud", ConfirmationContext(authentication: Self.proof)
        )
        try run(.unanswered(Self.first, .timedOut))
        try effect("reversed sale")

        let stored = StoredCredential(initiator: .merchant, networkTransactionID: "123456789012345")
        try begin("recurring hold", .manual, "jpy", ConfirmationContext(credential: stored))
        try approve(Self.first, in: &self)
        try run(.cancel(reason: nil))
        try effect("cancel")

        let trace = AcquirerTrace(link: "host", shard: 1, sequence: 5, transmittedAt: now)
        let storing = StoredCredential(initiator: .cardholder, networkTransactionID: nil)
        let verification = Verification(
            number: 0, trace: trace, method: Self.method,
            presence: ConfirmationContext(authentication: Self.proof, credential: storing), at: now)
        all.append(("verify", LinkOperation(verification, of: Self.merchant, isLive: false)))
    }

    private static let method = PaymentMethodSnapshot(
        id: PaymentMethodID(stem: IdentifierStem("0001Method1234567")!),
        instrument: .card(
            CardFacts(
                brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 2, year: 2040)!,
                funding: .credit, fingerprint: "f", hasVerificationCode: true)),
        billing: BillingDetails())

    private mutating func begin(
        _ name: String, _ capture: CaptureMethod, _ currency: String,
        _ presence: ConfirmationContext = ConfirmationContext(), text: String? = nil
    ) throws {
        let terms = PaymentTerms(
            amount: Money(minorUnits: 2000, currency: Currency(code: currency)!), capture: capture,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [],
            holdOptions: HoldOptions(allowsIncrements: capture == .manual),
            details: TermsDetails(statementText: text))
        payment = Payment(
            PaymentCreated(
                id: PaymentID(stem: IdentifierStem("0001Payment123456")!), merchant: Self.merchant,
                isLive: false, at: now, terms: terms, clientSecret: "secret", method: Self.method))
        try run(.confirm(method: nil, presence, authenticates: false))
        all.append((name, LinkOperation(Self.first, of: payment)!))
    }

    /// The next effect and its repetition, which is then acknowledged.
    private mutating func effect(_ name: String) throws {
        let effect = payment.nextEffect!
        all.append((name, LinkOperation(effect, of: payment, isRepeat: false)!))
        all.append((name + " again", LinkOperation(effect, of: payment, isRepeat: true)!))
        try run(.effectAcknowledged(number: effect.number))
    }

    /// Three seconds pass each time, so that the year changes on the way.
    private mutating func run(_ command: PaymentCommand) throws {
        now = now.advanced(byMilliseconds: 3000)
        let context = DecisionContext(
            now: now, link: "host", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0),
            offer: HoldOptions(allowsIncrements: true))
        for event in try payment.decide(command, in: context, traces: &traces).get() {
            try payment.evolve(event)
        }
    }
}
