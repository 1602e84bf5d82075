import CommandKit

/// The result of `sunny bench payments`, as its JSON has it.
struct BenchReport: Encodable {
    struct Setup: Encodable {
        let cores: Int
        let rounds: Int
        let seconds: Double
        let tls: Bool
        let vault: String
        /// The program of nodes and acquirers.
        let binary: String
        var etcd: String?
        var postgresql: String?
    }

    /// One quantity, over its rounds.
    struct Figure: Encodable {
        let name: String
        let unit: String
        let rounds: [Double]
        let median: Double
        /// Requests without the expected answer, in all rounds.
        let failed: Int

        init(_ name: String, _ unit: String, _ rounds: [Double], failed: Int = 0) {
            self.name = name
            self.unit = unit
            self.failed = failed
            // A quotient of a round in which nothing was done is no number.
            self.rounds = rounds.filter(\.isFinite)
            let sorted: [Double] = self.rounds.sorted()
            median =
                sorted.isEmpty ? 0 : (sorted[sorted.count / 2] + sorted[(sorted.count - 1) / 2]) / 2
        }

        static func rate(_ name: String, _ results: [LoadResult]) -> Figure {
            Figure(name, "/s", results.map(\.perSecond), failed: failures(results))
        }

        static func latency(_ name: String, at percent: Double = 99, _ results: [LoadResult])
            -> Figure
        {
            Figure(
                name, "ms", results.map { $0.milliseconds(at: percent) }, failed: failures(results))
        }

        static func failures(_ results: [LoadResult]) -> Int {
            results.map(\.failureCount).reduce(0, +)
        }
    }

    /// A bound of the ratio; of the median in a row without a reference.
    struct Goal: Encodable {
        private(set) var atLeast: Double?
        private(set) var atMost: Double?

        static func least(_ bound: Double) -> Goal { Goal(atLeast: bound) }
        static func most(_ bound: Double) -> Goal { Goal(atMost: bound) }

        func isMet(by value: Double) -> Bool {
            value >= atLeast ?? -.infinity && value <= atMost ?? .infinity
        }
    }

    struct Row: Encodable {
        /// Stable, for scripts.
        let id: String
        let figure: Figure
        let reference: Figure?
        let ratio: Double?
        let goal: Goal?
        /// False also when one of our requests failed.
        let isMet: Bool?
    }

    /// Latency against rate, in an open loop.
    struct Curve: Encodable {
        struct Point: Encodable {
            let offeredPerSecond: Double
            let donePerSecond: Double
            let failed: Int
            /// By percentile.
            let milliseconds: [String: Double]

            init(offered: Double, _ result: LoadResult) {
                offeredPerSecond = offered
                donePerSecond = result.perSecond
                failed = result.failureCount
                let percents: [String: Double] = [
                    "p50": 50, "p90": 90, "p99": 99, "p999": 99.9, "max": 100,
                ]
                milliseconds = percents.mapValues(result.milliseconds)
            }
        }

        let name: String
        var points: [Point] = []
    }

    var setup: Setup
    var rows: [Row] = []
    var curves: [Curve] = []
    /// Omitted parts, and caveats of the rows.
    var notes: [String] = []
    /// The parts that ended with an error.
    var failedParts: [String] = []

    mutating func add(
        _ id: String, _ figure: Figure, beside reference: Figure? = nil, goal: Goal? = nil
    ) {
        let ratio: Double? = reference.flatMap { $0.median > 0 ? figure.median / $0.median : nil }
        let judged: Double? = reference == nil ? figure.median : ratio
        let isMet: Bool? = goal.flatMap { goal in
            judged.map { figure.failed == 0 && !figure.rounds.isEmpty && goal.isMet(by: $0) }
        }
        rows.append(
            Row(
                id: id, figure: figure, reference: reference, ratio: ratio, goal: goal, isMet: isMet
            )
        )
    }

    var text: String {
        var table: TextTable = TextTable("MEASUREMENT", "RESULT", "BESIDE", "RATIO", "GOAL", "")
        for row in rows {
            let unit: String = row.reference == nil ? Self.suffix(row.figure.unit) : ""
            let goal: String? =
                row.goal?.atLeast.map { "≥ " + Self.number($0) + unit }
                ?? row.goal?.atMost.map { "≤ " + Self.number($0) + unit }
            table.add(
                row.figure.name, Self.text(row.figure),
                row.reference.map { "\($0.name): \(Self.text($0))" } ?? "",
                row.ratio.map(Self.number) ?? "", goal ?? "",
                row.isMet.map { $0 ? "met" : "missed" } ?? "")
        }
        let lines: [String] = table.text.split(separator: "\n").map { line in
            String(line.dropLast(line.reversed().prefix { $0 == " " }.count))
        }
        let parts: [String?] = [
            "\(setup.cores) cores", "medians of \(setup.rounds) × \(setup.seconds) s",
            setup.tls ? "TLS" : "no TLS to clients", "vault: \(setup.vault)",
            setup.etcd.map { "etcd \($0)" }, setup.postgresql.map { "PostgreSQL \($0)" },
        ]
        let heading: String = parts.compactMap { $0 }.joined(separator: ", ")
        return [[heading], rows.isEmpty ? [] : lines, notes].filter { !$0.isEmpty }
            .map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    private static func text(_ figure: Figure) -> String {
        (figure.rounds.isEmpty ? "none" : number(figure.median) + suffix(figure.unit))
            + (figure.failed > 0 ? " (\(figure.failed) failed)" : "")
    }

    private static func suffix(_ unit: String) -> String {
        unit.isEmpty || unit.hasPrefix("/") ? unit : " " + unit
    }

    /// With about three digits.
    static func number(_ value: Double) -> String {
        let size: Double = abs(value)
        if size >= 100 || value == value.rounded() { return BenchText.format(value) }
        return BenchText.format(value, size >= 10 ? 1 : size >= 0.1 ? 2 : 3)
    }
}
