/**
 * events [--follow] [--since N]: what happened in the cluster, and why.
 *
 * `--follow` polls once a second, and keeps trying while the coordination server is unreachable, since that is when
 * events matter most. Each poll fetches the last shown event again, to detect that the event log was reset.
 */
import type { ClusterEvent } from '../../common/message/admin.ts';
import { wordedEvents } from '../../status/text/wording.ts';
import { PiazzaError, UsageError } from '../../client/errors.ts';
import { ifAllowed } from '../diagnostician.ts';
import { eventText } from '../format/event-text.ts';
import { painter } from '../format/paint.ts';
import { exit, type ExitStatus } from '../world.ts';
import type { Command, Context } from './command.ts';

const LOOK_EVERY_MS = 1_000;
const LOOK_MS_MAX = 1_500;

export const events: Command = (parser, run) =>
  parser.command(
    'events',
    'Show what happened in the cluster, and why',
    (args) =>
      args
        .option('follow', { type: 'boolean', describe: 'keep showing new events until interrupted' })
        .option('since', { type: 'string', requiresArg: true, describe: 'only events after this number' }),
    ({ follow, since, ...global }) =>
      run(global, async (context) => {
        const from = sinceOf(since);
        if (follow === true) return new EventTailer(context, from).run();
        await print(context, await context.cluster.events({ ...context.call, since: from }));
        return exit.done;
      }),
  );

function sinceOf(text: string | undefined): number {
  if (text === undefined) return 0;
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`--since must be the number of an event, not "${text}"`);
  return Number(text);
}

async function print(context: Context, told: readonly ClusterEvent[]): Promise<void> {
  if (told.length === 0) return;
  const { world, json, cluster, call } = context;
  const paint = painter(world.terminal.color && world.terminal.out);
  const lines = json
    ? told.map((event) => JSON.stringify(event))
    : wordedEvents(told, await ifAllowed(cluster.status(call))).map((event) => eventText(event, paint));
  await world.out(`${lines.join('\n')}\n`);
}

class EventTailer {
  readonly #context: Context;
  #since: number;
  #last: ClusterEvent | undefined;
  #isAway = false;

  constructor(context: Context, since: number) {
    this.#context = context;
    this.#since = since;
  }

  async run(): Promise<ExitStatus> {
    const { world, call } = this.#context;
    while (!call.signal.aborted) {
      await this.#look();
      await world.sleep(LOOK_EVERY_MS, call.signal);
    }
    return exit.done;
  }

  async #look(): Promise<void> {
    const { cluster, call } = this.#context;
    const since = this.#last === undefined ? this.#since : this.#last.number - 1;
    const timeoutMs = Math.min(LOOK_MS_MAX, call.timeoutMs);
    try {
      const found = await cluster.events({ ...call, timeoutMs, since });
      this.#isAway = false;
      const fresh = this.#newOf(found);
      await print(this.#context, fresh);
      this.#last = fresh.at(-1) ?? this.#last;
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      this.#sayAway(error);
    }
  }

  /**
   * Returns the events not shown yet. `found` should begin with the last shown event, unless that was trimmed from the
   * log. Otherwise the log was reset.
   */
  #newOf(found: readonly ClusterEvent[]): readonly ClusterEvent[] {
    const [first, ...others] = found;
    if (this.#last === undefined || (first !== undefined && first.number > this.#last.number)) return found;
    if (first?.at === this.#last.at) return others;
    this.#context.world.complain('the log of events has begun anew: it is shown from the start');
    this.#last = undefined;
    this.#since = 0;
    return [];
  }

  #sayAway({ code, message }: PiazzaError): void {
    const { world, call } = this.#context;
    if (this.#isAway || call.signal.aborted) return;
    this.#isAway = true;
    world.complain(`${code} ${message}; trying again until the cluster answers`);
  }
}
