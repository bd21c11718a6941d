/** A dictionary of suggestions as commands read and change it, whether it is one record or on pages (`layout.ts`). */
import { key } from '../../../common/ids.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import { SortedRows } from '../sorted-rows.ts';
import { isStorable, rowKeyOf, rowOf, type Suggestion, suggestionIn } from './layout.ts';
import { suggestionsType } from './type.ts';

export class SuggestionDictionary {
  static readonly type = suggestionsType;
  readonly rows: SortedRows;

  constructor(storage: CollectionStorage) {
    this.rows = new SortedRows(storage);
  }

  get size(): number {
    return this.rows.size;
  }

  /** The text must be storable. */
  get(text: Buffer): Suggestion | undefined {
    const rowKey = rowKeyOf(text);
    const value = this.rows.get(rowKey);
    return value && suggestionIn([rowKey, value]);
  }

  /** The text must be storable. */
  put(suggestion: Suggestion): void {
    this.rows.put(...rowOf(suggestion));
  }

  /** Returns whether the suggestion was there. */
  delete(text: Buffer): boolean {
    const rowKey = isStorable(text) ? rowKeyOf(text) : undefined;
    if (rowKey === undefined || !this.rows.has(rowKey)) return false;
    this.rows.delete(rowKey);
    return true;
  }
}

/** Opens the dictionary that a command names. The dictionary need not exist. */
export const dictionaryAt = (args: readonly Buffer[], data: Data): SuggestionDictionary =>
  data.open(key(argument(args, 1)), SuggestionDictionary);
