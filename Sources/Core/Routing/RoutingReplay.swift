public import Payments
public import Primitives

// Estimates from past attempts what another policy would have achieved. Each attempt has the chance
// with which its link was drawn, so the estimate is doubly robust (Dudík, Langford and Li, 2011):
//
//   Σ share'(link) · rate(link)  +  share'(chosen) / share(chosen) · (approved − rate(chosen))
//
// A link that had no chance has no outcomes to correct its rate: such choices are "uncovered".

/// A caller's attempt that was sent, and has an outcome.
public struct PastRouting: Sendable {
    public let at: Timestamp
    public let request: RoutingRequest
    public let link: String
    /// With the links of the attempt's mode.
    public let route: Route
    public let outcome: Router.Outcome
    public let milliseconds: Int64

    public init(
        at: Timestamp, request: RoutingRequest, link: String, route: Route,
        outcome: Router.Outcome, milliseconds: Int64
    ) {
        self.at = at
        self.request = request
        self.link = link
        self.route = route
        self.outcome = outcome
        self.milliseconds = milliseconds
    }
}

/// A policy against what was done.
public struct PolicyComparison: Sendable {
    public enum Verdict: String, Sendable {
        case better, worse
        /// The difference is within its margin.
        case undecided
        /// Too few attempts, or too many choices that the past has no outcomes for.
        case unknown
    }

    public private(set) var count = 0
    private var approvedSum = 0.0
    private var differenceSum = 0.0
    private var squareSum = 0.0
    /// The squares that rare draws will add, though none may have happened yet.
    private var expectedSquareSum = 0.0
    private var uncoveredSum = 0.0
    private var changedSum = 0.0
    private var costSum = 0.0
    private var otherCostSum = 0.0
    private var shareSums: [String: Double] = [:]

    public init() {}

    /// Adds an attempt.
    ///
    /// - Parameter other: the other policy's shares, with the rates known before the outcome.
    mutating func add(_ past: PastRouting, _ other: [Route.Candidate]) {
        let approved: Double = past.outcome == .approved ? 1 : 0
        let amount = Double(max(1, past.request.amount.minorUnits))
        var value = 0.0
        var overlap = 0.0
        for candidate in other {
            let share = Double(candidate.share) / Double(Route.whole)
            let rate = Double(candidate.approval) / Double(Route.whole)
            let before = past.route.candidates.first { $0.link == candidate.link }?.share ?? 0
            let chance = Double(before) / Double(Route.whole)
            value += share * rate
            overlap += min(share, chance)
            otherCostSum += share * Double(candidate.cost) / amount
            costSum += chance * Double(candidate.cost) / amount
            shareSums[candidate.link, default: 0] += share
            guard before > 0 else {
                uncoveredSum += share
                continue
            }
            if candidate.link == past.link { value += share / chance * (approved - rate) }
            let variance = max(0.02, rate * (1 - rate))
            expectedSquareSum += (share - chance) * (share - chance) / chance * variance
        }
        count += 1
        approvedSum += approved
        differenceSum += value - approved
        squareSum += (value - approved) * (value - approved)
        changedSum += 1 - overlap
    }

    private func mean(_ sum: Double) -> Double { sum / Double(max(1, count)) }

    /// The approval rate that was reached.
    public var rate: Double { mean(approvedSum) }
    /// The other policy's, less that.
    public var difference: Double { mean(differenceSum) }
    /// Half the width of the difference's 95 % interval.
    public var margin: Double {
        let variance = max(mean(expectedSquareSum), mean(squareSum) - difference * difference)
        return 1.96 * mean(variance).squareRoot()
    }
    /// The part of the attempts that would have gone elsewhere.
    public var changed: Double { mean(changedSum) }
    public var uncovered: Double { mean(uncoveredSum) }
    /// The mean price as a part of the amount, at the other policy's prices.
    public var cost: Double { mean(costSum) }
    public var otherCost: Double { mean(otherCostSum) }
    public var shares: [String: Double] { shareSums.mapValues(mean) }

    public var verdict: Verdict {
        guard count >= 100, uncovered <= 0.05 else { return .unknown }
        // An uncovered choice may have had any outcome.
        let doubt = margin + uncovered + 0.001
        return difference > doubt ? .better : difference < -doubt ? .worse : .undecided
    }
}

public enum RoutingReplay {
    /// Runs the settings' policy over attempts in the order of their time. It learns from each
    /// outcome after it has decided that attempt.
    public static func compare(
        _ settings: RoutingSettings, over attempts: [PastRouting]
    ) -> PolicyComparison {
        var links: [String] = []
        for past in attempts {
            for candidate in past.route.candidates where !links.contains(candidate.link) {
                links.append(candidate.link)
            }
        }
        var router = Router(settings, links: links)
        var comparison = PolicyComparison()
        for past in attempts {
            let now = MonotonicInstant(nanoseconds: past.at.milliseconds &* 1_000_000)
            let standings: [Route.Standing?] = links.map { link in
                let standing = past.route.candidates.first { $0.link == link }?.standing
                return standing == .excluded ? .usable : standing
            }
            let ranking = router.rank(past.request, by: settings.policy, among: standings, at: now)
            comparison.add(past, ranking.candidates)
            let segment = Segment(past.request)
            router.began(segment, link: past.link, at: now)
            _ = router.record(
                past.outcome, of: segment, link: past.link, after: .milliseconds(past.milliseconds),
                at: now)
        }
        return comparison
    }

    /// The policies that ran in the shadow, by name.
    public static func shadows(over attempts: [PastRouting]) -> [String: PolicyComparison] {
        var comparisons: [String: PolicyComparison] = [:]
        for past in attempts {
            guard let name = past.route.shadow else { continue }
            var other = past.route.candidates
            for place in other.indices { other[place].share = other[place].shadowShare }
            comparisons[name, default: PolicyComparison()].add(past, other)
        }
        return comparisons
    }
}
