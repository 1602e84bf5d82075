public import Primitives

/// A challenger against the champion, on the payments that both scored when they were made.
public struct Contest: Hashable, Sendable {
    public enum Verdict: String, Hashable, Sendable {
        case better, undecided
        case notBetter = "not_better"
    }

    public let verdict: Verdict
    public let paymentCount: Int
    public let fraudCount: Int
    /// Average precisions. Without a champion the first is that of chance.
    public let championPrecision: Double
    public let challengerPrecision: Double

    public static let fraudCountMin = 20
    /// A lead that so many frauds cannot tell from chance is not worth a change.
    private static let fraudCountMax = 300
    private static let leadMin = 0.005
    /// The challenger has to lead in 95 % of as many resamples of the payments.
    private static let resampleCount = 60

    public init(champion: ModelID?, challenger: ModelID, examples: [Example]) {
        let shared = examples.filter {
            $0.challenger?.model == challenger && $0.champion?.model == champion
        }
        let old = Ranking(shared.map { ($0.champion?.margin ?? 0, $0.isFraud) })
        let new = Ranking(shared.map { ($0.challenger?.margin ?? 0, $0.isFraud) })
        paymentCount = new.count
        fraudCount = new.fraudCount
        championPrecision = old.averagePrecision()
        challengerPrecision = new.averagePrecision()
        let lead = challengerPrecision - championPrecision
        verdict =
            if min(fraudCount, paymentCount - fraudCount) < Self.fraudCountMin {
                .undecided
            } else if lead < Self.leadMin {
                .notBetter
            } else if Self.leadHolds(of: new, over: old) {
                .better
            } else {
                fraudCount < Self.fraudCountMax ? .undecided : .notBetter
            }
    }

    /// A paired bootstrap, in which each payment counts twice or not at all.
    private static func leadHolds(of new: Ranking, over old: Ranking) -> Bool {
        var chance = SeededRandom(seed: 1)
        let lossCount = (0..<resampleCount).count { _ in
            let weights = (0..<new.count).map { _ in UInt8(chance.next() >> 63) * 2 }
            return new.averagePrecision(weights: weights) <= old.averagePrecision(weights: weights)
        }
        return lossCount * 20 <= resampleCount
    }
}
