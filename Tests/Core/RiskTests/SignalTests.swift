import Boosting
import FraudLab
import Primitives
import Risk
import Testing

private func features(_ values: [Feature: Int64]) -> FeatureVector {
    var features = FeatureVector()
    for (feature, value) in values { features[feature] = value }
    return features
}

struct RegionTests {
    static func payment(_ amount: Int64, card: String, from address: String) -> FeatureVector {
        var seen = Observation(amount: amount)
        seen.signals.card = Place(code: card.utf8)
        seen.signals.address = Place(code: address.utf8)
        return FeatureVector(Profiles(of: seen, at: Generator.start) { _, _ in nil })
    }

    /// Fraud is small with Nordic cards, and large with those of Oceania when they are used abroad.
    @Test func aModelLearnsThePatternOfEachRegion() throws {
        var chance = SeededRandom(seed: 1)
        let countries = ["US", "BR", "GB", "DK", "SE", "DE", "ZA", "JP", "AU", "NZ"]
        let examples = (0..<4000).map { _ in
            let card = countries.randomElement(using: &chance)!
            let (amount, isAbroad) = (Int64(chance.next() % 100) * 100, chance.chance(1, in: 3))
            return Example(
                Self.payment(amount, card: card, from: isAbroad ? "FR" : card),
                isFraud: ["DK", "SE"].contains(card) && amount < 2000
                    || ["AU", "NZ"].contains(card) && amount > 7000 && isAbroad)
        }
        let made = ModelFile(
            try Trainer().train(examples), trainedOn: examples, at: Generator.start)
        let file = try ModelFile(bytes: made.bytes)
        let scorers = Scorers(champion: file.model { _ in Array(repeating: 1, count: 32) })
        func isElevated(_ amount: Int64, _ card: String, _ address: String) -> Bool {
            scorers.assess(Self.payment(amount, card: card, from: address)).champion!.score
                >= ScoreScale.elevated
        }
        #expect(isElevated(500, "SE", "SE") && isElevated(9000, "AU", "FR"))
        #expect(!isElevated(9000, "SE", "FR") && !isElevated(500, "AU", "FR"))
        #expect(!isElevated(9000, "AU", "AU") && !isElevated(500, "US", "US"))
        // A neighbour that the training has not seen, and a cluster that knows no countries.
        #expect(isElevated(500, "NO", "NO"))
        #expect(!isElevated(500, "", "") && !isElevated(9000, "", ""))
        let installed = InstalledModel(file, id: ModelID(1), signer: "ada", at: Generator.start)
        #expect(file == made && installed.need == .sharedRisk && stump(1).need == .riskModels)
    }

    @Test func recentFeaturesTakeNoBytesWhileTheyAreMissing() throws {
        #expect(FeatureVector().encoded == [43] + Array(repeating: 0, count: 43))
        let full = features([.traceRepeats: 3])
        #expect(try FeatureVector(encoded: full.encoded) == full)
    }

    @Test func aFileNamesCountriesByAnyCode() throws {
        func place(_ cell: String) throws -> String? {
            let text = "\(CSVTests.header),Card Country\n1,2026-01-01,7,8,1,0,\(cell)\n"
            let found = try CSVTests().read(Array(text.utf8))[0].observation.signals.card
            return found.flatMap { Place.code(of: Int64($0.number)) }
        }
        #expect(try ["at", " AUT ", "40", "NA"].map(place) == ["AT", "AT", "AT", "NA"])
        #expect(try ["", "ZZ", "#N/A", "null"].compactMap(place) == [])
        for cell in ["Austria", "#REF!"] { #expect(throws: CSVFault.self) { try place(cell) } }
    }
}

struct AnomalyTests {
    @Test func signsAddUpAndAStrangerHasNone() {
        func score(_ values: [Feature: Int64]) -> Int { Anomaly.score(of: features(values)) }
        #expect(score([:]) == 0 && score([.fieldsPasted: 3, .fieldsFilled: 5]) == 0)
        #expect(score([.cardAmountDistance: 900, .cardPaymentsMonth: 1]) == 15)
        #expect(score([.cardAmountDistance: 900, .cardPaymentsMonth: 9]) == 80)
        #expect(score([.cardAmountDistance: 900, .cardPaymentsMonth: 9, .traceRepeats: 2]) == 90)
        for (value, expected) in [(Int64.min, 0), (.max, 95)] {
            let all = Dictionary(uniqueKeysWithValues: Feature.allCases.map { ($0, value) })
            #expect(score(all) == expected)
        }
    }

    @Test func itFindsFraudThatNobodyHasReported() {
        let ranking = Ranking(
            Trained.examples.map {
                (Float(Anomaly.score(of: $0.features, readsReports: false)), $0.isFraud)
            })
        let chance = Double(ranking.fraudCount) / Double(ranking.count)
        #expect(ranking.averagePrecision() > 10 * chance)
    }
}

struct TraceTests {
    static let hand = "80,90,110,120,120,140,160,180,190,210,240,290,330,410,800"

    @Test func aPageTellsWhatWasPastedAndFilledIn() throws {
        let rhythm = try #require(Rhythm(";;1,999"))
        #expect(rhythm.pastedCount == 1 && rhythm.filledCount == 255)
        #expect(rhythm.robotLikeness == nil && rhythm.trace == nil)
        #expect(Rhythm("10;")?.pastedCount == nil)
        for text in [";;1", ";;1,2,3", ";;1,2;", ";;a,b"] { #expect(Rhythm(text) == nil) }
    }

    @Test func aTraceRepeatsOnlyWithAnotherCardAtItsMerchant() throws {
        let trace = try #require(Rhythm(Self.hand + ";;0,0")?.trace)
        #expect(Rhythm(Self.hand + "0;;0,0")?.trace != trace)
        var recent = RecentTraces()
        let counts = [1, 1, 2, 2, 3].map { recent.count(trace, card: $0, merchant: 1) }
        #expect(counts == [0, 0, 1, 1, 2])
        #expect(recent.count(trace, card: 4, merchant: 2) == 0)
        for other in 0..<UInt32(20_000) { _ = recent.count(other, card: 1, merchant: 3) }
        #expect(recent.count(trace, card: 5, merchant: 1) == 0)
    }
}
