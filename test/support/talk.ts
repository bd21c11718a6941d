/** Random commands of a client, and random pieces in which they arrive. */
import { below, type Prng } from '../../src/common/util/prng.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';

const COMMANDS = 200;

/** Ends every conversation, whatever state it is in. */
const LAST = [['DISCARD'], ['CLIENT', 'REPLY', 'ON'], ['HELLO', '2'], ['ECHO', 'the end']];
export const END = 'the end\r\n';

export class Talk {
  readonly #random: Prng;

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Random commands, mostly reads of a few keys. */
  bytes(): Buffer {
    const commands = Array.from({ length: COMMANDS }, () => this.#command());
    return Buffer.concat([...commands, ...LAST.map((args) => encodeCommand(args))]);
  }

  /** Random lengths: some pieces hold a few bytes, some many commands. */
  pieces(bytes: Buffer): readonly Buffer[] {
    const pieces: Buffer[] = [];
    for (let from = 0; from < bytes.length;) {
      const length = 1 + this.#below(this.#one([20, 300, 20_000]));
      pieces.push(bytes.subarray(from, from + length));
      from += length;
    }
    return pieces;
  }

  #command(): Buffer {
    const [key, other, value] = [this.#key(), this.#key(), this.#value()];
    const reads = [
      ['GET', key],
      ['get', key],
      ['MGET', key, other],
      ['EXISTS', key],
      ['PING'],
      ['STRLEN', key],
    ];
    const rest = [
      ['SET', key, value],
      ['DEL', key],
      ['SET', key, value, 'EX', '100000'],
      ['APPEND', key, 'q'],
      ['GET'],
      ['GET', key, other],
      ['MULTI'],
      ['EXEC'],
      ['HELLO', this.#one(['2', '3'])],
      ['CLIENT', 'REPLY', this.#one(['ON', 'SKIP'])],
      ['SET', key, value],
      ['NONSENSE', key],
    ];
    if (this.#below(40) === 0) return Buffer.from(`get ${key}\r\n`);
    return encodeCommand(this.#one(this.#below(3) > 0 ? reads : rest));
  }

  #key(): string {
    return this.#one(['a', 'b', '{a}c', 'é', 'long'.repeat(200), 'x'.repeat(1_025)]);
  }

  #value(): string {
    return this.#one(['', 'v', 'y'.repeat(200), 'z'.repeat(9_000), '$5\r\nhello\r\n']);
  }

  #one<T>(choices: readonly T[]): T {
    return choices[this.#below(choices.length)] as T; // It is below the length.
  }

  #below(limit: number): number {
    return below(this.#random, limit);
  }
}
