/** What scores need to know about the whole index. Only visible rows count. */
import type { Snapshot } from '../index/snapshot.ts';
import type { Work } from '../work.ts';
import type { Plan } from './plan.ts';

export type Idf = (documents: number, total: number) => number;

/** A whole number. RediSearch counts one document more than there are. */
export const plainIdf: Idf = (documents, total) => 31 - Math.clz32(1 + (total + 1) / documents);

/** RediSearch computes the argument in single precision. */
export const bm25Idf: Idf = (documents, total) =>
  Math.log(Math.fround(1 + Math.fround((total - documents + 0.5) / (documents + 0.5))));

/**
 * Gives words and tags their `idf`, and puts the children of intersections into RediSearch's order, which decides whose distances
 * lower a score. Returns at most how many documents the node matches.
 */
export function* addStatistics(plan: Plan, idf: Idf, snapshot: Snapshot): Work<number> {
  const { operator } = plan;
  if ('rows' in operator) {
    const key = operator.kind === 'word' ? operator.term : operator.key;
    const documents = yield* snapshot.fields.text.documentFrequencies.of(operator.rows, key, snapshot);
    plan.idf = idf(documents, snapshot.count);
    return documents;
  }
  if (operator.kind === 'not') return snapshot.count;
  const counted: Counted[] = [];
  for (const child of plan.children) {
    counted.push({ child, documents: yield* addStatistics(child, idf, snapshot) });
    yield;
  }
  if (operator.kind === 'union' || operator.kind === 'expansion')
    return counted.reduce((sum, { documents }) => sum + documents, 0);
  if (operator.kind !== 'intersection') return snapshot.count;
  if (!operator.isInOrder)
    plan.children = counted.sort((a, b) => rankOf(a) - rankOf(b)).map(({ child }) => child);
  return counted.reduce((least, { documents }) => Math.min(least, documents), Infinity);
}

interface Counted {
  readonly child: Plan;
  readonly documents: number;
}

const rankOf = ({ child, documents }: Counted): number =>
  child.operator.kind === 'intersection' ? 0 : documents;
