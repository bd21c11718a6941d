/**
 * The output side of a connection: sends encoded replies to the socket, and closes it gracefully, so that the client
 * can read everything first.
 *
 *     written ─► sent ─► end of our side ─► what still arrives is ignored for a while ─► closed
 *          └─► backlog ─┘ while the client does not read
 */
import type { ClientSocket } from '../../../../common/io/sockets/socket.ts';
import { OutputBacklog } from '../output-backlog.ts';
import type { ClientMemory } from '../client-memory.ts';
import type { RespWriter } from '../../../resp/writer.ts';
import type { Traffic } from './shared.ts';

/**
 * The most that is given to a socket at once. The system takes milliseconds to send a few megabytes, so other clients
 * are served in between.
 */
const SENDING_BYTES_MAX = 256 * 1024;

/** How long a closing connection is kept while the client reads none of its last replies. */
const FLUSH_MS_MAX = 30_000;

/**
 * How long to go on reading (and ignoring) what comes after the last reply has been sent. If a socket is closed with
 * unread bytes, the system resets the connection, and the client may never see the reply.
 */
const LINGER_MS = 1_000;

export interface OutputAccounts {
  readonly traffic: Traffic;
  readonly clientMemory: Pick<ClientMemory<never>, 'answered'>;
}

export class ConnectionOutput {
  readonly #socket: ClientSocket;
  readonly #writer: RespWriter;
  readonly #accounts: OutputAccounts;
  readonly #backlog = new OutputBacklog();
  /** Once set, nothing more is written. */
  isEnding = false;
  /** Whether the socket has closed, so that what is written is thrown away. */
  isGone = false;
  /** The bytes written since the connection opened. */
  writtenBytes = 0;
  #cut: NodeJS.Timeout | undefined;

  constructor(socket: ClientSocket, writer: RespWriter, accounts: OutputAccounts) {
    this.#socket = socket;
    this.#writer = writer;
    this.#accounts = accounts;
  }

  /** Bytes that the system has not taken yet. */
  get waitingBytes(): number {
    return this.#writer.size + (this.isGone ? 0 : this.#backlog.size + this.#socket.waitingBytes);
  }

  /** Whether `send` is to be called when the socket has sent what it was given. */
  get hasBacklog(): boolean {
    return this.#backlog.size > 0;
  }

  /**
   * Sends what was written. This may close connections, even this one, if too much is unread. Returns true if it must
   * be called again in the next turn, because the system took everything at once and so no drain event will come.
   */
  send(): boolean {
    if (this.isGone) {
      this.#writer.take();
      return false;
    }
    const { size } = this.#writer;
    if (size > 0) {
      const pieces = this.#writer.take();
      const waiting = this.#socket.waitingBytes;
      if (this.hasBacklog || Math.max(size, waiting) >= SENDING_BYTES_MAX) this.#backlog.add(pieces);
      else this.#socket.write(pieces);
      this.writtenBytes += size;
      this.#accounts.traffic.written += size;
      this.#accounts.clientMemory.answered(size);
    }
    if (this.#mayGoOn()) this.#socket.write(this.#backlog.take(SENDING_BYTES_MAX));
    if (this.isEnding && !this.hasBacklog) this.#socket.end();
    return this.#mayGoOn();
  }

  #mayGoOn(): boolean {
    return this.hasBacklog && this.#socket.waitingBytes < SENDING_BYTES_MAX;
  }

  /** Ends our side when everything has been sent. */
  end(): void {
    if (this.isEnding) return;
    this.isEnding = true;
    this.#cutIfIdle();
    this.send();
  }

  /**
   * Destroys the socket after `LINGER_MS`. Called when everything has been sent, or the client gets no more time to
   * read.
   */
  linger(): void {
    clearTimeout(this.#cut);
    this.#cut = setTimeout(() => this.#socket.destroy(), LINGER_MS).unref();
  }

  #cutIfIdle(): void {
    const { waitingBytes } = this;
    this.#cut = setTimeout(() => {
      if (this.waitingBytes < waitingBytes) this.#cutIfIdle();
      else this.#socket.destroy();
    }, FLUSH_MS_MAX).unref();
  }

  discard(): void {
    this.isGone = true;
    this.close();
  }

  /** The connection is gone. Forgets what was written. */
  close(): void {
    clearTimeout(this.#cut);
    this.#writer.take();
    this.#backlog.clear();
  }
}
