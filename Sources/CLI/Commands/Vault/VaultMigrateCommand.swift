import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Primitives

struct VaultMigrateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "migrate", abstract: "Migrate an older vault to unextractable HSM keys.",
        discussion: """
            EXAMPLE:
              sunny vault migrate --admin 127.0.0.1:8081 --operator ./alice

            The command applies to the jurisdiction of the node that receives it. Each node there \
            makes an unextractable key in its HSM, and protects the key-encryption key with it. It \
            then destroys the extractable key. Payments continue, and shares and backups stay \
            valid. The migration needs cluster version 11, and waits for nodes that are down. It \
            continues if you interrupt the command. Exit code 75 at the timeout.
            """)

    @Option(help: "How long to wait.")
    var timeout = DurationArgument.hours(1)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try KeyReplacement(node: node, output: output, timeout: timeout).run(.migrate)
    }
}

/// Orders new HSM keys or a new key-encryption key, and waits until all nodes have followed.
struct KeyReplacement {
    let node: AdminOption
    let output: OutputOption
    let timeout: DurationArgument

    private static let lookMicroseconds: UInt32 = 250_000

    func run(_ change: VaultKeyInput.Action) throws {
        let end = CivilClock.now.advanced(byMilliseconds: timeout.milliseconds)
        let order: KeyOrder = try node.askVault(change, VaultKeyInput())
        var (told, wasAway): ([String], Bool) = ([], false)
        repeat {
            usleep(Self.lookMicroseconds)
            guard let page: VaultPage = try? node.page("vault") else {
                if !wasAway { output.tellProgress("  the node does not answer") }
                wasAway = true
                continue
            }
            let own = page.nodes.first { $0.name == page.node }
            if wasAway, own.map({ !$0.hasFollowed(order) }) == true {
                // It ended before it had stored the order.
                guard (try? node.askVault(change, VaultKeyInput()) as KeyOrder) != nil else {
                    continue
                }
            }
            wasAway = false
            let waits = page.nodes.compactMap { each in
                each.wait(for: order, like: own).map { "  \(each.name): \($0)" }
            }
            for line in waits where !told.contains(line) { output.tellProgress(line) }
            told = waits
            if waits.isEmpty { return try finish(page, order) }
        } while CivilClock.now < end
        throw CommandFailure(
            .tryAgain, "the keys are not replaced on all nodes after \(timeout.seconds) seconds",
            remedy: "the cluster continues; sunny vault status shows the nodes that it waits for")
    }

    private func finish(_ page: VaultPage, _ order: KeyOrder) throws {
        var lines = [page.nodeTable]
        for member in page.nodes {
            if member.custody?.place == .software {
                lines.append("\(member.name) has the software vault, and stays as it is")
            } else if let key = member.custody?.hsmKey, key.isOperators {
                lines.append(
                    "\(member.name) keeps the operator's key \(key.label): to replace it, name "
                        + "another under vault.pkcs11.key, and restart the node")
            }
        }
        if let wanted = order.encryptionKey {
            guard page.nodes.allSatisfy({ $0.custody?.encryptionKey == wanted }) else {
                throw CommandFailure(
                    .failed,
                    "another rotation has replaced the key-encryption key \(wanted.id), whose "
                        + "shares are void",
                    remedy: "compare the id in sunny vault status with the custodians' shares")
            }
            lines.append(
                "key-encryption key \(wanted.version) (\(wanted.id)) wraps the keyring on all "
                    + "nodes. Run sunny backup keyring, and then destroy the older shares.")
        }
        output.tell(page, lines.joined(separator: "\n\n"))
    }
}

extension VaultPage.Member {
    fileprivate func hasFollowed(_ order: KeyOrder) -> Bool {
        guard let custody else { return false }
        return custody.round >= order.round
            && custody.encryptionKey.version >= order.encryptionKey?.version ?? 0
    }

    /// Nil once the node has carried out the order.
    ///
    /// - Parameter asked: the node with which all have to agree on a new key-encryption key.
    fileprivate func wait(for order: KeyOrder, like asked: Self?) -> String? {
        guard let custody else { return "does not answer" }
        if custody.place == .software { return nil }
        if let trouble = custody.trouble { return trouble }
        let agrees =
            order.encryptionKey == nil || custody.encryptionKey == asked?.custody?.encryptionKey
        guard hasFollowed(order), agrees else { return "waits for its new key" }
        return custody.hasOldKeys ? "has its new key; the old one is not destroyed yet" : nil
    }
}

extension VaultPage {
    /// How each node keeps the key-encryption key.
    var nodeTable: String {
        var table = TextTable("NODE", "MECHANISM", "HSM KEY", "AGE", "PROTECTS", "STATE")
        for node in nodes {
            guard let custody = node.custody else {
                let state =
                    node.version == nil ? "does not answer" : "unknown before cluster version 11"
                table.add(node.name, "-", "-", "-", "-", state)
                continue
            }
            let key = custody.hsmKey
            let state =
                switch custody.place {
                case .software: "software vault"
                case .token: "extractable key: run sunny vault migrate"
                case .protected: custody.hasOldKeys ? "old key not destroyed yet" : "active"
                }
            table.add(
                node.name, custody.mechanism, key?.label ?? "-",
                key.map { "\($0.ageDays)d" } ?? "-",
                custody.encryptionKey.id, custody.trouble ?? state)
        }
        return table.text
    }
}
