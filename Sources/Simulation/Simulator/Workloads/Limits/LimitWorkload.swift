import Chaos

/// Makes records and backlogs as large as the API allows. None may stop a node or its work.
final class LimitWorkload: Workload {
    private let shops: [(kind: LimitCase, shop: LimitShop)]
    private var checks: [LimitCase: LimitShop.Check] = [:]

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        let named = LimitCase.allCases.filter { plan.options.words("case").contains($0.rawValue) }
        shops = (named.isEmpty ? [.invoices] : named).map {
            ($0, LimitShop(run.client(for: plan), run))
        }
    }

    var counts: [String: Int] {
        Dictionary(uniqueKeysWithValues: shops.map { ("limit_\($0)", $1.hasReachedLimit ? 1 : 0) })
    }

    func play() throws {
        for (kind, shop) in shops { checks[kind] = try shop.play(kind) }
    }

    /// Repeats the cases that a fault has cut short, or that a restore has lost in part.
    func finish() throws {
        for (kind, shop) in shops where checks[kind] == nil || shop.mayHaveLostAnswers {
            checks[kind] = try shop.play(kind)
        }
    }

    func violations(in books: Books) throws -> [String] {
        try shops.compactMap { try checks[$0.kind]?(books) }
    }
}
