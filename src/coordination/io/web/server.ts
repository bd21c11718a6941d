/**
 * The HTTP server for the status pages, health checks, metrics and the dashboard.
 *
 * This file accepts and routes requests. It limits their duration, size and number, to withstand slow or misbehaving
 * clients.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer, type Server as SecureServer } from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

import { throttleHandshakes } from '../../../common/io/throttle/handshakes.ts';
import { listen } from '../../../common/io/listen.ts';
import type { Bound } from '../../../common/io/ports.ts';
import { PendingConnections } from '../../../common/io/pending-connections.ts';
import { misdirection } from './origin.ts';
import { RequestScheduler } from './request-scheduler.ts';
import type { Refused } from './authentication.ts';

const HEADER_BYTES_MAX = 8 * 1024;
const REQUEST_MS_MAX = 10_000;
const HEADERS_MS_MAX = 3_000;
/** How often connections are checked for timeouts. Each check wakes an idle server. */
const CHECKED_EVERY_MS = 2_500;
const KEEP_ALIVE_MS = 5_000;
/**
 * The connection limit. It is high, so that a flood of new connections does not evict a client that is still sending
 * its request.
 */
const CONNECTIONS_MAX = 2_048;

const LIMITS = {
  maxHeaderSize: HEADER_BYTES_MAX,
  headersTimeout: HEADERS_MS_MAX,
  requestTimeout: REQUEST_MS_MAX,
  connectionsCheckingInterval: CHECKED_EVERY_MS,
  keepAliveTimeout: KEEP_ALIVE_MS,
} as const;

/** Answers a request. A promise must not reject, unless there is a bug, which then ends the process. */
export type HttpRoute = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

export interface HttpOptions {
  readonly host: string;
  /** 0: the system picks one. */
  readonly port: number;
  /** Gives the server its certificate. Without this option, requests are not encrypted. */
  readonly certify?: ((server: SecureServer) => void) | undefined;
  /** Whether clients must present a TLS certificate. Health checks and metrics are exempt. */
  readonly isMutual?: boolean | undefined;
  /** The domain names allowed in the Host header. IP addresses and names without a dot are always allowed. */
  readonly names: readonly string[];
  /** Why a request is denied, or undefined if it is allowed. Not called for health checks and metrics. */
  readonly refusalOf?: (request: IncomingMessage) => Refused | undefined;
  /** The route that proxies page requests to the leader, while this server is a standby. */
  readonly proxy?: () => HttpRoute | undefined;
  /** The routes for GET and HEAD, by path. */
  readonly pages: ReadonlyMap<string, HttpRoute>;
  /** The routes for POST, by path. */
  readonly orders?: ReadonlyMap<string, HttpRoute>;
}

/** Rejects with the system's error (`EADDRINUSE`, …) if it cannot listen there. */
export async function serveHttp(options: HttpOptions): Promise<Bound> {
  const server = serverWith(options);
  const pending = new PendingConnections(server, CONNECTIONS_MAX);
  const scheduler = new RequestScheduler();
  server.on(options.certify ? 'secureConnection' : 'connection', (socket: Socket) => scheduler.pace(socket));
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    response.on('error', () => undefined);
    scheduler.take(request.socket, response, () => {
      pending.leave(request.socket);
      response.prependListener('close', () => pending.comeBack(request.socket));
      void routeOf(options, request)(request, response);
    });
  });
  const port = await listen(server, { host: options.host, port: options.port });
  // Ignore failures to accept a connection, such as running out of file descriptors. The client will try again.
  server.on('error', () => undefined);
  return { port, close: () => closed(server) };
}

function serverWith({ certify, isMutual = false }: HttpOptions): Server {
  if (certify === undefined) return createServer(LIMITS);
  const secure = createSecureServer({
    ...LIMITS,
    handshakeTimeout: REQUEST_MS_MAX,
    requestCert: isMutual,
    rejectUnauthorized: false,
  });
  throttleHandshakes(secure, REQUEST_MS_MAX);
  certify(secure);
  return secure;
}

/** Paths that accept any Host name, since their replies reveal no keys or values. */
const PROBES: readonly string[] = ['/healthz', '/readyz', '/safez'];

/** Paths that need no login. Metrics collectors often cannot log in, and none of these then names a key or an index. */
const FOR_ALL: readonly string[] = [...PROBES, '/metrics', '/logout'];

const NO_CERTIFICATE: Refused = {
  status: 403,
  why: 'this page needs a client certificate, as the port for clients does',
};

function routeOf(options: HttpOptions, request: IncomingMessage): HttpRoute {
  const { method, headers } = request;
  const path = pathOf(request);
  const why = PROBES.includes(path) ? undefined : misdirection(headers, options.names);
  if (why !== undefined) return (_, response) => sendText(response, 421, why);
  if (FOR_ALL.includes(path)) return routeAt(path, method, options);
  const refused = refusalBy(options, request);
  if (refused !== undefined) return turnAway(refused);
  // Only GET and HEAD are proxied to the leader. Commands go to our own gateway, like those of any client.
  const proxy = isReading(method) ? options.proxy?.() : undefined;
  return proxy ?? routeAt(path, method, options);
}

/** Why a request may not see the pages that need a login, or undefined if it may. */
export function refusalBy(
  { isMutual, refusalOf }: Pick<HttpOptions, 'isMutual' | 'refusalOf'>,
  request: IncomingMessage,
): Refused | undefined {
  const isUnproven = isMutual === true && !(request.socket instanceof TLSSocket && request.socket.authorized);
  return isUnproven ? NO_CERTIFICATE : refusalOf?.(request);
}

const isReading = (method: string | undefined): boolean => method === 'GET' || method === 'HEAD';

const pathOf = ({ url = '/' }: IncomingMessage): string => url.split('?', 1)[0] ?? '/';

/** A route that serves `pages` without any access checks. */
export const routeAmong =
  (pages: HttpOptions['pages']): HttpRoute =>
  (request, response) =>
    routeAt(pathOf(request), request.method, { pages })(request, response);

export function askForLogin(response: ServerResponse): void {
  response.setHeader('www-authenticate', 'Basic realm="Piazza", charset="UTF-8"');
}

const turnAway =
  ({ status, why }: Refused): HttpRoute =>
  (_, response) => {
    if (status === 401) askForLogin(response);
    // Close the connection, since the request's body is not read.
    response.setHeader('connection', 'close');
    sendText(response, status, why);
  };

function routeAt(
  path: string,
  method: string | undefined,
  { pages, orders }: Pick<HttpOptions, 'pages' | 'orders'>,
): HttpRoute {
  const page = pages.get(path);
  const order = orders?.get(path);
  if (method === 'POST' && order !== undefined) return order;
  if (isReading(method) && page !== undefined) return page;
  const allowed = [...(page === undefined ? [] : ['GET', 'HEAD']), ...(order === undefined ? [] : ['POST'])];
  return allowed.length === 0 ? notFound : notAllowed(allowed);
}

const notFound: HttpRoute = (_, response) =>
  sendText(response, 404, 'page not found; there are / /status /healthz /readyz /safez /metrics');

const notAllowed =
  (allowed: readonly string[]): HttpRoute =>
  (_, response) => {
    // Close the connection, since the request's body is not read.
    response.setHeader('connection', 'close').setHeader('allow', allowed.join(', '));
    sendText(response, 405, `only ${allowed.join(' and ')} ${allowed.length === 1 ? 'is' : 'are'} supported`);
  };

export const TEXT = 'text/plain; charset=utf-8';
export const JSON_TYPE = 'application/json; charset=utf-8';

export const headersOf = (type: string): Readonly<Record<string, string>> => ({
  'content-type': type,
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
});

/** Sends a whole response. The body is left out if the request was HEAD. */
export function send(response: ServerResponse, status: number, type: string, body: string | Buffer): void {
  response.writeHead(status, { 'content-length': Buffer.byteLength(body), ...headersOf(type) });
  response.end(body);
}

export const sendText = (response: ServerResponse, status: number, text: string): void =>
  send(response, status, TEXT, text.endsWith('\n') ? text : `${text}\n`);

function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => {
      resolve();
    });
    server.closeAllConnections();
  });
}
