/** The message schema of a slave's key counts in databases other than 0. */
import { DATABASES_MAX } from '../ids.ts';
import { integer, list, record } from '../wire/shape.ts';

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
