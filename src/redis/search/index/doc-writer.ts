/**
 * Appends docs to a segment, one at a time. A large document takes many steps. Until the last one its doc id is not
 * below `docs.end`, so no query sees the parts that are indexed already.
 */
import { invariant } from '../../../common/invariant.ts';
import { RECORD_BYTES_MAX } from '../../../common/limits.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { ReadView } from '../../keyspace/write-set.ts';
import type { FieldIndexes } from '../fields/field-indexes.ts';
import { detached, heldBytesOf, type IndexedValues } from '../fields/indexed-values.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import type { Work } from '../work.ts';
import type { DocTable } from './doc-table.ts';

const DOC_WEIGHT = 32;

/** A document is large if its values exceed this multiple of the maximum record size. */
const LARGE_RECORDS = 4;

export interface Addition {
  readonly keyId: number;
  /** Called in the last step. */
  readonly onAdded: (docId: number) => void;
}

export class DocWriter {
  /** The sum of the weights of all docs. */
  weight = 0;
  readonly #fields: FieldIndexes;
  readonly #docs: DocTable;
  readonly #memory: MemoryAccount;
  readonly #docWeight: number;
  #current: { readonly addition: Addition; readonly work: Work } | undefined;

  constructor(schema: IndexSchema, fields: FieldIndexes, docs: DocTable, memory: MemoryAccount) {
    this.#fields = fields;
    this.#docs = docs;
    this.#memory = memory;
    this.#docWeight = schema.fields.reduce(
      (sum, field) => sum + (field.kind === 'VECTOR' ? field.dimensions : 0),
      DOC_WEIGHT,
    );
  }

  get unfinished(): Addition | undefined {
    return this.#current?.addition;
  }

  /** Adds a small document whole, and takes the first step for a large one. */
  begin(addition: Addition, values: IndexedValues, { recordBytes = Infinity }: ReadView): void {
    invariant(this.#current === undefined, 'docs are added one at a time');
    const heldBytes = heldBytesOf(values);
    const isLarge = heldBytes > LARGE_RECORDS * Math.min(recordBytes, RECORD_BYTES_MAX);
    this.#current = { addition, work: this.#add(addition, values, isLarge ? heldBytes : 0) };
    if (isLarge) this.step();
    else this.finish();
  }

  step(): void {
    noteProgress();
    if (this.#current?.work.next().done === true) this.#current = undefined;
  }

  finish(): void {
    while (this.#current !== undefined) this.step();
  }

  *#add({ keyId, onAdded }: Addition, values: IndexedValues, copiedBytes: number): Work {
    const docId = this.#docs.end;
    const weightBefore = this.#fields.weight;
    this.#memory.take(copiedBytes);
    yield* this.#fields.add(docId, copiedBytes > 0 ? detached(values) : values);
    this.#memory.release(copiedBytes);
    const weight = this.#docWeight + this.#fields.weight - weightBefore;
    this.#docs.push(keyId, weight);
    this.weight += weight;
    onAdded(docId);
  }
}
