/** What the jobs of a round work with, and what they leave. */
import type { KeyChange } from '../../../common/key-change.ts';
import type { Message } from '../../../common/pubsub.ts';
import type { Clock } from '../../../common/runner.ts';
import type { JobResult } from '../../../redis/rounds/batches.ts';
import type { DataHost } from '../commands/data-commands.ts';
import type { TakenJob } from './jobs.ts';
import type { Owners, Round } from './owners.ts';
import type { RoundMeter } from './round-meter.ts';

export interface RoundContext {
  readonly host: DataHost;
  readonly clock: Clock;
  readonly owners: Owners;
  readonly meter: RoundMeter;
  readonly round: Round;
}

/** What the jobs have done, in their order. */
export interface Results {
  readonly results: Map<TakenJob, JobResult>;
  /** Empty if no gateway listens. */
  readonly changes: KeyChange[];
  readonly messages: Message[];
}
