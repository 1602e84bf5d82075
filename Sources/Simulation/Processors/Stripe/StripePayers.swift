import Primitives
import WebWire

/// The transitions of intents with a regional method.
///
///     requires_action ─ pays ─▶ succeeded          processing ─ five days ─▶ succeeded
///        │ refuses, or expires     ▲ pays late        │ refuses                │ refuses
///        ▼                         │                  ▼                        ▼
///     requires_payment_method ─────┘               requires_payment_method   a lost dispute
enum StripePayers {
    enum Step: Sendable {
        /// Of the intent's confirmation with this number.
        case decide(intent: String, confirmation: Int, TestPayer.Outcome)
        case payRefund(String)
    }

    static func confirm(
        _ intent: StripeIntent, _ regional: StripeRegional, _ book: inout StripeBook
    ) throws(StripeError) -> StripeIntent {
        var intent = intent
        guard intent.terms.methods.contains(regional.method.rawValue) else {
            throw .invalid("payment_method_data[type]", code: "payment_intent_invalid_parameter")
        }
        if case .decline? = book.fault {
            throw StripeIntents.fail(intent, error("payment_method_provider_decline"), &book)
        }
        intent.regional = regional
        intent.confirmationCount += 1
        book.payers[intent.reference] = intent.id
        let isDebit = regional.method == .sepaDebit
        if isDebit {
            intent.state = .processing
            intent.latest = charge(intent, regional.method, &book)
        } else {
            intent.state = .asking(
                page: PayerPage.url(of: intent.reference, at: book.turn.origin),
                until: book.turn.clock.seconds + regional.seconds)
        }
        StripeIntents.save(intent, intent.status, &book)
        book.journal(.request, intent.id, intent.terms.amount)
        let outcome = regional.tester?.outcome ?? (isDebit ? .pays : .letsExpire)
        book.agenda.add(
            .decide(intent: intent.id, confirmation: intent.confirmationCount, outcome),
            after: regional.tester?.seconds ?? regional.seconds, book.turn)
        return intent
    }

    static func doWhatIsDue(_ book: inout StripeBook) {
        while let step = book.agenda.next(book.turn) {
            switch step {
            case .payRefund(let id): StripeRefunds.pay(id, &book)
            case .decide(let id, let number, let outcome):
                guard let intent = book.intents[id], intent.waitsForPayer,
                    intent.confirmationCount == number
                else { continue }
                decide(intent, outcome, &book)
            }
        }
    }

    static func bill(of intent: StripeIntent, in book: StripeBook) -> PayerBill? {
        guard let method = intent.regional?.method else { return nil }
        let isDebit = method == .sepaDebit
        let isDisputed = intent.latest.flatMap { book.charges[$0] }?.isDisputed == true
        let (state, acts): (String, [PayerAct]) =
            switch intent.state {
            case .asking, .processing: ("waiting", [.pay, .decline])
            case .open: ("over", isDebit ? [] : [.pay])
            case .succeeded: ("paid", isDebit && !isDisputed ? [.decline] : [])
            case .canceled, .challenged, .held: ("closed", [])
            }
        return PayerBill(
            intent.reference, method: method.rawValue, amount: intent.terms.amount,
            currency: intent.terms.currency, state: state, acts: acts)
    }

    static func play(_ act: PayerAct, _ intent: StripeIntent, _ book: inout StripeBook)
        -> WebResponse
    {
        if case .succeeded = intent.state {
            takeBack(intent, &book)
        } else {
            decide(intent, act == .pay ? .pays : .refuses, &book)
        }
        guard let url = intent.regional?.returnURL else { return PayerPage.done(act) }
        return SimulatedPage.redirect(
            to: url,
            adding: [
                ("payment_intent", intent.id),
                ("payment_intent_client_secret", intent.clientSecret),
                ("redirect_status", act == .pay ? "succeeded" : "failed"),
            ])
    }

    static func decide(
        _ intent: StripeIntent, _ outcome: TestPayer.Outcome, _ book: inout StripeBook
    ) {
        guard let method = intent.regional?.method else { return }
        var intent = intent
        let code: String
        switch outcome {
        case .pays, .disputes:
            if method != .sepaDebit { intent.latest = charge(intent, method, &book) }
            endCharge(of: intent, as: .succeeded, &book)
            intent.state = .succeeded(received: intent.terms.amount)
            StripeIntents.save(intent, "succeeded", &book)
            book.journal(.credit, intent.id, intent.terms.amount)
            if outcome == .disputes { takeBack(intent, &book) }
            return
        case .refuses:
            code = method == .sepaDebit ? "debit_not_authorized" : "payment_method_customer_decline"
        case .lacksFunds: code = "insufficient_funds"
        case .letsExpire: code = "payment_intent_payment_attempt_expired"
        }
        endCharge(of: intent, as: .failed, &book)
        _ = StripeIntents.fail(
            intent, error(code), as: outcome == .letsExpire ? .expiry : .decline, &book)
    }

    private static func takeBack(_ intent: StripeIntent, _ book: inout StripeBook) {
        StripeDisputes.open(intent.latest ?? "", reason: "debit_not_authorized", &book)
    }

    private static func error(_ code: String) -> StripeError {
        StripeError(402, "The payment has failed.", code: code)
    }

    /// Makes a pending charge, which has its balance transaction already.
    private static func charge(
        _ intent: StripeIntent, _ method: StripeRegional.Method, _ book: inout StripeBook
    ) -> String {
        let (id, terms) = (book.newID("py_"), intent.terms)
        let transaction = book.post(
            "payment", "charge", terms.amount, terms.currency, source: id,
            fee: ProcessorTerms.fee(ofCharge:))
        book.charges.put(
            StripeCharge(
                id: id, created: book.now, isLive: intent.isLive, intent: intent.id, terms: terms,
                source: .regional(method), status: .pending, transaction: transaction.id))
        return id
    }

    private static func endCharge(
        of intent: StripeIntent, as status: StripeCharge.Status, _ book: inout StripeBook
    ) {
        guard var charge = intent.latest.flatMap({ book.charges[$0] }), charge.status == .pending
        else { return }
        charge.status = status
        charge.captured = status == .succeeded ? intent.terms.amount : 0
        book.charges.put(charge)
        guard status == .failed else { return }
        book.post(
            "payment_failure_refund", "charge_failure", -intent.terms.amount, intent.terms.currency,
            source: charge.id
        ) { -ProcessorTerms.fee(ofCharge: -$0) }
    }
}
