/** Records the time of the last backup, and the progress of continuous archiving. Both are only shown to operators. */
import type { ArchiveGap, ArchiveReport, ArchiveStatus } from '../../common/message/archive.ts';
import { durationText } from '../../common/text/amounts.ts';
import { archiveChange, backupChange } from '../metadata-log.ts';
import { note, type State } from '../state.ts';

/** Archivers report every few seconds. Only the first report in each period of this length is committed. */
const COMMIT_EVERY_MS = 60_000;

/**
 * A gap is a period that the archive cannot restore. One archiver's gap is ignored if another archiver has got more
 * than `COVERED_MS` further, and is less than `FRESH_MS` behind the present.
 */
const COVERED_MS = 5_000;
const FRESH_MS = 20_000;

/** Commits the time of a finished backup. The status shows it once it is durable. */
export function noteBackup(state: State): undefined {
  const at = Math.floor(state.wall);
  state.changes.push(backupChange(at));
  state.continuations.push(() => void (state.lastBackupAt = at));
  return undefined;
}

/** Records an archiver's progress report. An undefined `report` clears the archive's status. */
export function noteArchive(state: State, report: ArchiveReport | undefined): undefined {
  const before = state.archive;
  const archive = report && merged(before, report, Math.floor(state.wall));
  const gap = archive?.gap;
  const isNewGap = gap !== undefined && (gap.from !== before?.gap?.from || gap.to !== before.gap.to);
  state.archive = archive;
  if (isNewGap) note(state, 'archive-gap', gapText(gap), { level: 'warn', since: gap.from });
  if (isNewGap || periodOf(archive) !== periodOf(before)) state.changes.push(archiveChange(archive));
  return undefined;
}

const periodOf = (archive: ArchiveStatus | undefined): number | undefined =>
  archive && Math.floor(archive.reportedAt / COMMIT_EVERY_MS);

/** The time up to which this archiver can restore, or the start of its gap if it has lost everything. */
const reachOf = ({ upTo, gap }: ArchiveReport): number => upTo || (gap?.from ?? 0);

function merged(before: ArchiveStatus | undefined, report: ArchiveReport, now: number): ArchiveStatus {
  const known = before?.upTo ?? 0;
  const isOpen = report.gap !== undefined && report.gap.to === undefined;
  const isCovered = isOpen && known > reachOf(report) + COVERED_MS && now - known < FRESH_MS;
  const upTo = Math.min(now, isOpen && !isCovered ? report.upTo : Math.max(known, report.upTo));
  const [gap] = [isCovered ? undefined : report.gap, before?.gap]
    .flatMap((one) => one ?? [])
    .filter(({ from, to }) => to !== undefined || upTo <= from + COVERED_MS)
    .sort((a, b) => b.from - a.from);
  const { trouble } = report;
  return { upTo, reportedAt: now, ...(gap && { gap }), ...(trouble !== undefined && { trouble }) };
}

const gapText = ({ from, to }: ArchiveGap): string =>
  to === undefined
    ? 'the archive has a gap, which lasts until a new base backup is complete'
    : `the archive has a gap of ${durationText(to - from)}, and goes on from a new base backup`;
