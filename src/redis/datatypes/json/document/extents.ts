/**
 * Where the long arrays and objects of a short document end, and how many children they have. A short document has no
 * outline, so without its extents each of a series of appends would scan all that the earlier ones have added.
 *
 * Extents are noted while a command scans the text. They change no result, and nothing that a meter counts.
 */
import { isOpening } from '../text/signs.ts';
import { endOfValue } from '../text/skip.ts';

/** Scanning a shorter container is as quick as keeping its extent. */
export const EXTENT_BYTES_MIN = 256;

const EXTENT_WEIGHT = 96;

interface Extent {
  readonly end: number;
  readonly count: number | undefined;
}

export class Extents {
  /** The whole text of the document. */
  readonly text: Buffer;
  /** The extents by the offset of the opening bracket. */
  readonly #known: Map<number, Extent>;

  constructor(text: Buffer, known = new Map<number, Extent>()) {
    this.text = text;
    this.#known = known;
  }

  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  /** The approximate memory in bytes, including the pool that the text keeps alive. */
  get weight(): number {
    return this.text.buffer.byteLength + EXTENT_WEIGHT * this.#known.size;
  }

  /** A command works on a copy, so that cached extents keep their weight. */
  copy(): Extents {
    return new Extents(this.text, new Map(this.#known));
  }

  /** The offset after the value that begins at `at` with the byte `first`. */
  endOf(at: number, first: number): number {
    if (!isOpening(first)) return endOfValue(this.text, at);
    const known = this.#known.get(at);
    if (known !== undefined) return known.end;
    const end = endOfValue(this.text, at);
    this.note(at, end);
    return end;
  }

  countOf(at: number): number | undefined {
    return this.#known.get(at)?.count;
  }

  note(at: number, end: number, count?: number): void {
    if (end - at >= EXTENT_BYTES_MIN) this.#known.set(at, { end, count });
  }

  /** The extents of `text`, in which the array whose closing bracket was at `offset` has `added` more elements. */
  afterAppend(text: Buffer, offset: number, added: number): Extents {
    const moved = (at: number): number => (at > offset ? at + text.length - this.text.length : at);
    const after = new Extents(text);
    for (const [at, { end, count }] of this.#known)
      after.note(moved(at), moved(end), count !== undefined && end === offset + 1 ? count + added : count);
    return after;
  }
}
