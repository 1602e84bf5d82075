import Primitives
import Risk
import Testing

struct LearningTests {
    static let day: Int64 = 86_400_000
    var evidence = Evidence(now: Timestamp(milliseconds: 100 * day), maturityMilliseconds: 30 * day)

    func label(_ source: Label.Source, isFraud: Bool = true, on day: Int64 = 20) -> Label {
        Label(source: source, isFraud: isFraud, at: Timestamp(milliseconds: day * Self.day))
    }

    mutating func add(
        _ count: Int, _ labels: [Label] = [], of merchant: String = "a", on day: Int64 = 10,
        amount: Int64 = 100, by scorers: Scorers = Scorers()
    ) {
        var features = FeatureVector()
        features[.amount] = amount
        let decision = PastDecision(
            merchant: merchant, isLive: true, at: Timestamp(milliseconds: day * Self.day),
            assessment: scorers.assess(features), labels: labels)
        #expect((try? PastDecision(encoded: decision.encoded)) == decision)
        for _ in 0..<count { evidence.add(decision) }
    }

    @Test mutating func paymentsMatureAndLabelsWait() {
        add(1)
        add(2, on: 71)
        add(4, [label(.refund, on: 98)])
        add(8, [label(.refund, on: 97)])
        add(16, [label(.dispute, on: 100)])
        let (examples, tallies) = evidence.examples()
        #expect(examples.count == 25 && examples.count { $0.isFraud } == 24)
        #expect(tallies[.refund]?.waiting == 4)
    }

    @Test mutating func theIssuerOverrulesTheMerchant() {
        add(1, [label(.dispute), label(.review, isFraud: false, on: 30)])
        #expect(evidence.examples().examples.map(\.isFraud) == [true])
    }

    @Test mutating func aFloodIsCappedAndNotTakenForGood() {
        add(10_000)
        add(300, [label(.dispute)])
        add(100_000, of: "flood")
        add(30_000, [label(.refund)], of: "flood")
        add(1000, [label(.dispute)], of: "colluder")
        let (examples, tallies) = evidence.examples()
        #expect(tallies[.refund]?.used == 50 && tallies[.refund]?.capped == 29_950)
        #expect(tallies[.dispute]?.used == 350 && examples.count == 110_400)
    }

    @Test(arguments: [
        (true, 40, Contest.Verdict.better), (false, 40, .notBetter), (true, 19, .undecided),
    ])
    mutating func onlyABetterChallengerWins(isBetter: Bool, frauds: Int, verdict: Contest.Verdict) {
        var shelf = ModelShelf()
        shelf.apply(.install(stump(1, fraudIsLarge: !isBetter), asChampion: true))
        // Payments from before the challenger are no part of its shadow.
        add(30, [label(.dispute)], of: "b", by: shelf.scorers)
        shelf.apply(.install(stump(2, fraudIsLarge: isBetter), asChampion: false))
        add(500, by: shelf.scorers)
        add(frauds, [label(.dispute)], amount: 900, by: shelf.scorers)
        let contest = Contest(
            champion: ModelID(1), challenger: ModelID(2), examples: evidence.examples().examples)
        #expect(contest.verdict == verdict && contest.fraudCount == frauds)
    }

    @Test mutating func aLeadOfOnePaymentIsChance() {
        var shelf = ModelShelf()
        shelf.apply(.install(stump(2), asChampion: false))
        add(500, by: shelf.scorers)
        add(29, [label(.dispute)], by: shelf.scorers)
        add(1, [label(.dispute)], amount: 900, by: shelf.scorers)
        let contest = Contest(
            champion: nil, challenger: ModelID(2), examples: evidence.examples().examples)
        #expect(contest.challengerPrecision > contest.championPrecision + 0.02)
        #expect(contest.verdict == .undecided)
    }

    /// The expected values are those of scikit-learn's `roc_auc_score` and
    /// `average_precision_score`.
    @Test func measuresAreTheUsualOnes() {
        let scored: [(score: Float, isFraud: Bool)] = (0..<200).map { (place: Int) in
            let score: Int = place * 7 % 23
            return (Float(score), score + place % 11 > 22)
        }
        let ranking = Ranking(scored)
        #expect(abs(ranking.areaUnderCurve - 0.95203125) < 1e-12)
        #expect(abs(ranking.averagePrecision() - 0.8275786059713137) < 1e-12)
        #expect(Ranking([]).areaUnderCurve == 0 && Ranking([]).averagePrecision() == 0)
    }
}
