/**
 * During a migration from Redis, a key becomes *stale* if a replicated command on it cannot be applied
 * (`stale-keys.ts`). This file copies stale keys directly from the source, in repeated rounds. It also persists their
 * names in the spool, the local directory that buffers the replication stream.
 *
 * Invariant: a stale key's name is durable before the cluster's applied offset moves past the skipped command, and is
 * kept until the key has been copied. So a restart cannot forget the key.
 */
import type { Key } from '../../common/ids.ts';
import type { World } from '../context.ts';
import { ConditionVariable } from '../condition.ts';
import { positionInStream } from './positions.ts';
import type { StaleKeys } from './stale-keys.ts';
import type { ReplicationStreamReader } from './stream-reader.ts';
import type { BatchSender } from './batch-sender.ts';
import type { SpoolReader } from './spool-reader.ts';

/** The pause between rounds, so that many writes to a busy key need only one copy. */
const REST_MS = 100;

/**
 * The applier's direct requests to the source. Each call retries across broken connections, until its signal aborts.
 */
export interface KeyCopier {
  /** Asks the source for the keys of a command that Piazza does not know. Empty if the source does not say. */
  keysOf(args: readonly Buffer[], signal: AbortSignal): Promise<readonly Key[]>;
  /**
   * Replaces or deletes the keys in every database. Resolves with the source's replication offset after the last read.
   */
  copy(keys: readonly Key[], signal: AbortSignal): Promise<number>;
}

export interface RoundDeps {
  readonly stale: StaleKeys;
  readonly spool: SpoolReader;
  readonly copier: KeyCopier;
  readonly world: Pick<World, 'sleep'>;
  readonly signal: AbortSignal;
}

export class StaleRounds {
  readonly #deps: RoundDeps;
  readonly #changes = new ConditionVariable();
  /** The last `StaleKeys.version` that is durable in the spool. */
  #version = 0;
  #hasFewer = false;

  constructor(deps: RoundDeps) {
    this.#deps = deps;
  }

  /**
   * Whether all stale keys are saved. Until then, no commands may be sent to the cluster, or deleted from the spool.
   */
  get isDurable(): boolean {
    return this.#version === this.#deps.stale.version;
  }

  /** To be called when the stream was read further, or a key may have become stale. */
  notify(): void {
    this.#changes.notify();
  }

  /** Resolves when batches may be sent, or the signal aborts. */
  async untilDurable(): Promise<void> {
    this.notify();
    await this.#changes.until(() => this.isDurable, this.#deps.signal);
  }

  /** Saves the stale keys in the spool whenever they change, until the signal aborts. */
  async keep(sender: BatchSender): Promise<void> {
    const { stale, spool, signal } = this.#deps;
    while (await this.#changes.until(() => !this.isDurable || this.#hasFewer, signal)) {
      const { version } = stale;
      this.#hasFewer = false;
      await spool.keepStaleKeys(stale.names);
      this.#version = version;
      sender.sendDue();
      this.notify();
    }
  }

  /** Copies the stale keys in rounds, until the signal aborts. */
  async copy(sender: BatchSender, stream: ReplicationStreamReader, onCopied: () => void): Promise<void> {
    const { stale, world, signal } = this.#deps;
    while (await this.#changes.until(() => stale.size > 0, signal)) {
      await this.#round(sender, stream);
      onCopied();
      await world.sleep(REST_MS, signal);
    }
  }

  async #round(sender: BatchSender, stream: ReplicationStreamReader): Promise<void> {
    const { stale, spool, copier, signal } = this.#deps;
    const { queues } = sender;
    const { offset } = stream.point;
    const { replicationId } = spool;
    const keys = stale.dueAt(offset);
    if (keys.length === 0) return;
    const partitions = [...new Set(keys.flatMap((key) => stream.partitionsOf(key)))];
    // Wait for earlier commands, which must not be applied on top of the copy.
    const areBehind = (): boolean =>
      partitions.filter((partition) => !queues.advanceTo(partition, positionInStream(offset))).length > 0;
    if (areBehind()) await sender.until(() => !areBehind());
    const end = await copier.copy(keys, signal);
    // If the source fails over, the copied values may include writes that its new master never got.
    const isSameHistory = (): boolean => spool.replicationId === replicationId;
    const isRead = await this.#changes.until(() => stream.point.offset >= end || !isSameHistory(), signal);
    if (!isRead || !isSameHistory()) return;
    const { size } = stale;
    stale.onCopied(keys, offset);
    this.#hasFewer ||= stale.size < size;
    this.notify();
  }
}
