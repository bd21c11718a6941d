/** The first line of the status and of `doctor`, which says how clients are affected. */
import type { Status } from '../../common/message/admin.ts';
import { waitingText } from '../../common/text/waiting-text.ts';
import { lacksSlaves } from './availability.ts';
import { type Finding, type Impact, isProblem, stopsWrites } from './finding.ts';
import { isOneRedis } from './machines.ts';

export interface Headline extends Impact {
  readonly tone: 'good' | 'warn' | 'bad' | 'unknown';
}

/** A partition that has waited this long counts as an outage, since a normal failover is faster. */
const STUCK_MS = 5_000;

/** `findings` must be sorted, the most urgent first. */
export function headlineOf(status: Status, findings: readonly Finding[]): Headline {
  const hasProblems = findings.some(isProblem);
  const impact = worseOf(findings[0]?.impact, waitingImpact(status)) ?? usualImpact(status, hasProblems);
  return { ...impact, tone: toneOf(impact, hasProblems) };
}

function worseOf(found: Impact | undefined, waiting: Impact | undefined): Impact | undefined {
  if (found?.condition === 'degraded' && stopsWrites(waiting)) return waiting;
  if (found?.condition === 'read-only' && waiting?.condition === 'unavailable') return waiting;
  return found ?? waiting;
}

function toneOf(impact: Impact, hasProblems: boolean): Headline['tone'] {
  if (stopsWrites(impact)) return 'bad';
  const { condition } = impact;
  if (condition === 'unknown' || condition === 'starting') return 'unknown';
  return condition === 'healthy' && !hasProblems ? 'good' : 'warn';
}

function waitingImpact(status: Status): Impact | undefined {
  const { waiting, partitions } = status;
  const text = waitingText(waiting, partitions);
  if (text === undefined) return undefined;
  const what = waiting.partitions > 0 ? 'reads and writes' : 'writes';
  const cause = waiting.isPlanned === true ? 'a planned move' : 'a failover';
  if (waiting.sinceMs < STUCK_MS)
    return { condition: 'healing', effect: isOneRedis(status) ? `${what} wait for ${cause}` : text };
  const where =
    partitions === 1 ? '' : ` in ${waiting.partitions || waiting.readOnly} of ${partitions} partitions`;
  return { condition: waiting.partitions > 0 ? 'unavailable' : 'read-only', effect: `${what} fail${where}` };
}

function usualImpact(status: Status, hasProblems: boolean): Impact {
  const { state } = status;
  if (state === 'healthy' && !hasProblems)
    return { condition: state, effect: 'every key has all its replicas' };
  // Show `degraded` instead of `healing` if there is no slave on which the missing replicas could be built.
  const condition = state === 'healing' && lacksSlaves(status) ? 'degraded' : state;
  return { condition, effect: 'reads and writes go on' };
}
