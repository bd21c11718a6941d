/**
 * Reads the whole cluster from snapshots that all slaves take together: at one instant (*exact*), or at least between
 * cross-partition transactions. The capitals are snapshot commands and the slaves' replies: OPEN registers a snapshot,
 * FILL writes the slave's in-memory data to its store, and GONE means that the snapshot is lost. An exact backup goes:
 *
 *     OPEN ─► FILL, until little is left to write ─► HOLD ─► all have answered HELD ─► TAKE ─► pages, by turns
 *       ▲                                             └───────── a slave says no ◄──────┘          │
 *       └──────────── close all ◄─────────────────────────────────────┘   TornSnapshot ◄── GONE ───┘
 *
 * HOLD makes a slave pause its writes, and TAKE makes it take the snapshot. The rule (W8): TAKE is sent only when *all*
 * slaves have answered HELD. A slave takes its snapshot only if its writes have stayed paused since then, so all slaves
 * were paused when the last HELD arrived. `slave/serving/backup/pause.ts` has the slaves' side.
 *
 * In a ring with cross-partition transactions, QUIESCE follows FILL: it raises a *barrier* against new locks, and waits
 * for the others to end (Y9). A backup that need not be exact then sends CAPTURE and RELEASE instead of HOLD and TAKE,
 * so that other writes never pause (`slave/serving/backup/barrier-commands.ts`).
 *
 * All snapshots stay open until the end. A lost snapshot cannot be retaken for the same instant, so everything must
 * then be read again.
 */
import { addTo } from '../../common/util/add-to.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { Backoff } from './backoff.ts';
import { pagesOf } from './snapshot-pages.ts';
import type { SnapshotCommands, SnapshotStep } from './snapshot-commands.ts';
import type { SnapshotPlan } from './snapshots.ts';
import type { PipelineChunk } from '../pipeline.ts';
import { usesTransactions } from './participation.ts';

/** The maximum number of attempts to pause writes on all slaves. Each attempt blocks clients. */
const TRIES = 3;
const REST_MS = 300;

/**
 * How long the barrier may last in each attempt. A backup that vanishes blocks transactions for that long, so the first
 * is short. A large store may need the last for its checkpoints.
 */
const BARRIERS_MS = [3_000, 12_000, 48_000];
const POLL_MS = 5;

/** The partitions of one owner. */
interface Share {
  readonly owner: string;
  readonly partitions: readonly number[];
  /** The first of `partitions`. Commands name it so that the gateway routes them to this slave. */
  readonly first: number;
  readonly name: Buffer;
}

/** The prefix of a refusal, which continues with the slave's name and reason. */
const NO = 'NO ';

export class JointSnapshots {
  readonly #context: Context;
  readonly #commands: SnapshotCommands;
  readonly #plan: SnapshotPlan;
  readonly #isExact: boolean;
  #shares: Share[] = [];

  constructor(context: Context, plan: SnapshotPlan, isExact: boolean) {
    this.#isExact = isExact;
    this.#context = context;
    this.#commands = plan.commands;
    this.#plan = plan;
  }

  /** @throws RefusedError, before yielding anything, if the slaves cannot take their snapshots together. */
  async *records(): AsyncGenerator<PipelineChunk> {
    try {
      await this.#takeAll();
      const lanes = this.#shares.map((share) => this.#pages(share));
      // Read round-robin, so that no slave has all the work at once, but keep the parts of a value together.
      let isInValue = false;
      for (let lane = lanes.shift(); lane !== undefined; lane = lanes.shift()) {
        const page = await lane.next();
        if (page.done === true) continue;
        const last = 'catalog' in page.value ? undefined : page.value.at(-1);
        if (last !== undefined) isInValue = last.goesOn === true;
        if (isInValue) lanes.unshift(lane);
        else lanes.push(lane);
        yield page.value;
      }
    } finally {
      await this.#closeAll();
    }
  }

  async #takeAll(): Promise<void> {
    const { world, call } = this.#context;
    for (let tries = 1; ; tries += 1) {
      await this.#openAll();
      const why = (await this.#quiesce(BARRIERS_MS[tries - 1] ?? 0)) ?? (await this.#take());
      if (why === undefined) return;
      await this.#closeAll();
      if (tries === TRIES) throw new RefusedError('TRYAGAIN', why);
      await world.sleep(REST_MS, call.signal);
    }
  }

  async #quiesce(barrierMs: number): Promise<string | undefined> {
    if (this.#isExact && !(await usesTransactions(this.#context, this.#commands))) return undefined;
    const read = new Set(this.#shares.flatMap(({ partitions }) => partitions));
    const lost = [...Array(this.#plan.partitions).keys()].filter((index) => !read.has(index));
    return this.#sayToAll('QUIESCE', 'QUIET', [barrierMs, ...lost].map(String));
  }

  async #take(): Promise<string | undefined> {
    return this.#isExact
      ? ((await this.#sayToAll('HOLD', 'HELD')) ?? (await this.#sayToAll('TAKE', 'TAKEN')))
      : ((await this.#sayToAll('CAPTURE', 'TAKEN')) ?? (await this.#sayToAll('RELEASE', 'RELEASED')));
  }

  /** Opens a snapshot at each owner, and waits until each has checkpointed as much as it can without pausing writes. */
  async #openAll(): Promise<void> {
    const backoff = new Backoff(this.#context);
    for (;;) {
      const { owned, awaited } = await this.#owners();
      if (awaited === undefined && (await this.#openThese(owned))) return;
      await this.#closeAll();
      await backoff.pause(awaited ?? 0);
    }
  }

  /** The partitions of each owner. `awaited` is a partition that has no owner now, but will get one soon. */
  async #owners(): Promise<{ owned: ReadonlyMap<string, readonly number[]>; awaited: number | undefined }> {
    const { cluster, call } = this.#context;
    const { owners, slaves } = await cluster.ring(call);
    const owned = new Map<string, number[]>();
    const ownerless: number[] = [];
    for (let index = 0; index < this.#plan.partitions; index += 1) {
      const owner = slaves[owners[index] ?? -1];
      if (owner === undefined) ownerless.push(index);
      else addTo(owned, owner.id, index);
    }
    const lost = new Set(await this.#plan.lost.among(ownerless));
    return { owned, awaited: ownerless.find((index) => !lost.has(index)) };
  }

  /** Opens and fills a snapshot at each owner. Returns false if a partition has changed owner meanwhile. */
  async #openThese(owned: ReadonlyMap<string, readonly number[]>): Promise<boolean> {
    await allOf(
      Array.from(owned, async ([owner, partitions]) => {
        const name = await this.#commands.open(partitions, this.#plan.backup);
        this.#shares.push({ owner, partitions, first: partitions[0] ?? 0, name });
      }),
    );
    const stored = await allOf(this.#shares.map((share) => this.#checkpoint(share)));
    return !stored.includes(false);
  }

  async #checkpoint({ first, name }: Share): Promise<boolean> {
    const backoff = new Backoff(this.#context);
    for (;;) {
      const said = await this.#commands.say('FILL', first, name);
      if (said !== 'WAIT') return said === 'FILLED';
      await backoff.awaitCheckpoint(first);
      await this.#commands.renew();
    }
  }

  /** Returns undefined if all slaves answer `wanted`, and otherwise the reason why one did not. */
  async #sayToAll(
    arg: SnapshotStep,
    wanted: string,
    rest: readonly string[] = [],
  ): Promise<string | undefined> {
    const replies = await allOf(this.#shares.map((share) => this.#say(arg, share, rest)));
    const place = replies.findIndex((reply) => reply !== wanted);
    const reply = replies[place];
    if (reply === undefined) return undefined;
    return reply.startsWith(NO)
      ? reply.slice(NO.length)
      : `${this.#shares[place]?.owner ?? ''} has transferred partitions to another owner`;
  }

  /** Repeats a command while the slave answers WAIT, which it does at most until its barrier is over. */
  async #say(arg: SnapshotStep, { first, name }: Share, rest: readonly string[]): Promise<string> {
    const { world, call } = this.#context;
    for (; ; await world.sleep(POLL_MS, call.signal)) {
      const reply = await this.#commands.say(arg, first, name, rest);
      if (reply !== 'WAIT') return reply;
    }
  }

  async *#pages({ partitions, name }: Share): AsyncGenerator<PipelineChunk, undefined> {
    const source = { commands: this.#commands, partitions: this.#plan.partitions, name };
    for (const index of partitions) yield* pagesOf({ ...source, index });
  }

  async #closeAll(): Promise<void> {
    const shares = this.#shares;
    this.#shares = [];
    await Promise.all(shares.map(({ first, name }) => this.#commands.close(first, name)));
  }
}

/** Like `Promise.all`, but waits for all promises even if one fails, so that what they opened can be closed. */
async function allOf<Value>(works: readonly Promise<Value>[]): Promise<readonly Value[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}
