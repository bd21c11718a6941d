/**
 * Updates an outline (the block index of a large JSON container, `outline.ts`) after splices have edited the text. Only
 * the blocks that a splice touches are scanned again.
 *
 * Each splice replaces, adds or removes whole children, or lies within one string. So a splice never removes just one
 * of a container's two brackets.
 */
import { addAll } from '../../../../common/util/add-to.ts';
import { type Block, blocksOf, type Outline, outlineWith } from './outline.ts';
import { growthOf, sliceOf, type Splice, type Text } from './text.ts';

interface Span {
  readonly from: number;
  readonly to: number;
}

export class OutlineUpdate {
  /** The text after the change. */
  readonly #text: Text;
  readonly #splices: readonly Splice[];
  readonly #blockBytes: number;
  /** The number of splices processed so far, and the bytes by which they shift the text after them. */
  #passed = 0;
  #shift = 0;

  constructor(changed: Text, splices: readonly Splice[], blockBytes: number) {
    this.#text = changed;
    this.#splices = splices;
    this.#blockBytes = blockBytes;
  }

  /**
   * Updates a container's outline. `from` and `to` are its offsets before the change, which must not have removed its
   * brackets.
   */
  of(outline: Outline, from: number, to: number): Outline {
    const { isObject } = outline;
    const shift = this.#moved(from) - from;
    const touched = firstTouched(outline, { from, to }, this.#splices[this.#passed]?.from ?? Infinity);
    const before = outline.blocks.slice(touched.index);
    const blocks: Block[] = [];
    // The offset in the changed text of the first child that is not yet in `blocks`.
    let uncovered = touched.at + shift;
    const scanUpTo = (end: number): void => {
      if (end > uncovered)
        addAll(blocks, blocksOf(sliceOf(this.#text, uncovered, end), isObject, this.#blockBytes));
    };
    let blockAt = touched.at;
    for (const block of before) {
      const isBehindSplice = (this.#splices[this.#passed]?.to ?? Infinity) <= blockAt;
      const movedAt = this.#moved(blockAt);
      const kept = this.#kept(block, blockAt, isBehindSplice);
      blockAt += block.bytes + 1;
      if (kept === undefined) continue;
      scanUpTo(movedAt - 1);
      blocks.push(kept);
      uncovered = movedAt + kept.bytes + 1;
    }
    scanUpTo(this.#moved(to - 1));
    return withEnd(outline, outlineWith(isObject, before), outlineWith(isObject, blocks));
  }

  /**
   * The block to keep in the new outline, or undefined if it must be scanned again. A block of short children next to a
   * splice is also scanned again, so that it absorbs children that were added there.
   */
  #kept(block: Block, from: number, isBehindSplice: boolean): Block | undefined {
    const to = from + block.bytes;
    const nextAt = this.#splices[this.#passed]?.from ?? Infinity;
    const { long } = block;
    if (long === undefined) return isBehindSplice ? undefined : this.#keptRun(block, to);
    if (nextAt >= to) return block;
    const valueAt = from + long.nameBytes;
    if (long.outline === undefined || nextAt <= valueAt) return undefined;
    const shift = this.#shift;
    const outline = this.of(long.outline, valueAt, to);
    return { ...block, bytes: block.bytes + this.#shift - shift, long: { ...long, outline } };
  }

  /** A block of short children, which ends at `to`, takes appended elements without a scan until it must be split. */
  #keptRun(block: Block, to: number): Block | undefined {
    const next = this.#splices[this.#passed];
    if (next === undefined || next.from > to) return block;
    if (next.from < to || next.appended === undefined) return undefined;
    const bytes = block.bytes + growthOf(next);
    if (growthOf(next) > this.#blockBytes || bytes >= 1.5 * this.#blockBytes) return undefined;
    return { bytes, count: block.count + next.appended, hashes: block.hashes, long: undefined };
  }

  /** Maps an offset in the old text to the changed text. Must be called with ascending offsets. */
  #moved(offset: number): number {
    for (let next = this.#splices[this.#passed]; next !== undefined && next.to <= offset;) {
      this.#shift += growthOf(next);
      next = this.#splices[(this.#passed += 1)];
    }
    return offset + this.#shift;
  }
}

/**
 * The first block that does not end before the offset `spliceAt`, and where it begins. The search begins at the
 * container's end `to`, so that an append does not visit the earlier blocks.
 */
function firstTouched(
  { blocks }: Outline,
  { from, to }: Span,
  spliceAt: number,
): { index: number; at: number } {
  let index = blocks.length;
  let at = to;
  while (index > 0 && at > spliceAt) at -= (blocks[(index -= 1)]?.bytes ?? 0) + 1;
  // An emptied container has no block, and no comma or bracket behind one.
  return { index, at: index === 0 ? from + 1 : at };
}

/** Replaces the last blocks of an outline, which are those of `end`, with those of `newEnd`. */
const withEnd = ({ isObject, blocks, count, weight }: Outline, end: Outline, newEnd: Outline): Outline => ({
  isObject,
  blocks: blocks.slice(0, blocks.length - end.blocks.length).concat(newEnd.blocks),
  count: count - end.count + newEnd.count,
  weight: weight - end.weight + newEnd.weight,
});
