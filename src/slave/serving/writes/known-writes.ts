/**
 * Detects retries of writes that have already run. The gateway numbers its writes, and a client may number its own
 * (`PIAZZA ONCE`). The partition's dedup table records the completed numbers (`log/dedup-table.ts`).
 */
import { UNTIL_MS_MAX } from '../../../redis/commands/piazza/once.ts';
import { fault } from '../../../common/fault.ts';
import type { Failure } from '../../../common/reply.ts';
import type { Stamp } from '../../../common/time.ts';
import { type DedupTable, LOST, NEW, type DedupDecision } from '../../log/dedup-table.ts';
import type { Own, Request } from '../../request.ts';

const tooManyWriters = fault(
  'NOTONCE',
  'the dedup table of this partition is full: too many clients send idempotent writes',
);

/** Whether the write is new, or how it was answered before. Both the gateway and the client may have numbered it. */
export function judge(dedupTable: DedupTable, { once, own }: Request, now: Stamp): DedupDecision {
  const verdict = once === undefined ? NEW : dedupTable.judge(once);
  if (own === undefined) return verdict;
  // If both the gateway and the client numbered the write, a long reply is cached only under the client's number.
  if (verdict.kind === 'done' && verdict.reply === LOST) return knownOr(verdict, dedupTable.judge(own.once));
  if (verdict.kind !== 'new') return verdict;
  const ownVerdict = judgeOwn(dedupTable, own, now);
  if (ownVerdict.kind === 'done' && once !== undefined) dedupTable.note(once, ownVerdict.reply, now);
  return ownVerdict;
}

const knownOr = (lost: DedupDecision, own: DedupDecision): DedupDecision =>
  own.kind === 'done' ? own : lost;

/** Judges a write that its client has numbered. If it is new but must not run, the reply says why. */
function judgeOwn(dedupTable: DedupTable, own: Own, now: Stamp): DedupDecision {
  const verdict = dedupTable.judge(own.once);
  // The client has sent a later write meanwhile.
  if (verdict.kind === 'refused') return { kind: 'done', reply: LOST };
  const refusal = verdict.kind === 'new' ? refusalOf(dedupTable, own, now) : undefined;
  return refusal === undefined ? verdict : { kind: 'done', reply: refusal };
}

/** The error's second word is the partition's time, so that the client can retry with a corrected `until`. */
const untimely = (now: Stamp, why: string): Failure =>
  fault('NOTONCE', `${Math.floor(now)} is the partition's time, and ${why}`);

function refusalOf(dedupTable: DedupTable, { once, until }: Own, now: Stamp): Failure | undefined {
  if (now >= until) return untimely(now, "the write's deadline has passed");
  if (until > now + UNTIL_MS_MAX) return untimely(now, "the write's deadline is more than two minutes ahead");
  return dedupTable.hasRoomFor(once, now) ? undefined : tooManyWriters;
}
