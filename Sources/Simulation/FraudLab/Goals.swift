import Primitives
public import Risk

/// Measures scoring and learning on generated payments.
public struct Goals {
    public struct Row: Hashable, Sendable {
        public let goal: String
        public let measure: String
        public let value: Double
        public let target: String
        /// Nil for a figure without a target.
        public let isMet: Bool?
    }

    /// Trees, and the training library's own margins of further examples.
    public typealias Library = ([Example], [Example]) throws -> (forest: Forest, margins: [Float])

    let seed: UInt64
    let cardCount: Int
    private let library: Library
    private let nanoseconds: () -> Int64
    private var rows: [Row] = []

    /// The days until a fraud is reported.
    static let delayDays = 7

    public init(
        seed: UInt64, cardCount: Int, library: @escaping Library, nanoseconds: @escaping () -> Int64
    ) {
        self.seed = seed
        self.cardCount = cardCount
        self.library = library
        self.nanoseconds = nanoseconds
    }

    public mutating func measure() throws -> [Row] {
        try measureFolds()
        let split = Split(seed: seed, cardCount: cardCount)
        let (forest, margins) = try library(split.training.map { $0.example }, split.tests)
        let differing = zip(margins, split.tests).count {
            $0.bitPattern != forest.margin(of: $1.features).bitPattern
        }
        add("F3", "margins of \(margins.count) that differ from the library's", differing, max: 0)
        let file = ModelFile(
            forest, trainedOn: split.training.map { $0.example }, at: Generator.start)
        measureTime(RiskModel(id: ModelID(1), forest: forest, scale: file.scale))
        try measureLeaks()
        try measureDrift()
        try measurePoison(split)
        measureRings()
        measureFaults(file, split)
        return rows.enumerated().sorted {
            ($0.1.goal.count, $0.1.goal, $0.0) < ($1.1.goal.count, $1.1.goal, $1.0)
        }.map { $0.1 }
    }

    func train(_ examples: [Example]) throws -> Forest {
        try library(examples, Array(examples.prefix(1))).forest
    }

    mutating func add(
        _ goal: String, _ measure: String, _ value: Double, min: Double? = nil, max: Double? = nil
    ) {
        rows.append(
            Row(
                goal: goal, measure: measure, value: value,
                target: min.map { ">= \($0)" } ?? max.map { "<= \($0)" } ?? "",
                isMet: min.map { value >= $0 } ?? max.map { value <= $0 }))
    }

    private mutating func add(_ goal: String, _ measure: String, _ count: Int, max: Double) {
        add(goal, measure, Double(count), max: max)
    }

    private mutating func measureFolds() throws {
        var generator = Generator(seed: seed, cardCount: cardCount)
        let first = CivilDay(Generator.start).number
        guard
            let plan = ReplayPlan(
                days: first...first + 83, trainDays: 7, delayDays: Self.delayDays, testDays: 7,
                foldCount: 4)
        else { return }
        var replay = Replay(plan, train: train)
        for _ in 0..<84 { for one in generator.nextDay() { try replay.add(one) } }
        let results = replay.finish()
        let (one, mean) = (results[0].figures, ReplayFigures(meanOf: results.map { $0.figures }))
        add("F1", "AUC, one week", one.areaUnderCurve, min: 0.88)
        add("F1", "average precision", one.averagePrecision, min: 0.73)
        add("F1", "precision of 100 cards a day", one.cardPrecision, min: 0.3)
        add("F2", "AUC, mean of four weeks", mean.areaUnderCurve, min: 0.882)
        add("F2", "average precision", mean.averagePrecision, min: 0.735)
        add("F2", "precision of 100 cards a day", mean.cardPrecision, min: 0.31)
        for (lack, figures) in [
            ("labels", results[0].unlabelled), ("a model", results[0].untrained),
        ] {
            add("F8", "average precision without \(lack)", figures.averagePrecision, min: 0.288)
            add("F8", "precision of 100 cards a day", figures.cardPrecision, min: 0.263)
        }
        add("F11", "fraud found while 0.1 % of good payments are blocked", mean.recall, min: 0.7)
    }

    private mutating func measureTime(_ model: RiskModel) {
        var generator = Generator(seed: seed, cardCount: cardCount)
        var (stream, rings) = (FeatureStream(delayDays: Self.delayDays), RingFinder())
        let scorers = Scorers(champion: model, challenger: model)
        var (walks, wholes, sum) = ([Int64](), [Int64](), Float(0))
        for one in (0..<14).flatMap({ _ in generator.nextDay() }) {
            let begun = nanoseconds()
            let features = stream.next(one).features
            let assessment = scorers.assess(features)
            rings.observe(one.observation, at: one.at)
            sum += Float(rings.size(of: one.observation, countMax: 10) + assessment.reasons.count)
            sum += Float(Anomaly.score(of: features))
            let between = nanoseconds()
            sum += model.forest.margin(of: features)
            walks.append(nanoseconds() - between)
            wholes.append(between - begun)
        }
        // Uses the results, so that the work is not optimized away.
        guard sum.isFinite, !walks.isEmpty else { return }
        func p99(_ times: [Int64]) -> Double {
            Double(times.sorted()[times.count * 99 / 100]) / 1000
        }
        add("F4", "one model, p99 in µs", p99(walks), max: 10)
        add("F4", "features, rings, two models and reasons, p99 in µs", p99(wholes), max: 50)
    }

    private mutating func measureLeaks() throws {
        var generator = Generator(seed: seed, cardCount: cardCount)
        var memory = FeatureStream(delayDays: Self.delayDays)
        var stored = FeatureStream(delayDays: Self.delayDays, storesBytes: true)
        let differing = (0..<10).flatMap { _ in generator.nextDay() }.count {
            memory.next($0).features != stored.next($0).features
        }
        add("F5", "vectors that differ when profiles are stored and read", differing, max: 0)
        // With labels that are chance from the start, a feature that looked ahead would find them.
        let shuffled = Split(seed: seed, cardCount: cardCount, shufflesLabels: true)
        let forest = try train(shuffled.training.map { $0.example })
        add(
            "F5", "average precision with shuffled labels", shuffled.precision(of: forest),
            max: 0.02)
    }

    private mutating func measureRings() {
        var generator = Generator(seed: seed, cardCount: cardCount)
        // The accounts of a robot that keeps its device are rightly found, and in no ring.
        generator.scenarios.remove(.robot)
        var (finder, edgeCount, spent) = (RingFinder(capacity: 200 * cardCount), 0, Int64(0))
        for _ in 0..<56 {
            let day = generator.nextDay().filter { $0.observation.customer != nil }
            let begun = nanoseconds()
            for one in day { finder.observe(one.observation, at: one.at) }
            spent += nanoseconds() - begun
            // Card, device, address and moment.
            edgeCount += 4 * day.count
        }
        let (found, truth) = (Set(finder.rings().joined()), generator.ringAccounts)
        let hitCount = found.intersection(truth).count
        add(
            "F9", "F1 of rings: density 0.3, 40 % share devices, camouflage, hubs",
            Double(2 * hitCount) / Double(max(found.count + truth.count, 1)), min: 0.9)
        add(
            "F9", "µs for each of \(edgeCount) edges",
            Double(spent) / Double(max(edgeCount, 1)) / 1000, max: 100)
    }

    private mutating func measureFaults(_ file: ModelFile, _ split: Split) {
        let bytes = file.bytes
        let accepted = stride(from: 0, to: bytes.count, by: 97).count { place in
            var flipped = bytes
            flipped[place] ^= 1
            return (try? ModelFile(bytes: Array(bytes[..<place]))) != nil
                || (try? ModelFile(bytes: flipped)) != nil
        }
        add("F12", "truncated or damaged model files that are accepted", accepted, max: 0)
        let (forest, bias) = (file.forest, file.forest.bias)
        let errors = split.tests.map {
            abs(
                forest.contributions(to: $0.features).reduce(bias, +)
                    - Double(forest.margin(of: $0.features)))
        }
        add(
            "F13", "margin less its contributions, at most, in millionths",
            (errors.max() ?? 0) * 1e6, max: 1)
    }
}

/// Two weeks for training, and after the labels' delay two for tests.
struct Split {
    var training: [(transaction: Transaction, example: Example)] = []
    var tests: [Example] = []

    init(seed: UInt64, cardCount: Int, shufflesLabels: Bool = false) {
        var generator = Generator(seed: seed, cardCount: cardCount)
        var (stream, chance) = (FeatureStream(delayDays: Goals.delayDays), SeededRandom(seed: seed))
        for day in 0..<56 {
            for var one in generator.nextDay() {
                if shufflesLabels { one.isFraud = chance.chance(1, in: 100) }
                let example = Example(stream.next(one).features, isFraud: one.isFraud)
                if (21..<35).contains(day) { training.append((one, example)) }
                if day >= 42 { tests.append(example) }
            }
        }
    }

    func precision(of forest: Forest) -> Double {
        Ranking(tests.map { (forest.margin(of: $0.features), $0.isFraud) }).averagePrecision()
    }
}
