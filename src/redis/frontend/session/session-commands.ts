/**
 * The commands about a connection and its server, which the gateway and the slaves answer in the same way.
 *
 * They need no data, so they are answered at once, in order with the connection's other commands. Commands on all keys
 * are not here, because the gateway and the slaves run them differently.
 */
import { replicaof } from './replica-of.ts';
import { DEFAULT_USER } from '../../acl/user.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { acl } from './acl-command.ts';
import { checkName, client, nameSession } from '../client/client-commands.ts';
import { describe } from '../client/client-line.ts';
import { command } from './command-listing.ts';
import { config } from '../config/config-command.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import { echoing, noView, syntaxError, textOf, wrongArity } from '../../resp/errors.ts';
import { renderInfo, sectionFilterOf } from '../info/info.ts';
import { wholeInfo } from '../info/whole-info.ts';
import { fullVersionOf } from '../../../common/redis-version.ts';
import { PROTOCOL } from '../../../common/wire/protocol.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { commands, type CommandSpec } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { sentinelHelp } from '../sentinel/sentinel.ts';
import { functions } from './functions.ts';
import { moduleListOf } from './modules.ts';
import { bgrewriteaof, bgsave, lastsave } from './saving.ts';
import { script } from './scripting.ts';
import { commandlog, hotkeys, latency, lolwut, modules, role, time } from './server-commands.ts';
import type { Entrance, Session, SessionCommand, SessionDeps } from './session.ts';
import { standaloneInfo } from './standalone.ts';
import { replconf } from './sync.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

export type { Session, SessionCommand, SessionDeps } from './session.ts';

const PONG = new Simple('PONG');
const RESET = new Simple('RESET');
const DEFAULT = Buffer.from(DEFAULT_USER);

const badVersion = new Failure('ERR Protocol version is not an integer or out of range');
const noProtocol = new Failure('NOPROTO unsupported protocol version');
const wrongPassword = new Failure('WRONGPASS invalid username-password pair or user is disabled.');
const noPassword = new Failure(
  'ERR AUTH <password> called without any password configured for the default user. ' +
    'Are you sure your configuration is correct?',
);
const mustLogIn = new Failure(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option ' +
    'can be used to authenticate the client and select the RESP protocol version at the same time',
);

const noSentinel = new Failure(
  'ERR this port is not a Sentinel: ask piazza-server at its --sentinel-port, or ask the coordination server, at its --port',
);

export function ping(args: readonly Buffer[], { subscriptions, protocol }: Session): Reply {
  if (args.length > 2) return wrongArity('ping');
  // In RESP2, subscribers only expect arrays.
  if (subscriptions > 0 && protocol === 2) return [Buffer.from('pong'), args[1] ?? EMPTY];
  return args[1] ?? PONG;
}

const echo: SessionCommand = (args) => args[1] ?? EMPTY;

const quit: SessionCommand = (_, session) => {
  session.closeAfterThis();
  return OK;
};

const reset: SessionCommand = (_, session, { accounts }) => {
  session.protocol = 2;
  session.database = 0;
  session.name = '';
  session.readOnly = session.isForReads;
  session.muted = 0;
  session.isNoEvict = session.isNoTouch = session.hasSaidReadOnly = false;
  session.user = accounts.firstUserOf(session);
  return RESET;
};

const select: SessionCommand = ([, argument = EMPTY], session, { databases }) => {
  const database = databaseFrom(argument, databases);
  // The commands behind it would wait for the view, and then run in the wrong database.
  if (database === noView) session.closeAfterThis();
  if (database instanceof Failure) return database;
  session.database = database;
  return OK;
};

/** `AUTH [user] password` */
export function auth(args: readonly Buffer[], session: Session, deps: Entrance): Reply {
  if (args.length > 3) return syntaxError;
  const [name, password = EMPTY] = args.length === 2 ? [DEFAULT, args[1]] : args.slice(1);
  if (args.length === 2 && deps.accounts.takesNoPassword) return noPassword;
  return logIn([args[0], name, password], session, deps) ?? OK;
}

/** Logs in with `[command, name, password]`. Returns an error if that is refused. */
function logIn(
  [arg, name = EMPTY, password = EMPTY]: readonly (Buffer | undefined)[],
  session: Session,
  deps: Entrance,
): Failure | undefined {
  const { accounts, nowMs } = deps;
  const user = name.toString('latin1');
  const outcome = accounts.logIn(session, user, password.toString('latin1'), nowMs);
  if (outcome !== 'wrong') return outcome === 'protected' ? accounts.whyNobody() : undefined;
  const [client, context] = [describe(session, deps.standingOf(session), nowMs), 'toplevel'] as const;
  accounts.log.note({ reason: 'auth', context, object: textOf(arg), user, client, nowMs });
  return wrongPassword;
}

const readonly: SessionCommand = (_, session) => {
  session.readOnly = session.hasSaidReadOnly = true;
  return OK;
};

const readwrite: SessionCommand = (_, session) => {
  session.readOnly = session.hasSaidReadOnly = false;
  return OK;
};

/** ASK always names the key's owner, which answers anyway, so ASKING has no effect. */
const asking: SessionCommand = () => OK;

const hello: SessionCommand = (args, session, deps) =>
  handshake(args, session, deps) ?? greeting(session, deps);

/** Applies HELLO's version, login and name atomically. On an error, returns it and changes nothing. */
export function handshake(args: readonly Buffer[], session: Session, deps: Entrance): Failure | undefined {
  const version = versionOf(args[1], session);
  if (version instanceof Failure) return version;
  const options = helloOptionsOf(args);
  if (options instanceof Failure) return options;
  const failure = options.login && logIn([args[0], ...options.login], session, deps);
  if (failure !== undefined) return failure;
  if (session.user === undefined) return deps.accounts.isOpen ? deps.accounts.whyNobody() : mustLogIn;
  // Everything has been checked, so the command takes effect as a whole.
  if (options.name !== undefined) nameSession(session, options.name);
  session.protocol = version;
  return undefined;
}

function versionOf(argument: Buffer | undefined, session: Session): 2 | 3 | Failure {
  if (argument === undefined) return session.protocol;
  const version = integerOf(argument);
  if (version === undefined) return badVersion;
  return version === 2 || version === 3 ? version : noProtocol;
}

interface HelloOptions {
  readonly name: Buffer | undefined;
  /** The user and the password. */
  readonly login: readonly Buffer[] | undefined;
}

/** `[AUTH username password] [SETNAME name]`, after the version. If there are several names, the last one counts. */
function helloOptionsOf(args: readonly Buffer[]): HelloOptions | Failure {
  let name: Buffer | undefined;
  let login: readonly Buffer[] | undefined;
  const parser = new ArgumentParser(args, 2);
  while (parser.hasMore) {
    if (parser.take('auth', 2)) login = parser.several(2);
    else if (parser.take('setname', 1)) {
      name = parser.bytes();
      parser.check(checkName(name));
    } else return echoing(`ERR Syntax error in HELLO option '${textOf(parser.bytes())}'`);
  }
  return parser.finish({ name, login });
}

/** The zone field of HELLO. As in Valkey, it is omitted if there is no zone. */
const zoneField = ({ zone }: SessionDeps['settings']): readonly (readonly [string, Buffer])[] =>
  zone === '' ? [] : [['availability_zone', Buffer.from(zone)]];

const greeting = (session: Session, deps: SessionDeps): Reply =>
  new Pairs([
    ['server', Buffer.from('redis')],
    ['version', Buffer.from(fullVersionOf(deps.settings.redisVersion))],
    ['proto', session.protocol],
    ['id', session.id],
    ['mode', Buffer.from(deps.standalone === undefined ? 'cluster' : 'standalone')],
    ['role', Buffer.from(deps.standalone !== undefined && session.isForReads ? 'replica' : 'master')],
    ['modules', moduleListOf(deps)],
    ...zoneField(deps.settings),
    ['piazza_version', Buffer.from(deps.version)],
    ['piazza_protocol', PROTOCOL],
    ...(deps.clusterId === undefined ? [] : [['piazza_cluster', Buffer.from(deps.clusterId)] as const]),
  ]);

export const info = (
  args: readonly Buffer[],
  { isForReads }: Pick<Session, 'isForReads'>,
  deps: SessionDeps,
): Reply => {
  const { standalone } = deps;
  const wanted = args.slice(1).map(textOf);
  const sections = wholeInfo(deps, sectionFilterOf(wanted));
  const told = standalone === undefined ? sections : standaloneInfo(sections, standalone, isForReads);
  return Buffer.from(renderInfo(told, wanted));
};

const slowlog: SessionCommand = (args, _, { slowLog }) => slowLog.answer(args);

const sentinel: SessionCommand = (args, session, deps) =>
  isKeyword(args[1] ?? EMPTY, 'help') ? sentinelHelp : (deps.sentinel?.answer(args, session) ?? noSentinel);

/** The command handlers, by command name. */
export const sessionCommands: ReadonlyMap<string, SessionCommand> = new Map(
  Object.entries({
    ping,
    echo,
    hello,
    quit,
    reset,
    select,
    auth,
    client,
    readonly,
    readwrite,
    asking,
    command,
    config,
    info,
    time,
    latency,
    slowlog,
    acl,
    role,
    sentinel,
    commandlog,
    hotkeys,
    lastsave,
    bgsave,
    bgrewriteaof,
    lolwut,
    replicaof,
    slaveof: replicaof,
    replconf,
    module: modules,
    function: functions,
    script,
  }),
);

const byIndex: readonly (SessionCommand | undefined)[] = commands.map(({ name }) =>
  sessionCommands.get(name),
);

/** The command's handler in this file; undefined for other commands, such as data commands, CLUSTER and DBSIZE. */
export const sessionCommandOf = (spec: CommandSpec): SessionCommand | undefined => byIndex[spec.index];
