import Environment
import Gateway
import Payments
import Primitives
import Telemetry

extension PaymentID {
    /// The payment that an address names.
    static func named(_ text: String) throws(APIError) -> PaymentID {
        guard let id = PaymentID(text) else {
            throw .noSuch("payment_intent", text, param: "intent", status: 404)
        }
        return id
    }
}

extension MerchantService {
    /// Seals the card, sends the command to the merchant's shard and renders the outcome.
    func send(
        _ given: CommandDraft, _ subject: RequestFingerprint.Subject, _ parameters: Parameters,
        _ expansion: Expansion, _ exchange: Exchange
    ) async throws(APIError) -> Answer {
        var draft = given
        // A request that waited too long is not begun: its caller may have gone.
        guard loop.now < exchange.deadline else { throw .unavailable }
        guard draft.isOfFirstVersions || gateway.clusterVersion.supports(.records) else {
            throw .beingUpdated
        }
        let limit =
            draft.attemptsCharge
            ? callerLimits.exceededDeclines(
                of: subject.caller, from: exchange.request.remoteAddress, at: loop.now) : nil
        // A retry still gets the answer that its key has.
        if let limit,
            exchange.headers.idempotencyKey == nil || !gateway.clusterVersion.supports(.accounts)
        {
            throw .tooManyDeclines(limit)
        }
        try await checkAddress(in: draft)
        try await complete(
            &draft, Asker(caller: subject.caller, deadline: exchange.deadline))
        let sealed = try await seal(draft.card, for: subject.caller)
        guard loop.now < exchange.deadline else { throw .unavailable }
        let claim: IdempotencyClaim
        if let key = exchange.headers.idempotencyKey {
            claim = try await RequestFingerprint.claim(
                key: key, subject, parameters, cardFingerprint: sealed?.instrument.fingerprint,
                by: tokenizer, deadline: exchange.deadline)
        } else {
            claim = .minted(from: random)
        }
        var request = MerchantRequest(
            merchant: subject.caller.merchant, isLive: subject.caller.isLive,
            requestID: exchange.id, claim: claim,
            command: draft.command(sealed), deadline: exchange.deadline,
            keyDigest: subject.caller.asker(in: gateway.clusterVersion).keyDigest,
            isReplayOnly: limit != nil, fault: exchange.fault)
        request.timeline = exchange.timeline
        switch await gateway.perform(request) {
        case .failure(.nothingStored):
            throw .tooManyDeclines(limit ?? 0)
        case .failure(let failure):
            throw error(failure, of: subject.caller, key: exchange.headers.idempotencyKey)
        case .outcome(.refused(.noLinkAvailable, nil), nil):
            throw .noLink(isLive: subject.caller.isLive)
        case .outcome(.record(.rules(let book)), let replayOf):
            var answer = await answer(
                to: draft, showing: book,
                Asker(caller: subject.caller, deadline: exchange.deadline))
            answer.replayOf = replayOf
            answer.outcome = .record(.rules(book))
            return answer
        case .outcome(let outcome, let replayOf):
            exchange.timeline?.payment = outcome.subject?.description
            var expansion = try await bringMethods(
                of: outcome.shownPayment.map { [$0] } ?? [], to: expansion, for: subject.caller,
                until: exchange.deadline)
            if case .record(let record) = outcome {
                expansion = try await bringReferences(
                    of: [record], to: expansion,
                    Asker(caller: subject.caller, deadline: exchange.deadline))
            }
            var answer = draft.answer(outcome, expansion)
            answer.replayOf = replayOf
            answer.outcome = outcome
            if draft.attemptsCharge, answer.status == 402, replayOf == nil {
                callerLimits.addDecline(
                    of: subject.caller, from: exchange.request.remoteAddress, at: loop.now)
            }
            return answer
        }
    }

    /// Refuses an endpoint at an address that messages may not be sent to.
    private func checkAddress(in draft: CommandDraft) async throws(APIError) {
        let url: String? =
            switch draft {
            case .object(.command(.createEndpoint(let endpoint))): endpoint.url
            case .object(.command(.updateEndpoint(_, let update))): update.url
            default: nil
            }
        guard let url, let obstacle = await webhooks?.obstacle(to: url) else { return }
        throw .invalid("Invalid URL: \(obstacle)", code: "url_invalid", param: "url")
    }

    /// Finds the card of a customer that is charged, and the charge that is changed.
    private func complete(
        _ draft: inout CommandDraft, _ asker: Asker
    ) async throws(APIError) {
        switch draft {
        case .createCharge(let terms, nil, let screening):
            guard let customer = terms.details.customer else { return }
            guard case .object(.customer(let found)?) = try await ask(.customer(customer), asker),
                let details = found.details
            else { throw .noSuch("customer", "\(customer)", param: "customer", status: 400) }
            guard let method = details.defaultMethod else {
                throw .card(
                    "Cannot charge a customer that has no active card", code: "missing",
                    param: "card")
            }
            draft = .createCharge(terms, .stored(method), screening)
        case .updateCharge(let id, let update) where update.judgement.approvesReview:
            _ = try await review(id, asker)
        case .updateCharge(let id, _), .captureCharge(let id, _):
            guard let payment = try await payment(id.payment, asker),
                let charge = payment.charge(id.number)
            else { throw .noSuch("charge", id.text(prefix: "ch_"), param: "id", status: 404) }
            if case .updateCharge(_, let update) = draft, update.judgement.report != nil,
                charge.hold == nil
            {
                throw .invalid(
                    "Only a charge that was approved can be reported.", param: "fraud_details")
            }
            // The payment's other charge may be capturable.
            if case .captureCharge = draft, charge.failure != nil {
                throw .invalid(
                    "Charge \(id.text(prefix: "ch_")) could not be captured because it has failed.")
            }
        case .updatePayment(let id, var update, let method, let price)
        where price.amount != nil || price.currency != nil:
            guard let old = try await payment(id, asker)?.terms.amount else { return }
            update.amount = try CommandDraft.money(
                price.amount ?? old.minorUnits, price.currency ?? old.currency.code,
                in: gateway.clusterVersion)
            draft = .updatePayment(id, update, method)
        default: break
        }
    }

    func seal(
        _ draft: CardDraft?, for caller: Caller
    ) async throws(APIError) -> NewPaymentMethod? {
        guard let draft else { return nil }
        let stem = IdentifierStem(
            slot: caller.merchant.stem.slot, at: loop.wallTime, random: random)
        let id = PaymentMethodID(stem: stem)
        let token: TokenizedCard
        do {
            token = try await tokenizer.tokenize(
                number: draft.number, expiry: draft.expiry, as: id, of: caller.merchant,
                isLive: caller.isLive)
        } catch {
            switch error {
            case .unavailable: throw .vaultUnavailable
            }
        }
        let facts = CardFacts(
            brand: draft.number.brand, lastFour: draft.number.lastFour, expiry: draft.expiry,
            funding: draft.funding, fingerprint: token.fingerprint,
            hasVerificationCode: draft.verificationCode != nil)
        return NewPaymentMethod(
            id: id, instrument: .card(facts), sealedCard: token.sealedCard,
            verificationCode: draft.verificationCode, billing: draft.billing,
            metadata: draft.metadata)
    }
}

extension Outcome {
    fileprivate var subject: PaymentID? {
        switch self {
        case .payment(let payment), .refund(let payment, _), .declined(let payment, _),
            .incrementDeclined(let payment, _, _), .refused(_, let payment?):
            payment.id
        case .refused(_, nil), .paymentMethod, .record: nil
        }
    }

    /// The payment whose expanded members an answer shows.
    fileprivate var shownPayment: Payment? {
        switch self {
        case .payment(let payment), .refund(let payment, _): payment
        case .declined, .incrementDeclined, .refused, .paymentMethod, .record: nil
        }
    }
}

extension CommandDraft {
    /// The command with its card sealed.
    fileprivate func command(_ sealed: NewPaymentMethod?) -> MerchantCommand {
        switch self {
        case .createPaymentMethod, .createToken:
            guard let sealed else { preconditionFailure("a payment method without a card") }
            return .createPaymentMethod(sealed)
        case .createPayment(let terms, let method, let confirm, let presence):
            return .createPayment(
                NewPayment(
                    terms: terms, method: method?.source(sealed), confirm: confirm,
                    presence: presence))
        case .confirmPayment(let id, let method, let presence):
            return .confirmPayment(id, method: method?.source(sealed), presence)
        case .incrementPayment(let id, let total):
            return .incrementPayment(id, total: total)
        case .capturePayment(let id, let amount, let isFinal):
            return .capturePayment(id, amount: amount, isFinal: isFinal)
        case .cancelPayment(let id, let reason):
            return .cancelPayment(id, reason: reason)
        case .createRefund(let refund):
            return .createRefund(
                refund.payment, charge: refund.charge?.number, amount: refund.amount,
                reason: refund.reason, metadata: refund.metadata)
        case .cancelRefund(let id):
            return .cancelRefund(id.payment, number: id.number)
        case .updatePayment(let id, let update, let method, _):
            return .updatePayment(id, update, method: method?.source(sealed))
        case .updateRefund(let id, let metadata):
            return .updateRefund(id.payment, number: id.number, metadata)
        case .createCharge(let terms, let method, let screening):
            return .createPayment(
                NewPayment(
                    terms: terms, method: method?.source(sealed), confirm: true,
                    presence: screening.map {
                        ConfirmationContext(declinesOnAction: true, screening: $0)
                    }))
        case .updateCharge(let charge, let update):
            return .updatePayment(charge.payment, update, method: nil)
        case .captureCharge(let charge, let amount):
            return .capturePayment(charge.payment, amount: amount, isFinal: true)
        case .answerDispute(let id, let answer):
            return .answerDispute(id.payment, number: id.number, answer)
        case .object(.createCustomer(let update, let method)):
            return .object(.createCustomer(update, method: method?.source(sealed)))
        case .object(.attachMethod(let method, let customer)):
            return .object(.attachMethod(method.source(sealed), to: customer))
        case .object(.setUp(let action, let method)):
            return .object(.setUp(SetupOrder(action, method: method?.source(sealed))))
        case .object(.command(let command)):
            return .object(command)
        }
    }

    /// Whether its answer shows a new secret, this once.
    private var makesSecret: Bool {
        switch self {
        case .object(.command(.createEndpoint)): true
        case .object(.command(.updateEndpoint(_, let update))): update.secret != nil
        default: false
        }
    }

    /// The charge that the command is about; nil for one about a payment.
    private func charge(of payment: Payment) -> Attempt? {
        switch self {
        case .createCharge: payment.attempts.last
        case .updateCharge(let charge, _), .captureCharge(let charge, _):
            payment.attempts[charge.number]
        default: nil
        }
    }

    /// Renders the outcome from the outcome itself, the command and the expansion, all three of
    /// which are the same for a retry.
    func answer(_ outcome: Outcome, _ expansion: Expansion) -> Answer {
        switch outcome {
        case .payment(let payment):
            if case .answerDispute(let id, _) = self, payment.disputes.indices.contains(id.number) {
                return Answer { $0.dispute(payment.disputes[id.number], of: payment, expansion) }
            }
            if case .updateCharge(_, let update) = self, update.judgement.approvesReview,
                let review = payment.review
            {
                return Answer { $0.review(review, of: payment, expansion) }
            }
            guard let charge = charge(of: payment) else {
                return Answer { $0.payment(payment, expansion) }
            }
            return Answer { $0.charge(charge, of: payment, expansion) }
        case .paymentMethod(let method):
            if case .createToken = self { return Answer { $0.token(method) } }
            return Answer { $0.paymentMethod(method) }
        case .record(.endpoint(let endpoint)):
            return Answer { $0.endpoint(endpoint, showsSecret: makesSecret) }
        case .record(.setupIntent(let intent)):
            if let error = setupError(intent) { return Answer(error) }
            return Answer { $0.setup(intent, expansion) }
        case .record(let record):
            return Answer { $0.record(record, expansion) }
        case .refund(let payment, let number):
            precondition(
                payment.refunds.indices.contains(number),
                "\(payment.id): an outcome names refund \(number) of \(payment.refunds.count)")
            return Answer { $0.refund(payment.refunds[number], of: payment, expansion) }
        case .declined(let payment, let attempt):
            return Answer(.declined(payment, by: .authorization(attempt: attempt)))
        case .incrementDeclined(let payment, let attempt, let number):
            return Answer(
                .declined(payment, by: .increment(attempt: attempt, number: number)))
        case .refused(let refusal, let payment):
            return Answer(error(for: refusal, payment))
        }
    }
}

extension MethodDraft {
    fileprivate func source(_ sealed: NewPaymentMethod?) -> MethodSource {
        switch self {
        case .stored(let id): return .stored(id)
        case .card:
            guard let sealed else { preconditionFailure("a card that was not sealed") }
            return .new(sealed)
        }
    }
}

extension APIError {
    /// The outcome is unknown at the deadline; a retry with the same key gets it.
    static let unavailable = APIError(
        status: 503, kind: .apiError,
        message: "The outcome of this request is not known yet, or it could not be taken. Retry it "
            + "with the same idempotency key.", shouldRetry: true)

    /// No card can be sealed or opened now.
    static let vaultUnavailable = APIError(
        status: 503, kind: .apiError, code: "vault_unavailable",
        message: "Cards cannot be processed at the moment. Retry this request with the same "
            + "idempotency key.", shouldRetry: true)

    /// The operator has configured no link for the key's mode, so that no retry helps.
    static func noLink(isLive: Bool) -> APIError {
        let mode = isLive ? "live" : "test"
        return APIError(
            status: 400, kind: .invalidRequest, code: isLive ? "testmode_charges_only" : nil,
            message: "This gateway has no link to an acquirer in \(mode) mode, and so cannot "
                + "charge or verify cards with a \(mode) key. Nothing was charged. Its operator "
                + "has to add a link with `mode: \(mode)` to the nodes' configuration.",
            shouldRetry: false)
    }

    /// Nothing was done.
    static let overloaded = APIError(
        status: 429, kind: .invalidRequest, code: "rate_limit",
        message: "Too many requests are under way. Nothing was done; please try again.",
        shouldRetry: true)

    static func declined(_ payment: Payment, by request: AcquirerRequest) -> APIError {
        // The members of the error come from the request; these are for one without a reason.
        APIError(
            status: 402, kind: .cardError, code: "card_declined",
            declineCode: "generic_decline", message: "Your card was declined.", payment: payment,
            request: request)
    }

    init(_ failure: GatewayFailure, key: String?) {
        switch failure {
        case .unavailable, .nothingStored:
            self = .unavailable
        case .overloaded:
            self = .overloaded
        case .keyInUse:
            self.init(
                status: 409, kind: .invalidRequest, code: "idempotency_key_in_use",
                message: "There is currently another in-progress request using this Idempotent Key "
                    + "(that probably means you submitted twice, and the other request is still "
                    + "going through): \(key ?? ""). Please try again later.")
        case .keyMismatch:
            self.init(
                status: 400, kind: .idempotencyError,
                message: "Keys for idempotent requests can only be used with the same parameters "
                    + "they were first used with. Try using a key other than '\(key ?? "")' if you "
                    + "meant to execute a different request.")
        case .keyEnded:
            self = .endedKey("")
        case .vaultUnavailable:
            self = .vaultUnavailable
        case .closed:
            self.init(
                status: 503, kind: .apiError,
                message: "The gateway is being restored. Nothing was done; retry this request "
                    + "later with the same idempotency key.", shouldRetry: true)
        case .adopted(let id):
            self.init(
                status: 409, kind: .invalidRequest, code: "duplicate_of_adopted_payment",
                message:
                    "The gateway was restored and has lost some idempotency keys. This request "
                    + "matches \(id), which the acquirer has processed. Nothing was "
                    + "done: retrieve that payment.", shouldRetry: false)
        case .cardBlocked:
            self.init(
                status: 429, kind: .invalidRequest, code: "card_decline_rate_limit_exceeded",
                message: "This card was declined too often within the last hour. It was not tried "
                    + "again, and nothing was charged.")
        case .searchTooWide:
            self.init(
                status: 400, kind: .invalidRequest,
                message: "None of the newest objects matches. Name a range of time with `created` "
                    + "to look further. A search for a value reaches older objects once they are "
                    + "indexed; try again in a minute.", param: "created")
        case .lockTimeout:
            self.init(
                status: 429, kind: .invalidRequest, code: "lock_timeout",
                message: "This object cannot be accessed right now because another API request is "
                    + "currently accessing it. If you see this error intermittently, retry the "
                    + "request. If you see this error frequently and are making multiple "
                    + "concurrent requests to a single object, make your requests serially or at a "
                    + "lower rate.",
                shouldRetry: true)
        }
    }
}
