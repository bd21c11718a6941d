/**
 * Polls the cluster's status, which has data that the live stream lacks: hosts, their resource usage, and databases.
 */
import { useEffect, useState } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { fetchJson } from './commands.ts';

const EVERY_MS = 1_000;
/** The polling interval grows with the number of slaves, because the status of a large cluster is large. */
const MS_PER_SLAVE = 50;
const REPLY_MS_MAX = 5_000;

/**
 * Polls the status, and refetches it at once when an element of `news` changes. Returns undefined at first, and while
 * the server does not answer, so that stale figures are not mistaken for current ones.
 */
export function useStatus(news: readonly unknown[]): Status | undefined {
  const [status, set] = useState<Status>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    let isWanted = true;
    const look = async (): Promise<void> => {
      const signal = AbortSignal.timeout(REPLY_MS_MAX);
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
