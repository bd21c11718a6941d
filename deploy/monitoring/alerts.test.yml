# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
tests:
  - name: PiazzaUnreachable fires
    interval: 1m
    input_series:
      - { series: 'up{job="piazza", instance="a:6459"}', values: 0x10 }
      - { series: 'up{job="piazza", instance="b:6459"}', values: 0x10 }
    alert_rule_test:
      - alertname: PiazzaUnreachable
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: Prometheus reaches no server of piazza
              description: Check that the servers run, and that the scrape job has their HTTP port, by address or by a name in --http-name.

  - name: PiazzaUnreachable is quiet if one server answers
    interval: 1m
    input_series:
      - { series: 'up{job="piazza", instance="a:6459"}', values: 0x10 }
      - { series: 'up{job="piazza", instance="b:6459"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaUnreachable
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaAbsent fires for the cluster whose pods are all gone
    interval: 1m
    input_series:
      - { series: 'up{job="piazza", namespace="shop", instance="a:6459"}', values: 1 1 stale }
      - { series: 'up{job="piazza", namespace="blog", instance="b:6459"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaAbsent
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, namespace: shop, severity: critical }
            exp_annotations:
              summary: Prometheus knows no server of piazza
              description: Look for pods that are pending or gone, and check the scrape job. For a cluster that was removed, this ends after a day.

  - name: PiazzaAbsent fires if there never was a server
    interval: 1m
    input_series:
      - { series: 'up{job="node", instance="a:9100"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaAbsent
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Prometheus knows no server of Piazza
              description: Look for pods that are pending or gone, and check the scrape job. For a cluster that was removed, this ends after a day.

  - name: PiazzaAbsent is quiet if a pod has a new address, even one that does not answer
    interval: 1m
    input_series:
      - { series: 'up{job="piazza", instance="a:6459"}', values: 1 1 stale }
      - { series: 'up{job="piazza", instance="b:6459"}', values: _ _ _ 0x7 }
    alert_rule_test:
      - alertname: PiazzaAbsent
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaNoLeader fires
    interval: 1m
    input_series:
      - { series: 'piazza_has_leader{job="piazza", instance="a:6459"}', values: 0x10 }
      - { series: 'piazza_has_leader{job="piazza", instance="b:6459"}', values: 0x10 }
    alert_rule_test:
      - alertname: PiazzaNoLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: piazza has no leader, so there is no failover
              description: Start enough machines for a quorum; if they are gone for good, use piazza-client force-quorum.

  - name: PiazzaNoLeader is quiet if only one server is cut off
    interval: 1m
    input_series:
      - { series: 'piazza_has_leader{job="piazza", instance="a:6459"}', values: 0x10 }
      - { series: 'piazza_has_leader{job="piazza", instance="b:6459"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaNoLeader
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaDataUnavailable fires
    interval: 1m
    input_series:
      - { series: 'piazza_partitions_waiting{job="piazza", instance="a:6459"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaDataUnavailable
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: Keys of piazza can be neither read nor written
              description: Start the machines that piazza-client status names, with their directories, before you think of a restore.

  - name: PiazzaDataUnavailable is quiet if a failover has just begun
    interval: 1m
    input_series:
      - { series: 'piazza_partitions_waiting{job="piazza", instance="a:6459"}', values: 0 0 0 0 0 1 0 }
    alert_rule_test:
      - alertname: PiazzaDataUnavailable
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaReadOnly fires
    interval: 1m
    input_series:
      - { series: 'piazza_partitions_read_only{job="piazza", instance="a:6459"}', values: 1x10 }
    alert_rule_test:
      - alertname: PiazzaReadOnly
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: Keys of piazza cannot be written
              description: 'Too few replicas are alive to acknowledge a write: start the missing machines, or add one.'

  - name: PiazzaReadOnly is quiet if all partitions take writes
    interval: 1m
    input_series:
      - { series: 'piazza_partitions_read_only{job="piazza", instance="a:6459"}', values: 0x10 }
    alert_rule_test:
      - alertname: PiazzaReadOnly
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaWritesFail fires
    interval: 1m
    input_series:
      - { series: 'piazza_failing_writes{job="piazza", instance="a:6459", check="maxmemory"}', values: 1x70 }
    alert_rule_test:
      - alertname: PiazzaWritesFail
        eval_time: 65m
        exp_alerts:
          - exp_labels: { job: piazza, check: maxmemory, severity: critical }
            exp_annotations:
              summary: Writes to piazza fail, by the check "maxmemory"
              description: piazza-client doctor says why, and what to do.

  - name: PiazzaWritesFail is quiet during a move
    interval: 1m
    input_series:
      - { series: 'piazza_failing_writes{job="piazza", instance="a:6459", check="move"}', values: 1x70 }
    alert_rule_test:
      - alertname: PiazzaWritesFail
        eval_time: 65m
        exp_alerts: []

  - name: PiazzaMoveUnfinished fires
    interval: 1m
    input_series:
      - { series: 'piazza_failing_writes{job="piazza", instance="a:6459", check="move"}', values: 1x70 }
    alert_rule_test:
      - alertname: PiazzaMoveUnfinished
        eval_time: 65m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: piazza has refused writes for an hour because of a move
              description: Unless it is still copying, piazza-client doctor says how to end it.

  - name: PiazzaMoveUnfinished is quiet if the move ends
    interval: 1m
    input_series:
      - { series: 'piazza_failing_writes{job="piazza", instance="a:6459", check="move"}', values: 1x30 0x40 }
    alert_rule_test:
      - alertname: PiazzaMoveUnfinished
        eval_time: 65m
        exp_alerts: []

  - name: PiazzaProcessDown fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_process_up{job="piazza", instance="a:6459", machine="c:6379"}',
          values: 0 0 0 0 stale,
        }
      - {
          series: 'piazza_process_up{job="piazza", instance="b:6459", machine="c:6379"}',
          values: _ _ _ _ 0 0,
        }
    alert_rule_test:
      - alertname: PiazzaProcessDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, machine: 'c:6379', severity: warning }
            exp_annotations:
              summary: A server on c:6379 is not heard
              description: piazza-client doctor says whether it is dead or cut off, and what to do.

  - name: PiazzaProcessDown is quiet if a machine restarts
    interval: 1m
    input_series:
      - {
          series: 'piazza_process_up{job="piazza", instance="a:6459", machine="c:6379"}',
          values: 1 1 1 1 0 0 1,
        }
    alert_rule_test:
      - alertname: PiazzaProcessDown
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaNoFaultTolerance fires
    interval: 1m
    input_series:
      - { series: 'piazza_safe{job="piazza", instance="a:6459"}', values: 0x30 }
      - { series: 'piazza_machines{job="piazza", instance="a:6459", state="alive"}', values: 2x30 }
      - { series: 'piazza_machines{job="piazza", instance="a:6459", state="down"}', values: 1x30 }
    alert_rule_test:
      - alertname: PiazzaNoFaultTolerance
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: piazza would not survive the loss of one more machine
              description: Stop no machine now; /safez says what is missing.

  - name: PiazzaNoFaultTolerance is quiet if there is only one machine
    interval: 1m
    input_series:
      - { series: 'piazza_safe{job="piazza", instance="a:6459"}', values: 0x30 }
      - { series: 'piazza_machines{job="piazza", instance="a:6459", state="alive"}', values: 1x30 }
    alert_rule_test:
      - alertname: PiazzaNoFaultTolerance
        eval_time: 20m
        exp_alerts: []

  - name: PiazzaNoZoneTolerance fires after a quarter of an hour
    interval: 1m
    input_series:
      - { series: 'piazza_zone_safe{job="piazza", instance="a:6459"}', values: 0x30 }
      - { series: 'piazza_zones{job="piazza", instance="a:6459"}', values: 2x30 }
    alert_rule_test:
      - alertname: PiazzaNoZoneTolerance
        eval_time: 10m
        exp_alerts: []
      - alertname: PiazzaNoZoneTolerance
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: piazza would not survive the loss of a zone
              description: piazza-client status says which zone is needed, and for what.

  - name: PiazzaNoZoneTolerance is quiet if there is only one zone
    interval: 1m
    input_series:
      - { series: 'piazza_zone_safe{job="piazza", instance="a:6459"}', values: 0x30 }
      - { series: 'piazza_zones{job="piazza", instance="a:6459"}', values: 1x30 }
    alert_rule_test:
      - alertname: PiazzaNoZoneTolerance
        eval_time: 20m
        exp_alerts: []

  - name: PiazzaUnderReplicated fires
    interval: 1m
    input_series:
      - { series: 'piazza_healthy{job="piazza", instance="a:6459"}', values: 0x40 }
    alert_rule_test:
      - alertname: PiazzaUnderReplicated
        eval_time: 35m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: Partitions of piazza lack replicas
              description: If piazza-client status shows no copying, start or add a machine, or free disk space.

  - name: PiazzaUnderReplicated is quiet if replicas are restored in time
    interval: 1m
    input_series:
      - { series: 'piazza_healthy{job="piazza", instance="a:6459"}', values: 0x20 1x20 }
    alert_rule_test:
      - alertname: PiazzaUnderReplicated
        eval_time: 35m
        exp_alerts: []

  - name: PiazzaLeaderFlapping fires
    interval: 1m
    input_series:
      - { series: 'piazza_leader{job="piazza", instance="a:6459"}', values: 1 0 1 0 1 0 1 }
      - { series: 'piazza_leader{job="piazza", instance="b:6459"}', values: 0 1 0 1 0 1 0 }
    alert_rule_test:
      - alertname: PiazzaLeaderFlapping
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: The leader of piazza keeps changing
              description: Look for packet loss, slow disks or CPU throttling at the servers.

  - name: PiazzaLeaderFlapping is quiet if servers are updated in turn
    interval: 1m
    input_series:
      - { series: 'piazza_leader{job="piazza", instance="a:6459"}', values: 1 0 0 1 1 1 1 }
      - { series: 'piazza_leader{job="piazza", instance="b:6459"}', values: 0 1 1 0 0 0 0 }
    alert_rule_test:
      - alertname: PiazzaLeaderFlapping
        eval_time: 6m
        exp_alerts: []

  - name: PiazzaDoctorError fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_findings{job="piazza", check="damage", level="error", machine="a:6379"}',
          values: 1x20,
        }
    alert_rule_test:
      - alertname: PiazzaDoctorError
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, check: damage, machine: 'a:6379', severity: warning }
            exp_annotations:
              summary: The check "damage" fails at a:6379
              description: piazza-client doctor says what clients notice, why, and what to do.

  - name: PiazzaDoctorError is quiet about a machine that is down
    interval: 1m
    input_series:
      - {
          series: 'piazza_findings{job="piazza", check="machines", level="error", machine="a:6379"}',
          values: 1x20,
        }
    alert_rule_test:
      - alertname: PiazzaDoctorError
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaDiskLow fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_findings{job="piazza", check="disk", level="warning", machine="a:6379"}',
          values: 1x20,
        }
    alert_rule_test:
      - alertname: PiazzaDiskLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, machine: 'a:6379', severity: warning }
            exp_annotations:
              summary: The disk of a:6379 is filling up
              description: Enlarge the volume or delete keys before writes are refused with NOSPACE.

  - name: PiazzaDiskLow is quiet without a finding
    interval: 1m
    input_series:
      - { series: 'piazza_findings{job="piazza", check="disk", level="warning"}', values: 0x20 }
    alert_rule_test:
      - alertname: PiazzaDiskLow
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaOutOfSpace fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="NOSPACE"}',
          values: 0 0 0 0 7 7,
        }
    alert_rule_test:
      - alertname: PiazzaOutOfSpace
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: piazza refuses writes because a disk is full
              description: Enlarge the volume or delete keys; writes resume by themselves.

  - name: PiazzaOutOfSpace is quiet if the errors are old
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="NOSPACE"}',
          values: 7x10,
        }
    alert_rule_test:
      - alertname: PiazzaOutOfSpace
        eval_time: 5m
        exp_alerts: []

  - name: PiazzaThreadSaturated names the busy slave
    interval: 1m
    input_series:
      - {
          series: 'piazza_thread_busy_seconds_total{job="piazza", instance="a:7080", slave="s1"}',
          values: 0+20x20,
        }
      - {
          series: 'piazza_thread_busy_seconds_total{job="piazza", instance="a:7080", slave="s2"}',
          values: 0+59x20,
        }
      - {
          series: 'piazza_findings{job="piazza", instance="a:7080", level="warning", check="busy"}',
          values: 1x20,
        }
    alert_rule_test:
      - alertname: PiazzaThreadSaturated
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, instance: 'a:7080', slave: s2, severity: warning }
            exp_annotations:
              summary: The thread of a:7080 (s2) is saturated
              description: Its commands queue up. piazza-client doctor says what helps, and piazza-client hotkeys names the busiest keys.

  - name: PiazzaThreadSaturated is quiet during background work
    interval: 1m
    input_series:
      - {
          series: 'piazza_thread_busy_seconds_total{job="piazza", instance="a:7080", slave="s1"}',
          values: 0+20x20,
        }
      - {
          series: 'piazza_thread_busy_seconds_total{job="piazza", instance="a:7080", slave="s2"}',
          values: 0+59x20,
        }
      - {
          series: 'piazza_findings{job="piazza", instance="a:7080", level="warning", check="busy"}',
          values: 0x20,
        }
    alert_rule_test:
      - alertname: PiazzaThreadSaturated
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaMemoryHigh fires
    interval: 1m
    input_series:
      - { series: 'piazza_memory_bytes{job="piazza", instance="a:6459"}', values: 95x20 }
      - { series: 'piazza_memory_limit_bytes{job="piazza", instance="a:6459"}', values: 100x20 }
    alert_rule_test:
      - alertname: PiazzaMemoryHigh
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, instance: 'a:6459', severity: warning }
            exp_annotations:
              summary: a:6459 uses more than 90% of its memory limit
              description: Raise the limit, or look in CLIENT LIST for clients that do not read their replies.

  - name: PiazzaMemoryHigh is quiet if 85% are used
    interval: 1m
    input_series:
      - { series: 'piazza_memory_bytes{job="piazza", instance="a:6459"}', values: 85x20 }
      - { series: 'piazza_memory_limit_bytes{job="piazza", instance="a:6459"}', values: 100x20 }
    alert_rule_test:
      - alertname: PiazzaMemoryHigh
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaWritesSlow fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="0.05"}',
          values: 0+80x30,
        }
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="1"}',
          values: 0+80x30,
        }
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="+Inf"}',
          values: 0+100x30,
        }
      - { series: 'piazza_write_duration_seconds_count{job="piazza", instance="a:6459"}', values: 0+100x30 }
    alert_rule_test:
      - alertname: PiazzaWritesSlow
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: piazza, instance: 'a:6459', severity: warning }
            exp_annotations:
              summary: One in ten writes at a:6459 takes more than 500 ms
              description: Put piazza-client trace before a write to see which disk or replica it waits for.

  - name: PiazzaWritesSlow is quiet if one write in a hundred is slow
    interval: 1m
    input_series:
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="0.05"}',
          values: 0+99x30,
        }
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="1"}',
          values: 0+99x30,
        }
      - {
          series: 'piazza_write_duration_seconds_bucket{job="piazza", instance="a:6459", le="+Inf"}',
          values: 0+100x30,
        }
      - { series: 'piazza_write_duration_seconds_count{job="piazza", instance="a:6459"}', values: 0+100x30 }
    alert_rule_test:
      - alertname: PiazzaWritesSlow
        eval_time: 20m
        exp_alerts: []

  - name: PiazzaFsyncSlow fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="0.05"}',
          values: 0+40x30,
        }
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="1"}',
          values: 0+40x30,
        }
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="+Inf"}',
          values: 0+100x30,
        }
    alert_rule_test:
      - alertname: PiazzaFsyncSlow
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: piazza, instance: 'a:6459', severity: warning }
            exp_annotations:
              summary: Most fsyncs at a:6459 take more than 100 ms
              description: 'Every write waits for this disk: give the volume more IOPS, or move other work off it.'

  - name: PiazzaFsyncSlow is quiet if most are fast
    interval: 1m
    input_series:
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="0.05"}',
          values: 0+90x30,
        }
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="1"}',
          values: 0+90x30,
        }
      - {
          series: 'piazza_fsync_duration_seconds_bucket{job="piazza", instance="a:6459", le="+Inf"}',
          values: 0+100x30,
        }
    alert_rule_test:
      - alertname: PiazzaFsyncSlow
        eval_time: 20m
        exp_alerts: []

  - name: PiazzaUncertainWrites fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="UNCERTAIN"}',
          values: 0+3x20,
        }
    alert_rule_test:
      - alertname: PiazzaUncertainWrites
        eval_time: 14m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: Clients of piazza keep getting UNCERTAIN for writes
              description: The servers' logs name the cause, mostly a slow disk or a replica that cannot be reached.

  - name: PiazzaUncertainWrites is quiet if there was a single failover
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="UNCERTAIN"}',
          values: 0x10 9x10,
        }
    alert_rule_test:
      - alertname: PiazzaUncertainWrites
        eval_time: 14m
        exp_alerts: []

  - name: PiazzaKeysLocked fires
    interval: 1m
    input_series:
      - series: 'piazza_findings{job="piazza", instance="a:6459", level="error", check="locks"}'
        values: 1x5
    alert_rule_test:
      - alertname: PiazzaKeysLocked
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: piazza, severity: critical }
            exp_annotations:
              summary: Keys of piazza stay sealed by a round that cannot end
              description: The keys wait for the owner of partition 0. Start the machines that are down, and run piazza-client doctor.

  - name: PiazzaKeysLocked is quiet if the seals end within a minute
    interval: 1m
    input_series:
      - series: 'piazza_findings{job="piazza", instance="a:6459", level="error", check="locks"}'
        values: 0 0 1 0
    alert_rule_test:
      - alertname: PiazzaKeysLocked
        eval_time: 2m
        exp_alerts: []

  - name: PiazzaCrossSlotErrors fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="CROSSSLOT"}',
          values: 0+1x30,
        }
    alert_rule_test:
      - alertname: PiazzaCrossSlotErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: Commands to piazza keep failing with CROSSSLOT
              description: Connect the client to a gateway, or give its keys a common hash tag.

  - name: PiazzaCrossSlotErrors is quiet if one command was refused
    interval: 1m
    input_series:
      - {
          series: 'piazza_error_replies_total{job="piazza", instance="a:6459", code="CROSSSLOT"}',
          values: 0 1x30,
        }
    alert_rule_test:
      - alertname: PiazzaCrossSlotErrors
        eval_time: 20m
        exp_alerts: []

  - name: PiazzaClockSkew fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_findings{job="piazza", check="clocks", level="warning", machine="c:6379"}',
          values: 1x20,
        }
    alert_rule_test:
      - alertname: PiazzaClockSkew
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, machine: 'c:6379', severity: warning }
            exp_annotations:
              summary: The clock of c:6379 differs from the others by more than a second
              description: Run NTP on all machines, or keys expire early or late after a failover.

  - name: PiazzaClockSkew is quiet without a finding
    interval: 1m
    input_series:
      - { series: 'piazza_findings{job="piazza", check="clocks", level="warning"}', values: 0x20 }
    alert_rule_test:
      - alertname: PiazzaClockSkew
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaMixedVersions fires
    interval: 1m
    input_series:
      - { series: 'piazza_build_info{job="piazza", instance="a:6459", version="1.0.0"}', values: 1x130 }
      - { series: 'piazza_build_info{job="piazza", instance="b:6459", version="1.1.0"}', values: 1x130 }
    alert_rule_test:
      - alertname: PiazzaMixedVersions
        eval_time: 125m
        exp_alerts:
          - exp_labels: { job: piazza, severity: info }
            exp_annotations:
              summary: Servers of piazza run different versions
              description: Restart the other servers with the new version; piazza-client status shows who is behind.

  - name: PiazzaMixedVersions is quiet if all have the same
    interval: 1m
    input_series:
      - { series: 'piazza_build_info{job="piazza", instance="a:6459", version="1.1.0"}', values: 1x130 }
      - { series: 'piazza_build_info{job="piazza", instance="b:6459", version="1.1.0"}', values: 1x130 }
    alert_rule_test:
      - alertname: PiazzaMixedVersions
        eval_time: 125m
        exp_alerts: []

  - name: PiazzaBackupOld fires
    interval: 1m
    input_series:
      - {
          series: 'piazza_last_backup_timestamp_seconds{job="piazza", instance="a:6459"}',
          values: -100000x20,
        }
    alert_rule_test:
      - alertname: PiazzaBackupOld
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: The last backup of piazza is more than a day old
              description: Find out why the job that runs piazza-client backup fails.

  - name: PiazzaBackupOld is quiet if there is one each day
    interval: 1m
    input_series:
      - { series: 'piazza_last_backup_timestamp_seconds{job="piazza", instance="a:6459"}', values: -86000x20 }
    alert_rule_test:
      - alertname: PiazzaBackupOld
        eval_time: 15m
        exp_alerts: []

  - name: PiazzaArchiveBehind fires
    interval: 1m
    input_series:
      - { series: 'piazza_archived_timestamp_seconds{job="piazza", instance="a:6459"}', values: 4800x100 }
    alert_rule_test:
      - alertname: PiazzaArchiveBehind
        eval_time: 90m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: The latest writes of piazza are not archived
              description: piazza-client doctor says since when, and the log of piazza-archive why.

  - name: PiazzaArchiveBehind is quiet while the archive follows
    interval: 1m
    input_series:
      - { series: 'piazza_archived_timestamp_seconds{job="piazza", instance="a:6459"}', values: 0+60x100 }
    alert_rule_test:
      - alertname: PiazzaArchiveBehind
        eval_time: 90m
        exp_alerts: []

  - name: PiazzaArchiveGap fires
    interval: 1m
    input_series:
      - { series: 'piazza_archive_gap_timestamp_seconds{job="piazza", instance="a:6459"}', values: 4800x100 }
    alert_rule_test:
      - alertname: PiazzaArchiveGap
        eval_time: 90m
        exp_alerts:
          - exp_labels: { job: piazza, severity: warning }
            exp_annotations:
              summary: The archive of piazza has a gap
              description: piazza-archive list shows which times cannot be restored, and its log says why.

  - name: PiazzaArchiveGap is quiet an hour after the gap
    interval: 1m
    input_series:
      - { series: 'piazza_archive_gap_timestamp_seconds{job="piazza", instance="a:6459"}', values: 600x100 }
    alert_rule_test:
      - alertname: PiazzaArchiveGap
        eval_time: 90m
        exp_alerts: []

  - name: PiazzaNoBackup fires
    interval: 1m
    input_series:
      - { series: 'piazza_last_backup_timestamp_seconds{job="piazza", instance="a:6459"}', values: 0x70 }
    alert_rule_test:
      - alertname: PiazzaNoBackup
        eval_time: 65m
        exp_alerts:
          - exp_labels: { job: piazza, severity: info }
            exp_annotations:
              summary: piazza has never been backed up
              description: Run piazza-client backup daily, or drop this rule if the data is only a cache.

  - name: PiazzaNoBackup is quiet if the first one is made
    interval: 1m
    input_series:
      - {
          series: 'piazza_last_backup_timestamp_seconds{job="piazza", instance="a:6459"}',
          values: 0x30 1800x40,
        }
    alert_rule_test:
      - alertname: PiazzaNoBackup
        eval_time: 65m
        exp_alerts: []

  - name: PiazzaIndexUnloaded is quiet during a build, and fires when the index is unloaded
    interval: 1m
    input_series:
      - { series: 'piazza_indexes{job="piazza", slave="s1", state="building"}', values: 1x10 0x10 }
      - { series: 'piazza_indexes{job="piazza", slave="s1", state="over-limit"}', values: 0x10 1x10 }
    alert_rule_test:
      - alertname: PiazzaIndexUnloaded
        eval_time: 10m
        exp_alerts: []
      - alertname: PiazzaIndexUnloaded
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: piazza, slave: s1, state: over-limit, severity: critical }
            exp_annotations:
              summary: A search index at s1 is unloaded (over-limit)
              description: Its searches fail there, and writes go on. piazza-client doctor names the index.
