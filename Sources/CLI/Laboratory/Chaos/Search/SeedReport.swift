import ArgumentParser
import Chaos
import CommandKit
import ConfigText

/// The sum of many seeds of the mixed world.
struct SeedReport: Encodable {
    struct Failure: Encodable {
        let seed: UInt64
        let violations: [String]
        /// Nil outside a search, and for a symptom that an earlier seed had.
        var shrunk: ShrunkFile?
    }

    private(set) var seeds = 0
    private var payments = 0
    private var virtualSeconds: Int64 = 0
    /// How often each fault is proved to have taken effect.
    private var faults: [String: Int] = [:]
    private var counts: [String: Int] = [:]
    private var pairs = PairTable()
    private(set) var failures: [Failure] = []

    mutating func add(_ outcome: PlanOutcome, of seed: UInt64) {
        seeds += 1
        payments += outcome.payments
        virtualSeconds += outcome.virtualSeconds
        for fault in outcome.faults { faults[fault, default: 0] += 1 }
        counts.merge(outcome.counts, uniquingKeysWith: +)
        pairs.add(outcome.features)
        guard !outcome.violations.isEmpty else { return }
        failures.append(Failure(seed: seed, violations: outcome.violations))
        failures.sort { $0.seed < $1.seed }
    }

    mutating func note(_ shrunk: ShrunkFile, of seed: UInt64) {
        if let place = failures.firstIndex(where: { $0.seed == seed }) {
            failures[place].shrunk = shrunk
        }
    }

    /// Prints it, and fails if a seed did.
    func conclude(_ output: OutputOption, showsPairs: Bool) throws {
        var table = TextTable(row: pairs.rows[0])
        for row in pairs.rows.dropFirst() { table.add(row: row) }
        let summary =
            "\(seeds) seeds, \(payments) payments, "
            + "\(faults.values.reduce(0, +)) faults of \(faults.count) kinds, "
            + "\(virtualSeconds) s of virtual time: "
            + (failures.isEmpty ? "every promise was kept" : "\(failures.count) FAILED")
        let lines = (showsPairs ? [table.text, ""] : []) + [summary]
        output.tell(self, (lines + failures.compactMap { $0.shrunk?.line }).joined(separator: "\n"))
        if !failures.isEmpty { throw ExitCode(ExitStatus.failed.rawValue) }
    }
}

extension OutputOption {
    func tellFailure(_ outcome: PlanOutcome, of seed: UInt64) {
        guard !outcome.violations.isEmpty else { return }
        let lines =
            ["FAILED  seed \(seed)"] + outcome.violations.prefix(3)
            + ["its scenario: sunny chaos random --seed \(seed) --print"]
        tellProgress(lines.joined(separator: "\n  "))
    }
}
