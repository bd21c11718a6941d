/** Findings about what each process reports of its machine: disk, fsync, memory, `maxmemory` and clock. */
import { reserveOf } from '../../common/disk-space.ts';
import { BOUNDS_MS } from '../../common/histogram.ts';
import type { Status } from '../../common/message/admin.ts';
import { bytesText, counted, durationText } from '../../common/text/amounts.ts';
import { type Finding, type Impact, listed } from './finding.ts';
import { nameOf, type Observations, type NamedReport, namedReportsOf } from './observations.ts';

const MIB = 1_048_576;

/**
 * A tenth of a disk should be free. On a large disk, `PLENTY_BYTES` or the size of the data is enough, whichever is
 * more.
 */
const FREE_SHARE_MIN = 0.1;
const PLENTY_BYTES = 5_120 * MIB;
/** The least free space without a warning, as a multiple of the reserve below which a slave refuses writes. */
const RESERVES_MIN = 2;

/** The fewest free inodes without a warning: enough for the files of a start, the write-ahead log and the backlog. */
const FREE_INODES_MIN = 200;

/** A slower fsync gets a warning. This is several times what a spinning disk takes. */
const FSYNC_MS_MAX = 100;
/** A warning needs this many slow fsyncs, since one hiccup gives a mostly idle server a high mean. */
const SLOW_FSYNCS_MIN = 5;

const MEMORY_SHARE_MAX = 0.9;

/**
 * The clock offset that triggers a warning. NTP keeps clocks far closer, but smaller offsets cannot be measured
 * reliably on a busy network.
 */
const CLOCK_OFFSET_MS_MAX = 1_000;

export function resourceFindings({ status }: Observations): readonly Finding[] {
  const living = namedReportsOf(status).filter(({ isAlive }) => isAlive);
  return [
    ...living.flatMap((report) =>
      [disk, inodes, fsync, memory, maxmemory]
        .flatMap((findingOf) => findingOf(report, status) ?? [])
        .map((finding) => ({ ...finding, machine: report.machine })),
    ),
    ...clocks(living),
    ...unreported(living),
  ];
}

const refusing = (code: string, { partitions }: Status): Impact => ({
  condition: 'read-only',
  effect: `${partitions === 1 ? 'writes' : 'some writes'} fail with ${code}; reads and deletes go on`,
});

function disk(report: NamedReport, status: Status): Finding | undefined {
  const { disk: space, dataBytes = 0 } = report.usage ?? {};
  const free = space && `${bytesText(space.freeBytes)} of ${bytesText(space.totalBytes)} free`;
  const advice = 'free space on that disk, enlarge it, or delete keys';
  if (report.slave?.space === 'low') {
    const isOwner = report.slave.own.partitions > 0;
    const effect = isOwner ? 'refuses writes with NOSPACE' : 'cannot be a master';
    const text = `${nameOf(report)} ${effect}: its disk ${free ? `has ${free}` : 'is almost full'}`;
    return {
      level: 'error',
      check: 'disk',
      text,
      advice,
      ...(isOwner && { impact: refusing('NOSPACE', status) }),
    };
  }
  if (space === undefined) return undefined;
  const wanted = Math.min(FREE_SHARE_MIN * space.totalBytes, Math.max(PLENTY_BYTES, dataBytes));
  if (space.freeBytes >= Math.max(RESERVES_MIN * reserveOf(space.totalBytes), wanted)) return undefined;
  const text = `the disk of ${nameOf(report)} has only ${free ?? ''}`;
  return { level: 'warning', check: 'disk', text, advice };
}

/** Without inodes no file can be made, however many bytes are free. */
function inodes(report: NamedReport): Finding | undefined {
  const { freeInodes = Infinity } = report.usage?.disk ?? {};
  if (freeInodes >= FREE_INODES_MIN) return undefined;
  const left = freeInodes === 0 ? 'no inodes' : `only ${counted(freeInodes, 'inode', 'inodes')}`;
  return {
    level: freeInodes === 0 ? 'error' : 'warning',
    check: 'disk',
    text: `the disk of ${nameOf(report)} has ${left} left, and each new file needs one`,
    advice: 'delete files of other programs on that disk, or enlarge it: df -i shows its inodes',
  };
}

function fsync(report: NamedReport): Finding | undefined {
  const { fsyncMs = 0, fsyncDurations } = report.usage ?? {};
  const slow = fsyncDurations?.counts.slice(BOUNDS_MS.indexOf(FSYNC_MS_MAX) + 1) ?? [];
  if (fsyncMs < FSYNC_MS_MAX || slow.reduce((sum, count) => sum + count, 0) < SLOW_FSYNCS_MIN)
    return undefined;
  return {
    level: 'warning',
    check: 'fsync',
    text: `fsync takes ${Math.round(fsyncMs)} ms at ${nameOf(report)}, on average over the last minute`,
    advice: 'writes wait for it: move --dir to a faster disk, or away from other programs that write',
  };
}

function memory(report: NamedReport): Finding | undefined {
  const { memoryBytes = 0, memoryLimitBytes = 0 } = report.usage ?? {};
  if (memoryLimitBytes === 0 || memoryBytes < MEMORY_SHARE_MAX * memoryLimitBytes) return undefined;
  return {
    level: 'warning',
    check: 'memory',
    text: `${nameOf(report)} uses ${bytesText(memoryBytes)} of its memory limit of ${bytesText(memoryLimitBytes)}`,
    advice: 'give it more memory, before the system kills it',
  };
}

function maxmemory(report: NamedReport, status: Status): Finding | undefined {
  const { isOutOfMemory = false, usedBytes = 0 } = report.usage ?? {};
  if (!isOutOfMemory || report.slave?.own.partitions === 0) return undefined;
  return {
    level: 'error',
    check: 'maxmemory',
    text: `${nameOf(report)} has reached maxmemory with ${bytesText(usedBytes)}, and no key may be evicted`,
    advice:
      'raise it with CONFIG SET maxmemory, or delete keys. Only for a cache: an allkeys maxmemory-policy deletes them for good',
    impact: refusing('OOM', status),
  };
}

/**
 * Reports skewed clocks. Offsets are measured against the leader's clock, which may itself be wrong, so each offset is
 * compared with the median.
 */
function clocks(living: readonly NamedReport[]): readonly Finding[] {
  const offsetOf = ({ server, usage }: NamedReport): number | undefined =>
    server?.state === 'leads' ? 0 : usage?.clockOffsetMs;
  const offsets = living.flatMap((report) => offsetOf(report) ?? []).sort((a, b) => a - b);
  const [first = 0, second = 0] = offsets;
  if (offsets.length === 2 && second - first >= CLOCK_OFFSET_MS_MAX) {
    const names = listed(living.filter((report) => offsetOf(report) !== undefined).map(nameOf));
    return [clockFinding(`the clocks of ${names} are ${offsetText(second - first)} apart`)];
  }
  const [below = 0, above = 0] = [Math.floor, Math.ceil].map(
    (round) => offsets[round((offsets.length - 1) / 2)],
  );
  // With two middle values, take the one that is nearer to the leader's clock.
  const median = Math.abs(below) < Math.abs(above) ? below : above;
  return living.flatMap((report) => {
    const aheadMs = (offsetOf(report) ?? median) - median;
    if (Math.abs(aheadMs) < CLOCK_OFFSET_MS_MAX) return [];
    const side = aheadMs > 0 ? 'ahead of' : 'behind';
    const text = `the clock of ${nameOf(report)} is ${offsetText(aheadMs)} ${side} the others`;
    return { ...clockFinding(text), machine: report.machine };
  });
}

const offsetText = (ms: number): string => durationText(Math.round(Math.abs(ms) / 1_000) * 1_000);

const clockFinding = (text: string): Finding => ({
  level: 'warning',
  check: 'clocks',
  text,
  advice:
    'run NTP (chrony, systemd-timesyncd) on all machines: times of expiry and ids of streams come from their clocks',
});

/** Notes the processes that have reported nothing, so that silence does not pass for health. */
function unreported(living: readonly NamedReport[]): readonly Finding[] {
  const names = living.filter(({ usage }) => usage === undefined).map(nameOf);
  if (names.length === 0) return [];
  const text = `disk, clock, errors, password and certificate were not checked at ${listed(names)}`;
  const advice = 'servers do not report them if they have just started';
  return [{ level: 'note', check: 'reports', text, advice }];
}
