import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Primitives

struct VaultRotateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate",
        abstract: "Rotate the data key and re-encrypt all data, or rotate another key.",
        discussion: """
            EXAMPLE:
              sunny vault rotate --admin 127.0.0.1:8081 --operator ./alice

            Rotates the key in the jurisdiction of the node that receives the command, or follows \
            a rotation in progress. The rotation ends when no node has cards, rows or log entries \
            under the old key, so it waits for nodes that are down. It continues if you interrupt \
            the command. Exit code 75 at the timeout.

            Where backups are on, the new key waits until the keyring is copied: by the nodes to \
            backup.keyring.destination, or else by `sunny backup keyring`.

            With --key hsm, each node makes a new HSM key and destroys the old one. With --key \
            key-encryption, all nodes change to the key that `sunny vault custodians --next` made \
            at the receiving node. Neither option re-encrypts data.
            """)

    enum Key: String, CaseIterable, ExpressibleByArgument {
        case data, hsm
        case keyEncryption = "key-encryption"
    }

    @Option(help: "The key to replace.")
    var key = Key.data

    @Option(help: "How long to wait.")
    var timeout = DurationArgument.hours(1)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private static let lookMicroseconds: UInt32 = 500_000

    func run() throws {
        guard key == .data else {
            return try KeyReplacement(node: node, output: output, timeout: timeout)
                .run(key == .hsm ? .rotateHSMKey : .rotateEncryptionKey)
        }
        let end = CivilClock.now.advanced(byMilliseconds: timeout.milliseconds)
        let version =
            try (node.askVault(.rotate, VaultKeyInput()) as [String: UInt32])["version"] ?? 0
        output.tellProgress("rotating to key \(version)")
        var (told, wasAway): ([String], Bool) = ([], false)
        repeat {
            usleep(Self.lookMicroseconds)
            guard let page: VaultPage = try? node.page("vault") else {
                if !wasAway { output.tellProgress("  the node does not answer") }
                wasAway = true
                continue
            }
            if page.isRotating {
                for line in page.progressLines where !told.contains(line) {
                    output.tellProgress(line)
                }
                told = page.progressLines
            } else if page.sealingVersion >= version {
                return output.tell(page, summary(page))
            } else if wasAway {
                // It ended before it had stored the new key.
                wasAway = (try? node.askVault(.rotate, VaultKeyInput()) as [String: UInt32]) == nil
            }
        } while CivilClock.now < end
        throw CommandFailure(
            .tryAgain, "the rotation has not ended after \(timeout.seconds) seconds",
            remedy: "the cluster continues; sunny vault status shows the nodes that it waits for")
    }

    private func summary(_ page: VaultPage) -> String {
        let names = page.nodes.map(\.name).joined(separator: ", ")
        let retired = page.keys.compactMap { key in
            key.destruction.map {
                "\nkey \(key.version) is retired, and will be destroyed on \($0)"
            }
        }
        return "key \(page.sealingVersion) seals everything; 0 cards, 0 rows and 0 entries are "
            + "under older keys on \(names)" + retired.joined()
    }
}

extension VaultPage {
    /// One line for each node, and one for a missing copy of the keyring.
    var progressLines: [String] {
        guard awaitsKeyringCopy == true else { return nodeLines }
        let reason = keyringCopyFailure.map { " (\($0))" } ?? ""
        return nodeLines + ["  the new key waits for its copy\(reason): run sunny backup keyring"]
    }

    private var nodeLines: [String] {
        nodes.map { node in
            let state =
                if node.version == nil {
                    "does not answer"
                } else if node.version != keys.last?.version {
                    "waits for the new key"
                } else if let cards = node.cards, let rows = node.rows, let entries = node.entries {
                    "left to reseal: cards \(cards), rows \(rows), entries \(entries)"
                } else {
                    "has the new key"
                }
            return "  \(node.name): \(state)"
        }
    }
}

extension AdminOption {
    /// Requests a change of the vault.
    func askVault<Input: AdminInput, Answer: Decodable>(_ action: Input.Action, _ input: Input)
        throws(CommandFailure) -> Answer
    {
        let answer = try change(action, input, remedy: "sunny vault status has the details")
        guard let decoded = JSON.decode(Answer.self, Array(answer.line.utf8)) else {
            throw noAnswer(try address())
        }
        return decoded
    }
}
