import Clearing
import Connectors
import Payments
import Primitives

/// A payment by a regional method, driven as its shard drives it. The runner of planted bugs has a
/// copy of this file, which therefore uses no other fixture.
struct PayerWalk {
    static let amount: Int64 = 1000
    static let start = Timestamp(milliseconds: 1_700_000_000_000)
    static let code = CustomerAction(code: "weixin://wxpay/bizpayurl?pr=A")!
    static let debit = RegionalInstrument.sepaDebit(
        BankAccountFacts(
            country: Country(code: "DE")!, bankCode: "37040044", lastFour: "3000", fingerprint: "f")
    )

    var payment: Payment
    let method: PaymentMethodSnapshot
    var now = start
    var payee = Payee.gateway
    /// The events that the merchant was told of.
    var told: [EventType] = []
    /// The processor's side of the books.
    private(set) var account = BookAccount(BookSource(link: "link0", merchant: nil))

    init(_ instrument: RegionalInstrument) {
        let stem = IdentifierStem("0a1ABCDEFGHabcdef")!
        method = PaymentMethodSnapshot(
            id: PaymentMethodID(stem: stem), instrument: .regional(instrument),
            billing: BillingDetails())
        var details = TermsDetails.none
        details.methods = MethodTerms(kinds: [method.instrument.kind])
        let terms = PaymentTerms(
            amount: Money(minorUnits: Self.amount, currency: Currency(code: "eur")!),
            capture: .automatic, description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [], details: details)
        payment = Payment(
            PaymentCreated(
                id: PaymentID(stem: stem), merchant: MerchantID(stem: stem), isLive: false, at: now,
                terms: terms, clientSecret: "secret", method: nil))
    }

    var isDebit: Bool { method.instrument.kind == .sepaDebit }

    /// Each attempt has another link.
    var context: DecisionContext {
        var context = DecisionContext(
            now: now, link: "link\(payment.attempts.count)",
            fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 30))
        context.arrangement = Arrangement(payee: payee)
        return context
    }

    /// Sequences follow from the state, so that different orders can end in the same one.
    @discardableResult
    mutating func run(_ command: PaymentCommand?) -> Refusal? {
        guard let command else { return nil }
        let next =
            switch command {
            case .confirm: payment.attempts.count
            case .processor(.payer(.orderRefunds)):
                payment.surpluses.reduce(1000) { $0 + $1.refunds.count }
            default: 100 + payment.effects.count
            }
        var traces = TraceAllocator(shard: 7, next: UInt64(next))
        switch payment.decide(command, in: context, traces: &traces) {
        case .failure(let refusal): return refusal
        case .success(let events):
            for (place, event) in events.enumerated() {
                let before = payment.status
                precondition((try? payment.evolve(event)) != nil, "a decided event does not fit")
                told += payment.announcements(
                    of: event, before: before, next: events.dropFirst(place + 1).first
                ).map(\.type)
            }
            return nil
        }
    }

    mutating func take(_ input: PaymentInput?) {
        run(input?.first)
        run(input?.command)
    }

    /// Confirms, and the processor asks the payer.
    mutating func ask() {
        run(.confirm(method: method))
        accept()
    }

    mutating func accept() {
        let request = AcquirerRequest.authorization(attempt: payment.attempts.count - 1)
        take(
            Reading.accepted(nil, isDebit ? nil : Self.code).input(
                for: request, LinkOperation(request, of: payment)!, sentVerificationCode: false,
                acceptedFor: .zero))
    }

    mutating func expire() {
        let before = now
        now = payment.expires ?? now
        run(.expire)
        now = before
    }

    mutating func change(to amount: Int64, _ currency: String) {
        var update = PaymentUpdate()
        update.amount = Money(minorUnits: amount, currency: Currency(code: currency)!)
        run(.update(update, method: nil))
    }

    /// Answers the head of the outbox.
    mutating func answer(_ reading: Reading) {
        let effect = payment.nextEffect!
        take(reading.input(for: effect, LinkOperation(effect, of: payment, isRepeat: false)!))
    }

    func reference(_ trace: AcquirerTrace?, attempt: Int = 0) -> ProcessorReference {
        let own = payment.attempts[attempt].trace
        return ProcessorReference(trace ?? own, of: own, stem: payment.id.stem)
    }

    mutating func hear(
        _ fact: ProcessorNotice.Fact, of trace: AcquirerTrace? = nil, attempt: Int = 0
    ) {
        take(
            ProcessorNotice(reference(trace, attempt: attempt), fact).input(
                for: payment.attempts[attempt], of: payment))
    }

    /// A line about all of a credit.
    func line(
        _ kind: BookLine.Kind, _ credit: PayerCredit, of trace: AcquirerTrace? = nil,
        attempt: Int = 0
    ) -> BookLine {
        let sign: Int64 = kind == .capture || kind == .refundReturned ? 1 : -1
        return BookLine(
            kind, reference: reference(trace, attempt: attempt), id: "L\(credit.id)",
            net: BookAmount(sign * credit.amount, credit.currency), attemptID: credit.id)
    }

    /// Reads a line of the processor's books, and returns its break.
    @discardableResult
    mutating func book(_ line: BookLine, attempt: Int = 0) -> LineFault? {
        var clearing = PaymentClearing(payment, in: context)
        do throws(LineFault) {
            let against = try clearing.take(line, attempt: attempt)
            try account.post(line, against: against, .standard, at: now)
        } catch { return error }
        payment = clearing.payment
        return nil
    }

    /// The posted sum of an account, over the payment, its surpluses and the processor's side.
    func sum(_ ledgerAccount: LedgerAccount, _ code: String = "eur") -> Int64 {
        let currency = Currency(code: code)!
        var entries = payment.terms.amount.currency == currency ? payment.ledger : []
        for surplus in payment.surpluses where surplus.amount.currency == currency {
            entries += surplus.ledger
        }
        return entries.reduce(account.books[currency]?[ledgerAccount] ?? 0) {
            $0 + ($1.isPosted ? $1.sum(of: ledgerAccount) : 0)
        }
    }
}
