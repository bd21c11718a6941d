/** Routes that tell the dashboard which user is logged in, and let that user log out. */
import type { Visitor } from '../../../common/message/console.ts';
import type { Accounts } from '../../../redis/acl/accounts.ts';
import { DEFAULT_USER } from '../../../redis/acl/user.ts';
import { commands } from '../../../redis/commands/registry.ts';
import { type Grant, mayRun, type User } from '../../../redis/keyspace/rights.ts';
import { askForLogin, JSON_TYPE, type HttpRoute, send, sendText } from './server.ts';
import { isLoggedOut, loginOf } from './authentication.ts';

export interface VisitorOptions {
  readonly accounts: Accounts;
  /** The address of this server for clients. */
  readonly ownAddress: () => string | undefined;
  readonly mayWrite: () => boolean;
}

/**
 * Returns the logged-in user, what the page should offer to that user, and this server's client address. The route uses
 * POST, because a standby would proxy a GET to the leader.
 */
export const visitorRoute =
  ({ accounts, ownAddress, mayWrite }: VisitorOptions): HttpRoute =>
  (request, response) => {
    const login = loginOf(request);
    const name = login?.user ?? DEFAULT_USER;
    const visitor: Visitor = {
      user: name,
      hasLogin: login !== undefined,
      ...offersTo(mayWrite() ? accounts.users.get(name) : undefined),
      server: ownAddress(),
    };
    send(response, 200, JSON_TYPE, JSON.stringify(visitor));
  };

const offersTo = (user: User | undefined): Pick<Visitor, 'mayEdit' | 'orders'> => ({
  mayEdit: user?.grants.some(allowsWrites) === true,
  orders: (['drain', 'forget'] as const).filter(
    (kind) => user !== undefined && mayRun(user, `piazza|${kind}`),
  ),
});

const allowsWrites = ({ keys, allowed }: Grant): boolean =>
  keys.some(({ mayWrite }) => mayWrite) &&
  commands.some(({ name, flags }) => flags.includes('write') && allowed.has(name));

/**
 * Browsers cache HTTP Basic credentials, and offer no logout. So the dashboard sends a placeholder login, the only one
 * that this route accepts, and the browser caches it in place of the real login.
 */
export const logoutRoute: HttpRoute = (request, response) => {
  if (isLoggedOut(request)) return sendText(response, 200, 'logged out');
  askForLogin(response);
  sendText(response, 401, 'only the dashboard logs out here');
};
