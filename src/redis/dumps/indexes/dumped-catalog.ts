/** Collects the search indexes in an RDB dump, from Piazza's auxiliary fields and from modules' auxiliary data. */
import type { DumpInput, Reading } from '../../rdb/dump-input.ts';
import { damaged } from '../../rdb/dump-error.ts';
import { readExactLength, readString } from '../../rdb/strings.ts';
import { moduleIdOf, readParts, skipParts } from '../../rdb/values/module.ts';
import { ALL_INDEXES, type CatalogItem, itemInField, unreadIndex } from './catalog-item.ts';
import { dictionariesOfRediSearch, itemsOfRediSearch } from './redisearch.ts';
import { addAll } from '../../../common/util/add-to.ts';

const REDISEARCH = moduleIdOf('ft_index0', 0);
const DICTIONARIES = moduleIdOf('scdtype00', 0);
const VALKEY_SEARCH = moduleIdOf('Vk-Search', 0);
const ENCODING_MASK = 0x3ffn;

/**
 * The size limit for all catalog items, which stay in memory until the dump ends. No cluster's catalog is this large.
 */
const BYTES_MAX = 32 << 20;
const FIELD_BYTES_MAX = 1 << 20;

export class DumpedCatalog {
  /** The items read so far. An alias always comes after its index. */
  readonly items: CatalogItem[] = [];
  #bytes = 0;

  *readField(bytes: DumpInput): Reading<void> {
    const value = yield* readString(bytes, Math.min(FIELD_BYTES_MAX, BYTES_MAX - this.#bytes));
    if (typeof value === 'number')
      throw damaged('is damaged, or has more search indexes than a cluster holds');
    this.#bytes += value.length;
    const item = itemInField(value);
    if (item === undefined) throw damaged('is damaged: a search index in it cannot be read');
    this.items.push(item);
  }

  /**
   * Reads a module's auxiliary data. For modules other than search the data is skipped, because it is useless without
   * the module's values.
   */
  *readModule(bytes: DumpInput): Reading<void> {
    const id = yield* readExactLength(bytes);
    const type = id & ~ENCODING_MASK;
    if (type === VALKEY_SEARCH) this.#addUnread('valkey-search indexes need move-in --by scan');
    if (type === DICTIONARIES) return yield* this.#readDictionaries(bytes);
    if (type !== REDISEARCH) return yield* skipParts(bytes);
    const encoding = Number(id & ENCODING_MASK);
    const { parts, weight } = yield* readParts(bytes, BYTES_MAX - this.#bytes);
    this.#bytes += weight;
    const items = parts && itemsOfRediSearch(parts, encoding);
    if (items === undefined)
      this.#addUnread(
        `RediSearch indexes in encoding ${encoding} cannot be read, and need move-in --by scan`,
      );
    else addAll(this.items, items);
  }

  *#readDictionaries(bytes: DumpInput): Reading<void> {
    const { parts, weight } = yield* readParts(bytes, BYTES_MAX - this.#bytes);
    this.#bytes += weight;
    const items = parts && dictionariesOfRediSearch(parts);
    if (items === undefined)
      this.#addUnread('the dictionaries of RediSearch are too large, or cannot be read');
    else addAll(this.items, items);
  }

  #addUnread(lack: string): void {
    if (this.items.at(-1)?.name !== ALL_INDEXES) this.items.push(unreadIndex(ALL_INDEXES, lack));
  }
}
