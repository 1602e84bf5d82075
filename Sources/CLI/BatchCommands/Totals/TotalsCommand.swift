import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Paillier
import Payments

struct TotalsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "totals",
        abstract: "Sum figures across jurisdictions without revealing any one's figures.",
        discussion: """
            EXAMPLE:
              sunny totals ceremony /media/ceremony --jurisdictions eu us br --currency eur

            Run the key ceremony once. Then, for each period, every jurisdiction contributes its \
            encrypted counters, and any node adds them. Two of the three key holders each make a \
            partial decryption (a part). Two parts decrypt the sum.
            """,
        subcommands: [
            TotalsCeremonyCommand.self, TotalsContributeCommand.self, TotalsAddCommand.self,
            TotalsPartCommand.self, TotalsOpenCommand.self,
        ])

    /// Makes a refusal the command's failure.
    static func explained<Value>(
        _ status: ExitStatus = .badConfiguration,
        _ body: () throws -> Value
    ) throws -> Value {
        do {
            return try body()
        } catch let refusal as TotalsRefusal {
            throw CommandFailure(status, refusal.what, remedy: refusal.remedy)
        }
    }

    static func send(
        _ request: TotalsRequest, as change: TotalsInput.Action, to node: AdminOption,
        remedy: String
    ) throws -> String {
        let body = JSON.line(request)
        return try node.change(
            change, TotalsInput(digest: AdminCall.digest(of: body)),
            body: String(decoding: body, as: UTF8.self), remedy: remedy
        ).line
    }
}

extension TotalsPeriod.Length: ExpressibleByArgument {}

struct TotalsCeremonyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ceremony", abstract: "Generate a key, and split it among three key holders.",
        discussion: """
            EXAMPLE:
              sunny totals ceremony /media/ceremony --jurisdictions eu us br --currency eur

            Writes the public key.json, and a folder for each holder and each jurisdiction. Run it \
            on a machine without a network: the whole key is in memory while the command runs.
            """)

    @Argument(help: "An empty or new folder for the files.", completion: .directory)
    var folder: String

    @Option(
        parsing: .upToNextOption,
        help: "The jurisdictions that contribute to every total: two or more.")
    var jurisdictions: [String]

    @Option(help: "The currency of the totals, into which other currencies are converted.")
    var currency: String

    @Option(help: "The length of every period, in UTC.")
    var period = TotalsPeriod.Length.month

    @Option(
        help:
            """
            The number of charges that two jurisdictions each need in a period before its total \
            can be decrypted.
            """
    )
    var chargesMin: Int64 = 100

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let key: String
        let file: String
        let holders: [String]
        let contributors: [String]
        let warning: String?
    }

    func run() throws {
        guard let code = Currency(code: currency)?.code else {
            throw ValidationError("--currency must be a code such as eur")
        }
        let names = jurisdictions.flatMap { $0.split(separator: ",").map { String($0) } }
        let terms = TotalsKey.Terms(
            jurisdictions: names, period: period, currency: code, chargesMin: chargesMin)
        try TotalsCommand.explained(.usage) { try terms.check() }
        guard Files.names(in: folder).allSatisfy({ $0 == "lost+found" }) else {
            throw CommandFailure(
                .usage, "the folder is not empty", at: folder, remedy: "name another folder")
        }
        try hardenProcess()
        try Files.makeFolder(folder)
        var count = 0
        let made = try TotalsCeremony(terms) { prime in
            if count.isMultiple(of: 1000) {
                Console.progress("searching safe prime \(prime) of 2: \(count) candidates tested")
            }
            count += 1
        }
        let report = Report(
            key: made.key.id.short, file: folder + "/key.json",
            holders: try made.holders.map { try write($0, for: "holder-\($0.number)") },
            contributors: try made.contributors.map {
                try write($0, for: "jurisdiction-\($0.jurisdiction)")
            },
            warning: names.count == 2
                ? "each of two jurisdictions can subtract its figures from a total" : nil)
        try TotalsFile.write(made.key, to: report.file)
        let last =
            "Key \(report.key) is in \(report.file), which is public. Give each folder to its "
            + "owner, and keep none here."
        output.tell(
            report, (report.holders + report.contributors + [last]).joined(separator: "\n"),
            warning: report.warning)
    }

    private func write(_ secret: some Encodable, for owner: String) throws -> String {
        let own = TotalsFolder(path: "\(folder)/\(owner)")
        try Files.makeFolder(own.path)
        try TotalsFile.write(secret, to: own.secretPath)
        return own.path
    }
}

private struct SumReport: Encodable {
    let sum: String
    let period: TotalsPeriod
    let jurisdictions: [String]
    var file: String?
    var holders: [Int]?
    var currency: String?
    var totals: [String: Int64]?
    var refused: [String]?

    init(_ sum: TotalsSum, file: String? = nil, holders: [Int]? = nil) {
        (self.sum, period, self.file, self.holders) = (sum.id.short, sum.period, file, holders)
        jurisdictions = sum.contributions.map(\.label.jurisdiction)
    }

    var words: String { "\(sum) of \(jurisdictions.joined(separator: ", ")) for \(period)" }
}

struct TotalsAddCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add up the encrypted contributions at any node.",
        discussion: """
            EXAMPLE:
              sunny totals add eu.json us.json br.json --key key.json --into sum.json

            The node cannot read the figures. It records the sum's id in the audit log.
            """)

    @Argument(help: "The contribution of each jurisdiction.", completion: .file())
    var contributions: [String]

    @Option(help: "The ceremony's key.json.", completion: .file())
    var key: String

    @Option(help: "The file for the encrypted sum.", completion: .file())
    var into: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let key: TotalsKey = try TotalsFile.read(key, "a ceremony's key.json")
        let request = TotalsRequest(
            try contributions.map { try TotalsFile.read($0, "a contribution") }, under: key)
        let answer = try TotalsCommand.send(
            request, as: .add, to: node,
            remedy: "a total takes one contribution of each of the key's jurisdictions")
        let sum = try TotalsCommand.explained {
            guard let sum = JSON.decode(TotalsSum.self, Array(answer.utf8)) else {
                throw TotalsRefusal.wrongSum
            }
            try sum.check(under: key)
            return sum
        }
        try TotalsFile.write(sum, to: into)
        let report = SumReport(sum, file: into)
        output.tell(report, "Sum \(report.words) is in \(into). Send it to two holders.")
    }
}

struct TotalsPartCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "part",
        abstract: "Check a sum, and write one key holder's partial decryption.",
        discussion: """
            EXAMPLE:
              sunny totals part sum.json --folder holder-1 --into part-1.json

            Needs no node. The holder's folder records the period, and the command then refuses \
            any other sum for that period.
            """)

    @Argument(help: "The encrypted sum.", completion: .file())
    var sum: String

    @Option(help: "The holder's folder from the ceremony.", completion: .directory)
    var folder: String

    @Option(help: "The file for the partial decryption.", completion: .file())
    var into: String

    @OptionGroup var output: OutputOption

    func run() throws {
        try hardenProcess()
        let own = TotalsFolder(path: folder)
        let holder: TotalsHolder = try TotalsFile.read(own.secretPath, "a holder's secret")
        let sum: TotalsSum = try TotalsFile.read(sum, "a sum")
        let part: TotalsPart = try TotalsCommand.explained {
            // Before its period names a file.
            try sum.check(under: holder.key)
            return try own.once(
                for: sum.period, isSame: { $0.sum == sum.id }, make: { try holder.part(of: sum) })
        }
        try TotalsFile.write(part, to: into)
        let report = SumReport(sum, file: into, holders: [holder.number])
        output.tell(report, "Holder \(holder.number)'s part of sum \(report.words) is in \(into).")
    }
}

struct TotalsOpenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "open", abstract: "Decrypt a total with the parts of two key holders.",
        discussion: """
            EXAMPLE:
              sunny totals open sum.json part-1.json part-3.json --key key.json

            Needs no node and no secret. An invalid part is reported and ignored. Amounts are in \
            minor units.
            """)

    @Argument(help: "The encrypted sum.", completion: .file())
    var sum: String

    @Argument(help: "The parts of two or three holders.", completion: .file())
    var parts: [String]

    @Option(help: "The ceremony's key.json.", completion: .file())
    var key: String

    @OptionGroup var output: OutputOption

    func run() throws {
        let key: TotalsKey = try TotalsFile.read(key, "a ceremony's key.json")
        let sum: TotalsSum = try TotalsFile.read(sum, "a sum")
        let parts: [TotalsPart] = try parts.map { try TotalsFile.read($0, "a holder's part") }
        let opened = try TotalsCommand.explained { try sum.open(with: parts, under: key) }
        var (table, totals) = (TextTable("COUNTER", "TOTAL"), [String: Int64]())
        for name in TotalsCounters.Name.allCases {
            let value = opened.counters[name]
            totals[name.rawValue] = value
            table.add(name.rawValue, name.isAmount ? "\(value) \(key.terms.currency)" : "\(value)")
        }
        var report = SumReport(sum, holders: opened.holders)
        (report.currency, report.totals) = (key.terms.currency, totals)
        report.refused = opened.refused
        output.tell(
            report, "Sum \(report.words)\n\(table.text)",
            warning: opened.refused.isEmpty ? nil : opened.refused.joined(separator: "; "))
    }
}
