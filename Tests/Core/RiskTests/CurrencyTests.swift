import Boosting
import Primitives
import Risk
import Testing

/// Models meet amounts of other currencies.
struct CurrencyTests {
    static let (euros, rupees) = (AmountUnit(currency: 978), AmountUnit(currency: 356))

    static func features(_ amount: Int64) -> FeatureVector {
        var features = FeatureVector()
        features[.amount] = amount
        return features
    }

    /// Amounts from 30,000 on are fraud.
    static let examples = (0..<2000).map { number in
        let isFraud = number % 50 == 0
        return Example(features(Int64(number) * 7 + (isFraud ? 30_000 : 500)), isFraud: isFraud)
    }

    @Test(arguments: [AmountUnit.cents, rupees])
    func onlyAmountsOfTheModelsUnitCount(unit: AmountUnit) throws {
        let made = ModelFile(
            try Trainer().train(Self.examples), trainedOn: Self.examples, in: unit,
            at: Timestamp(milliseconds: 0))
        let file = try ModelFile(bytes: made.bytes)
        #expect(file == made && file.unit == unit)
        var shelf = ModelShelf()
        let model = InstalledModel(file, id: ModelID(1), signer: "ada", at: file.trainedAt)
        shelf.apply(.install(model, asChampion: true))
        for given in [Self.euros, Self.rupees, AmountUnit(currency: 410)] {
            let found = shelf.scorers.assess(Self.features(330_000), in: given)
            let score = try #require(found.champion?.score)
            #expect(given == unit ? score >= ScoreScale.highest : score < ScoreScale.elevated)
            #expect(found.reasons.isEmpty == (given != unit) && found.features[.amount] == 330_000)
        }
    }

    @Test(arguments: [true, false])
    func aMissingAmountTakesTheLessSuspiciousSide(fraudIsLarge: Bool) {
        var shelf = ModelShelf()
        shelf.apply(.install(stump(1, fraudIsLarge: fraudIsLarge), asChampion: true))
        #expect(shelf.scorers.assess(Self.features(1), in: Self.rupees).champion?.margin == -1)
    }

    @Test func learningKeepsTheAmountsOfTheMostFrequentUnit() throws {
        var evidence = Evidence(now: Timestamp(milliseconds: 1), maturityMilliseconds: 0)
        for unit in [Self.rupees, Self.euros, Self.rupees] {
            let decision = PastDecision(
                merchant: "a", isLive: true, at: Timestamp(milliseconds: 0),
                assessment: Scorers().assess(Self.features(900)), labels: [], unit: unit)
            evidence.add(try PastDecision(encoded: decision.encoded))
        }
        var examples = evidence.examples().examples
        #expect(Example.keepCommonUnit(of: &examples) == Self.rupees)
        #expect(examples.map { $0.features[.amount] } == [900, nil, 900])
    }

    /// The smallest charge in forints is 17,500.
    @Test(arguments: [(Int64(17_500), true), (500_000, false)])
    func aProbeIsSmallForItsCurrency(amount: Int64, isRun: Bool) {
        var (address, run) = (Profile?.none, CardTesting?.none)
        for card in 1...UInt64(20) {
            var known = Profiles(
                of: Observation(amount: amount, currency: 348, card: card, address: 1),
                at: Timestamp(milliseconds: 0)
            ) { subject, _ in subject == .address ? address : nil }
            run = known.run(withApproved: known.isProbe(chargeMinimum: 17_500))
            known.observe(chargeMinimum: 17_500)
            address = known.address
        }
        #expect((run != nil) == isRun)
    }
}
