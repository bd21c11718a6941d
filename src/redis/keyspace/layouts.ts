/**
 * A slave's cache of the layouts of large JSON documents. Such a document is stored in pieces. Its layout says where
 * pieces and values begin, so that a command reads only the pieces that it needs.
 *
 * The cache key is the document's version, a digest of the text's history (`json/document/record.ts`). So a layout is
 * never stale, whatever is rolled back, copied or restored. A missing layout is simply rebuilt.
 */

export interface Layout {
  /** The offset of each piece, followed by the length of the text. */
  readonly starts: Uint32Array;
  /** The index of the document's values. Only its memory in bytes matters to the cache. */
  readonly outline: { readonly weight: number } | undefined;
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

/** A full cache evicts down to this share, since each walk from a `Map`'s start passes the entries deleted before. */
const KEPT_SHARE = 63 / 64;

const weightOf = ({ starts, outline }: Layout): number =>
  ENTRY_BYTES + starts.byteLength + (outline?.weight ?? 0);

export class LayoutCache {
  /**
   * The extents of short documents after an append (`json/document/extents.ts`). Such documents have no version, so
   * their extents are kept by key, and hold only if the text is still the same.
   */
  readonly extents = new Recent<{ readonly weight: number }>(
    EXTENTS_BYTES_MAX,
    ({ weight }, name) => ENTRY_BYTES + name.length + weight,
  );
  readonly #latest = new Recent(LATEST_BYTES_MAX, weightOf);
  readonly #earlier = new Recent(EARLIER_BYTES_MAX, weightOf);

  get(version: string): Layout | undefined {
    return this.#latest.get(version) ?? this.#earlier.get(version);
  }

  /**
   * `replaced` is the document's previous version. Its layout moves to `#earlier`, so that it does not evict other
   * documents.
   */
  set(version: string, layout: Layout, replaced?: string): void {
    const earlier = replaced === undefined ? undefined : this.#latest.take(replaced);
    if (replaced !== undefined && earlier !== undefined) this.#earlier.set(replaced, earlier);
    this.#latest.set(version, layout);
  }
}

class Recent<Value> {
  /** The values by name, least recently used first. */
  readonly #values = new Map<string, Value>();
  readonly #bytesMax: number;
  readonly #weightOf: (value: Value, name: string) => number;
  #bytes = 0;

  constructor(bytesMax: number, weigh: (value: Value, name: string) => number) {
    this.#weightOf = weigh;
    this.#bytesMax = bytesMax;
  }

  get(name: string): Value | undefined {
    const value = this.#values.get(name);
    if (value !== undefined) this.set(name, value);
    return value;
  }

  take(name: string): Value | undefined {
    const value = this.#values.get(name);
    if (value !== undefined) this.#bytes -= this.#weightOf(value, name);
    this.#values.delete(name);
    return value;
  }

  set(name: string, value: Value): void {
    this.take(name);
    this.#values.set(name, value);
    this.#bytes += this.#weightOf(value, name);
    if (this.#bytes <= this.#bytesMax) return;
    for (const oldest of this.#values.keys()) {
      if (this.#bytes <= KEPT_SHARE * this.#bytesMax || oldest === name) return;
      this.take(oldest);
    }
  }
}
