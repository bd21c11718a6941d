/** A summary of a slave's search indexes, for the cluster status. It stays small even with thousands of indexes. */
import { INDEX_STATES, type IndexReport } from '../index-report.ts';
import { quoted } from '../text/quoted.ts';
import { hash32 } from '../util/hash.ts';
import { flag, list, number, oneOf, optional, record, text, type TypeOf } from '../wire/shape.ts';

/**
 * The most indexes that are listed; the rest are only counted. Each listed index costs four metric series per slave.
 */
const LISTED_MAX = 100;
/** Indexes of about the same size are listed by name, so that the slaves of a ring list the same ones. */
const SIZE_STEP_BYTES = 1 << 20;
const TEXT_BYTES_MAX = 80;
/** The maximum length after escaping: up to four characters per byte, plus the hash that ends a truncated text. */
const TEXT_LENGTH_MAX = 4 * TEXT_BYTES_MAX + 16;

const amount = number(0, Number.MAX_SAFE_INTEGER);

export const indexSummary = record({
  counts: record({ failed: amount, 'over-limit': amount, building: amount, ready: amount }),
  /** The memory of all indexes. */
  bytes: amount,
  /**
   * Indexes that are not ready come first, then those with failures, then the largest. Their texts are escaped as in
   * redis-cli.
   */
  listed: list(
    record<IndexReport>({
      name: text(TEXT_LENGTH_MAX),
      documents: amount,
      bytes: amount,
      progress: number(0, 1),
      state: oneOf(...INDEX_STATES),
      isQuarantined: optional(flag),
      hasOmissions: optional(flag),
      failures: amount,
      lastFailure: optional(text(TEXT_LENGTH_MAX)),
    }),
    LISTED_MAX,
  ),
});
export type IndexSummary = TypeOf<typeof indexSummary>;

export function indexSummaryOf(reports: readonly IndexReport[]): IndexSummary {
  const counts = { failed: 0, 'over-limit': 0, building: 0, ready: 0 };
  for (const { state } of reports) counts[state] += 1;
  return {
    counts,
    bytes: reports.reduce((sum, { bytes }) => sum + bytes, 0),
    listed: reports.toSorted(byUrgency).slice(0, LISTED_MAX).map(published),
  };
}

const byUrgency = (a: IndexReport, b: IndexReport): number =>
  INDEX_STATES.indexOf(a.state) - INDEX_STATES.indexOf(b.state) ||
  Number(b.hasOmissions === true) - Number(a.hasOmissions === true) ||
  Math.sign(b.failures) - Math.sign(a.failures) ||
  Math.floor(b.bytes / SIZE_STEP_BYTES) - Math.floor(a.bytes / SIZE_STEP_BYTES) ||
  (a.name < b.name ? -1 : 1);

/** Cuts the error at its colon: the rest may quote a document that a reader of the status has no right to see. */
const published = ({ name, progress, lastFailure, ...figures }: IndexReport): IndexReport => ({
  name: printable(name),
  progress: Math.min(progress, 1),
  ...figures,
  ...(lastFailure !== undefined && { lastFailure: printable(lastFailure.split(':', 1).join('')) }),
});

/** Escapes and truncates a text. A hash keeps truncated names distinct, as metric labels must be. */
function printable(bytes: string): string {
  const start = quoted(Buffer.from(bytes.slice(0, TEXT_BYTES_MAX), 'latin1')).slice(1, -1);
  return bytes.length > TEXT_BYTES_MAX ? `${start}…${hash32(bytes).toString(16)}` : start;
}
