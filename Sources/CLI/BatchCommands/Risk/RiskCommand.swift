import ArgumentParser
import Boosting
import CommandKit
import ConfigText
import Risk

struct RiskCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "risk", abstract: "Train, test and install fraud-scoring models.",
        discussion: """
            EXAMPLE:
              sunny risk generate > payments.csv
              sunny risk replay payments.csv
              sunny risk learn --every 1h --dir /tmp/shop
              sunny risk models --dir /tmp/shop

            Training needs libxgboost (apt install libxgboost0); nodes do not.
            """,
        subcommands: [
            RiskModelsCommand.self, RiskInstallCommand.self, RiskRollbackCommand.self,
            RiskLearnCommand.self, RiskTrainCommand.self, RiskSignCommand.self,
            RiskReplayCommand.self, RiskGenerateCommand.self, RiskGoalsCommand.self,
        ])
}

/// Runs work with the trainer, and explains its failures.
func withTrainer<Value>(at place: String? = nil, _ body: (Trainer) throws -> Value) throws -> Value
{
    do {
        return try body(Trainer(library: environmentValue("SUNNY_XGBOOST")))
    } catch let failure as TrainingFailure {
        throw switch failure {
        case .noLibrary(let reason):
            CommandFailure(
                .unavailable, "training needs libxgboost: \(reason)",
                remedy: "apt install libxgboost0, or name the library in SUNNY_XGBOOST")
        case .tooFewExamples(let frauds, let goods):
            CommandFailure(
                .badConfiguration,
                "the training period has \(frauds) frauds and \(goods) good payments, "
                    + "and needs \(Example.classCountMin) of each", at: place,
                remedy: "use more payments, or more days: --train")
        case .library(let reason):
            CommandFailure(
                .failed, "libxgboost failed: \(reason)", remedy: "check that enough memory is free")
        case .unfaithful:
            CommandFailure(
                .failed, "the trees of this libxgboost cannot be scored exactly",
                remedy: "use Debian's libxgboost0, version 1.7")
        }
    }
}

extension Double {
    /// With three digits behind the point.
    var thousandths: String {
        let whole = Int((abs(self) * 1000).rounded())
        return (self < 0 && whole > 0 ? "-" : "") + "\(whole / 1000)."
            + String(1000 + whole % 1000).dropFirst()
    }
}
