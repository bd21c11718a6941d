/**
 * Sends one command over a dedicated connection, without retries, and streams all replies. Used for SUBSCRIBE, MONITOR,
 * and other commands that would change the state of a shared connection.
 */
import type { Address } from '../../common/address.ts';
import { Deque } from '../../common/util/deque.ts';
import type { Reply } from '../../common/reply.ts';
import { ClientConnection, type Entry } from '../../redis/resp/io/client-connection.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { UnreachableError } from '../errors.ts';
import type { Args } from '../args.ts';

/** The connection is closed if more bytes than this are unread, as a server would do. */
const UNREAD_BYTES_MAX = 64 * 1024 * 1024;

const KEEP_ALIVE_MS = 10_000;

export interface Dial extends Address, Entry {
  readonly signal: AbortSignal;
  /** The timeout for the first reply. */
  readonly timeoutMs: number;
}

/** The connection could not be opened, or has ended. */
export class ConnectionError extends UnreachableError {
  /** Nobody listens at that port. */
  readonly isRefused: boolean;

  constructor({ host, port }: Address, why: string) {
    super(`${host}:${port}: ${why}`);
    this.isRefused = why === 'connection refused';
  }
}

/** Ends when the signal aborts, and otherwise with a `ConnectionError`. */
export async function* repliesTo(args: Args, dial: Dial): AsyncGenerator<Reply, void> {
  const { signal, timeoutMs } = dial;
  const unread = new Deque<Buffer>();
  const news: { bytes: number; end?: string; wake?: () => void } = { bytes: 0 };
  const late = setTimeout(() => connection.close('no answer in time'), timeoutMs);
  const connection = new ClientConnection(
    { ...dial, keepAliveMs: KEEP_ALIVE_MS },
    {
      opened: () => connection.send(encodeCommand(args)),
      replies: (replies) => {
        clearTimeout(late);
        if (news.bytes > UNREAD_BYTES_MAX) return connection.close('its replies are not read fast enough');
        for (const raw of replies) {
          unread.push(raw);
          news.bytes += raw.length;
        }
        news.wake?.();
      },
      closed: (why) => {
        news.end = why;
        news.wake?.();
      },
    },
  );
  const close = (): void => connection.close('it is not needed any more');
  signal.addEventListener('abort', close);
  try {
    while (!signal.aborted) {
      const raw = unread.shift();
      if (raw !== undefined) {
        news.bytes -= raw.length;
        yield decodeReply(raw);
      } else if (news.end !== undefined) throw new ConnectionError(dial, news.end);
      else await new Promise<void>((wake) => (news.wake = wake));
    }
  } finally {
    clearTimeout(late);
    signal.removeEventListener('abort', close);
    close();
  }
}
