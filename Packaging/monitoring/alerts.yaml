# Alert rules for Prometheus. They expect the job sunny, scraped every 15 seconds.
groups:
  - name: sunny
    interval: 15s
    rules:
      - alert: SunnyNodeDown
        expr: up{job="sunny"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. Read the last line of its log."
      - alert: SunnyNodeNotReady
        expr: sunny_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no payments. /readyz says why."
      - alert: SunnyShardWithoutLeader
        expr: min by (job) (sunny_shards_without_leader) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node reaches the leader of a shard. Start a majority of its nodes."
      - alert: SunnyPeerUnreachable
        expr: sunny_peer_link_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no connection to {{ $labels.peer }}."
      - alert: SunnyLeadersChanging
        expr: increase(sunny_leader_changes_total[5m]) > 8
        labels: {severity: warning}
        annotations:
          summary: "A shard keeps changing its leader. Look at the network and the disks."
      - alert: SunnyReplicaBehind
        expr: sum by (job, peer) (sunny_replication_lag_entries) > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} lacks entries. Restart no other node."
      - alert: SunnyReplicasMissing
        # A node that is cut off misses all the others, so every node has to agree.
        expr: min by (job) (sunny_groups_under_replicated) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Shards lack a replica. Run sunny cluster status."
      - alert: SunnyMoveStuck
        expr: max by (job) (sunny_groups_moving) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "Replicas have been moving for six hours. Run sunny cluster status."
      - alert: SunnySplitStuck
        # A series of splits is not stuck while it adds shards.
        expr: |
          max by (job) (sunny_cluster_splits) > 0
          unless max by (job) (changes(sunny_cluster_shards[1h])) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A split does not end. Run sunny cluster status."
      - alert: SunnyReleaseStuck
        expr: max by (job) (sunny_release_under_way) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "A release holds the version and the splits. Run sunny release status."
      - alert: SunnyEdgeDisconnected
        expr: sunny_edge_members{state="connected"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The edge {{ $labels.instance }} reaches no member. /healthz says why."
      - alert: SunnyEdgeFailing
        expr: |
          sum by (job, instance) (rate(sunny_edge_answers_total{
            outcome=~"disconnected|outcome_unknown|revoked|other_jurisdiction|overloaded"}[1m]))
          / sum by (job, instance) (rate(sunny_edge_answers_total[1m])) > 0.01
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "More than 1 % of requests fail at the edge {{ $labels.instance }}."
      - alert: SunnyRequestsShed
        expr: sum by (job, mode) (rate(sunny_requests_shed_total[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests in {{ $labels.mode }} mode are refused under overload. Run sunny top."
      # No other rule fires without its metric. One that was never there cannot vanish.
      - alert: SunnyMetricVanished
        expr: |
          group by (job, metric) (label_replace(last_over_time({__name__=~
            "sunny_(ready|edge_members|backup_age_seconds|lake_lag_seconds|crowdsec_up|pack_feed_up|reconcile_completed_seconds)"
          }[3d]), "metric", "$1", "__name__", "(.+)"))
          unless group by (job, metric) (label_replace({__name__=~
            "sunny_(ready|edge_members|backup_age_seconds|lake_lag_seconds|crowdsec_up|pack_feed_up|reconcile_completed_seconds)"
          }, "metric", "$1", "__name__", "(.+)"))
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "No target has {{ $labels.metric }} any more. Look at the nodes' files."
      - alert: SunnyNodeWithoutBackups
        expr: |
          (last_over_time(sunny_backup_age_seconds[3d]) unless sunny_backup_age_seconds)
          and on (job, instance) sunny_ready
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost backup.destination, and archives nothing."
      - alert: SunnyRequestsFailing
        expr: |
          sum by (job) (rate(sunny_api_requests_total{status_class="5xx"}[1m]))
          / sum by (job) (rate(sunny_api_requests_total[1m])) > 0.01
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "More than 1 % of requests fail. Run sunny cluster status."
      - alert: SunnyRequestsSlow
        expr: |
          histogram_quantile(0.9, sum by (job, le) (rate(sunny_api_request_seconds_bucket[1m])))
          > 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A tenth of the requests take more than 2 s. Their traces say where."
      - alert: SunnyAcquirerDown
        expr: max by (job, link, region) (sunny_link_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.link }} is not signed on in {{ $labels.region }}."
      - alert: SunnyAcquirerSilent
        expr: |
          sum by (job, link) (rate(sunny_link_outcomes_total{outcome="unanswered"}[1m]))
          / sum by (job, link) (rate(sunny_link_outcomes_total[1m])) > 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.link }} leaves messages unanswered. Consider sunny links drain."
      - alert: SunnyAcquirerDeclining
        expr: |
          sum by (job, link) (rate(sunny_link_outcomes_total{outcome="declined"}[1m]))
          / sum by (job, link) (rate(sunny_link_outcomes_total[1m])) > 0.8
          and sum by (job, link) (rate(sunny_link_outcomes_total[1m])) > 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.link }} declines nearly everything."
      - alert: SunnyProcessorRefusing
        expr: sum by (job, link, trouble) (rate(sunny_link_troubles_total[2m])) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.link }}: {{ $labels.trouble }}. See the log, or run sunny links check."
      - alert: SunnyNotificationsRefused
        # Strangers can forge notifications, so only a link that acknowledges none counts.
        expr: |
          sum by (job, link) (rate(sunny_link_notifications_total[10m])) > 0
          unless sum by (job, link)
            (rate(sunny_link_notifications_total{outcome="acknowledged"}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "All notifications of {{ $labels.link }} are refused. Check its notice secret."
      - alert: SunnyReversalsOpen
        expr: sum by (job) (sunny_reversals_open) > 0
        for: 90s
        labels: {severity: warning}
        annotations:
          summary: "Reversals wait for an acquirer, and customers may see charges meanwhile."
      - alert: SunnyWorkRepeated
        # A bank may answer a payout's order only in its next statement.
        expr: |
          max by (job, work) (sunny_retry_seconds{work!="payout"}) > 900
          or max by (job, work) (sunny_retry_seconds{work="payout"}) > 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.work }} is repeated in vain. See the log, and sunny links check."
      - alert: SunnyPaymentsDeferred
        expr: sum by (job) (sunny_deferred_payments) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The queue of offline payments does not empty, and they expire. Check the links."
      - alert: SunnyWebhookBacklog
        expr: sum by (job) (sunny_webhook_backlog) > 250
        for: 1m
        labels: {severity: info}
        annotations:
          summary: "Events wait for merchants' endpoints."
      - alert: SunnyDiskFull
        expr: sunny_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full."
      - alert: SunnyDiskSlow
        expr: histogram_quantile(0.5, rate(sunny_journal_sync_seconds_bucket[1m])) > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A sync takes more than 100 ms at {{ $labels.instance }}."
      - alert: SunnyClockOff
        expr: sunny_clock_off == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others. Set it."
      - alert: SunnyVaultDown
        expr: sunny_vault_up == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach its HSM, and rejects cards."
      - alert: SunnyDiskLow
        expr: sunny_disk_free_bytes / sunny_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is 85 % full."
      - alert: SunnySnapshotLacksRoom
        expr: max_over_time(sunny_snapshot_missing_room_bytes[1m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} has no room for a snapshot, so a replica stays
            missing.
      - alert: SunnyBackupOld
        expr: sunny_backup_age_seconds > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The last backup is older than a day. Run sunny backup create."
      - alert: SunnyArchiveBehind
        expr: sunny_archive_lag_seconds > 120
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot archive its log. Its own log says why."
      - alert: SunnyWorkWaitsForArchive
        expr: sunny_archive_awaited == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            Captures, refunds, payouts and webhooks wait, as {{ $labels.instance }} has not read the
            archive since its start. sunny cluster status says why.
      - alert: SunnyLakeBehind
        expr: sunny_lake_lag_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "The lake is five minutes old. Does sunny lake export run? Its log says more."
      - alert: SunnyBackupDestinationDown
        expr: sunny_backup_destination_up == 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read backup.destination. Is its volume mounted?"
      - alert: SunnyKeyringCopyOld
        expr: sunny_keyring_copy_current == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The kept keyring is out of date, and may not open the backups. Run sunny backup keyring.
      - alert: SunnyCertificateEnding
        expr: |
          sunny_certificate_end_seconds - time() < 6 * 3600
          or sunny_certificate_not_after_seconds{certificate!~"node|operator/.*"}
          - time() < 6 * 3600
        labels: {severity: critical}
        annotations:
          summary: >-
            The certificate {{ or $labels.certificate "node" }} of {{ $labels.instance }} ends
            within six hours.
      - alert: SunnyCertificateAging
        expr: |
          (2 * sunny_certificate_not_after_seconds{certificate!~"operator/.*"}
          + sunny_certificate_not_before_seconds) / 3 < time()
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate {{ $labels.certificate }} of {{ $labels.instance }} has less than a
            third of its life left. The node's log says how to renew it.
      # One node that has seen the renewed certificate is enough.
      - alert: SunnyOperatorCertificateAging
        expr: |
          max by (job, certificate) (
            2 * sunny_certificate_not_after_seconds{certificate=~"operator/.*"}
            + sunny_certificate_not_before_seconds
          ) / 3 < time()
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.certificate }} ends soon. Make a new one, or revoke the operator."
      - alert: SunnyFirstStartOffered
        expr: max by (job) (sunny_first_start_offered) == 1
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "A pod with a lost disk could vote twice. Delete the ConfigMap first-start."
      - alert: SunnyStatesDiffer
        expr: increase(sunny_state_differences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica differs from that of {{ $labels.instance }}."
      - alert: SunnyRotationStuck
        expr: sunny_vault_rotating == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "A rotation of keys does not end. Run sunny vault status."
      - alert: SunnyTerminalsLow
        expr: sunny_terminals_used_percent >= 80
        labels: {severity: warning}
        annotations:
          summary: "Terminals run out of STANs. Add some with sunny merchants assign."
      - alert: SunnyBreaks
        expr: |
          sunny_settlement_breaks + sunny_settlement_files_refused > 0
          or sunny_reconcile_breaks > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The books and a partner disagree. Run sunny settlement breaks."
      - alert: SunnyWindowOfDoubt
        expr: sunny_restore_doubts > 0
        labels: {severity: warning}
        annotations:
          summary: "Payouts and refunds wait after a restore. Run sunny backup window."
      - alert: SunnySanctionsHit
        expr: sunny_sanctions_hits > 0
        labels: {severity: warning}
        annotations:
          summary: "Payouts wait for a decision. Run sunny compliance sanctions hits."
      - alert: SunnyCanaryRolledBack
        expr: sunny_canary_rolled_back > 0
        labels: {severity: warning}
        annotations:
          summary: "A canary did harm, and went back. Run sunny release status."
      - alert: SunnyRetentionOverdue
        expr: sunny_retention_overdue > 0
        labels: {severity: warning}
        annotations:
          summary: "Data outlives its period. Run sunny compliance retention show."
      - alert: SunnyReconciliationOld
        expr: time() - sunny_reconcile_completed_seconds > 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "sunny reconcile has not completed for a day."
      # The second part finds a use before the series' first scrape.
      - alert: SunnyDecoyTouched
        expr: |
          max by (job, place) (
            increase(sunny_decoy_touches_total[1h]) > 0
            or (sunny_decoy_touches_total > 0 unless sunny_decoy_touches_total offset 1h)
          )
        labels: {severity: critical}
        annotations:
          summary: "The decoy planted in {{ $labels.place }} was used. Run sunny firewall decoys."
      - alert: SunnyUnusualTraffic
        expr: max by (job) (sunny_traffic_surges) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A merchant's traffic is far above its baseline. Run sunny firewall status."
      - alert: SunnyFirewallRefusing
        expr: sum by (job, cause) (rate(sunny_firewall_requests_total{action="refused"}[5m])) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An attack, or a wrong rule ({{ $labels.cause }}). Run sunny firewall status."
      - alert: SunnyMerchantsLimited
        expr: sum by (job) (rate(sunny_cluster_limit_refusals_total{limit!="address"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Merchants' requests exceed a limit of the cluster. Run sunny firewall limits."
      - alert: SunnyAssessmentDue
        expr: max by (job, assessment) (sunny_assessment_due_seconds) - time() <= 30 * 86400 > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.assessment }} is due in 30 days. Run sunny compliance assessments."
      - alert: SunnyAssessmentOverdue
        expr: max by (job, assessment) (sunny_assessment_due_seconds) <= time()
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.assessment }} is overdue. Run sunny compliance assessments."
      - alert: SunnyRuleSetUnavailable
        expr: increase(sunny_inspections_total{outcome="unavailable"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load the Core Rule Set. Its log says why."
      - alert: SunnyPacksBehind
        expr: sunny_packs_behind > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks an installed pack. Can it reach shard 0?"
      - alert: SunnyPackFeedDown
        expr: sunny_pack_feed_up == 0
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no {{ $labels.pack }} from its feed. See its log."
      - alert: SunnyPackFeedStale
        expr: sunny_pack_feed_stale == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The feed of {{ $labels.pack }} has no recently signed pack."
      - alert: SunnyRulePackExpiring
        expr: max by (job, pack) (sunny_rule_pack_until_seconds) - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The rule pack {{ $labels.pack }} is expired, or will be within two weeks."
      - alert: SunnyRulePackWaiting
        expr: max by (job) (sunny_rule_packs_in_shadow) > 0
        for: 24h
        labels: {severity: warning}
        annotations:
          summary: "A rule pack awaits its promotion: sunny compliance packs list."
      - alert: SunnyCrowdSecDown
        expr: sunny_crowdsec_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read CrowdSec's decisions. Its log says why."
