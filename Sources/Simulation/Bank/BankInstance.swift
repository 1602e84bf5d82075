public import BackOffice
public import Clearing
public import Primitives

/// The gateway's bank: takes acquirers' transfers and payout orders.
///
///     order ─▶ accepted ─┬─ its day ─▶ paid ─▶ returned, by some accounts
///                        └─ its day ─▶ returned
///
/// In the gateway's own format it pays an order once, however often that comes. In ISO 20022 it
/// pays each delivery, as real banks may; the `detail` of its lines tells the deliveries apart.
///
/// Its state follows from the files that it has issued.
public struct BankInstance: Sendable {
    /// The outcome of a payout at the receiving account.
    enum Behavior: Equatable {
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
    /// The last line of each order with a step to come, by its payout's id.
    private var open: [String: [ClearingLine]] = [:]
    private let speaksISO20022: Bool

    public init(name: String, after files: [ClearingFile], speaksISO20022: Bool = false) {
        self.speaksISO20022 = speaksISO20022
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
            for var line in one.lines where [.payout, .transfer].contains(line.kind) {
                if line.kind == .payout {
                    (line.kind, line.detail) = (.payoutAccepted, speaksISO20022 ? line.detail : "")
                }
                if !known.contains(line.identity) { lines += tell(line) }
            }
        }
        for line in open.sorted(by: { $0.key < $1.key }).flatMap(\.value) {
            if let next = Self.step(after: line, today) { lines += tell(next) }
        }
        if speaksISO20022 {
            // A file for each message: statuses, a notification, and below the statements.
            let day = series.dueDay(today) ?? today
            let bookings = lines.filter(\.isBooking)
            for line in lines where !line.isBooking {
                round.files.append(series.file([line], of: day))
            }
            if !bookings.isEmpty { round.files.append(series.file(bookings, of: day)) }
            lines = []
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
        } else if line.kind == .payoutPaid {
            (next.kind, next.detail) = (.payoutReturned, "account_closed")
        } else {
            next.kind = .payoutPaid
        }
        return next
    }

    private mutating func tell(_ line: ClearingLine) -> [ClearingLine] {
        note(line)
        return Behavior(account: line.item) == .answersTwice && !speaksISO20022
            ? [line, line] : [line]
    }

    private mutating func note(_ line: ClearingLine) {
        known.insert(line.identity)
        let isOpen =
            line.kind == .payoutAccepted
            || line.kind == .payoutPaid && Behavior(account: line.item) == .returnsLater
        var orders = open[line.reference] ?? []
        // A return names no delivery, and ends the order that is due first.
        let place =
            line.kind == .payoutReturned
            ? orders.firstIndex { $0.kind == .payoutPaid } ?? orders.indices.first
            : orders.firstIndex { $0.detail == line.detail }
        if let place { orders.remove(at: place) }
        if isOpen { orders.append(line) }
        open[line.reference] = orders.isEmpty ? nil : orders
    }
}

extension ClearingLine {
    fileprivate var identity: [String] { [reference, item, currency, detail] }

    /// Whether it moves money. The other lines are the statuses of orders.
    var isBooking: Bool {
        kind == .payoutReturned
            ? BankInstance.Behavior(account: item) == .returnsLater : kind != .payoutAccepted
    }

    fileprivate func isDue(_ today: CivilDay, after days: Int64) -> Bool {
        due?.advanced(by: days) ?? today <= today
    }
}
