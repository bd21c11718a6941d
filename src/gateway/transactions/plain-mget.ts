/**
 * The fast path for MGET over several partitions: one round reads the values, and one checks them (protocol, Y8). If
 * anything is in the way, `reading.ts` begins anew.
 */
import type { Key, Partition } from '../../common/ids.ts';
import { partitionOfKey, type Sharding } from '../../common/slot.ts';
import { flat } from '../../common/util/add-to.ts';
import { qualifiedKeysOf } from '../../redis/commands/part.ts';
import type { Check } from '../../redis/keyspace/locks/steps.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import type { Job } from './job.ts';
import { isOutcome, type Procedure, resultsOf } from './procedure.ts';

/** A wider MGET goes the ordinary way, on which its memory is measured. */
const KEYS_MAX = 4_096;

/** The owners get this many pauses to read cold keys from their disks in the background. */
const COLD = { pauses: 100, ms: 2 };

export const isPlainMget = ({ form, commands: [command], mark, isNoTouch }: Job): boolean =>
  form === 'command' &&
  command?.spec.name === 'mget' &&
  command.args.length <= KEYS_MAX &&
  mark === undefined &&
  !isNoTouch;

/** Returns the encoded reply, or undefined if the fast path cannot give it. */
export function* plainMget({ commands, protocol }: Job, sharding: Sharding): Procedure<Buffer | undefined> {
  const steps = flat(commands.map(qualifiedKeysOf)).map((key) => ({
    partition: partitionOfKey(key, sharding),
    key,
  }));
  let results = yield resultsOf({ kind: 'get', steps });
  for (
    let pauses = 0;
    pauses < COLD.pauses && results.some((result) => isOutcome(result, 'cold'));
    pauses += 1
  ) {
    yield { kind: 'pause', ms: COLD.ms };
    results = yield resultsOf({ kind: 'get', steps });
  }
  const found = results.filter((result) => isOutcome(result, 'value'));
  if (found.length < steps.length) return undefined;
  const checks = new Map<Partition, Check & { readonly keys: Key[] }>();
  steps.forEach(({ partition, key }, place) => {
    const check = checks.get(partition);
    if (check === undefined) checks.set(partition, { partition, seq: found[place]?.seq ?? -1, keys: [key] });
    else check.keys.push(key);
  });
  const checked = yield resultsOf({ kind: 'check', steps: [...checks.values()] });
  if (!checked.every((result) => isOutcome(result, 'ok'))) return undefined;
  return encodeReply(
    found.map(({ value }) => value),
    protocol,
  );
}
