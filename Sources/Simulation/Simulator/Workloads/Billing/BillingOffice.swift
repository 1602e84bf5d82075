import Chaos
import Clearing
import Gateway
import Links
import Node
import Payments
import Primitives
import Records
import Treasury

/// The routine of every workload with subscriptions: it waits for renewals, releases the invoices
/// that a restore holds, and cancels all at the end so that the books can close.
final class BillingOffice {
    unowned let run: SimulationRun
    let client: ShopClient
    let witness: InvoiceWitness
    /// Whether the plan has no other load and no step.
    let isUndisturbed: Bool
    var scope: BillingBooks.Scope
    /// The customers whose cards are declined.
    var debtors: Set<CustomerID> = []
    /// Names further work that a rest waits for.
    var obstacle: (BillingBooks) -> String? = { _ in nil }
    private(set) var released: Set<InvoiceID> = []
    /// The merchant's own attempts to pay held invoices, by their customers.
    private(set) var requestCounts: [String: Int] = [:]
    private(set) var counts: [String: Int] = [:]
    /// The restores whose windows of doubt have closed.
    var settledCount = 0
    private var reopeningCount = 0

    /// An invoice waits for a restore's records for two weeks, and is then held.
    private static let doubtDayCountMax = 20
    /// An invoice that waits more often than this is stuck.
    private static let reopeningCountMax = 3

    init(of merchant: MerchantID, _ client: ShopClient, isUndisturbed: Bool, _ run: SimulationRun) {
        (self.run, self.client, witness) = (run, client, InvoiceWitness(run))
        (scope, self.isUndisturbed) = (BillingBooks.Scope(merchant: merchant), isUndisturbed)
        // A subscription may have ended before its cancellation.
        client.refusals.append(404)
    }

    convenience init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        self.init(
            of: run.merchant(of: plan).id, run.client(for: plan),
            isUndisturbed: run.isAlone(plan) && run.scenario.steps.isEmpty, run)
        if plan.isAimed { run.keepBackups() }
    }

    var isInDoubt: Bool { run.operations.restoreCount > settledCount }

    func count(_ name: String) { counts[name, default: 0] += 1 }

    func add(customer: String, isDebtor: Bool = false) {
        guard let id = CustomerID(customer) else { return }
        scope.customers.insert(id)
        if isDebtor { debtors.insert(id) }
    }

    func awaitAnswers() throws {
        let isDone = try run.gateway.run(forCalm: .seconds(180)) { client.openCount == 0 }
        guard !isDone else { return }
        throw WorldFailure.violated(
            "P7 a request of \(client.name) hangs, last \(client.lastRetry)",
            elapsed: run.world.elapsed)
    }

    func ask(_ path: String, _ form: String, key: String? = nil) throws -> JSONText {
        var answer = JSONText.null
        client.send("POST", path, form, key: key) { answer = $0 }
        try awaitAnswers()
        return answer
    }

    func readAll(with kinds: [RecordKind] = []) throws -> BillingBooks {
        var whole = scope
        (whole.isWhole, whole.kinds) = (true, scope.kinds + kinds)
        return try BillingBooks.read(whole, run)
    }

    // MARK: Days

    @discardableResult
    func pass(days: Int64) throws -> BillingBooks {
        try run.calendar.pass(days: days)
        return try rest()
    }

    /// Waits until nothing is due or under way, or in a window of doubt until nothing changes.
    @discardableResult
    func rest() throws -> BillingBooks {
        var (last, open) = (BillingBooks?.none, String?.none)
        let end = run.gateway.calmTime + .seconds(2)
        try run.desk.wait("billing", why: { open ?? "changes" }) {
            try awaitAnswers()
            var polled = scope
            (polled.payments, witness.busy) = (witness.busy.sorted { $0.stem < $1.stem }, [])
            let books = try BillingBooks.read(polled, run)
            witness.busy.formUnion(books.working)
            defer { last = books }
            if run.gateway.calmTime > end + .seconds(30), books.hasDueAttempt {
                reopenWindow(for: books)
            }
            open = books.unfinished(isInDoubt: isInDoubt) ?? obstacle(books)
            // A jump of days would let a hold expire under its capture. After other faults than
            // the workload's own, only a day's records may end a payment's work.
            if !witness.busy.isEmpty, isUndisturbed && !isInDoubt || run.gateway.calmTime < end {
                open = open ?? "the work of \(books.working)"
            }
            guard open == nil, !isUndisturbed || run.counterparts.isQuiet else { return false }
            return books.unfinished(isInDoubt: false) == nil || last?.invoices == books.invoices
        }
        return try last ?? BillingBooks.read(scope, run)
    }

    /// Lets days pass while an invoice with a good card awaits another attempt.
    func collect(forDays count: Int) throws -> BillingBooks {
        var books = try rest()
        for _ in 0..<count
        where books.invoices.contains(where: {
            $0.status == .open && !debtors.contains($0.customer)
        }
        ) {
            books = try pass(days: 1)
        }
        return books
    }

    /// Lets days pass until no invoice waits for a restore's records, or for the merchant.
    func closeWindow() throws {
        var dayCount = 0
        while isInDoubt {
            try run.awaitCalm()
            let restoreCount = run.operations.restoreCount
            try rest()
            // The test clock closes no window of live mode.
            let live = run.counterparts.links.filter(\.isLive).map(\.name)
            let isOpen = try run.operations.doubts().contains {
                !live.contains(BookSource($0)?.link ?? "")
            }
            // A hold at Adyen, and a debit at a bank, may show only after a week or two.
            try BookClosing(run).passDay(isOpen && (2...3).contains(dayCount) ? 5 : 1)
            try rest()
            let money = try Books.read(run)
            try clearReleased(in: money)
            _ = try run.operations.attend(money)
            let books = try readAll()
            let held = books.invoices.filter { $0.collection == .held }
            let checks = BillingChecks(books, money, self)
            if !held.isEmpty { try confirmRestores() }
            let isInWindow = try isOpen && !held.isEmpty && !run.operations.doubts().isEmpty
            for invoice in held {
                release(invoice, isCharged: checks.isCharged(invoice), isInWindow: isInWindow)
            }
            dayCount += 1
            let isOver = !isOpen && held.isEmpty && books.unfinished(isInDoubt: false) == nil
            if isOver || dayCount >= Self.doubtDayCountMax { settledCount = restoreCount }
        }
    }

    /// The operator may have lifted the renewals' wait, which lets no request collect an old debt.
    func confirmRestores() throws {
        try run.operations.notices.confirm(by: client)
        try awaitAnswers()
    }

    /// An old invoice's attempt may meet another's unclaimed sale long after the window. It then
    /// waits for ten minutes, and is held. At a processor, only one with a debt or items does.
    private func reopenWindow(for books: BillingBooks) {
        let billsDebt = books.invoices.contains { invoice in
            invoice.status == .open
                && (invoice.amountDue > invoice.total || invoice.lines.contains { $0.item != nil })
        }
        guard !isUndisturbed, !isInDoubt, settledCount > 0, run.counterparts.hasHost || billsDebt,
            reopeningCount < Self.reopeningCountMax
        else { return }
        (settledCount, reopeningCount) = (0, reopeningCount + 1)
    }

    /// A held invoice that is paid after all looks like the double of each unclaimed sale with its
    /// amount. The merchant has compared them, and tells the operator to refund none.
    private func clearReleased(in money: Books) throws {
        for found in money.breaks where found.isOfTwoCharges {
            let invoice = money.payments.first { $0.id == found.twin }?.terms.details.invoice
            guard let invoice, released.contains(invoice) else { continue }
            _ = try run.desk.operate {
                try await MoneyOperations($0).ask(.resolve(id: found.id, note: "another period"))
            }
        }
    }

    private func release(_ invoice: Invoice, isCharged: Bool, isInWindow: Bool) {
        count(isCharged ? "held_and_charged" : "held_and_not_charged")
        released.insert(invoice.id)
        let action = isCharged || !debtors.contains(invoice.customer) ? "pay" : "void"
        if action == "pay", !isCharged { requestCounts["\(invoice.customer)", default: 0] += 1 }
        let form = isCharged ? "paid_out_of_band=true" : ""
        client.send("POST", "/v1/invoices/\(invoice.id)/\(action)", form, isInWindow: isInWindow)
    }

    // MARK: The end

    /// The whole books at rest, once the attempts that faults have put off are made.
    func settle() throws -> BillingBooks {
        try closeWindow()
        // The gateway repeats an attempt within minutes, and after a lasting fault within days.
        _ = try collect(forDays: isUndisturbed ? 1 : 7)
        return try readAtRest()
    }

    /// Another workload may let days pass at any moment.
    func readAtRest(with kinds: [RecordKind] = []) throws -> BillingBooks {
        var books = try readAll(with: kinds)
        var open: String? { books.unfinished(isInDoubt: false) }
        var hourCount = 0
        // Another workload's outage may have put off an attempt of those days.
        var isPutOff: Bool { !isUndisturbed && hourCount < 3 && books.awaitsFirstAnswer }
        try run.desk.wait("the last renewals", why: { open ?? "" }) {
            if books.invoices.contains(where: { $0.collection == .held }) {
                reopenWindow(for: books)
            }
            let isReopened = reopeningCount > 0 && isInDoubt
            guard open != nil || isReopened || isPutOff else { return true }
            if isReopened { try closeWindow() }
            if open == nil, isPutOff {
                hourCount += 1
                try run.calendar.pass(hours: 1)
            }
            try rest()
            books = try readAll(with: kinds)
            return open == nil && !isPutOff
        }
        return books
    }

    func cancelAll(in books: BillingBooks) throws {
        let running = books.subscriptions.filter { $0.status.ended == nil && $0.custody == .own }
        for part in running.chunks(of: 16) {
            for one in part { client.send("DELETE", "/v1/subscriptions/\(one.id)", "") }
            try awaitAnswers()
        }
        // A cancellation during another workload's days leaves overdue periods to collect.
        if try rest().awaitsFirstAnswer { _ = try readAtRest() }
    }
}
