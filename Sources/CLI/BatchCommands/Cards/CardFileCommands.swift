import Admin
import ArgumentParser
import CardFiles
import CardText
import CommandKit
import ConfigText
import Primitives
import WebWire

struct CardsImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import cards or mandates from an encrypted file.",
        discussion: """
            EXAMPLE:
              sunny cards import cards.csv.gpg --mapping ids.csv --merchant acct_… --dir /tmp/shop

            Reads Stripe's CSV and JSON, and other CSV by --column. The node decrypts the file, \
            and stores nothing until all of it is verified. The command is safe to repeat.
            """)

    @Argument(help: "The file, encrypted to the merchant's import key.", completion: .file())
    var file: String

    @Option(
        help: "The file for each row's new ids and outcome. Needed unless --dry-run.",
        completion: .file())
    var mapping: String?

    @Flag(help: "Verify the file, and store nothing.")
    var dryRun = false

    @Flag(help: "Import the valid rows of a file that has invalid ones.")
    var skipInvalid = false

    @Option(
        help: ArgumentHelp(
            "A column's heading in the file, such as number=PAN. May be repeated.",
            valueName: "name=heading"))
    var column: [String] = []

    @Option(help: "The form of an ambiguous expiry in one column: mmyy, yymm or date.")
    var expiryFormat: String?

    @Option(
        help: ArgumentHelp("The date of mandates that have none in the file.", valueName: "day"))
    var signedOn: String?

    @Option(help: "The former creditor identifier of mandates that have none in the file.")
    var creditor: String?

    @Option(
        help: ArgumentHelp(
            "Refuse a file that unpacks to more. [default: 2 GiB]", valueName: "bytes"))
    var unpackedMax: Int?

    @OptionGroup var owner: CardOwnerOption

    private struct Report: Encodable {
        let rows, invalid, created, joined, unchanged, refused: Int
        let faults: [String]
        let warning: String?
    }

    private var reading: CardFileReading {
        var reading = CardFileReading()
        (reading.columns, reading.expiryFormat) = (column, expiryFormat)
        (reading.signedOn, reading.creditor, reading.unpackedMax) = (
            signedOn, creditor, unpackedMax
        )
        return reading
    }

    func validate() throws {
        guard dryRun || mapping != nil else {
            throw ValidationError("name the file for the result: --mapping FILE")
        }
        guard mapping.map(Files.absolute) != Files.absolute(file) else {
            throw ValidationError("--mapping would replace the card file")
        }
        do { _ = try reading.options() } catch { throw ValidationError(error.text) }
    }

    func run() throws {
        let source = try EncryptedFile(file)
        let result = try (dryRun ? nil : mapping).map {
            try DraftFile($0, header: MappingLine.header)
        }
        var run = try RemoteRun(
            .verify, owner, file: source.digest(), body: TextDecoder.lenientText(JSON.line(reading))
        )
        let tally: RunTally
        do { tally = try transfer(source, to: result, &run) } catch {
            run.end()
            throw error
        }
        let unstored = tally.refused + tally.invalid
        let warning =
            run.end()
            ?? (unstored == 0 || dryRun
                ? nil : "\(Plural.text(unstored, "row")) not stored: the mapping has the reasons")
        let report = Report(
            rows: tally.rows, invalid: tally.invalid, created: tally.created, joined: tally.joined,
            unchanged: tally.unchanged, refused: tally.refused, faults: tally.faults,
            warning: warning)
        let ending = result.map { "; the ids are in \($0.path)" } ?? "; nothing was stored"
        owner.output.tell(
            report, ([tally.summary + ending] + tally.faults).joined(separator: "\n  "),
            warning: warning)
    }

    private func transfer(
        _ source: EncryptedFile, to result: DraftFile?, _ run: inout RemoteRun
    ) throws(CommandFailure) -> RunTally {
        let verified = try run.pass("verifying", sending: source)
        guard verified.invalid == 0 || skipInvalid else {
            let what = "invalid rows: \(verified.invalid) of \(verified.rows); nothing was stored"
            throw CommandFailure(
                .badConfiguration, ([what] + verified.faults).joined(separator: "\n       "),
                at: file, remedy: "have the file corrected, or import the rest: --skip-invalid")
        }
        guard let result else { return verified }
        try run.beginStoring(skipsInvalid: skipInvalid)
        result.keepDraft()
        let tally: RunTally
        do throws(CommandFailure) {
            tally = try run.pass("storing", sending: source) { answer throws(CommandFailure) in
                try result.add(answer.decodedBytes)
            }
        } catch {
            throw CommandFailure(
                error.status, error.what, at: error.place,
                remedy: "\(error.remedy). Rows that were stored stay: see \(result.draft)")
        }
        try result.finish()
        return tally
    }
}

struct CardsExportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Write a merchant's cards and mandates, encrypted.",
        discussion: """
            EXAMPLE:
              sunny cards export --key receiver.asc --out ./cards --merchant acct_… --dir /tmp/shop

            Needs the cluster's flag card_export, and an approval for the key: see sunny cards \
            approve. The approval serves one run, also if that run fails.
            """)

    @Option(help: "The receiver's public OpenPGP key.", completion: .file())
    var key: String

    @Option(
        help: "The folder for cards.csv.gpg, mandates.csv.gpg and left-out.csv.",
        completion: .directory)
    var out: String

    @OptionGroup var owner: CardOwnerOption

    private struct Report: Encodable {
        let cards, mandates, leftOut: Int
        /// SHA-256 of the two encrypted files.
        let digests: [String]
        let warning: String?
    }

    func run() throws {
        let publicKey = try Files.contents(of: key)
        guard publicKey.count <= ImportOptions.pieceByteCountMax else {
            throw CommandFailure(
                .badConfiguration, "the file is too large for a key", at: key,
                remedy: "export the one public key: gpg --armor --export FINGERPRINT")
        }
        // The folder is tried first, as a failed run costs its approval.
        try Files.makeFolder(out)
        let (cards, mandates) = (try draft("cards.csv.gpg"), try draft("mandates.csv.gpg"))
        let leftOut = try draft("left-out.csv")
        try leftOut.add(CardFileWriter.plainLine(["customer", "payment_method", "reason"]))
        var run = try RemoteRun(.export, owner, body: Base64.encoded(publicKey))
        let tally: RunTally
        do {
            tally = try run.pass("exporting") { answer throws(CommandFailure) in
                let file = answer.part == ExportPart.cards.rawValue ? cards : mandates
                try file.add(answer.decodedBytes)
                try leftOut.add(answer.decodedLeftOut)
            }
            for file in [cards, mandates, leftOut] { try file.finish() }
        } catch {
            run.end()
            throw error
        }
        let warning =
            run.end()
            ?? (tally.leftOut == 0
                ? nil : "\(Plural.text(tally.leftOut, "method")) left out: see \(leftOut.path)")
        let report = Report(
            cards: tally.cards, mandates: tally.mandates, leftOut: tally.leftOut,
            digests: tally.digests.map(Hexadecimal.text), warning: warning)
        owner.output.tell(report, "\(tally.summary); the files are in \(out)", warning: warning)
    }

    private func draft(_ name: String) throws(CommandFailure) -> DraftFile {
        guard !Files.exists("\(out)/\(name)") else {
            throw CommandFailure(
                .usage, "the folder has an earlier export", at: out, remedy: "name another folder")
        }
        return try DraftFile("\(out)/\(name)")
    }
}
