import ArgumentParser
import CommandKit
import ConfigText
import Dialects
import Foundation
import ISO8583

struct LinksDecodeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "decode", abstract: "Print ISO 8583 messages, with card data masked.",
        discussion: """
            EXAMPLE:
              sunny links decode message.bin
              sunny links decode --dialect ./host.yaml --output json - < capture.hex

            Reads binary or hexadecimal input, with or without frames. Hexadecimal input may have \
            one message per line. Masks card numbers, verification codes, tracks, PIN blocks, \
            cryptograms and keys. Needs no node. Exit code 78 when the file or the dialect cannot \
            be read.
            """)

    @Argument(help: "The file, or - for standard input.", completion: .file())
    var file: String

    @Option(
        help: "A shipped dialect's name, or a file. [default: the first shipped one that fits]",
        completion: .file())
    var dialect: String?

    @OptionGroup var output: OutputOption

    /// Some twenty thousand messages: more than anyone reads.
    private static let byteCountMax = 4 << 20

    func run() throws {
        let dialects = try dialect.map { [try Dialect.load($0)] } ?? MessageCapture.candidates()
        let place = file == "-" ? "standard input" : file
        let reports = try MessageCapture.read(bytes(place), file: place, dialects: dialects)
        output.tell(["messages": reports], reports.map(Self.text).joined(separator: "\n\n"))
    }

    private func bytes(_ place: String) throws(CommandFailure) -> [UInt8] {
        let handle = file == "-" ? FileHandle.standardInput : FileHandle(forReadingAtPath: file)
        guard let handle,
            let bytes = try? [UInt8](handle.read(upToCount: Self.byteCountMax + 1) ?? Data())
        else {
            // The argument may be a message, which is not repeated.
            throw CommandFailure(
                .badConfiguration, "the file cannot be read",
                remedy:
                    "check its path; to pass a message on standard input, give - as the file")
        }
        guard bytes.count <= Self.byteCountMax else {
            throw CommandFailure(
                .badConfiguration, "the file has more than \(Self.byteCountMax >> 20) MiB",
                at: place,
                remedy: "split it between two messages")
        }
        return bytes
    }

    private static func text(_ report: MessageReport) -> String {
        var table = TextTable("FIELD", "NAME", "VALUE")
        for field in report.fields { table.add(field.field, field.name ?? "", field.value) }
        let kind = (report.operation ?? report.meaning).map { " \($0)" } ?? ""
        return "\(report.type)\(kind), in the dialect \(report.dialect)\n\(table.text)"
    }
}

struct LinksDialectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dialect", abstract: "Print a shipped ISO 8583 dialect, or check a file.",
        discussion: """
            EXAMPLE:
              sunny links dialect iso1987 > host.yaml
              sunny links dialect ./host.yaml

            The shipped dialects are \(Dialect.shippedNames.joined(separator: ", ")). For a file, \
            the command prints the digest, which has to be the same on all nodes. Exit code 78 \
            when the file is invalid.
            """)

    @Argument(help: "A shipped dialect's name, or a file.", completion: .file())
    var dialect: String

    @OptionGroup var output: OutputOption

    private struct Findings: Encodable {
        let dialect: String
        let digest: String
        let messages: [String]
        let mac: String?
        /// Of a shipped one.
        let text: String?
    }

    func run() throws {
        let loaded = try Dialect.load(dialect)
        let found = Findings(
            dialect: loaded.name, digest: String(format: "%016lx", loaded.digest),
            messages: Dialect.Operation.allCases.filter { loaded[$0] != nil }.map(\.rawValue),
            mac: loaded.mac?.algorithm.rawValue, text: Dialect.text(ofShipped: dialect))
        output.tell(
            found,
            found.text.map { String($0.dropLast()) }
                ?? "\(found.dialect) is valid: digest \(found.digest), messages "
                + found.messages.joined(separator: ", ") + (found.mac.map { ", MAC \($0)" } ?? ""))
    }
}
