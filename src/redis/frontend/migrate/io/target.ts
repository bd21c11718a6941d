/**
 * The connection to the target of a MIGRATE. Its errors are those of Redis.
 *
 * A client chooses the target, so this is not a `ClientConnection`: the host must stay out of the cluster's DNS cache,
 * and invalid bytes that arrive with the last reply must fail the exchange before its replies are handed over.
 */
import { Socket } from 'node:net';

import { noteProgress } from '../../../../common/progress.ts';
import { Failure, type Reply } from '../../../../common/reply.ts';
import { decodeReply, ReplyScanner } from '../../../resp/scanner.ts';
import { encodeCommand } from '../../../resp/writer.ts';
import type { MigrationReplies, Args } from '../migration.ts';
import type { Dial, TargetConnection } from '../migrations.ts';

const notConnected = new Failure('IOERR error or timeout connecting to the client');
const notWritten = new Failure('IOERR error or timeout writing to target instance');
const notRead = new Failure('IOERR error or timeout reading to target instance');

/**
 * A valid host. Node treats an empty host as localhost, and may throw on a zero byte. A DNS name has at most 255
 * characters.
 */
const HOST = /^[^\0]{1,255}$/;

const PORT_MAX = 65_535;
const TIMER_MS_MAX = 2 ** 31 - 1;

/** The maximum size of a reply. Real replies are far shorter, so a target that sends more is not a Redis. */
const REPLY_BYTES_MAX = 1 << 20;

interface Asked {
  readonly count: number;
  readonly replies: Reply[];
  readonly hear: (heard: MigrationReplies) => void;
}

class TargetSocket implements TargetConnection {
  readonly #socket = new Socket();
  readonly #scanner = new ReplyScanner();
  #asked: Asked | undefined;
  #isConnected = false;
  #failure: Failure | undefined;
  /** The bytes received since the last complete reply. */
  #unreadBytes = 0;

  constructor(host: string, port: number) {
    const socket = this.#socket;
    socket.on('connect', () => (this.#isConnected = true));
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    for (const event of ['error', 'timeout', 'close']) socket.on(event, () => this.close());
    if (HOST.test(host) && port > 0 && port <= PORT_MAX)
      socket.connect({ host, port, noDelay: true }).unref();
    else this.close();
  }

  ask(commands: readonly Args[], timeoutMs: number, hear: (heard: MigrationReplies) => void): void {
    const failure = this.#failure;
    if (failure !== undefined) return void setImmediate(hear, { replies: [], failure });
    this.#asked = { count: commands.length, replies: [], hear };
    this.#socket.cork();
    for (const args of commands) {
      noteProgress();
      this.#socket.write(encodeCommand(args));
    }
    this.#socket.uncork();
    this.#socket.setTimeout(Math.min(timeoutMs, TIMER_MS_MAX));
  }

  close(): void {
    const stopped = this.#socket.writableLength > 0 ? notWritten : notRead;
    this.#failure ??= this.#isConnected ? stopped : notConnected;
    this.#socket.destroy();
    this.#tell();
  }

  #onData(chunk: Buffer): void {
    this.#unreadBytes += chunk.length;
    this.#scanner.push(chunk);
    for (let next = this.#scanner.next(); next !== undefined; next = this.#scanner.next()) {
      if (next.kind === 'broken' || this.#asked === undefined) return this.close();
      this.#unreadBytes -= next.raw.length;
      this.#asked.replies.push(decodeReply(Buffer.from(next.raw)));
    }
    if (this.#unreadBytes > REPLY_BYTES_MAX) this.close();
    else if (this.#asked !== undefined) this.#tellIfWhole(this.#asked);
  }

  #tellIfWhole({ count, replies }: Asked): void {
    if (replies.length === count) return this.#tell();
    if (replies.length < count) return;
    // With too many replies, they cannot be matched to keys, so discard them all.
    replies.length = 0;
    this.close();
  }

  #tell(): void {
    const asked = this.#asked;
    this.#asked = undefined;
    this.#socket.setTimeout(0);
    asked?.hear({ replies: asked.replies, failure: this.#failure });
  }
}

export const dial: Dial = (host, port) => new TargetSocket(host, port);
