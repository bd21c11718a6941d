/**
 * Serves the leader's web pages to its standbys (`proxy.ts`), which have already authenticated the HTTP client.
 *
 *     PAGE open request   returns the response's status and headers, and an id
 *     PAGE read id        waits for the next part of the body, and returns it; an empty part marks the end
 *     PAGE close id
 *
 * Requests are passed to an in-process HTTP server without a port, which has the same pages as the real HTTP port.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type Server,
} from 'node:http';
import { duplexPair } from 'node:stream';

import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { inTime } from '../timeout.ts';
import type { HttpRoute } from './server.ts';

export const PAGE = 'PAGE';

/** The maximum number of open pages, of which half may be dashboard streams. Further requests wait. */
const OPEN_MAX = 64;

/** The maximum number of waiting requests. It equals a standby's limit on connections. */
const WAITING_MAX = 2_048;
const WAIT_MS_MAX = 3_000;

/** The maximum size of a part of a body. The link also carries the metadata log, which a large page must not delay. */
const PART_BYTES_MAX = 64 * 1024;

/** An open page is closed if nothing is read from it for this long, since the standby may have died. */
const IDLE_MS_MAX = 30_000;

/** Headers that are not passed on: they concern one connection, or a body, which page requests lack. */
const HOP_BY_HOP = ['connection', 'keep-alive', 'transfer-encoding', 'upgrade', 'expect', 'trailer'];

export interface PageRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

export interface PageHead {
  readonly id: string;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

interface OpenPage {
  readonly idle: NodeJS.Timeout;
  readonly destroy: () => void;
  parts?: AsyncGenerator<Buffer, undefined>;
}

export class ProxiedPages {
  readonly #server: Server;
  readonly #open = new Map<string, OpenPage>();
  /** Callbacks that wake the requests which wait for a page to close. */
  readonly #waiting = new Set<() => void>();

  constructor(route: HttpRoute) {
    this.#server = createServer((asked, response) => void route(asked, response));
  }

  /** Answers a `PAGE` request, given the arguments after `PAGE`. */
  async answer([verb, subject = '']: readonly string[]): Promise<Reply | undefined> {
    const id = verb === 'open' ? randomUUID() : subject;
    try {
      if (verb === 'open') return await this.#begin(id, JSON.parse(subject) as PageRequest); // Node checks each field.
      if (verb === 'read') return await this.#read(id);
    } catch (error) {
      this.#close(id);
      return new Failure(`ERR the leading coordination server cannot send this page: ${messageOf(error)}`);
    }
    if (verb !== 'close') return undefined;
    this.#close(id);
    return OK;
  }

  async #begin(id: string, { method, url: path, headers }: PageRequest): Promise<Reply> {
    while (this.#open.size >= OPEN_MAX) await this.#untilOneCloses();
    const [near, far] = duplexPair();
    const idle = setTimeout(() => this.#close(id), IDLE_MS_MAX).unref();
    const page: OpenPage = { idle, destroy: () => [near, far].forEach((end) => end.destroy()) };
    this.#open.set(id, page);
    // Unlike with a socket, one end of the pair does not notice that the other has closed.
    far.once('close', () => near.push(null)); // eslint-disable-line eslint-js/no-restricted-syntax -- Node's own sign for the end.
    this.#server.emit('connection', far);
    const asked = request({
      method,
      path,
      headers: without([...HOP_BY_HOP, 'content-length'], headers),
      createConnection: () => near,
    });
    // A later error also ends the body, and is reported when that is read.
    asked.on('error', () => undefined).end();
    const [reply] = (await once(asked, 'response')) as [IncomingMessage]; // The event's documented type.
    page.parts = partsOf(reply);
    const head: PageHead = {
      id,
      status: reply.statusCode ?? 500,
      headers: without(HOP_BY_HOP, reply.headers),
    };
    return Buffer.from(JSON.stringify(head));
  }

  async #untilOneCloses(): Promise<void> {
    if (this.#waiting.size >= WAITING_MAX) throw new Error('too many pages are open');
    let wake = (): void => undefined;
    const closed = new Promise<true>((resolve) => this.#waiting.add((wake = () => resolve(true))));
    const hasClosed = await inTime(closed, WAIT_MS_MAX);
    this.#waiting.delete(wake);
    if (hasClosed === undefined) throw new Error('too many pages are open');
  }

  async #read(id: string): Promise<Reply> {
    const page = this.#open.get(id);
    if (page?.parts === undefined) throw new Error('it is closed');
    page.idle.refresh();
    const { value } = await page.parts.next();
    return value ?? EMPTY;
  }

  #close(id: string): void {
    const page = this.#open.get(id);
    if (page === undefined) return;
    this.#open.delete(id);
    clearTimeout(page.idle);
    page.destroy();
    const [wake] = this.#waiting;
    if (wake !== undefined && this.#waiting.delete(wake)) wake();
  }
}

async function* partsOf(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer, undefined> {
  for await (const chunk of body)
    for (let at = 0; at < chunk.length; at += PART_BYTES_MAX) yield chunk.subarray(at, at + PART_BYTES_MAX);
}

const without = (names: readonly string[], headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));
