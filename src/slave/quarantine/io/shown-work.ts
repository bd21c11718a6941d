/**
 * Memory in which the main thread shows the heartbeat thread the document that it is indexing, and its last measurement
 * of memory. Only the main thread writes. Each part has a counter, by which the reader notices a change in mid-read.
 */
import type { Key } from '../../../common/ids.ts';
import { SLOT_BYTES } from '../evidence-codec.ts';
import type { Baseline, MemoryStats } from '../memory-watch.ts';

/** `document` is odd while one is being indexed, and `baseline` while the figures are being written. */
const CELL = { document: 0, keyLength: 1, baseline: 2, kibibytes: 3, heapKibibytes: 4, isCrashLoop: 5 };
const CELLS = Object.keys(CELL).length;
const KEY_AT = CELLS * Uint32Array.BYTES_PER_ELEMENT;
const KIB = 1_024;

export class ShownWork {
  readonly memory: SharedArrayBuffer;
  readonly #cells: Uint32Array;
  readonly #key: Buffer;

  constructor(memory = new SharedArrayBuffer(KEY_AT + SLOT_BYTES)) {
    this.memory = memory;
    this.#cells = new Uint32Array(memory, 0, CELLS);
    this.#key = Buffer.from(memory, KEY_AT);
  }

  showDocument(key: Key | undefined): void {
    if (this.#at(CELL.document) % 2 === 1) Atomics.add(this.#cells, CELL.document, 1);
    if (key === undefined) return;
    this.#cells[CELL.keyLength] = this.#key.write(key, 'latin1');
    Atomics.add(this.#cells, CELL.document, 1);
  }

  showBaseline({ bytes, heapBytes }: MemoryStats, isCrashLoop: boolean): void {
    Atomics.add(this.#cells, CELL.baseline, 1);
    this.#cells.set([bytes / KIB, heapBytes / KIB, Number(isCrashLoop)], CELL.kibibytes);
    Atomics.add(this.#cells, CELL.baseline, 1);
  }

  get document(): Key | undefined {
    const count = this.#at(CELL.document);
    if (count % 2 === 0) return undefined;
    const key = this.#key.toString('latin1', 0, this.#at(CELL.keyLength)) as Key; // Shown as a key.
    return count === this.#at(CELL.document) ? key : undefined;
  }

  /** Undefined before the first measurement, and during one. */
  get baseline(): Baseline | undefined {
    const number = this.#at(CELL.baseline);
    const baseline = {
      number,
      bytes: KIB * this.#at(CELL.kibibytes),
      heapBytes: KIB * this.#at(CELL.heapKibibytes),
      isCrashLoop: this.#at(CELL.isCrashLoop) === 1,
    };
    return number > 0 && number % 2 === 0 && number === this.#at(CELL.baseline) ? baseline : undefined;
  }

  #at(cell: number): number {
    return Atomics.load(this.#cells, cell);
  }
}
