import Chaos
import Clearing
import Connectors
import Links
import Payments
import Primitives

/// Waits until no message is due in either direction.
///
/// Most payments have to agree with their counterparts by messages alone: a day's records would
/// hide a lost notice, and a hold that has expired meanwhile. The others get the time for some
/// repetitions, and `MoneyChecks` judges them after those records.
struct MessageWait {
    private let run: SimulationRun
    private let staff: RoutineOperator
    /// The versions of the payments that an earlier wait has given up.
    private var givenUp: [PaymentID: UInt64] = [:]
    /// The time at which a processor has acted on the last call that a step has held up.
    private let calmAt: Duration

    /// More than the quiet period of a host that forgets, and a notice's longest backoff.
    private static let limit = Duration.seconds(240)
    /// Enough for the repetitions of a payment's messages, and for one more.
    private static let repetitions = (first: Duration.seconds(20), later: Duration.seconds(6))
    /// Beyond the longest pause between two looks of a retry at the closed window of doubt.
    private static let pollPause = Duration.seconds(125)
    /// Enough for a file to the bank, and one back.
    private static let bankTime = Duration.seconds(1)

    init(_ run: SimulationRun, _ staff: RoutineOperator) {
        (self.run, self.staff) = (run, staff)
        var stall = Duration.zero
        for step in run.scenario.steps where step.fault == .acquirerStalling {
            if case .time(let delay)? = step.amount { stall = max(stall, delay) }
        }
        calmAt = run.world.elapsed + stall
    }

    /// Returns the books at the end, and the violations of whatever is stuck.
    mutating func rest() throws -> (books: Books, stuck: [String]) {
        let (world, others) = (run.world, run.counterparts)
        if calmAt > world.elapsed { try world.run(for: calmAt - world.elapsed) }
        let doubts = run.operations.restoreCount > 0 ? try run.operations.doubts() : []
        let start = world.elapsed
        var pause = Duration.milliseconds(300)
        while true {
            others.playPayers()
            while !others.isQuiet, world.elapsed < start + Self.limit {
                try world.run(for: .milliseconds(200))
            }
            let books = try Books.read(run)
            let (waited, stuck) = (world.elapsed - start, stuck(in: books))
            let sending = books.compared.filter { $0.isSending && doubts.isEmpty }
            let isBusy =
                try staff.resendOfflineSales(in: books)
                || sending.contains { waited < patience(for: $0) }
                || waited < Self.bankTime && !MoneyChecks(books, run).payoutFaults.isEmpty
            if stuck.isEmpty && !isBusy || waited >= Self.limit {
                for one in sending { givenUp[one.payment.id] = one.payment.version }
                return (books, stuck)
            }
            try world.run(for: pause)
            pause = min(pause * 2, max(.seconds(2), waited / 3))
        }
    }

    private func patience(for one: PaymentComparison) -> Duration {
        if let timeout = one.closeTimeout { return Self.repetitions.first + timeout }
        guard givenUp[one.payment.id] == one.payment.version else {
            if one.payment.awaitsFirstUse { return Self.pollPause }
            // A refund without a key is repeated only after many quiet periods.
            return one.processors.reduce(Self.repetitions.first) {
                let count = WorldProcessor.connector(of: $1.kind)?.abilities.refundQuietPeriodCount
                return $0 + $1.link.quietPeriod * (count ?? 0)
            }
        }
        return one.breaks.isEmpty || one.awaitsStripesKey ? Self.repetitions.later : .zero
    }

    private func stuck(in books: Books) -> [String] {
        let holds = HoldChecks(run.counterparts.witness)
        let notices = run.counterparts.processors.filter { $0.waitingNoticeCount > 0 }.map {
            "P3 \($0.waitingNoticeCount) notices of \($0.link.name) are not acknowledged"
        }
        return notices
            + books.compared.compactMap { one in
                let isWorking = one.isSending || one.payment.nextEffect != nil
                // Only its notice tells of a passed challenge. Its deadline closes that hold.
                let isUntold = one.losesNotices && one.payment.accepted != nil
                var fault = isWorking || one.isRestored || isUntold ? nil : holds.fault(of: one)
                if !needsRecords(one) {
                    fault =
                        isWorking
                        ? "P3 \(one.payment.id): unfinished work" : one.difference ?? fault
                }
                return fault.map { "\($0); \(one.story)" }
            }
    }

    private func needsRecords(_ one: PaymentComparison) -> Bool {
        // After a host's cut-over, its file decides a sale without an answer.
        let hasFiles = run.calendar.today > CivilDay(one.payment.created)
        return one.isRestored || one.losesNotices || one.awaitsStripesKey
            || staff.orderWithoutKey(of: one) != nil
            || one.theirs.contains(where: \.hasOwnActs)
            || one.payment.attempts.contains { $0.isRegional || $0.arrangement == nil && hasFiles }
    }
}
