/** The message schema of a slave's key counts in databases other than 0. */
import { DATABASES_MAX } from '../ids.ts';
import { integer, list, record, type TypeOf } from '../wire/shape.ts';

const databaseCount = record({
  database: integer(1, DATABASES_MAX - 1),
  keys: integer(0, Number.MAX_SAFE_INTEGER),
});
export type DatabaseCount = TypeOf<typeof databaseCount>;

export const databaseCounts = list(databaseCount, DATABASES_MAX);
