/** Findings about the errors that clients get. Servers count them from their start, or from CONFIG RESETSTAT. */
import { processReportsOf } from '../../common/message/process-reports.ts';
import type { NamedCount } from '../../common/message/usage.ts';
import { counted } from '../../common/text/amounts.ts';
import { type Finding, listed } from './finding.ts';
import type { Observations } from './observations.ts';

/**
 * An error code is reported once it has occurred `FREQUENT_COUNT` times, and becomes a warning if it affects at least
 * `FREQUENT_SHARE` of all commands.
 */
const FREQUENT_COUNT = 100;
const FREQUENT_SHARE = 0.01;

/** Error codes that clients expect, and handle by themselves. */
export const ROUTINE = ['NOSCRIPT', 'BUSYGROUP', 'NOPROTO'];

const LOG_IN = 'a client lacks the right password: ACL LOG and CLIENT LIST show which';
const FAILOVER = 'piazza-client events shows when and why partitions had no owner';

const ADVICE: ReadonlyMap<string, string> = new Map([
  ['CLUSTERDOWN', FAILOVER],
  ['TRYAGAIN', `keys were locked, or a failover took long: ${FAILOVER}`],
  ['UNCERTAIN', 'look up the second word of the error in the manual: it names the cause'],
  ['NOREPLICAS', 'too few replicas were alive for writes: start the machines that are down'],
  ['NOSPACE', 'a disk was almost full: free space, or delete keys'],
  ['DAMAGED', 'a slave had damaged data, and no sound replica: see "salvage" in docs/emergencies.md'],
  ['OOM', 'the data has reached maxmemory: raise it, or delete keys'],
  ['LIMIT', 'a key, value, command or search index was too large, or met a shortage: the error says which'],
  [
    'READONLY',
    'a client writes to a read port, or during a move: give it the port for clients, or end the move',
  ],
  ['BUSY', 'a script ran for longer than busy-reply-threshold: shorten it, or raise the threshold'],
  ['NOAUTH', LOG_IN],
  ['WRONGPASS', LOG_IN],
  ['NOPERM', 'a user lacks a permission: ACL LOG shows which'],
  ['WRONGTYPE', 'an application uses one key for two types'],
]);

const RESET = 'CONFIG RESETSTAT at each server clears the count';

export function errorFindings({ status }: Observations): readonly Finding[] {
  const usages = processReportsOf(status).flatMap(({ usage }) => usage ?? []);
  const unknown = summed(usages.flatMap(({ unknownCommands }) => unknownCommands));
  const commands = totalOf(usages.map(({ clientCommands: count }) => ({ count })));
  // Unknown commands have a finding of their own.
  const errors = summed([
    ...usages.flatMap((usage) => usage.errors),
    { name: 'ERR', count: -totalOf(unknown) },
  ]);
  const undone = totalOf(usages.map(({ undoneScripts: count = 0 }) => ({ count })));
  return [
    ...errors.filter(({ name }) => name === 'CROSSSLOT').map(({ count }) => crossSlot(count)),
    ...(undone === 0 ? [] : [undoneScripts(undone)]),
    ...(unknown.length === 0 ? [] : [unknownCommands(unknown)]),
    ...errors
      .filter(({ name, count }) => count >= FREQUENT_COUNT && ![...ROUTINE, 'CROSSSLOT'].includes(name))
      .map((error) => frequent(error, commands)),
  ];
}

const crossSlot = (count: number): Finding => ({
  level: 'warning',
  check: 'crossslot',
  text: `${counted(count, 'command was', 'commands were')} refused with CROSSSLOT`,
  advice: `give keys that are used together the same {tag}. A gateway needs that for fewer commands than a slave. ${RESET}`,
});

const unknownCommands = (unknown: readonly NamedCount[]): Finding => ({
  level: 'warning',
  check: 'unknown-commands',
  text: `clients have sent commands that Piazza does not know: ${listed(unknown.map(({ name, count }) => `${name} (${count})`))}`,
  advice: `see whether the application can do without them; docs/commands.md lists what there is. ${RESET}`,
});

const undoneScripts = (count: number): Finding => ({
  level: 'note',
  check: 'undone-scripts',
  text: `${counted(count, 'script has', 'scripts have')} failed after a write, which was undone; Redis would keep it`,
  advice:
    'the log names the script. If the application needs such writes, start the servers with --script-errors keep',
});

const frequent = ({ name, count }: NamedCount, commands: number): Finding => ({
  level: count >= FREQUENT_SHARE * commands ? 'warning' : 'note',
  check: 'errors',
  text: `clients got ${name} ${count} times, in ${counted(Math.max(count, commands), 'command', 'commands')}`,
  advice: `${ADVICE.get(name) ?? "the application's log has the whole error"}. ${RESET}`,
});

const totalOf = (counts: readonly { readonly count: number }[]): number =>
  counts.reduce((sum, { count }) => sum + count, 0);

/** Adds up the counts by name, the most frequent first. */
function summed(counts: readonly NamedCount[]): readonly NamedCount[] {
  const sums = new Map<string, number>();
  for (const { name, count } of counts) sums.set(name, (sums.get(name) ?? 0) + count);
  return [...sums].map(([name, count]) => ({ name, count })).sort((a, b) => b.count - a.count);
}
