/**
 * Redis' metadata for every command, including those that Piazza lacks: arity, key positions, flags and ACL categories.
 * Each command is one line:
 *
 *     name arity group since flag… @category… where=access… ~tip…
 *
 * `where` is a Redis key specification, `from:last:step:limit`. Trailing default values are omitted:
 *
 *     1                  the argument at 1
 *     1:-1:2             every second argument, from 1 to the last
 *     2:#                the argument at 2 is the number of keys, which follow it
 *     STREAMS@1:-1:1:2   the first half of the arguments after the keyword STREAMS, searched for from 1 on
 *     0                  Redis cannot say where, as for the STORE of SORT, which `check.ts` finds
 */
import { DATA_TYPES } from '../datatypes/table.ts';
import { redisMetadata } from './redis-metadata.ts';

/** Where a command has keys, and what it does to them. */
export interface KeySearch {
  /** The access flags, as Redis names them: `RO access`. */
  readonly flags: readonly string[];
  /** The keys begin after this word. Undefined if they begin at `from`. */
  readonly word: string | undefined;
  /**
   * The first argument to look at. A negative index counts from the end, and the search goes backwards. 0 if the
   * position is unknown.
   */
  readonly from: number;
  /** Whether the first argument is the number of keys. They come after it. */
  readonly isCounted: boolean;
  /** The last key, counted from the first one or, if negative, from the end. */
  readonly last: number;
  readonly step: number;
  /** If 2, only the first half of the arguments are keys. */
  readonly limit: number;
}

export interface CommandMetadata {
  /** The name in lower case. A subcommand is named like `client|id`. */
  readonly name: string;
  /** The number of arguments, the name included; negative: at least that many. */
  readonly arity: number;
  readonly group: string;
  /** The version of Redis that introduced the command, or of Piazza, for a command that only Piazza has. */
  readonly since: string;
  readonly flags: readonly string[];
  /** The access-control categories of Redis, each with its `@`. */
  readonly categories: readonly string[];
  readonly keys: readonly KeySearch[];
  /** The position of the key, if the command always has exactly one at a fixed position; otherwise 0. */
  readonly onlyKey: number;
  /** How clients should send the command in a cluster, and what to expect of the replies. */
  readonly tips: readonly string[];
}

/** Whether a key specification describes a shard channel, which is listed like a key only for slot routing. */
export const isNoKey = ({ flags }: KeySearch): boolean => flags.includes('not_key');

/**
 * Metadata for commands that Valkey lacks, or has only in Sentinel mode. A line here overrides Valkey's line.
 * Data types bring their own lines (`datatypes/data-type.ts`).
 */
const ourMetadata = `
ft._addfields -3 search 0.5.0 write denyoom module @write @search
ft._addhash -5 hash 0.5.0 write denyoom module @write @search 1=RW,access,update
ft._aliasaddifnx 3 search 2.0.0 write denyoom module @write @search
ft._aliasdelifx 2 search 2.0.0 write module @write @search
ft._alterifnx -5 search 2.0.0 write denyoom module @write @search
ft._catalog 1 search 2.0.0 readonly module @read @search @slow
ft._createifnx -5 search 2.0.0 write denyoom module @write @search
ft._dropifx -2 search 2.0.0 write module @write @search @slow @dangerous
ft._dropindexifx -2 search 2.0.0 write module @write @search @slow @dangerous
ft._list -1 search 2.0.0 readonly module @read @search @slow
ft.add -4 search 1.0.0 write denyoom module @write @search 2=RW,access,update
ft.aggregate -3 search 2.0.0 readonly module @read @search
ft.aliasadd 3 search 2.0.0 write denyoom module @write @search
ft.aliasdel 2 search 2.0.0 write module @write @search
ft.aliasupdate 3 search 2.0.0 write denyoom module @write @search
ft.alter -5 search 2.0.0 write denyoom module @write @search
ft.config -3 search 2.0.0 write module @admin @search @dangerous
ft.create -5 search 2.0.0 write denyoom module @write @search
ft.cursor -4 search 2.0.0 readonly module @read @search
ft.del -3 search 1.0.0 write module @write @search 2=RM,delete
ft.dictadd -3 search 1.4.0 write denyoom module @write @search
ft.dictdel -3 search 1.4.0 write module @write @search
ft.dictdump 2 search 1.4.0 readonly module @read @search
ft.drop -2 search 2.0.0 write module @write @search @slow @dangerous
ft.dropindex -2 search 2.0.0 write module @write @search @slow @dangerous
ft.explain -3 search 1.0.0 readonly module @read @search
ft.explaincli -3 search 1.0.0 readonly module @read @search
ft.get -3 search 1.0.0 readonly module @read @search
ft.hybrid -7 search 8.4.0 readonly module @read @search
ft.info -2 search 2.0.0 readonly module @read @search
ft.mget -3 search 1.0.0 readonly module @read @search
ft.search -3 search 2.0.0 readonly module @read @search
ft.spellcheck -3 search 1.4.0 readonly module @read @search
ft.syndump 2 search 1.2.0 readonly module @read @search
ft.synupdate -4 search 1.2.0 write denyoom module @write @search
ft.tagvals -3 search 2.0.0 readonly module @read @search @slow
keyrange 1 cluster 0.1.0 stale @slow ~nondeterministic_output
keyrange_read 1 cluster 0.1.0 stale @slow ~nondeterministic_output
sentinel -2 server 2.8.4 loading stale no_auth @slow
sentinel|ckquorum 3 server 2.8.4 loading stale no_auth @slow
sentinel|failover 3 server 2.8.4 loading stale no_auth @slow
sentinel|flushconfig 2 server 2.8.4 loading stale no_auth @slow
sentinel|get-master-addr-by-name 3 server 2.8.4 loading stale no_auth @slow
sentinel|get-primary-addr-by-name 3 server 8.0.0 loading stale no_auth @slow
sentinel|help 2 server 6.2.0 loading stale no_auth @slow
sentinel|master 3 server 2.8.4 loading stale no_auth @slow
sentinel|masters 2 server 2.8.4 loading stale no_auth @slow
sentinel|myid 2 server 6.2.0 loading stale no_auth @slow
sentinel|primaries 2 server 8.0.0 loading stale no_auth @slow
sentinel|primary 3 server 8.0.0 loading stale no_auth @slow
sentinel|replicas 3 server 5.0.0 loading stale no_auth @slow
sentinel|reset 3 server 2.8.4 loading stale no_auth @slow
sentinel|sentinels 3 server 2.8.4 loading stale no_auth @slow
sentinel|set -5 server 2.8.4 loading stale no_auth @slow
sentinel|slaves 3 server 2.8.0 loading stale no_auth @slow
`;

const linesIn = (text = ''): readonly string[] => text.match(/\S.*/g) ?? [];

const ourLines = [ourMetadata, ...DATA_TYPES.map(({ metadata }) => metadata)].flatMap(linesIn).sort();

/** The metadata of every command and subcommand, by name. */
export const commandMetadata: ReadonlyMap<string, CommandMetadata> = new Map(
  [...linesIn(redisMetadata), ...ourLines].map(metadataIn).map((found) => [found.name, found]),
);

function metadataIn(line: string): CommandMetadata {
  const [name = '', arity, group = '', since = '', ...words] = line.split(' ');
  const keys = words.filter((word) => word.includes('=')).map(searchIn);
  return {
    name,
    arity: Number(arity),
    group,
    since,
    keys,
    onlyKey: onlyKeyOf(keys),
    flags: words.filter((word) => /^\w+$/.test(word)),
    categories: words.filter((word) => word.startsWith('@')),
    tips: words.filter((word) => word.startsWith('~')).map((tip) => tip.slice(1)),
  };
}

function searchIn(text: string): KeySearch {
  const [where = '', flags = ''] = text.split('=');
  const [range = '', word] = where.split('@').reverse();
  const [from, last = '0', step = '1', limit = '0'] = range.split(':');
  const isCounted = last === '#';
  return {
    flags: flags.split(','),
    word,
    from: Number(from),
    isCounted,
    last: isCounted ? 0 : Number(last),
    step: Number(step),
    limit: Number(limit),
  };
}

function onlyKeyOf([search, ...others]: readonly KeySearch[]): number {
  if (search === undefined || others.length > 0 || search.word !== undefined) return 0;
  return search.isCounted || search.last !== 0 || isNoKey(search) ? 0 : search.from;
}
