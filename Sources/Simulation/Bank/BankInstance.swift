public import BackOffice
public import Clearing
public import Primitives

/// The gateway's bank: takes acquirers' transfers and payout orders, each once.
///
///     order ─▶ accepted ─┬─ its day ─▶ paid ─▶ returned, by some accounts
///                        └─ its day ─▶ returned
///
/// Its state follows from the files that it has issued.
public struct BankInstance: Sendable {
    /// The outcome of a payout at the receiving account.
    private enum Behavior: Equatable {
        case pays
        case fails(code: String)
        /// The order lies unanswered until two days after its day.
        case silent
        case late
        case returnsLater
        case answersTwice

        init(account: String) {
            self =
                switch account.split(separator: "-").last {
                case "000111111116", "DE62370400440532013001": .fails(code: "no_account")
                case "000111111113": .fails(code: "account_closed")
                case "000999999991": .silent
                case "000999999992": .late
                case "000999999993": .returnsLater
                case "000999999994": .answersTwice
                default: .pays
                }
        }
    }

    private var series: FileSeries
    private var known: Set<[String]> = []
    /// The last line of each payout with a step to come, by its id.
    private var open: [String: ClearingLine] = [:]

    public init(name: String, after files: [ClearingFile]) {
        series = FileSeries(source: name, after: files)
        for line in files.flatMap(\.lines) { note(line) }
    }

    public mutating func onRound(_ mail: [Mail], today: CivilDay, now: Timestamp) -> Round {
        var round = Round()
        var lines: [ClearingLine] = []
        for one in mail
        where !one.lines.contains(where: {
            Behavior(account: $0.item) == .silent && !$0.isDue(today, after: 2)
        }) {
            round.done.append(one)
            for var line in one.lines
            where [.payout, .transfer].contains(line.kind) && !known.contains(line.identity) {
                if line.kind == .payout { (line.kind, line.detail) = (.payoutAccepted, "") }
                lines += tell(line)
            }
        }
        for (_, line) in open.sorted(by: { $0.key < $1.key }) {
            if let next = Self.step(after: line, today) { lines += tell(next) }
        }
        while let day = series.dueDay(today) {
            round.files.append(series.file(lines, of: day, cutOver: now))
            lines = []
        }
        if !lines.isEmpty { round.files.append(series.file(lines, of: today)) }
        return round
    }

    private static func step(after line: ClearingLine, _ today: CivilDay) -> ClearingLine? {
        let behavior = Behavior(account: line.item)
        guard line.isDue(today, after: behavior == .late || line.kind == .payoutPaid ? 2 : 0) else {
            return nil
        }
        var next = line
        if case .fails(let code) = behavior {
            (next.kind, next.detail) = (.payoutReturned, code)
        } else {
            (next.kind, next.detail) =
                line.kind == .payoutPaid ? (.payoutReturned, "account_closed") : (.payoutPaid, "")
        }
        return next
    }

    private mutating func tell(_ line: ClearingLine) -> [ClearingLine] {
        note(line)
        return Behavior(account: line.item) == .answersTwice ? [line, line] : [line]
    }

    private mutating func note(_ line: ClearingLine) {
        known.insert(line.identity)
        let isOpen =
            line.kind == .payoutAccepted
            || line.kind == .payoutPaid && Behavior(account: line.item) == .returnsLater
        open[line.reference] = isOpen ? line : nil
    }
}

extension ClearingLine {
    fileprivate var identity: [String] { [reference, item, currency] }

    fileprivate func isDue(_ today: CivilDay, after days: Int64) -> Bool {
        due?.advanced(by: days) ?? today <= today
    }
}
