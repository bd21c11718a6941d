/** Which commands the HTTP port refuses to forward. The user's ACL is checked by the server that runs the commands. */
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { checkCommand } from '../../../redis/commands/check.ts';
import { innermostAt } from '../../../redis/resp/piazza/subcommands.ts';
import { commandOf, specIn } from '../../../redis/commands/registry.ts';

type Args = readonly Buffer[];

export interface Rules {
  /** Whether commands may change anything. */
  readonly mayWrite: boolean;
  /**
   * If set, the commands form a pipeline: a command may change the connection's state for later commands, or block for
   * less than this time. The dashboard leaves it unset, since its user expects each command to stand alone.
   */
  readonly pipelineMs?: number | undefined;
}

const namesIn = (text: string): readonly string[] => text.split(' ');

type Refused = readonly (readonly [names: readonly string[], why: string])[];

const CHANGES_CONNECTION = 'changes the connection, and here each request has its own: use redis-cli';

/**
 * Commands that are always refused. Some would break the rule of exactly one reply per command. Others log in: the
 * forwarding connection comes from this host, so a login would bypass protected mode and the login throttle for the
 * HTTP client's address.
 */
const REFUSED: Refused = [
  [
    namesIn(
      'subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe monitor sync psync replconf',
    ),
    'is for connections that stay open to receive messages: use redis-cli',
  ],
  [namesIn('auth reset client|reply'), CHANGES_CONNECTION],
];

const ONLY_IN_PIPELINES: Refused = [
  [
    namesIn('multi exec discard watch unwatch'),
    'needs a connection that stays open: use EVAL for an atomic change, or redis-cli',
  ],
  [['select'], 'changes the connection: choose the database in the list'],
  [
    [
      ...namesIn('hello quit readonly readwrite asking'),
      ...namesIn('tracking caching setname setinfo no-evict no-touch capa').map((arg) => `client|${arg}`),
    ],
    CHANGES_CONNECTION,
  ],
];

/** Commands that change nothing, though Redis does not flag them `readonly`. */
const ASKING = [
  ...namesIn('info ping echo time role command slowlog|get slowlog|len config|get client|list acl|whoami'),
  ...namesIn(
    'client|info client|id function|list function|stats script|exists lastsave latency|latest latency|history',
  ),
  'hotkeys|get',
  ...namesIn('channels numsub numpat shardchannels shardnumsub').map((arg) => `pubsub|${arg}`),
  ...namesIn('status where events ring keyrange keyrange_read help').map((arg) => `piazza|${arg}`),
];

export const READ_ONLY = 'READONLY this page may not change anything: see --http-writes';

/** The Redis error with which the whole batch is refused; undefined if every command is allowed. */
export function refusalOf(commands: readonly Args[], rules: Rules): string | undefined {
  let isQueued = false;
  for (const args of commands) {
    const refusal = misuseOf(args, rules) ?? (isQueued ? undefined : blockingOf(args, rules));
    if (refusal !== undefined) return refusal;
    if (!rules.mayWrite && !isAsking(args) && !isReadOnly(args)) return READ_ONLY;
    // Nothing blocks in a transaction.
    if (isAmong(['multi', 'exec', 'discard'], args)) isQueued = isAmong(['multi'], args);
  }
  return undefined;
}

function misuseOf(args: Args, { pipelineMs }: Rules): string | undefined {
  const refused = pipelineMs === undefined ? [...REFUSED, ...ONLY_IN_PIPELINES] : REFUSED;
  const isLogin = isAmong(['hello'], args) && args.some((arg) => lowerCase(arg) === 'auth');
  const why = isLogin ? CHANGES_CONNECTION : refused.find(([names]) => isAmong(names, args))?.[1];
  return why && `ERR ${nameOf(args)} ${why}`;
}

function blockingOf(args: Args, { pipelineMs }: Rules): string | undefined {
  const ms = blockMsOf(args.slice(innermostAt(args)));
  if (ms === undefined || (pipelineMs !== undefined && ms < pipelineMs)) return undefined;
  const advice = pipelineMs === undefined ? 'its non-blocking form' : `a timeout below ${pipelineMs} ms`;
  return `ERR ${nameOf(args)} would block: use ${advice}, or redis-cli`;
}

/** How long a command may block. Undefined if it does not block, or is answered with an error. */
function blockMsOf(args: Args): number | undefined {
  const rule = commandOf(args[0] ?? EMPTY)?.blocks;
  const ms = rule === undefined || checkCommand(args) instanceof Failure ? undefined : rule.timeout(args);
  if (typeof ms !== 'number') return undefined;
  return ms === 0 ? Infinity : ms;
}

/** Longer than the name of any command. */
const NAME_BYTES_MAX = 32;

const lowerCase = (arg: Buffer): string => arg.toString('latin1', 0, NAME_BYTES_MAX).toLowerCase();

function isAmong(names: readonly string[], [first = EMPTY, second = EMPTY]: Args): boolean {
  return names.includes(lowerCase(first)) || names.includes(`${lowerCase(first)}|${lowerCase(second)}`);
}

function nameOf(args: Args): string {
  const nameArgs = args.slice(0, isAmong(['client', 'piazza'], args) ? 2 : 1);
  return nameArgs.map(lowerCase).join(' ').toUpperCase();
}

const isAsking = (args: Args): boolean =>
  isAmong(ASKING, args) || (isAmong(['acl|log'], args) && lowerCase(args[2] ?? EMPTY) !== 'reset');

function isReadOnly(args: Args): boolean {
  const command = commandOf(args[0] ?? EMPTY);
  return (
    command !== undefined && (command.kind === 'read' || specIn(command, args).flags.includes('readonly'))
  );
}
