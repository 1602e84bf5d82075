import CAllocations
import Foundation
import Simulator
import Testing

/// The work of a payment, against its recorded budget. It is counted in the simulator, so a build
/// gives the same counts in each run.
@Suite struct PaymentBudgetTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "Golden/payment_budget.txt")

    private static let header = """
        # The work of one payment, retrieve or renewal, summed over three nodes. `make budget`
        # writes it.
        #
        # At 2,000 payments a second: allocations (also the acquirer's and the simulator's), rows
        # written, bytes of the journal's records, and bytes between nodes.
        # For a payment that is alone: frames between nodes, and syncs of the journal.

        """

    /// Other builds allocate more: those without optimization, and those that count lines.
    private static let countsAllocations =
        CAllocationsAreOptimized()
        && ProcessInfo.processInfo.environment["LLVM_PROFILE_FILE"] == nil

    private static func isCounted(_ name: String) -> Bool {
        countsAllocations || !name.hasSuffix(".allocations")
    }

    private static func complaints(_ counts: [String: Double], budget: [String: Double]) -> [String]
    {
        Set(counts.keys).union(budget.keys).sorted().compactMap { name in
            guard let count = counts[name] else { return "\(name) is not counted any more" }
            guard let allowed = budget[name] else { return "\(name) is \(count), without a budget" }
            if count > allowed * 1.05 { return "\(name) has grown from \(allowed) to \(count)" }
            if count < allowed * 0.9 { return "\(name) has fallen from \(allowed) to \(count)" }
            return nil
        }
    }

    private static func readBudget() throws -> [String: Double] {
        var budget: [String: Double] = [:]
        for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
        where !line.hasPrefix("#") {
            let words = line.split(separator: " ")
            try #require(words.count == 2, "\(line)")
            budget[String(words[0])] = Double(words[1])
        }
        return budget
    }

    @Test("no count has grown by a twentieth, or fallen by a tenth", .tags(.long))
    func budget() throws {
        var counts: [String: Double] = [:]
        for path in PaymentWork.Path.allCases {
            for (name, count) in try PaymentWork.count(
                path, seed: 1, allocationCount: { CAllocationsOfThread() })
            {
                #expect(count > 0, "the counter of \(name) counts nothing")
                counts["\(path).\(name)"] = (count * 100).rounded() / 100
            }
        }
        counts = counts.filter { Self.isCounted($0.key) }
        if ProcessInfo.processInfo.environment["SUNNY_RECORD"] == "1" {
            let kept = try Self.readBudget().filter { !Self.isCounted($0.key) }
            let lines = counts.merging(kept) { new, _ in new }.map { "\($0.key) \($0.value)\n" }
            try Data((Self.header + lines.sorted().joined()).utf8)
                .write(to: Self.file, options: .atomic)
        }
        let budget = try Self.readBudget().filter { Self.isCounted($0.key) }
        for complaint in Self.complaints(counts, budget: budget) {
            Issue.record("\(complaint); if that is meant, run make budget")
        }
    }

    @Test("a count outside its margins is named")
    func margins() {
        let budget: [String: Double] = ["a": 100, "b": 100, "c": 100, "d": 100, "e": 100]
        #expect(
            Self.complaints(["a": 104.9, "b": 105.1, "c": 90.1, "d": 89.9, "f": 1], budget: budget)
                == [
                    "b has grown from 100.0 to 105.1", "d has fallen from 100.0 to 89.9",
                    "e is not counted any more", "f is 1.0, without a budget",
                ])
    }
}
