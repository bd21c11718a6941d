/** One field's value for each doc (document version), so that sorting and grouping need not read the documents. */
import type { Field } from '../schema/index-schema.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { StringArena } from '../structures/string-arena.ts';
import type { Values } from './values.ts';

/** Texts longer than this are not case-folded, because folding makes several copies on the heap. */
const FOLDED_BYTES_MAX = 1 << 20;
/**
 * Limits for interning short texts. A field used for grouping has few distinct values, so a query then allocates no
 * strings.
 */
const SHARED = { countMax: 1024, lengthMax: 64, bytesEach: 160 };

export class SortValues {
  readonly #keepsCase: boolean;
  /** For each doc: its numeric value, the id of its text, or NaN if it has no value. */
  readonly #cells: Column<Float64Array>;
  readonly #arena: StringArena;
  readonly #memory: MemoryAccount;
  readonly #sharedIds = new Map<string, number>();
  readonly #sharedTexts: string[] = [];

  constructor({ flags }: Field, memory: MemoryAccount) {
    this.#keepsCase = flags.has('UNF');
    this.#cells = new Column<Float64Array>(Float64Array, memory);
    this.#memory = memory;
    this.#arena = new StringArena(memory);
  }

  /** A multi-valued field sorts by its first value, which is not case-folded, as in RediSearch. */
  add(docId: number, { first, isMulti }: Values<number | Buffer>): void {
    if (first === undefined) return;
    this.#cells.padTo(docId, NaN);
    if (typeof first === 'number') return this.#cells.push(first);
    const bytes = this.#keepsCase || isMulti || first.length > FOLDED_BYTES_MAX ? first : folded(first);
    this.#cells.push(this.#idOf(bytes));
  }

  of(docId: number): number | string | undefined {
    const cell = docId < this.#cells.length ? (this.#cells.values[docId] ?? NaN) : NaN;
    if (Number.isNaN(cell)) return undefined;
    return this.#arena.size === 0 ? cell : (this.#sharedTexts[cell] ?? this.#arena.textOf(cell));
  }

  save(image: ImageWriter): void {
    this.#cells.share(image);
    this.#arena.save(image);
  }

  load(image: ImageReader): void {
    this.#cells.load(image);
    this.#arena.load(image);
    for (let id = 0; id < Math.min(this.#arena.size, SHARED.countMax); id += 1)
      if (this.#arena.bytesOf(id).length <= SHARED.lengthMax) this.#share(id, this.#arena.textOf(id));
  }

  #idOf(bytes: Buffer): number {
    const text = bytes.length <= SHARED.lengthMax ? bytes.toString('latin1') : undefined;
    const known = text === undefined ? undefined : this.#sharedIds.get(text);
    if (known !== undefined) return known;
    const id = this.#arena.add({ bytes, from: 0, to: bytes.length });
    if (text !== undefined && id < SHARED.countMax) this.#share(id, text);
    return id;
  }

  #share(id: number, text: string): void {
    this.#memory.take(SHARED.bytesEach);
    this.#sharedIds.set(text, id);
    this.#sharedTexts[id] = text;
  }
}

/** Applies Unicode case folding (for example, `ß` becomes `ss`). Invalid UTF-8 is returned unchanged. */
function folded(bytes: Buffer): Buffer {
  const text = bytes.toString();
  if (text.includes('\ufffd') && !Buffer.from(text).equals(bytes)) return bytes;
  const lower = text.toLowerCase();
  if (text.length === bytes.length) return lower === text ? bytes : Buffer.from(lower);
  return Buffer.from(lower.replace(/[^ı]+/g, (run) => run.toUpperCase().toLowerCase()).replaceAll('ς', 'σ'));
}
