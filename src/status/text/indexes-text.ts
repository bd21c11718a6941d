/** The search indexes of a cluster as a table, for the status and the dashboard. Each member has its own copy of an index. */
import type { IndexReport } from '../../common/index-report.ts';
import type { Status } from '../../common/message/admin.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { addTo } from '../../common/util/add-to.ts';
import { listed } from '../diagnosis/finding.ts';
import type { Paint } from './paint.ts';
import { columns } from './table.ts';

/** The maximum number of indexes that a terminal shows. The most urgent ones come first. */
const PRINTED_MAX = 20;

export const INDEX_HEADINGS = ['Index', 'Documents', 'Memory', 'Failures', 'State'];

interface Copy extends IndexReport {
  readonly address: string;
}

export interface IndexRow {
  /** The master's copy of the index, or a replica's if the master has not reported. In a ring, the sum of all slaves. */
  readonly index: IndexReport;
  /** Names the members whose copies are not ready. */
  readonly stateText: string;
}

export function indexRowsOf({ slaves, partitions }: Status): readonly IndexRow[] {
  const byName = new Map<string, Copy[]>();
  for (const { address, indexes } of slaves.toSorted((a, b) => b.own.partitions - a.own.partitions))
    for (const index of indexes?.listed ?? []) addTo(byName, index.name, { address, ...index });
  return [...byName.values()].map((copies) => ({
    index: copies.reduce(partitions > 1 ? sumOf : (first) => first),
    stateText: listed(copies.flatMap(troubleOf)) || 'ready',
  }));
}

const sumOf = (a: Copy, b: Copy): Copy => ({
  ...a,
  documents: a.documents + b.documents,
  bytes: a.bytes + b.bytes,
  failures: a.failures + b.failures,
  lastFailure: a.lastFailure ?? b.lastFailure,
});

export const indexCountOf = ({ slaves }: Status): number =>
  Math.max(
    0,
    ...slaves.map(({ indexes }) => Object.values<number>(indexes?.counts ?? {}).reduce((a, b) => a + b, 0)),
  );

function troubleOf({ state, progress, address, isQuarantined }: Copy): readonly string[] {
  if (isQuarantined === true) return [`quarantined at ${address}`];
  if (state === 'building') return [`${Math.floor(100 * progress)}% built at ${address}`];
  if (state === 'failed') return [`failed at ${address}`];
  return state === 'over-limit' ? [`over --index-memory at ${address}`] : [];
}

/** The table of indexes, preceded by an empty line. Without indexes the text is empty. */
export function indexesText(status: Status, paint: Paint): string {
  const rows = indexRowsOf(status).slice(0, PRINTED_MAX);
  if (rows.length === 0) return '';
  const cells = rows.map(({ index: { name, documents, bytes, failures }, stateText }) => [
    name,
    `${documents}`,
    bytesText(bytes),
    `${failures}`,
    paint(stateText, stateText === 'ready' ? 'green' : 'yellow'),
  ]);
  const table = columns([INDEX_HEADINGS.map((heading) => heading.toUpperCase()), ...cells]);
  const more = indexCountOf(status) - rows.length;
  return `\n${table}${more > 0 ? `and ${more} more (FT._LIST names them all)\n` : ''}`;
}
