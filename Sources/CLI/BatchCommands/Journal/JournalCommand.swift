import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Environment
import Glibc
import Journal

struct JournalCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "journal",
        abstract: "Inspect the journal (write-ahead log) of a stopped node.",
        discussion: """
            EXAMPLE:
              sunny journal verify ./demo/node-1
            """,
        subcommands: [JournalInspectCommand.self, JournalVerifyCommand.self])
}

struct JournalInspectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect", abstract: "Show the contents of a journal.",
        discussion: """
            EXAMPLE:
              sunny journal inspect ./demo/node-1
              sunny journal inspect ./demo/node-1 --output json | jq '.groups[] | .last_index'

            Prints segments, the indices, terms and votes of every group, and the location of any \
            damage. Never prints the contents of entries, and changes nothing. Exit code 0 even \
            with damage; 69 when there is no journal; 75 while a node uses the folder.
            """)

    @OptionGroup var folder: JournalFolderArgument
    @OptionGroup var output: OutputOption

    func run() throws {
        let inspection = try folder.inspect()
        output.tell(JournalReport(inspection), JournalText.table(inspection))
    }
}

struct JournalVerifyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Check a journal for damage.",
        discussion: """
            EXAMPLE:
              sunny journal verify ./demo/node-1

            Reads every byte and changes nothing. Exit code 0 when everything that was \
            acknowledged can be read, 1 when something is damaged, with one line for each place \
            and each group that misses entries; 69 when there is no journal; 75 while a node uses \
            the folder. A last write torn by a crash does not count as damage: it was never \
            acknowledged.
            """)

    @OptionGroup var folder: JournalFolderArgument
    @OptionGroup var output: OutputOption

    func run() throws {
        let inspection = try folder.inspect()
        output.tell(JournalReport(inspection), JournalText.verdict(inspection))
        guard inspection.isWhole else { throw ExitCode(ExitStatus.failed.rawValue) }
    }
}

/// The folder of a journal, or of the node that it belongs to.
struct JournalFolderArgument: ParsableArguments {
    @Argument(
        help: "The node's data folder, or the journal's folder in it.", completion: .directory)
    var path: String

    /// Reads the journal while no node works in its folder.
    func inspect() throws(CommandFailure) -> JournalInspection {
        let files = PosixFileSystem()
        var node = path
        var journal = path + "/journal"
        if !files.exists(journal) {
            journal = path
            node = path + "/.."
        }
        // Held to the end, so that none starts meanwhile. Without the file none ever ran here.
        let lock = node + "/lock"
        var held: FileLock?
        if files.exists(lock) {
            held = try FileLock(lock)
            guard held != nil else {
                throw CommandFailure(
                    .tryAgain, "a node works in this folder", at: path,
                    remedy: "stop the node first, or look at a copy of the folder")
            }
        }
        defer { withExtendedLifetime(held) {} }
        do throws(FileError) {
            let inspection = try JournalInspection(files, directory: journal)
            guard !inspection.segments.isEmpty || inspection.error != nil else {
                throw FileError(
                    operation: "list", path: journal, code: ENOENT, reason: "no segments")
            }
            return inspection
        } catch {
            if let missing = Permissions.missing(.read, journal) {
                throw CommandFailure(
                    .unavailable, missing.what, at: path, remedy: missing.remedy)
            }
            throw CommandFailure(
                .unavailable, "there is no journal to read: \(error)", at: path,
                remedy: "name the node's data folder (node.data_directory), or the "
                    + "journal in it")
        }
    }
}
