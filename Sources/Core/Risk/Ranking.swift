/// Scored cases, the highest first, and the measures of that order. Equal scores form one step, as
/// in scikit-learn.
public struct Ranking: Sendable {
    private struct Case {
        let score: Float
        let place: Int32
        let isFraud: Bool
    }

    private let cases: [Case]
    public let fraudCount: Int
    public var count: Int { cases.count }

    /// - Parameter scored: without NaN.
    public init(_ scored: [(score: Float, isFraud: Bool)]) {
        cases = scored.enumerated().map {
            Case(score: $1.score, place: Int32(clamping: $0), isFraud: $1.isFraud)
        }.sorted { $0.score > $1.score }
        fraudCount = cases.count { $0.isFraud }
    }

    /// The area under the ROC curve; 0 without cases of both kinds.
    public var areaUnderCurve: Double {
        var (area, frauds, goods) = (0.0, 0.0, 0.0)
        forEachStep { moreFrauds, moreGoods in
            area += moreGoods * (frauds + moreFrauds / 2)
            (frauds, goods) = (frauds + moreFrauds, goods + moreGoods)
        }
        return area / max(frauds * goods, 1)
    }

    /// - Parameter weights: how often each case counts, in the order in which they were given.
    public func averagePrecision(weights: [UInt8]? = nil) -> Double {
        var (sum, frauds, goods) = (0.0, 0.0, 0.0)
        forEachStep(weights) { moreFrauds, moreGoods in
            (frauds, goods) = (frauds + moreFrauds, goods + moreGoods)
            if moreFrauds > 0 { sum += moreFrauds * frauds / (frauds + goods) }
        }
        return sum / max(frauds, 1)
    }

    /// The share of frauds above the lowest threshold that stops at most `share` of the good cases.
    public func recall(stoppingGood share: Double) -> Double {
        var (frauds, goods) = (0.0, 0.0)
        forEachStep { moreFrauds, moreGoods in
            goods += moreGoods
            if goods <= share * Double(count - fraudCount) { frauds += moreFrauds }
        }
        return frauds / Double(max(fraudCount, 1))
    }

    private func forEachStep(
        _ weights: [UInt8]? = nil, _ body: (_ frauds: Double, _ goods: Double) -> Void
    ) {
        var (frauds, goods) = (0.0, 0.0)
        for (place, one) in cases.enumerated() {
            let weight = Double(weights?[Int(one.place)] ?? 1)
            if one.isFraud { frauds += weight } else { goods += weight }
            guard place + 1 == cases.count || cases[place + 1].score != one.score else { continue }
            body(frauds, goods)
            (frauds, goods) = (0, 0)
        }
    }
}
