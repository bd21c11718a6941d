/** Routes that tell the dashboard which user is logged in, and let that user log out. */
import type { Visitor } from '../../../common/message/console.ts';
import { DEFAULT_USER } from '../../../redis/acl/user.ts';
import { askForLogin, JSON_TYPE, type HttpRoute, send, sendText } from './server.ts';
import { isLoggedOut, loginOf } from './authentication.ts';

/**
 * Returns the logged-in user, and this server's client address (`own`). The route uses POST, because a standby would
 * proxy a GET to the leader.
 */
export const visitorRoute =
  (own: () => string | undefined): HttpRoute =>
  (request, response) => {
    const login = loginOf(request);
    const visitor: Visitor = {
      user: login?.user ?? DEFAULT_USER,
      hasLogin: login !== undefined,
      server: own(),
    };
    send(response, 200, JSON_TYPE, JSON.stringify(visitor));
  };

/**
 * Browsers cache HTTP Basic credentials, and offer no logout. So the dashboard sends a placeholder login, the only one
 * that this route accepts, and the browser caches it in place of the real login.
 */
export const logoutRoute: HttpRoute = (request, response) => {
  if (isLoggedOut(request)) return sendText(response, 200, 'logged out');
  askForLogin(response);
  sendText(response, 401, 'only the dashboard logs out here');
};
