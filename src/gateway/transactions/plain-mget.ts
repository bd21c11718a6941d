/**
 * The fast path for MGET over several partitions: one round reads the values, and one checks them (protocol, Y8).
 * Pipelined MGETs share these rounds. If anything is in the way of one, `reading.ts` begins it anew.
 */
import type { Key, Partition } from '../../common/ids.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { flat } from '../../common/util/add-to.ts';
import { qualifiedKeysOf } from '../../redis/commands/part.ts';
import type { Check, GetStep } from '../../redis/keyspace/locks/steps.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import type { JobRequest } from './job.ts';
import { isOutcome, type Procedure, resultsOf, type StepResult } from './procedure.ts';

/** A wider MGET goes the ordinary way, on which its memory is measured. */
const KEYS_MAX = 4_096;

/** No further MGET joins those that have this many keys, since a write to one of them wastes the later ones' reads. */
const MERGED_KEYS_MAX = 512;

/** The owners get this many pauses to read cold keys from their disks in the background. */
const COLD = { pauses: 100, ms: 2 };

/** The first of a client's waiting MGETs, as far as they can take the fast path together. */
export function mergeableAmong(waiting: readonly JobRequest[]): readonly JobRequest[] {
  let keys = 0;
  const end = waiting.findIndex(({ job: { form, commands, mark, isNoTouch } }) => {
    const isFull = keys >= MERGED_KEYS_MAX;
    keys += commands[0]?.args.length ?? 0;
    return isFull || keys > KEYS_MAX || form !== 'command' || mark !== undefined || isNoTouch;
  });
  return waiting.slice(0, end === -1 ? undefined : end);
}

/** Returns the encoded replies, up to the first MGET that the fast path cannot answer. */
export function* plainMgets(merged: readonly JobRequest[]): Procedure<readonly Buffer[]> {
  const stepsOfEach = merged.map(({ job, sharding }) =>
    flat(job.commands.map(qualifiedKeysOf)).map((key) => ({ partition: partitionOfKey(key, sharding), key })),
  );
  const values = yield* checkedValuesOf(flat(stepsOfEach));
  const replies: Buffer[] = [];
  let from = 0;
  for (const [place, { length }] of stepsOfEach.entries()) {
    if (from + length > values.length) break;
    replies.push(encodeReply(values.slice(from, (from += length)), merged[place]?.job.protocol ?? 2));
  }
  return replies;
}

/** The values of one instant, up to the first key that could not be read, or has failed its check. */
function* checkedValuesOf(steps: readonly GetStep[]): Procedure<readonly (Buffer | undefined)[]> {
  const results = yield* get(steps);
  const values: (Buffer | undefined)[] = [];
  const checks = new Map<Partition, Check & { readonly keys: Key[]; readonly first: number }>();
  for (const { partition, key } of steps) {
    const result = results[values.length];
    if (!isOutcome(result, 'value')) break;
    const check = checks.get(partition);
    if (check === undefined)
      checks.set(partition, { partition, seq: result.seq, keys: [key], first: values.length });
    else check.keys.push(key);
    values.push(result.value);
  }
  const due = [...checks.values()];
  const checked = yield resultsOf({ kind: 'check', steps: due });
  return values.slice(0, due.find((_, place) => !isOutcome(checked[place], 'ok'))?.first);
}

function* get(steps: readonly GetStep[]): Procedure<readonly StepResult[]> {
  for (let pauses = 0; ; pauses += 1) {
    const results = yield resultsOf({ kind: 'get', steps });
    if (pauses === COLD.pauses || !results.some((result) => isOutcome(result, 'cold'))) return results;
    yield { kind: 'pause', ms: COLD.ms };
  }
}
