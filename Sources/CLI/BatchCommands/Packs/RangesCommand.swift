import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Packs
import Primitives
import Vault

struct RangesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ranges", abstract: "Build a pack of card (BIN) ranges, or look up a BIN.",
        discussion: """
            EXAMPLE:
              sunny ranges pack bins.csv --into ranges.pack --dir /tmp/shop
              sunny ranges inspect ranges.pack 457173
              sunny packs install ranges.pack --dir /tmp/shop
            """,
        subcommands: [RangesPackCommand.self, RangesInspectCommand.self, RangesLookupCommand.self])
}

struct RangesPackCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pack", abstract: "Build a signed pack from a CSV table of BIN ranges.",
        discussion: """
            EXAMPLE:
              sunny ranges pack bins.csv --into ranges.pack --operator ./ops/ada
              sunny ranges pack bins.csv --into ranges.pack --column low=Von --column high=Bis

            Each row has a prefix, or the first and last number of a range, and a country; funding \
            and product are optional. Where ranges overlap, the narrowest one applies.
            """)

    @Argument(help: "The table as CSV; - is standard input.", completion: .file())
    var file: String

    @Option(help: "The pack file to write.", completion: .file())
    var into: String

    @Option(help: "The date of the table, such as 2026-12-01. [default: today]")
    var date: String?

    @Option(
        help: ArgumentHelp(
            """
            The CSV heading for low, high, country, funding, prepaid or product. The heading none \
            omits the field.
            """,
            valueName: "column=heading"))
    var column: [String] = []

    @Flag(help: "Leave out rows that cannot be read, and count them.")
    var skipInvalid = false

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let pack: PackSummary
        let columns: [String: String]
        let skippedRows: Int
    }

    func validate() throws {
        guard date.map({ CivilDay(written: $0) != nil }) ?? true else {
            throw ValidationError("--date takes a day such as 2026-12-01")
        }
        _ = try headings()
    }

    private func headings() throws -> [RangeColumn: String] {
        var headings: [RangeColumn: String] = [:]
        for text in column {
            let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard parts.count == 2, let column = RangeColumn(rawValue: String(parts[0])) else {
                let names = RangeColumn.allCases.map(\.rawValue).joined(separator: ", ")
                throw ValidationError("--column takes one of \(names), then = and a heading")
            }
            headings[column] = String(parts[1])
        }
        return headings
    }

    func run() throws {
        // Before the long part.
        _ = try signer.folder?.name()
        var reader = RangeReader(named: try headings(), skipsInvalid: skipInvalid)
        let pack: PackFile
        do {
            try read(into: &reader)
            let count = reader.rangeCount
            pack = try PackFile(
                .cardRanges,
                date: date.flatMap { CivilDay(written: $0) } ?? CivilDay(CivilClock.now),
                entryCount: count, content: try reader.content(), sha256: sha256Digest)
        } catch let fault as CSVFault {
            throw CommandFailure(
                .badConfiguration, fault.what, at: place(of: fault), remedy: fault.remedy)
        } catch let refusal as PackFile.Refusal {
            throw refusal.failure(at: file)
        }
        let summary = try pack.write(to: into, signedBy: signer.folder)
        let columns = RangeColumn.allCases.compactMap { column in
            reader.headings[column].map { (column.rawValue, $0) }
        }
        var warnings: [String] = []
        if let first = reader.firstSkipped {
            warnings.append(
                "\(reader.skippedCount) rows were left out, such as \(place(of: first)): "
                    + first.what)
        }
        if summary.signedBy == nil {
            warnings.append("clusters refuse the pack until it is signed: sunny packs sign")
        }
        output.tell(
            Report(
                pack: summary, columns: Dictionary(uniqueKeysWithValues: columns),
                skippedRows: reader.skippedCount),
            summary.text + "\ncolumns: " + columns.map { "\($0)=\($1)" }.joined(separator: ", "),
            warning: warnings.isEmpty ? nil : warnings.joined(separator: "; "))
    }

    private func place(of fault: CSVFault) -> String { file + (fault.line.map { ":\($0)" } ?? "") }

    private func read(into reader: inout RangeReader) throws {
        var unreadable: CommandFailure {
            CommandFailure(
                .unavailable, "cannot read the file: \(String(cString: strerror(errno)))", at: file,
                remedy: "name a CSV file")
        }
        let descriptor = open(file == "-" ? "/dev/stdin" : file, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw unreadable }
        defer { close(descriptor) }
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        var progress = ByteProgress()
        while true {
            let count = Glibc.read(descriptor, &buffer, 1 << 16)
            guard count >= 0 || errno == EINTR else { throw unreadable }
            if count >= 0 { try reader.read(buffer[..<count]) }
            if count == 0 { return }
            progress.add(max(0, count), "reading \(file)")
        }
    }
}

struct RangesInspectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect", abstract: "Look up a BIN in a pack file.",
        discussion: """
            EXAMPLE:
              sunny ranges inspect ranges.pack 457173

            Exit code 1 when no range has the prefix.
            """)

    @Argument(help: "The pack file.", completion: .file())
    var file: String

    @OptionGroup var prefix: PrefixArgument
    @OptionGroup var output: OutputOption

    func run() throws {
        let pack = try PackFile(path: file)
        let content: PackContent
        do { content = try PackContent(pack.head.kind, pieces: pack.pieces) } catch {
            throw error.failure(at: file)
        }
        try prefix.tell(RangesPage(pack.id, content, prefix: prefix.prefix), output)
    }
}

struct RangesLookupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lookup", abstract: "Look up a BIN in the card ranges that a node uses.",
        discussion: """
            EXAMPLE:
              sunny ranges lookup 45717360 --dir /tmp/shop

            Exit code 1 when no range has the prefix.
            """)

    @OptionGroup var prefix: PrefixArgument
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws { try prefix.tell(node.page("ranges?prefix=\(prefix.prefix)"), output) }
}

struct PrefixArgument: ParsableArguments {
    @Argument(help: "The BIN, or another prefix of a card number: 1 to 11 digits.")
    var prefix: String

    func validate() throws {
        guard prefix.utf8.count <= RangeTable.digitCount,
            RangeTable.prefixes(beginning: prefix.utf8) != nil
        else { throw ValidationError("a prefix has 1 to 11 digits: never give a card's number") }
    }

    fileprivate func tell(_ page: RangesPage, _ output: OutputOption) throws {
        guard let id = page.pack else {
            throw CommandFailure(
                .unavailable, "this node has no card ranges",
                remedy: "install them: sunny packs install FILE")
        }
        var table = TextTable("FROM", "TO", "COUNTRY", "FUNDING", "PRODUCT")
        for range in page.ranges {
            table.add(
                range.low, range.high, range.country ?? "-", range.funding, range.product ?? "-")
        }
        output.tell(
            page, page.ranges.isEmpty ? "pack \(id) has no range of \(prefix)" : table.text,
            warning: page.hasMore ? "there are more ranges: give more digits" : nil)
        if page.ranges.isEmpty { throw ExitCode(1) }
    }
}
