/** Findings about the archive of `piazza-archive`, if the cluster has one. */
import type { ArchiveGap } from '../../common/message/archive.ts';
import { durationText } from '../../common/text/amounts.ts';
import type { Finding } from './finding.ts';
import { type Observations, whenText } from './observations.ts';

/**
 * The archive lag above which a warning is shown. The archiver's progress is persisted only once a minute, so a newly
 * elected leader may overestimate the lag by that much.
 */
const BEHIND_MS_MAX = 120_000;

/** How long a gap (a period that cannot be restored) remains a warning after it has ended. */
const GAP_MS = 3_600_000;

const warning = (text: string, advice: string): Finding => ({
  level: 'warning',
  check: 'archive',
  text,
  advice,
});

/** Says up to when writes have been archived. The status shows this even when all is well. */
export function archivedText({ status: { archive }, now }: Observations): string | undefined {
  if (archive === undefined || archive.upTo === 0) return undefined;
  return `archived up to ${durationText(Math.max(0, now - archive.upTo))} ago`;
}

export function archiveFindings(seen: Observations): readonly Finding[] {
  const trouble = seen.status.archive?.trouble;
  const ofBucket = trouble === undefined ? [] : [warning(trouble, 'see "Buckets" in docs/backups.md')];
  return [...reachFindings(seen), ...ofBucket];
}

function reachFindings(seen: Observations): readonly Finding[] {
  const { archive } = seen.status;
  if (archive === undefined) return [];
  const { upTo, gap, reportedAt } = archive;
  const end =
    upTo === 0 ? 'nothing can be restored' : `the archive ends ${durationText(seen.now - upTo)} ago`;
  if (seen.now - reportedAt > BEHIND_MS_MAX)
    return [
      warning(
        `${end}, and piazza-archive was last heard ${whenText(reportedAt, seen)}`,
        'start it again; if it is no longer wanted, run piazza-archive forget',
      ),
    ];
  const advice = 'the log of piazza-archive says what it waits for';
  if (gap !== undefined && gap.to === undefined)
    return [upTo === 0 ? warning(end, advice) : gapFinding(gap, seen)];
  if (upTo === 0) return [{ ...warning('the first base backup is not archived yet', advice), level: 'note' }];
  if (seen.now - upTo > BEHIND_MS_MAX) return [warning(end, advice)];
  return gap?.to !== undefined && seen.now - gap.to < GAP_MS ? [gapFinding(gap, seen)] : [];
}

function gapFinding({ from, to }: ArchiveGap, seen: Observations): Finding {
  const began = `a gap in the archive began ${whenText(from, seen)}`;
  return to === undefined
    ? warning(
        `${began}: no later moment can be restored yet`,
        'let piazza-archive finish its new base backup; its log says why the gap came',
      )
    : warning(
        `${began}: the next ${durationText(to - from)} cannot be restored, but later moments can`,
        'the log of piazza-archive says why. Keep it running while servers restart',
      );
}
