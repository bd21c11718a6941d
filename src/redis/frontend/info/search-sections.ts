/**
 * The INFO sections of the search module. As in Redis 8, they are shown by `INFO search`, `INFO modules` and
 * `INFO everything`, and not by default.
 */
import type { IndexSummary } from '../../../common/message/index-summary.ts';
import type { InfoSection } from './info.ts';

const MEBIBYTE = 2 ** 20;

const countOf = ({ counts }: IndexSummary): number =>
  Object.values(counts).reduce((sum, one) => sum + one, 0);

/** `summaries` are those of the slaves, each of which has a copy or a part of every index. Their memory is added up. */
export function searchSections(summaries: readonly IndexSummary[]): readonly InfoSection[] {
  const bytes = summaries.reduce((sum, one) => sum + one.bytes, 0);
  const building = Math.max(0, ...summaries.map(({ counts }) => counts.building));
  return [
    [
      'search_indexes',
      [
        ['search_number_of_indexes', Math.max(0, ...summaries.map(countOf))],
        ['search_number_of_active_indexes_indexing', building],
      ],
    ],
    [
      'search_memory',
      [
        ['search_used_memory_indexes', bytes],
        ['search_used_memory_indexes_human', (bytes / MEBIBYTE).toFixed(6)],
      ],
    ],
  ];
}
