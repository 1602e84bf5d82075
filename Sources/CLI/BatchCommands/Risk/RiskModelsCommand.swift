import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Primitives
import Risk

struct RiskModelsCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "models", abstract: "List the champion, challenger and previous models.",
        discussion: """
            EXAMPLE:
              sunny risk models --dir /tmp/shop
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try node.riskPage()
        let silent = page.silentShards.map { "\($0)" }.joined(separator: ", ")
        output.tell(
            page, Self.text(page), warning: silent.isEmpty ? nil : "no answer from shard \(silent)")
    }

    private static func text(_ page: RiskPage) -> String {
        var table = TextTable("ROLE", "MODEL", "SINCE", "PAYMENTS", "FRAUDS", "SIGNED BY", "SHARDS")
        let roles: [(String, KeyPath<RiskPage.Shard, RiskPage.Model?>)] = [
            ("champion", \.champion), ("challenger", \.challenger), ("previous", \.previous),
        ]
        var isEmpty = true
        for (role, path) in roles {
            var listed: Set<String> = []
            for model in page.shards.compactMap({ $0[keyPath: path] })
            where listed.insert(model.id).inserted {
                let shards = page.shards.filter { $0[keyPath: path]?.id == model.id }
                let isAll = shards.count == page.shards.count + page.silentShards.count
                table.add(
                    role, model.id, "\(CivilDay(Timestamp(milliseconds: model.since)))",
                    "\(model.examples)", "\(model.frauds)", model.signedBy,
                    isAll ? "all" : shards.map { "\($0.shard)" }.joined(separator: ","))
                isEmpty = false
            }
        }
        return isEmpty ? "no model is installed: rules alone decide" : table.text
    }
}

struct RiskInstallCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install", abstract: "Install a signed model as the challenger.",
        discussion: """
            EXAMPLE:
              sunny risk install fraud.model --dir /tmp/shop

            The challenger scores payments in shadow mode. sunny risk learn promotes it when it is \
            better than the champion.
            """)

    @Argument(help: "The model file.", completion: .file())
    var file: String

    @Flag(help: "Make the model the champion at once, and skip shadow mode.")
    var champion = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let model = try ModelFile(path: file)
        guard model.signature != nil else {
            throw CommandFailure(
                .badConfiguration, "the model file is not signed", at: file,
                remedy: "sign it: sunny risk sign \(file)")
        }
        let line = try node.install(model, asChampion: champion)
        output.tell(["model": "\(model.id)", "role": champion ? "champion" : "challenger"], line)
    }
}

struct RiskRollbackCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollback", abstract: "Roll back the champion to the previous model.",
        discussion: """
            EXAMPLE:
              sunny risk rollback --dir /tmp/shop

            If there is no previous model, only the fraud rules decide. The challenger is \
            dismissed.
            """)

    @Argument(
        help: "The champion's id. With it, the command is safe to repeat. [default: the newest]")
    var model: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let rolledBack: String
        let champion: String?
    }

    func validate() throws {
        guard model.map({ ModelID($0) != nil }) ?? true else {
            throw ValidationError("a model's id has 16 hexadecimal digits: sunny risk models")
        }
    }

    func run() throws {
        let shards = try node.riskPage().shards
        let newest = shards.filter { model == nil || $0.champion?.id == model?.lowercased() }
            .max { $0.champion?.since ?? .min < $1.champion?.since ?? .min }
        guard let id = newest?.champion?.id else {
            throw CommandFailure(
                .usage, model.map { "model \($0) is not the champion" } ?? "there is no champion",
                remedy: "sunny risk models lists them")
        }
        let line = try node.changeModel(
            .rollback, id, remedy: "repeat it: sunny risk rollback \(id)")
        let next = newest?.previous?.id
        output.tell(
            Report(rolledBack: id, champion: next),
            "\(line): " + (next.map { "model \($0) is the champion" } ?? "rules alone decide"),
            warning: next == nil
                ? "merchants' rules over :risk_score: and :risk_level: now match nothing" : nil)
    }
}

extension AdminOption {
    func riskPage() throws(CommandFailure) -> RiskPage {
        let found: RiskPage = try page("risk")
        guard found.isSupported else {
            throw CommandFailure(
                .tryAgain, RiskPage.tooOld,
                remedy: "upgrade all nodes, and see sunny cluster version")
        }
        return found
    }

    func install(_ model: ModelFile, asChampion: Bool) throws(CommandFailure) -> String {
        try change(
            .install, ModelInput(model: "\(model.id)", as: asChampion ? "champion" : "challenger"),
            body: Hexadecimal.text(model.bytes),
            remedy: "sunny risk models shows each shard; sunny risk sign signs a file again"
        ).line
    }

    func changeModel(
        _ action: ModelInput.Action, _ id: String,
        remedy: String = "sunny risk models shows each shard"
    ) throws(CommandFailure) -> String {
        try change(action, ModelInput(model: id), remedy: remedy).line
    }
}
