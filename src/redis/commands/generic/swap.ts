/** SWAPDB: a write that names no key. It changes one record, however many keys there are (`keyspace/database-map.ts`). */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { databaseFrom, DATABASES_PRESET } from '../../keyspace/database.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { argument } from '../../keyspace/data.ts';
import { DATABASE_MAP_KEY, type DatabaseMap } from '../../keyspace/database-map.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';

const spread = new Failure('ERR SWAPDB is not allowed in cluster mode: send it to a gateway');
const badFirst = new Failure('ERR invalid first DB index');
const badSecond = new Failure('ERR invalid second DB index');

export const isSwapdb = ({ name }: { readonly name: string }): boolean => name === 'swapdb';

function isIndex(arg: Buffer): boolean {
  const index = integerOf(arg);
  return index !== undefined && index >= -(2 ** 31) && index < 2 ** 31;
}

export function writeMap(writeSet: WriteSet, map: DatabaseMap): void {
  writeSet.databaseMap = map;
  if (map.isSwapped) writeSet.set(DATABASE_MAP_KEY, map.record);
  else writeSet.delete(DATABASE_MAP_KEY);
}

export const swapdb: Write = (args, writeSet) => {
  writeSet.needAllKeys();
  if (writeSet.holdsAll !== true && writeSet.orderRing === undefined) return spread;
  const first = argument(args, 1);
  const second = argument(args, 2);
  if (!isIndex(first)) return badFirst;
  if (!isIndex(second)) return badSecond;
  const count = writeSet.databases ?? DATABASES_PRESET;
  const one = databaseFrom(first, count);
  const other = databaseFrom(second, count);
  if (one instanceof Failure) return one;
  if (other instanceof Failure) return other;
  return one === other ? OK : swap(writeSet, one, other);
};

function swap(writeSet: WriteSet, one: number, other: number): Reply {
  if (writeSet.orderRing === undefined) writeMap(writeSet, writeSet.databaseMap.swapped(one, other));
  const reply = writeSet.orderRing?.({ kind: 'swap', one, other }) ?? OK;
  if (!(reply instanceof Failure)) writeSet.tell(DATABASE_MAP_KEY, ['swapdb']);
  return reply;
}
