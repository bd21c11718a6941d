/** The metrics of the whole cluster. Only the leader exports them, and only while it has a quorum. */
import { checks, type Finding, isProblem, stopsWrites } from '../../../status/diagnosis/finding.ts';
import { uncertainCauses } from '../../../common/fault.ts';
import type { SlaveState, SlaveStatus, Status } from '../../../common/message/admin.ts';
import { type ProcessReport, processReportsOf } from '../../../common/message/process-reports.ts';
import { zonesIn } from '../../../status/text/machines-text.ts';
import { fromZero, type Labels, type Series, type Table } from './registry.ts';

const STAGES: readonly SlaveState[] = ['joining', 'alive', 'suspect', 'dead', 'draining'];

const secondsOf = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1_000);

const labelsOf = ({ machine, server, slave }: ProcessReport): Labels => ({
  machine,
  server: server?.address,
  slave: slave?.id,
});

function machinesOf(status: Status): readonly Series[] {
  const reports = processReportsOf(status);
  const all = new Set(reports.map(({ machine }) => machine));
  const alive = new Set(reports.filter(({ isAlive }) => isAlive).map(({ machine }) => machine));
  return [
    [{ state: 'alive' }, alive.size],
    [{ state: 'down' }, all.size - alive.size],
  ];
}

/** A slave's UNCERTAIN replies by cause. Zeros are exported only after its first report, which sets `commands`. */
function uncertainOf({ id: slave, commands, uncertain = [] }: SlaveStatus): readonly Series[] {
  const expected = commands === undefined ? [] : Object.keys(uncertainCauses);
  const counts = uncertain.map(({ cause, count }) => [cause, count] as const);
  return fromZero(expected, counts).map(([cause, count]) => [{ slave, cause }, count]);
}

function problemsOf(findings: readonly Finding[]): readonly Series[] {
  const counts = new Map(
    checks.flatMap((check) => [`${check} error`, `${check} warning`]).map((key) => [key, 0]),
  );
  for (const { check, level, machine } of findings.filter(isProblem)) {
    const key = [check, level, ...(machine === undefined ? [] : [machine])].join(' ');
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return Array.from(counts, ([key, count]) => {
    const [check, level, machine] = key.split(' ');
    return [{ check, level, machine }, count];
  });
}

export const findingsTable: Table<readonly Finding[]> = {
  findings: {
    kind: 'gauge',
    help: 'Errors and warnings as piazza-client doctor has them, by check, and by machine if one is to blame',
    read: problemsOf,
  },
  failing_writes: {
    kind: 'gauge',
    help: '1 if writes fail or wait because of a finding of this check',
    read: (findings) =>
      checks.map((check) => [
        { check },
        Number(findings.some((one) => one.check === check && stopsWrites(one.impact))),
      ]),
  },
};

export const clusterTable: Table<Status> = {
  healthy: {
    kind: 'gauge',
    help: '1 if every partition has all its replicas',
    read: ({ state }) => Number(state === 'healthy'),
  },
  safe: {
    kind: 'gauge',
    help: '1 if the cluster would keep its quorum and every key if any one machine failed now',
    read: ({ safety }) => Number(safety.isSafe),
  },
  zone_safe: {
    kind: 'gauge',
    help: '1 if the cluster would keep its quorum and every key if any one zone failed now; absent without zones',
    read: ({ zoneSafety }) => zoneSafety && Number(zoneSafety.isSafe),
  },
  zones: {
    kind: 'gauge',
    help: 'Zones that servers and slaves name',
    read: (status) => zonesIn(status).length,
  },
  machines: {
    kind: 'gauge',
    help: 'Machines by state; one is alive if any of its processes is',
    read: machinesOf,
  },
  process_up: {
    kind: 'gauge',
    help: '1 if the leader considers this piazza-server, coordination server or slave alive',
    read: (status) => processReportsOf(status).map((report) => [labelsOf(report), Number(report.isAlive)]),
  },
  clock_offset_seconds: {
    kind: 'gauge',
    help: "How far the wall clock of this process is ahead of the leader's",
    read: (status) =>
      processReportsOf(status).map((report) => [labelsOf(report), secondsOf(report.usage?.clockOffsetMs)]),
  },
  slaves: {
    kind: 'gauge',
    help: 'Slaves by state',
    read: ({ slaves }) =>
      STAGES.map((stage) => [{ stage }, slaves.filter(({ state }) => state === stage).length]),
  },
  keys: { kind: 'gauge', help: 'Keys in all databases, without replicas', read: ({ keys }) => keys },
  last_backup_timestamp_seconds: {
    kind: 'gauge',
    help: 'Unix time at which the last complete backup finished; 0 if there was none',
    read: ({ lastBackupAt }) => secondsOf(lastBackupAt),
  },
  archived_timestamp_seconds: {
    kind: 'gauge',
    help: 'Unix time up to which piazza-archive can restore; 0 until its first base backup is complete',
    read: ({ archive }) => secondsOf(archive?.upTo),
  },
  archive_gap_timestamp_seconds: {
    kind: 'gauge',
    help: "Unix time of the end of the archive's last gap, or of the last report while it lasts; 0 if there was none",
    read: ({ archive }) => secondsOf(archive && (archive.gap ? (archive.gap.to ?? archive.reportedAt) : 0)),
  },
  partitions: { kind: 'gauge', help: 'Partitions of the cluster', read: ({ partitions }) => partitions },
  partitions_healing: {
    kind: 'gauge',
    help: 'Partitions that are failing over, being re-replicated, or not available yet',
    read: ({ healing }) => healing.partitions,
  },
  partitions_waiting: {
    kind: 'gauge',
    help: 'Partitions that are unavailable, because they are lost, not open yet, or their owner is dead',
    read: ({ waiting }) => waiting.partitions,
  },
  partitions_read_only: {
    kind: 'gauge',
    help: 'Partitions that are read-only',
    read: ({ waiting, withoutWrites = 0 }) => waiting.readOnly + withoutWrites,
  },
  waiting_seconds: {
    kind: 'gauge',
    help: 'How long the longest-waiting partition has been unavailable or read-only',
    read: ({ waiting }) => secondsOf(waiting.sinceMs),
  },
  partitions_lost: {
    kind: 'gauge',
    help: 'Partitions without a live, complete replica',
    read: ({ lost = [] }) => lost.length,
  },
  epoch: { kind: 'gauge', help: 'Epoch of the newest configuration', read: ({ epoch }) => epoch },
  slave_damaged: {
    kind: 'gauge',
    help: '1 if a slave has found its data damaged, and is not rebuilt yet',
    read: ({ slaves }) => slaves.map(({ id, damage }) => [{ slave: id }, Number(damage !== undefined)]),
  },
  slave_last_scrub_timestamp_seconds: {
    kind: 'gauge',
    help: 'Unix time at which the scrub of a slave last ended a pass over all its data',
    read: ({ slaves }) => slaves.map(({ id, scrubbedAt }) => [{ slave: id }, secondsOf(scrubbedAt)]),
  },
  slave_uncertain_total: {
    kind: 'counter',
    help: 'Writes of unknown outcome (UNCERTAIN) that a slave reported to its clients, by cause',
    read: ({ slaves }) => slaves.flatMap(uncertainOf),
  },
  writes_measured_total: {
    kind: 'counter',
    help: 'Writes that their owner sampled, one every 50 ms at most',
    read: ({ slaves }) => slaves.map(({ id, writeTimes }) => [{ slave: id }, writeTimes?.writes]),
  },
  write_seconds_total: {
    kind: 'counter',
    help: "Total time of the sampled writes, from their arrival until they were in the owner's log, on its disk, and committed",
    read: ({ slaves }) =>
      slaves.flatMap(({ id: slave, writeTimes: times }): readonly Series[] => [
        [{ slave, until: 'logged' }, times && times.loggedUs / 1e6],
        [{ slave, until: 'stored' }, times && times.storedUs / 1e6],
        [{ slave, until: 'committed' }, times && times.committedUs / 1e6],
      ]),
  },
};
