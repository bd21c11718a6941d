/** Counts the blocking keys for INFO. A key counts once, even if clients of several machines are blocked on it. */
import { noteProgress } from '../../../common/progress.ts';
import type { BlockedClients } from '../blocking/blocked-clients.ts';
import { xxh64 } from '../../../common/util/xxh3.ts';
import type { InfoField } from './info.ts';

/** For each key that clients are blocked on: its hash, and 1 if deleting the key unblocks a client, otherwise 0. */
export type BlockingKeys = readonly (readonly [digest: number, endsWithKey: number])[];

/** The maximum number of keys in a report. Further keys count once for each machine. */
const KEYS_MAX = 65_536;

/** A hash of 53 bits, which a JSON number holds exactly. */
const digestOf = (key: string): number => Number(xxh64(Buffer.from(key)) >> 11n);

export const blockingKeysOf = ({ keys }: BlockedClients): BlockingKeys =>
  [...keys].slice(0, KEYS_MAX).map(([key, endsWithKey]) => {
    noteProgress();
    return [digestOf(key), Number(endsWithKey)];
  });

/**
 * Removes the double counting from `summed`, the `Clients` section summed over all machines. `all` has every machine's
 * keys.
 */
export function withKeysOnce(summed: readonly InfoField[], all: BlockingKeys): readonly InfoField[] {
  const repetitions = new Map([
    ['total_blocking_keys', repetitionsIn(all)],
    ['total_blocking_keys_on_nokey', repetitionsIn(all.filter(([, endsWithKey]) => endsWithKey === 1))],
  ]);
  return summed.map(([name, value]) => [
    name,
    typeof value === 'number' ? value - (repetitions.get(name) ?? 0) : value,
  ]);
}

const repetitionsIn = (keys: BlockingKeys): number =>
  keys.length - new Set(keys.map(([digest]) => digest)).size;
