/** The number of logical databases, and the parsing of database indexes as in SELECT. */
import { Failure } from '../../common/reply.ts';
import type { View } from '../../common/view.ts';
import { notAnInteger, noView } from '../resp/errors.ts';
import { integerOf } from '../resp/parse/integer.ts';

/** The default number of databases, as in Redis. */
export const DATABASES_PRESET = 16;

const outOfRange = new Failure('ERR DB index is out of range');
const tooFar = new Failure('ERR value is out of range, value must between -2147483648 and 2147483647');

/** How many databases clients can use. */
export const databasesOf = (view: View): number => view.settings.databases;

/** Parses a database index. `count` is the number of databases, or undefined if that is not known yet. */
export function databaseFrom(argument: Buffer, count: number | undefined): number | Failure {
  const index = integerOf(argument);
  if (index === undefined) return notAnInteger;
  if (index < -(2 ** 31) || index >= 2 ** 31) return tooFar;
  if (index === 0) return 0;
  if (count === undefined) return noView;
  return index > 0 && index < count ? Number(index) : outOfRange;
}

/** Runs `happen` as if the client had selected `database`. */
export function inDatabase<T>(connection: { database: number }, database: number, happen: () => T): T {
  const own = connection.database;
  connection.database = database;
  const result = happen();
  connection.database = own;
  return result;
}
