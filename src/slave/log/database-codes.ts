/**
 * Maps database numbers to the codes used in the log and the store. The codes stay compatible with the format that had
 * only 256 databases, so databases from 256 on come after the internal (hidden) databases.
 *
 *     0 … 255 │ pages │ abandoned │ field notes of 0 … 255 │ marks │ swaps │ 256 … 16,383 │ their field notes │ indexes
 *     │ transactions │ labels
 *
 * The hidden databases hold: the B+ tree pages of large values (pages), markers for pages to be removed (abandoned),
 * markers for hashes with expiring fields (field notes), the progress of a live migration (marks), the mapping made by
 * SWAPDB (swaps), the definitions of search indexes (indexes), the records of rounds (transactions), and the
 * labels of time series (labels).
 *
 * Invariant: each number below `ALL_DATABASES` is the code of exactly one database.
 */
import {
  ALL_DATABASES,
  DATABASES_MAX,
  LOW_DATABASES,
  FIELD_NOTES,
  APPLIED_OFFSETS,
  PAGES,
  INDEXES,
} from '../../common/ids.ts';

/** Ranges of database numbers, in the order of their codes. */
const RUNS = [
  { from: 0, to: LOW_DATABASES },
  { from: PAGES, to: FIELD_NOTES + LOW_DATABASES },
  { from: APPLIED_OFFSETS, to: INDEXES },
  { from: LOW_DATABASES, to: DATABASES_MAX },
  { from: FIELD_NOTES + LOW_DATABASES, to: APPLIED_OFFSETS },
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

/** The inverse of `codeOf`. An invalid code from damaged data is returned unchanged. */
export function databaseOfCode(code: number): number {
  let first = 0;
  for (const { from, to } of RUNS) {
    if (code < first + to - from) return from + code - first;
    first += to - from;
  }
  return code;
}
