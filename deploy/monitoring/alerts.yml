# Alerting rules for Prometheus. Servers with the same `job` and `namespace` are one cluster.
# Only the leader exports the metrics of the cluster, so those rules drop `instance`: an alert outlasts a change of leader.
groups:
  - name: piazza
    rules:
      - alert: PiazzaUnreachable
        expr: max by (namespace, job) (up{job=~".*piazza.*"}) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Prometheus reaches no server of {{ $labels.job }}
          description: Check that the servers run, and that the scrape job has their HTTP port, by address or by a name in --http-name.

      # A pod that is pending has no address, and so no `up`.
      - alert: PiazzaAbsent
        expr: >-
          group by (namespace, job) (last_over_time(up{job=~".*piazza.*"}[1d])) unless group by (namespace, job) (up)
          or absent_over_time(up{job=~".*piazza.*"}[1d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Prometheus knows no server of {{ or $labels.job "Piazza" }}
          description: Look for pods that are pending or gone, and check the scrape job. For a cluster that was removed, this ends after a day.

      - alert: PiazzaNoLeader
        expr: max by (namespace, job) (piazza_has_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} has no leader, so there is no failover'
          description: Start enough machines for a quorum; if they are gone for good, use piazza-client force-quorum.

      - alert: PiazzaDataUnavailable
        expr: max by (namespace, job) (piazza_partitions_waiting) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Keys of {{ $labels.job }} can be neither read nor written
          description: Start the machines that piazza-client status names, with their directories, before you think of a restore.

      - alert: PiazzaReadOnly
        expr: max by (namespace, job) (piazza_partitions_read_only) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Keys of {{ $labels.job }} cannot be written
          description: 'Too few replicas are alive to acknowledge a write: start the missing machines, or add one.'

      # Such as OOM, or a disk that hangs. Missing replicas have the alerts above.
      - alert: PiazzaWritesFail
        expr: max by (namespace, job, check) (piazza_failing_writes{check!~"move|replicas"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Writes to {{ $labels.job }} fail, by the check "{{ $labels.check }}"
          description: piazza-client doctor says why, and what to do.

      - alert: PiazzaMoveUnfinished
        expr: max by (namespace, job) (piazza_failing_writes{check="move"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} has refused writes for an hour because of a move'
          description: Unless it is still copying, piazza-client doctor says how to end it.

      - alert: PiazzaProcessDown
        expr: min by (namespace, job, machine) (piazza_process_up) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A server on {{ $labels.machine }} is not heard
          description: piazza-client doctor says whether it is dead or cut off, and what to do.

      - alert: PiazzaNoFaultTolerance
        expr: min by (namespace, job) (piazza_safe) == 0 and sum by (namespace, job) (piazza_machines) > 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} would not survive the loss of one more machine'
          description: Stop no machine now; /safez says what is missing.

      - alert: PiazzaNoZoneTolerance
        expr: min by (namespace, job) (piazza_zone_safe) == 0 and max by (namespace, job) (piazza_zones) > 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} would not survive the loss of a zone'
          description: piazza-client status says which zone is needed, and for what.

      - alert: PiazzaUnderReplicated
        expr: min by (namespace, job) (piazza_healthy) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Partitions of {{ $labels.job }} lack replicas
          description: If piazza-client status shows no copying, start or add a machine, or free disk space.

      - alert: PiazzaLeaderFlapping
        expr: sum by (namespace, job) (changes(piazza_leader[30m])) > 10
        labels: { severity: warning }
        annotations:
          summary: The leader of {{ $labels.job }} keeps changing
          description: Look for packet loss, slow disks or CPU throttling at the servers.

      # Such as damaged data, a sick machine, or OOM. What is down has the alerts above.
      - alert: PiazzaDoctorError
        expr: max by (namespace, job, check, machine) (piazza_findings{level="error", check!~"machines|indexes|locks"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The check "{{ $labels.check }}" fails at {{ or $labels.machine $labels.job }}
          description: piazza-client doctor says what clients notice, why, and what to do.

      - alert: PiazzaIndexUnloaded
        expr: max by (namespace, job, slave, state) (piazza_indexes{state=~"over-limit|failed"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A search index at {{ $labels.slave }} is unloaded ({{ $labels.state }})
          description: Its searches fail there, and writes go on. piazza-client doctor names the index.

      - alert: PiazzaDiskLow
        expr: max by (namespace, job, machine) (piazza_findings{level="warning", check="disk"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.machine }} is filling up
          description: Enlarge the volume or delete keys before writes are refused with NOSPACE.

      - alert: PiazzaOutOfSpace
        expr: sum by (namespace, job) (increase(piazza_error_replies_total{code="NOSPACE"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} refuses writes because a disk is full'
          description: Enlarge the volume or delete keys; writes resume by themselves.

      - alert: PiazzaMemoryHigh
        expr: piazza_memory_bytes / piazza_memory_limit_bytes > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }}{{ with $labels.slave }} ({{ . }}){{ end }} uses more than 90% of its memory limit'
          description: Raise the limit, or look in CLIENT LIST for clients that do not read their replies.

      # The finding leaves out a start, the copying of replicas and the building of indexes.
      - alert: PiazzaThreadSaturated
        expr: rate(piazza_thread_busy_seconds_total[5m]) > 0.9 and on (namespace, job) piazza_findings{level="warning", check="busy"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The thread of {{ $labels.instance }}{{ with $labels.slave }} ({{ . }}){{ end }} is saturated
          description: Its commands queue up. piazza-client doctor says what helps, and piazza-client hotkeys names the busiest keys.

      - alert: PiazzaWritesSlow
        expr: histogram_quantile(0.9, rate(piazza_write_duration_seconds_bucket[5m])) > 0.5 and rate(piazza_write_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One in ten writes at {{ $labels.instance }}{{ with $labels.slave }} ({{ . }}){{ end }} takes more than 500 ms
          description: Put piazza-client trace before a write to see which disk or replica it waits for.

      - alert: PiazzaFsyncSlow
        expr: histogram_quantile(0.5, rate(piazza_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Most fsyncs at {{ $labels.instance }}{{ with $labels.slave }} ({{ . }}){{ end }} take more than 100 ms
          description: 'Every write waits for this disk: give the volume more IOPS, or move other work off it.'

      - alert: PiazzaUncertainWrites
        expr: sum by (namespace, job) (increase(piazza_error_replies_total{code="UNCERTAIN"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Clients of {{ $labels.job }} keep getting UNCERTAIN for writes
          description: The servers' logs name the cause, mostly a slow disk or a replica that cannot be reached.

      - alert: PiazzaKeysLocked
        expr: max by (namespace, job) (piazza_findings{level="error", check="locks"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Keys of {{ $labels.job }} stay sealed by a round that cannot end
          description: The keys wait for the owner of partition 0. Start the machines that are down, and run piazza-client doctor.

      - alert: PiazzaCrossSlotErrors
        expr: sum by (namespace, job) (increase(piazza_error_replies_total{code="CROSSSLOT"}[15m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Commands to {{ $labels.job }} keep failing with CROSSSLOT
          description: Connect the client to a gateway, or give its keys a common hash tag.

      - alert: PiazzaClockSkew
        expr: max by (namespace, job, machine) (piazza_findings{level="warning", check="clocks"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ or $labels.machine "a machine" }} differs from the others by more than a second
          description: Run NTP on all machines, or keys expire early or late after a failover.

      - alert: PiazzaMixedVersions
        expr: count by (namespace, job) (count by (namespace, job, version) (piazza_build_info)) > 1
        for: 2h
        labels: { severity: info }
        annotations:
          summary: Servers of {{ $labels.job }} run different versions
          description: Restart the other servers with the new version; piazza-client status shows who is behind.

      - alert: PiazzaBackupOld
        expr: time() - max by (namespace, job) (piazza_last_backup_timestamp_seconds != 0) > 26 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The last backup of {{ $labels.job }} is more than a day old
          description: Find out why the job that runs piazza-client backup fails.

      - alert: PiazzaArchiveBehind
        expr: time() - max by (namespace, job) (piazza_archived_timestamp_seconds != 0) > 120
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: The latest writes of {{ $labels.job }} are not archived
          description: piazza-client doctor says since when, and the log of piazza-archive why.

      - alert: PiazzaArchiveGap
        expr: time() - max by (namespace, job) (piazza_archive_gap_timestamp_seconds) < 3600
        labels: { severity: warning }
        annotations:
          summary: The archive of {{ $labels.job }} has a gap
          description: piazza-archive list shows which times cannot be restored, and its log says why.

      - alert: PiazzaNoBackup
        expr: max by (namespace, job) (piazza_last_backup_timestamp_seconds) == 0
        for: 1h
        labels: { severity: info }
        annotations:
          summary: '{{ $labels.job }} has never been backed up'
          description: Run piazza-client backup daily, or drop this rule if the data is only a cache.
