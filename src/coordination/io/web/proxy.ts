/**
 * A standby is a proxy for the leader's pages, so that a forwarded port or a load balancer works at every server.
 *
 *     browser ─► standby: TLS, Host, log-in ── PAGE open request ──► leader (`proxied-pages.ts`) ─► status, headers
 *                                           ── PAGE read id ───────►                             ─► next part, or the end
 *
 * Requests travel over the existing link between the two servers, so the leader's HTTP port need not be reachable, and
 * the cluster secret protects the traffic. The leader never forwards a request, so there can be no loop. The standby
 * fetches the next part of a body only when the HTTP client has consumed the previous part.
 */
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';

import { Failure, type Reply } from '../../../common/reply.ts';
import { PAGE, type PageHead, type PageRequest } from './proxied-pages.ts';
import { type HttpRoute, sendText } from './server.ts';

/** Sends a request to the leader. Resolves with undefined if the leader is still starting, and has no pages yet. */
export type Upstream = (args: readonly Buffer[]) => Promise<Reply | undefined>;

export const proxyTo =
  (leader: Upstream): HttpRoute =>
  async (request, response) => {
    const { method = 'GET', url = '/', headers } = request;
    const opened = await ask(leader, 'open', JSON.stringify({ method, url, headers } satisfies PageRequest));
    if (opened === undefined) return sendText(response, 503, 'the leader is still starting: try again');
    if (opened instanceof Failure) return sendText(response, 503, opened.text.replace(/^ERR /, ''));
    const head = JSON.parse((opened as Buffer).toString()) as PageHead; // Sent by `ProxiedPages`.
    await relay(leader, head, response);
  };

const ask = (leader: Upstream, ...args: readonly string[]): Promise<Reply | undefined> =>
  leader([PAGE, ...args].map((arg) => Buffer.from(arg)));

async function relay(leader: Upstream, { id, status, headers }: PageHead, response: ServerResponse) {
  const close = (): void => void ask(leader, 'close', id);
  if (response.destroyed) return close();
  response.once('close', close).writeHead(status, headers);
  // If the client or the leader disconnects, abort the response, so that a truncated page never looks complete.
  await pipeline(partsOf(leader, id), response).catch(() => response.destroy());
}

async function* partsOf(leader: Upstream, id: string): AsyncGenerator<Buffer> {
  for (;;) {
    const part = await ask(leader, 'read', id);
    if (!(part instanceof Buffer)) throw new Error('the leader has not sent the rest');
    if (part.length === 0) return;
    yield part;
  }
}
