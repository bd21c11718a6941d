/**
 * The outline of a large array or object: an index that finds a child without reading the text before it.
 *
 *     [ 1,2,3,…,900 , 901,…,1800 , {"long":…} , 1801,1802 ]
 *       └─ block ──┘  └─ block ─┘  └─ block ─┘  └─ block ┘
 *                                  has an outline of its own
 *
 * A block is a run of short children, or a single long child. Blocks store their length but not their offset, so the
 * outline of a changed text can reuse all blocks that the change has not touched. Outlines are immutable, and exist
 * only in memory.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { hashOfName } from '../text/repeated-names.ts';
import { COMMA, END, isClosing, isOpening, OPEN_OBJECT } from '../text/signs.ts';
import { endOfString, endOfValue } from '../text/skip.ts';

export interface Outline {
  readonly isObject: boolean;
  readonly blocks: readonly Block[];
  /** How many children there are. */
  readonly count: number;
  /** The approximate memory of this outline in bytes, including nested outlines. */
  readonly weight: number;
}

export interface Block {
  /** The length from the start of the first child to the end of the last, including names and commas. */
  readonly bytes: number;
  readonly count: number;
  /** The hashes of the members' names; empty in an array. */
  readonly hashes: readonly number[];
  readonly long: LongChild | undefined;
}

export interface LongChild {
  /** The length of what precedes the value: the name and its colon. */
  readonly nameBytes: number;
  /** The first byte of the value. */
  readonly first: number;
  /** The child's own outline, or undefined if the child is a string. */
  readonly outline: Outline | undefined;
}

const BLOCK_WEIGHT = 128;
const HASH_WEIGHT = 8;
const NO_HASHES: readonly number[] = [];

export function outlineWith(isObject: boolean, blocks: readonly Block[]): Outline {
  let count = 0;
  let weight = BLOCK_WEIGHT * (1 + blocks.length);
  for (const block of blocks) {
    count += block.count;
    if (block.long !== undefined) weight += block.long.outline?.weight ?? 0;
  }
  return { isObject, blocks, count, weight: weight + (isObject ? HASH_WEIGHT * count : 0) };
}

/** Builds the outline of a text. Returns undefined unless the text is an array or object longer than `blockBytes`. */
export function outlineOf(text: Buffer, blockBytes: number): Outline | undefined {
  const scanner = new Scanner(text, blockBytes);
  scanner.passValue(0);
  return scanner.outline;
}

/** Divides a comma-separated run of children, without enclosing brackets, into blocks. */
export function blocksOf(children: Buffer, isObject: boolean, blockBytes: number): readonly Block[] {
  const scanner = new Scanner(children, blockBytes);
  scanner.passChildren(0, isObject);
  return scanner.blocks;
}

/** Builds outlines in one pass over the text. Blocks of object members are read a second time, to hash the names. */
class Scanner {
  /** The outline of the value that was scanned last. */
  outline: Outline | undefined = undefined;
  /** A stack with the blocks of all containers that are still open. */
  readonly blocks: Block[] = [];
  readonly #text: Buffer;
  readonly #blockBytes: number;

  constructor(text: Buffer, blockBytes: number) {
    this.#text = text;
    this.#blockBytes = blockBytes;
  }

  /** Scans one value, and returns the offset after it. */
  passValue(from: number): number {
    const text = this.#text;
    const first = text[from] ?? END;
    this.outline = undefined;
    if (!isOpening(first) || isClosing(text[from + 1] ?? END)) return endOfValue(text, from);
    const isObject = first === OPEN_OBJECT;
    const known = this.blocks.length;
    const end = this.passChildren(from + 1, isObject) + 1;
    this.outline = this.blocks.length > known ? outlineWith(isObject, this.blocks.splice(known)) : undefined;
    return end;
  }

  /**
   * Scans a container's children, and returns the offset after the last. The children of a short container get no
   * block.
   */
  passChildren(from: number, isObject: boolean): number {
    const text = this.#text;
    let blockAt = from;
    let count = 0;
    let end = from - 1;
    do {
      noteWork();
      const childAt = end + 1;
      const valueAt = isObject ? endOfString(text, childAt) + 1 : childAt;
      end = this.passValue(valueAt);
      const isLong = end - valueAt > this.#blockBytes;
      if (!isLong) count += 1;
      if (!isLong && !this.#isFull(blockAt, end)) continue;
      this.#addRun(blockAt, isLong ? childAt - 1 : end, count, isObject);
      if (isLong) this.#addLong(childAt, valueAt, end);
      blockAt = end + 1;
      count = 0;
    } while (text[end] === COMMA);
    if (from === 0 || end + 2 - from > this.#blockBytes) this.#addRun(blockAt, end, count, isObject);
    return end;
  }

  /**
   * Whether to end a block here. A block that has grown only a little is not split, or each change would leave a tiny
   * block at its end.
   */
  #isFull(blockAt: number, end: number): boolean {
    return end - blockAt >= this.#blockBytes && 2 * (this.#text.length - end) >= this.#blockBytes;
  }

  #addRun(from: number, to: number, count: number, isObject: boolean): void {
    if (count === 0) return;
    const hashes = isObject ? this.#hashesIn(from, to) : NO_HASHES;
    this.blocks.push({ bytes: to - from, count, hashes, long: undefined });
  }

  #addLong(childAt: number, valueAt: number, end: number): void {
    const hashes = valueAt > childAt ? [hashOfName(this.#text, childAt, valueAt - 1)] : NO_HASHES;
    const long = { nameBytes: valueAt - childAt, first: this.#text[valueAt] ?? END, outline: this.outline };
    this.blocks.push({ bytes: end - childAt, count: 1, hashes, long });
  }

  #hashesIn(from: number, to: number): readonly number[] {
    const hashes: number[] = [];
    for (let at = from; at < to;) {
      const nameEnd = endOfString(this.#text, at);
      hashes.push(hashOfName(this.#text, at, nameEnd));
      at = endOfValue(this.#text, nameEnd + 1) + 1;
    }
    return hashes;
  }
}
