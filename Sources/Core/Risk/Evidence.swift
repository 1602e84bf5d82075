public import Primitives

/// A payment's features with the truth about it, as far as it is known.
public struct Example: Sendable {
    public private(set) var features: FeatureVector
    public var isFraud: Bool
    private var unit = AmountUnit.cents
    /// The scores of the time, where it was scored.
    let champion: ModelScore?
    let challenger: ModelScore?

    /// With fewer frauds, or fewer good payments, trees learn chance.
    public static let classCountMin = 10

    public init(_ features: FeatureVector, isFraud: Bool) {
        self.features = features
        self.isFraud = isFraud
        champion = nil
        challenger = nil
    }

    fileprivate init(_ decision: PastDecision, isFraud: Bool) {
        features = decision.assessment.features
        self.isFraud = isFraud
        unit = decision.unit
        champion = decision.assessment.champion
        challenger = decision.assessment.challenger
    }

    /// Removes the amounts that are not in the most frequent unit, and returns that unit.
    public static func keepCommonUnit(of examples: inout [Example]) -> AmountUnit {
        var counts: [AmountUnit: Int] = [:]
        for example in examples { counts[example.unit, default: 0] += 1 }
        let common =
            counts.max { ($0.value, $1.key.currency) < ($1.value, $0.key.currency) }?.key ?? .cents
        for place in examples.indices where examples[place].unit != common {
            examples[place].features[.amount] = nil
        }
        return common
    }
}

/// Keeps an even sample of what it is given, in bounded memory.
public struct EvenSample<Element: Sendable>: Sendable {
    public private(set) var elements: [Element] = []
    private let countMax: Int
    private var offeredCount = 0
    private var chance = SeededRandom(seed: 1)

    public init(countMax: Int) { self.countMax = countMax }

    /// Vitter's algorithm R.
    public mutating func add(_ element: Element) {
        offeredCount += 1
        guard elements.count >= countMax else { return elements.append(element) }
        let place = Int.random(in: 0..<offeredCount, using: &chance)
        if place < countMax { elements[place] = element }
    }
}

/// Turns past decisions and their labels into examples.
///
/// A payment counts once it is mature: then silence means that it was good. A label counts after
/// its source's delay, and within its merchant's cap for that source. A payment whose label does
/// not count is left out, and never taken for the opposite.
public struct Evidence: Sendable {
    /// The labels of one source.
    public struct Tally: Hashable, Sendable {
        public var used = 0
        /// Within their delay.
        public var waiting = 0
        /// Beyond their merchant's cap.
        public var capped = 0
    }

    private struct Origin: Hashable {
        let merchant: String
        let source: Label.Source
    }

    private let now: Timestamp
    /// In milliseconds.
    private let maturity: Int64
    /// Examples take about 250 bytes each.
    private var silent = EvenSample<Example>(countMax: 400_000)
    private var labelled: [Origin: EvenSample<Example>] = [:]
    private var labelCounts: [Origin: Int] = [:]
    private var paymentCounts: [String: Int] = [:]
    private var waitingCounts: [Label.Source: Int] = [:]

    /// Every merchant may give so many labels of each source, and none more than the second.
    private static let capMin = 50
    private static let capMax = 20_000

    public init(now: Timestamp, maturityMilliseconds: Int64) {
        self.now = now
        maturity = maturityMilliseconds
    }

    /// The issuer's word counts at once. A merchant's waits, so that a mistake or a stolen key can
    /// be noticed first: of a maturity of 30 days, a review for one day and a refund for three.
    private func delay(of source: Label.Source) -> Int64 {
        switch source {
        case .dispute: 0
        case .review: maturity / 30
        case .refund: maturity / 10
        }
    }

    public mutating func add(_ decision: PastDecision) {
        guard decision.at.advanced(byMilliseconds: maturity) <= now else { return }
        paymentCounts[decision.merchant, default: 0] += 1
        let known = decision.labels.filter { $0.at <= now }
        guard
            let label = known.max(by: { ($0.source.rawValue, $0.at) < ($1.source.rawValue, $1.at) })
        else { return silent.add(Example(decision, isFraud: false)) }
        guard label.at.advanced(byMilliseconds: delay(of: label.source)) <= now else {
            return waitingCounts[label.source, default: 0] += 1
        }
        let origin = Origin(merchant: decision.merchant, source: label.source)
        labelCounts[origin, default: 0] += 1
        labelled[origin, default: EvenSample(countMax: Self.capMax)]
            .add(Example(decision, isFraud: label.isFraud))
    }

    public func examples() -> (examples: [Example], tallies: [Label.Source: Tally]) {
        var (examples, tallies) = (silent.elements, waitingCounts.mapValues { Tally(waiting: $0) })
        let disputeCount = labelCounts.keys.reduce(0) { $0 + disputes(of: $1) }
        let origins = labelled.keys.sorted {
            ($0.merchant, $0.source.rawValue) < ($1.merchant, $1.source.rawValue)
        }
        for origin in origins {
            var kept = EvenSample<Example>(countMax: cap(of: origin, disputeCount))
            for example in labelled[origin]?.elements ?? [] { kept.add(example) }
            examples += kept.elements
            tallies[origin.source, default: Tally()].used += kept.elements.count
            tallies[origin.source, default: Tally()].capped +=
                labelCounts[origin, default: 0] - kept.elements.count
        }
        return (examples, tallies)
    }

    private func disputes(of origin: Origin) -> Int {
        origin.source == .dispute ? min(labelCounts[origin] ?? 0, cap(of: origin, 0)) : 0
    }

    /// Disputes: 5 % of the merchant's payments, far more than the schemes tolerate. Labels that a
    /// merchant makes itself: also at most its own disputes and a tenth of all, which it cannot
    /// raise by making payments.
    private func cap(of origin: Origin, _ disputeCount: Int) -> Int {
        let byPayments = paymentCounts[origin.merchant, default: 0] / 20
        guard origin.source != .dispute else { return max(Self.capMin, byPayments) }
        let own = disputes(of: Origin(merchant: origin.merchant, source: .dispute))
        return max(Self.capMin, min(byPayments, own + disputeCount / 10))
    }
}
