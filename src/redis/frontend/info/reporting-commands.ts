/** Classifies the commands that show or reset server statistics and logs, such as INFO, LATENCY and SLOWLOG. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isWait } from '../../commands/cluster/waiting.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Client } from '../session/role.ts';
import { asksForDump } from '../session/saving.ts';
import type { Queued } from '../transactions/transaction.ts';
import { awaitsReplies } from '../../resp/suspension/suspended-command.ts';
import { isLibrariesChange } from '../session/functions.ts';

const isSubcommand = ({ args }: Queued, name: string): boolean => isKeyword(args[1] ?? EMPTY, name);

const namesAny = ({ args }: Queued, sections: readonly string[]): boolean =>
  args.some((arg) => sections.some((one) => isKeyword(arg, one)));

const REPORTING_SUBCOMMANDS: ReadonlyMap<string, string> = new Map([
  ['acl', 'log'],
  ['memory', 'stats'],
  ['config', 'resetstat'],
]);

/** INFO sections that need no data from other servers. Health checks typically ask for these. */
const OWN_SECTIONS = ['server', 'persistence', 'replication', 'cluster', 'modules', 'piazza'];

/**
 * Which report the command needs from the other machines (`report.ts`); undefined if none. The name is checked first,
 * since decoding a queued command's arguments is costly.
 */
export function reportNeededBy(command: Queued): 'sections' | 'details' | undefined {
  switch (command.spec.name) {
    case 'info':
      return reportForInfo(command);
    case 'latency':
      return 'details';
    case 'slowlog':
    case 'commandlog':
      return 'sections';
    default: {
      const subcommand = REPORTING_SUBCOMMANDS.get(command.spec.name);
      return subcommand !== undefined && isSubcommand(command, subcommand) ? 'sections' : undefined;
    }
  }
}

function reportForInfo(command: Queued): 'sections' | 'details' | undefined {
  if (namesAny(command, ['commandstats', 'latencystats', 'all', 'everything'])) return 'details';
  return isOwnInfo(command.args) ? undefined : 'sections';
}

const isOwnInfo = (args: readonly Buffer[]): boolean =>
  args.length > 1 && args.slice(1).every((arg) => OWN_SECTIONS.some((one) => isKeyword(arg, one)));

/**
 * Holds back a command that reports or saves state, counts replicas, or changes the functions that earlier commands may
 * call, until the client's earlier commands are answered. Returns true if it did.
 */
export function awaitsEarlierCommands({ connection, transaction }: Client, command: Queued): boolean {
  if (transaction.isOpen) return false;
  if (command.spec.kind === 'cluster') return isWait(command.spec) && awaitsReplies(connection);
  if (command.spec.kind !== 'server') return false;
  const { name } = command.spec;
  const seesThem = asksForDump(name) || name === 'hotkeys' || reportNeededBy(command) !== undefined;
  return (seesThem || isLibrariesChange(command.spec, command.args)) && awaitsReplies(connection);
}

/** The request that makes another server perform the same reset. Undefined if the command resets no local state. */
export function resetQuestionOf(command: Queued): readonly Buffer[] | undefined {
  const { name } = command.spec;
  if (name === 'config' && isSubcommand(command, 'resetstat')) return [Buffer.from('reset-counts')];
  if (name === 'latency' && isSubcommand(command, 'reset'))
    return [Buffer.from('reset-spikes'), ...command.args.slice(2)];
  return undefined;
}
