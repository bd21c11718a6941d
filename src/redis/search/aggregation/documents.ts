/**
 * Loads document fields into FT.AGGREGATE results: the fields that LOAD names, and those that other pipeline steps may
 * use without LOAD.
 */
import { type Field, fieldNamed } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import type { Pacer } from '../expressions/pacer.ts';
import { MultiValue, numberOf, type Value, weightOf } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { loadAll, loaderOf, type Property } from '../results/loading.ts';
import { Properties } from './properties.ts';
import type { Operation, Result } from './stage.ts';

type Reader = (result: Result) => Value | undefined;

export class Documents {
  readonly properties = new Properties();
  readonly #snapshot: Snapshot;
  readonly #isMultiValued: boolean;
  readonly #pacer: Pacer;
  readonly #append: (operation: Operation) => void;
  /**
   * The slots (indexes into a result's values) that were filled from the index's copy of a SORTABLE field. That copy
   * may be lower-cased, so LOAD overwrites these slots, and no others.
   */
  readonly #sortValues = new Set<number>();
  #hasLoadedAll = false;

  constructor(
    snapshot: Snapshot,
    isMultiValued: boolean,
    pacer: Pacer,
    append: (operation: Operation) => void,
  ) {
    this.#snapshot = snapshot;
    this.#isMultiValued = isMultiValued;
    this.#pacer = pacer;
    this.#append = append;
  }

  /**
   * Adds a field of the index as a property, and returns its slot. `mayLoad` is false for expressions, which cannot
   * load a non-SORTABLE field.
   */
  provide(name: string, mayLoad: boolean): number | undefined {
    const { schema } = this.#snapshot;
    const field = fieldNamed(schema, name);
    if (field === undefined) return undefined;
    const isLoaded = this.#hasLoadedAll && schema.keyType === 'HASH';
    const isSortable = field.flags.has('SORTABLE');
    if (!isSortable && !isLoaded && !mayLoad) return undefined;
    const slot = this.properties.add(name);
    if (isLoaded && field.identifier === name) return slot;
    if (isSortable) this.#sortValues.add(slot);
    this.#fill(slot, isSortable ? this.#sortValueReader(field) : this.#loader(name));
    return slot;
  }

  load({ source, name }: Property): void {
    const known = this.properties.slotOf(name);
    if (known !== undefined && this.#isFinal(known)) return;
    const slot = known ?? this.properties.add(name);
    this.#sortValues.delete(slot);
    this.#fill(slot, this.#loader(source));
  }

  loadAll(): void {
    if (this.#hasLoadedAll) return;
    this.#hasLoadedAll = true;
    const isFinal = this.properties.names.map((_, slot) => this.#isFinal(slot));
    this.#append((result) => {
      const all = loadAll(this.#documentOf(result), this.#isMultiValued);
      const others: [string, Value][] = [];
      this.#pacer.loaded(all);
      for (const [name, value] of all) {
        const slot = this.properties.slotOf(name);
        if (slot === undefined) others.push([name, value]);
        else if (isFinal[slot] !== true) result.values[slot] = value;
      }
      result.others = others;
      return true;
    });
  }

  /**
   * Makes a NUMERIC field sort numerically, while keeping its text for the reply. `LOAD *` loads strings, so "10" would
   * otherwise sort before "9".
   */
  prepareSorting(slot: number): void {
    const field = fieldNamed(this.#snapshot.schema, this.properties.names[slot] ?? '');
    if (!this.#hasLoadedAll || field?.kind !== 'NUMERIC' || this.properties.applied.has(slot)) return;
    this.#fill(slot, ({ values }) => {
      const value = values[slot];
      return typeof value === 'string' ? new MultiValue(numberOf(value) ?? value, value) : value;
    });
  }

  #isFinal(slot: number): boolean {
    return !this.#sortValues.has(slot) || this.properties.applied.has(slot);
  }

  #fill(slot: number, read: Reader): void {
    this.#append((result) => {
      result.values[slot] = read(result);
      return true;
    });
  }

  #loader(source: string): Reader {
    const snapshot = this.#snapshot;
    if (source === '__key')
      return ({ docId }) => this.#pacer.loaded(snapshot.keyOf(docId).toString('latin1'));
    const field = fieldNamed(snapshot.schema, source);
    if (field !== undefined && snapshot.schema.keyType === 'HASH' && isKeptUnchanged(field))
      return this.#sortValueReader(field);
    const load = loaderOf(source, snapshot, this.#isMultiValued);
    return (result) => this.#pacer.loaded(load(this.#documentOf(result), result.docId));
  }

  #sortValueReader(field: Field): Reader {
    const { fields } = this.#snapshot;
    return ({ docId }) => {
      const value = fields.sortValueOf(field, docId);
      this.#pacer.spend(weightOf(value));
      return value;
    };
  }

  #documentOf(result: Result): SearchDocument {
    this.#pacer.endStep();
    return (result.document ??= this.#snapshot.documentOf(result.docId));
  }
}

/** Whether the index has the value of a hash's field, so that the document need not be opened. */
const isKeptUnchanged = ({ kind, flags }: Field): boolean =>
  flags.has('SORTABLE') ? flags.has('UNF') : kind === 'NUMERIC' && !flags.has('NOINDEX');
