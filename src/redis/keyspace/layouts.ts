/**
 * A slave's cache of the layouts of large JSON documents. Such a document is stored in pieces. Its layout says where
 * pieces and values begin, so that a command reads only the pieces that it needs.
 *
 * The cache key is the document's version, a digest of the text's history (`json/document/record.ts`). So a layout is
 * never stale, whatever is rolled back, copied or restored. A missing layout is simply rebuilt.
 */
import { LRUCache } from 'lru-cache';

export interface Layout {
  /** The offset of each piece, followed by the length of the text. */
  readonly starts: Uint32Array;
  /** The index of the document's values. Only its memory in bytes matters to the cache. */
  readonly outline: Weighed | undefined;
}

/** The size of the LRU cache of current layouts. The newest layout stays, however large it is. */
const LATEST_BYTES_MAX = 24 << 20;

/**
 * The size of the cache for layouts of superseded versions. They are needed when a command is rolled back, or evaluated
 * again.
 */
const EARLIER_BYTES_MAX = 8 << 20;

/** The size of the LRU cache of the extents of short documents. */
const EXTENTS_BYTES_MAX = 2 << 20;

const ENTRY_BYTES = 512;

const weightOf = ({ starts, outline }: Layout): number =>
  ENTRY_BYTES + starts.byteLength + (outline?.weight ?? 0);

/** A value that is larger than the whole cache counts as filling it, since the library would refuse it. */
const cacheOf = <Value extends object>(
  bytesMax: number,
  weigh: (value: Value, name: string) => number,
): LRUCache<string, Value> =>
  new LRUCache({
    maxSize: bytesMax,
    sizeCalculation: (value, name) => Math.min(bytesMax, Math.ceil(weigh(value, name))),
  });

interface Weighed {
  readonly weight: number;
}

/** Names no type of the bundled library, which the package's declarations could not import. */
interface ExtentsCache {
  get(name: string): Weighed | undefined;
  set(name: string, extents: Weighed): unknown;
}

export class LayoutCache {
  /**
   * The extents of short documents after an append (`json/document/extents.ts`). Such documents have no version, so
   * their extents are kept by key, and hold only if the text is still the same.
   */
  readonly extents: ExtentsCache = cacheOf<Weighed>(
    EXTENTS_BYTES_MAX,
    ({ weight }, name) => ENTRY_BYTES + name.length + weight,
  );
  readonly #latest = cacheOf(LATEST_BYTES_MAX, weightOf);
  readonly #earlier = cacheOf(EARLIER_BYTES_MAX, weightOf);

  get(version: string): Layout | undefined {
    return this.#latest.get(version) ?? this.#earlier.get(version);
  }

  /**
   * `replaced` is the document's previous version. Its layout moves to `#earlier`, so that it does not evict other
   * documents.
   */
  set(version: string, layout: Layout, replaced?: string): void {
    if (replaced !== undefined) this.#supersede(replaced);
    this.#latest.set(version, layout);
  }

  #supersede(version: string): void {
    const layout = this.#latest.peek(version);
    if (layout === undefined) return;
    this.#latest.delete(version);
    this.#earlier.set(version, layout);
  }
}
