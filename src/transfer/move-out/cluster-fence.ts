/**
 * The fence that blocks writes to this cluster during the cut-over of `move-out`: writers get `READONLY`, and reads
 * continue.
 *
 * Invariant: a fence's id is saved in the move's directory before the fence is raised, so the next run can lift it
 * after a crash.
 */
import { PiazzaError } from '../../client/errors.ts';
import { newMoveId, type MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import type { Fence } from '../move/plan.ts';
import type { OutDirectory, OutRecord } from './record.ts';

/** The command that lifts the fence. It names the source, since the default address may be the target's. */
export const liftingOf = ({ from }: OutRecord): string =>
  `piazza-client move-out --give-up ${from.map((address) => `--connect ${address}`).join(' ')}`;

export class ClusterFence implements Fence {
  /** The fence's id, from when the fence is in effect until lifting begins. */
  raisedId: string | undefined;
  readonly #cluster: MoveApi;
  readonly #directory: OutDirectory;
  readonly #say: (line: string) => void;
  #raising: Promise<void> = Promise.resolve();

  /** Calls on `cluster` must not be abortable, since an interrupted cut-over must still lift the fence. */
  constructor(cluster: MoveApi, directory: OutDirectory, say: (line: string) => void) {
    this.#cluster = cluster;
    this.#directory = directory;
    this.#say = say;
  }

  async prepare(): Promise<void> {
    // First lift any earlier fence that is left, since its id is about to be overwritten.
    await this.liftKept();
    await this.#directory.update({ fenceId: newMoveId() });
    this.#say('fencing the writers of the source; if this process dies now, run it again at once');
  }

  raise(signal: AbortSignal): Promise<void> {
    const { fenceId = '' } = this.#directory.record;
    this.#raising = this.#cluster.fence(fenceId).then(() => {
      if (!signal.aborted) this.raisedId = fenceId;
    });
    return this.#raising;
  }

  async verify(): Promise<void> {
    if (!(await this.stands())) throw moveError('the fence was lifted meanwhile');
  }

  async lift(): Promise<void> {
    this.raisedId = undefined;
    // Wait for a fence request in flight, which could otherwise arrive after the lift.
    await Promise.allSettled([this.#raising]);
    try {
      await this.liftKept();
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      const lifting = liftingOf(this.#directory.record);
      this.#say(`the source may still refuse writes (${error.message}); to lift that: ${lifting}`);
    }
  }

  /** Lifts the fence recorded in the directory, if it is in effect. */
  async liftKept(): Promise<void> {
    const { fenceId } = this.#directory.record;
    if (fenceId !== undefined && (await this.stands())) await this.#cluster.end(fenceId);
  }

  /** Whether the fence recorded in the directory is in effect. */
  async stands(): Promise<boolean> {
    const state = await this.#cluster.state();
    return state?.stage === 'out' && state.id === this.#directory.record.fenceId;
  }
}
