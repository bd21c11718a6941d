/** Which commands the dashboard does not send on. What its user may do is decided by the server that gets them. */
import { EMPTY } from '../../../common/util/empty.ts';
import { innermostAt } from '../../../redis/commands/piazza/subcommands.ts';
import { commandOf, specIn } from '../../../redis/commands/registry.ts';

const namesIn = (text: string): readonly string[] => text.split(' ');

/** Each request has a connection of its own, and takes one reply for each command. */
const REFUSED: readonly (readonly [names: readonly string[], why: string])[] = [
  [
    namesIn(
      'subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe monitor sync psync replconf',
    ),
    'is for connections that stay open to receive messages: use redis-cli',
  ],
  [
    namesIn('multi exec discard watch unwatch'),
    'needs a connection that stays open: use EVAL for an atomic change, or redis-cli',
  ],
  [['select'], 'changes the connection: choose the database in the list'],
  [
    [
      ...namesIn('auth hello reset quit readonly readwrite asking'),
      ...namesIn('reply tracking caching setname setinfo no-evict no-touch capa').map(
        (word) => `client|${word}`,
      ),
    ],
    'changes the connection, and here each command has its own: use redis-cli',
  ],
];

/** These change nothing, though Redis does not flag them `readonly`. */
const ASKING = [
  ...namesIn('info ping echo time role command slowlog|get slowlog|len config|get client|list acl|whoami'),
  ...namesIn('status where events ring keyrange keyrange_read help').map((word) => `piazza|${word}`),
];

/** Why the command is not sent, as an error of Redis; undefined if it is. */
export function refusalOf(args: readonly Buffer[], mayWrite: boolean): string | undefined {
  const [first = '', second = ''] = args.slice(0, 2).map(lowerCase);
  const isAmong = (names: readonly string[]): boolean =>
    names.includes(first) || names.includes(`${first}|${second}`);
  const name = (['client', 'piazza'].includes(first) ? `${first} ${second}` : first).toUpperCase();
  const [, why] = REFUSED.find(([names]) => isAmong(names)) ?? [];
  if (why !== undefined) return `ERR ${name} ${why}`;
  if (wouldBlock(args)) return `ERR ${name} would block: use its non-blocking form, or redis-cli`;
  if (mayWrite || isAmong(ASKING) || isReadOnly(args)) return undefined;
  return 'READONLY this page may not change anything: see --http-writes';
}

/** Longer than the name of any command. */
const NAME_BYTES_MAX = 32;

const lowerCase = (word: Buffer): string => word.toString('latin1', 0, NAME_BYTES_MAX).toLowerCase();

export function wouldBlock(command: readonly Buffer[]): boolean {
  const args = command.slice(innermostAt(command));
  const [name = EMPTY] = args;
  if (!lowerCase(name).startsWith('xread')) return commandOf(name)?.blocks !== undefined;
  const words = args.map(lowerCase);
  // The names of a group and its consumer are no options.
  for (let at = 1; at < words.length && words[at] !== 'streams'; at += words[at] === 'group' ? 3 : 1)
    if (words[at] === 'block') return true;
  return false;
}

function isReadOnly(args: readonly Buffer[]): boolean {
  const command = commandOf(args[0] ?? EMPTY);
  return (
    command !== undefined && (command.kind === 'read' || specIn(command, args).flags.includes('readonly'))
  );
}
