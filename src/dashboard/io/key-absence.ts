/** Watches whether a key that was looked up exists. */
import { useEffect, useState } from 'preact/hooks';

import { bytesOf } from '../keys.ts';
import { runOne } from './commands.ts';

const AGAIN_MS = 1_000;

/**
 * Whether the key is known not to exist in database 0. It is false until the first reply. An error makes it false and
 * ends the watching, so that a user who may not read the key does not fill the ACL log.
 */
export function useAbsence(name: string | undefined): boolean {
  const [absent, set] = useState<string>();
  useEffect(() => {
    let isWanted = true;
    const ask = async (key: string): Promise<void> => {
      const count = await runOne(['EXISTS', bytesOf(key)]).catch(() => undefined);
      if (!isWanted) return;
      set(count === 0 ? key : undefined);
      if (count !== undefined) setTimeout(() => isWanted && void ask(key), AGAIN_MS);
    };
    set(undefined);
    if (name !== undefined) void ask(name);
    return () => {
      isWanted = false;
    };
  }, [name]);
  return name !== undefined && absent === name;
}
