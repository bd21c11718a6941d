/** The commands that show what has happened at a server, or reset that. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isWord } from '../../commands/parse/word.ts';
import { asksForDump } from '../saving.ts';
import type { Queued } from '../transactions/transaction.ts';

const isSubcommand = ({ args }: Queued, name: string): boolean => isWord(args[1] ?? EMPTY, name);

const namesAny = ({ args }: Queued, sections: readonly string[]): boolean =>
  args.some((word) => sections.some((one) => isWord(word, one)));

/** These sections are the same everywhere, or are about the machine that is asked. Probes ask for them. */
const OWN_SECTIONS = ['server', 'persistence', 'replication', 'cluster', 'modules', 'piazza'];

/**
 * What the command needs of the other machines (`report.ts`). Undefined: nothing. The words
 * of a queued command are costly, so its name is looked at first.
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
    case 'acl':
      return isSubcommand(command, 'log') ? 'sections' : undefined;
    case 'memory':
      return isSubcommand(command, 'stats') ? 'sections' : undefined;
    case 'config':
      return isSubcommand(command, 'resetstat') ? 'sections' : undefined;
    default:
      return undefined;
  }
}

function reportForInfo(command: Queued): 'sections' | 'details' | undefined {
  if (namesAny(command, ['commandstats', 'latencystats', 'all', 'everything'])) return 'details';
  return isOwnInfo(command.args) ? undefined : 'sections';
}

const isOwnInfo = (args: readonly Buffer[]): boolean =>
  args.length > 1 && args.slice(1).every((word) => OWN_SECTIONS.some((one) => isWord(word, one)));

/** Whether it must wait until the client's earlier commands are answered, because it shows or saves what they have done. */
export const seesEarlierCommands = (command: Queued): boolean =>
  command.spec.kind === 'server' && (asksForDump(command.spec.name) || reportNeededBy(command) !== undefined);

/** The question that makes another machine do the same. Undefined if the command resets nothing that each keeps for itself. */
export function resetQuestionOf(command: Queued): readonly Buffer[] | undefined {
  const { name } = command.spec;
  if (name === 'config' && isSubcommand(command, 'resetstat')) return [Buffer.from('reset-counts')];
  if (name === 'latency' && isSubcommand(command, 'reset'))
    return [Buffer.from('reset-spikes'), ...command.args.slice(2)];
  return undefined;
}
