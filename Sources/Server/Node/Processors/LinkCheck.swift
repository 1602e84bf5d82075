import Clearing
import Connectors
import Environment
import Links
import MerchantAPI
import Payments
import Primitives

/// The result of one case of a link's check.
package struct CheckResult: Sendable {
    package enum Verdict: String, Sendable {
        case passed, failed, skipped
    }

    package let name: String
    package let verdict: Verdict
    package fileprivate(set) var detail: String
    /// Of its payments, as the processor shows them.
    package var references: [String] = []

    init(_ name: String, _ verdict: Verdict, _ detail: String) {
        self.name = name
        self.verdict = verdict
        self.detail = detail
    }

    /// The result after its payments are released or refunded.
    func undoing(_ payments: [CheckPayment]) async -> CheckResult {
        var (verdict, detail) = (verdict, detail)
        for payment in payments where await payment.isUnconfirmed && verdict == .passed {
            detail += " (as accepted: no notice of the result was awaited)"
            break
        }
        for payment in payments where await !payment.undo() {
            verdict = .failed
            detail += "; cancel or refund \(payment.reference) at the processor"
        }
        var result = CheckResult(name, verdict, detail)
        result.references = payments.map(\.reference.description)
        return result
    }
}

/// Runs the cases of `sunny links check` against one account. Each undoes its payments in the end.
actor LinkCheck: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    enum Case: String, CaseIterable {
        case sale, decline
        case partialCapture = "partial_capture"
        case cancel, refund
        case lateAuthorization = "late_authorization"
        case verification
        case storedCard = "stored_card"
        case savedCard = "saved_card"
        case repeatedCapture = "repeated_capture"
    }

    private let account: CheckedAccount
    /// Nil where the reports cannot be tried.
    private let books: (any ProcessorBooks)?
    private let mayKeepCards: Bool
    private var payments: [Case: [CheckPayment]] = [:]
    private var isSaleUnexplained = false

    init(_ account: CheckedAccount, in version: ClusterVersion) {
        self.account = account
        // An older owner would put a whole report into a frame.
        books =
            version.supports(.refusalReasons) ? account.link.connector as? any ProcessorBooks : nil
        mayKeepCards = version.supports(.cardReferences)
        loop = account.loop
    }

    /// - Parameter isHarmless: whether a link in test mode only reads. A live one always opens a
    ///   page, as no test payment can show that its pages work.
    func run(from position: BookAccount?, isHarmless: Bool) async -> [CheckResult] {
        do { try await account.probe() } catch {
            return [CheckResult("credentials", .failed, error.reason)]
        }
        var reports: [CheckResult] = []
        if let books {
            let check = ReportCheck(account: account, books: books, position: position)
            reports = [await check.run()]
            if account.link.options.hasExternalSettlement == true {
                reports.append(await check.daily())
            }
        }
        let options = account.link.options
        let opensPage = options.methods.contains(.card) && (options.isLive || !isHarmless)
        if opensPage, account.link.connector.abilities.hostsPage {
            var page = await CheckPayment.resultOfPage(at: account)
            if page.verdict == .failed, options.takesCardNumbers, !isHarmless {
                page = CheckResult("page", .skipped, "\(page.detail); card_numbers do without it")
            }
            reports.insert(page, at: 0)
        }
        guard !options.isLive else {
            return [CheckResult("credentials", .passed, "a live link gets no test payments")]
                + reports
        }
        var results = [CheckResult("credentials", .passed, "the processor takes the key")]
        if isHarmless { return results + reports }
        // Side by side, as each may wait for notices.
        let methods = account.link.options.methods
        let cases = methods.contains(.card) ? Case.allCases : []
        var tasks = cases.map { one in loop.spawn { await result(of: one) } }
        for kind in methods where kind.rules != nil {
            for cancels in kind.showsAction ? [false, true] : [false] {
                tasks.append(
                    loop.spawn {
                        await MethodCheck.result(of: kind, cancels: cancels, at: self.account)
                    })
            }
        }
        for task in tasks { results.append(await task.value) }
        explainSale(in: &results)
        return results + reports + [await notification(after: results)]
    }

    /// The card that has to be declined goes as a test token, and the others as numbers.
    private func explainSale(in results: inout [CheckResult]) {
        guard isSaleUnexplained, account.link.options.takesCardNumbers,
            results.contains(where: { $0.name == Case.decline.rawValue && $0.verdict == .passed }),
            let sale = results.firstIndex(where: { $0.name == Case.sale.rawValue })
        else { return }
        results[sale].detail +=
            "; a test token is taken, so the account is not cleared for card_numbers"
    }

    func result(of one: Case) async -> CheckResult {
        guard one != .storedCard || account.link.options.takesCardNumbers else {
            return CheckResult(one.rawValue, .skipped, "the link has no card_numbers")
        }
        guard one != .savedCard || mayKeepCards && account.link.connector.storedCards != nil else {
            return CheckResult(
                one.rawValue, .skipped, "the connector or the cluster version saves no cards")
        }
        var (verdict, detail): (CheckResult.Verdict, String)
        do { (verdict, detail) = (.passed, try await play(one)) } catch {
            (verdict, detail) = (.failed, error.reason)
            if one == .sale { isSaleUnexplained = error.isUnexplained }
        }
        return await CheckResult(one.rawValue, verdict, detail).undoing(payments[one] ?? [])
    }

    /// Returns the words for a case that has passed.
    private func play(_ one: Case) async throws(CheckFailure) -> String {
        let (whole, part) = (CheckPayment.amount, CheckPayment.amount / 2)
        let payment = try await payment(
            of: one, storesCard: one == .storedCard || one == .savedCard)
        switch one {
        case .sale:
            try await payment.hold()
            try await payment.capture(whole)
            return "held and captured"
        case .decline:
            try await payment.prepare()
            let result = try await payment.authorize()
            guard case .declined(let decline) = result.reading else {
                throw result.failure(of: "card that has to be declined")
            }
            return decline.reason.declineCode
        case .partialCapture:
            try await payment.hold()
            try await payment.capture(part)
            return "half of the hold captured"
        case .cancel:
            try await payment.hold()
            try await payment.close().require("cancel")
            return "held and released"
        case .refund:
            try await payment.hold()
            try await payment.capture(whole)
            for _ in 0..<2 { try await payment.refund(part).require("refund") }
            return "refunded in two parts"
        case .lateAuthorization: return try await authorizeLate(payment)
        case .verification:
            try await payment.verify()
            return "approved without an amount"
        case .storedCard: return try await payAgain(after: payment)
        case .savedCard: return try await payByReference(savedAs: payment.verification)
        case .repeatedCapture:
            try await payment.hold()
            try await payment.capture(part)
            try await payment.repeatCapture()
            try await payment.refund(part).require("refund")
            switch try await payment.refund(part) {
            case .done: throw CheckFailure("the capture has acted twice: it was refunded twice")
            case .refused: return "acted once: a second refund is refused"
            case .unconfirmed, .untold: return "accepted under its key"
            }
        }
    }

    /// A payment may fall back to another link once its close is proven, so a proof has to hold.
    private func authorizeLate(_ payment: CheckPayment) async throws(CheckFailure) -> String {
        try await payment.prepare()
        let isProven = try await payment.close() == .done
        guard case .approved = try await payment.authorize().reading else {
            return "\(isProven ? "closed" : "closed without a proof"); the late one is not approved"
        }
        guard !isProven else { throw CheckFailure("a hold was approved after its proven close") }
        try await payment.close().require("close of the late hold")
        return "closed without a proof; the late hold is released"
    }

    private func payAgain(after first: CheckPayment) async throws(CheckFailure) -> String {
        try await first.hold()
        guard let id = await first.networkTransactionID else {
            throw CheckFailure("the approval lacks the network's transaction id")
        }
        let stored = StoredCredential(initiator: .merchant, networkTransactionID: id)
        try await payment(
            of: .storedCard, presence: ConfirmationContext(isOffSession: true, credential: stored)
        ).hold()
        return "paid off session with the network's id"
    }

    /// The card is removed also when a payment with it has failed.
    private func payByReference(savedAs first: LinkOperation) async throws(CheckFailure) -> String {
        guard let calls = account.link.connector.storedCards else {
            throw CheckFailure("the connector saves no cards")
        }
        let checked = try await CheckedCard(savingBy: calls, first, at: account)
        let card = try await checked.read()
        var failure: CheckFailure?
        for initiator in [StoredCredential.Initiator.merchant, .cardholder] where failure == nil {
            let presence = ConfirmationContext(
                isOffSession: initiator == .merchant,
                credential: StoredCredential(initiator: initiator, networkTransactionID: nil))
            do throws(CheckFailure) {
                let payment = try await payment(of: .savedCard, saved: card, presence: presence)
                try await payment.hold()
                if initiator == .merchant { try await payment.capture(CheckPayment.amount) }
            } catch {
                let moment = initiator == .merchant ? "off" : "on"
                failure = CheckFailure("\(moment) session, \(error.reason)")
            }
        }
        if let name = card.stored { try await checked.remove(name) }
        if let failure { throw failure }
        return "saved by a test token, without the page; paid off and on session; removed"
    }

    private func notification(after results: [CheckResult]) async -> CheckResult {
        guard account.patience > .zero else {
            return CheckResult("notification", .skipped, "no notice was awaited")
        }
        let hasPaid = account.link.options.methods.contains { kind in
            kind == .card || results.contains { $0.name == kind.name && $0.verdict != .skipped }
        }
        guard hasPaid else { return CheckResult("notification", .skipped, "nothing was paid") }
        let own = Set(results.flatMap(\.references).compactMap { ProcessorReference($0)?.attempt })
        let path = NoticeAddress(link: account.link.options.name, account: account.merchant).path
        let notice = await account.awaitNotice { own.contains($0.reference.attempt) ? $0 : nil }
        let (none, taken) =
            account.link.connector.noticeProof == .unsigned
            ? ("none", "received") : ("none with a valid signature", "verified")
        return notice == nil
            ? CheckResult("notification", .failed, "\(none) came to \(path)")
            : CheckResult("notification", .passed, "\(taken) at \(path)")
    }

    private func payment(
        of one: Case, saved: ProcessorCard? = nil,
        presence: ConfirmationContext = ConfirmationContext(), storesCard: Bool = false
    ) async throws(CheckFailure) -> CheckPayment {
        let card = try await CheckCard(one == .decline ? .declined : .plain, at: account)
        let payment = CheckPayment(
            at: account, card: card, saved: saved, presence: presence, storesCard: storesCard)
        payments[one, default: []].append(payment)
        return payment
    }
}
