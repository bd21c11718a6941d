/** The client statistics that a process reports to the leading coordination server. */
import { publicCodeOf } from '../../../common/text/error-codes.ts';
import {
  NAME_LENGTH_MAX,
  type NamedCount,
  NAMES_MAX,
  type PauseState,
  type Usage,
} from '../../../common/message/usage.ts';
import type { CommandStats } from './command-stats.ts';

export interface CountingDispatcher {
  readonly commandCount: number;
  readonly stats: CommandStats;
  readonly pause: { readonly state: PauseState };
  sessions(): Iterable<unknown>;
}

export type ClientUsage = Pick<
  Usage,
  | 'clients'
  | 'commands'
  | 'clientCommands'
  | 'calls'
  | 'readDurations'
  | 'errors'
  | 'unknownCommands'
  | 'pause'
>;

/**
 * Sums the statistics of the process' dispatchers. `behind` is an optional second dispatcher, which receives commands
 * forwarded by other servers. Its errors are left out, because those servers already count them.
 */
export function clientUsageOf(dispatcher: CountingDispatcher, behind?: CountingDispatcher): ClientUsage {
  const pause = [dispatcher, behind]
    .map((one) => one?.pause.state)
    .find((state) => state && state.leftMs > 0);
  return {
    clients: [...dispatcher.sessions(), ...(behind?.sessions() ?? [])].length,
    commands: dispatcher.commandCount + (behind?.commandCount ?? 0),
    clientCommands: dispatcher.stats.commandsOfClients,
    calls: dispatcher.stats.calls,
    readDurations: dispatcher.stats.readDurations,
    errors: mostFrequent(byPublicCode(dispatcher.stats.errors)),
    unknownCommands: mostFrequent(dispatcher.stats.unknownCommands),
    ...(pause && { pause }),
  };
}

function byPublicCode(errors: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const [code, count] of errors)
    counts.set(publicCodeOf(code), (counts.get(publicCodeOf(code)) ?? 0) + count);
  return counts;
}

const mostFrequent = (counts: ReadonlyMap<string, number>): readonly NamedCount[] =>
  Array.from(counts, ([name, count]) => ({ name: name.slice(0, NAME_LENGTH_MAX), count }))
    .sort((a, b) => b.count - a.count)
    .slice(0, NAMES_MAX);
