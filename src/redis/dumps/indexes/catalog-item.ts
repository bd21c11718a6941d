/**
 * An item of the search catalog (an index definition, an alias, a setting, or words of a dictionary) as it is copied
 * between servers, and its encoding in Piazza's RDB dumps.
 */
import { isList, type Reply } from '../../../common/reply.ts';
import { addTo, flat } from '../../../common/util/add-to.ts';
import { partNumberOf } from '../../search/spelling/dictionaries.ts';

export interface CatalogItem {
  readonly kind: 'index' | 'alias' | 'setting' | 'dictionary';
  readonly name: string;
  /** The index that the item defines or points to. */
  readonly index: string | undefined;
  /** The command that recreates the item: FT.CREATE, FT.ALIASUPDATE, FT.CONFIG SET or FT.DICTADD. */
  readonly command: readonly Buffer[];
  /** If set, why the command cannot recreate the index. */
  readonly lack?: string | undefined;
}

/** The name of the RDB auxiliary field that holds one item. Redis ignores this field. */
export const INDEXES_FIELD = 'piazza-indexes';

/** A placeholder name for all indexes of a source whose index names cannot be read. */
export const ALL_INDEXES = '*';

export const unreadIndex = (name: string, lack: string): CatalogItem => ({
  kind: 'index',
  name,
  index: name,
  command: [],
  lack,
});

export const isUnread = ({ command }: CatalogItem): boolean => command.length === 0;

/**
 * The item that a command creates. Returns undefined for any command but the four catalog commands, so that a crafted
 * file cannot run arbitrary commands.
 */
export function itemOf(command: readonly Buffer[]): CatalogItem | undefined {
  const [arg, first, second] = command.slice(0, 3).map((bytes) => bytes.toString('latin1'));
  if (arg === undefined || first === undefined || second === undefined) return undefined;
  switch (arg.toUpperCase()) {
    case 'FT.CREATE':
      return { kind: 'index', name: first, index: first, command };
    case 'FT.ALIASUPDATE':
      return { kind: 'alias', name: first, index: second, command };
    case 'FT.DICTADD':
      return { kind: 'dictionary', name: first, index: undefined, command };
    case 'FT.CONFIG':
      return first.toUpperCase() === 'SET'
        ? { kind: 'setting', name: second, index: undefined, command }
        : undefined;
    default:
      return undefined;
  }
}

export function aliasItem(name: string, index: string): CatalogItem {
  const command = ['FT.ALIASUPDATE', name, index].map((arg) => Buffer.from(arg, 'latin1'));
  return { kind: 'alias', name, index, command };
}

/** A command of this many words fits in a field of a dump, and in a batch of a move. */
const WORDS_PER_ITEM = 500;

/** A dictionary may consist of any number of items. The words of a record stay together, so an item rewrites few. */
export function dictionaryItems(name: string, unordered: readonly string[]): CatalogItem[] {
  const byPart = new Map<number, string[]>();
  for (const word of unordered) addTo(byPart, partNumberOf(Buffer.from(word, 'latin1')), word);
  const words = flat([...byPart.values()]);
  return Array.from({ length: Math.ceil(words.length / WORDS_PER_ITEM) }, (_, at) => {
    const args = ['FT.DICTADD', name, ...words.slice(at * WORDS_PER_ITEM, (at + 1) * WORDS_PER_ITEM)];
    return {
      kind: 'dictionary',
      name,
      index: undefined,
      command: args.map((arg) => Buffer.from(arg, 'latin1')),
    };
  });
}

export const isDictionary = ({ kind }: CatalogItem): boolean => kind === 'dictionary';

/** Reads a list of commands, as FT._CATALOG gives it. */
export function itemsIn(reply: Reply): readonly CatalogItem[] | undefined {
  if (!isList(reply)) return undefined;
  const items = reply.map((args) =>
    isList(args) && args.every((arg) => Buffer.isBuffer(arg)) ? itemOf(args) : undefined,
  );
  return items.every((item) => item !== undefined) ? items : undefined;
}

/** Encodes an item for a dump: each argument is preceded by its length in four bytes. */
export const fieldOf = ({ command }: CatalogItem): Buffer =>
  Buffer.concat(
    command.flatMap((arg) => {
      const length = Buffer.alloc(4);
      length.writeUInt32BE(arg.length);
      return [length, arg];
    }),
  );

export function itemInField(value: Buffer): CatalogItem | undefined {
  const command: Buffer[] = [];
  let at = 0;
  while (at + 4 <= value.length) {
    const from = at + 4;
    at = from + value.readUInt32BE(at);
    command.push(Buffer.from(value.subarray(from, at)));
  }
  return at === value.length ? itemOf(command) : undefined;
}
