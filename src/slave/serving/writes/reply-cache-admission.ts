/**
 * Admission to the reply cache, for replies that may be the last copy of their data, as after `GETDEL`. A partition
 * keeps such replies until their receipt is acknowledged (`log/dedup-table.ts`). So a write is refused, before it has
 * any effect, if its reply does not fit in the cache or is too large to send.
 */
import type { Effect } from '../../../redis/keyspace/write-set.ts';
import { replyTooLarge } from '../../../redis/keyspace/reply-size.ts';
import { REPLY_BYTES_MAX } from '../../../redis/resp/scanner.ts';
import { weightOf } from '../../../redis/resp/writer.ts';
import { fault } from '../../../common/fault.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import { SHORT_LENGTH_MAX } from '../../log/dedup-lines.ts';
import { type DedupTable, costToKeep, type Kept, nothingKept, type Once } from '../../log/dedup-table.ts';
import { repliesKeptMs } from '../../replication/checkpointer.ts';
import { stampNow } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { Request } from '../../request.ts';

/** The size limit of a cached reply, including framing. The reply shares one log entry with the write's effects. */
export const CACHED_BYTES_MAX = 257 << 20;

/**
 * The size limits of cached replies, over all partitions that this slave owns. Long replies have separate limits, so
 * that they cannot crowd out short replies. A snapshot for a new replica sends all cached replies of its partition in
 * its last message, so together they must fit in one network frame.
 */
const KEPT_MAX: Readonly<Kept> = {
  replyCaches: 48 << 20,
  clients: 48 << 20,
  longReplyCaches: CACHED_BYTES_MAX + (32 << 20),
  longClients: CACHED_BYTES_MAX + (32 << 20),
};

type Kinds = readonly [short: keyof Kept, long: keyof Kept];

const OF_GATEWAYS: Kinds = ['replyCaches', 'longReplyCaches'];
const OF_CLIENTS: Kinds = ['clients', 'longClients'];
const KINDS = [...OF_GATEWAYS, ...OF_CLIENTS];

const notHeard = fault('TRYAGAIN', "too many replies to this gateway's writes are unacknowledged");
const noRoom = fault('NOTONCE', 'the reply cache for idempotent writes is full');
const tooLong = fault('LIMIT', 'the reply to a write may not exceed 256 MiB');

type Write = Pick<Request, 'run' | 'once' | 'own'>;

/** Whether the reply holds data that the write has removed. `GETEX` usually leaves the value in place. */
const isTaken = ({ run }: Write, reply: Reply, effects: readonly Effect[]): boolean =>
  run.kind === 'write' &&
  run.takes === true &&
  effects.length > 0 &&
  !effects.some((effect) => effect.kind === 'put' && effect.value === reply);

/** Accounts for the reply caches of all owned partitions, during one step of the state machine. */
export class ReplyCacheAdmission {
  readonly #state: State;
  /** The totals, counted on first use. */
  #kept: Kept | undefined;

  constructor(state: State) {
    this.#state = state;
  }

  /**
   * Returns whether this write's reply must be cached until it is acknowledged, or an error that refuses the write.
   */
  admit(dedupTable: DedupTable, request: Write, reply: Reply, effects: readonly Effect[]): boolean | Failure {
    const bytes = weightOf(reply);
    if (bytes > REPLY_BYTES_MAX) return replyTooLarge;
    if (!isTaken(request, reply, effects)) return false;
    return bytes > CACHED_BYTES_MAX ? tooLong : (this.#reserveFor(request, dedupTable, bytes) ?? true);
  }

  /**
   * Reserves cache space for the reply to a retryable write, or returns an error. After TRYAGAIN the gateway resends
   * the write, and by then it has acknowledged earlier replies, which frees space.
   */
  #reserveFor({ once, own }: Write, dedupTable: DedupTable, bytes: number): Failure | undefined {
    if (own !== undefined) return this.#reserve(dedupTable, own.once, bytes, OF_CLIENTS) ? undefined : noRoom;
    return once === undefined || this.#reserve(dedupTable, once, bytes, OF_GATEWAYS) ? undefined : notHeard;
  }

  #reserve(dedupTable: DedupTable, writer: Once, bytes: number, [short, long]: Kinds): boolean {
    const cost = costToKeep(writer, bytes);
    if (cost === 0) return true;
    const kind = bytes > SHORT_LENGTH_MAX ? long : short;
    const kept = (this.#kept ??= this.#count());
    // A reply estimated as long may turn out short, so the short replies must be within their limit too.
    const shortCost = kind === short ? cost : 0;
    const hasRoom = kept[short] <= KEPT_MAX[short] && dedupTable.canKeep(writer, shortCost);
    if (!hasRoom || kept[kind] + cost > KEPT_MAX[kind]) return false;
    kept[kind] += cost;
    return true;
  }

  #count(): Kept {
    const kept = this.#sum();
    if (KINDS.every((kind) => kept[kind] <= KEPT_MAX.replyCaches / 2)) return kept;
    // In partitions without writes, nothing has dropped the old replies yet.
    const { host, replicas } = this.#state;
    for (const replica of replicas)
      if (replica?.role.kind === 'owner')
        replica.role.dedupTable.forgetIdle(stampNow(replica, host), repliesKeptMs(host));
    return this.#sum();
  }

  #sum(): Kept {
    const sum = nothingKept();
    for (const replica of this.#state.replicas) {
      if (replica?.role.kind !== 'owner') continue;
      const { clients, replyCaches, longClients, longReplyCaches } = replica.role.dedupTable.kept;
      sum.clients += clients;
      sum.replyCaches += replyCaches;
      sum.longClients += longClients;
      sum.longReplyCaches += longReplyCaches;
    }
    return sum;
  }
}
