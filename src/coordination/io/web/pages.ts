/** Opens the HTTP port of a coordination server, with all its pages. */
import type { IncomingMessage } from 'node:http';

import type { Status } from '../../../common/message/admin.ts';
import { limitedMetrics, limitedStatus } from '../../../common/message/limited-status.ts';
import { type Address, dialHost, formatAddress, isLoopback } from '../../../common/address.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import type { TlsRules } from '../../../common/config/tls-settings.ts';
import type { SlaveId } from '../../../common/ids.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import { quorumText } from '../../../status/text/quorum-text.ts';
import { bindPort, type Bound } from '../../../common/io/ports.ts';
import type { Latencies } from '../../../common/latencies.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { OwnStats } from '../../../gateway/io/port.ts';
import type { ClientTls } from '../../../redis/frontend/connections/io/client-tls.ts';
import type { AclLog } from '../../../redis/acl/acl-log.ts';
import type { Accounts } from '../../../redis/acl/accounts.ts';
import type { State } from '../../state.ts';
import type { LinkCounters } from '../control-links.ts';
import type { HeartbeatListener } from '../heartbeat-listener.ts';
import type { Observer } from '../observer.ts';
import { type EventCounters, serverMetrics } from '../metrics/server-metrics.ts';
import type { KnownLeader } from '../standby.ts';
import type { Dialled } from './console.ts';
import { dashboardRoutes } from './dashboard.ts';
import { LiveFeed } from './live-feed.ts';
import { ProxiedPages } from './proxied-pages.ts';
import { proxyTo } from './proxy.ts';
import { type HttpOptions, type HttpRoute, refusalBy, routeAmong, serveHttp } from './server.ts';
import { statusPages, type StatusSources } from './status-pages.ts';
import { mayReadEvents, maySeeNames, refusalOf, type Refused } from './authentication.ts';

interface Sources {
  readonly observer: Observer;
  readonly listener: HeartbeatListener;
  readonly secret: ClusterSecret | undefined;
  readonly accounts: Accounts;
  /** The ACL LOG of the port to which clients connect. */
  readonly aclLog: Pick<AclLog, 'note'>;
  readonly encryption: ClientTls | undefined;
  readonly eventCounters: EventCounters;
  readonly own: () => Promise<OwnStats | undefined>;
  readonly links: () => LinkCounters;
  /** The port of the gateway in this process. Returns undefined while a `piazza-server` has not opened it yet. */
  readonly clientPort: () => number | undefined;
  /** The latencies of this server's own gateway, if it has one. */
  readonly latencies: () => Latencies | undefined;
  /** In `piazza-server`: the slave to which clients connect. */
  readonly beside: SlaveId | undefined;
  readonly otherGateways: () => readonly Address[];
  readonly state: () => State;
  /** The leader, which has the newest cluster state, if this server is a standby. */
  readonly leader: () => KnownLeader | undefined;
  readonly ask: (leader: KnownLeader, args: readonly Buffer[]) => Promise<Reply | undefined>;
}

export interface Pages {
  readonly bound: Bound;
  readonly live: LiveFeed;
  readonly proxied: ProxiedPages;
}

export async function bindPages(
  config: CoordinationConfig & { readonly tlsRules?: TlsRules },
  sources: Sources,
): Promise<Pages> {
  const { observer, listener, secret, accounts, encryption, eventCounters, links, state } = sources;
  const { host, httpPort, httpWrites } = config;
  const metrics = serverMetrics({
    eventCounters,
    leader: () => observer.leader,
    status: () => observer.status(),
    findings: (status) => observer.diagnosis(status, true).findings,
    links,
    heartbeatsMalformed: () => listener.malformed(),
    heartbeatsForged: () => listener.forged(),
    own: sources.own,
  });
  const live = new LiveFeed({
    state,
    peerPort: listener.port,
    latencies: sources.latencies,
    journal: () => quorumText(observer.quorumStatus),
    status: () => observer.status(),
    conditionOf: (status) => observer.diagnosis(status, false).headline.condition,
    mayReadEvents: (request) => mayReadEvents(accounts, request),
  });
  const text = (request: IncomingMessage): string =>
    observer.page(statusFor(request, sources), mayReadEvents(accounts, request));
  const status = statusPages({
    status: (request) => statusFor(request, sources),
    text,
    ready: () => observer.whyNot('ready'),
    safe: () => observer.whyNot('safe'),
    metrics: metricsFor(metrics, sources),
  });
  const { pages, orders } = dashboardRoutes({
    live,
    secret,
    text,
    at: () => gatewayAt(dialHost(host), sources),
    servers: () => serversOf(sources, config),
    ownAddress: () => {
      const own = serversOf(sources, config).find(({ slave }) => slave === sources.beside);
      return own && formatAddress(own);
    },
    accounts,
    names: accounts.names,
    mayWrite: () => httpWrites === 'yes' || (httpWrites === 'auto' && (isLoopback(host) || !accounts.isOpen)),
  });
  const all = new Map([...status, ...pages]);
  const proxied = new ProxiedPages(routeAmong(all));
  // If clients may only use the Unix socket, open no HTTP port: the dashboard would bypass the socket's permissions.
  if (httpPort === 0 && config.tlsRules?.isForServersOnly === true)
    return { bound: { port: 0, close: () => Promise.resolve() }, live, proxied };
  const bound = await bindPort({ host, port: httpPort, option: '--http-port' }, (port) =>
    serveHttp({
      host,
      port,
      certify: encryption?.certify,
      ...guardOf(sources),
      names: namesOf(config),
      orders,
      pages: all,
      proxy: () => proxyOf(sources),
    }),
  );
  return { bound, live, proxied };
}

const guardOf = (sources: Sources): Pick<HttpOptions, 'isMutual' | 'refusalOf'> => ({
  isMutual: sources.encryption?.isMutual,
  refusalOf: (request) => noted(refusalOf(sources.accounts, request), sources),
});

function noted(refused: Refused | undefined, { aclLog }: Sources): Refused | undefined {
  if (refused?.entry !== undefined) aclLog.note(refused.entry);
  return refused;
}

/**
 * The address of the gateway in this process. Commands from HTTP are sent to this normal client port, so that CLIENT
 * PAUSE, MONITOR and ACL LOG cover them too.
 */
function gatewayAt(host: string, { clientPort }: Sources): Address | undefined {
  const port = clientPort();
  return port === undefined ? undefined : { host, port };
}

function serversOf(sources: Sources, config: CoordinationConfig): readonly Dialled[] {
  const { beside, otherGateways, leader, state } = sources;
  const own =
    beside === undefined ? gatewayAt(config.advertise ?? dialHost(config.host), sources) : undefined;
  const slaves = [...(leader() ?? state()).view.slaves.values()].filter(({ stage }) => stage !== 'dead');
  return [
    ...(own === undefined ? [] : [own, ...otherGateways()]),
    ...slaves.map(({ id, host, port }) => ({ host, port, slave: id })),
  ];
}

const GONE = new Failure('ERR another coordination server leads now: try again');

function proxyOf({ leader, ask }: Sources): HttpRoute | undefined {
  const first = leader();
  if (first === undefined) return undefined;
  // If the leader has changed, the link to the old one is closed, and a request on it would never be answered.
  return proxyTo((args) => (leader()?.server === first.server ? ask(first, args) : Promise.resolve(GONE)));
}

/**
 * The names that are accepted in the HTTP Host header. The coordination servers' own host names are included, since the
 * operator controls them, too.
 */
const namesOf = ({ httpName = [], advertise, coordination }: CoordinationConfig): readonly string[] => [
  ...httpName,
  ...(advertise === undefined ? [] : [advertise]),
  ...coordination.map(({ host }) => host),
];

const statusFor = (request: IncomingMessage, { observer, accounts }: Sources): Status =>
  maySeeNames(accounts, request) ? observer.status() : limitedStatus(observer.status());

/** Anybody gets the metrics, but the names in them only whoever would see them in the status. */
const metricsFor = (all: StatusSources['metrics'], sources: Sources): StatusSources['metrics'] => ({
  contentType: all.contentType,
  async text(request) {
    const isAdmitted = refusalBy(guardOf(sources), request) === undefined;
    const hasNames = isAdmitted && maySeeNames(sources.accounts, request);
    const text = await all.text(request);
    return hasNames ? text : limitedMetrics(text);
  },
});
