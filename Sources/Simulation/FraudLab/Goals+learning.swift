import Primitives
import Risk

extension Goals {
    private static let maturity = Int64(delayDays) * CivilDay.milliseconds

    /// Stolen cards begin on day 42, and a round of learning runs each day, as `sunny risk learn`
    /// has it: a challenger scores in the shadow until mature labels judge it.
    mutating func measureDrift() throws {
        var generator = Generator(seed: seed, cardCount: cardCount)
        generator.scenarios.remove(.stolenCard)
        var (stream, shelf) = (FeatureStream(delayDays: Self.delayDays), ModelShelf())
        var (days, frozen) = ([[(Transaction, PastDecision)]](), Forest?.none)
        for day in 0...77 {
            if day == 42 {
                generator.scenarios.insert(.stolenCard)
                frozen = shelf.scorers.champion?.forest
            }
            let scorers = shelf.scorers
            days.append(
                generator.nextDay().map {
                    ($0, Self.decision($0, scorers.assess(stream.next($0).features)))
                })
            days = days.suffix(14 + Self.delayDays)
            if day >= 21 { try learn(from: days.joined().map { $0.1 }, on: day, &shelf) }
            guard [52, 56, 77].contains(day), let frozen else { continue }
            let recent = days.suffix(3).joined()
            let live = recent.map { ($0, $1.assessment.champion?.margin ?? 0) }
            let name = "\(day - 42) days after a new kind of fraud"
            if day == 56 {
                let new = live.filter { !$0.0.isFraud || $0.0.scenario == .stolenCard }
                let found = Ranking(new.map { ($1, $0.isFraud) }).recall(stoppingGood: 0.005)
                add("F6", "share of it found \(name)", found, min: 0.7)
                continue
            }
            let precision = Ranking(live.map { ($1, $0.isFraud) }).averagePrecision()
            add("F6", "average precision \(name)", precision, min: 0.8)
            let old = recent.map { (frozen.margin(of: $1.assessment.features), $0.isFraud) }
            add("F6", "the same without learning", Ranking(old).averagePrecision())
        }
    }

    private func learn(from past: [PastDecision], on day: Int, _ shelf: inout ModelShelf) throws {
        let now = Generator.start.advanced(byMilliseconds: Int64(day + 1) * CivilDay.milliseconds)
        let examples = Self.examples(past, at: now)
        if let id = shelf.challenger?.card.id {
            switch Contest(champion: shelf.champion?.card.id, challenger: id, examples: examples)
                .verdict
            {
            case .better: shelf.apply(.promote(id, at: now))
            case .notBetter: shelf.apply(.dismiss(id))
            case .undecided: return
            }
        }
        let file = ModelFile(try train(examples), trainedOn: examples, at: now)
        let model = InstalledModel(file, id: ModelID(UInt64(day)), signer: "", at: now)
        shelf.apply(.install(model, asChampion: false))
    }

    mutating func measurePoison(_ split: Split) throws {
        let honest = split.training.map { Self.decision($0, Scorers().assess($1.features)) }
        let now = Generator.start.advanced(byMilliseconds: 60 * CivilDay.milliseconds)
        func precision(_ decisions: [PastDecision]) throws -> Double {
            split.precision(of: try train(Self.examples(decisions, at: now)))
        }
        var chance = SeededRandom(seed: seed)
        func flipped(frauds: UInt64, goods: UInt64) -> [PastDecision] {
            honest.map { decision in
                var copy = decision
                if chance.chance(copy.labels.isEmpty ? goods : frauds, in: 100_000) {
                    copy.labels =
                        copy.labels.isEmpty
                        ? [Label(source: .dispute, isFraud: true, at: copy.at)] : []
                }
                return copy
            }
        }
        let flood = honest.filter { $0.labels.isEmpty }.prefix(20_000).map {
            PastDecision(
                merchant: "flood", isLive: true, at: $0.at, assessment: $0.assessment,
                labels: [Label(source: .refund, isFraud: true, at: $0.at)])
        }
        let fraudShare = UInt64(
            honest.count { !$0.labels.isEmpty } * 100_000 / max(honest.count, 1))
        let clean = try precision(honest)
        let moved = try clean - precision(flipped(frauds: 5000, goods: fraudShare / 20))
        let noisy = try clean - precision(flipped(frauds: 5000, goods: 5000))
        let flooded = try clean - precision(honest + flood)
        add("F7", "precision lost when 5 % of the reports name other payments", moved, max: 0.02)
        add("F7", "… when the labels of 5 % of all payments are flipped", noisy, max: 0.02)
        add(
            "F7", "… when one merchant refunds \(flood.count) payments as fraud", flooded, max: 0.02
        )
    }

    private static func decision(_ one: Transaction, _ assessment: Assessment) -> PastDecision {
        let reported = one.at.advanced(byMilliseconds: maturity)
        return PastDecision(
            merchant: String(one.observation.merchant ?? 0), isLive: true, at: one.at,
            assessment: assessment,
            labels: one.isFraud ? [Label(source: .dispute, isFraud: true, at: reported)] : [])
    }

    private static func examples(_ decisions: [PastDecision], at now: Timestamp) -> [Example] {
        var evidence = Evidence(now: now, maturityMilliseconds: maturity)
        for decision in decisions { evidence.add(decision) }
        return evidence.examples().examples
    }
}
