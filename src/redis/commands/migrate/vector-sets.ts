/** MIGRATE sends no vector set of which the payload's graph lacks members, since Redis would not find them. */
import type { Key } from '../../../common/ids.ts';
import { typeOf } from '../../datatypes/collection.ts';
import { PLACED_MAX } from '../../datatypes/vector-set/dumps/rdb-writer.ts';
import { TYPE_NAME } from '../../datatypes/vector-set/layout.ts';
import { VectorSet } from '../../datatypes/vector-set/vector-set.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { Data } from '../../keyspace/data.ts';
import { fault } from '../../../common/fault.ts';

const TOO_MANY_MEMBERS = new CommandError(
  fault(
    'LIMIT',
    `MIGRATE takes vector sets of at most ${PLACED_MAX.atOnce} members: use piazza-client backup`,
  ),
);

/** @throws CommandError if the key has a vector set that is too large. */
export function checkVectorSet(name: Key, data: Data): void {
  const entry = data.entry(name);
  if (entry === undefined || typeOf(entry) !== TYPE_NAME) return;
  if (data.open(name, VectorSet).memberCount > PLACED_MAX.atOnce) throw TOO_MANY_MEMBERS;
}
