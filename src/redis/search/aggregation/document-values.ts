/** Where the pipeline of FT.AGGREGATE gets the values of documents: from an index, or in a ring from slaves' rows. */
import { type Field, fieldNamed, type IndexSchema } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import type { Pacer } from '../expressions/pacer.ts';
import { type Value, weightOf } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { loadAll, loaderOf } from '../results/loading.ts';
import type { Result } from './stage.ts';

export type Reader = (result: Result) => Value | undefined;

/** A pipeline asks for its readers when it is built, and so in the same order at a slave and at its gateway. */
export interface DocumentValues {
  readonly schema: IndexSchema;
  loader(source: string): Reader;
  /** Reads the index's copy of a SORTABLE field. */
  sortValue(field: Field): Reader;
  /** Reads all fields, as a list of names with their values. */
  all(): Reader;
}

export class SnapshotValues implements DocumentValues {
  readonly schema: IndexSchema;
  /** All readers that the pipeline has asked for. */
  readonly readers: Reader[] = [];
  readonly #snapshot: Snapshot;
  readonly #isMultiValued: boolean;
  readonly #pacer: Pacer;

  constructor(snapshot: Snapshot, isMultiValued: boolean, pacer: Pacer) {
    this.schema = snapshot.schema;
    this.#snapshot = snapshot;
    this.#isMultiValued = isMultiValued;
    this.#pacer = pacer;
  }

  loader(source: string): Reader {
    const snapshot = this.#snapshot;
    if (source === '__key')
      return this.#noted(({ docId }) => this.#pacer.loaded(snapshot.keyOf(docId).toString('latin1')));
    const field = fieldNamed(this.schema, source);
    if (field !== undefined && this.schema.keyType === 'HASH' && isKeptUnchanged(field))
      return this.sortValue(field);
    const load = loaderOf(source, snapshot, this.#isMultiValued);
    return this.#noted((result) => this.#pacer.loaded(load(this.#documentOf(result), result.docId)));
  }

  sortValue(field: Field): Reader {
    const { fields } = this.#snapshot;
    return this.#noted(({ docId }) => {
      const value = fields.sortValueOf(field, docId);
      this.#pacer.spend(weightOf(value));
      return value;
    });
  }

  all(): Reader {
    return this.#noted((result) =>
      this.#pacer.loaded(loadAll(this.#documentOf(result), this.#isMultiValued)),
    );
  }

  #noted(reader: Reader): Reader {
    this.readers.push(reader);
    return reader;
  }

  #documentOf(result: Result): SearchDocument {
    this.#pacer.endStep();
    return (result.document ??= this.#snapshot.documentOf(result.docId));
  }
}

/** Whether the index has the value of a hash's field, so that the document need not be opened. */
const isKeptUnchanged = ({ kind, flags }: Field): boolean =>
  flags.has('SORTABLE') ? flags.has('UNF') : kind === 'NUMERIC' && !flags.has('NOINDEX');

/** Values that a slave has read. `valuesOf` has one for each of that slave's `SnapshotValues.readers`. */
export class RowValues implements DocumentValues {
  readonly schema: IndexSchema;
  readonly #valuesOf: (docId: number) => readonly (Value | undefined)[];
  readonly #pacer: Pacer;
  #readers = 0;

  constructor(
    schema: IndexSchema,
    valuesOf: (docId: number) => readonly (Value | undefined)[],
    pacer: Pacer,
  ) {
    this.schema = schema;
    this.#valuesOf = valuesOf;
    this.#pacer = pacer;
  }

  loader(): Reader {
    const place = this.#readers++;
    return ({ docId }) => {
      const value = this.#valuesOf(docId)[place];
      this.#pacer.spend(weightOf(value));
      return value;
    };
  }

  sortValue(): Reader {
    return this.loader();
  }

  all(): Reader {
    return this.loader();
  }
}
