/**
 * Who may use the HTTP port: the users of the cluster, with the same passwords (Basic authentication).
 *
 *     no password is set     everybody on this machine; with --protected-mode no, everybody
 *     a password is set      users who may run PIAZZA STATUS; events only for those who may run PIAZZA EVENTS
 *
 * The dashboard's commands run as the logged-in user, so the gateway checks their ACL permissions as for any client.
 */
import type { IncomingMessage } from 'node:http';

import { isLimitedToSomeKeys } from '../../../redis/acl/permission.ts';
import type { Refused as LogEntry } from '../../../redis/acl/acl-log.ts';
import type { Accounts, AclClient } from '../../../redis/acl/accounts.ts';
import { DEFAULT_USER } from '../../../redis/acl/user.ts';
import { hostIn, formatAddress } from '../../../common/address.ts';
import type { Entry, Login } from '../../../redis/resp/io/client-connection.ts';
import { LOGGED_OUT } from '../../../common/message/console.ts';
import { decoded } from '../../../common/text/decoded.ts';
import { mayRun } from '../../../redis/keyspace/rights.ts';

export interface Refused {
  readonly status: 401 | 403 | 429;
  readonly why: string;
  /** The entry for ACL LOG, if the same refusal of a Redis client would be logged. */
  readonly entry?: LogEntry;
}

const NEEDED = 'piazza|status';

const LOG_IN: Refused = { status: 401, why: 'log in as a user of the cluster' };

/** Authenticates and authorizes a request. Returns the refusal, or undefined if the request is allowed. */
export function refusalOf(accounts: Accounts, request: IncomingMessage): Refused | undefined {
  const client = clientOf(request);
  const refused = logIn(accounts, client, loginOf(request));
  if (refused !== undefined) return refused;
  if (client.user === undefined) return LOG_IN;
  if (mayRun(client.user, NEEDED)) return undefined;
  const user = client.user.name;
  const entry = entryOf(client, { reason: 'command', object: NEEDED, user });
  return {
    status: 403,
    why: `${decoded(user)} may not run PIAZZA STATUS, and so may not see this page`,
    entry,
  };
}

/**
 * Whether the request's user may read the event log. The password is not checked again: this server, or the standby
 * that proxied the request, has already checked it.
 */
export function mayReadEvents({ users }: Accounts, request: IncomingMessage): boolean {
  const user = users.get(loginOf(request)?.user ?? DEFAULT_USER);
  return user !== undefined && mayRun(user, 'piazza|events');
}

/** Whether the request's user may see the names in the status. The password is checked, as for `mayReadEvents`. */
export function maySeeNames({ users }: Accounts, request: IncomingMessage): boolean {
  const user = users.get(loginOf(request)?.user ?? DEFAULT_USER);
  return user !== undefined && !isLimitedToSomeKeys(user);
}

const entryOf = (client: AclClient, what: Pick<LogEntry, 'reason' | 'object' | 'user'>): LogEntry => ({
  context: 'toplevel',
  client: `addr=${client.remoteAddress} laddr=${client.localAddress} name=browser:${hostIn(client.remoteAddress)}`,
  nowMs: Date.now(),
  ...what,
});

function logIn(accounts: Accounts, client: AclClient, login: Login | undefined): Refused | undefined {
  const isProtected = (): Refused => ({ status: 403, why: accounts.whyNobody().text.replace(/^\w+ /, '') });
  if (login === undefined) {
    client.user = accounts.firstUserOf(client);
    return client.user === undefined && accounts.isOpen ? isProtected() : undefined;
  }
  const now = Date.now();
  const waitMs = accounts.throttle.waitMsOf(hostIn(client.remoteAddress), now);
  if (waitMs > 0)
    return {
      status: 429,
      why: `too many wrong passwords: try again in ${Math.ceil(waitMs / 1_000)} seconds`,
    };
  const outcome = accounts.logIn(client, login.user, login.password, now);
  if (outcome !== 'wrong') return outcome === 'protected' ? isProtected() : undefined;
  return { ...LOG_IN, entry: entryOf(client, { reason: 'auth', object: 'AUTH', user: login.user }) };
}

function clientOf({ socket }: IncomingMessage): AclClient {
  const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
  return {
    remoteAddress: formatAddress({ host: remoteAddress, port: remotePort }),
    localAddress: formatAddress({ host: localAddress, port: localPort }),
    user: undefined,
  };
}

export const isLoggedOut = (request: IncomingMessage): boolean => basicLoginOf(request)?.user === LOGGED_OUT;

/** The request's login as the bytes that AUTH must send. */
export function loginBytesOf(request: IncomingMessage): Entry['login'] {
  const login = loginOf(request);
  return (
    login && { user: Buffer.from(login.user, 'latin1'), password: Buffer.from(login.password, 'latin1') }
  );
}

export const loginOf = (request: IncomingMessage): Login | undefined =>
  isLoggedOut(request) ? undefined : basicLoginOf(request);

/** Parses the Basic authentication header, with one character per byte. An empty user name means `default`. */
function basicLoginOf({ headers: { authorization = '' } }: IncomingMessage): Login | undefined {
  const [, encoded] = /^basic +([a-z0-9+/=]+)$/i.exec(authorization) ?? [];
  if (encoded === undefined) return undefined;
  const [user = '', ...rest] = Buffer.from(encoded, 'base64').toString('latin1').split(':');
  return { user: user === '' ? DEFAULT_USER : user, password: rest.join(':') };
}
