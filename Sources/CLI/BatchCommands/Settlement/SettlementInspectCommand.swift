import ArgumentParser
import BankFiles
import Clearing
import CommandKit
import ConfigText
import Gateway
import Glibc
import Primitives
import Settings
import Treasury

struct SettlementInspectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect",
        abstract: "Show how Sunny would read a settlement file or bank statement.",
        discussion: """
            EXAMPLE:
              sunny settlement inspect batch_411.csv --mapping adyen.yaml
              sunny settlement inspect statement.xml --config node.yaml --source bank

            Needs no cluster, and changes nothing. Without an option it reads Sunny's own format \
            and ISO 20022, and shows the columns of any other CSV file. Amounts are in the API's \
            units. Exit code 1 means that the file would be refused.
            """)

    @Argument(help: "The file; - for standard input.", completion: .file())
    var file: String

    @Option(
        help: "A YAML mapping for the CSV, with the keys of links[].settlement.",
        completion: .file())
    var mapping: String?

    @Option(
        help: "The node's configuration file that defines the link or the bank.",
        completion: .file())
    var config: String?

    @Option(help: "The link or the bank of --config. [default: the one whose folder has the file]")
    var source: String?

    @Option(help: "The number of lines to show. All lines are checked.")
    var limit: UInt32 = 20

    @OptionGroup var output: OutputOption

    func validate() throws {
        guard mapping == nil || config == nil else {
            throw ValidationError("name either --mapping or --config")
        }
        guard source == nil || config != nil else {
            throw ValidationError("--source needs --config")
        }
    }

    func run() throws {
        let given = try config.map(findSource)
        let mapping = try mapping.map {
            try SettlementPart.mapping(file: $0, text: Files.text(of: $0))
        }
        var input = try FileInput(file)
        let head = try input.head()
        var report = InspectionReport(output, limit: Int(limit))
        if let reader = mapping.map(MappedReader.init) ?? given?.makeReader?() {
            try report.read(&input, by: reader, named: file)
        } else if given != nil || Self.isOwn(head) {
            try report.readOwn(&input, of: given?.name)
        } else if Self.start(of: head).first == "<" {
            try report.read(&input, by: BankFileReader(profile: nil), named: file)
        } else {
            return try survey(&input, head: head)
        }
        if let pattern = mapping ?? given?.mapping, file != "-",
            !pattern.reads(fileNamed: String(file.split(separator: "/").last ?? ""))
        {
            Console.complain("sunny: warning: its name does not fit `files`, so nodes ignore it")
        }
        guard report.finish() else { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func findSource(in path: String) throws(CommandFailure) -> ClearingSource {
        let folder = Files.absolute(path).split(separator: "/").dropLast().map { "/\($0)" }.joined()
        let all = try SettlementPart.sources(file: path, text: Files.text(of: path), folder: folder)
        let found = all.first { one in
            source.map { $0 == one.name }
                ?? Files.absolute(file).hasPrefix(Files.absolute(one.folder.incoming) + "/")
        }
        guard let found else {
            throw CommandFailure(
                .usage,
                source.map { "no link or bank with a folder is called \($0)" }
                    ?? "the file is in no folder of a link or a bank", at: path,
                remedy: all.isEmpty
                    ? "set links[].folder, or use --mapping"
                    : "name one with --source: \(all.map(\.name).joined(separator: ", "))")
        }
        return found
    }

    /// The first letters and signs, in any encoding.
    private static func start(of head: [UInt8]) -> String {
        TextDecoder.lenientText(Array(head.prefix(256))).filter { ("!"..."~").contains($0) }
    }

    private static func isOwn(_ head: [UInt8]) -> Bool {
        let words = start(of: head).lowercased().filter { $0.isLetter || $0.isNumber }
        return words.hasPrefix("header1") || words.hasPrefix("sepheader1")
    }

    private func survey(_ input: inout FileInput, head: [UInt8]) throws {
        var survey: CSVSurvey
        do {
            survey = try CSVSurvey(head: head)
            while let bytes = try input.next() { try survey.feed(bytes) }
        } catch let error as ClearingError {
            throw CommandFailure(
                .failed, "\(error)", at: file,
                remedy: "docs/reference/money/clearing-files.md has the formats")
        }
        let report = SurveyReport(survey)
        output.tell(report, report.text)
    }
}

/// A file or a pipe, read once in portions.
struct FileInput {
    private let path: String
    private let descriptor: Int32
    private var held: [[UInt8]] = []
    private var hasEnded = false
    private var progress = ByteProgress()

    init(_ path: String) throws(CommandFailure) {
        self.path = path
        descriptor = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure }
    }

    private var failure: CommandFailure {
        CommandFailure(
            .unavailable, "cannot read the file: \(String(cString: strerror(errno)))", at: path,
            remedy: "name a readable file")
    }

    /// The beginning, with room for a preamble. `next` returns it again.
    mutating func head() throws(CommandFailure) -> [UInt8] {
        var portions: [[UInt8]] = []
        while portions.joined().count < 64 << 10, let bytes = try next() { portions.append(bytes) }
        held = portions
        return Array(portions.joined())
    }

    /// No bytes at the end, and then nil.
    mutating func next() throws(CommandFailure) -> [UInt8]? {
        guard held.isEmpty else { return held.removeFirst() }
        guard !hasEnded else { return nil }
        var bytes = [UInt8](repeating: 0, count: 64 << 10)
        let count = read(descriptor, &bytes, bytes.count)
        guard count >= 0 else { throw failure }
        hasEnded = count == 0
        progress.add(count, "reading")
        return Array(bytes[..<count])
    }
}
