/** Follows the status of the cluster, which has what the live picture lacks: machines, their usage, and databases. */
import { useEffect, useState } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { fetchJson } from './commands.ts';

const EVERY_MS = 1_000;
/** A large cluster has a long status, and is asked less often. */
const MS_PER_SLAVE = 50;
const ANSWER_MS_MAX = 5_000;

/**
 * Polls the status, and fetches it at once when an element of `news` changes. Undefined at first, and while the server
 * does not answer, since old figures would pass for current ones.
 */
export function useStatus(news: readonly unknown[]): Status | undefined {
  const [status, set] = useState<Status>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    let isWanted = true;
    const look = async (): Promise<void> => {
      const signal = AbortSignal.timeout(ANSWER_MS_MAX);
      // Errors are ignored here, because the live stream already shows why the server fails.
      const next = document.hidden
        ? undefined
        : await fetchJson<Status>('status', { signal }).catch(() => undefined);
      if (!isWanted) return;
      set(next);
      timer = setTimeout(() => void look(), Math.max(EVERY_MS, MS_PER_SLAVE * (next?.slaves.length ?? 0)));
    };
    void look();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, news);
  return status;
}
