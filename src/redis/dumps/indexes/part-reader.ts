/** Reads the values that RediSearch has saved in an RDB dump, one after the other. */
import type { ModulePart } from '../../rdb/values/module.ts';

/** The encoding version that introduced each feature. RediSearch 2.0 writes version 17, and 8.10 writes 27. */
export const SINCE = {
  first: 17,
  paths: 18,
  vectorBytes: 20,
  multiValues: 21,
  coordinates: 23,
  indexAll: 24,
  vamana: 25,
  rerank: 27,
  hnswCompression: 28,
};

export class LayoutError extends Error {
  override readonly name = 'LayoutError';
}

/** Reads a list that takes all the parts after the first, which is the stage of loading. Undefined if they do not fit. */
export function listInParts<Element>(
  parts: readonly ModulePart[],
  encoding: number,
  read: (reader: PartReader) => Element,
): Element[] | undefined {
  try {
    const reader = new PartReader(parts.slice(1), encoding);
    const elements = reader.list(() => read(reader));
    return reader.isAtEnd ? elements : undefined;
  } catch (error) {
    if (error instanceof LayoutError) return undefined;
    throw error;
  }
}

export class PartReader {
  readonly #parts: readonly ModulePart[];
  readonly #encoding: number;
  #at = 0;

  constructor(parts: readonly ModulePart[], encoding: number) {
    this.#parts = parts;
    this.#encoding = encoding;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#parts.length;
  }

  has(feature: keyof typeof SINCE): boolean {
    return this.#encoding >= SINCE[feature];
  }

  skip(count: number): void {
    this.#at += count;
  }

  number(): number {
    const part = this.#parts[this.#at++];
    if (typeof part !== 'number') throw new LayoutError();
    return part;
  }

  /** Reads a string, and strips the terminating zero byte that most strings have. */
  text(): string {
    const part = this.#parts[this.#at++];
    if (typeof part !== 'string') throw new LayoutError();
    return part.endsWith('\0') ? part.slice(0, -1) : part;
  }

  optionalText(): string | undefined {
    return this.number() === 0 ? undefined : this.text();
  }

  /** Reads an enum. An unknown value from a later version is returned as a number, which the parser refuses. */
  oneOf(names: readonly string[]): string {
    const number = this.number();
    return names[number] ?? `${number}`;
  }

  list<Element>(read: () => Element): Element[] {
    const elements: Element[] = [];
    for (let left = this.number(); left > 0; left -= 1) elements.push(read());
    return elements;
  }
}
