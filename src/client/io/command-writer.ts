/**
 * Encodes the commands of one event-loop turn side by side in one buffer. A buffer and a socket write for each command
 * would cost several times as much as the encoding.
 *
 * Invariant: commands reach the connection in their order, within the turn in which they were written.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import type { ClientConnection } from '../../redis/resp/io/client-connection.ts';
import { encodeCommand, putArg, putArgText, putCount } from '../../redis/resp/writer.ts';
import type { Args } from '../args.ts';

/** The size of a buffer. Each connection keeps one, and a longer command gets a buffer of its own. */
const BUFFER_BYTES = 16 * 1024;

/** More than the bytes around an argument that fits the buffer, and than those before the first argument. */
const FRAME_BYTES_MAX = 12;

/** The most bytes that UTF-8 takes for one UTF-16 code unit. */
const UNIT_BYTES_MAX = 3;

export class CommandWriter {
  readonly #wire: Pick<ClientConnection, 'send' | 'flush'>;
  #buffer: Buffer = EMPTY;
  /** The bytes between these offsets wait to be sent. Earlier ones never change, since the socket may still need them. */
  #from = 0;
  #to = 0;
  #isDue = false;

  constructor(wire: Pick<ClientConnection, 'send' | 'flush'>) {
    this.#wire = wire;
  }

  write(args: Args): void {
    const bytesMax = bytesMaxOf(args);
    if (this.#to + bytesMax > this.#buffer.length) {
      this.#passOn();
      if (bytesMax > BUFFER_BYTES) return this.#wire.send(encodeCommand(args));
      this.#buffer = roomFor(BUFFER_BYTES);
      this.#from = this.#to = 0;
    }
    this.#to = putCommand(this.#buffer, this.#to, args);
    if (!this.#isDue) process.nextTick(() => this.#flush());
    this.#isDue = true;
  }

  #flush(): void {
    this.#isDue = false;
    this.#passOn();
    this.#wire.flush();
  }

  #passOn(): void {
    if (this.#from < this.#to) this.#wire.send(this.#buffer.subarray(this.#from, this.#to));
    this.#from = this.#to;
  }
}

function bytesMaxOf(args: Args): number {
  let bytes = FRAME_BYTES_MAX;
  for (const arg of args)
    bytes += FRAME_BYTES_MAX + arg.length * (typeof arg === 'string' ? UNIT_BYTES_MAX : 1);
  return bytes;
}

/** Returns the position after the command. */
function putCommand(buffer: Buffer, from: number, args: Args): number {
  let at = putCount(buffer, from, args.length);
  for (const arg of args) {
    if (typeof arg !== 'string') at = putArg(buffer, at, arg);
    else if (Buffer.byteLength(arg) === arg.length) at = putArgText(buffer, at, arg);
    else at = putArg(buffer, at, Buffer.from(arg));
  }
  return at;
}
