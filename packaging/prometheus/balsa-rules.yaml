# Prometheus alerts; list this file under rule_files. The rules expect a job "balsa" with all members of one cluster.
# For several clusters, give each a "cluster" label and add it to every "by" and "on" clause.
groups:
  - name: balsa
    rules:
      - alert: BalsaNoLeader
        expr: max by (job) (balsa_leads) == 0 or max by (job) (up{job="balsa"}) == 0 or absent(up{job="balsa"})
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: The cluster has no leader, or all members are down, so clients cannot write.
          action: "Run 'balsa explain' to see which members are missing. If none responds, check their logs and exit codes."
      - alert: BalsaWritesStalled
        expr: balsa_leads == 1 and balsa_last_index > balsa_applied_index and idelta(balsa_applied_index[5m]) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The leader at {{ $labels.instance }} completes no writes."
          action: "Run 'balsa explain' on it, and check the members' disks."
      - alert: BalsaWritesRejected
        expr: max by (job) (balsa_store_alarms) > 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: The store is full, or a client has raised an alarm, so writes are rejected.
          action: "Run 'balsa explain' for the cause and the remedy; see 'balsa faq the-store-is-full'."
      # The next six rules have the thresholds of the critical alerts in etcd's mixin.
      - alert: BalsaInsufficientMembers
        expr: sum by (job) (up{job="balsa"}) < (count by (job) (up{job="balsa"}) + 1) / 2
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot reach a majority of the members.
          action: "Run 'balsa explain' to see which members are missing."
      - alert: BalsaMemberHasNoLeader
        expr: etcd_server_has_leader == 0 and on (job, instance) up{job="balsa"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The member at {{ $labels.instance }} has no leader, so its clients cannot write."
          action: "Run 'balsa explain' on that member."
      - alert: BalsaRequestsFail
        expr: sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job="balsa", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m])) / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job="balsa"}[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.grpc_method }} requests to {{ $labels.instance }} fail."
          action: "Run 'balsa explain' on that member, and check its log for clients that reach a limit."
      # Needs --metrics=extensive. Locks, elections and the administration service wait by design.
      - alert: BalsaRequestsSlow
        expr: histogram_quantile(0.99, rate(grpc_server_handling_seconds_bucket{job="balsa", grpc_service=~"etcdserverpb.*|balsa.Session", grpc_method!="Defragment", grpc_type="unary"}[5m])) > 0.15
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The slowest 1% of the {{ $labels.grpc_method }} requests to {{ $labels.instance }} take over {{ $value | humanizeDuration }}."
          action: Check the members' disks, CPU usage and network.
      - alert: BalsaDiskSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 1 and on (job, instance) up{job="balsa"}
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The slowest 1% of the log syncs at {{ $labels.instance }} take over {{ $value | humanizeDuration }}."
          action: "Check the disk and its other users; 'balsa doctor' measures its latency."
      - alert: BalsaQuotaAlmostReached
        expr: balsa_store_bytes > 0.95 * balsa_store_bytes_max
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The store at {{ $labels.instance }} has used over 95% of its quota, so writes are about to be rejected."
          action: "Delete keys and then run 'etcdctl compact', or raise the quota; see 'balsa faq the-store-is-full'."
      - alert: BalsaMemberUnhealthy
        expr: balsa_unavailable == 1 or balsa_knows_leader == 0 or balsa_apply_paused == 1 or balsa_snapshot_failing == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The member at {{ $labels.instance }} cannot serve its clients, or cannot save its state."
          action: "Run 'balsa explain' on that member."
      - alert: BalsaMemberIsLearner
        expr: etcd_server_is_learner == 1
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "The member at {{ $labels.instance }} has been a learner for an hour, so it does not vote."
          action: "Run 'balsa member promote', or silence this alert if it should remain a learner."
      - alert: BalsaMemberDown
        expr: up{job="balsa"} == 0 or balsa_up == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The member at {{ $labels.instance }} is unreachable or has stopped."
          action: Check its log and exit code.
      - alert: BalsaDiskFull
        expr: balsa_disk_is_full == 1
        labels:
          severity: critical
        annotations:
          summary: "The disk of the member at {{ $labels.instance }} is full."
          action: Free disk space; the member resumes automatically.
      - alert: BalsaStateDamaged
        expr: balsa_state_damaged == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The member at {{ $labels.instance }} cannot read a part of its data, and has not repaired it."
          action: Run balsa explain to see what the repair waits for, and check the disk.
      - alert: BalsaStoreNearlyFull
        expr: balsa_store_bytes > 0.8 * balsa_store_bytes_max
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The store at {{ $labels.instance }} has used {{ $value | humanize1024 }}B, over 80% of its quota."
          action: "Delete keys and then run 'etcdctl compact'. For a larger quota, the member's log says whether to raise --quota-backend-bytes or to enlarge a volume; either needs a restart."
      - alert: BalsaPeerUnreachable
        expr: balsa_peer_connected == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The member at {{ $labels.instance }} has no connection to member {{ $labels.peer }}."
          action: Check the network and the certificates; both members log the cause.
      - alert: BalsaMemberBehind
        expr: max by (job) (balsa_commit_index) - on (job) group_right () balsa_applied_index > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The member at {{ $labels.instance }} is {{ $value }} entries behind."
          action: Check that member for a slow disk or network.
      - alert: BalsaLeaderChangesOften
        expr: max by (job) (max_over_time(balsa_term[15m]) - min_over_time(balsa_term[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: The leader has changed more than three times in 15 minutes.
          action: "Check for an overloaded machine, a slow disk or packet loss; see 'balsa faq the-leader-changes-often'."
      - alert: BalsaMembersChangeHangs
        expr: max by (job) (balsa_members_changing) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A membership change has been in progress for 30 minutes.
          action: "Run 'balsa member list' and 'balsa explain'."
      - alert: BalsaVersionsDiffer
        expr: count by (job) (count by (job, version) (balsa_build_info)) > 1
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: The members have been running different versions for four hours.
          action: "Finish or revert the rolling upgrade; 'balsa status' shows each member's version."
      - alert: BalsaUpgradePending
        expr: min by (job) (balsa_highest_level) > max by (job) (balsa_cluster_level)
        for: 7d
        labels:
          severity: info
        annotations:
          summary: All members have supported a higher cluster level for a week.
          action: "If you do not need to return to the previous version, take a backup and run 'balsa upgrade'."
      - alert: BalsaClientLimitReached
        expr: rate(balsa_limit_reached_total[5m]) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: "Clients of the member at {{ $labels.instance }} keep reaching the {{ $labels.limit }} limit."
          action: Check its log to identify the clients.
      - alert: BalsaCertificateExpires
        expr: balsa_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "Certificate {{ $labels.serial }} of the {{ $labels.port }} port at {{ $labels.instance }} expires within 14 days, or has expired."
          action: Replace the file; no restart is needed. Remove an old CA from the trusted CA file once it is unused.
      - alert: BalsaAuditLinesDropped
        expr: increase(balsa_audit_lines_dropped_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The audit log of the member at {{ $labels.instance }} is incomplete."
          action: Check its log for the cause. The audit logs of the other members have the same writes.
