import Archive
import Cluster
import Gateway
import Journal
import Keyring
import MerchantAPI
import Primitives
import Queries
import Recovery
import StateStore
import Telemetry
import Topology
import Treasury

/// The metrics that are read from a node's parts on request, and so cost nothing in between.
package actor NodeMetrics: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// In Prometheus' text format 0.0.4.
    package func presentMetrics() async -> String {
        let found = MetricRegistry()
        await reportWork(found)
        await reportCluster(found)
        await reportVault(found)
        await PackStore(node).reportPacks(found)
        await node.edges.reportMetrics(found)
        await node.aside.reportMetrics(found)
        await node.reputation.reportMetrics(found)
        let requests = await node.service.requestCounts.map {
            "sunny_api_requests_total{route=\"\($0.route)\",status_class=\"\($0.statusClass)xx\"}"
                + " \($0.count)\n"
        }
        return found.exposition() + "# HELP sunny_api_requests_total Answers of the API.\n"
            + "# TYPE sunny_api_requests_total counter\n" + requests.joined()
    }

    private func reportWork(_ found: MetricRegistry) async {
        let work = await node.workCounts
        found.report("sunny_ready", "1 while /readyz answers 200.", await node.isReady())
        found.report(
            "sunny_api_requests_in_flight", "Requests without an answer yet.",
            await node.service.requestsInFlight)
        found.report(
            "sunny_unreachable_handovers_total",
            "Leaderships handed over because this node could not reach a counterpart.",
            await cluster.reach.moveCount)
        let slow = SlowPart.allCases.map { ($0.rawValue, cluster.isSlowed(by: $0) ? 1 : 0) }
        found.report(
            "sunny_node_slow", "1 while this node leaves its leaderships to quicker peers.",
            by: "part", Dictionary(uniqueKeysWithValues: slow))
        found.report("sunny_journal_syncs_total", "Syncs of the journal.", work.journalSyncs)
        found.report(
            "sunny_journal_bytes_total", "Bytes written to the journal.", work.journalBytes)
        found.report(
            "sunny_journal_entries_total", "Entries written to the journal.", work.journalEntries)
        found.report(
            "sunny_state_statements_total", "SQL statements of the state store.", work.statements)
        found.report(
            "sunny_state_transactions_total", "SQL transactions of the state store.",
            work.transactions)
        found.report(
            "sunny_state_compact", "1 once all rows are compact rows.",
            ![.wide, .moving].contains(node.store.layout))
        found.report(
            "sunny_state_rows_moved_total", "Rows converted to a newer layout.",
            node.store.counts.rowsMoved)
    }

    private func reportCluster(_ found: MetricRegistry) async {
        let (status, backlog) = (await node.clusterStatus(), await router.backlog())
        func sum(_ count: (ShardStatus) -> Int) -> Int {
            status.groups.reduce(0) { $0 + count($1) }
        }
        func byPeer(_ value: (MemberID) -> Int) -> [String: Int] {
            status.members.peers.reduce(into: [:]) { $0[$1.name] = value($1.id) }
        }
        ClusterHealth(status).report(to: found)
        let unfitness = status.unfit[cluster.seat.member]
        found.report(
            "sunny_cluster_version", "The cluster version.",
            cluster.version.rawValue)
        found.report(
            "sunny_disk_full", "1 while the data folder's disk is full.", unfitness == .diskIsFull)
        found.report(
            "sunny_clock_off", "1 while this node's clock differs from its peers'.",
            unfitness == .clockIsOff)
        found.report(
            "sunny_shards_led", "Shards that this node leads.",
            status.shards.count { $0.isServing })
        found.report(
            "sunny_shards_without_leader",
            "Shards whose leader, if any, does not answer this node.",
            await router.serviceGaps().count { $0.gap == .noLeader })
        found.report(
            "sunny_leader_changes_total", "Leader changes of the shard that had the most.",
            status.shards.map(\.leaderChangeCount).max() ?? 0)
        found.report(
            "sunny_state_windows_compared_total",
            "Checksums of the state that were compared with a peer's.",
            sum(\.comparedWindowCount))
        found.report(
            "sunny_state_differences_total", "Checksums of the state that differed from a peer's.",
            sum(\.differenceCount))
        found.report(
            "sunny_peer_link_up", "1 while a peer is connected, or runs and needs no connection.",
            by: "peer",
            byPeer { status.connected.contains($0) ? 1 : 0 })
        found.report(
            "sunny_replication_lag_entries", "Entries that a peer lacks, at the leader.",
            by: "peer", byPeer { peer in sum { Int($0.lags[peer] ?? 0) } })
        let snapshots = status.groups.flatMap(\.snapshots)
        func bySide(_ value: (SnapshotProgress) -> UInt64) -> [String: Int] {
            snapshots.reduce(into: ["sender": 0, "receiver": 0]) { sums, one in
                // A peer names the size, so the sum is bounded.
                sums[one.recipient == nil ? "receiver" : "sender"]? += Int(min(value(one), 1 << 48))
            }
        }
        found.report(
            "sunny_snapshot_remaining_bytes",
            "Bytes of snapshots left to transfer, as sender or receiver.",
            by: "side", bySide { $0.remainingByteCount })
        found.report(
            "sunny_snapshot_missing_room_bytes", "Disk space that this node lacks for snapshots.",
            by: "side", bySide { UInt64($0.missingByteCount) })
        found.report(
            "sunny_queue_size", "Work that waits in each queue.", by: "queue",
            [
                "payments": backlog.paymentCount, "proposals": sum(\.proposalCount),
                "unapplied": sum { Int($0.commitIndex) - Int($0.appliedIndex) },
                "unwritten": sum(\.unwrittenCount), "background": backlog.backgroundCount,
            ])
        found.report(
            "sunny_reversals_open", "Waiting reversals, at the leader.",
            backlog.reversalCount)
        var retried = backlog
        retried.add(.books, failingFor: await node.clearing.longestFailure())
        found.report(
            "sunny_retry_seconds",
            "The longest time for which work has been retried without success.",
            by: "work", retried.retrySeconds)
        found.report(
            "sunny_deferred_payments", "Offline payments without an outcome, at the leader.",
            backlog.deferredCount)
        found.report(
            "sunny_webhook_backlog", "Events that await delivery, at the leader.",
            backlog.webhookCount)
        reportMail(found, backlog)
        found.report(
            "sunny_sanctions_hits", "Undecided sanctions hits, at the leader.",
            backlog.sanctionsHitCount)
        found.report(
            "sunny_restore_doubts", "Links, accounts and banks with an open window of doubt.",
            backlog.doubtCount)
        found.report(
            "sunny_retention_overdue",
            "Shards led here that have had no retention pass for two days.",
            backlog.overdueRetentionCount)
        found.report(
            "sunny_terminals_used_percent",
            "Use of the fullest terminal pool among the shards led here.",
            by: "link", backlog.terminalPercents)
        reportBilling(found, backlog)
        reportMerchants(found, backlog)
        await reportSearches(found)
        await reportBackups(found, archiveLag: backlog.archiveLag)
    }

    private func reportMail(_ found: MetricRegistry, _ backlog: GatewayBacklog) {
        found.report(
            "sunny_mail_backlog", "Queued mails in the leader's memory.", backlog.mailCount)
        found.report(
            "sunny_mail_outage_seconds", "The time for which mail has found no relay.",
            Int(backlog.mailOutage.components.seconds))
    }

    private func reportBilling(_ found: MetricRegistry, _ backlog: GatewayBacklog) {
        found.report(
            "sunny_billing_overdue",
            "Live renewals and invoices that are over ten minutes late, up to 1,000 a shard.",
            backlog.overdueBillingCount)
        found.report(
            "sunny_invoices_held", "Invoices that a restore has held back, at the leader.",
            backlog.heldInvoiceCount)
        found.report(
            "sunny_invoices_refused",
            "Invoices whose attempt the gateway or a processor account has refused, at the leader.",
            backlog.refusedInvoiceCount)
    }

    private func reportMerchants(_ found: MetricRegistry, _ backlog: GatewayBacklog) {
        found.report(
            "sunny_merchants_high_dispute_rate",
            "Merchants with a high dispute rate and no payout hold, at the leader.",
            by: "mode", backlog.disputeRateCounts)
        found.report(
            "sunny_merchants_volume_jump",
            "Merchants with a jump in volume and no payout hold, at the leader.",
            by: "mode", backlog.volumeJumpCounts)
    }

    private func reportSearches(_ found: MetricRegistry) async {
        let searches = await router.searchFigures()
        found.report(
            "sunny_search_index_bytes", "Memory of the search indexes, at the leader.",
            searches.byteCount)
        found.report(
            "sunny_search_indexes_warming",
            "Search indexes that still lack older objects, at the leader.",
            searches.warmingCount)
    }

    private func reportBackups(_ found: MetricRegistry, archiveLag: Duration) async {
        guard node.backups.options != nil else { return }
        let last =
            await router.recordedBackups().map { $0.last?.stamp.seconds ?? 0 }.min() ?? now.seconds
        found.report("sunny_backup_age_seconds", "Time since the last backup.", now.seconds - last)
        found.report(
            "sunny_archive_awaited", "1 while work from before a restart waits for the archive.",
            await node.startGate.obstacle != nil)
        found.report(
            "sunny_archive_lag_seconds", "How long archiving has been failing.",
            archiveLag.components.seconds)
    }

    private func reportVault(_ found: MetricRegistry) async {
        let status = await VaultOperations(node).knownVaultStatus()
        let key = status.keyring.sealing
        found.report(
            "sunny_vault_up", "1 while the node can encrypt and decrypt cards.",
            status.failure == nil)
        found.report("sunny_vault_key_version", "The version of the active data key.", key.number)
        found.report(
            "sunny_vault_key_created_seconds", "When the active data key was created.",
            key.created.seconds)
        let isReplacing = status.custody.hasOldKeys || status.custody.trouble != nil
        found.report(
            "sunny_vault_rotating", "1 during a key rotation.",
            status.keyring.isRotating || isReplacing)
        found.report(
            "sunny_keyring_copy_awaited", "1 while a key rotation waits for a copy of the keyring.",
            status.copy.isAwaited)
        found.report(
            "sunny_keyring_destination_failing",
            "1 while the node cannot use the keyring's destination.", status.copy.failure != nil)
        found.report(
            "sunny_vault_info", "The mechanism that protects the key-encryption key.",
            by: "mechanism",
            [status.custody.place.mechanism: 1])
        found.report(
            "sunny_vault_hsm_key_created_seconds",
            "When the node's HSM key was created; 0 without one.",
            status.custody.place.hsmKey?.created.seconds ?? 0)
        found.report(
            "sunny_vault_encryption_key_created_seconds",
            "When the key-encryption key was first used.",
            status.keyring.wrappingCreated.seconds)
    }
}
