/** Hashes, lists, sets and sorted sets in the data browser. No command here reads more than a page. */
import type { Command } from '../../common/message/console.ts';
import { inGroupsOf, isCut, listOf, scalarOf, startOf, type Text, textsOf, argOf } from '../replies.ts';
import { compareKeys, isPattern } from '../keys.ts';
import { type Check, type Edit, unchanged, withNeighbours } from './edit.ts';
import {
  type Chosen,
  ENDS,
  HEAD,
  INDEX_HINT,
  indexIn,
  type Kind,
  NO_EXPIRY,
  type Reader,
  type Row,
} from './kind.ts';
import { stream } from './stream.ts';
import { scoreIn } from './typed-numbers.ts';

export const SCORE = 'Score';

/** Formats a cell for display. Redis writes the score 0.1 as 0.10000000000000001, which is the same number. */
export function cellOf(column: string | undefined, cell: Text): Text {
  const score = column === SCORE && !isCut(cell) ? Number(cell) : NaN;
  return Number.isNaN(score) ? cell : `${score}`;
}

const expiries = (key: string, fields: readonly string[]): Command => [
  'HPEXPIRETIME',
  key,
  'FIELDS',
  `${fields.length}`,
  ...fields,
];

const hash: Kind = {
  units: ['field', 'fields'],
  count: 'HLEN',
  columns: ['Field', 'Value'],
  searchHint: 'Field, or a pattern such as user*',
  reader: (key, search) =>
    isName(search)
      ? lookup(['HGET', key, search], (value) => [search, value])
      : scan(['HSCAN', key], search, 2),
  expiries,
  add: (key, [field = '', value = '']) => ({
    checks: [absent(['HEXISTS', key, field], 'field')],
    writes: [['HSET', key, field, value]],
  }),
  change(key, chosen, cells) {
    const [field = '', value = ''] = cells;
    const name = nameOf(chosen.row);
    const { expiresAt } = chosen.row;
    const adding = this.add(key, cells, undefined);
    const removal = this.remove(key, chosen);
    const isTimed = expiresAt !== undefined && expiresAt !== NO_EXPIRY;
    // Use HSETEX for a field with an expiry time, which HSET would remove.
    const expiry = field === name ? ['KEEPTTL'] : ['PXAT', `${expiresAt}`];
    const writes = isTimed ? [['HSETEX', key, ...expiry, 'FIELDS', '1', field, value]] : adding.writes;
    if (isTimed && field === name) return { checks: removal.checks, writes };
    const sameTime = expiresAt === undefined ? [] : [unchanged(expiries(key, [name]), `${expiresAt}`)];
    const checks = [...removal.checks, ...sameTime];
    return field === name ? { checks, writes } : renaming({ ...adding, writes }, { ...removal, checks });
  },
  remove: (key, { row }) => ({
    checks: [{ ...unchanged(['HGET', key, nameOf(row)], row.cells[1]), valueIn: (value) => value }],
    writes: [['HDEL', key, nameOf(row)]],
  }),
};

const set: Kind = {
  units: ['member', 'members'],
  count: 'SCARD',
  columns: ['Member'],
  searchHint: 'Member, or a pattern such as user*',
  reader: (key, search) =>
    isName(search)
      ? lookup(['SISMEMBER', key, search], (is) => (is === '1' ? [search] : undefined))
      : scan(['SSCAN', key], search, 1),
  add: (key, [member = '']) => ({
    checks: [absent(['SISMEMBER', key, member], 'member')],
    writes: [['SADD', key, member]],
  }),
  change(key, chosen, cells) {
    return renaming(this.add(key, cells, undefined), this.remove(key, chosen));
  },
  remove: (key, { row }) => ({
    checks: [unchanged(['SISMEMBER', key, nameOf(row)], '1')],
    writes: [['SREM', key, nameOf(row)]],
  }),
};

const zset: Kind = {
  units: ['member', 'members'],
  count: 'ZCARD',
  id: 'Rank',
  columns: ['Member', SCORE],
  searchHint: set.searchHint,
  reader(key, search, size) {
    if (search === '') return range((from, to) => ['ZRANGE', key, from, to, 'WITHSCORES'], 2, size);
    return isName(search)
      ? lookup(['ZSCORE', key, search], (score) => [search, score])
      : scan(['ZSCAN', key], search, 2);
  },
  add: (key, [member = '', score = '']) => ({
    checks: [{ ...absent(['ZSCORE', key, member], 'member'), is: undefined }],
    writes: [['ZADD', key, scoreIn(score), member]],
  }),
  change(key, chosen, cells) {
    const [member = '', score = ''] = cells;
    const removal = this.remove(key, chosen);
    if (member === nameOf(chosen.row))
      return { checks: removal.checks, writes: [['ZADD', key, scoreIn(score), member]] };
    return renaming(this.add(key, cells, undefined), removal);
  },
  remove: (key, { row }) => ({
    checks: [
      { ...unchanged(['ZSCORE', key, nameOf(row)], row.cells[1]), valueIn: (score) => cellOf(SCORE, score) },
    ],
    writes: [['ZREM', key, nameOf(row)]],
  }),
};

/**
 * Redis cannot remove a list element by index. So the element is overwritten with this value, which LREM then removes.
 * The value is random, so that it does not occur in real data.
 */
const TOMBSTONE = 'piazza:removed:5c1f0a7e9b3d4c62a8e4d0f7b6193e2d';

const list: Kind & Required<Pick<Kind, 'change'>> = {
  units: ['element', 'elements'],
  count: 'LLEN',
  id: 'Index',
  columns: ['Element'],
  searchHint: INDEX_HINT,
  reader: (key, search, size) => ({
    ...range((from, to) => ['LRANGE', key, from, to], 1, size),
    first: `${indexIn(search, size)}`,
  }),
  places: ENDS,
  add: (key, [element = ''], place) => ({
    checks: [],
    writes: [[place === HEAD ? 'LPUSH' : 'RPUSH', key, element]],
  }),
  change: (key, chosen, [element = '']) => ({
    checks: unmoved(key, chosen),
    writes: [['LSET', key, chosen.row.id ?? '', element]],
    isByIndex: true,
  }),
  remove(key, chosen) {
    const marking = this.change(key, chosen, [TOMBSTONE]);
    // LREM searches from the head, or with -1 from the tail.
    const side = Number(chosen.row.id) < chosen.size / 2 ? '1' : '-1';
    return { ...marking, writes: [...marking.writes, ['LREM', key, side, TOMBSTONE]] };
  },
};

/** The collection types, by the name that TYPE returns. */
export const KINDS: ReadonlyMap<string, Kind> = new Map(Object.entries({ hash, list, set, zset, stream }));

function unmoved(key: string, { row, rows }: Chosen): readonly Check[] {
  const at = rows.findIndex(({ id }) => id === row.id);
  const checked = withNeighbours(rows, at, ({ cells }) => cells[0]);
  return checked.map(({ id = '', cells }) => unchanged(['LINDEX', key, id], cells[0]));
}

const isName = (search: string): boolean => search !== '' && !isPattern(search);

function nameOf({ cells: [name = ''] }: Row): string {
  if (isCut(name)) throw new Error('Its name is too long to be sent from here. Nothing was written.');
  return name;
}

const absent = (command: Command, unit: string): Check => ({
  command,
  is: '0',
  otherwise: `This ${unit} already exists. Nothing was written.`,
});

/** The new element is written first, so that nothing is lost if that write is refused. */
const renaming = (adding: Edit, removal: Edit): Edit => ({
  checks: [...removal.checks, ...adding.checks],
  writes: [...adding.writes, ...removal.writes],
});

/** A reader that uses a scan command. `width` is the number of strings per row in the reply. */
const scan = (command: Command, pattern: string, width: number): Reader => ({
  first: '0',
  manner: pattern === '' ? undefined : 'sparse',
  command: (from, count) => [...command, from, 'MATCH', pattern === '' ? '*' : pattern, 'COUNT', `${count}`],
  page(reply) {
    const [cursor, found] = listOf(reply);
    const rows = inGroupsOf(width, textsOf(found)).map((cells) => ({ cells }));
    rows.sort((a, b) => compareKeys(startOf(a.cells[0]), startOf(b.cells[0])));
    return { rows, next: cursor === '0' ? undefined : argOf(cursor) };
  },
});

const range = (command: (from: string, to: string) => Command, width: number, size: number): Reader => ({
  first: '0',
  manner: 'indexed',
  command: (from, count) => command(from, `${Number(from) + count - 1}`),
  page(reply, from, count) {
    const rows = inGroupsOf(width, textsOf(reply)).map((cells, at) => ({
      id: `${Number(from) + at}`,
      cells,
    }));
    const next = Number(from) + count;
    return { rows, next: next < size ? `${next}` : undefined };
  },
});

const lookup = (command: Command, cellsOf: (found: Text) => readonly Text[] | undefined): Reader => ({
  first: '',
  command: () => command,
  page(reply) {
    const found = scalarOf(reply);
    const cells = found === undefined ? undefined : cellsOf(found);
    return { rows: cells === undefined ? [] : [{ cells }], next: undefined };
  },
});
