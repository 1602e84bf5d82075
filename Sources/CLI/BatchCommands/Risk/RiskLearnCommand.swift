import Admin
import ArgumentParser
import Boosting
import CommandKit
import ConfigText
import Glibc
import Primitives
import Risk

struct RiskLearnCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "learn", abstract: "Evaluate the challenger model, and train the next one.",
        discussion: """
            EXAMPLE:
              sunny risk learn --every 1h --admin 127.0.0.1:8081 --operator ./ops/learner
              sunny risk learn --mode test --maturity 0s --dir /tmp/shop

            Reads past decisions with their disputes, refunds and reviews from the node. Promotes \
            a challenger that was better than the champion in shadow mode, and dismisses one that \
            was not. Then trains, signs and installs the next. Each change is in the audit log.
            """)

    @Option(help: "Repeat after this pause, such as 1h, until Ctrl-C. [default: one round]")
    var every: DurationArgument?

    @Option(help: "The age at which a payment without a fraud report counts as legitimate.")
    var maturity = DurationArgument.days(30)

    @Option(help: "The period of mature payments to learn from.")
    var window = DurationArgument.days(90)

    @Option(help: "The mode of the payments to learn from. The model scores both. [default: live]")
    var mode: ModeArgument?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Round: Encodable {
        struct Labels: Encodable {
            let used: Int
            let waiting: Int
            let capped: Int
        }

        struct Shadow: Encodable {
            let challenger: String
            let verdict: String
            let payments: Int
            let frauds: Int
            let championPrecision: Double
            let challengerPrecision: Double
        }

        let payments: Int
        let frauds: Int
        let labels: [String: Labels]
        var shadow: Shadow?
        var installed: String?
    }

    private var isLive: Bool { mode != .test }

    func validate() throws {
        try every?.check("--every", from: .seconds(1), to: .days(3660))
        try window.check("--window", from: .seconds(1), to: .days(3660))
        try maturity.check("--maturity", from: .seconds(0), to: .days(3660))
    }

    func run() throws {
        guard let folder = OperatorFolder.find(named: node.operatorFolder, demo: node.dir) else {
            throw CommandFailure(
                .badConfiguration, "an operator's certificate is needed to sign the models",
                remedy: OperatorFolder.remedy)
        }
        _ = try folder.name()
        try withTrainer { trainer in
            if every == nil { try learn(trainer, folder) }
            if mode == nil { ModeArgument.live.warnIfWithoutLink(at: node) }
            guard let every else { return }
            while true {
                do { try learn(trainer, folder) } catch let failure as CommandFailure
                    where [.unavailable, .tryAgain].contains(failure.status)
                {
                    Console.complain("\(failure)")
                }
                sleep(UInt32(every.seconds))
            }
        }
    }

    private func learn(_ trainer: Trainer, _ folder: OperatorFolder) throws {
        let page = try node.riskPage()
        guard page.silentShards.isEmpty else {
            throw CommandFailure(
                .tryAgain, "a shard does not answer now",
                remedy: "check the nodes: sunny cluster status")
        }
        var (examples, tallies) = try evidence(page).examples()
        let unit = Example.keepCommonUnit(of: &examples)
        var round = Round(
            payments: examples.count, frauds: examples.count { $0.isFraud },
            labels: Dictionary(
                uniqueKeysWithValues: tallies.map {
                    ("\($0)", Round.Labels(used: $1.used, waiting: $1.waiting, capped: $1.capped))
                }))
        output.tellProgress("\(round.payments) mature payments, \(round.frauds) frauds")
        for (source, tally) in round.labels.sorted(by: { $0.key < $1.key }) {
            output.tellProgress(
                "labels of \(source)s: \(tally.used) used, \(tally.waiting) within their delay, "
                    + "\(tally.capped) beyond a merchant's cap")
        }
        let hasRoom = try judge(page, examples, &round)
        if hasRoom, min(round.frauds, round.payments - round.frauds) >= Example.classCountMin {
            var model = ModelFile(
                try trainer.train(examples), trainedOn: examples, in: unit, at: CivilClock.now)
            try folder.sign(&model)
            output.tellProgress(try node.install(model, asChampion: false))
            round.installed = "\(model.id)"
        } else if hasRoom {
            output.tellProgress(
                "nothing trained: that takes \(Example.classCountMin) frauds and as many good "
                    + "payments, in \(isLive ? "live" : "test") mode and older than "
                    + maturity.defaultValueDescription)
        }
        // A line for each round.
        if output.format == .json {
            Console.print(String(decoding: JSON.line(round), as: UTF8.self))
        }
    }

    /// Returns whether the place of the challenger is free afterwards.
    private func judge(
        _ page: RiskPage, _ examples: [Example], _ round: inout Round
    ) throws(CommandFailure) -> Bool {
        guard let shard = page.shards.first(where: { $0.challenger != nil }),
            let name = shard.challenger?.id, let id = ModelID(name)
        else { return true }
        // An interrupted promotion is finished; an interrupted installation is undone.
        if page.shards.contains(where: { $0.challenger?.id != name }) {
            let isEverywhere = page.shards.allSatisfy {
                [$0.champion?.id, $0.challenger?.id].contains(name)
            }
            output.tellProgress(try node.changeModel(isEverywhere ? .promote : .dismiss, name))
            return true
        }
        let contest = Contest(
            champion: shard.champion.flatMap { ModelID($0.id) }, challenger: id, examples: examples)
        round.shadow = Round.Shadow(
            challenger: name, verdict: contest.verdict.rawValue, payments: contest.paymentCount,
            frauds: contest.fraudCount, championPrecision: contest.championPrecision,
            challengerPrecision: contest.challengerPrecision)
        output.tellProgress(
            "in the shadow of \(contest.paymentCount) payments with \(contest.fraudCount) frauds: "
                + "average precision \(contest.challengerPrecision.thousandths) against "
                + contest.championPrecision.thousandths)
        switch contest.verdict {
        case .undecided: output.tellProgress("model \(name) stays the challenger: too few labels")
        case .better: output.tellProgress(try node.changeModel(.promote, name))
        case .notBetter: output.tellProgress(try node.changeModel(.dismiss, name))
        }
        return contest.verdict != .undecided
    }

    private func evidence(_ page: RiskPage) throws(CommandFailure) -> Evidence {
        let now = Timestamp(milliseconds: isLive ? page.now : page.testNow)
        let oldest = now.advanced(byMilliseconds: -(maturity.seconds + window.seconds) * 1000)
        var evidence = Evidence(now: now, maturityMilliseconds: maturity.seconds * 1000)
        var unreadableCount = 0
        let address = try node.address()
        let status = try node.reader.getLines("/admin/decisions", from: address) { line in
            guard let bytes = Hexadecimal.bytes(String(decoding: line, as: UTF8.self)),
                let decision = try? PastDecision(encoded: bytes)
            else { return unreadableCount += 1 }
            if decision.isLive == isLive, decision.at >= oldest { evidence.add(decision) }
        }
        guard status == 200 else { throw node.noAnswer(address) }
        guard unreadableCount == 0 else {
            throw CommandFailure(
                .unavailable, "\(unreadableCount) decisions cannot be read", at: "\(address)",
                remedy: "use the same release of sunny as the node")
        }
        return evidence
    }
}
