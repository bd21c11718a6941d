/** Opens the HTTP port of a coordination server, with all its pages. */
import { dialHost, isLoopback } from '../../../common/address.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import type { TlsRules } from '../../../common/config/tls-settings.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { keepingText } from '../../../common/text/keeping-text.ts';
import { bindPort, type Bound } from '../../../common/io/ports.ts';
import type { Gateway } from '../../../gateway/io/port.ts';
import type { Accounts } from '../../../redis/users/accounts.ts';
import type { State } from '../../state.ts';
import type { LinkCounters } from '../control-links.ts';
import type { HeartbeatListener } from '../heartbeat-listener.ts';
import type { Observer } from '../observer.ts';
import { type Happenings, serverMetrics } from '../server-metrics.ts';
import type { Leading } from '../standby.ts';
import { dashboardRoutes } from './dashboard.ts';
import { Live } from './live.ts';
import { type HttpOptions, serveHttp } from './server.ts';
import { statusPages } from './status-pages.ts';
import { refusalOf } from './visitors.ts';

interface Sources {
  readonly observer: Observer;
  readonly listener: HeartbeatListener;
  readonly secret: ClusterSecret | undefined;
  readonly accounts: Accounts;
  readonly certify: HttpOptions['certify'];
  readonly happenings: Happenings;
  readonly links: () => LinkCounters;
  readonly gateway: () => Gateway;
  readonly state: () => State;
  /** Another server that leads, and has the newest figures. */
  readonly leader: () => Leading | undefined;
}

export async function bindPages(
  config: CoordinationConfig & { readonly tlsRules?: TlsRules },
  { observer, listener, secret, accounts, certify, happenings, links, gateway, state, leader }: Sources,
): Promise<{ readonly bound: Bound; readonly live: Live }> {
  const { host, httpPort, httpWrites, httpName: names = [] } = config;
  const metrics = serverMetrics({
    happenings,
    status: () => (leader() === undefined ? observer.status() : undefined),
    links,
    heartbeatsMalformed: () => listener.malformed(),
    heartbeatsForged: () => listener.forged(),
    gateway: () => gateway().counters,
  });
  const live = new Live({
    ...{ state, peerPort: listener.port },
    latencies: () => gateway().latencies,
    journal: () => keepingText(observer.keeping),
  });
  const status = statusPages({
    status: () => observer.status(),
    text: () => observer.page(),
    ready: () => observer.whyNot('ready'),
    safe: () => observer.whyNot('safe'),
    metrics,
  });
  const { pages, orders } = dashboardRoutes({
    ...{ live, secret, text: () => observer.page() },
    at: () => ({ host: dialHost(host), port: gateway().port }),
    mayWrite: () => httpWrites === 'yes' || (httpWrites === 'auto' && (isLoopback(host) || !accounts.isOpen)),
  });
  // The dashboard would show the data to those whom the permissions of the Unix socket keep out.
  if (httpPort === 0 && config.tlsRules?.isForServersOnly === true)
    return { bound: { port: 0, close: () => Promise.resolve() }, live };
  const bound = await bindPort({ host, port: httpPort, option: '--http-port' }, (port) =>
    serveHttp({
      ...{ host, port, certify, names, orders },
      refusalOf: (request) => refusalOf(accounts, request),
      pages: new Map([...status, ...pages]),
      elsewhere: () => {
        const other = leader();
        return other && { host: other.host, port: other.httpPort };
      },
    }),
  );
  return { bound, live };
}
