/**
 * A typed client for the cluster's commands for a move, which is a live migration from or to a Redis (`common/move.ts`,
 * protocol T1 to T4). An *applied offset* records how much of a source's data a partition has committed.
 *
 * Every call is idempotent, and is retried here for a minute through failovers and lost replies. A call throws a
 * `PiazzaError` whose message can be shown as it is. After an error or a crash, repeating the call resumes its work.
 */
import { randomBytes, randomInt } from 'node:crypto';

import { isShortage } from '../../common/fault.ts';
import { type Partition, partition as partitionAt } from '../../common/ids.ts';
import type { Status } from '../../common/message/admin.ts';
import { move } from '../../common/message/value-shapes.ts';
import { failureInBatch, type Move, moveAfter, type MoveChange } from '../../common/move.ts';
import { isList, type Reply } from '../../common/reply.ts';
import {
  type PackedCommand,
  packedPieces,
  type Unpacked,
} from '../../redis/frontend/transactions/packed-commands.ts';
import { hasKeys } from './databases.ts';
import type { Context } from '../context.ts';
import { AbortedError, AnswerError, PiazzaError, RefusedError } from '../../client/errors.ts';
import { judge } from '../../client/retry.ts';
import type { Args } from '../../client/args.ts';
import { REFUSED } from '../../common/wire/shape.ts';
import { addAll } from '../../common/util/add-to.ts';
import type { SlotRules } from '../../common/slot-rules.ts';

export type { Move };

export interface Batch {
  /** The move's id. */
  readonly id: string;
  /** The source's name, at most 256 bytes. Each source has its own applied offsets. */
  readonly source: string;
  readonly partition: number;
  /** The partition's applied offset before and after the batch. Offsets are non-negative safe integers, initially 0. */
  readonly from: number;
  readonly to: number;
  /**
   * All keys must be in the partition. No MULTI, SELECT or FUNCTION. A flush must be alone in its batch, and sent with
   * `write`.
   */
  readonly commands: readonly (PackedCommand | Unpacked)[];
}

/** The batch was rejected, and none of its commands took effect. */
export type Undone =
  /** `index` is the failed command's index in the batch. */
  | { readonly kind: 'failed'; readonly index: number; readonly error: string }
  /** The batch takes too long or writes too much: send it in halves. */
  | { readonly kind: 'too-large'; readonly error: string };

export type Applied =
  /** The batch is committed, by this call or an earlier attempt: the applied offset is now `to`. */
  | { readonly kind: 'done' }
  /** The applied offset is neither `from` nor `to`, so nothing was done. */
  | { readonly kind: 'other-offset'; readonly appliedOffset: number }
  | Undone;

type MoveApiDeps = Pick<Context, 'cluster' | 'call'> & {
  readonly world: Pick<Context['world'], 'monotonicMs' | 'sleep'>;
};

/** How long to retry: longer than a failover or a restart takes. */
const RETRY_MS_MAX = 60_000;
const PAUSE_MS = 200;

/** How many partitions are asked at once. */
const TOGETHER = 32;

const RANDOM_APPLIED_OFFSETS = 2 ** 48;

export const NOT_EMPTY = 'a move needs an empty cluster, and this one has keys';

export const newMoveId = (): string => randomBytes(8).toString('hex');

export class MoveApi {
  readonly partitions: number;
  readonly together: SlotRules | undefined;
  /** Whether a batch may have SWAPDB. */
  readonly canSwap: boolean;
  readonly #deps: MoveApiDeps;
  /** Each partition's last known applied offset, used by `write`. */
  readonly #appliedOffsets = new Map<number, number>();

  private constructor(deps: MoveApiDeps, status: Status) {
    this.#deps = deps;
    this.canSwap = status.partitions === 1;
    this.partitions = status.partitions;
    this.together = status.together;
  }

  /** @throws RefusedError if the cluster is not a Piazza, or is of another protocol. */
  static async open(deps: MoveApiDeps): Promise<MoveApi> {
    return new MoveApi(deps, await deps.cluster.status(deps.call));
  }

  /** The move that is under way (`isUnderWay`), or else the last one. Undefined if there never was a move. */
  async state(): Promise<Move | undefined> {
    const reply = await this.#ask(['MOVE']);
    return isList(reply) && reply.length === 0 ? undefined : moveIn(reply);
  }

  /**
   * Begins or resumes a move into this cluster. Afterwards, batches with this id are accepted. An id must satisfy
   * `isName`, and cannot be reused for another move.
   *
   * @throws RefusedError if the cluster has keys, another move is under way, or this one is over.
   */
  async begin(id: string): Promise<void> {
    const last = await this.state();
    const wanted = moveAfter(last, { step: 'begin', id });
    if (typeof wanted === 'string') throw new RefusedError('ERR', wanted);
    // Check for keys first: `begin` blocks client writes, which must not happen to a cluster in use, even briefly.
    if (last?.id !== id && (await this.hasKeys())) throw notEmpty();
    const { stage } = await this.#order({ step: 'begin', id });
    if (stage === 'emptying') await this.#empty(id);
    if (stage === 'checking') await this.#checkEmpty(id);
    await this.#order({ step: 'open', id });
  }

  /**
   * Restarts a move: rejects further batches of move `previous`, deletes all keys, and begins move `id` with all
   * applied offsets at 0. Function libraries are kept.
   */
  async beginAnew(previous: string, id: string): Promise<void> {
    await this.#order({ step: 'anew', id, previous });
    await this.begin(id);
  }

  /**
   * Completes an inbound move, or undoes `fence`: clients can write again, and keys expire. If this fails before
   * `onSend` is called, nothing has changed.
   */
  async end(id: string, onSend?: () => void): Promise<void> {
    const last = await this.state();
    const isGivenUp = last?.id === id && (last.stage === 'giving-up' || last.stage === 'given-up');
    if (isGivenUp) throw new RefusedError('ERR', `the move ${id} was given up`);
    onSend?.();
    await this.#order({ step: last?.stage === 'in' ? 'keep' : 'end', id });
  }

  /**
   * Deletes what an inbound move has copied, and lets clients write again. A caller that no longer knows the move's id
   * can get it from `state`.
   */
  async giveUp(id: string): Promise<void> {
    const { stage } = await this.#order({ step: 'giveup', id });
    if (stage === 'giving-up') await this.#empty(id);
    await this.#order({ step: 'end', id });
  }

  /**
   * Blocks writes for an outbound move: afterwards, no client write can commit. `end` lifts the fence. Each fence needs
   * a new id.
   */
  async fence(id: string): Promise<void> {
    await this.#order({ step: 'fence', id });
    await this.#awaitWrites(id);
  }

  /** The applied offsets of a source, by partition. */
  async appliedOffsets(id: string, source: string): Promise<readonly number[]> {
    return this.#inEachPartition((partition) =>
      this.#appliedOffsetAfter({ id, source, partition, from: 0, to: 0, commands: [] }),
    );
  }

  /**
   * Atomically runs all commands and sets the applied offset. Each source may have one batch in flight per partition.
   */
  async apply(batch: Batch): Promise<Applied> {
    try {
      const appliedOffset = await this.#appliedOffsetAfter(batch);
      return appliedOffset === batch.to ? { kind: 'done' } : { kind: 'other-offset', appliedOffset };
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      if (error.code === 'LIMIT') return { kind: 'too-large', error: error.message };
      const failure = failureInBatch(`${error.code} ${error.message}`);
      if (failure === undefined) throw error;
      return { kind: 'failed', ...failure };
    }
  }

  /**
   * Like `apply`, for idempotent commands whose sender tracks no applied offsets. Each call sets the offset to a random
   * number. A delayed duplicate of an earlier call then no longer matches the offset, and cannot overwrite later
   * writes. A partition may have one such call in flight.
   */
  async write(
    batch: Pick<Batch, 'id' | 'partition' | 'commands'> & Partial<Pick<Batch, 'source'>>,
  ): Promise<{ readonly kind: 'done' } | Undone> {
    for (;;) {
      const from = this.#appliedOffsets.get(batch.partition) ?? 0;
      const to = randomInt(1, RANDOM_APPLIED_OFFSETS);
      const applied = await this.apply({ source: '', from, to, ...batch });
      if (applied.kind === 'done') this.#appliedOffsets.set(batch.partition, to);
      if (applied.kind !== 'other-offset') return applied;
      this.#appliedOffsets.set(batch.partition, applied.appliedOffset);
    }
  }

  /**
   * Runs `FUNCTION LOAD`, `DELETE`, `FLUSH` or `RESTORE`; `args` follow `FUNCTION`. A retry may run the command twice,
   * so pass `REPLACE`.
   */
  async changeFunctions(id: string, args: Args): Promise<void> {
    await this.#ask(['MOVE', 'FUNCTION', id, ...args]);
  }

  hasKeys(): Promise<boolean> {
    return hasKeys(this.#deps, (question) => this.#withRetries(question));
  }

  async hasFunctions(): Promise<boolean> {
    const { cluster, call } = this.#deps;
    const libraries = await this.#withRetries(() =>
      cluster.command(['FUNCTION', 'LIST'], { ...call, purpose: 'read' }),
    );
    return isList(libraries) && libraries.length > 0;
  }

  /**
   * Deletes the function libraries that the move has copied. Call it before `beginAnew` or `giveUp`; it does nothing
   * once either has begun.
   */
  async deleteFunctions(id: string): Promise<void> {
    const last = await this.state();
    if (last?.id === id && last.stage === 'in') await this.changeFunctions(id, ['FLUSH']);
  }

  async #appliedOffsetAfter({ id, source, partition, from, to, commands }: Batch): Promise<number> {
    const head = ['APPLY', id, source, `${partition}`, `${from}`, `${to}`];
    const appliedOffset = await this.#ask([...head, ...packedPieces(commands)]);
    if (typeof appliedOffset !== 'number') throw strange('APPLY');
    return appliedOffset;
  }

  /**
   * Waits for the writes in flight, by sending each partition an empty batch, which is answered after all earlier
   * writes commit.
   */
  async #awaitWrites(id: string): Promise<void> {
    await this.appliedOffsets(id, '');
  }

  async #checkEmpty(id: string): Promise<void> {
    await this.#awaitWrites(id);
    // The keys may come from another process with the same move id, which has passed this check in the meantime.
    if (!(await this.hasKeys()) || (await this.state())?.stage !== 'checking') return;
    await this.#order({ step: 'giveup', id });
    throw notEmpty();
  }

  async #empty(id: string): Promise<void> {
    await this.#inEachPartition(async (partition) => {
      while ((await this.#ask(['MOVE', 'CLEAR', id, `${partition}`])) !== 0);
    });
  }

  /** Sends the admin command for a step of the move, and returns when the step is in effect on all servers. */
  async #order(change: MoveChange): Promise<Move> {
    const { step, id, previous } = change;
    const args = ['MOVE', step.toUpperCase(), id, ...(previous === undefined ? [] : [previous])];
    const isAllowed = async (): Promise<boolean> => typeof moveAfter(await this.state(), change) !== 'string';
    const reply = await this.#withRetries(
      () => this.#send(args),
      // If the step is still allowed, the error means that the leader has changed, or a server did not confirm in time.
      async (error) => isPassing(error) || (error.code === 'ERR' && (await isAllowed())),
    );
    // The reply may already show the effect of a later step.
    const now = moveAfter(moveIn(reply), change);
    if (typeof now === 'string') throw new RefusedError('ERR', now);
    return now;
  }

  #ask(args: Args): Promise<Reply> {
    return this.#withRetries(() => this.#send(args));
  }

  #send(args: Args): Promise<Reply> {
    const { cluster, call } = this.#deps;
    // The PIAZZA commands sent here are idempotent, so they may be retried like reads.
    return cluster.command(['PIAZZA', ...args], { ...call, database: 0, purpose: 'read' });
  }

  async #withRetries<T>(
    attempt: () => Promise<T>,
    mayPass: (error: PiazzaError) => boolean | Promise<boolean> = isPassing,
  ): Promise<T> {
    const { world, call } = this.#deps;
    for (const until = world.monotonicMs() + RETRY_MS_MAX; ; await world.sleep(PAUSE_MS, call.signal)) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof PiazzaError) || world.monotonicMs() > until || !(await mayPass(error)))
          throw error;
      }
    }
  }

  async #inEachPartition<T>(ask: (partition: Partition) => Promise<T>): Promise<readonly T[]> {
    const replies: T[] = [];
    for (let first = 0; first < this.partitions; first += TOGETHER) {
      const length = Math.min(TOGETHER, this.partitions - first);
      addAll(
        replies,
        await Promise.all(Array.from({ length }, (_, index) => ask(partitionAt(first + index)))),
      );
    }
    return replies;
  }
}

function isPassing(error: PiazzaError): boolean {
  const text = `${error.code} ${error.message}`;
  if (error instanceof RefusedError)
    return isShortage(text) || judge({ kind: 'refused', text }, 'read') === 'again';
  return !(error instanceof AbortedError) && ['UNREACHABLE', 'TIMEOUT', 'UNCERTAIN'].includes(error.code);
}

function moveIn(reply: Reply): Move {
  const [id, stage] = Array.isArray(reply) ? reply.map(String) : [];
  const found = move({ id, stage });
  if (found === REFUSED) throw strange('MOVE');
  return found;
}

const notEmpty = (): RefusedError => new RefusedError('ERR', NOT_EMPTY);

const strange = (name: string): AnswerError => new AnswerError(`PIAZZA ${name} got an unexpected answer`);
