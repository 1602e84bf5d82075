import ArgumentParser
import Boosting
import CommandKit
import ConfigText
import FraudLab
import NodeTLS
import Payments
import Primitives
import Risk
import Vault

struct RiskTrainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "train", abstract: "Train a model on labelled transactions, and sign it.",
        discussion: """
            EXAMPLE:
              sunny risk train payments.csv --into fraud.model --operator ./ops/ada

            The file has the same columns as for sunny risk replay. The model compares amounts in \
            the file's currency only, and scores other payments without their amount.
            """)

    @OptionGroup var input: TransactionFileOption

    @Option(help: "The model file to write.", completion: .file())
    var into: String

    @Option(help: "Train on this period at the end of the file.")
    var train = DurationArgument.days(28)

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        try train.check("--train", from: .days(1), to: .days(3660), step: .days(1))
        guard Files.absolute(into) != Files.absolute(input.path) else {
            throw ValidationError("--into would overwrite the transactions")
        }
    }

    func run() throws {
        // A wrong folder shows before the work.
        let name = try signer.folder?.name()
        var model = try withTrainer(at: input.path) { trainer in
            let file = try TransactionFile(input)
            var stream = FeatureStream(
                delayDays: input.delay.days, historyCountMax: input.cardHistories)
            var sample = TrainingSample()
            try file.forEach { one in
                let features = stream.next(one).features
                guard one.day > file.days.upperBound - Int64(train.days) else { return }
                sample.add(Example(features, isFraud: one.isFraud))
            }
            let examples = sample.examples
            return ModelFile(
                try trainer.train(examples), trainedOn: examples,
                in: AmountUnit(currency: UInt32(input.currency.value.number)), at: CivilClock.now)
        }
        try signer.folder?.sign(&model)
        try model.write(to: into, signedBy: name, output)
    }
}

struct RiskSignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign", abstract: "Sign a model file as an operator.",
        discussion: """
            EXAMPLE:
              sunny risk sign fraud.model --operator ./ops/ada

            Replaces an earlier signature. The model keeps its id.
            """)

    @Argument(help: "The model file.", completion: .file())
    var file: String

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    func run() throws {
        guard let folder = signer.folder else {
            throw CommandFailure(.usage, "no operator is named", remedy: OperatorFolder.remedy)
        }
        var model = try ModelFile(path: file)
        let name = try folder.name()
        try folder.sign(&model)
        try model.write(to: file, signedBy: name, output)
    }
}

extension OperatorFolder {
    func sign(_ model: inout ModelFile) throws(CommandFailure) {
        model.signature = try signature(ofFile: model.signedText)
    }

    /// For a model or a pack.
    func signature(ofFile text: [UInt8]) throws(CommandFailure) -> PackSignature {
        try use { credentials throws(CredentialError) in
            PackSignature(
                certificate: credentials.certificate,
                value: try OperatorSignature.sign(text, key: credentials.key))
        }
    }
}

extension ModelFile {
    private struct Summary: Encodable {
        let id: String
        let file: String
        let examples: Int
        let frauds: Int
        let signedBy: String?
        /// Those whose amounts the model compares.
        let currencies: [String]
    }

    var id: ModelID { model(sha256: sha256Digest).id }

    init(path: String) throws(CommandFailure) {
        guard let bytes = Files.read(path) else {
            throw CommandFailure(
                .unavailable, "cannot read the model file", at: path,
                remedy: "sunny risk train makes one")
        }
        do throws(Refusal) {
            self = try ModelFile(bytes: bytes)
        } catch {
            throw CommandFailure(
                .badConfiguration, error.description, at: path,
                remedy: "copy it again, or make one with this release: sunny risk train")
        }
    }

    fileprivate func write(
        to path: String, signedBy name: String?, _ output: OutputOption
    ) throws(CommandFailure) {
        try Files.write(bytes, to: path)
        let currencies = Currency.all.filter { AmountUnit(currency: UInt32($0.number)) == unit }
            .map(\.code)
        output.tell(
            Summary(
                id: "\(id)", file: path, examples: exampleCount, frauds: fraudCount,
                signedBy: name, currencies: currencies),
            "model \(id) in \(path): \(exampleCount) payments, \(fraudCount) frauds"
                + (name.map { ", signed by \($0)" } ?? "")
                + "\nit compares amounts in \(currencies.joined(separator: ", ")) only",
            warning: name == nil ? "clusters refuse it until it is signed: sunny risk sign" : nil)
    }
}
