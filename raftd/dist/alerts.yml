# Prometheus alert rules for raftd. The label 'why' is the code that 'raftctl why' reports.
groups:
  - name: raftd
    rules:
      # A job counts as a cluster if it had raftd's metrics within a day, if this alert is active for it, or by its name.
      - alert: RaftdAllMembersDown
        expr: >
          (
            max by (job, namespace, cluster) (up)
            and on (job, namespace, cluster) (max_over_time(raftd_has_leader[1d]) or ALERTS{alertname="RaftdAllMembersDown"})
            or max by (job, namespace, cluster) (up{job=~".*raftd.*"}) == 0
          )
          unless on (job, namespace, cluster) raftd_has_leader
        for: 1m
        labels: {severity: page, why: unreachable}
        annotations:
          summary: "All members of {{ $labels.job }} are down, unreachable, or waiting for a repair"
          next: "Run 'raftctl why'. A waiting member also logs what it waits for."
          cause: "unreachable; 'raftctl why --explain unreachable' explains it"
      - alert: RaftdClusterMissing
        expr: >
          max by (job, namespace, cluster) (max_over_time(raftd_has_leader[1d]))
          unless on (job, namespace, cluster) (up or raftd_has_leader)
        for: 2m
        labels: {severity: page, why: unreachable}
        annotations:
          summary: "Service discovery finds no member of {{ $labels.job }}"
          next: "Check that its pods or machines exist, then run 'raftctl why'. If you deleted the cluster, silence this alert for a day."
          cause: "unreachable; 'raftctl why --explain unreachable' explains it"
      - alert: RaftdNoLeader
        expr: max without (instance) (raftd_has_leader) == 0
        for: 10s
        labels: {severity: page, why: quorum_lost}
        annotations:
          summary: "{{ $labels.job }} has no leader, so writes fail"
          next: "Run 'raftctl why'. If it reports quorum_lost, start members until a majority is running."
          cause: "quorum_lost; 'raftctl why --explain quorum_lost' explains it"
      - alert: RaftdMemberDisconnected
        expr: raftd_peer_connected == 0
        for: 1m
        labels: {severity: warning, why: unreachable}
        annotations:
          summary: "{{ $labels.instance }} has no connection to member {{ $labels.peer }}"
          next: "Run 'raftctl why'. It distinguishes a stopped member, a closed port and a broken network."
          cause: "unreachable; 'raftctl why --explain unreachable' explains it"
      # Only the leader reports the margin, so the minimum keeps the alert active when the leader changes. Two voters never have one.
      - alert: RaftdNoMargin
        expr: min by (job, namespace, cluster) (raftd_margin_voters and raftd_voters > 2) < 1
        for: 10m
        labels: {severity: warning, why: unreachable}
        annotations:
          summary: "One more failure of a voter stops the writes of {{ $labels.job }}"
          next: "Stop no member. Run 'raftctl why' to see which voters are down, behind or drained."
          cause: "unreachable; 'raftctl why --explain unreachable' explains it"
      - alert: RaftdLeaderChanges
        expr: increase(raftd_leader_changes_total[10m]) > 3
        labels: {severity: warning, why: leader_unstable}
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value | humanize }} leader changes in 10 minutes"
          next: "Run 'raftctl why --since 15m' to see the reason for each change."
          cause: "leader_unstable; 'raftctl why --explain leader_unstable' explains it"
      - alert: RaftdFollowerBehind
        expr: raftd_peer_lag_entries > 10000
        for: 2m
        labels: {severity: warning, why: behind}
        annotations:
          summary: "Member {{ $labels.peer }} is {{ $value | humanize }} entries behind"
          next: "Run 'raftctl why' to see why the member is behind."
          cause: "behind; 'raftctl why --explain behind' explains it"
      - alert: RaftdSlowDisk
        expr: histogram_quantile(0.99, rate(raftd_log_sync_duration_seconds_bucket[5m])) > 0.5
        for: 2m
        labels: {severity: warning, why: log_writer_queue}
        annotations:
          summary: "The 99th percentile of disk sync latency is {{ $value | humanizeDuration }} on {{ $labels.instance }}"
          next: "Compare with the other members. If only this one is slow, check its disk."
          cause: "log_writer_queue; 'raftctl why --explain log_writer_queue' explains it"
      - alert: RaftdDiskFull
        expr: raftd_disk_full == 1
        labels: {severity: page, why: disk_full}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          next: "Free space on the file system of its data directory. Writes then resume automatically."
          cause: "disk_full; 'raftctl why --explain disk_full' explains it"
      - alert: RaftdStoreFull
        expr: raftd_alarm{code="store_full"} == 1
        labels: {severity: page, why: store_full}
        annotations:
          summary: "The store has reached its quota or its index limit, and rejects puts"
          next: "Run 'raftctl status' to see which. Delete keys and compact, or raise --quota for the data, or the heap for the index, on all members."
          cause: "store_full; 'raftctl why --explain store_full' explains it"

      - alert: RaftdQuotaAlmostReached
        expr: raftd_store_limit_used_ratio{limit="quota"} > 0.8
        for: 2m
        labels: {severity: warning, why: store_full}
        annotations:
          summary: "The store of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota"
          next: "Delete keys and compact, or raise --quota on all members. A disk needs six times that space."
          cause: "store_full; 'raftctl why --explain store_full' explains it"

      - alert: RaftdIndexLimitAlmostReached
        expr: raftd_store_limit_used_ratio{limit="index"} > 0.8
        for: 2m
        labels: {severity: warning, why: store_full}
        annotations:
          summary: "The index of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit"
          next: "Delete keys and compact, or give all members a larger heap, and a larger --index-limit if it is set."
          cause: "store_full; 'raftctl why --explain store_full' explains it"

      - alert: RaftdSlowReads
        expr: >
          rate(raftd_value_read_slow_seconds_total[5m]) > 0.2
          and rate(raftd_value_reads_slow_total[5m]) > 0.1 * rate(raftd_value_reads_total[5m])
          or raftd_value_read_oldest_seconds > 2
        for: 2m
        labels: {severity: warning, why: slow_reads}
        annotations:
          summary: "{{ $labels.instance }} waits for its disk when it reads values"
          next: "Leave that member more memory for the page cache, give it a faster disk, or list fewer keys at a time."
          cause: "slow_reads; 'raftctl why --explain slow_reads' explains it"
      - alert: RaftdTooLittleCpu
        expr: raftd_cpu_lost_seconds{reason!="garbage_collection"} > 2
        for: 30s
        labels: {severity: warning, why: cpu_starved}
        annotations:
          summary: "{{ $labels.instance }} spent {{ $value | humanize }} of 10 seconds waiting for a processor"
          next: "Raise the CPU limit of that member, or reduce other load on its machine."
          cause: "cpu_starved; 'raftctl why --explain cpu_starved' explains it"
      - alert: RaftdTooLittleMemory
        expr: raftd_cpu_lost_seconds{reason="garbage_collection"} > 2
        for: 30s
        labels: {severity: warning, why: memory_short}
        annotations:
          summary: "{{ $labels.instance }} spent {{ $value | humanize }} of 10 seconds collecting garbage"
          next: "Give the member a larger heap."
          cause: "memory_short; 'raftctl why --explain memory_short' explains it"
      - alert: RaftdSlowNetwork
        expr: raftd_peer_connect_seconds > 0.1
        for: 1m
        labels: {severity: warning, why: slow_network}
        annotations:
          summary: "Connections from {{ $labels.instance }} to member {{ $labels.peer }} take {{ $value | humanizeDuration }}"
          next: "Check the network for delay and packet loss."
          cause: "slow_network; 'raftctl why --explain slow_network' explains it"
      - alert: RaftdCertificateExpires
        expr: raftd_certificate_left_seconds < 30 * 86400
        for: 1m
        labels: {severity: warning, why: certificate_expiring}
        annotations:
          summary: "A certificate in {{ $labels.option }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          next: "Renew it and replace the file; the member reloads it."
          cause: "certificate_expiring; 'raftctl why --explain certificate_expiring' explains it"
      - alert: RaftdBackupBehind
        expr: raftd_backup_lag_seconds > 60
        for: 1m
        labels: {severity: warning, why: backup_behind}
        annotations:
          summary: "The backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind"
          next: "Run 'raftctl status' to see why the target does not accept the changes."
          cause: "backup_behind; 'raftctl why --explain backup_behind' explains it"
      - alert: RaftdBackupFails
        expr: raftd_backup_failing == 1
        for: 3m
        labels: {severity: warning, why: backup_behind}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the archive, or cannot delete its old files"
          next: "Run 'raftctl status' to see the error."
          cause: "backup_behind; 'raftctl why --explain backup_behind' explains it"
      - alert: RaftdRolledBack
        expr: raftd_backup_lost_revisions > 0
        labels: {severity: page, why: rolled_back}
        annotations:
          summary: "{{ $labels.job }} was rolled back, and its archive holds {{ $value | humanize }} revisions that it lacks"
          next: "Run 'raftctl why' to see the lost revisions and the command that restores them."
          cause: "rolled_back; 'raftctl why --explain rolled_back' explains it"
      - alert: RaftdCopyStopped
        expr: max by (job, namespace, cluster) (raftd_follow_stopped) == 1
        labels: {severity: page, why: copy_stopped}
        annotations:
          summary: "The copy {{ $labels.job }} has stopped, and cannot follow its source again"
          next: "Run 'raftctl follow status' to see the reason and the next step."
          cause: "copy_stopped; 'raftctl why --explain copy_stopped' explains it"
      # Only the leader reports the lag, so the maximum keeps the alert active when the leader changes.
      - alert: RaftdCopyBehind
        expr: >
          max by (job, namespace, cluster) (raftd_follow_lag_seconds) > 30
          unless on (job, namespace, cluster) raftd_follow_stopped == 1
        for: 1m
        labels: {severity: warning, why: copy_behind}
        annotations:
          summary: "The copy {{ $labels.job }} is {{ $value | humanizeDuration }} behind its source"
          next: "Run 'raftctl follow status'. The copy stops if the source compacts the missing revisions."
          cause: "copy_behind; 'raftctl why --explain copy_behind' explains it"
      - alert: RaftdCopyFails
        expr: raftd_follow_failing == 1 and raftd_follow_stopped
        for: 3m
        labels: {severity: warning, why: copy_behind}
        annotations:
          summary: "{{ $labels.instance }} cannot use the source of the copy, or cannot store its changes"
          next: "Run 'raftctl follow status' to see the error."
          cause: "copy_behind; 'raftctl why --explain copy_behind' explains it"
      # A cluster that has switched does not export raftd_follow_stopped.
      - alert: RaftdSourceInUse
        expr: max by (job, namespace, cluster) (raftd_follow_failing unless raftd_follow_stopped) == 1
        for: 1m
        labels: {severity: warning, why: source_in_use}
        annotations:
          summary: "{{ $labels.job }} has switched and serves writes, but its former source may still be in use"
          next: "Run 'raftctl follow status'. Move the remaining clients, stop the source, and run 'raftctl follow finish'."
          cause: "source_in_use; 'raftctl why --explain source_in_use' explains it"
      - alert: RaftdStoreFilling
        expr: raftd_client_trouble{code="store_filling"} == 1
        for: 1m
        labels: {severity: warning, why: store_filling}
        annotations:
          summary: "The store of {{ $labels.instance }} will soon be full"
          next: "Run 'raftctl why' to see when, and which prefix grows. 'raftctl du' shows what takes the space."
          cause: "store_filling; 'raftctl why --explain store_filling' explains it"
      - alert: RaftdWriteFlood
        expr: raftd_client_trouble{code="write_flood"} == 1
        for: 2m
        labels: {severity: warning, why: write_flood}
        annotations:
          summary: "One client floods {{ $labels.instance }} with writes"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "write_flood; 'raftctl why --explain write_flood' explains it"
      - alert: RaftdHeavyReads
        expr: raftd_client_trouble{code="heavy_reads"} == 1
        for: 2m
        labels: {severity: warning, why: heavy_reads}
        annotations:
          summary: "One client reads heavily from {{ $labels.instance }}"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "heavy_reads; 'raftctl why --explain heavy_reads' explains it"
      - alert: RaftdWatchLeak
        expr: raftd_client_trouble{code="watch_leak"} == 1
        for: 2m
        labels: {severity: warning, why: watch_leak}
        annotations:
          summary: "One client holds very many watches on {{ $labels.instance }}"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "watch_leak; 'raftctl why --explain watch_leak' explains it"
      - alert: RaftdConnectionsShort
        expr: raftd_client_trouble{code="connections_short"} == 1
        for: 2m
        labels: {severity: warning, why: connections_short}
        annotations:
          summary: "{{ $labels.instance }} is running out of room for connections and watches"
          next: "Run 'raftctl why' to see the limit, the client and the next step."
          cause: "connections_short; 'raftctl why --explain connections_short' explains it"
      - alert: RaftdLeaseLeak
        expr: raftd_client_trouble{code="lease_leak"} == 1
        for: 2m
        labels: {severity: warning, why: lease_leak}
        annotations:
          summary: "A client of {{ $labels.instance }} is granted leases that it does not use"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "lease_leak; 'raftctl why --explain lease_leak' explains it"
      - alert: RaftdLeasesExpired
        expr: raftd_client_trouble{code="leases_expired"} == 1
        labels: {severity: warning, why: leases_expired}
        annotations:
          summary: "{{ $labels.instance }} saw many leases expire at once"
          next: "Run 'raftctl why --since 15m' to see the client and the deleted keys."
          cause: "leases_expired; 'raftctl why --explain leases_expired' explains it"
      - alert: RaftdHotKey
        expr: raftd_client_trouble{code="hot_key"} == 1
        for: 2m
        labels: {severity: warning, why: hot_key}
        annotations:
          summary: "Many compares fail on one key of {{ $labels.instance }}"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "hot_key; 'raftctl why --explain hot_key' explains it"
      - alert: RaftdRequestsRefused
        expr: raftd_client_trouble{code="requests_refused"} == 1
        for: 2m
        labels: {severity: warning, why: requests_refused}
        annotations:
          summary: "{{ $labels.instance }} refuses almost all requests of one client"
          next: "Run 'raftctl why' to see the client, its prefix and the next step."
          cause: "requests_refused; 'raftctl why --explain requests_refused' explains it"
      - alert: RaftdAlarm
        expr: raftd_alarm_severe{code!~"store_full|no_space|rolled_back|copy_stopped"} == 1
        labels: {severity: page, why: alarm}
        annotations:
          summary: "Active alarm on {{ $labels.instance }}: {{ $labels.code }}"
          next: "Run 'raftctl status' to see the details and the next step."
          cause: "alarm; 'raftctl why --explain alarm' explains it"
      # The member still serves all requests, and the fault is often another's.
      - alert: RaftdAlarmWarning
        expr: raftd_alarm == 1 unless raftd_alarm_severe == 1
        labels: {severity: warning, why: alarm}
        annotations:
          summary: "Active alarm on {{ $labels.instance }}: {{ $labels.code }}"
          next: "Run 'raftctl status' to see the details and the next step."
          cause: "alarm; 'raftctl why --explain alarm' explains it"
