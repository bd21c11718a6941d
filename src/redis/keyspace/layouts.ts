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

const ENTRY_BYTES = 512;

const weightOf = ({ starts, outline }: Layout): number =>
  ENTRY_BYTES + starts.byteLength + (outline?.weight ?? 0);

export class LayoutCache {
  readonly #latest = new Recent(LATEST_BYTES_MAX);
  readonly #earlier = new Recent(EARLIER_BYTES_MAX);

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

class Recent {
  /** The layouts by version, least recently used first. */
  readonly #layouts = new Map<string, Layout>();
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get(version: string): Layout | undefined {
    const layout = this.#layouts.get(version);
    if (layout !== undefined) this.set(version, layout);
    return layout;
  }

  take(version: string): Layout | undefined {
    const layout = this.#layouts.get(version);
    if (layout !== undefined) this.#bytes -= weightOf(layout);
    this.#layouts.delete(version);
    return layout;
  }

  set(version: string, layout: Layout): void {
    this.take(version);
    this.#layouts.set(version, layout);
    this.#bytes += weightOf(layout);
    if (this.#bytes <= this.#bytesMax) return;
    for (const oldest of this.#layouts.keys()) {
      if (this.#bytes <= this.#bytesMax || oldest === version) return;
      this.take(oldest);
    }
  }
}
