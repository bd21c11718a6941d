/** Diagnoses the cluster from its status and, if the user may read it, its event log. */
import { diagnose, type Diagnosis } from '../status/diagnosis/diagnosis.ts';
import { networkFindings } from '../status/diagnosis/network.ts';
import type { Observations } from '../status/diagnosis/observations.ts';
import type { ClusterEvent, Status } from '../common/message/admin.ts';
import { RefusedError } from '../client/errors.ts';
import type { Context } from './commands/command.ts';

/** The number of events that a server keeps. */
const EVENTS_MAX = 1_000;

/** Resolves with undefined if the user lacks permission for the request. */
export async function ifAllowed<Answer>(asked: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'NOPERM') return undefined;
    throw error;
  }
}

export class Diagnostician {
  readonly #context: Context;
  /**
   * The events fetched so far. Undefined once access was denied; there is no retry, since each denial would appear in
   * the ACL LOG.
   */
  #events: readonly ClusterEvent[] | undefined = [];

  constructor(context: Context) {
    this.#context = context;
  }

  async diagnose(
    status: Status,
    {
      call = this.#context.call,
      reaches,
    }: Partial<Pick<Context, 'call'> & Pick<Observations, 'reaches'>> = {},
  ): Promise<Diagnosis> {
    const { cluster, world } = this.#context;
    const known = this.#events;
    if (known !== undefined) {
      const fresh = await ifAllowed(cluster.events({ ...call, since: known.at(-1)?.number ?? 0 }));
      this.#events = fresh && [...known, ...fresh].slice(-EVENTS_MAX);
    }
    const timeOfDay = (at: number): string => new Date(at).toTimeString().slice(0, 'hh:mm'.length);
    return diagnose(
      { status, events: this.#events ?? [], reaches, now: world.wallMs(), timeOfDay },
      networkFindings,
    );
  }
}
