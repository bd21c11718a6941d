/** Message schemas for the number of databases, and for a slave's key counts in databases other than 0. */
import { DATABASES_MAX, EARLIER_DATABASES_MAX } from '../ids.ts';
import { integer, list, optional, record } from '../wire/shape.ts';

export const databaseSettings = {
  databases: optional(integer(1, EARLIER_DATABASES_MAX)),
  manyDatabases: optional(integer(1, DATABASES_MAX)),
};

export interface DatabaseCount {
  readonly database: number;
  readonly keys: number;
}

export const databaseCounts = list(
  record<DatabaseCount>({
    database: integer(1, DATABASES_MAX - 1),
    keys: integer(0, Number.MAX_SAFE_INTEGER),
  }),
  DATABASES_MAX,
);
