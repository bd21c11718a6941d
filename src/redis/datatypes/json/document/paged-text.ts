/**
 * The text of a large JSON document, stored as a sequence of pieces in a B+ tree. Reading or changing a byte range
 * touches only the pieces in that range.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import { countWhile } from '../../../keyspace/packed.ts';
import type { Tree } from '../../../keyspace/pages/tree.ts';
import { cut } from './record.ts';
import { Excerpt, growthOf, type Splice, spliced, type Text } from './text.ts';

/** The index of the first piece among the tree's elements. Element 0 is the version. */
const FIRST = 1;

const NOTHING = new Excerpt(EMPTY);

/** Replaces the pieces from `first` up to `end` (exclusive) with `pieces`. */
interface Rewrite {
  readonly first: number;
  readonly end: number;
  readonly pieces: readonly Buffer[];
}

export function piecesOn(tree: Tree, first = 0, end = tree.size - FIRST): readonly Buffer[] {
  return tree.slice(FIRST + first, FIRST + end).map(([piece = EMPTY]) => piece);
}

export function startsOf(pieces: readonly Buffer[]): Uint32Array {
  const starts = new Uint32Array(pieces.length + 1);
  pieces.forEach(({ length }, index) => (starts[index + 1] = (starts[index] ?? 0) + length));
  return starts;
}

export class PagedText implements Text {
  /** The offset of each piece, followed by the length of the text. */
  readonly starts: Uint32Array;
  readonly loadedBytes = 0;
  readonly #tree: Tree;
  /** The last excerpt, cached because a command tends to read the same place several times. */
  #last = NOTHING;

  constructor(tree: Tree, starts: Uint32Array) {
    this.#tree = tree;
    this.starts = starts;
  }

  excerpt(from: number, to: number): Excerpt {
    const { start, bytes } = this.#last;
    if (from >= to) return NOTHING;
    if (from >= start && to <= start + bytes.length) return this.#last;
    const first = this.#pieceAt(from);
    const pieces = piecesOn(this.#tree, first, this.#pieceAt(to - 1) + 1);
    const loaded = pieces.length === 1 ? (pieces[0] ?? EMPTY) : joined(pieces);
    this.#last = new Excerpt(loaded, this.#startOf(first), loaded.length);
    return this.#last;
  }

  /** Applies splices to the tree, and returns the new text. This object must not be used afterwards. */
  changed(splices: readonly Splice[], pieceBytes: number): PagedText {
    const rewrites = this.#rewritesFor(splices, pieceBytes);
    for (const rewrite of rewrites.toReversed()) this.#apply(rewrite);
    return new PagedText(this.#tree, this.#startsAfter(rewrites));
  }

  get #count(): number {
    return this.starts.length - 1;
  }

  #startOf(piece: number): number {
    return this.starts[piece] as number; // In bounds.
  }

  #pieceAt(offset: number): number {
    return countWhile(this.#count, (piece) => this.#startOf(piece) <= offset) - 1;
  }

  /**
   * Turns splices into rewrites. Splices that share a piece form one rewrite. A piece that becomes short is merged with
   * the next.
   */
  #rewritesFor(splices: readonly Splice[], pieceBytes: number): readonly Rewrite[] {
    const rewrites: Rewrite[] = [];
    for (let next = 0; next < splices.length;) {
      const firstSplice = next;
      const first = this.#pieceAt(splices[next]?.from ?? 0);
      let end = first + 1;
      let growth = 0;
      for (;;) {
        noteWork();
        const splice = splices[next];
        const isAtEnd = end === this.#count;
        if (splice !== undefined && (splice.from < this.#startOf(end) || isAtEnd)) {
          end = Math.max(end, this.#pieceAt(splice.to - 1) + 1);
          growth += growthOf(splice);
          next += 1;
        } else if (!isAtEnd && this.#startOf(end) - this.#startOf(first) + growth < pieceBytes / 4) end += 1;
        else break;
      }
      const text = spliced(this, this.#startOf(first), this.#startOf(end), splices.slice(firstSplice, next));
      rewrites.push({ first, end, pieces: cut(text, pieceBytes) });
    }
    return rewrites;
  }

  #apply({ first, end, pieces }: Rewrite): void {
    const tree = this.#tree;
    tree.cut(FIRST + first + pieces.length, FIRST + end);
    pieces.forEach((piece, index) => {
      noteWork();
      if (first + index < end) tree.replace(FIRST + first + index, [piece]);
      else tree.insert(FIRST + first + index, [piece]);
    });
  }

  #startsAfter(rewrites: readonly Rewrite[]): Uint32Array {
    const added = rewrites.reduce((sum, { first, end, pieces }) => sum + pieces.length - (end - first), 0);
    const starts = new Uint32Array(this.starts.length + added);
    let kept = rewrites[0]?.first ?? 0;
    let count = kept;
    let offset = this.#startOf(kept);
    starts.set(this.starts.subarray(0, kept + 1));
    for (const { first, end, pieces } of [...rewrites, { first: this.#count, end: 0, pieces: [] }]) {
      for (; kept < first; kept += 1)
        starts[(count += 1)] = offset += this.#startOf(kept + 1) - this.#startOf(kept);
      for (const { length } of pieces) starts[(count += 1)] = offset += length;
      kept = end;
    }
    return starts;
  }
}
