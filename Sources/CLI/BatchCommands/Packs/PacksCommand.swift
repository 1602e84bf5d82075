import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import Packs
import Primitives
import Vault
import WebWire

struct PacksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "packs", abstract: "Install signed data: card ranges, rates, sanctions lists.",
        discussion: """
            EXAMPLE:
              sunny ranges pack bins.csv --into ranges.pack --dir /tmp/shop
              sunny packs install ranges.pack --dir /tmp/shop
              sunny packs list --dir /tmp/shop
            """,
        subcommands: [
            PacksListCommand.self, PacksInstallCommand.self, PacksRollbackCommand.self,
            PacksSignCommand.self,
        ])
}

struct PacksListCommand: WatchableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the packs in use, and their predecessors.",
        discussion: """
            EXAMPLE:
              sunny packs list --dir /tmp/shop
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption
    @OptionGroup var watching: WatchOption

    func run() throws {
        let page = try node.packsPage()
        var table = TextTable("KIND", "ROLE", "PACK", "DATE", "ENTRIES", "SIGNED BY", "SINCE")
        var isEmpty = true
        for kind in page.kinds {
            let roles = [
                ("current", kind.current), ("previous", kind.previous), ("staged", kind.staged),
            ]
            for case (let role, let pack?) in roles {
                table.add(
                    kind.kind, role, pack.id, pack.date, "\(pack.entries)", pack.signedBy,
                    "\(CivilDay(Timestamp(milliseconds: pack.since)))")
                isEmpty = false
            }
        }
        output.tell(
            page, isEmpty ? "no pack is installed" : table.text,
            warning: page.kinds.compactMap(\.warning).first)
    }
}

struct PacksInstallCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install", abstract: "Install a signed pack on all nodes.",
        discussion: """
            EXAMPLE:
              sunny packs install ranges.pack --dir /tmp/shop

            The previous pack stays in use until this one is fully transferred. The command is \
            safe to repeat.
            """)

    @Argument(help: "The pack file.", completion: .file())
    var file: String

    @Flag(help: "Install the pack even if it is older or much shorter, or its rates look wrong.")
    var force = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let pack = try PackFile(path: file)
        guard pack.signature != nil else {
            throw CommandFailure(
                .badConfiguration, "the pack is not signed", at: file,
                remedy: "sign it: sunny packs sign \(file)")
        }
        let (kind, id) = (pack.head.kind, pack.id)
        guard kind != .rules else { return try node.install(rules: pack, force: force, output) }
        guard try node.packs(of: kind).current?.id != "\(id)" else {
            return try node.tellPacks(kind, "\(kind.name) pack \(id) is installed already", output)
        }
        let input = PackInput(kind: kind.name, pack: "\(id)", force: force)
        var head = ByteWriter()
        head.fields(pack.head, pack.signature)
        try node.change(
            .stage, input, body: Base64.encoded(head.bytes),
            remedy: "sunny packs list shows the installed one; sunny packs sign signs a pack again")
        try upload(pack.pieces, of: kind, id)
        let remedy =
            kind == .rates ? "compare sunny rates inspect with sunny rates list" : Self.remedy
        let line = try node.change(.install, input, remedy: remedy).line
        try node.tellPacks(kind, line, output)
    }

    private static let remedy = "repeat the command, unless another operator is installing a pack"

    private func upload(_ pieces: [[UInt8]], of kind: PackKind, _ id: PackID) throws(CommandFailure)
    {
        let address = try node.address()
        var progress = ByteProgress()
        let total = ByteProgress.text(pieces.reduce(0) { $0 + $1.count })
        for (number, piece) in pieces.enumerated() {
            let target = AdminTarget(
                .piece, PieceInput(kind: kind.name, pack: "\(id)", number: number))
            guard
                let answer = try? LocalHTTP.post(
                    target.text, to: address, body: Base64.encoded(piece))
            else { throw node.noAnswer(address) }
            guard answer.status == 200 else {
                throw CommandFailure(
                    .tryAgain, ChangeAnswer(received: answer.body).line,
                    at: "\(address)", remedy: Self.remedy)
            }
            progress.add(piece.count, "sending \(total)")
        }
    }
}

struct PacksRollbackCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollback", abstract: "Roll back to the previous pack of a kind.",
        discussion: """
            EXAMPLE:
              sunny packs rollback card-ranges --dir /tmp/shop

            If there is no previous pack, the cluster is left without a pack of that kind.
            """)

    @Argument(help: "The pack's kind or id. With the id, the command is safe to repeat.")
    var pack: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let found = try node.packsPage().kinds.first {
            $0.kind == pack || $0.current?.id == pack.lowercased()
        }
        guard let id = found?.current?.id, let kind = PackKind(name: found?.kind ?? "") else {
            throw CommandFailure(
                .usage,
                found == nil
                    ? "\(pack) is neither a kind nor a pack in use"
                    : "no \(pack) pack is installed",
                remedy: "sunny packs list shows them; for rules: sunny compliance packs rollback")
        }
        let answer = try node.change(
            .rollback, PackInput(kind: kind.name, pack: id),
            remedy: "repeat it: sunny packs rollback \(id)")
        try node.tellPacks(kind, answer.line, output)
    }
}

struct PacksSignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign", abstract: "Sign a pack as an operator.",
        discussion: """
            EXAMPLE:
              sunny packs sign ranges.pack --operator ./ops/ada

            Replaces an earlier signature. The pack keeps its id.
            """)

    @Argument(help: "The pack file.", completion: .file())
    var file: String

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    func run() throws {
        guard let folder = signer.folder else {
            throw CommandFailure(.usage, "no operator is named", remedy: OperatorFolder.remedy)
        }
        let summary = try PackFile(path: file).write(to: file, signedBy: folder)
        output.tell(summary, summary.text)
    }
}

extension PacksPage.Kind {
    fileprivate var warning: String? {
        let parts = [("not in use yet at", nodesBehind), ("no answer from", silentNodes)]
            .filter { !$1.isEmpty }.map { "\($0) \($1.joined(separator: ", "))" }
        return parts.isEmpty ? nil : "\(kind): " + parts.joined(separator: "; ")
    }
}

extension AdminOption {
    private static let tooOld = CommandFailure(
        .tryAgain, "packs need version 11 of the cluster",
        remedy: "upgrade all nodes, and see sunny cluster version")

    fileprivate func packsPage() throws(CommandFailure) -> PacksPage {
        let found: PacksPage = try page("packs")
        guard !found.kinds.isEmpty else { throw Self.tooOld }
        return found
    }

    fileprivate func packs(of kind: PackKind) throws(CommandFailure) -> PacksPage.Kind {
        guard let found = try packsPage().kinds.first(where: { $0.kind == kind.name }) else {
            throw CommandFailure(
                .tryAgain, "packs of \(kind.name) need a newer version of the cluster",
                remedy: "upgrade all nodes, and see sunny cluster version")
        }
        return found
    }

    /// Tells the result of a change once the nodes have followed it, or after a minute.
    fileprivate func tellPacks(
        _ kind: PackKind, _ line: String, _ output: OutputOption
    ) throws(CommandFailure) {
        var found = try packs(of: kind)
        let end = ContinuousClock.now + .seconds(60)
        while !found.nodesBehind.isEmpty, .now < end {
            Console.progress("waiting for \(found.nodesBehind.joined(separator: ", "))")
            usleep(500_000)
            found = (try? packs(of: kind)) ?? found
        }
        output.tell(found, line, warning: found.warning)
    }
}

/// A pack that was written.
struct PackSummary: Encodable {
    let id: String
    let file: String
    let kind: String
    let date: String
    let entries: Int
    let bytes: Int
    let signedBy: String?

    var text: String {
        "\(kind) pack \(id) of \(date) in \(file): "
            + "\(entries) \(entries == 1 ? "entry" : "entries"), \(ByteProgress.text(bytes))"
            + (signedBy.map { ", signed by \($0)" } ?? "")
    }
}

extension PackFile {
    var id: PackID { head.id(sha256: sha256Digest) }

    init(path: String) throws(CommandFailure) {
        guard let bytes = Files.read(path) else {
            throw CommandFailure(
                .unavailable, "cannot read the pack", at: path,
                remedy: "sunny ranges pack or sunny rates pack makes one")
        }
        do throws(Refusal) { self = try PackFile(bytes: bytes, sha256: sha256Digest) } catch {
            throw error.failure(at: path)
        }
    }

    func write(to path: String, signedBy folder: OperatorFolder?) throws(CommandFailure)
        -> PackSummary
    {
        var signed = self
        signed.signature = try folder?.signature(ofFile: head.signedText)
        try Files.write(signed.bytes, to: path)
        return PackSummary(
            id: "\(id)", file: path, kind: head.kind.name, date: "\(head.date)",
            entries: head.entryCount, bytes: head.byteCount, signedBy: try folder?.name())
    }
}

extension PackFile.Refusal {
    func failure(at path: String) -> CommandFailure {
        let remedy =
            switch self {
            case .notAPack: "build a pack from a CSV file: sunny ranges pack, or sunny rates pack"
            case .cut, .damaged: "copy the file again, or rebuild the pack"
            case .unsupported: "rebuild the pack with this release"
            case .tooLarge: "leave out some of its rows"
            }
        return CommandFailure(.badConfiguration, description, at: path, remedy: remedy)
    }
}
