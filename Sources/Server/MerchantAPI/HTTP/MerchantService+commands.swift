import Environment
import Payments
import Primitives
import Records
import Requests
import Telemetry

extension MerchantService {
    /// Seals the card, sends the command to the merchant's shard and renders the outcome.
    func send(
        _ given: CommandDraft, _ subject: RequestFingerprint.Subject, _ parameters: Parameters,
        _ expansion: Expansion, _ exchange: Exchange, _ browser: BrowserDetails? = nil
    ) async throws(APIError) -> Answer {
        var draft = given
        let limit: Int?
        var usedToken: PaymentMethodID?
        let sealed: NewPaymentMethod?
        let claim: IdempotencyClaim
        do throws(APIError) {
            limit = try exceededDeclines(of: draft, by: subject.caller, exchange)
            if !draft.isReadyToSend {
                try await complete(&draft, parameters, by: subject.caller, exchange)
            }
            if limit == nil, case .token(let id, let details)? = draft.method,
                try await !redeem(id, details, by: subject.caller, exchange)
            {
                usedToken = id
            }
            let fingerprint: String?
            (sealed, fingerprint) = try await newMethod(of: draft, for: subject.caller)
            guard loop.now < exchange.deadline else { throw .unavailable }
            if let key = exchange.headers.idempotencyKey {
                claim = try await RequestFingerprint.claim(
                    key: key, subject, parameters, cardFingerprint: fingerprint,
                    by: tokenizer, deadline: exchange.deadline)
            } else {
                claim = .minted(from: random)
            }
        } catch {
            if error.status >= 500, draft.isPayment {
                await gateway.noteUnservedPayment(
                    of: subject.caller.merchant, isLive: subject.caller.isLive)
            }
            throw error
        }
        let reply = await gateway.perform(
            request(
                draft, sealed, claim, browser, isReplayOnly: limit != nil || usedToken != nil,
                subject.caller, exchange))
        if let usedToken, case .failure(.nothingStored) = reply {
            throw .noSuchToken(usedToken, param: MethodDraft.nestedTokenName)
        }
        let (outcome, replayOf) = try outcome(of: reply, limit: limit, subject.caller, exchange)
        var viewer = subject.caller.viewer
        if let replayOf { viewer.version = viewer.version.replaying(replayOf) }
        var answer =
            expansion.isEmpty && !outcome.isRecord
            ? draft.answer(outcome, expansion, for: viewer)
            : try await present(
                outcome, of: draft, expansion, for: viewer, subject.caller, exchange)
        (answer.replayOf, answer.outcome) = (replayOf, outcome)
        if answer.status == 402, replayOf == nil {
            countDecline(outcome, of: draft, by: subject.caller, exchange)
        }
        return answer
    }

    /// Refuses a command that cannot be begun. Returns the limit of a caller who may try no more
    /// cards, and so only gets a stored answer.
    @inline(never)
    private func exceededDeclines(
        of draft: CommandDraft, by caller: Caller, _ exchange: Exchange
    ) throws(APIError) -> Int? {
        // A request that waited too long is not begun: its caller may have gone.
        let now = loop.now
        guard now < exchange.deadline else { throw .unavailable }
        guard draft.isOfFirstVersions || gateway.clusterVersion.supports(.records) else {
            throw .beingUpdated
        }
        let address = exchange.request.remoteAddress
        guard draft.attemptsCharge,
            let limit = callerLimits.exceededDeclines(of: caller, from: address, at: now)
        else { return nil }
        reputation?.noteCardTesting(by: caller, from: address)
        // A retry still gets the answer that its key has.
        guard exchange.headers.idempotencyKey != nil, gateway.clusterVersion.supports(.accounts)
        else { throw .tooManyDeclines(limit) }
        return limit
    }

    /// The checks and additions that need reads.
    @inline(never)
    private func complete(
        _ draft: inout CommandDraft, _ parameters: Parameters, by caller: Caller,
        _ exchange: Exchange
    ) async throws(APIError) {
        try caller.viewer.requireRole(for: parameters, at: exchange.match?.route)
        try EndpointGuard(caller, in: gateway.clusterVersion).check(draft)
        try await draft.checkEndpointAddress(by: webhooks)
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        try await reader.complete(&draft)
    }

    /// Makes the payment method that an intent is about to copy.
    ///
    /// - Returns: false for a token that is unknown, or used with other details. Its request then
    ///   only gets a stored answer.
    @inline(never)
    private func redeem(
        _ id: PaymentMethodID, _ details: PaymentMethodUpdate, by caller: Caller, _ given: Exchange
    ) async throws(APIError) -> Bool {
        var exchange = given
        (exchange.fault, exchange.timeline) = (nil, nil)
        let draft = CommandDraft.object(.command(.storedCard(.redeemToken(id, details))))
        let reply = await gateway.perform(
            request(draft, nil, .minted(from: random), nil, isReplayOnly: false, caller, exchange))
        guard case .refused(let refusal, _) = try outcome(of: reply, limit: nil, caller, exchange).0
        else { return true }
        guard case .noSuchPaymentMethod = refusal else { throw draft.error(for: refusal, nil) }
        // An earlier try of this request may have ended between its two commands.
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        guard let method = try await reader.ask(.paymentMethod(id)), method.owner == .none
        else { return false }
        let wanted = method.applying(details)
        return wanted.billing == method.billing && wanted.metadata == method.metadata
    }

    @inline(never)
    private func request(
        _ draft: CommandDraft, _ sealed: NewPaymentMethod?, _ claim: IdempotencyClaim,
        _ browser: BrowserDetails?, isReplayOnly: Bool, _ caller: Caller, _ exchange: Exchange
    ) -> MerchantRequest {
        let version = gateway.clusterVersion
        var request = MerchantRequest(
            merchant: caller.merchant, isLive: caller.isLive, requestID: exchange.id, claim: claim,
            command: draft.command(sealed, in: version), deadline: exchange.deadline,
            keyDigest: caller.asker(in: version).keyDigest, isReplayOnly: isReplayOnly,
            fault: exchange.fault)
        request.timeline = exchange.timeline
        request.browser = draft.accompanyingUpdate.map { .update($0) } ?? browser
        if case .object(.command) = draft { request.record(caller.maker, in: version) }
        return request
    }

    @inline(never)
    private func outcome(
        of reply: CommandReply, limit: Int?, _ caller: Caller, _ exchange: Exchange
    ) throws(APIError) -> (Outcome, replayOf: String?) {
        switch reply {
        case .failure(.nothingStored):
            throw .tooManyDeclines(limit ?? 0)
        case .failure(let failure):
            throw error(failure, of: caller, key: exchange.headers.idempotencyKey)
        case .outcome(.refused(.noLinkAvailable, nil), nil):
            throw .noLink(isLive: caller.isLive)
        case .outcome(.refused(.noLinkAvailable, .some), nil):
            throw .cardLinkUnavailable
        case .outcome(let outcome, let replayOf):
            exchange.timeline?.payment = outcome.subject?.description
            return (outcome, replayOf)
        }
    }

    /// Renders an outcome that may need further objects.
    @inline(never)
    private func present(
        _ outcome: Outcome, of draft: CommandDraft, _ asked: Expansion, for viewer: Viewer,
        _ caller: Caller, _ exchange: Exchange
    ) async throws(APIError) -> Answer {
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        var presented: Answer?
        var expansion = try await reader.bringReferences(
            of: outcome.shownPayment.map { [$0] } ?? [], to: asked)
        if case .record(let record) = outcome {
            presented = try await exchange.match?.route.presenter?(record, draft, reader)
            expansion = try await reader.bringReferences(of: [record], to: expansion)
        }
        if case .record(.price(let price)) = outcome, PlanRoutes.has(exchange.match?.route) {
            presented = Answer(for: viewer) { price.writePlan(to: &$0, expansion) }
        }
        if case .record(.invoice(let invoice)) = outcome {
            presented = InvoiceRoutes.changedLine(
                of: invoice, at: exchange.match, expansion, for: viewer)
        }
        return presented ?? draft.answer(outcome, expansion, for: viewer)
    }

    @inline(never)
    private func countDecline(
        _ outcome: Outcome, of draft: CommandDraft, by caller: Caller, _ exchange: Exchange
    ) {
        guard draft.attemptsCharge else { return }
        let address = exchange.request.remoteAddress
        if outcome.isCardTesting { reputation?.noteCardTesting(by: caller, from: address) }
        callerLimits.addDecline(of: caller, from: address, at: loop.now)
    }

    /// With the fingerprint of its number, which a tax id has only here.
    private func newMethod(
        of draft: CommandDraft, for caller: Caller
    ) async throws(APIError) -> (NewPaymentMethod?, fingerprint: String?) {
        guard let method = draft.method else { return (nil, nil) }
        guard case .card(let card) = method else { return try cardless(method, for: caller) }
        let sealed = try await seal(card, for: caller)
        return (sealed, sealed?.instrument.fingerprint)
    }

    @inline(never)
    private func cardless(
        _ method: MethodDraft, for caller: Caller
    ) throws(APIError) -> (NewPaymentMethod?, fingerprint: String?) {
        switch method {
        case .stored, .token, .card: return (nil, nil)
        case .processorPage(let billing, let metadata):
            return (
                .processorPage(newMethodID(for: caller), billing: billing, metadata: metadata), nil
            )
        case .regional(let regional):
            let (sealed, fingerprint) = try tokenize(regional, for: caller)
            return (sealed, fingerprint)
        }
    }

    func seal(regional draft: RegionalDraft, for caller: Caller) throws(APIError)
        -> NewPaymentMethod
    {
        try tokenize(draft, for: caller).method
    }

    private func tokenize(
        _ draft: RegionalDraft, for caller: Caller
    ) throws(APIError) -> (method: NewPaymentMethod, fingerprint: String) {
        guard gateway.clusterVersion.supports(.regionalMethods) else { throw .beingUpdated }
        let id = newMethodID(for: caller)
        var token = TokenizedCard(sealedCard: [], fingerprint: "")
        if let number = draft.number {
            let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
            do {
                token = try tokenizer.tokenize(number, of: draft.kind, as: id, for: owner)
            } catch {
                throw .vaultUnavailable
            }
        }
        let method = NewPaymentMethod(
            id: id, instrument: .regional(draft.instrument(fingerprint: token.fingerprint)),
            sealedCard: token.sealedCard, verificationCode: nil, billing: draft.billing,
            metadata: draft.metadata)
        return (method, token.fingerprint)
    }

    func newMethodID(for caller: Caller) -> PaymentMethodID {
        PaymentMethodID(
            stem: IdentifierStem(slot: caller.merchant.stem.slot, at: loop.wallTime, random: random)
        )
    }

    func seal(
        _ draft: CardDraft?, for caller: Caller
    ) async throws(APIError) -> NewPaymentMethod? {
        guard let draft else { return nil }
        let id = draft.method ?? newMethodID(for: caller)
        let token: TokenizedCard
        do {
            token = try await tokenizer.tokenize(
                number: draft.number, expiry: draft.expiry, as: id, of: caller.merchant,
                isLive: caller.isLive)
        } catch {
            switch error {
            case .unavailable: throw .vaultUnavailable
            case .refused: throw .cardNumbersOff(param: nil)
            }
        }
        return method(id, of: draft, token, isLive: caller.isLive)
    }

    @inline(never)
    private func method(
        _ id: PaymentMethodID, of draft: CardDraft, _ sealed: TokenizedCard, isLive: Bool
    ) -> NewPaymentMethod {
        var token = sealed
        if !isLive {
            let documented = TestCards.range(of: draft.number)
            token.funding = documented.funding
            if gateway.clusterVersion.supports(.cardRanges) {
                token.issuance.country = documented.country
            }
        }
        let facts = CardFacts(
            brand: draft.number.brand, lastFour: draft.number.lastFour, expiry: draft.expiry,
            funding: token.funding, fingerprint: token.fingerprint,
            hasVerificationCode: draft.verificationCode != nil, issuance: token.issuance,
            historyKey: token.historyKey)
        return NewPaymentMethod(
            id: id, instrument: .card(facts), sealedCard: token.sealedCard,
            verificationCode: draft.verificationCode, billing: draft.billing,
            metadata: draft.metadata)
    }
}

extension Outcome {
    fileprivate var isRecord: Bool { if case .record = self { true } else { false } }

    fileprivate var isCardTesting: Bool {
        guard case .declined(let payment, _) = self else { return false }
        return payment.attempts.last?.risk.map { $0.action == .block && $0.isCardTesting } ?? false
    }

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
    fileprivate func command(
        _ sealed: NewPaymentMethod?, in version: ClusterVersion
    ) -> MerchantCommand {
        switch self {
        case .createPaymentMethod, .createToken:
            guard let sealed else { preconditionFailure("a payment method without a card") }
            return .createPaymentMethod(sealed)
        case .createPayment(let terms, let method, let confirm, let presence):
            return .createPayment(
                NewPayment(
                    terms: terms, method: method?.source(sealed), confirm: confirm,
                    presence: presence))
        case .confirmPayment(let id, let method, let presence, _):
            return .confirmPayment(id, method: method?.source(sealed), presence)
        case .incrementPayment(let id, let total):
            return .incrementPayment(id, total: total)
        case .capturePayment(let id, let amount, let isFinal, _):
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
            var new = NewPayment(
                terms: terms, method: method?.source(sealed), confirm: true,
                presence: screening.map {
                    ConfirmationContext(declinesOnAction: true, screening: $0)
                })
            new.needsCharge = version.supports(.deferredPayments)
            return .createPayment(new)
        case .updateCharge(let charge, let update):
            return .updatePayment(charge.payment, update, method: nil)
        case .captureCharge(let charge, let amount, _):
            return .capturePayment(charge.payment, amount: amount, isFinal: true)
        case .answerDispute(let id, let answer):
            return .answerDispute(id.payment, number: id.number, answer)
        case .object(.createCustomer(let update, let method)):
            return .object(.createCustomer(update, method: method?.source(sealed)))
        case .object(.attachMethod(let method, let customer)):
            return .object(.attachMethod(method.source(sealed), to: customer))
        case .object(.addSource(let method, let customer)):
            return .object(.addSource(method.source(sealed), to: customer))
        case .object(.setUp(let action, let method)):
            return .object(.setUp(SetupOrder(action, method: method?.source(sealed))))
        case .object(.addNumber):
            guard let sealed else { preconditionFailure("a number that was not sealed") }
            return .object(.storedCard(.addNumber(sealed)))
        case .object(.subscription(let draft)):
            return .object(draft.objectCommand)
        case .object(.command(let command)):
            return .object(command)
        }
    }

    /// The charge that the command is about; nil for one about a payment.
    private func charge(of payment: Payment) -> Attempt? {
        switch self {
        case .createCharge: payment.attempts.last
        case .updateCharge(let charge, _), .captureCharge(let charge, _, _):
            payment.attempts[charge.number]
        default: nil
        }
    }

    /// Renders the outcome from the outcome itself, the command and the expansion, all three of
    /// which are the same for a retry. A replay is for the viewer who asks, not for the first one.
    @inline(never)
    func answer(_ outcome: Outcome, _ expansion: Expansion, for viewer: Viewer) -> Answer {
        switch outcome {
        case .payment(let payment):
            // A retry at a charge's address may find a later dispute than its stored answer has.
            if case .answerDispute(let id, _) = self,
                let dispute = payment.disputes.last(where: { $0.number <= id.number })
            {
                return Answer(for: viewer) { $0.dispute(dispute, of: payment, expansion) }
            }
            if case .updateCharge(_, let update) = self, update.judgement.approvesReview,
                let review = payment.review
            {
                return Answer(for: viewer) { $0.review(review, of: payment, expansion) }
            }
            guard let charge = charge(of: payment) else {
                return Answer(for: viewer) { $0.payment(payment, expansion) }
            }
            return Answer(for: viewer) { $0.charge(charge, of: payment, expansion) }
        case .paymentMethod(let method):
            if case .createToken = self { return Answer(for: viewer) { $0.token(method) } }
            return Answer(for: viewer) { $0.paymentMethod(method) }
        case .record(.endpoint(let endpoint)):
            return Answer(for: viewer) { $0.endpoint(endpoint, showsSecret: makesSecret) }
        case .record(.setupIntent(let intent)):
            if let error = setupError(intent) { return Answer(error, for: viewer) }
            return Answer(for: viewer) { $0.setup(intent, expansion) }
        case .record(let record):
            if case .object(.subscription(let draft)) = self {
                return draft.answer(record, expansion, for: viewer)
            }
            return Answer(for: viewer) { $0.record(record, expansion) }
        case .refund(let payment, let number):
            precondition(
                payment.refunds.indices.contains(number),
                "\(payment.id): an outcome names refund \(number) of \(payment.refunds.count)")
            if case .createRefund(let refund) = self, refund.showsCharge,
                let charge = refund.charge.flatMap({ payment.charge($0.number) })
            {
                return Answer(for: viewer) { $0.charge(charge, of: payment, expansion) }
            }
            return Answer(for: viewer) {
                $0.refund(payment.refunds[number], of: payment, expansion)
            }
        case .declined(let payment, let attempt):
            return Answer(.declined(payment, by: .authorization(attempt: attempt)), for: viewer)
        case .incrementDeclined(let payment, let attempt, let number):
            return Answer(
                .declined(payment, by: .increment(attempt: attempt, number: number)), for: viewer)
        case .refused(.noSuchPaymentMethod(let id), _) where id == redeemedToken:
            return Answer(.noSuchToken(id), for: viewer)
        case .refused(let refusal, let payment):
            return Answer(error(for: refusal, payment), for: viewer)
        }
    }
}

extension MethodDraft {
    fileprivate func source(_ sealed: NewPaymentMethod?) -> MethodSource {
        switch self {
        case .stored(let id), .token(let id, _): return .stored(id)
        case .card, .processorPage, .regional:
            guard let sealed else { preconditionFailure("a card that was not sealed") }
            return .new(sealed)
        }
    }
}

extension CommandDraft {
    /// Whether the measure of health counts its outcome.
    fileprivate var isPayment: Bool { if case .object = self { false } else { attemptsCharge } }
}
