/**
 * The check before a migration from Redis (a move): findings about the commands that the source servers have run since
 * their statistics were reset.
 */
import { counted } from '../../common/text/amounts.ts';
import { commandMetadata } from '../../redis/commands/command-metadata.ts';
import { adviceFor } from '../../redis/commands/refused.ts';
import { commandOf, type CommandSpec, subcommandOf } from '../../redis/commands/registry.ts';
import type { CheckFinding, ClusterFacts, SourceFacts } from './finding.ts';

const PREFIX = 'cmdstat_';

/** Commands that replicas and moves send, rather than applications. */
const NOT_OF_APPLICATIONS = new Set(['psync', 'sync', 'replconf', 'piazza', 'ft.aliaslist']);

const UNTIMED =
  'before 8.10, Redis replicates TS.INCRBY and TS.DECRBY without their time: their series are copied whole, and one with a compaction rule stops the move';

/** The commands whose data one way of moving cannot carry. */
const WARNINGS: ReadonlyMap<string, string> = new Map([
  ['ts.incrby', UNTIMED],
  ['ts.decrby', UNTIMED],
  ['vadd', 'vector sets move only with --by scan'],
]);

export type Calls = readonly (readonly [name: string, calls: number])[];

export function commandFindings(
  sources: readonly SourceFacts[],
  status: ClusterFacts['status'],
): readonly CheckFinding[] {
  const used = callsAt(sources);
  const lacking = used.filter(([name]) => specOf(name) === undefined && !NOT_OF_APPLICATIONS.has(name));
  // The applications of a Redis Cluster keep the keys of a command in one slot already.
  const alone = sources.filter(({ info }) => info.get('cluster_enabled') !== '1');
  return [
    ...lackingFindings(lacking),
    ...Array.from(
      new Set(used.flatMap(([name]) => WARNINGS.get(name) ?? [])),
      (text) => ({ severity: 'warning', text }) as const,
    ),
    ...(status.partitions > 1 ? ringFindings(callsAt(alone)) : []),
  ];
}

/** The number of calls of each command, the most frequent first. */
export function callsAt(sources: readonly Pick<SourceFacts, 'info'>[]): Calls {
  const sums = new Map<string, number>();
  for (const [field, value] of sources.flatMap(({ info }) => [...info])) {
    const calls = field.startsWith(PREFIX) ? Number(/^calls=(\d+)/.exec(value)?.[1] ?? 0) : 0;
    const name = field.slice(PREFIX.length).toLowerCase();
    if (calls > 0) sums.set(name, (sums.get(name) ?? 0) + calls);
  }
  return [...sums].sort(([, one], [, other]) => other - one);
}

/** `name` has the form `get` or `client|id`. */
function specOf(name: string): CommandSpec | undefined {
  const [command = '', subcommand] = name.split('|');
  const spec = commandOf(Buffer.from(command));
  return spec === undefined || subcommand === undefined ? spec : subcommandOf(spec, Buffer.from(subcommand));
}

/** Groups unsupported commands with the same advice into one finding. */
function lackingFindings(lacking: Calls): readonly CheckFinding[] {
  const byAdvice = new Map<string, Calls>();
  for (const used of lacking) {
    const advice =
      adviceFor(used[0]) ?? adviceFor(used[0].split('|')[0] ?? '') ?? 'it is not a command that Piazza knows';
    byAdvice.set(advice, [...(byAdvice.get(advice) ?? []), used]);
  }
  return [...byAdvice].map(([advice, calls]) => ({
    severity: calls.every(([name]) => isForOperators(name)) ? 'note' : 'warning',
    text: `Piazza lacks ${callsText(calls)}: ${advice}`,
  }));
}

const isForOperators = (name: string): boolean => commandMetadata.get(name)?.flags.includes('admin') === true;

function ringFindings(used: Calls): readonly CheckFinding[] {
  const several = used.filter(([name]) => name === 'exec' || mayCrossPartitions(specOf(name)));
  if (several.length === 0) return [];
  const what = `${callsText(several)} if the keys are in several partitions`;
  const cure = 'keep such keys together with --together or a {tag}';
  return [{ severity: 'note', text: `a ring takes longer for ${what}: if they are busy, ${cure}` }];
}

const mayCrossPartitions = (spec: CommandSpec | undefined): boolean =>
  spec !== undefined &&
  spec.kind !== 'pubsub' &&
  spec.keys.length > 0 &&
  spec.onlyKey === 0 &&
  spec.splits === undefined;

export const callsText = (calls: Calls): string =>
  calls
    .map(([name, count]) => `${name.replace('|', ' ').toUpperCase()} (${counted(count, 'call', 'calls')})`)
    .join(', ');
