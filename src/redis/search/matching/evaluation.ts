/**
 * Evaluates a query plan to find the matching docs, operating on whole doc id lists. Each child of an intersection
 * searches only `among` the docs that its cheaper siblings matched, so the most selective condition determines the
 * cost. An undefined `among` means all visible docs.
 */
import { unreachable } from '../../../common/invariant.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { Column } from '../structures/column.ts';
import {
  allDocIds,
  filtered,
  NO_DOC_IDS,
  restricted,
  seek,
  unionOf,
  without,
} from '../structures/doc-id-lists.ts';
import type { Work } from '../work.ts';
import { iteratorOf } from './match-iterator.ts';
import { type Intersection, matchedBy, type Plan, type Word } from './plan.ts';
import { Proximity } from './proximity.ts';
import { Traversal } from './traversal.ts';
import type { DocIdList } from '../index/visible-docs.ts';

type Among = DocIdList | undefined;

export function* evaluate(plan: Plan, among: Among, snapshot: Snapshot): Work<DocIdList> {
  plan.matched = among?.length === 0 ? NO_DOC_IDS : yield* docIdsOf(plan, among, snapshot);
  return plan.matched;
}

/**
 * The child of an optional node excludes no doc, so it is evaluated only when scores, positions or distances need it.
 */
export function* evaluateOptionals(plan: Plan, snapshot: Snapshot): Work {
  if (plan.operator.kind === 'not' || matchedBy(plan).length === 0) return;
  for (const child of plan.children) {
    if (child.matched === undefined) yield* evaluate(child, plan.matched, snapshot);
    if (child.children.length > 0) yield* evaluateOptionals(child, snapshot);
  }
  yield;
}

function docIdsOf(plan: Plan, among: Among, snapshot: Snapshot): Work<DocIdList> {
  const { operator } = plan;
  switch (operator.kind) {
    case 'word':
      return docIdsOfWord(operator, among, snapshot);
    case 'tag':
      return restricted(operator.docIds, among, snapshot);
    case 'range':
    case 'unscored':
      return operator.find(among);
    case 'intersection':
      return docIdsOfAll(plan, operator, among, snapshot);
    case 'union':
    case 'expansion':
      return docIdsOfAny(plan.children, among, snapshot);
    case 'not':
      return docIdsOfNone(plan.children, among, snapshot);
    case 'all':
    case 'optional':
      return docIdsOfNone([], among, snapshot);
    default:
      return unreachable(operator);
  }
}

function* docIdsOfWord({ term, docIds, fields }: Word, among: Among, snapshot: Snapshot): Work<DocIdList> {
  const candidates = yield* restricted(docIds, among, snapshot);
  if (fields === undefined) return candidates;
  const { text } = snapshot.fields;
  const postings = text.postingsOf(term);
  const copyInFields = (part: DocIdList, target: Uint32Array): number => {
    let length = 0;
    let at = 0;
    for (const docId of part) {
      at = seek(docIds, docId, at);
      if (text.occurrences.isInFields(postings[at++] ?? 0, fields)) target[length++] = docId;
    }
    return length;
  };
  return yield* filtered(candidates, copyInFields, snapshot);
}

function* docIdsOfAny(children: readonly Plan[], among: Among, snapshot: Snapshot): Work<DocIdList> {
  for (const child of children) {
    yield* evaluate(child, among, snapshot);
    yield;
  }
  return yield* unionOf(children.map(matchedBy), snapshot);
}

function* docIdsOfNone([child]: readonly Plan[], among: Among, snapshot: Snapshot): Work<DocIdList> {
  const docIds = among ?? (yield* allDocIds(snapshot));
  return child === undefined
    ? docIds
    : yield* without(docIds, yield* evaluate(child, among, snapshot), snapshot);
}

function* docIdsOfAll(plan: Plan, operator: Intersection, among: Among, snapshot: Snapshot): Work<DocIdList> {
  let docIds = among;
  for (const child of plan.children.toSorted((a, b) => (a.cost === b.cost ? 0 : a.cost - b.cost))) {
    docIds = yield* evaluate(child, docIds, snapshot);
    if (docIds.length === 0) return docIds;
    yield;
  }
  plan.matched = docIds;
  return yield* docIdsWithinSlop(plan, operator, snapshot);
}

function* docIdsWithinSlop(
  plan: Plan,
  { slop, isInOrder }: Intersection,
  snapshot: Snapshot,
): Work<DocIdList> {
  const docIds = matchedBy(plan);
  if (slop === undefined) return docIds;
  yield* evaluateOptionals(plan, snapshot);
  const traversal = new Traversal(snapshot);
  const iterator = yield* iteratorOf(plan, traversal);
  const proximity = new Proximity(traversal);
  const kept = new Column(Uint32Array, snapshot.memory);
  yield* traversal.visit(docIds, (docId) => {
    if (proximity.isWithin(iterator.moveTo(docId), slop, isInOrder)) kept.push(docId);
  });
  return kept.values.subarray(0, kept.length);
}
