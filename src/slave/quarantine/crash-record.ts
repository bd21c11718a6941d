/**
 * What a slave remembers across restarts about the work that it has died in, and what a further crash makes of that
 * (protocol, B4 and B6). One crash proves nothing, since a power cut or `kill -9` hits innocent work, too.
 */
import type { Key } from '../../common/ids.ts';

/** A command's fingerprint, or the key of a document that is being indexed. */
export type Work = number | Key;

export const NO_WORK = 0;

export const isDocument = (work: Work): work is Key => typeof work === 'string';

/** What a process has left behind about the work that it was running when it ended. */
export interface Evidence {
  readonly work: Work;
  /** Whether that work had nearly exhausted the memory. */
  readonly isOutOfMemory: boolean;
}

/** The end of a process that did not stop cleanly. */
export interface Crash {
  readonly evidence: Evidence | undefined;
  /** When the evidence was written, on the wall clock. */
  readonly at?: number | undefined;
}

/** How long a command is refused. */
export interface Term {
  readonly command: number;
  readonly ms: number;
  /** On the wall clock. */
  readonly until: number;
}

export interface CrashRecord {
  /** The crashes since the last clean stop, or the last long run. */
  readonly crashes: number;
  /** The work that this slave has last died in, and how often in a row. */
  readonly suspect?: { readonly work: Work; readonly deaths: number } | undefined;
  /** Also the terms that have ended lately, since a command's next term is longer. */
  readonly terms: readonly Term[];
  readonly documents: readonly Key[];
}

export const NO_CRASHES: CrashRecord = { crashes: 0, terms: [], documents: [] };

/** The deaths in a row that make work fatal. A document gets one more, since only an operator ends its quarantine. */
const deathsMaxOf = (work: Work): number => (isDocument(work) ? 3 : 2);

/** The record after one more crash, and the work that the crash has proved fatal. */
export function afterCrash(
  before: CrashRecord,
  evidence: Evidence | undefined,
): { readonly record: CrashRecord; readonly fatal?: Work } {
  const record = { ...before, crashes: before.crashes + 1 };
  if (evidence === undefined) return { record };
  const { work, isOutOfMemory } = evidence;
  const deaths = 1 + (before.suspect?.work === work ? before.suspect.deaths : 0);
  return isOutOfMemory || deaths >= deathsMaxOf(work)
    ? { record: { ...record, suspect: undefined }, fatal: work }
    : { record: { ...record, suspect: { work, deaths } } };
}
