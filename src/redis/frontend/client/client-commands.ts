/** The CLIENT command: configures the caller's connection, and lists or controls other connections. */
import { mutedBy } from '../connections/input-end.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { killClients } from './client-kill.ts';
import { describe } from './client-line.ts';
import { filterOf } from './client-filter.ts';
import { echoing, notAnInteger, syntaxError, textOf } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Session, SessionCommand, SessionDeps } from '../session/session.ts';

const badName = new Failure('ERR Client names cannot contain spaces, newlines or special characters.');

const badReason = new Failure('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');

const tooManyArgs = ([, arg]: readonly Buffer[]): Failure =>
  echoing(`ERR unknown subcommand or wrong number of arguments for '${textOf(arg)}'. Try CLIENT HELP.`);

/** Whether the text is printable and has no spaces, since CLIENT LIST separates its fields with spaces. */
const isAttribute = (bytes: Buffer): boolean => !/[^!-~]/.test(bytes.toString('latin1'));

/** Names the connection. An empty name removes the old one. */
export function nameSession(session: Session, name: Buffer): Failure | undefined {
  const failure = checkName(name);
  if (failure === undefined) session.name = name.toString('latin1');
  return failure;
}

/** An error if this name is not allowed. */
export const checkName = (name: Buffer): Failure | undefined => (isAttribute(name) ? undefined : badName);

/** The subcommands that need nothing but the connection itself. */
export const ownClient: Readonly<Record<string, (args: readonly Buffer[], session: Session) => Reply>> = {
  id: (_, { id }) => id,
  getname: (_, { name }) => (name === '' ? undefined : Buffer.from(name, 'latin1')),
  setname: ([, , name = EMPTY], session) => nameSession(session, name) ?? OK,
  setinfo: setInfo,
};

const onOrOff =
  (flag: 'isNoEvict' | 'isNoTouch'): SessionCommand =>
  ([, , arg = EMPTY], session) => {
    if (!isKeyword(arg, 'on') && !isKeyword(arg, 'off')) return syntaxError;
    session[flag] = isKeyword(arg, 'on');
    return OK;
  };

type AboutOthers = (args: readonly Buffer[], self: Session | undefined, deps: SessionDeps) => Reply;

/** The subcommands that act on other connections. Other servers may forward these on behalf of their clients. */
const others: Readonly<Record<string, AboutOthers>> = {
  list,
  kill: killClients,
  pause: (args, _, { pause }) => (args.length > 4 ? tooManyArgs(args) : pause.pause(args)),
  unpause: (_, __, { pause }) => pause.unpause(),
  unblock,
};

/** Runs a subcommand in `others` for a client of another machine. Returns undefined for any other subcommand. */
export function aboutOthers(args: readonly Buffer[], deps: SessionDeps): Reply {
  const name = textOf(args[1]).toLowerCase();
  return Object.hasOwn(others, name) ? others[name]?.(args, undefined, deps) : undefined;
}

const subcommands: Readonly<Record<string, SessionCommand>> = {
  ...ownClient,
  ...others,
  'no-evict': onOrOff('isNoEvict'),
  'no-touch': onOrOff('isNoTouch'),
  // The only capability is `redirect`, which lets a replica send the client to the master.
  capa: (args, session) => {
    if (args.slice(2).some((arg) => isKeyword(arg, 'redirect'))) session.takesRedirects = true;
    return OK;
  },
  reply: setReplies,
  tracking: (args, session, deps) =>
    deps.tracking.trackingClients.follow(args, session, (id) => deps.sessionOf(id)),
  trackinginfo: (_, session, { tracking }) => tracking.trackingClients.describe(session),
  getredir: (_, session, { tracking }) => tracking.trackingClients.redirectionOf(session),
  caching: (args, session, { tracking }) => tracking.trackingClients.choose(args, session),
  info: (_, session, deps) => Buffer.from(lineOf(session, deps)),
  help: () => help,
};

export const client: SessionCommand = (args, session, deps) =>
  subcommands[(args[1] ?? EMPTY).toString('latin1').toLowerCase()]?.(args, session, deps);

function setInfo(args: readonly Buffer[], session: Session): Reply {
  const [, , option = EMPTY, value = EMPTY] = args;
  const isName = isKeyword(option, 'lib-name');
  if (!isName && !isKeyword(option, 'lib-ver')) return echoing(`ERR Unrecognized option '${textOf(option)}'`);
  if (!isAttribute(value)) {
    return echoing(`ERR ${textOf(option)} cannot contain spaces, newlines or special characters.`);
  }
  if (isName) session.libName = value.toString('latin1');
  else session.libVersion = value.toString('latin1');
  return OK;
}

/** `CLIENT REPLY ON | OFF | SKIP`: OFF and SKIP are not answered themselves. */
function setReplies([, , arg = EMPTY]: readonly Buffer[], session: Session): Reply {
  const muted = mutedBy(arg, session.muted);
  if (muted === undefined) return syntaxError;
  session.muted = muted;
  return OK;
}

/** `CLIENT UNBLOCK id [TIMEOUT | ERROR]` */
function unblock(args: readonly Buffer[], _: unknown, deps: SessionDeps): Reply {
  const [, , number = EMPTY, how, more] = args;
  if (more !== undefined) return tooManyArgs(args);
  const isError = how !== undefined && isKeyword(how, 'error');
  if (how !== undefined && !isError && !isKeyword(how, 'timeout')) return badReason;
  const id = integerOf(number);
  if (id === undefined) return notAnInteger;
  const session = deps.sessionOf(Number(id));
  return session !== undefined && deps.blocked.unblock(session, isError) ? 1 : 0;
}

const lineOf = (session: Session, deps: SessionDeps): string =>
  `${describe(session, deps.standingOf(session), deps.nowMs)}\n`;

function list(args: readonly Buffer[], self: Session | undefined, deps: SessionDeps): Reply {
  const wanted = filterOf(args.slice(2), { self, deps: deps });
  if (wanted instanceof Failure) return wanted;
  const lines: string[] = [];
  for (const session of deps.sessions()) {
    if (wanted(session)) lines.push(lineOf(session, deps));
  }
  return Buffer.from(lines.join(''));
}

const help: Reply = [
  'CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CACHING (YES|NO)',
  '    Enable/disable tracking of the keys for next command in OPTIN/OPTOUT modes.',
  'GETREDIR',
  '    Return the client ID we are redirecting to when tracking is enabled.',
  'GETNAME',
  '    Return the name of the current connection.',
  'ID',
  '    Return the ID of the current connection.',
  'INFO',
  '    Return information about the current client connection.',
  'KILL <ip:port>',
  '    Kill connection made from <ip:port>.',
  'KILL <option> <value> [<option> <value> [...]]',
  '    Kill the connections that pass all these filters:',
  '    * ID <id> [<id> ...], ADDR <ip:port>, LADDR <ip:port>, IP <ip>, USER <username>, DB <number>,',
  '      TYPE (NORMAL|MASTER|REPLICA|PUBSUB), NAME <name>, LIB-NAME <name>, LIB-VER <version>,',
  '      FLAGS <flags>, CAPA <capa>. Prefix a filter with NOT- to negate it.',
  '    * MAXAGE <seconds>, IDLE <seconds>',
  '      Connections that have been open, or idle, for at least <seconds>.',
  '    * SKIPME (YES|NO)',
  '      Skip killing current connection (default: yes).',
  'LIST [<option> <value> ...]',
  '    Return information about client connections, with the filters of KILL.',
  'UNPAUSE',
  '    Stop the current client pause, resuming traffic.',
  'PAUSE <timeout> [WRITE|ALL]',
  '    Suspend all, or just write, clients for <timeout> milliseconds.',
  'NO-EVICT (ON|OFF)',
  '    Keep this connection when maxmemory-clients is exceeded.',
  'NO-TOUCH (ON|OFF)',
  '    Commands of this connection do not count as uses of their keys, except TOUCH.',
  'CAPA <option> [<option> ...]',
  '    With REDIRECT, a read port redirects commands that need the master.',
  'REPLY (ON|OFF|SKIP)',
  '    Control the replies sent to the current connection.',
  'SETINFO (LIB-NAME|LIB-VER) <value>',
  '    Set the name or the version of the client library.',
  'SETNAME <name>',
  '    Assign the name <name> to the current connection.',
  'UNBLOCK <clientid> [TIMEOUT|ERROR]',
  '    Unblock the specified blocked client.',
  'TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]',
  '         [OPTIN] [OPTOUT] [NOLOOP]',
  '    Control server assisted client side caching.',
  'TRACKINGINFO',
  '    Report tracking status for the current connection.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
