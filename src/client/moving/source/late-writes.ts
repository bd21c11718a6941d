/** Names the writes in a stream that a source whose writers stand still does not make by itself. */
import { quoted } from '../../../common/text/quoted.ts';
import { RequestParser } from '../../../redis/protocol/request.ts';

/** Keys and fields go on expiring. `PFCOUNT` is a read that updates a cache in its value. */
const HARMLESS = /^(?:del|unlink|hdel|pfcount|ping|replconf|select|multi|exec|s?publish)$/i;

const KEY_BYTES_MAX = 60;

export class LateWrites {
  readonly #parser = new RequestParser();

  /** The first chunk begins with a command. */
  *push(chunk: Buffer): Generator<string> {
    this.#parser.push(chunk);
    for (let next = this.#parser.next(); next !== undefined; next = this.#parser.next()) {
      if (next.kind !== 'request') {
        yield 'a command that cannot be read';
        continue;
      }
      const [command, key] = next.request.args;
      const name = String(command)
        .replaceAll(/[^!-~]/g, '?')
        .toUpperCase();
      if (!HARMLESS.test(name))
        yield key === undefined ? name : `${name} ${quoted(key.subarray(0, KEY_BYTES_MAX))}`;
    }
  }
}
