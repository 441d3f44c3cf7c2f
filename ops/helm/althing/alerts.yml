# Alerts for members of Althing. docs/reference/metrics.md explains the metrics; the annotation `runbook` says what to do.
# The selector assumes scrape jobs whose names begin with "althing".
groups:
  - name: althing-availability
    rules:
      - alert: AlthingMemberDown
        expr: up{job=~"althing.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          runbook: "The last line of its log has the reason. Exit code 2: wrong flag. 3: its data or its peers refuse the start. 70: fatal error while running. If the member runs, Prometheus' page Targets shows the error, such as 401 for a wrong password."
      - alert: AlthingMajorityLost
        expr: sum by (job) (up{job=~"althing.*"} == bool 1) * 2 <= count by (job) (up{job=~"althing.*"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: no majority of the members is up, and writes fail"
          runbook: "Start the missing members; the cluster serves as soon as a majority runs. Restore a backup only if their disks are lost."
      - alert: AlthingNoLeader
        expr: etcd_server_has_leader{job=~"althing.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          runbook: "Its log shows the requested votes, the refusals and their reasons. If only this member has no leader, it is isolated: see althing_peer_connected."
      - alert: AlthingApplyStuck
        expr: althing_apply_stuck{job=~"althing.*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is stuck and applies no writes"
          runbook: "event=apply_stuck in its log names the command and the next step. If only this member is stuck, restart it."
      - alert: AlthingApplyBlocked
        expr: althing_apply_blocked{job=~"althing.*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} applies no writes, because the command {{ $labels.name }} kills or hangs it"
          runbook: "Run `ctl doctor`. If all members name this command, stop the client that sends it, and run `ctl skip-command` with it."
      - alert: AlthingCommandFailed
        expr: increase(althing_apply_failures_total{job=~"althing.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a command has failed because of a defect"
          runbook: "Its changes were taken back, and the members have compared their states. Report the line event=apply_failed of the log."
      - alert: AlthingManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job=~"althing.*"}[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} leader changes in 15 minutes"
          runbook: "Look for slow syncs, long tasks of the core thread, pauses of the machine and packet loss, or raise --election-timeout."
      - alert: AlthingPeerLinkDown
        expr: althing_peer_connected{job=~"althing.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no {{ $labels.lane }} connection to member {{ $labels.To }}"
          runbook: "If that member is up, check DNS names, firewalls and certificates between the two members; both logs contain refused connections."
      - alert: AlthingPeerBehind
        expr: althing_peer_lag_entries{job=~"althing.*"} > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "member {{ $labels.To }} is {{ $value | humanize }} log entries behind"
          runbook: "It is too slow: check its disk and its apply lag. Until it has caught up, it cannot replace a failed member."
      - alert: AlthingBackupOutOfDate
        expr: time() - max by (job) (althing_backup_last_success_timestamp_seconds{job=~"althing.*"}) > 600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the backup cannot restore any moment of the last 10 minutes"
          runbook: "event=backup_failed in the leader's log has the cause. `ctl backup list` shows the moments that can be restored. See docs/operate/runbooks.md."
      - alert: AlthingBackupFailing
        expr: increase(althing_backup_failures_total{job=~"althing.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has failed to use the backup storage, or has found that objects are lost"
          runbook: "event=backup_failed in its log has the cause. If objects are lost, check that the storage is still mounted: new backups may be going to the local disk."
      - alert: AlthingBackupStopped
        expr: max by (job) (althing_backup_stopped{job=~"althing.*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: backups have stopped, because the backup has writes that the cluster lacks"
          runbook: "Restore the backup, or move it away to keep the cluster's data. See docs/operate/backup.md."
      - alert: AlthingBackupNotShared
        expr: althing_backup_unseen{job=~"althing.*"} > 0 and on (job) time() - max by (job) (althing_backup_last_success_timestamp_seconds{job=~"althing.*"}) < 120
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not see the leader's backups, which may be lost with the leader's machine"
          runbook: "Let --backup-to name one folder or bucket that all members share, and check the mounts."
      - alert: AlthingStandbyStopped
        expr: max by (job) (althing_standby_stopped{job=~"althing.*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the standby has stopped, and may hold the only copy of some writes"
          runbook: "`ctl standby status` at the standby shows the cause and your choices. See docs/operate/standby.md."
      - alert: AlthingStandbyBehind
        expr: max by (job) (althing_standby_lag_seconds{job=~"althing.*"}) > 30 or max by (job) (althing_standby_lag_seconds{job=~"althing.*"}) < 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the standby is more than 30 s behind its source, or has no copy of it"
          runbook: "`ctl standby status` at the standby shows the cause. If the primary is lost, see docs/operate/standby.md."
      - alert: AlthingStandbyDiffers
        expr: max by (job) (althing_standby_diverged{job=~"althing.*"}) > 0 or max by (job) (increase(althing_standby_mismatches_total{job=~"althing.*"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the primary's log has led to another state at the standby"
          runbook: "The standby has stopped, and a restore may be wrong too. Check that both sites run the same version, and run `ctl backup drill`."
      - alert: AlthingStandbySilent
        expr: min by (job, standby) (althing_standby_report_age_seconds{job=~"althing.*"}) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the standby {{ $labels.standby }} no longer reads from this primary"
          runbook: "Check the standby and the link between the sites. A standby that was removed is forgotten after a day."
      - alert: AlthingPrimaryRetired
        expr: max by (job) (althing_site_role{job=~"althing.*", role="retired"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: this cluster has retired as the primary, and accepts no writes"
          runbook: "Send clients to the primary that `ctl standby status` names. Then make this cluster its standby with `ctl standby rejoin`."
      - alert: AlthingOldPrimaryUnconfirmed
        expr: max by (job) (althing_standby_old_primary_unconfirmed{job=~"althing.*"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the old primary has not confirmed that it has retired"
          runbook: "Keep clients away from the old primary. If it is gone for good, restart the members without --standby-of."
      - alert: AlthingMigrationFollowerGone
        expr: min by (job, name) (althing_migration_report_age_seconds{job=~"althing.*"}) > 30
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the follower of the migration {{ $labels.name }} has stopped, so changes are not copied"
          runbook: "Start `ctl migrate follow` again. Copies of service instances expire two minutes after the follower has stopped, unless it had another --keep."
      - alert: AlthingMigrationStopped
        expr: max by (job, name) (althing_migration_stopped{job=~"althing.*"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the migration {{ $labels.name }} has stopped, because one side is empty, older or another system"
          runbook: "Nothing is copied or deleted until you decide. `ctl migrate status` shows what has happened, and your choices."
      - alert: AlthingMigrationBehind
        expr: min by (job, name) (althing_migration_lag_seconds{job=~"althing.*"}) > 30 and min by (job, name) (althing_migration_report_age_seconds{job=~"althing.*"}) <= 30 unless on (job, name) althing_migration_phase{job=~"althing.*", phase="copying"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the migration {{ $labels.name }} is {{ $value | humanizeDuration }} behind"
          runbook: "`ctl migrate status` shows the problem of the follower, such as a source that does not respond."
      - alert: AlthingMigrationStrayWrites
        expr: max by (job, name) (althing_migration_stray_writes{job=~"althing.*"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: clients write to the source of the migration {{ $labels.name }} after the switch"
          runbook: "`ctl migrate status` names the writes. Point these clients at the cluster."
      - alert: AlthingProtocolErrors
        # The second condition keeps a few errors of an almost unused protocol from firing.
        expr: sum by (job, protocol) (rate(althing_protocol_errors_total{job=~"althing.*"}[5m])) / sum by (job, protocol) (rate(althing_protocol_requests_total{job=~"althing.*"}[5m])) > 0.05 and sum by (job, protocol) (increase(althing_protocol_errors_total{job=~"althing.*"}[5m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the cluster cannot serve {{ $value | humanizePercentage }} of the requests of the protocol {{ $labels.protocol }}"
          runbook: "`ctl load` shows the errors and their clients, and `ctl doctor` the usual causes: no leader, overload, or a limit of a team."
  - name: althing-monitoring
    rules:
      - alert: AlthingNotScraped
        expr: absent(up{job=~"althing.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus scrapes no member, so no other alert can fire"
          runbook: "Add a scrape job whose name begins with althing. See docs/operate/monitor.md."
      - alert: AlthingMemberNotScraped
        expr: max by (job) (sum by (job, instance) (althing_members{job=~"althing.*"})) - count by (job) (up{job=~"althing.*"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: Prometheus does not know {{ $value }} of the members"
          runbook: "Add each member of `ctl member list` to the targets of this job."
      - alert: AlthingMetricsMissing
        expr: up{job=~"althing.*"} == 1 unless on (job, instance) etcd_server_has_leader{job=~"althing.*"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} responds, but Prometheus has none of its metrics"
          runbook: "Check that the target is a member, that its path is /metrics, and that no rule in metric_relabel_configs drops the samples."
      - alert: AlthingMetricsHidden
        # A member without a leader cannot check a password, and has an alert of its own.
        expr: althing_metrics_complete{job=~"althing.*"} == 0 and on (job, instance) etcd_server_has_leader{job=~"althing.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} hides the samples about consumer groups, teams, stacks and migrations, so their alerts cannot fire"
          runbook: "Let Prometheus log in as a user with READ on althing/metrics. See docs/operate/monitor.md."
  - name: althing-latency
    rules:
      - alert: AlthingJournalSyncSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"althing.*"}[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the p99 latency of journal syncs is {{ $value | humanizeDuration }}"
          runbook: "The disk is slow or shared. Put the journal on its own disk (--wal-dir)."
      - alert: AlthingApplyLag
        expr: althing_apply_lag_entries{job=~"althing.*"} > 1000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize }} committed entries to apply"
          runbook: "Reads through this member are delayed. Look for large transactions and deletions, and at the task times of the apply thread."
      - alert: AlthingWritesSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(althing_write_stage_seconds_bucket{job=~"althing.*",stage="commit"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the p99 commit latency of writes is {{ $value | humanizeDuration }}"
          runbook: "Compare the stage `journal`: if it is fast, the network or the disks of other members are slow."
      - alert: AlthingWritesPileUp
        expr: althing_queue_length{job=~"althing.*",queue="writes"} > 20000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanize }} writes are queued"
          runbook: "From about 80000 queued writes on, the clients that send most are told to try later. Look at the write latency by stage, and find the clients that write most."
  - name: althing-space
    rules:
      - alert: AlthingQuotaFillingUp
        expr: althing_feature_until_full_seconds{job=~"althing.*"} < 3 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the feature {{ $labels.feature }} reaches its quota in {{ $value | humanizeDuration }}"
          runbook: "The time assumes the present rate of growth. `ctl doctor` names the largest users and the next step."
      - alert: AlthingQuotaNear
        expr: althing_feature_quota_used_bytes{job=~"althing.*"} / althing_feature_quota_bytes{job=~"althing.*"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the feature {{ $labels.feature }} uses {{ $value | humanizePercentage }} of its quota"
          runbook: "At 100 % this feature refuses new data. Delete data, or raise --feature-quota-bytes on all members. For etcd's keys, compact or raise --quota-backend-bytes. `ctl doctor` names the largest users."
      - alert: AlthingFeatureFull
        # No duration, and a margin: a feature at its quota falls slightly below it whenever some data expires.
        expr: althing_feature_quota_used_bytes{job=~"althing.*",feature!="etcd"} / althing_feature_quota_bytes{job=~"althing.*"} > 0.99
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the feature {{ $labels.feature }} is full and refuses new data"
          runbook: "Delete some of its data, or raise --feature-quota-bytes on all members. The feature recovers by itself, and the other features are not affected."
      - alert: AlthingDiskFillingUp
        expr: althing_disk_until_full_seconds{job=~"althing.*"} < 3 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the disk of its {{ $labels.directory }} directory is full in {{ $value | humanizeDuration }}"
          runbook: "The time assumes the present rate of growth. Free space, or enlarge the disk. `ctl doctor --all` shows the size of each feature."
      - alert: AlthingMemoryNear
        expr: althing_budget_held_bytes{job=~"althing.*",budget="leases"} / althing_budget_max_bytes{job=~"althing.*",budget="leases"} > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the heap that leases may take"
          runbook: "At 100 % new leases are refused. Find the client that leaks leases, or give all members more heap."
      - alert: AlthingHeapNearlyFull
        # Garbage fills a healthy heap too, but each collection then frees it.
        expr: min_over_time(jvm_memory_used_bytes{job=~"althing.*"}[10m]) / jvm_memory_max_bytes{job=~"althing.*"} > 0.9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the heap has stayed in use for 10 minutes"
          runbook: "The member exits when its heap is full. Give it more heap; see docs/operate/sizing.md. althing_budget_held_bytes shows which pool holds the most."
      - alert: AlthingGarbageCollectionBusy
        expr: sum by (job, instance) (rate(jvm_gc_collection_seconds_total{job=~"althing.*"}[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on collecting garbage"
          runbook: "Its heap is too small for the load. Give it more heap; see docs/operate/sizing.md. `ctl load` shows the busiest clients."
      - alert: AlthingTeamQuotaNear
        expr: max by (job, user) (althing_user_stored_bytes{job=~"althing.*"}) / max by (job, user) (althing_user_limit{job=~"althing.*",limit="stored-bytes"} > 0) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.user }} stores {{ $value | humanizePercentage }} of its limit stored-bytes"
          runbook: "At 100 % its new data is refused. `ctl space` shows its largest prefixes. Delete data, or raise the limit; see docs/operate/teams.md."
      - alert: AlthingTeamThrottled
        expr: max by (job, user) (max_over_time(althing_user_slowed_recently{job=~"althing.*"}[2m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a limit has been delaying or refusing the requests of {{ $labels.user }} for 10 minutes"
          runbook: "`ctl limit usage` shows the limit, and `ctl load` the client. Fix the client, or raise the limit; see docs/operate/teams.md."
      - alert: AlthingNoSpace
        expr: althing_alarms{job=~"althing.*",alarm="NOSPACE"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the quota of etcd's keys is used up, and puts are refused"
          runbook: "Delete keys and compact (`ctl compact REVISION`), and set --auto-compaction-retention. The alarm clears automatically. If a client has raised it, run `ctl alarm disarm`."
      - alert: AlthingDiskFull
        expr: althing_alarms{job=~"althing.*",alarm="DISKFULL"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the disk of a member is nearly full"
          runbook: "Writes are refused if no majority has space. Compact (`ctl compact REVISION`), or free space on its disk. The alarm clears automatically."
      - alert: AlthingDiskSick
        expr: althing_disk_state{job=~"althing.*",state!="ok"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has stepped aside, because the state of its disk is {{ $labels.state }}"
          runbook: "`event=disk_sick` in its log has the cause. Free space or repair the disk. The member returns by itself."
      - alert: AlthingCorrupt
        expr: althing_alarms{job=~"althing.*",alarm="CORRUPT"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: members have different data, and writes are refused"
          runbook: "Compare althing_state_hash of the members at equal index, and replace the one that differs."
      - alert: AlthingDiskNearlyFull
        expr: althing_disk_free_bytes{job=~"althing.*"} < 2e9
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on the disk of its {{ $labels.directory }} directory"
          runbook: "At 1 GiB new data is refused. Compact, free space, or enlarge the disk."
      - alert: AlthingClockWrong
        expr: abs(althing_clock_error_seconds{job=~"althing.*"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the clock differs from those of the majority by {{ $value | humanizeDuration }}"
          runbook: "The cluster ignores this clock. Set it, and check the machine's NTP service."
      - alert: AlthingClockJumpHeld
        expr: max by (job) (althing_cluster_time_behind_seconds{job=~"althing.*"}) > 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the clocks have jumped ahead by {{ $value | humanizeDuration }}, and the cluster follows within ten minutes"
          runbook: "If the clocks are wrong, set them now: delayed messages are delivered by the new time. If they are right, wait, or run `ctl accept-clock-jump`."
      - alert: AlthingClusterTimeAhead
        expr: min by (job) (althing_cluster_time_behind_seconds{job=~"althing.*"}) < -60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the cluster's time is ahead of the members' clocks"
          runbook: "The clocks were set back: check NTP. Delays and time-outs keep their length; see docs/operate/troubleshooting.md."
      - alert: AlthingDatacenterStopped
        expr: max by (job, datacenter) (althing_datacenter_stopped{job=~"althing.*"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the copy of the data centre {{ $labels.datacenter }} has stopped, because its source has another history"
          runbook: "`ctl datacenters` shows the cause and your choices. See docs/use/datacenters.md."
      - alert: AlthingDatacenterOutdated
        expr: althing_datacenter_age_seconds{job=~"althing.*"} > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an outdated copy of the services in the data centre {{ $labels.datacenter }}"
          runbook: "`ctl datacenters` shows why it cannot be followed."
      - alert: AlthingTransactionsStuck
        expr: max by (job) (althing_transactions_stuck_branches{job=~"althing.*"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: branches of transactions whose calls keep failing: {{ $value }}"
          runbook: "`ctl tx list --stuck` shows the transactions, and `ctl tx show ID` the last response of the participant."
      - alert: AlthingConsumersBehind
        expr: max by (job, topic, group) (althing_group_waiting_messages{job=~"althing.*"}) > 10000 and max by (job, topic, group) (deriv(althing_group_waiting_messages{job=~"althing.*"}[10m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the consumer group {{ $labels.group }} lags {{ $value }} messages behind in {{ $labels.topic }}, and the lag grows"
          runbook: "`ctl group list` shows whether it has consumers. Start more of them, or let each process more messages at a time."
      - alert: AlthingDeadLetters
        expr: max by (job, group) (althing_group_dead_letters{job=~"althing.*"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: messages that no consumer of {{ $labels.group }} could process: {{ $value }}"
          runbook: "`ctl topic read {{ $labels.group }}.dead-letters` shows their errors. Then use `ctl group replay` or `ctl group discard`."
      - alert: AlthingStateLockOld
        expr: max by (job) (althing_stack_oldest_lock_seconds{job=~"althing.*"}) > 7200
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a state of Terraform has been locked for {{ $value | humanizeDuration }}"
          runbook: "`ctl state list --locked` shows the holder, and `ctl state unlock NAME` releases the lock."
      - alert: AlthingApplyInterrupted
        expr: max by (job) (althing_stacks_interrupted{job=~"althing.*"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: stacks with an interrupted apply: {{ $value }}"
          runbook: "`ctl state list` names them. Run `ctl stack recover` in the folder of each."
      - alert: AlthingStackDrifted
        expr: max by (job, stack) (althing_stack_drifted_resources{job=~"althing.*"} + althing_stack_drift_check_failed{job=~"althing.*"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the stack {{ $labels.stack }} has drifted, or its check fails"
          runbook: "`ctl state drift {{ $labels.stack }}` shows the difference or the error."
  - name: althing-access
    rules:
      - alert: AlthingCertificateEnds
        expr: althing_certificate_end_timestamp_seconds{job=~"althing.*"} - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a certificate or an authority for {{ $labels.side }} connections expires in {{ $value | humanizeDuration }}"
          runbook: "`ctl doctor` names the certificate. Replace the files; members read those for clients and peers without a restart."
      - alert: AlthingMasterKeyUnusable
        expr: althing_master_key_unusable{job=~"althing.*"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the master key {{ $labels.master_key }} is wrong or missing"
          runbook: "Copy that key into the file of --secret-keys. event=master_key_unusable in its log has the details."
      - alert: AlthingClientsRefused
        expr: increase(althing_client_connections_refused_total{job=~"althing.*"}[5m]) > 0 or increase(althing_answers_refused_total{job=~"althing.*"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses clients to protect its resources"
          runbook: "docs/reference/limits.md lists the limits; the log contains the client's address."
