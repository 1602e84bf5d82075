import Primitives

/// The outcome that one of Stripe's test values chooses. The simulated Adyen knows them too.
package struct TestPayer: Sendable {
    package enum Outcome: Sendable { case pays, refuses, lacksFunds, disputes, letsExpire }

    package let outcome: Outcome
    /// By the test clock.
    package let seconds: Int64

    /// The Austrian and German accounts, by the ends that the host's mask leaves.
    package init?(iban: String) {
        switch "\(iban.prefix(4)) \(iban.suffix(4))" {
        case "AT61 3201", "DE89 3000": (outcome, seconds) = (.pays, 1)
        case "AT32 3204", "DE08 3003": (outcome, seconds) = (.pays, 180)
        case "AT86 3202", "DE62 3001": (outcome, seconds) = (.refuses, 1)
        case "AT05 3205", "DE78 3004": (outcome, seconds) = (.refuses, 180)
        case "AT59 3203", "DE35 3002": (outcome, seconds) = (.disputes, 1)
        case "AT98 2227", "DE65 2227": (outcome, seconds) = (.lacksFunds, 1)
        default: return nil
        }
    }

    init?(email: String?) {
        let name = (email ?? "").prefix { $0 != "@" }
        let endings: [(String, Outcome, Int64)] = [
            ("succeed_immediately", .pays, 1), ("expire_immediately", .letsExpire, 1),
            ("expire_with_delay", .letsExpire, 180),
        ]
        guard let found = endings.first(where: { name.hasSuffix($0.0) }) else { return nil }
        (_, outcome, seconds) = found
    }

    /// The checksum of ISO 13616, of capitals and digits.
    static func isValid(iban: String) -> Bool {
        let values = (iban.dropFirst(4) + iban.prefix(4)).compactMap { Int("\($0)", radix: 36) }
        return (15...34).contains(values.count) && values.count == iban.utf8.count
            && values.reduce(0) { ($0 * ($1 < 10 ? 10 : 100) + $1) % 97 } == 1
    }
}

/// Steps that wait for their time. A look at it is cheap, however many there are.
package struct PayerAgenda<Step: Sendable>: Sendable {
    /// The earliest first.
    private var steps: ArraySlice<(at: Timestamp, step: Step)> = []

    package init() {}

    package mutating func add(_ step: Step, after seconds: Int64, _ turn: ProcessorTurn) {
        add(step, at: turn.clock.advanced(byMilliseconds: seconds * 1000))
    }

    mutating func add(_ step: Step, at: Timestamp) {
        var (low, high) = (steps.startIndex, steps.endIndex)
        while low < high {
            let middle = (low + high) / 2
            if steps[middle].at <= at { low = middle + 1 } else { high = middle }
        }
        steps.insert((at, step), at: low)
    }

    func isDue(_ turn: ProcessorTurn) -> Bool { steps.first.map { $0.at <= turn.clock } == true }

    package mutating func next(_ turn: ProcessorTurn) -> Step? {
        isDue(turn) ? steps.removeFirst().step : nil
    }
}
