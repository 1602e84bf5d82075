public import Primitives

// Prepares a card or a bank account for later payments, without money.
//
//  from                   input                    to                     function
//  ---------------------  -----------------------  ---------------------  ---------------
//  (none)                 create                   requiresPaymentMethod  SetupIntent.init
//  (none)                 create with a method     requiresConfirmation   SetupIntent.init
//  requiresPaymentMethod  confirm with a method    processing             decideConfirm
//  requiresConfirmation   confirm                  processing             decideConfirm
//  either of them         confirm, authenticates   requiresAction         decideConfirm
//  either of them         confirm with an account  succeeded              decideConfirm
//  requiresAction         authenticated            processing             decideChallenge
//  requiresAction         not authenticated        requiresPaymentMethod  decideChallenge
//  requiresAction         expire                   requiresPaymentMethod  decideExpire
//  processing             verified                 succeeded              decideAnswer
//  processing             declined                 requiresPaymentMethod  decideAnswer
//  processing             declined, issuer asks    requiresAction         decideAnswer
//  processing             not sent, unanswered     requiresPaymentMethod  decide
//  processing             not sent, another link   processing             decideUnsent
//  processing             declined, processor asks processing             decideDecline
//  processing             the processor takes it   accepted               decideAccepted
//  accepted               verified                 succeeded              decideVerified
//  accepted               declined                 requiresPaymentMethod  decideDecline
//  accepted               given up                 requiresPaymentMethod  decideChallenge
//  accepted               expire                   requiresPaymentMethod  decideExpire
//  requires…, accepted    cancel                   canceled               decideCancel
//
// A verification requests no money (its amount is zero), so that an unanswered one has
// nothing to reverse: it failed, and may be retried. The API shows `accepted` as
// `requires_action`, or as `processing` where the customer has nothing to do.

/// A setup intent: `seti_<stem>`.
public struct SetupIntentID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let stem: IdentifierStem

    public init(stem: IdentifierStem) {
        self.stem = stem
    }

    /// Reads `seti_…`; nil when it is not the id of a setup intent.
    public init?(_ text: some StringProtocol) {
        guard let stem = IdentifierStem(prefix: "seti_", text) else { return nil }
        self.stem = stem
    }

    public static func < (left: SetupIntentID, right: SetupIntentID) -> Bool {
        left.stem < right.stem
    }
    public var description: String { "seti_\(stem.text)" }
}

/// The facts of a setup intent's creation, and those that its merchant may change.
public struct SetupCreated: Hashable, Sendable {
    public let id: SetupIntentID
    public let merchant: MerchantID
    public let isLive: Bool
    public let at: Timestamp
    public let isForOffSession: Bool
    public package(set) var customer: CustomerID?
    public package(set) var description: String?
    public package(set) var metadata: Metadata
    public let clientSecret: String
    public let method: PaymentMethodSnapshot?
    /// The session whose page confirms it. From version 7 of the cluster on.
    public package(set) var session: SessionID?
    /// Nil for cards alone. From version 12 on.
    public package(set) var methods: MethodTerms?
    /// From version 22 on.
    public package(set) var challengeRequest: ChallengeRequest?

    public init(
        id: SetupIntentID, merchant: MerchantID, isLive: Bool, at: Timestamp,
        isForOffSession: Bool, customer: CustomerID? = nil, description: String?,
        metadata: Metadata, clientSecret: String, method: PaymentMethodSnapshot?
    ) {
        self.customer = customer
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.at = at
        self.isForOffSession = isForOffSession
        self.description = description
        self.metadata = metadata
        self.clientSecret = clientSecret
        self.method = method
    }
}

public enum SetupCommand: Hashable, Sendable {
    case confirm(method: PaymentMethodSnapshot?, ConfirmationContext, authenticates: Bool)
    case authenticated(challenge: UInt64, CardholderAuthentication?)
    /// The issuer verified the card; later payments refer to `networkTransactionID`. A page's
    /// verification needs the card that the page has saved.
    case verified(number: Int, networkTransactionID: String?, card: CardFacts? = nil)
    /// The processor decides later, within this time. From version 22 of the cluster on.
    case accepted(number: Int, ProcessorFacts?, CustomerAction?, seconds: Int)
    /// The processor was asked about a verification that was given up.
    case checked(number: Int, ClosingVerification.Finding)
    case declined(number: Int, Decline)
    /// Without a usable answer.
    case failed(number: Int)
    /// Certainly not processed. With `tried`, the links that were asked, it goes on at the
    /// context's link if there is one. From version 20 of the cluster on.
    case notSent(number: Int, Decline.Reason, tried: [String]?)
    case cancel(reason: CancellationReason?)
    case expire
}

public enum SetupEvent: Hashable, Sendable {
    case created(SetupCreated)
    case verificationStarted(Verification)
    case actionRequired(Challenge)
    case authenticationFailed(at: Timestamp)
    case verified(networkTransactionID: String?, at: Timestamp, card: CardFacts? = nil)
    case accepted(ProcessorFacts?, Acceptance)
    /// The customer's step at a processor has ended without a result.
    case givenUp(at: Timestamp)
    case checked(ClosingVerification)
    case declined(Decline, at: Timestamp)
    /// No bank verifies an account: its first debit tells.
    case mandateAccepted(PaymentMethodSnapshot, at: Timestamp)
    case canceled(reason: CancellationReason?, at: Timestamp)
}

/// A merchant's change of a setup intent.
public struct SetupUpdate: Hashable, Sendable {
    public var customer = FieldUpdate<CustomerID>.keep
    public var description = FieldUpdate<String>.keep
    public var metadata = MetadataUpdate.none
    /// Nil for no change.
    public var methods: MethodTerms?
    /// Only at the creation. From version 22 of the cluster on.
    public var challengeRequest: ChallengeRequest?

    public init() {}
}

public struct SetupIntent: Hashable, Sendable {
    public enum Failure: Hashable, Sendable {
        case declined(Decline)
        case authentication
    }

    public enum Status: Hashable, Sendable {
        case requiresPaymentMethod(lastFailure: Failure?)
        case requiresConfirmation
        case requiresAction(Challenge)
        indirect case processing(Verification)
        /// The processor has it, and a new leader waits on. From version 22 of the cluster on.
        indirect case accepted(Verification, Acceptance)
        indirect case succeeded(PaymentMethodSnapshot, networkTransactionID: String?, at: Timestamp)
        case canceled(reason: CancellationReason?, at: Timestamp)

        public var name: Refusal.StatusName {
            switch self {
            case .requiresPaymentMethod: .requiresPaymentMethod
            case .requiresConfirmation: .requiresConfirmation
            case .requiresAction: .requiresAction
            case .processing: .processing
            case .accepted(_, let acceptance):
                acceptance.action == nil ? .processing : .requiresAction
            case .succeeded: .succeeded
            case .canceled: .canceled
            }
        }
    }

    public package(set) var facts: SetupCreated
    /// Counts events.
    public package(set) var version: UInt64
    /// Counts commits.
    public package(set) var revision: UInt64 = 1
    public package(set) var status: Status
    public package(set) var method: PaymentMethodSnapshot?
    public package(set) var verificationCount: Int
    /// The way back from the last step at a processor, also for a customer who returns late.
    public internal(set) var redirect: Redirect?
    /// At most one for each verification.
    public internal(set) var closing: [ClosingVerification] = []

    public init(_ facts: SetupCreated) {
        self.facts = facts
        version = 1
        status =
            facts.method == nil ? .requiresPaymentMethod(lastFailure: nil) : .requiresConfirmation
        method = facts.method
        verificationCount = 0
    }

    /// The state after events of its own decision, which are committed together.
    public func committing(_ events: [SetupEvent]) -> SetupIntent {
        var next = beginning(with: events)
        next.revision += 1
        return next
    }

    /// The same for events that are committed with the creation.
    public func beginning(with events: [SetupEvent]) -> SetupIntent {
        var next = self
        for event in events {
            do throws(Misfit) {
                try next.evolve(event)
            } catch {
                preconditionFailure("\(facts.id) does not take its own event: \(error)")
            }
        }
        return next
    }

    /// The time at which an unanswered challenge ends.
    public var expires: Timestamp? {
        if case .requiresAction(let challenge) = status { challenge.expires } else { nil }
    }

    /// The verification that waits at a processor.
    public var accepted: (verification: Verification, acceptance: Acceptance)? {
        if case .accepted(let one, let acceptance) = status { (one, acceptance) } else { nil }
    }

    /// The verification for which an answer counts.
    public var undecided: Verification? {
        if case .processing(let verification) = status {
            verification
        } else {
            accepted?.verification
        }
    }

    /// The state for readers from the moment on at which an unanswered challenge has expired, which
    /// is committed a little later.
    public func settled(at now: Timestamp) -> SetupIntent {
        guard let expires, now >= expires else { return self }
        return beginning(with: [.authenticationFailed(at: expires)])
    }

    /// The state after a merchant's change. Card and customer stay once the issuer was asked.
    public func updating(
        _ update: SetupUpdate, method: PaymentMethodSnapshot?
    ) -> Result<SetupIntent, Refusal> {
        var next = self
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation:
            next.facts.customer = update.customer.applied(to: facts.customer)
            if let given = update.methods {
                let old = facts.methods ?? MethodTerms(kinds: [.card])
                let kinds = given.kinds.isEmpty ? old.kinds : given.kinds
                let options = given.options.replacing(old.options)
                next.facts.methods = MethodTerms(kinds: kinds, options: options).unlessPlain
            }
            if let method {
                next.method = method
                next.status = .requiresConfirmation
            }
        case .requiresAction, .processing, .accepted, .succeeded, .canceled:
            guard method == nil, update.customer == .keep else {
                return .failure(.unexpectedStatus(operation: .update, status: status.name))
            }
        }
        next.facts.description = update.description.applied(to: facts.description)
        next.facts.metadata = update.metadata.applied(to: facts.metadata)
        guard next.facts.metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        next.revision += 1
        return .success(next)
    }

    /// Decides `command` on this state; total over all states and commands.
    public func decide(
        _ command: SetupCommand, in context: DecisionContext, traces: inout TraceAllocator
    ) -> Result<[SetupEvent], Refusal> {
        switch command {
        case .confirm(let method, let presence, let authenticates):
            decideConfirm(method, presence, authenticates, context, &traces)
        case .authenticated(let challenge, let authentication):
            decideChallenge(challenge, authentication, context, &traces)
        case .verified(let number, let networkTransactionID, let card):
            .success(decideVerified(number, networkTransactionID, card, context))
        case .accepted(let number, let facts, let action, let seconds):
            .success(decideAccepted(number, facts, action, seconds, context))
        case .checked(let number, let finding):
            .success(
                closing.filter { $0.verification.number == number && $0.due != nil }
                    .map { .checked($0.checked(finding, at: context.now)) })
        case .declined(let number, let decline):
            .success(decideDecline(number, decline, context, &traces))
        case .failed(let number):
            .success(
                isProcessing(number)
                    ? [.declined(Decline(reason: .processingError), at: context.now)] : [])
        case .notSent(let number, let reason, let tried):
            .success(decideUnsent(number, reason, tried, context, &traces))
        case .cancel(let reason):
            decideCancel(reason, context)
        case .expire:
            .success(decideExpire(context))
        }
    }

    private func decideConfirm(
        _ given: PaymentMethodSnapshot?, _ presence: ConfirmationContext, _ authenticates: Bool,
        _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> Result<[SetupEvent], Refusal> {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation: break
        case .requiresAction, .processing, .accepted, .succeeded, .canceled:
            return .failure(.unexpectedStatus(operation: .confirm, status: status.name))
        }
        guard let method = given ?? method else { return .failure(.methodMissing) }
        if let refusal = MethodRefusal(of: method.instrument.kind, in: facts.methods) {
            return .failure(.object(.method(refusal)))
        }
        guard method.instrument.regional == nil else {
            return .success([.mandateAccepted(method, at: context.now)])
        }
        // A processor may not know our test cards.
        let isTestCase =
            context.arrangement != nil && !facts.isLive
            && method.instrument.card.map(TestCards.asksCardholder) == true
        let challenges = (authenticates || isTestCase) && presence.canAuthenticate
        if challenges, context.arrangement == nil, method.instrument.card != nil {
            // The gateway's own challenge is that of the test issuers.
            guard !facts.isLive, context.link != nil else { return .failure(.noLinkAvailable) }
            return .success([
                .actionRequired(
                    Challenge(
                        number: version + 1, method: method, presence: presence, attempt: nil,
                        created: context.now))
            ])
        }
        return start(method, presence, context, &traces, challenges: challenges)
    }

    private func decideChallenge(
        _ number: UInt64, _ authentication: CardholderAuthentication?, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> Result<[SetupEvent], Refusal> {
        // The customer gives up a step at a processor, which has the number of its verification.
        if authentication == nil, let accepted, accepted.acceptance.action != nil,
            UInt64(accepted.verification.number) == number
        {
            return .success([.givenUp(at: context.now)])
        }
        guard case .requiresAction(let challenge) = status, challenge.number == number,
            context.now < challenge.expires
        else { return .failure(.noSuchChallenge) }
        guard let authentication else {
            return .success([.authenticationFailed(at: context.now)])
        }
        return start(
            challenge.method, challenge.presence.with(authentication), context, &traces)
    }

    private func start(
        _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext,
        _ context: DecisionContext, _ traces: inout TraceAllocator, challenges: Bool = false
    ) -> Result<[SetupEvent], Refusal> {
        guard verificationCount < Verification.countMax else {
            return .failure(.attemptsExhausted)
        }
        let usesPage = method.instrument == .processorPage
        var arrangement = context.arrangement
        guard let link = context.link, arrangement != nil || !usesPage && !challenges else {
            return .failure(.noLinkAvailable)
        }
        arrangement?.usesPage = usesPage
        arrangement?.prepares = usesPage
        arrangement?.asksForChallenge = challenges
        return .success([
            .verificationStarted(
                Verification(
                    number: verificationCount,
                    trace: traces.allocate(link: link, at: context.now, as: context.identity),
                    method: method, presence: presence.stored, at: context.now,
                    arrangement: arrangement))
        ])
    }

    private func decideUnsent(
        _ number: Int, _ reason: Decline.Reason, _ tried: [String]?, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [SetupEvent] {
        guard case .processing(let last) = status, last.number == number else { return [] }
        let failure = [SetupEvent.declined(Decline(reason: reason), at: context.now)]
        guard let link = context.link, tried?.contains(link) == false else { return failure }
        let next = start(
            last.method, last.presence, context, &traces,
            challenges: last.arrangement?.asksForChallenge == true)
        return failure + ((try? next.get()) ?? [])
    }

    private func decideAccepted(
        _ number: Int, _ facts: ProcessorFacts?, _ action: CustomerAction?, _ seconds: Int,
        _ context: DecisionContext
    ) -> [SetupEvent] {
        guard case .processing(let verification) = status, verification.number == number,
            verification.arrangement != nil
        else { return [] }
        var facts = facts
        facts?.card = nil
        let deadline = context.now.advanced(byMilliseconds: Int64(seconds) * 1000)
        let accepted = SetupEvent.accepted(facts, Acceptance(action: action, deadline: deadline))
        let presence = verification.presence
        guard action != nil, !presence.canAuthenticate || presence.redirect == nil else {
            return [accepted]
        }
        // No customer can be led to that step.
        return [accepted, .givenUp(at: context.now)]
    }

    private func decideVerified(
        _ number: Int, _ networkTransactionID: String?, _ card: CardFacts?,
        _ context: DecisionContext
    ) -> [SetupEvent] {
        guard let undecided, undecided.number == number,
            !undecided.usesPage || card?.custody.reference != nil
        else { return [] }
        let entered = undecided.usesPage ? card : nil
        return [
            .verified(networkTransactionID: networkTransactionID, at: context.now, card: entered)
        ]
    }

    /// The verification whose decline an issuer would take back after a challenge.
    public func softlyDeclined(by command: SetupCommand) -> Verification? {
        guard case .declined(let number, let decline) = command,
            case .processing(let last) = status, last.number == number,
            decline.reason == .authenticationRequired, last.presence.canAuthenticate,
            !last.usesPage, last.arrangement?.asksForChallenge != true
        else { return nil }
        return last
    }

    private func decideDecline(
        _ number: Int, _ decline: Decline, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [SetupEvent] {
        guard undecided?.number == number else { return [] }
        let stored = decline.known(in: context.clusterVersion)
        let failure = [SetupEvent.declined(stored, at: context.now)]
        guard let last = softlyDeclined(by: .declined(number: number, decline)) else {
            return failure
        }
        guard !facts.isLive, last.arrangement == nil else {
            let next = start(last.method, last.presence, context, &traces, challenges: true)
            return failure + ((try? next.get()) ?? [])
        }
        let challenge = Challenge(
            number: version + 2, method: last.method, presence: last.presence, attempt: number,
            created: context.now)
        return failure + [.actionRequired(challenge)]
    }

    private func decideCancel(
        _ reason: CancellationReason?, _ context: DecisionContext
    ) -> Result<[SetupEvent], Refusal> {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction:
            .success([.canceled(reason: reason, at: context.now)])
        case .accepted(_, let acceptance) where acceptance.action != nil:
            .success([.givenUp(at: context.now), .canceled(reason: reason, at: context.now)])
        case .processing, .accepted, .succeeded, .canceled:
            .failure(.unexpectedStatus(operation: .cancel, status: status.name))
        }
    }

    private func decideExpire(_ context: DecisionContext) -> [SetupEvent] {
        if let accepted, context.now >= accepted.acceptance.deadline {
            return [.givenUp(at: context.now)]
        }
        guard case .requiresAction(let challenge) = status, context.now >= challenge.expires
        else { return [] }
        return [.authenticationFailed(at: context.now)]
    }

    private func isProcessing(_ number: Int) -> Bool {
        if case .processing(let verification) = status {
            verification.number == number
        } else {
            false
        }
    }

    /// Applies one more event; one that does not fit changes nothing.
    public mutating func evolve(_ event: SetupEvent) throws(Misfit) {
        switch (event, status) {
        case (.created, _):
            throw .alreadyCreated
        case (.verificationStarted(let verification), .requiresPaymentMethod),
            (.verificationStarted(let verification), .requiresConfirmation),
            (.verificationStarted(let verification), .requiresAction):
            guard verification.number == verificationCount else { throw .unexpectedNumber }
            method = verification.method
            verificationCount += 1
            status = .processing(verification)
        case (.actionRequired(let challenge), .requiresPaymentMethod),
            (.actionRequired(let challenge), .requiresConfirmation):
            method = challenge.method
            status = .requiresAction(challenge)
        case (.authenticationFailed, .requiresAction):
            method = nil
            status = .requiresPaymentMethod(lastFailure: .authentication)
        case (.verified(let networkID, let at, let card), .processing(let verification)),
            (.verified(let networkID, let at, let card), .accepted(let verification, _)):
            var verified = verification.method
            if let card {
                verified = PaymentMethodSnapshot(
                    id: verified.id, instrument: .card(card), billing: verified.billing)
            }
            method = verified
            status = .succeeded(verified, networkTransactionID: networkID, at: at)
        case (.accepted(let names, let acceptance), .processing(var verification)):
            verification.processor = names
            redirect = verification.presence.redirect
            status = .accepted(verification, acceptance)
        case (.givenUp(let at), .accepted(let verification, let acceptance)):
            method = nil
            closing.append(ClosingVerification(verification, at: at))
            let wasChallenged = acceptance.action != nil && !verification.usesPage
            status = .requiresPaymentMethod(
                lastFailure: wasChallenged
                    ? .authentication : .declined(Decline(reason: .attemptExpired)))
        case (.checked(let next), _):
            guard let place = closing.firstIndex(where: { $0.verification == next.verification })
            else { throw .unexpectedNumber }
            closing[place] = next
        case (.mandateAccepted(let account, let at), .requiresPaymentMethod),
            (.mandateAccepted(let account, let at), .requiresConfirmation):
            method = account
            status = .succeeded(account, networkTransactionID: nil, at: at)
        case (.declined(let decline, _), .processing), (.declined(let decline, _), .accepted):
            method = nil
            status = .requiresPaymentMethod(lastFailure: .declined(decline))
        case (.canceled(let reason, let at), .requiresPaymentMethod),
            (.canceled(let reason, let at), .requiresConfirmation),
            (.canceled(let reason, let at), .requiresAction):
            status = .canceled(reason: reason, at: at)
        case (.verificationStarted, _), (.actionRequired, _), (.authenticationFailed, _),
            (.verified, _), (.declined, _), (.canceled, _), (.mandateAccepted, _), (.accepted, _),
            (.givenUp, _):
            throw .unexpectedState
        }
        version += 1
    }
}
