/**
 * The pages for people at a terminal, health checks and metrics collectors.
 *
 *    /         the status as text          /healthz  ok, as long as the process serves
 *    /status   the status as JSON          /readyz   ok if this machine answers commands, or 503 and the reason
 *    /metrics  for Prometheus              /safez    ok if any one machine could fail now, or 503 and the reason
 *
 * All these pages are read-only.
 */
import type { IncomingMessage } from 'node:http';

import { inTime } from '../timeout.ts';
import { JSON_TYPE, type HttpRoute, send, sendText } from './server.ts';

/** The timeout for rendering `/metrics`, after which the response is a 503. */
const REPLY_MS_MAX = 5_000;

export interface StatusSources {
  /** The content of `/status`, as a value for JSON. */
  readonly status: (request: IncomingMessage) => unknown;
  /** The content of `/`. */
  readonly text: (request: IncomingMessage) => string;
  /** Why the server is not ready; undefined if it is. */
  readonly ready: () => Promise<string | undefined>;
  /** Why it is not safe to lose a machine; undefined if it is. */
  readonly safe: () => Promise<string | undefined>;
  readonly metrics: { readonly contentType: string; text(request: IncomingMessage): Promise<string> };
}

export const statusPages = ({
  status,
  text,
  ready,
  safe,
  metrics,
}: StatusSources): ReadonlyMap<string, HttpRoute> =>
  new Map<string, HttpRoute>([
    ['/', (request, response) => sendText(response, 200, text(request))],
    [
      '/status',
      (request, response) =>
        send(response, 200, JSON_TYPE, `${JSON.stringify(status(request), undefined, 2)}\n`),
    ],
    ['/healthz', (_, response) => sendText(response, 200, 'ok')],
    ['/readyz', probe(ready)],
    ['/safez', probe(safe)],
    [
      '/metrics',
      async (request, response) => {
        const body = await inTime(metrics.text(request), REPLY_MS_MAX);
        if (body === undefined) sendText(response, 503, `no answer within ${REPLY_MS_MAX} ms`);
        else send(response, 200, metrics.contentType, body);
      },
    ],
  ]);

const probe =
  (whyNot: () => Promise<string | undefined>): HttpRoute =>
  async (_, response) => {
    const why = await whyNot();
    sendText(response, why === undefined ? 200 : 503, why ?? 'ok');
  };
