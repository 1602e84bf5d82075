import ArgumentParser
import Boosting
import CommandKit
import ConfigText
import FraudLab
import Glibc
import Primitives

struct GeneratorOption: ParsableArguments {
    @Option(help: "The random seed. The same seed gives the same payments.")
    var seed: UInt64 = 1

    @Option(help: "The number of cardholders; each pays about twice a day.")
    var cards = 5000

    func validate() throws {
        guard (1...1_000_000).contains(cards) else {
            throw ValidationError("--cards must be from 1 to 1000000")
        }
    }
}

struct RiskGenerateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "generate", abstract: "Print synthetic transactions with fraud labels as CSV.",
        discussion: """
            EXAMPLE:
              sunny risk generate --seed 7 --period 90d > payments.csv

            The fraud includes stolen cards, compromised terminals, card testing, fraud rings and \
            bots.
            """)

    @OptionGroup var world: GeneratorOption

    @Option(help: "The period that the transactions cover.")
    var period = DurationArgument.days(84)

    func validate() throws {
        try period.check("--period", from: .days(1), to: .days(3660), step: .days(1))
    }

    func run() throws {
        var generator = Generator(seed: world.seed, cardCount: world.cards)
        var (text, count) = (Transaction.header + "\n", 0)
        for _ in 0..<period.days {
            for one in generator.nextDay() {
                text += one.line(number: count) + "\n"
                count += 1
            }
            guard Console.write(Array(text.utf8), to: STDOUT_FILENO) else {
                guard errno != EPIPE else { return }
                throw CommandFailure(
                    .unavailable, "cannot write: \(String(cString: strerror(errno)))",
                    remedy: "check the free disk space")
            }
            text = ""
        }
    }
}

struct RiskGoalsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "goals", abstract: "Measure scoring and learning on generated transactions.",
        discussion: """
            EXAMPLE:
              sunny risk goals

            Takes about a minute. The accuracy figures depend on the generator: compare them with \
            each other, and use sunny risk replay for other data.
            """)

    @OptionGroup var world: GeneratorOption
    @OptionGroup var output: OutputOption

    private struct Row: Encodable {
        let goal: String
        let measure: String
        let value: Double
        let target: String
        let isMet: Bool?
    }

    func validate() throws {
        guard (1000...20_000).contains(world.cards) else {
            throw ValidationError("--cards must be from 1000 to 20000")
        }
    }

    func run() throws {
        let start = ContinuousClock.now
        let rows = try withTrainer { trainer in
            var goals = Goals(
                seed: world.seed, cardCount: world.cards,
                library: { try trainer.train($0, predicting: $1) },
                nanoseconds: { (ContinuousClock.now - start).wholeNanoseconds })
            return try goals.measure()
        }.map {
            Row(
                goal: $0.goal, measure: $0.measure, value: $0.value, target: $0.target,
                isMet: $0.isMet)
        }
        var table = TextTable("GOAL", "VALUE", "TARGET", "MET", "MEASURE")
        for row in rows {
            table.add(
                row.goal, row.value.thousandths, row.target,
                row.isMet.map { $0 ? "yes" : "no" } ?? "",
                row.measure)
        }
        output.tell(
            rows, table.text + "\n\nF10, telling people apart by their typing, is not measured.")
    }
}
