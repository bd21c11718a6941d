/**
 * The codes of databases in the log and in the store. Those that were in use while there were 256 databases have stayed, so the
 * further databases lie behind the hidden ones.
 *
 *     0 … 255 │ pages │ abandoned │ field notes of 0 … 255 │ marks │ swaps │ 256 … 16,383 │ their field notes │ indexes
 *
 * Invariant: each number below `ALL_DATABASES` is the code of exactly one database.
 */
import {
  ALL_DATABASES,
  DATABASES_MAX,
  EARLIER_DATABASES_MAX as FEW,
  FIELD_NOTES,
  APPLIED_OFFSETS,
  PAGES,
  INDEXES,
} from '../../common/ids.ts';

/** Runs of databases, in the order of their codes. */
const RUNS = [
  { from: 0, to: FEW },
  { from: PAGES, to: FIELD_NOTES + FEW },
  { from: APPLIED_OFFSETS, to: INDEXES },
  { from: FEW, to: DATABASES_MAX },
  { from: FIELD_NOTES + FEW, to: APPLIED_OFFSETS },
  { from: INDEXES, to: ALL_DATABASES },
] as const;

export function codeOf(database: number): number {
  let first = 0;
  for (const { from, to } of RUNS) {
    if (database >= from && database < to) return first + database - from;
    first += to - from;
  }
  return database;
}

/** A code that damage has made stands for no database, and stays as it is. */
export function databaseOfCode(code: number): number {
  let first = 0;
  for (const { from, to } of RUNS) {
    if (code < first + to - from) return from + code - first;
    first += to - from;
  }
  return code;
}
