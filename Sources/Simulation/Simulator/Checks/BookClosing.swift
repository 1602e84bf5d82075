import Chaos
import Clearing
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Treasury

/// Brings the money of a healed world to rest, and judges it.
///
///     messages ─▶ operators, workloads ─▶ `MoneyChecks` ─▶ the verdict
///        ▲                                     │ something differs, or waits
///        └──── days pass, files and batches ◀──┘
///
/// At least one day passes, because a counterpart's records may book money a second time.
struct BookClosing {
    private let run: SimulationRun
    private var processors: [WorldProcessor] { run.counterparts.processors }

    /// After a restore, a window, a resent hold, a double's refund and its payout follow one
    /// another, with up to three rounds each.
    private static let roundCountMax = 16
    /// Beyond the three weeks of a debit, and within the 30 days for which events are listed.
    private static let jumpDayCountMax: Int64 = 25
    /// A live account is read within a minute of a node's start, and then each half hour.
    private static let liveReading = Duration.seconds(65)
    /// A refused file, such as one from a bank whose clock has jumped first, is retried after 30
    /// seconds. No jump of days shortens such a pause, and all rounds may take less.
    private static let retryPause = Duration.seconds(31)

    init(_ run: SimulationRun) { self.run = run }

    func close() throws -> (books: Books, violations: [String], counts: [String: Int]) {
        let staff = RoutineOperator(run)
        var messages = MessageWait(run, staff)
        var round = 0
        while true {
            let (books, stuck) = try messages.rest()
            guard stuck.isEmpty else { return (books, stuck, staff.counts) }
            let open =
                try staff.repayOldSurpluses(in: books) + run.attend(books)
                + staff.endPayoutBreaks(in: books)
                + staff.failOrdersWithoutKeys(in: books)
                + staff.returnSurplusesWithoutKeys(in: books)
                + staff.bookSecondCases(in: books)
            let found = round == 0 ? [] : try MoneyChecks(books, run).violations()
            if round > 0 && open.isEmpty && found.isEmpty || round == Self.roundCountMax {
                let causes = books.compared.filter { !$0.breaks.isEmpty }.flatMap(\.causes)
                var counts = causes.map { ("break_\($0.rawValue)", 1) }
                for payment in books.payments {
                    for (used, next) in zip(payment.attempts, payment.attempts.dropFirst())
                    where used.refusal == .keyUsed && next.start.isFallback {
                        counts.append(("sent_under_next_key", 1))
                    }
                }
                for one in books.compared where one.wasReturnedCredit && !one.isReturnedCredit {
                    counts.append(("returned_credit_refunded_again", 1))
                }
                for entry in books.payments.flatMap(\.ledger) where entry.merchantNet > 0 {
                    if case .disputeCovered = entry.cause { counts.append(("share_lowered", 1)) }
                }
                return (
                    books,
                    found + open.map { "P3 the books do not close: \($0.trimmingPrefix("P3 "))" },
                    staff.counts.merging(counts, uniquingKeysWith: +)
                )
            }
            run.world.note("closing, round \(round): \((open + found).prefix(3))")
            // A lost order is repeated after 20 seconds, however many days have passed.
            if round > 2, run.counterparts.style == nil,
                books.payouts.contains(where: \.isUnanswered)
            {
                try run.world.run(for: .seconds(20))
            }
            let isRefused = books.breaks.contains {
                $0.kind == .file && !$0.id.hasSuffix(":batches")
            }
            if isRefused && round % 4 == 2 || round == Self.roundCountMax - 4 {
                try run.world.run(for: Self.retryPause)
            }
            try awaitReleasedSales(of: books)
            if round > 0 { try passLiveDays(books) }
            try passDay(round == 0 ? 1 : dayCount(until: books, isLate: round > 1))
            outlastStoredErrors(books)
            round += 1
        }
    }

    /// Lets days of the test clock pass, and waits until their files and batches are read.
    func passDay(_ count: Int64 = 1) throws {
        let accounts = processors.filter { !$0.link.isLive }.map(ProcessorBatches.init)
        try run.calendar.pass(days: count)
        for account in accounts { try account.coverDebts(in: run.world) }
        for account in accounts where count > 0 { account.processor.tell("settle") }
        // The checks name the money of a batch that is never read.
        let end = run.gateway.calmTime + .seconds(10)
        var cursors: [ClearingCursor] = []
        try run.world.run(for: .milliseconds(300))
        var desk = run.desk
        desk.pauseMax = .milliseconds(400)
        try desk.wait("the files of \(run.calendar.today)", why: { "\(cursors)" }) {
            var (isAtRest, read) = (true, [BookAccount]())
            cursors = []
            for answer in try run.desk.operate({
                [.accounts(try await MoneyOperations($0).accounts(.accounts))]
                    + (try await MoneyOperations($0).ask(.standing))
            }) {
                if case .accounts(let all) = answer { read = all }
                guard case .standing(let shard) = answer else { continue }
                cursors += shard.cursors.filter { !$0.isCurrent(on: run.calendar.today) }
                isAtRest = isAtRest && shard.isAtRest
            }
            return cursors.isEmpty
                && (run.gateway.calmTime >= end
                    || isAtRest
                        && accounts.allSatisfy { $0.areRead(by: read, on: run.calendar.today) })
        }
    }

    /// An offline sale that an operator has just released would expire in the next jump of days.
    /// Other windows of doubt, such as the bank's, may still be open.
    private func awaitReleasedSales(of books: Books) throws {
        let held = books.compared.filter {
            $0.isRestored && $0.payment.isDeferred && !$0.breaks.isEmpty
        }
        .map(\.payment.id)
        guard !held.isEmpty else { return }
        // After a long wait its turns are two minutes apart.
        for _ in try 0..<(run.operations.doubts().isEmpty ? 65 : 10) {
            let isWaiting = try Books.read(run).compared.contains {
                held.contains($0.payment.id) && $0.breaks.isEmpty && $0.isSending
            }
            guard isWaiting else { return }
            try run.world.run(for: .seconds(2))
        }
    }

    /// The days until the last deadline that something waits for.
    ///
    /// - Parameter isLate: whether money that still waits can only become overdue.
    private func dayCount(until books: Books, isLate: Bool) throws -> Int64 {
        let today = run.calendar.today
        var days: [CivilDay] = books.journaled.compactMap { $0.decidedAfter?.advanced(by: 2) }
        for one in books.compared where !one.payment.isLive {
            // The window of doubt ends such a wait, and its deadline is only a placeholder.
            let awaitsWindow = one.payment.waits.contains { $0.wait == .restore }
            if let end = one.payment.expires, !awaitsWindow {
                days.append(CivilDay(end).advanced(by: 1))
            }
            for wait in one.unreportedWaits where isLate {
                let usual = one.processors.last?.link.overdueDayCount ?? Wait.usualOverdueDayCount
                let count = wait.wait == .settlement ? Int64(usual) : Wait.silentDayCount
                days.append(CivilDay(wait.since).advanced(by: count + 1))
            }
        }
        // Adyen's window lasts as long as a hold.
        if run.operations.restoreCount > 0, try !run.operations.doubts().isEmpty {
            days.append(today.advanced(by: ProcessorTerms.holdDayCount + 1))
        }
        if books.payouts.contains(where: { $0.status == .inTransit }) {
            days.append(today.advanced(by: 2))
        }
        return min(Self.jumpDayCountMax, max(1, (days.max() ?? today).number - today.number))
    }

    /// Live mode has no test clock, so its days are costly, and pass only for money that differs.
    private func passLiveDays(_ books: Books) throws {
        let live = processors.filter(\.link.isLive)
        guard !live.isEmpty else { return }
        let known = Set(books.compared.flatMap(\.theirs).map(\.id))
        let isInDoubt = try run.operations.doubts().contains { source in
            live.contains { $0.link.name == BookSource(source)?.link }
        }
        let waits = books.compared.contains {
            $0.payment.isLive && $0.fault ?? $0.unfinished != nil
        }
        let isLost = live.flatMap(JournaledPayment.all(at:)).contains {
            $0.batched != 0 && $0.attempt != nil && !known.contains($0.id)
        }
        guard isInDoubt || waits || isLost else { return }
        run.calendar.skip(.seconds((isInDoubt ? 8 : 3) * 86_400))
        try run.world.run(for: Self.liveReading)
    }

    /// Stripe replays a 500 for a day, also that of a refund which it has refused. Until then the
    /// gateway cannot know that no refund will come of it.
    private func outlastStoredErrors(_ books: Books) {
        for one in books.compared where one.awaitsStripesKey {
            one.processors.last { $0.kind == .stripe }?.tell("expire-keys")
        }
    }
}

extension Payout {
    /// Whether the bank may have its order, and has said nothing.
    var isUnanswered: Bool { if case .unknown = state { true } else { false } }
}
