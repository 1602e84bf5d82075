import Connectors
import Environment
import Links
import Payments
import Primitives

/// One of the cases that a `KeyCheck` has beyond those of a `LinkCheck`.
actor FormCheck: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    enum Case: String {
        case account, renewal, exemption, listing, batch, dispute, challenge
        case mailOrder = "mail_order"
        case importedAuthentication = "imported_3ds"
        case expiredKeys = "expired_keys"
        case setupChallenge = "setup_challenge"
        case pagePayment = "page_payment"
        case pageSetup = "page_setup"

        /// A processor that shows no hold has no other call that reads a payment either.
        func exists(at connector: any TrialConnector) -> Bool {
            ![.account, .expiredKeys, .listing].contains(self) || connector.abilities.showsHolds
        }
    }

    private typealias End = (verdict: CheckResult.Verdict, detail: String)

    private let one: Case
    private let account: CheckedAccount
    private let calls: any TrialConnector
    private let wire: any CheckWire
    /// For a person.
    private let wait: Duration
    private var payments: [CheckPayment] = []

    /// A sandbox lists a dispute some seconds after its capture.
    private static let disputeWait = Duration.seconds(60)
    private static let pauseMax = Duration.seconds(3)

    init(
        _ one: Case, at account: CheckedAccount, _ calls: any TrialConnector, _ wire: any CheckWire,
        wait: Duration
    ) {
        (self.one, self.account, self.calls) = (one, account, calls)
        (self.wire, self.wait, loop) = (wire, wait, account.loop)
    }

    func run() async -> CheckResult {
        var end: End
        do { end = try await play() } catch { end = (.failed, error.reason) }
        return await CheckResult(one.rawValue, end.verdict, end.detail).undoing(payments)
    }

    private func play() async throws(CheckFailure) -> End {
        var presence = ConfirmationContext()
        switch one {
        case .account: return try await readAccount()
        case .renewal: return try await renew()
        case .exemption:
            presence.law = AppliedLaw([
                AppliedRule(.exempt(.lowValue), pack: "", version: 1, packID: PackID(0), name: "")
            ])
            return try await holdOnRequest(presence)
        case .mailOrder:
            presence.isMailOrder = true
            return try await holdOnRequest(presence)
        case .importedAuthentication:
            presence.authentication = CardholderAuthentication(
                indicator: 2, verificationValue: "M6+990I6FLD8Y6rZz9d5QbfrMNY=",
                transactionID: "5f5d08f2-8c36-4f72-99d1-57b4fb70b7d5")
            return try await holdOnRequest(presence)
        case .expiredKeys: return try await actWithoutKeys()
        case .listing, .batch: return try await readBooks()
        case .dispute: return try await dispute()
        case .challenge, .setupChallenge: return try await challenge()
        case .pagePayment, .pageSetup: return try await finishPage()
        }
    }

    // MARK: Without a person

    private func readAccount() async throws(CheckFailure) -> End {
        guard let call = calls.accountCall else { return (.skipped, "no call names it") }
        let answer = try await account.answer(to: call)
        if answer.status == 403 { return (.skipped, "the key may not read it, and works without") }
        let unnamed = LinkCredential(apiKey: Secret(""), noticeSecrets: [])
        guard let id = calls.account(of: unnamed, in: answer) else {
            throw CheckFailure("the account cannot be read \(account.facts(of: answer))")
        }
        return (.passed, id)
    }

    private func renew() async throws(CheckFailure) -> End {
        guard let cards = calls.storedCards else { return (.skipped, "no cards are saved") }
        let first = try await payment(.plain).verification
        let card = try await CheckedCard(savingBy: cards, first, at: account).read()
        for initiator in [StoredCredential.Initiator.cardholder, .merchant] {
            let presence = ConfirmationContext(
                isOffSession: initiator == .merchant,
                credential: StoredCredential(
                    initiator: initiator, networkTransactionID: nil, isRecurring: true))
            try await payment(.plain, saved: card, presence: presence).hold()
        }
        return (.passed, "a saved card is held for a first invoice, and for a renewal")
    }

    /// For a form that processors open on request, and that most shops never need.
    private func holdOnRequest(_ presence: ConfirmationContext) async throws(CheckFailure) -> End {
        let payment = try await payment(.plain, presence: presence)
        try await payment.prepare()
        let result = try await payment.authorize()
        if case .approved = result.reading { return (.passed, "held") }
        let failure = result.failure(of: "hold")
        guard result.reading == .rejected else { throw failure }
        _ = try? await payment.close()
        return (.skipped, "\(failure.reason); if you need this, ask the processor to open it")
    }

    private func actWithoutKeys() async throws(CheckFailure) -> End {
        let payment = try await payment(.plain)
        try await payment.hold()
        await payment.expireKeys()
        try await payment.capture(CheckPayment.amount)
        try await payment.refund(CheckPayment.amount).require("refund")
        try await lookUp(.refund, payment.refundID ?? "", of: payment)
        return (.passed, "captured and refunded after a look at the payment; the refund is read")
    }

    /// Asks as after a notification that lacks our reference.
    private func lookUp(_ event: TrialEvent, _ id: String, of payment: CheckPayment)
        async throws(CheckFailure)
    {
        guard let request = await calls.notification(of: event, id, payment: payment.id ?? "")
        else { return }
        guard let call = calls.lookUp(for: request) else {
            throw CheckFailure("the \(event) has no id")
        }
        let answer = try await account.answer(to: call)
        guard calls.notices(in: request, lookedUp: answer)?.first?.reference == payment.reference
        else { throw CheckFailure("the \(event) cannot be read \(account.facts(of: answer))") }
    }

    private func readBooks() async throws(CheckFailure) -> End {
        do {
            if one == .listing {
                let period = BookPeriod(start: hoursAgo(1))
                let listing = try await calls.listing(of: period, send: account.answerForBooks)
                _ = try await calls.unpaidBalances(
                    since: period.start, send: account.answerForBooks)
                return listing?.lines.contains { $0.reference?.isOfCheck == true } == true
                    ? (.passed, "the balance's transactions have the check's payments")
                    : (.skipped, "the balance has no transaction of a check yet")
            }
            let batch = try await calls.batch(
                after: nil, since: hoursAgo(31 * 24), send: account.answerForBooks)
            return batch.map { (.passed, "the \($0.lines.count) lines of \($0.name) add up") }
                ?? (.skipped, "the account has no batch to read yet")
        } catch { throw CheckFailure("the \(one.rawValue) is \(error)") }
    }

    // MARK: With a person

    private func dispute() async throws(CheckFailure) -> End {
        let payment = try await payment(.disputed)
        try await payment.hold()
        try await payment.capture(CheckPayment.amount)
        // The dispute takes the money back.
        payments = []
        let own = await payment.id ?? ""
        var id: String?
        var reason = "no dispute was named"
        if calls.abilities.showsHolds {
            id = try await poll(for: Self.disputeWait) { () async throws(CheckFailure) in
                try await self.listedDispute(of: payment.reference)
            }
            guard let id else { throw CheckFailure("no dispute of the test card is listed") }
            try await lookUp(.dispute, id, of: payment)
        } else {
            // No call tells a dispute's payment. The prompt withholds the merchant reference, so
            // that it is copied from the dispute.
            let words = try await typed(
                "find the dispute of payment \(own) or of an earlier check, and type its PSP "
                    + "reference and its merchant reference on one line")
            let others = words.filter { ProcessorReference($0)?.isOfCheck != true }
            if words.count == 2, others.count == 1 {
                id = others.first
            } else if !words.isEmpty {
                reason = "the line is not a PSP reference and a check's merchant reference"
            }
        }
        // Without a dispute, the first call still tries the address and the key's role.
        let evidence = DisputeEvidence(
            dispute: id ?? own, number: 1,
            texts: [MetadataEntry(key: "uncategorized_text", value: "losing_evidence")],
            files: calls.testEvidence)
        do { try await calls.submit(evidence, send: account.answerForBooks) } catch {
            guard id == nil, case .refused = error else {
                throw CheckFailure("the evidence is \(error)")
            }
            return (.skipped, "the key may ask about disputes, but \(reason)")
        }
        return (.passed, "disputed, and answered with a text and a file")
    }

    private func listedDispute(of payment: ProcessorReference) async throws(CheckFailure) -> String?
    {
        do {
            let all = try await calls.disputes(since: hoursAgo(1), send: account.answerForBooks)
            guard case .disputed(let dispute)? = all.first(where: { $0.reference == payment })?.fact
            else { return nil }
            return dispute.id
        } catch { throw CheckFailure("the list of disputes is \(error)") }
    }

    private func challenge() async throws(CheckFailure) -> End {
        let isSetup = one == .setupChallenge
        let payment = try await payment(
            .challenged, presence: CheckPayment.inBrowser, isSetup: isSetup)
        let action = try await payment.begin()
        if isSetup { return (.passed, "a verification asks for 3-D Secure, and is abandoned") }
        let task = "pass 3-D Secure at \(action.url)" + (action.form.map { " (post \($0))" } ?? "")
        var result: CheckedAccount.Result?
        if calls.abilities.showsHolds {
            result = try await decision(of: payment, after: task)
        } else if let address = try await typed("\(task) and paste the address at which it ends")
            .first
        {
            let query = address.split(separator: "?").last ?? ""
            result = try await payment.ask(.resume(result: String(query)))
        }
        guard let result else { return (.skipped, "asked for, and not passed within the wait") }
        guard case .approved = result.reading else { throw result.failure(of: "challenge") }
        return (.passed, "held after 3-D Secure")
    }

    private func finishPage() async throws(CheckFailure) -> End {
        let isSetup = one == .pageSetup
        // Of the two ways to a customer, each is finished on one page and abandoned on the other.
        _ = try await page().begin(for: isSetup ? .implicit : .marked)
        let payment = page()
        let action = try await payment.begin(for: isSetup ? .marked : .implicit)
        let task = "enter \(calls.testCardAdvice) at \(action.url)"
        guard let result = try await decision(of: payment, after: task) else {
            return (.skipped, "opened, and not finished within the wait")
        }
        var card: ProcessorCard?
        switch (result.reading, calls.storedCards) {
        // Only a notification names the payment, so it is released by our reference.
        case (.accepted, let cards?):
            let customer = payment.reference.description
            card = try await CheckedCard(of: customer, cards, at: account).read()
        case (.approved(_, _, let facts), _):
            card = facts?.card
            if !isSetup { try await payment.capture(CheckPayment.amount) }
        default: throw result.failure(of: "page")
        }
        guard card?.stored != nil else { throw CheckFailure("the page has not saved its card") }
        let stored = StoredCredential(initiator: .merchant, networkTransactionID: nil)
        let presence = ConfirmationContext(isOffSession: true, credential: stored)
        try await self.payment(.plain, saved: card, presence: presence).hold()
        return (.passed, "finished, and its card pays again off session")
    }

    private func page() -> CheckPayment {
        let payment = CheckPayment(
            at: account, card: nil, presence: CheckPayment.inBrowser, storesCard: true,
            isSetup: one == .pageSetup)
        payments.append(payment)
        return payment
    }

    /// The first look-up that no longer waits for the person.
    private func decision(of payment: CheckPayment, after task: String) async throws(CheckFailure)
        -> CheckedAccount.Result?
    {
        prompt(task)
        return try await poll(for: wait) { () async throws(CheckFailure) in
            let result: CheckedAccount.Result
            // One lost answer must not cost a person's work.
            if let first = try? await payment.ask(.lookUp), first.status < 500 {
                result = first
            } else {
                result = try await payment.ask(.lookUp)
            }
            guard case .accepted = result.reading else { return result }
            return result.answer.map(self.calls.showsPaidPage) == true ? result : nil
        }
    }

    /// The words of the typed line; none after a timeout.
    private func typed(_ task: String) async throws(CheckFailure) -> [String] {
        guard wait > .zero else { return [] }
        prompt(task + ", or press Enter to skip")
        let line = try await poll(for: wait) { () async throws(CheckFailure) in
            self.wire.typedLine(in: self.one.rawValue)
        }
        return (line ?? "").split(whereSeparator: \.isWhitespace).map { String($0) }
    }

    private func prompt(_ task: String) {
        if wait > .zero { account.onPrompt("\(one.rawValue): \(task)") }
    }

    private func poll<Value: Sendable>(
        for time: Duration, _ look: () async throws(CheckFailure) -> Value?
    ) async throws(CheckFailure) -> Value? {
        var (waited, pause) = (Duration.zero, Duration.milliseconds(100))
        while true {
            if let value = try await look() { return value }
            // Only pauses count, so that a replay looks as often as its recording has.
            guard waited < time else { return nil }
            await loop.sleep(for: pause)
            (waited, pause) = (waited + pause, min(pause * 3 / 2, Self.pauseMax))
        }
    }

    private func hoursAgo(_ count: Int64) -> Timestamp {
        loop.wallTime.advanced(byMilliseconds: -count * 3_600_000)
    }

    private func payment(
        _ kind: CheckCard.Kind, saved: ProcessorCard? = nil,
        presence: ConfirmationContext = ConfirmationContext(), isSetup: Bool = false
    ) async throws(CheckFailure) -> CheckPayment {
        let payment = CheckPayment(
            at: account, card: try await CheckCard(kind, at: account), saved: saved,
            presence: presence, storesCard: false, isSetup: isSetup)
        payments.append(payment)
        return payment
    }
}
