public import Primitives

/// Gives the time that the clocks of a zone show at a moment.
public typealias LocalClock = @Sendable (Timestamp) -> Timestamp

/// The periods of a chart's axis in a time zone, where a day may have 23 or 25 hours.
struct ChartPeriods: Sendable {
    enum Step: String, CaseIterable, Sendable {
        case hour, day, week, month

        func begins(on day: CivilDay) -> Bool {
            switch self {
            case .hour, .day: true
            case .week: day.isMonday
            case .month: CivilTime(day.start).day == 1
            }
        }

        func firstDay(around day: CivilDay) -> CivilDay {
            (0..<31).lazy.map { day.advanced(by: -$0) }.first(where: begins) ?? day
        }
    }

    let step: Step
    let days: ClosedRange<CivilDay>
    /// The start of each period and the end of the last, in seconds since 1970; rising.
    private(set) var edges: [Int64] = []
    /// The local start of each, as `2026-03-29` or `2026-03-29 03:00`.
    private(set) var labels: [String] = []

    var count: Int { labels.count }
    var start: Int64 { edges[0] }
    var end: Int64 { edges[count] }

    init(_ days: ClosedRange<CivilDay>, step: Step, clock: LocalClock) {
        (self.step, self.days) = (step, days)
        let end = Self.start(of: days.upperBound.advanced(by: 1), clock)
        if step == .hour {
            edges = Array(stride(from: Self.start(of: days.lowerBound, clock), to: end, by: 3600))
            labels = edges.map { second in
                let local = clock(Timestamp(milliseconds: second * 1000))
                let time = CivilTime(local)
                let parts = [time.hour, time.minute].map { String($0 + 100).dropFirst() }
                return "\(CivilDay(local)) \(parts[0]):\(parts[1])"
            }
        } else {
            for offset in 0..<days.dayCount {
                let day = days.lowerBound.advanced(by: offset)
                guard offset == 0 || step.begins(on: day) else { continue }
                add(edge: Self.start(of: day, clock))
                labels.append("\(day)")
            }
        }
        add(edge: end)
    }

    /// The periods that a person chose, or without a step the finest of at most `suitable`.
    init(_ chart: Chart, suitable: Int64, countMax: Int64) throws(ChartMistake) {
        let today = CivilDay(chart.clock(chart.now))
        var days =
            switch chart.choice.span {
            case .last(let count): today.advanced(by: 1 - count)...today
            case .days(let days): days
            }
        let dayCount = days.dayCount
        func count(by step: Step) -> Int64 {
            switch step {
            case .hour: dayCount * 24
            case .day: dayCount
            case .week: dayCount / 7
            case .month: dayCount / 30
            }
        }
        let step = chart.choice.step ?? Step.allCases.first { count(by: $0) <= suitable } ?? .month
        let tooMany = ChartMistake(
            "step", "this chart has 1 to \(countMax) periods; choose a longer step or fewer days")
        guard count(by: step) <= countMax else { throw tooMany }
        if case .last = chart.choice.span { days = step.firstDay(around: days.lowerBound)...today }
        self.init(days, step: step, clock: chart.clock)
        guard (1...Int(countMax)).contains(self.count) else { throw tooMany }
    }

    /// A zone may skip a whole day.
    private mutating func add(edge: Int64) { edges.append(max(edge, (edges.last ?? .min) + 1)) }

    /// The first second of a day, which is not always 00:00. By bisection: a node's loop finds
    /// hundreds of them, in a zone that a browser has sent.
    static func start(of day: CivilDay, _ clock: LocalClock) -> Int64 {
        var (low, high) = (day.start.seconds - 86_400, day.start.seconds + 86_400)
        while high - low > 1 {
            let middle = (low + high) / 2
            let hasBegun = clock(Timestamp(milliseconds: middle * 1000)) >= day.start
            (low, high) = hasBegun ? (low, middle) : (middle, high)
        }
        return high
    }

    /// The number of a row's period, and -1 before the first. Each run of periods of one length
    /// is a division, which costs far less than a time zone's rules for each row.
    var sql: String {
        var text = "CASE WHEN created < to_timestamp(\(start)) THEN -1"
        var first = 0
        while first < count {
            let length = edges[first + 1] - edges[first]
            let next = (first..<count).first { edges[$0 + 1] - edges[$0] != length } ?? count
            text += " WHEN created < to_timestamp(\(edges[next])) THEN \(first)"
            if next > first + 1 {
                text += " + (epoch_us(created) - \(edges[first])000000) // \(length)000000"
            }
            first = next
        }
        return text + " END"
    }
}

extension ClosedRange<CivilDay> {
    var dayCount: Int64 { upperBound.number - lowerBound.number + 1 }
}
