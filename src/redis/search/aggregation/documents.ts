/**
 * Loads document fields into FT.AGGREGATE results: the fields that LOAD names, and those that other pipeline steps may
 * use without LOAD.
 */
import { fieldNamed } from '../schema/index-schema.ts';
import { MultiValue, numberOf, type Value } from '../expressions/value.ts';
import type { Property } from '../results/loading.ts';
import type { DocumentValues, Reader } from './document-values.ts';
import { Properties } from './properties.ts';
import type { Operation } from './stage.ts';

export class Documents {
  readonly properties = new Properties();
  readonly #values: DocumentValues;
  readonly #append: (operation: Operation) => void;
  /**
   * The slots (indexes into a result's values) that were filled from the index's copy of a SORTABLE field. That copy
   * may be lower-cased, so LOAD overwrites these slots, and no others.
   */
  readonly #sortValues = new Set<number>();
  #hasLoadedAll = false;

  constructor(values: DocumentValues, append: (operation: Operation) => void) {
    this.#values = values;
    this.#append = append;
  }

  /**
   * Adds a field of the index as a property, and returns its slot. `mayLoad` is false for expressions, which cannot
   * load a non-SORTABLE field.
   */
  provide(name: string, mayLoad: boolean): number | undefined {
    const { schema } = this.#values;
    const field = fieldNamed(schema, name);
    if (field === undefined) return undefined;
    const isLoaded = this.#hasLoadedAll && schema.keyType === 'HASH';
    const isSortable = field.flags.has('SORTABLE');
    if (!isSortable && !isLoaded && !mayLoad) return undefined;
    const slot = this.properties.add(name);
    if (isLoaded && field.identifier === name) return slot;
    if (isSortable) this.#sortValues.add(slot);
    this.#fill(slot, isSortable ? this.#values.sortValue(field) : this.#values.loader(name));
    return slot;
  }

  load({ source, name }: Property): void {
    const known = this.properties.slotOf(name);
    if (known !== undefined && this.#isFinal(known)) return;
    const slot = known ?? this.properties.add(name);
    this.#sortValues.delete(slot);
    this.#fill(slot, this.#values.loader(source));
  }

  loadAll(): void {
    if (this.#hasLoadedAll) return;
    this.#hasLoadedAll = true;
    const isFinal = this.properties.names.map((_, slot) => this.#isFinal(slot));
    const read = this.#values.all();
    this.#append((result) => {
      const all = read(result) as readonly (readonly [string, Value])[]; // See `DocumentValues.all`.
      const others: [string, Value][] = [];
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
    const field = fieldNamed(this.#values.schema, this.properties.names[slot] ?? '');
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
}
