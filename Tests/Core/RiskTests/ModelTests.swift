import Boosting
import CAllocations
import FraudLab
import Primitives
import Risk
import Testing

/// One training for all tests.
enum Trained {
    static let examples: [Example] = {
        var (generator, stream) = (Generator(seed: 3, cardCount: 1500), FeatureStream(delayDays: 2))
        return (0..<14).flatMap { _ in generator.nextDay() }.map {
            Example(stream.next($0).features, isFraud: $0.isFraud)
        }
    }()
    static let (training, tests) = (
        Array(examples.prefix(28_000)), Array(examples.dropFirst(28_000))
    )
    static let result = try! Trainer().train(training, predicting: tests)
    static let file = ModelFile(result.forest, trainedOn: training, at: Generator.start)
}

/// A model of one split on the amount.
func stump(_ id: UInt64, fraudIsLarge: Bool = true) -> InstalledModel {
    let high: Float = fraudIsLarge ? 1 : -1
    let nodes = [
        Forest.Node(threshold: 500, value: 0, left: 1), .init(value: -high), .init(value: high),
    ]
    let time = Timestamp(milliseconds: Int64(id))
    let file = ModelFile(Forest(baseMargin: 0, roots: [0], nodes: nodes)!, trainedOn: [], at: time)
    return InstalledModel(file, id: ModelID(id), signer: "ada", at: time)
}

struct ModelTests {
    let forest = Trained.result.forest
    let margins = Trained.result.margins

    @Test(.tags(.long)) func marginsEqualTheLibrarysToTheBit() {
        let own = Trained.tests.map { forest.margin(of: $0.features).bitPattern }
        #expect(own == margins.map(\.bitPattern))
        #expect(Set(own).count > 100)
        #expect(Trained.tests.contains { $0.features[.deviceAgeHours] == nil })
    }

    @Test(.tags(.long), .enabled(if: CAllocationsAreOptimized()))
    func theWalkerAllocatesNothing() {
        let (tests, forest) = (Trained.tests, forest)
        var sum: Float = 0
        let before = CAllocationsOfThread()
        for example in tests { sum += forest.margin(of: example.features) }
        let count = CAllocationsOfThread() - before
        #expect(count == 0 && sum < 0)
    }

    @Test(.tags(.long)) func theModelFindsFraudAndSaysWhy() throws {
        let ranking = Ranking(zip(margins, Trained.tests).map { ($0, $1.isFraud) })
        #expect(ranking.averagePrecision() > 0.5)
        let model = RiskModel(id: ModelID(1), forest: forest, scale: Trained.file.scale)
        var blockedCount = 0
        for example in Trained.tests.prefix(5000) {
            let parts = forest.contributions(to: example.features)
            #expect(
                abs(parts.reduce(forest.bias, +) - Double(forest.margin(of: example.features)))
                    < 1e-6)
            let found = Scorers(champion: model).assess(example.features)
            let strongest = parts.map { Int64((abs($0) * 1000).rounded()) }.sorted(by: >).prefix(5)
            #expect(found.reasons.map { abs($0.weight) } == Array(strongest))
            #expect(try Assessment(encoded: found.encoded) == found)
            if !example.isFraud, found.champion!.score >= ScoreScale.highest { blockedCount += 1 }
        }
        #expect(blockedCount <= 25)
    }

    @Test(.tags(.long)) func aFileIsReadAsItWasWritten() throws {
        var file = Trained.file
        file.signature = ModelFile.Signature(certificate: [1, 2], value: [3])
        #expect(try ModelFile(bytes: file.bytes) == file)
        #expect(file.signedText == Trained.file.signedText)
    }

    @Test(.tags(.long)) func badFilesAreRefused() {
        let bytes = Trained.file.bytes
        for count in Array(0..<40) + [bytes.count / 2, bytes.count - 1] {
            #expect(throws: ModelFile.Refusal.cut) { try ModelFile(bytes: Array(bytes[..<count])) }
        }
        func changed(_ place: Int, _ byte: UInt8) -> [UInt8] {
            Array(bytes[..<place]) + [byte] + bytes[(place + 1)...]
        }
        #expect(throws: ModelFile.Refusal.notAModel) { try ModelFile(bytes: changed(0, 0)) }
        #expect(throws: ModelFile.Refusal.otherVersion(2)) { try ModelFile(bytes: changed(9, 2)) }
        var renamed = changed(16, UInt8(ascii: "x"))
        #expect(throws: ModelFile.Refusal.damaged) { try ModelFile(bytes: renamed) }
        var writer = ByteWriter()
        writer.writeFixed(CRC32C.checksum(renamed[14..<(bytes.count - 5)]))
        renamed.replaceSubrange((bytes.count - 5)..<(bytes.count - 1), with: writer.bytes)
        #expect(throws: ModelFile.Refusal.otherFeatures) { try ModelFile(bytes: renamed) }
    }

    @Test(.tags(.long)) func treesThatWouldNotEndAreRefused() {
        let leaf = Forest.Node(value: 0)
        for nodes in [
            [leaf, .init(value: 0, left: 1), leaf], [.init(value: 0, left: 1), leaf],
            [.init(value: .nan)], [], (1...20).map { .init(value: 0, left: $0) } + [leaf, leaf],
        ] {
            #expect(Forest(baseMargin: 0, roots: [0], nodes: nodes) == nil)
        }
    }

    /// Stored vectors and model files depend on this order.
    @Test(.tags(.long)) func featuresKeepTheirPlaces() {
        let names = Feature.allCases.prefix(43).map(\.name).joined(separator: " ")
        #expect(CRC32C.checksum(Array(names.utf8)) == 767_383_289)
    }

    @Test(.tags(.long)) func trainingSaysWhatItLacks() throws {
        #expect(throws: TrainingFailure.self) { try Trainer(library: "libnothing.so") }
        let trainer = try Trainer()
        #expect(throws: TrainingFailure.tooFewExamples(frauds: 0, goods: 0)) {
            try trainer.train([])
        }
    }

    @Test(.tags(.long)) func aShelfGoesForthAndBack() throws {
        var shelf = ModelShelf()
        func ids() -> [UInt64?] {
            [shelf.champion, shelf.challenger, shelf.previous].map { $0?.card.id.rawValue }
        }
        let steps: [(ModelChange, [UInt64?])] = [
            (.install(stump(1), asChampion: true), [1, nil, nil]),
            (.install(stump(1), asChampion: false), [1, nil, nil]),
            (.install(stump(2), asChampion: false), [1, 2, nil]),
            (.promote(ModelID(3), at: Generator.start), [1, 2, nil]),
            (.promote(ModelID(2), at: Generator.start), [2, nil, 1]),
            (.install(stump(3), asChampion: false), [2, 3, 1]),
            (.dismiss(ModelID(3)), [2, nil, 1]),
            (.install(stump(4), asChampion: false), [2, 4, 1]),
            (.rollBack(from: ModelID(2)), [1, nil, nil]),
            (.rollBack(from: ModelID(1)), [nil, nil, nil]),
        ]
        // Twice, as an ask may be repeated.
        for (change, expected) in steps.flatMap({ [$0, $0] }) {
            shelf.apply(try ModelChange(encoded: change.encoded))
            #expect(ids() == expected)
            #expect(try ModelShelf(encoded: shelf.encoded) == shelf)
        }
    }
}
