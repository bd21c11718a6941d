/** Finds a key's partition. The code for slots and their rules is loaded on demand, so that the dashboard opens fast. */
import type { Sharding } from '../../common/slot.ts';
import { useAsked } from './requests.ts';

/** Undefined without a key, and until the code has been loaded. */
export function useKeyPartition(
  key: string | undefined,
  sharding: Sharding | undefined,
  database?: number,
): number | undefined {
  const isWanted = key !== undefined && sharding !== undefined;
  const { value: code } = useAsked(
    async () => (isWanted ? import('../reports/io/entry.tsx') : undefined),
    [isWanted],
  );
  return isWanted ? code?.partitionOfKey(key, sharding, database) : undefined;
}
