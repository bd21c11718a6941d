/**
 * Concatenates RESP lists that arrive one by one into a single reply: `*2 a b` and `*1 c` become `*3 a b c`. RESP3 maps
 * and sets are joined in the same way.
 *
 * Each list is copied as it comes, since copying all of them at the end would stall the event loop.
 */
import { invariant } from '../../common/invariant.ts';

const LINE_END = '\r\n';

/** Room for `*2000000` and its line end, in front of the elements. */
const HEAD_BYTES = 16;

/** The safety factor for the size estimate, since later lists may have longer elements. */
const MARGIN = 1.1;

export class JoinedLists {
  #bytes = Buffer.alloc(HEAD_BYTES);
  #end = HEAD_BYTES;
  #mark = '*';
  #count = 0;

  /**
   * The buffer size needed for this list and, by estimate, all later ones. `share` is the fraction of the reply that is
   * complete with this list.
   */
  bytesWith(list: Buffer, share: number): number {
    const { length } = this.#bytes;
    const end = this.#end + list.length;
    return end <= length ? length : Math.ceil(share < 1 ? (end / share) * MARGIN : end);
  }

  /** Appends a complete encoded list, of the same RESP type as the others. `bytes` is the result of `bytesWith`. */
  add(list: Buffer, bytes: number): void {
    const start = list.indexOf(LINE_END) + LINE_END.length;
    const length = Number(list.toString('latin1', 1, start - LINE_END.length));
    invariant(Number.isSafeInteger(length), 'the parts of a list are lists');
    if (bytes > this.#bytes.length) {
      const before = this.#bytes;
      this.#bytes = Buffer.alloc(bytes);
      before.copy(this.#bytes, 0, 0, this.#end);
    }
    this.#end += list.copy(this.#bytes, this.#end, start);
    this.#mark = list.toString('latin1', 0, 1);
    this.#count += length;
  }

  /** The joined reply. To be called once, after all lists were added. */
  take(): Buffer {
    const head = `${this.#mark}${this.#count}${LINE_END}`;
    const from = HEAD_BYTES - head.length;
    this.#bytes.write(head, from, 'latin1');
    return this.#bytes.subarray(from, this.#end);
  }
}
