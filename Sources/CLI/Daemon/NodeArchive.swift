import Archive
import CommandKit
import ConfigText
import Environment
import Glibc
import Logging
import Node
import Primitives
import Settings
import Telemetry

extension NodeFile {
    /// Nil without backups. The record shares the first worker, and the destination gets the last.
    func keyringCopies(
        _ archive: (any ObjectStore)?, _ vault: NodeVault, on workers: [any BlockingWorker]
    ) throws(CommandFailure) -> NodeEnvironment.KeyringCopies? {
        guard let archive, let shared = workers.first, let own = workers.last else { return nil }
        let record = KeptKeyring(archive, cluster: clusterName, vault: vault)
        return (record, shared, try keyringDestination(isNode: true), own)
    }

    /// The destination of a node that starts; nil without one. A thread watches it from now on,
    /// also while the node leads no shard.
    func openArchive(_ vault: NodeVault, metrics: MetricRegistry, logger: Logger)
        throws(CommandFailure) -> (any ObjectStore)?
    {
        guard let backup else { return nil }
        let objects = try backup.open(dataFolder: configuration.dataDirectory, isNode: true)
        let kept = KeptKeyring(objects, cluster: backup.options.cluster, vault: vault)
        let isUp = metrics.gauge(
            "sunny_backup_destination_up", "1 while the node can read its destination.")
        let isCurrent = metrics.gauge(
            "sunny_keyring_copy_current", "1 while the keyring in the safe has the current keys.")
        // The alert on it does not wait, and the first answer may take a while.
        isUp.set(1)
        let pause = UInt32(clamping: min(backup.options.interval.wholeMilliseconds, 60_000) * 1000)
        startThread {
            var wasUp = true
            while true {
                do {
                    isCurrent.set(try kept.isCurrent() ? 1 : 0)
                    if !wasUp { logger.info("backup destination available again") }
                    wasUp = true
                } catch {
                    if wasUp {
                        logger.error(
                            "backup destination unavailable", metadata: ["reason": "\(error)"])
                    }
                    wasUp = false
                }
                isUp.set(wasUp ? 1 : 0)
                usleep(pause)
            }
        }
        return objects
    }
}
