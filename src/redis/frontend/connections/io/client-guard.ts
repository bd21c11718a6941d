/** Enforces the configured client buffer limits (`resp/client-limits.ts`). Other servers of the cluster are exempt. */
import { SERVER } from '../../../acl/user.ts';
import {
  type ClientLimits,
  type Dismissals,
  evictedAmong,
  type Limited,
  needsLooks,
  SoftLimits,
} from '../../../resp/client-limits.ts';
import type { Holder } from '../client-memory.ts';
import type { ConnectionLimits } from './shared.ts';

/** The interval between checks. One check takes about a millisecond with ten thousand clients. */
const LOOK_MS = 250;

const NONE = { hardBytes: Infinity, softBytes: Infinity, softMs: 0 };

const NO_LOG = { bytes: Infinity, entriesMax: 0 };

const OVER_LIMIT = 'it leaves more unread than client-output-buffer-limit allows';

export const isServer = ({ user, open }: Holder): boolean => user === SERVER || open.isForMany;

export class ClientGuard<One extends Holder & Limited> {
  limits: ClientLimits;
  readonly dismissals: Dismissals = { evicted: 0, overLimit: 0, overInputLimit: 0 };
  readonly #clients: Iterable<One>;
  readonly #cut: (client: One, why: string) => void;
  readonly #soft = new SoftLimits<One>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `clients` must be iterable repeatedly. */
  constructor(
    { slowMs, pushedBytesMax }: ConnectionLimits,
    clients: Iterable<One>,
    cut: (client: One, why: string) => void,
  ) {
    this.limits = {
      slowMs,
      largeRequests: NO_LOG,
      largeReplies: NO_LOG,
      inputBytesMax: Infinity,
      normal: NONE,
      pubsub: { ...NONE, hardBytes: pushedBytesMax },
      bytesMax: Infinity,
    };
    this.#clients = clients;
    this.#cut = cut;
  }

  follow(limits: ClientLimits): void {
    this.limits = limits;
    clearInterval(this.#timer);
    if (needsLooks(limits) && !this.#isClosed) this.#timer = setInterval(() => this.#look(), LOOK_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  /** To be called before output is sent. Returns true if the client is cut off instead. */
  stops(client: One): boolean {
    const { hardBytes } = this.limits.normal;
    if (hardBytes === Infinity || client.subscriptions > 0) return false;
    if (client.unreadBytes < hardBytes || isServer(client)) return false;
    this.cutForOutput(client, OVER_LIMIT);
    return true;
  }

  /** To be called when a client's input buffer has grown, unless it grew only because the server is busy. */
  checkInput(client: One): void {
    if (client.inputBytes <= this.limits.inputBytesMax || isServer(client)) return;
    this.dismissals.overInputLimit += 1;
    this.#cut(client, 'it has sent more than client-query-buffer-limit allows');
  }

  cutForOutput(client: One, why: string): void {
    this.dismissals.overLimit += 1;
    this.#cut(client, why);
  }

  #look(): void {
    const clients = [...this.#clients].filter((one) => !isServer(one));
    for (const one of this.#soft.among(clients, performance.now(), this.limits))
      this.cutForOutput(one, OVER_LIMIT);
    for (const one of evictedAmong(clients, this.limits.bytesMax)) {
      this.dismissals.evicted += 1;
      this.#cut(one, 'the buffers of all clients together are above maxmemory-clients');
    }
  }
}
