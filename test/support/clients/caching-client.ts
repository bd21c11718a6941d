/** A client that keeps what it reads and forgets what it is told to forget, in the order in which it hears it: CLIENT TRACKING. */
import type { Reply } from '../../../src/common/reply.ts';
import { ClientConnection } from '../../../src/redis/resp/io/client-connection.ts';
import { decodeReply, SIGN } from '../../../src/redis/resp/scanner.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { HOST } from '../processes/cluster-processes.ts';

interface Asked {
  /** Whose value comes; undefined: no value does. */
  readonly key: string | undefined;
  readonly answered: (reply: Reply) => void;
}

export class CachingClient {
  readonly kept = new Map<string, string>();
  readonly #connection: ClientConnection;
  readonly #asked: Asked[] = [];

  constructor(port: number) {
    this.#connection = new ClientConnection(
      { host: HOST, port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => {
          for (const raw of replies) this.#hear(decodeReply(raw), raw[0] === SIGN.push);
        },
        closed: () => undefined,
      },
    );
  }

  /** Resolves when everything up to the reply has been heard. */
  say(...args: readonly string[]): Promise<Reply> {
    this.#connection.send(encodeCommand(args));
    return new Promise((answered) => this.#asked.push({ key: keyRead(args), answered }));
  }

  end(): void {
    this.#connection.close('ended here');
  }

  #hear(reply: Reply, isPush: boolean): void {
    if (isPush) return this.#forget(reply);
    const asked = this.#asked.shift();
    if (asked?.key !== undefined && Buffer.isBuffer(reply)) this.kept.set(asked.key, reply.toString());
    asked?.answered(reply);
  }

  /** `invalidate`, and the keys; no list: all. */
  #forget(message: Reply): void {
    const [, keys] = Array.isArray(message) ? (message as readonly Reply[]) : [];
    if (!Array.isArray(keys)) this.kept.clear();
    else for (const key of keys) this.kept.delete(String(key));
  }
}

/** Of these, the reply is the key's value: `GET key`, `EVAL text 1 key …` and `EVAL_RO text 1 key …`. */
function keyRead([name = '', ...args]: readonly string[]): string | undefined {
  if (name === 'GET') return args[0];
  return name.startsWith('EVAL') ? args[2] : undefined;
}
