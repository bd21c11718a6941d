/**
 * The dashboard's HTTP routes: static files, live cluster state, and commands.
 *
 *    /, /lab, …   the pages             /live        what changes
 *    /commands    see `commands.ts`     /recording   the last minutes
 *    /console, /servers   see `console.ts`
 *    /visitor, /logout    see `login-routes.ts`
 *
 * Requests that come from other web pages are refused (`origin.ts`).
 */
import type { IncomingMessage } from 'node:http';

import { isFromOtherPage } from './origin.ts';
import { commandsRoute } from './commands.ts';
import { type ConsoleOptions, consoleRoute, serversRoute } from './console.ts';
import { dashboardFiles } from './dashboard-files.ts';
import type { LiveFeed } from './live-feed.ts';
import { type HttpOptions, type HttpRoute, sendText } from './server.ts';
import { logoutRoute, type VisitorOptions, visitorRoute } from './login-routes.ts';

export interface DashboardOptions extends ConsoleOptions, VisitorOptions {
  readonly live: LiveFeed;
  /** The text that clients other than browsers get at `/`. */
  readonly text: (request: IncomingMessage) => string;
}

/** The dashboard's built files, relative to this module's built location. */
const FOLDER = new URL('../../../dashboard/', import.meta.url);

const JSON_ONLY = 'application/json';

export function dashboardRoutes(options: DashboardOptions): Required<Pick<HttpOptions, 'pages' | 'orders'>> {
  const { live, text } = options;
  const own =
    (route: HttpRoute): HttpRoute =>
    (request, response) =>
      isFromOtherPage(request.headers)
        ? sendText(response, 403, 'requests of other web pages are refused')
        : route(request, response);
  const order = (route: HttpRoute): HttpRoute =>
    own((request, response) =>
      // An HTML form on another site cannot send this content type.
      request.headers['content-type']?.startsWith(JSON_ONLY) === true
        ? route(request, response)
        : sendText(response, 415, `send ${JSON_ONLY}`),
    );
  return {
    pages: new Map([
      ...dashboardFiles(FOLDER, (request, response) => sendText(response, 200, text(request))),
      ['/live', own(live.stream)],
      ['/recording', own(live.recording)],
    ]),
    orders: new Map([
      ['/commands', order(commandsRoute(options))],
      ['/console', order(consoleRoute(options))],
      ['/servers', order(serversRoute(options))],
      ['/visitor', order(visitorRoute(options))],
      ['/logout', order(logoutRoute)],
    ]),
  };
}
