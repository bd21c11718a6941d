/** Findings about the disk, the memory and the time that a move takes. All are estimates from what the sources hold in memory. */
import type { SlaveStatus } from '../../common/message/admin.ts';
import { bytesText, counted, durationText } from '../../common/text/amounts.ts';
import { type CheckFinding, type ClusterFacts, type SourceFacts, sumOf } from './finding.ts';

/** Conservative estimates of the copy speed. `npm run bench -- interfaces` measures keys per second. */
const KEYS_PER_SECOND = 12_000;
const BYTES_PER_SECOND = 20 << 20;

/**
 * Disk needed per byte of Redis' memory: 1.6 for short strings (`npm run bench -- holding`), plus room for the
 * write-ahead log.
 */
const DISK_BYTES_PER_BYTE = 2;

/** Enough for one minute of writes at a megabyte a second. */
const BACKLOG_BYTES_MIN = 64 << 20;
const BREAK_SECONDS = 60;

/**
 * `spoolFreeBytes` is the free space for the spool, the local directory that buffers the source's dump and replication
 * stream. It is undefined if it is unknown, or the move uses no spool.
 */
export function capacityFindings(
  sources: readonly SourceFacts[],
  cluster: ClusterFacts,
  spoolFreeBytes: number | undefined,
): readonly CheckFinding[] {
  const keys = sources.flatMap((one) => [...one.keyCounts.values()]).reduce((sum, count) => sum + count, 0);
  if (!sources.every(({ info }) => info.has('used_memory'))) {
    const text = `${counted(keys, 'key', 'keys')}: time and disk are not estimated, since INFO does not tell their memory`;
    return [{ severity: 'note', text }, ...otherFindings(sources, cluster)];
  }
  const bytes = sumOf(sources, 'used_memory');
  const seconds = Math.ceil(Math.max(keys / KEYS_PER_SECOND, bytes / BYTES_PER_SECOND));
  const spoolBytes = bytes + seconds * inputRateOf(sources);
  const slaves = cluster.status.slaves.filter(({ state }) => state !== 'dead');
  const { replicas } = cluster.status;
  const share = replicas === 'all' ? 1 : Math.min(1, replicas / slaves.length);
  const slaveBytes = DISK_BYTES_PER_BYTE * bytes * share;
  const size = `${counted(keys, 'key', 'keys')} in ${bytesText(bytes)} of memory`;
  const disk = `up to ${bytesText(spoolBytes)} of disk for the spool, and about ${bytesText(slaveBytes)} at each server`;
  return [
    { severity: 'note', text: `${size}: the copy takes about ${durationText(1_000 * seconds)}, ${disk}` },
    ...shortDisk('the spool', spoolFreeBytes, spoolBytes),
    ...slaves.flatMap((slave) => shortDisk(slave.id, freeBytesOf(slave), slaveBytes)),
    ...otherFindings(sources, cluster),
  ];
}

const otherFindings = (sources: readonly SourceFacts[], cluster: ClusterFacts): readonly CheckFinding[] => [
  ...maxmemoryFindings(sources, cluster.maxmemory),
  ...sources.flatMap(backlogFindings),
];

/** The sources' network input in bytes a second. It includes reads, so the replication stream is rarely faster. */
const inputRateOf = (sources: readonly SourceFacts[]): number =>
  1_024 * sumOf(sources, 'instantaneous_input_kbps');

const freeBytesOf = ({ usage }: SlaveStatus): number | undefined => usage?.disk?.freeBytes;

function shortDisk(who: string, freeBytes: number | undefined, bytes: number): readonly CheckFinding[] {
  if (freeBytes === undefined || freeBytes >= bytes) return [];
  const text = `the disk of ${who} has ${bytesText(freeBytes)} free, and may need ${bytesText(bytes)}: free space, or enlarge it`;
  return [{ severity: 'warning', text }];
}

function maxmemoryFindings(sources: readonly SourceFacts[], maxmemory: number): readonly CheckFinding[] {
  const bytes = sumOf(sources, 'used_memory_dataset');
  const bound = sumOf(sources, 'maxmemory');
  if (maxmemory > 0 && maxmemory < bytes) {
    const what = `maxmemory is ${bytesText(maxmemory)} here, and the data takes ${bytesText(bytes)} at the source`;
    return [
      {
        severity: 'warning',
        text: `${what}: raise it, or after the cut-over keys are evicted or writes refused`,
      },
    ];
  }
  const policy = sources[0]?.info.get('maxmemory_policy') ?? 'noeviction';
  if (maxmemory > 0 || bound === 0 || policy === 'noeviction') return [];
  const what = `the source evicts keys at ${bytesText(bound)} (${policy}), and Piazza has no maxmemory`;
  return [
    {
      severity: 'warning',
      text: `${what}: set both with CONFIG SET, or the cache grows until the disk is full`,
    },
  ];
}

function backlogFindings(source: SourceFacts): readonly CheckFinding[] {
  const bytes = sumOf([source], 'repl_backlog_size');
  const wanted = Math.max(BACKLOG_BYTES_MIN, BREAK_SECONDS * inputRateOf([source]));
  if (bytes === 0 || bytes >= wanted) return [];
  const what = `a move begins anew if it misses more than ${bytesText(bytes)} of writes at ${source.name}`;
  const advice = `raise that there with CONFIG SET repl-backlog-size ${Math.ceil(wanted / 2 ** 20)}mb`;
  return [{ severity: 'note', text: `${what}: ${advice}` }];
}
