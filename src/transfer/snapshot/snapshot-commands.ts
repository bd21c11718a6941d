/**
 * The snapshot commands that a backup sends to slaves, through the gateway (`slave/serving/backup/snapshots.ts`).
 *
 * OPEN goes to the owner of a partition, and later commands to the slave that answered it. The caller decides their
 * order.
 */
import { admin } from '../../common/message/admin.ts';
import { type Reply, Simple } from '../../common/reply.ts';
import { key } from '../../common/ids.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { slotOf } from '../../common/slot.ts';
import { AnswerError, PiazzaError, TimeoutError } from '../../client/errors.ts';
import { recordsOf } from '../../client/scan-page.ts';
import type { Args } from '../../client/args.ts';
import type { Context } from '../context.ts';
import { Backoff } from './backoff.ts';
import { ReadThrottle } from './throttle.ts';
import { type CatalogItem, itemsIn } from '../../redis/dumps/indexes/catalog-item.ts';

const SNAPSHOT = [admin.word, admin.snapshot] as const;

/** The timeout of commands whose reply does not matter. */
const TELL_MS = 1_000;

/** How often snapshots are renewed. A slave closes a snapshot that is idle for a minute. */
const RENEW_MS = 10_000;

/**
 * For how long a backup fully honours the pauses between pages that a busy slave requests. Each is twelve times as long
 * as the page took to build (`backup-throttle.ts`). At that pace gigabytes would take hours, and the old values kept
 * for the snapshot would use much disk. So after this time the pauses shrink, down to `REST_SHARE_MIN` of the request.
 */
const FULL_RESTS_MS = 60_000;
const REST_SHARE_MIN = 1 / 6;

/** Stands for a reply that timed out. */
const LATE = new Simple('LATE');

export type SnapshotStep = 'TAKE' | 'SALVAGE';

export interface SnapshotPage {
  /** The arguments that request the next page. Undefined on a database's last page. */
  readonly rest: readonly (string | Buffer)[] | undefined;
  readonly records: readonly KeyRecord[];
  /** The partition's other databases, listed on the last page of database 0. */
  readonly others: readonly number[];
  /** The first page of a partition has its search indexes. */
  readonly catalog: readonly CatalogItem[];
}

export class SnapshotCommands {
  readonly #context: Context;
  readonly #throttle: ReadThrottle;
  /** The open snapshots, each with a partition by which commands are routed to its slave. */
  readonly #open = new Map<Buffer, number>();
  readonly #beganMs: number;
  #renewedMs: number;

  /** `rate` is the read limit in bytes per second, or 0 for none. */
  constructor(context: Context, rate: number) {
    this.#context = context;
    this.#throttle = new ReadThrottle(context, rate);
    this.#beganMs = this.#renewedMs = context.world.monotonicMs();
  }

  /**
   * Opens a snapshot of one slave's partitions, and returns its name. `backup` is an id of 16 hex digits, shared by all
   * snapshots of a backup.
   */
  async open([first = 0, ...others]: readonly number[], backup: string): Promise<Buffer> {
    const name = await this.#ask('OPEN', first, backup, ...others.map(String));
    if (!Buffer.isBuffer(name)) return strange('OPEN');
    this.#open.set(name, first);
    return name;
  }

  /**
   * Reads a page, once the slave is ready and the rate allows it. Undefined if the snapshot is gone, or lacks this
   * partition.
   */
  async read(index: number, name: Buffer, from: Args, database: number): Promise<SnapshotPage | undefined> {
    this.#open.set(name, index);
    const backoff = new Backoff(this.#context);
    for (;;) {
      await this.renew();
      const reply = await this.#readRested(index, name, from, database).catch(waitingIfLate);
      if (!(reply instanceof Simple)) return this.#throttled(pageOf(reply) ?? strange('READ'));
      if (reply.text === 'GONE') return undefined;
      if (reply.text === 'AGAIN') backoff.renew();
      await (reply === LATE ? backoff.pause(index) : backoff.awaitCheckpoint(index));
    }
  }

  /** Reads after the pause that the slave asks for, in which it serves its clients. */
  async #readRested(index: number, name: Buffer, from: Args, database: number): Promise<Reply> {
    const { world, call } = this.#context;
    const restMs = Number(await this.#ask('REST', index, name));
    const share = Math.max(
      REST_SHARE_MIN,
      Math.min(1, FULL_RESTS_MS / (world.monotonicMs() - this.#beganMs)),
    );
    if (restMs > 0) await world.sleep(Math.ceil(share * restMs), call.signal);
    return this.#askIn(database, 'READ', index, name, ...from);
  }

  async #throttled(page: SnapshotPage): Promise<SnapshotPage> {
    await this.#throttle.wait(page.records.reduce((sum, one) => sum + one.key.length + one.value.length, 0));
    return page;
  }

  /** Keeps the snapshots open; call it often. A snapshot that has ended is noticed when its next page is read. */
  async renew(): Promise<void> {
    const now = this.#context.world.monotonicMs();
    if (now - this.#renewedMs < RENEW_MS) return;
    this.#renewedMs = now;
    await Promise.all(Array.from(this.#open, ([name, index]) => this.#tell('REST', index, name)));
  }

  /** Sends a subcommand whose reply is a simple string. */
  async say(arg: SnapshotStep, index: number, name: Buffer, rest: readonly string[] = []): Promise<string> {
    const reply = await this.#ask(arg, index, name, ...rest);
    return reply instanceof Simple ? reply.text : strange(arg);
  }

  /** Closes a snapshot, even if the backup was aborted. If that fails, the snapshot expires in a minute. */
  async close(index: number, name: Buffer): Promise<void> {
    this.#open.delete(name);
    await this.#tell('CLOSE', index, name);
  }

  async #tell(arg: string, index: number, name: Buffer): Promise<void> {
    const args = [...SNAPSHOT, arg, String(index), name];
    await this.#context.cluster.command(args, { purpose: 'read', timeoutMs: TELL_MS }).catch(() => undefined);
  }

  #ask(arg: string, index: number, ...rest: readonly (string | Buffer)[]): Promise<Reply> {
    return this.#askIn(0, arg, index, ...rest);
  }

  #askIn(database: number, arg: string, index: number, ...rest: Args): Promise<Reply> {
    const { cluster, call } = this.#context;
    return cluster.command([...SNAPSHOT, arg, String(index), ...rest], {
      ...call,
      database,
      purpose: 'read',
    });
  }
}

/** Tells the cluster that a complete backup has finished. The backup is good even if that fails. */
export async function reportDone({ cluster, call, world }: Context): Promise<void> {
  try {
    await cluster.command([...SNAPSHOT, admin.done], { ...call, purpose: 'read' });
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    world.complain(`the backup is complete, but the cluster may not have recorded that: ${error.message}`);
  }
}

/** Turns a timeout into `LATE`, so that the read is retried: the server may be busy with a long script. */
function waitingIfLate(error: unknown): Reply {
  if (error instanceof TimeoutError) return LATE;
  throw error;
}

const isPlace = (next: Reply): next is Buffer | undefined => next === undefined || Buffer.isBuffer(next);

export function pageOf(reply: Reply): SnapshotPage | undefined {
  if (!Array.isArray(reply) || ![2, 3, 4].includes(reply.length)) return undefined;
  const [next, flat, others = [], commands = []] = reply as readonly Reply[]; // Array.isArray loses the type's readonly.
  const catalog = itemsIn(commands);
  if (!Array.isArray(others) || catalog === undefined) return undefined;
  const records = Array.isArray(flat) ? recordsOf(flat) : undefined;
  if (records === undefined || !isPlace(next)) return undefined;
  return {
    rest: next && restOf(next, flat as readonly Reply[]),
    records,
    others: others.map(Number),
    catalog,
  };
}

/**
 * The arguments for the next page. If this page ends within a collection, its last record says at which element to
 * continue.
 */
function restOf(next: Buffer, flat: readonly Reply[]): readonly (string | Buffer)[] {
  const told = flat.at(-2);
  const element = Array.isArray(told) ? (told as readonly Reply[])[1] : undefined; // Array.isArray loses the type.
  return [`${slotOf(key(next))}`, next, ...(typeof element === 'number' ? [`${element}`] : [])];
}

function strange(arg: string): never {
  throw new AnswerError(`${SNAPSHOT.join(' ')} ${arg} was answered with something unexpected`);
}
