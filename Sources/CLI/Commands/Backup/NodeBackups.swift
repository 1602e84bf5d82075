import Archive
import CommandKit
import ConfigText
import Environment
import Keyring
import Node
import Recovery
import Settings
import Transport

extension NodeFile {
    /// Gives the vault the newer keys at the keyring's destination. A failure is no error, as the
    /// keyring of the safe may do; if not, reading names the missing key.
    func fetchKeys(into vault: NodeVault, stores: Bool) {
        do {
            guard let destination = try keyringDestination(isNode: false) else { return }
            try vault.fetchKeys(from: destination, stores: stores, random: SystemRandom())
        } catch {
            let reason = (error as? CommandFailure)?.what ?? "\(error)"
            Console.complain("sunny: warning: backup.keyring.destination is not used: \(reason)")
        }
    }

    /// The copies that the keyring's destination gives now; nil without a destination.
    func savedKeyrings() throws(CommandFailure) -> [Keyring]? {
        do { return try keyringDestination(isNode: false)?.copies() } catch {
            throw CommandFailure(
                .unavailable, "the keyring's destination cannot be read: \(error)",
                remedy: "check backup.keyring.destination")
        }
    }

    /// Runs `body` on the backups at this node's destination, and explains its errors.
    func withShelf<Value>(_ vault: NodeVault, _ body: (BackupShelf) throws -> Value)
        throws(CommandFailure) -> Value
    {
        try withDestination {
            try body(
                BackupShelf(
                    $0, RestoringNode(configuration, vault), random: SystemRandom(),
                    now: CivilClock.now))
        }
    }

    func withDestination<Value>(_ body: (any ObjectStore) throws -> Value)
        throws(CommandFailure) -> Value
    {
        guard let backup else {
            throw CommandFailure(
                .badConfiguration, "\(configuration.name) has no destination for backups",
                remedy: "set backup.destination in its configuration file")
        }
        do {
            return try body(backup.open(dataFolder: configuration.dataDirectory, isNode: false))
        } catch let failure as CommandFailure { throw failure } catch let error as ArchiveError {
            throw CommandFailure(
                .failed, "\(error)", at: backup.place,
                remedy: "sunny backup list shows the backups that this cluster's keys can read")
        } catch {
            throw CommandFailure(
                .unavailable, "\(error)", at: backup.place,
                remedy: "check the destination and the free space on this disk, and try again")
        }
    }
}
