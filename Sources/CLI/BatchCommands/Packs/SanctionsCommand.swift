import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Packs
import Payments
import Primitives
import Sanctions
import Vault

struct SanctionsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sanctions", abstract: "Screen merchants against OFAC's sanctions lists.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions pack sdn.csv alt.csv --into ofac.pack --dir /tmp/shop
              sunny packs install ofac.pack --dir /tmp/shop
              sunny compliance sanctions hits --dir /tmp/shop
            """,
        subcommands: [
            SanctionsPackCommand.self, SanctionsSearchCommand.self, SanctionsHitsCommand.self,
            SanctionsClearCommand.self, SanctionsConfirmCommand.self,
        ])
}

struct SanctionsPackCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pack", abstract: "Build a signed pack from OFAC's CSV files.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions pack sdn.csv alt.csv --into ofac.pack --dir /tmp/shop

            Add cons_prim.csv and cons_alt.csv for OFAC's other lists.
            """)

    @Argument(help: "OFAC's CSV files of entries and of aliases.", completion: .file())
    var files: [String]

    @Option(help: "The pack file to write.", completion: .file())
    var into: String

    @Option(help: "The date of the files, such as 2026-12-01. [default: today]")
    var date: String?

    @Flag(help: "Accept files without OFAC's end-of-file mark, and a list without aliases.")
    var force = false

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard date.map({ CivilDay(written: $0) != nil }) ?? true else {
            throw ValidationError("--date takes a day such as 2026-12-01")
        }
    }

    func run() throws {
        var read = OFACFiles(isForced: force)
        for path in files {
            guard let bytes = Files.read(path) else {
                throw CommandFailure(
                    .unavailable, "cannot read the file", at: path, remedy: "name OFAC's CSV files")
            }
            do { try read.read(bytes) } catch { throw Self.failure(error, at: path) }
        }
        let listed: [ListedParty]
        do { listed = try read.parties() } catch {
            throw Self.failure(error, at: files.joined(separator: ", "))
        }
        let parties = listed.map {
            ListedParty(
                number: $0.number, kind: $0.kind, programs: CardNumber.masked(in: $0.programs),
                names: $0.names.map { CardNumber.masked(in: $0) })
        }
        let pack = try PackFile(
            .sanctions, date: date.flatMap { CivilDay(written: $0) } ?? CivilDay(CivilClock.now),
            entryCount: parties.count, content: SanctionsList.content(of: parties),
            sha256: sha256Digest)
        let summary = try pack.write(to: into, signedBy: signer.folder)
        let unsigned = "clusters refuse the pack until it is signed: sunny packs sign"
        output.tell(summary, summary.text, warning: summary.signedBy == nil ? unsigned : nil)
    }

    private static func failure(_ fault: CSVFault, at path: String) -> CommandFailure {
        CommandFailure(
            .badConfiguration, fault.what, at: path + (fault.line.map { ":\($0)" } ?? ""),
            remedy: fault.remedy)
    }
}

struct SanctionsSearchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Screen names against a pack file, as a cluster would.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions search ofac.pack "Vortan Shipping Ltd"
            """)

    @Argument(help: "The pack file.", completion: .file())
    var file: String

    @Argument(help: "The names, each in quotes.")
    var names: [String]

    @OptionGroup var output: OutputOption

    private struct Result: Encodable {
        let name: String
        let isHit: Bool
        let matches: [SanctionsPage.Match]
    }

    func run() throws {
        let pack = try PackFile(path: file)
        guard let list = try? PackContent(pack.head.kind, pieces: pack.pieces).sanctions else {
            throw CommandFailure(
                .badConfiguration, "this is not a sanctions list", at: file,
                remedy: "sunny compliance sanctions pack makes one")
        }
        let results = names.map { name in
            let matches = list.matches(of: name).map {
                SanctionsPage.Match(
                    entry: $0.party.number, name: $0.name, programs: $0.party.programs,
                    score: $0.score)
            }
            return Result(
                name: name, isHit: !matches.isEmpty || !SanctionsList.canCompare(name),
                matches: matches)
        }
        let lines = results.flatMap { [$0.name] + ($0.isHit ? $0.matches.lines : ["  no match"]) }
        output.tell(results, lines.joined(separator: "\n"))
    }
}

struct SanctionsHitsCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hits", abstract: "List the sanctions hits that block payouts.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions hits --dir /tmp/shop
            """)

    @Option(help: "List all hits of this merchant, also the cleared ones.")
    var merchant: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func validate() throws {
        guard merchant.map({ MerchantID($0) != nil }) ?? true else {
            throw ValidationError("--merchant takes an id; sunny merchants list shows them")
        }
    }

    func run() throws {
        let path = "sanctions" + (merchant.map { "?merchant=\($0)" } ?? "")
        var page: SanctionsPage = try node.page(path)
        // A pass through a few hundred merchants.
        for _ in 0..<15 where page.list != nil && !page.isScreened {
            Console.progress("screening the merchants")
            usleep(200_000)
            page = try node.page(path)
        }
        let list = page.list.map {
            "list \($0.id) of \($0.date), \($0.entries) \($0.entries == 1 ? "entry" : "entries")"
        }
        var lines = [
            "\(list ?? "no list is installed"); hits: \(page.undecided) open, "
                + "\(page.confirmed) confirmed"
        ]
        for hit in page.hits {
            lines += ["", "\(hit.id)  \(hit.state)  \(hit.role)  \(hit.name)"] + hit.matches.lines
            if case let rest = hit.entries.count - hit.matches.count, rest > 0 {
                lines.append("  and \(rest) more: sunny compliance sanctions search shows them")
            }
            if let name = hit.decidedBy { lines.append("  \(name): \(hit.note ?? "")") }
        }
        if page.hasMore { lines += ["", "There are more hits than can be listed at once."] }
        let isPartial = page.list != nil && !page.isScreened
        output.tell(
            page, lines.joined(separator: "\n"),
            warning: isPartial ? "not all merchants are screened against this list yet" : nil)
    }
}

struct SanctionsClearCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clear", abstract: "Clear a hit, such as a false positive.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions clear acct_1a0…:1 --note "born 1991" --dir /tmp/shop

            The hit stays cleared when you install later lists. Payouts resume once all of the \
            merchant's hits are cleared.
            """)

    @OptionGroup var decision: HitDecision

    func run() throws { try decision.send(.clear) }
}

struct SanctionsConfirmCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "confirm", abstract: "Confirm a hit as a true match.",
        discussion: """
            EXAMPLE:
              sunny compliance sanctions confirm acct_1a0…:1 --note "case 17" --dir /tmp/shop

            The alert ends, and payouts stay held until the hit is cleared.
            """)

    @OptionGroup var decision: HitDecision

    func run() throws { try decision.send(.confirm) }
}

struct HitDecision: ParsableArguments {
    @Argument(help: "The hit's id, from `sunny compliance sanctions hits`.")
    var hit: String

    @Option(help: "The reason. It is stored with the hit and in the audit log.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    fileprivate func send(_ change: HitInput.Action) throws {
        let answer = try node.change(
            change, HitInput(hit: hit, note: note),
            remedy: "sunny compliance sanctions hits shows them")
        output.tell(["id": hit, "result": answer.line], answer.line)
    }
}

extension [SanctionsPage.Match] {
    /// For the matches of a hit.
    fileprivate var lines: [String] {
        isEmpty
            ? ["  its script cannot be compared: look for its spelling in Latin letters"]
            : map { "  score \($0.score)  entry \($0.entry)  \($0.name)  [\($0.programs)]" }
    }
}
