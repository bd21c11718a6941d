/**
 * Counts the documents that contain a term or tag. Each version of a document is a *doc* of the index. Only the docs
 * visible to the query are counted: replicas retain different obsolete docs, but must compute the same scores.
 *
 * A doc id list that holds more than 1/32 of all docs gets a bitmap when it is first counted. The bitmap is roughly no
 * larger than the list, and is append-only, so all snapshots share it. A later count therefore reads at most one value
 * per 32 docs of the index.
 */
import { setBitsIn } from '../../../common/util/bit-count.ts';
import { isVisible, type DocIdList, type VisibleDocs } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { seek } from '../structures/doc-id-lists.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';

interface Bitmap {
  readonly words: Column<Uint32Array>;
  /** How many docs of the list are in the bitmap. */
  length: number;
}

type Scope = Pick<VisibleDocs, 'visible' | 'end' | 'count'>;

export class DocumentFrequencies {
  readonly #bitmaps = new Map<number | string, Bitmap>();
  readonly #memory: MemoryAccount;

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  /**
   * Counts the visible docs of a list. `key` is the cache key of its bitmap, and must stay the same for the life of the
   * index. Without a key, no bitmap is built.
   */
  *of(docIds: DocIdList, key: number | string | undefined, { visible, end, count }: Scope): Work<number> {
    const length = seek(docIds, end, 0);
    if (count === end) return length;
    if (key === undefined || length <= Math.max(DOCS_PER_STEP, end / 32))
      return yield* sumInSteps(length, (from, to) => countVisible(docIds, visible, from, to));
    const words = yield* this.#bitmapOf(docIds, key);
    const shared = Math.min(words.length, visible.length);
    return yield* sumInSteps(shared, (from, to) => countCommon(words, visible, from, to));
  }

  *#bitmapOf(docIds: DocIdList, key: number | string): Work<Uint32Array> {
    const bitmap = this.#bitmaps.get(key) ?? { words: new Column(Uint32Array, this.#memory), length: 0 };
    this.#bitmaps.set(key, bitmap);
    bitmap.words.reserve(((docIds.at(-1) ?? 0) >>> 5) + 1);
    while (bitmap.length < docIds.length) {
      const part = docIds.subarray(bitmap.length, bitmap.length + DOCS_PER_STEP);
      setBits(bitmap.words.values, part);
      bitmap.length += part.length;
      yield;
    }
    return bitmap.words.values;
  }
}

function* sumInSteps(length: number, sumOf: (from: number, to: number) => number): Work<number> {
  let sum = 0;
  for (let from = 0; from < length; from += DOCS_PER_STEP) {
    sum += sumOf(from, Math.min(from + DOCS_PER_STEP, length));
    yield;
  }
  return sum;
}

function countVisible(docIds: DocIdList, visible: Uint32Array, from: number, to: number): number {
  let count = 0;
  for (let at = from; at < to; at++) if (isVisible(visible, docIds[at] ?? 0)) count++;
  return count;
}

function countCommon(words: Uint32Array, visible: Uint32Array, from: number, to: number): number {
  let count = 0;
  for (let at = from; at < to; at++) count += setBitsIn((words[at] ?? 0) & (visible[at] ?? 0));
  return count;
}

function setBits(words: Uint32Array, docIds: DocIdList): void {
  for (const docId of docIds) words[docId >>> 5] = (words[docId >>> 5] ?? 0) | (1 << docId);
}
