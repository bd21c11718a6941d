/**
 * Evaluates a query plan to find the matching rows, operating on whole row lists. Each child of an intersection
 * searches only `among` the rows that its cheaper siblings matched, so the most selective condition determines the
 * cost. An undefined `among` means all visible rows.
 */
import { unreachable } from '../../../common/invariant.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { Column } from '../structures/column.ts';
import { allRows, filtered, NO_ROWS, restricted, seek, unionOf, without } from '../structures/row-lists.ts';
import type { Work } from '../work.ts';
import { cursorOf } from './cursor.ts';
import { type Intersection, matchedBy, type Plan, type Word } from './plan.ts';
import { Proximity } from './proximity.ts';
import { Traversal } from './traversal.ts';
import type { RowList } from '../index/visible-rows.ts';

type Among = RowList | undefined;

export function* evaluate(plan: Plan, among: Among, snapshot: Snapshot): Work<RowList> {
  plan.matched = among?.length === 0 ? NO_ROWS : yield* rowsOf(plan, among, snapshot);
  return plan.matched;
}

/** The child of an optional node excludes no row, so it is evaluated only when scores, positions or distances need it. */
export function* evaluateOptionals(plan: Plan, snapshot: Snapshot): Work {
  if (plan.operator.kind === 'not' || matchedBy(plan).length === 0) return;
  for (const child of plan.children) {
    if (child.matched === undefined) yield* evaluate(child, plan.matched, snapshot);
    if (child.children.length > 0) yield* evaluateOptionals(child, snapshot);
  }
  yield;
}

function rowsOf(plan: Plan, among: Among, snapshot: Snapshot): Work<RowList> {
  const { operator } = plan;
  switch (operator.kind) {
    case 'word':
      return rowsOfWord(operator, among, snapshot);
    case 'tag':
      return restricted(operator.rows, among, snapshot);
    case 'range':
    case 'unscored':
      return operator.find(among);
    case 'intersection':
      return rowsOfAll(plan, operator, among, snapshot);
    case 'union':
    case 'expansion':
      return rowsOfAny(plan.children, among, snapshot);
    case 'not':
      return rowsOfNone(plan.children, among, snapshot);
    case 'all':
    case 'optional':
      return rowsOfNone([], among, snapshot);
    default:
      return unreachable(operator);
  }
}

function* rowsOfWord({ term, rows, fields }: Word, among: Among, snapshot: Snapshot): Work<RowList> {
  const candidates = yield* restricted(rows, among, snapshot);
  if (fields === undefined) return candidates;
  const { text } = snapshot.fields;
  const postings = text.postingsOf(term);
  const copyInFields = (part: RowList, target: Uint32Array): number => {
    let length = 0;
    let at = 0;
    for (const row of part) {
      at = seek(rows, row, at);
      if (text.occurrences.isInFields(postings[at++] ?? 0, fields)) target[length++] = row;
    }
    return length;
  };
  return yield* filtered(candidates, copyInFields, snapshot);
}

function* rowsOfAny(children: readonly Plan[], among: Among, snapshot: Snapshot): Work<RowList> {
  for (const child of children) {
    yield* evaluate(child, among, snapshot);
    yield;
  }
  return yield* unionOf(children.map(matchedBy), snapshot);
}

function* rowsOfNone([child]: readonly Plan[], among: Among, snapshot: Snapshot): Work<RowList> {
  const rows = among ?? (yield* allRows(snapshot));
  return child === undefined ? rows : yield* without(rows, yield* evaluate(child, among, snapshot), snapshot);
}

function* rowsOfAll(plan: Plan, operator: Intersection, among: Among, snapshot: Snapshot): Work<RowList> {
  let rows = among;
  for (const child of plan.children.toSorted((a, b) => (a.cost === b.cost ? 0 : a.cost - b.cost))) {
    rows = yield* evaluate(child, rows, snapshot);
    if (rows.length === 0) return rows;
    yield;
  }
  plan.matched = rows;
  return yield* rowsWithinSlop(plan, operator, snapshot);
}

function* rowsWithinSlop(plan: Plan, { slop, isInOrder }: Intersection, snapshot: Snapshot): Work<RowList> {
  const rows = matchedBy(plan);
  if (slop === undefined) return rows;
  yield* evaluateOptionals(plan, snapshot);
  const traversal = new Traversal(snapshot);
  const cursor = yield* cursorOf(plan, traversal);
  const proximity = new Proximity(traversal);
  const kept = new Column(Uint32Array, snapshot.memory);
  yield* traversal.visit(rows, (row) => {
    if (proximity.isWithin(cursor.moveTo(row), slop, isInOrder)) kept.push(row);
  });
  return kept.values.subarray(0, kept.length);
}
