/** The replication connection to a source. It is read only as fast as the data can be written to disk (the spool). */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';

import { reasonOf } from '../../redis/resp/io/client-connection.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { AbortedError } from '../../client/errors.ts';
import { ConnectionError } from '../../client/io/replies.ts';
import type { Args } from '../../client/args.ts';
import { type Received, SyncReader } from './sync-reader.ts';
import { type Endpoint, KEEP_ALIVE_MS, tlsOf } from '../remote/server.ts';

/** How much is read ahead, and then written to the spool with one fsync. */
const READ_AHEAD_BYTES = 1024 * 1024;

/**
 * How long the source may stay silent, as a multiple of the request timeout. A source pings every 10 s. With the
 * default timeout this is a minute, like Redis' `repl-timeout`.
 */
const SILENCE_TIMEOUTS = 2;

export class ReplicaSocket {
  readonly endpoint: Endpoint;
  readonly #socket: Socket;
  readonly #signal: AbortSignal;
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  readonly #reader = new SyncReader();
  #unread: Received[] = [];

  constructor(endpoint: Endpoint, signal: AbortSignal) {
    const { host, port } = endpoint;
    const tls = tlsOf(endpoint);
    const options = { host, port, highWaterMark: READ_AHEAD_BYTES };
    this.endpoint = endpoint;
    this.#signal = signal;
    this.#socket = tls === undefined ? connect(options) : connectSecurely({ ...tls, ...options });
    this.#socket.on('connect', () => this.#socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS));
    // Errors are thrown by `next`.
    this.#socket.on('error', () => undefined);
    this.#chunks = this.#socket[Symbol.asyncIterator]();
    signal.addEventListener('abort', this.#onAbort);
  }

  /** Drops the command if the socket's buffer is full: a later `ACK` supersedes it. */
  send(args: Args): void {
    if (!this.#socket.writableNeedDrain) this.#socket.write(encodeCommand(args));
  }

  /** @throws ConnectionError if the connection has ended or timed out, or AbortedError if the signal aborts. */
  async next(): Promise<Received> {
    for (;;) {
      const next = this.#unread.shift();
      if (next !== undefined) return next;
      this.#unread = [...this.#reader.push(await this.#read())];
    }
  }

  close(why: string): void {
    this.#signal.removeEventListener('abort', this.#onAbort);
    this.#socket.destroy(new Error(why));
  }

  readonly #onAbort = (): void => this.close('interrupted');

  async #read(): Promise<Buffer> {
    const silenceMs = SILENCE_TIMEOUTS * this.endpoint.timeoutMs;
    const timer = setTimeout(() => this.close(`it has sent nothing for ${silenceMs / 1_000} s`), silenceMs);
    let why = 'the server closed the connection';
    try {
      const { value } = await this.#chunks.next();
      if (value !== undefined) return value;
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      why = reasonOf(error);
    } finally {
      clearTimeout(timer);
    }
    throw this.#signal.aborted ? new AbortedError(true) : new ConnectionError(this.endpoint, why);
  }
}
