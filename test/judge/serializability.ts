/**
 * Checks a history of transactions over several keys for strict serializability, as Elle does for list-append.
 *
 * Each value is a list, and each write appends its transaction's id. So the final lists tell which transactions took
 * effect, and in which order at each key, and a read tells between which two writes it ran. The history is strictly
 * serializable exactly if these orders, together with real time and the order of each pipeline, have no cycle.
 */
import { addTo } from '../../src/common/util/add-to.ts';

export interface Transaction {
  readonly id: number;
  /** How a complaint names the transaction. */
  readonly text: string;
  readonly began: number;
  readonly ended: number;
  /** A transaction with an unknown outcome may take effect at any time after it began, or never. */
  readonly outcome: 'done' | 'refused' | 'unknown';
  /** What the transaction found before its own writes: a list, or only its length. */
  readonly reads: readonly (readonly [key: string, found: readonly number[] | number])[];
  readonly appends: readonly string[];
  /** The ids of the transactions before this one in its pipeline. One that has got an error has no place in that order. */
  readonly follows?: readonly number[];
  /** The outcome is unknown only because the connection closed. So it took effect if a later one of its pipeline did. */
  readonly isCutOff?: boolean;
}

export type Lists = ReadonlyMap<string, readonly number[]>;

export interface Anomaly {
  readonly kind:
    | 'write of nobody'
    | 'write done twice'
    | 'refused write done'
    | 'lost write'
    | 'half a transaction'
    | 'read of a lost value'
    | 'hole in a pipeline'
    | 'cycle';
  readonly evidence: readonly string[];
}

type ById = ReadonlyMap<number, Transaction>;

/** `from` must come before `to`. */
interface Edge {
  readonly from: number;
  readonly to: number;
  readonly why: string;
}

/** `lists` are the values once nothing can take effect any more. A key that is missing there is empty. */
export function anomalyIn(history: readonly Transaction[], lists: Lists): Anomaly | undefined {
  const byId = new Map(history.map((one) => [one.id, one]));
  const effective = history.filter((one) => one.outcome === 'done' || writtenBy(one, lists).length > 0);
  const [first] = [
    ...[...lists].flatMap(([key, list]) => anomalyOfList(key, list, byId) ?? []),
    ...effective.flatMap((one) => anomalyOfWrites(one, lists) ?? anomalyOfReads(one, lists) ?? []),
    ...effective.flatMap((one) => holeBefore(one, byId, lists) ?? []),
  ];
  if (first !== undefined) return first;
  const cycle = cycleIn([
    ...writeEdges(lists),
    ...effective.flatMap((one) => [...readEdges(one, lists), ...pipelineEdges(one, byId)]),
    ...timeEdges(effective),
  ]);
  const evidence = cycle?.flatMap(({ from, why }) => [lineOf(byId.get(from)), `  ${why}`]);
  return evidence && { kind: 'cycle', evidence: [...evidence, evidence[0]] };
}

const lineOf = ({ id, began, ended, outcome, text }: Transaction): string =>
  `${id} (${began.toFixed(1)} … ${ended.toFixed(1)}, ${outcome}): ${text}`;

const listLineOf = (key: string, list: readonly number[] = []): string => `${key} ends as [${list.join()}]`;

const writtenBy = ({ id, appends }: Transaction, lists: Lists): readonly string[] =>
  appends.filter((key) => lists.get(key)?.includes(id));

function anomalyOfList(key: string, list: readonly number[], byId: ById): Anomaly | undefined {
  for (const [at, id] of list.entries()) {
    const writer = byId.get(id);
    if (!writer?.appends.includes(key))
      return { kind: 'write of nobody', evidence: [`${id}`, listLineOf(key, list)] };
    if (list.indexOf(id) < at)
      return { kind: 'write done twice', evidence: [lineOf(writer), listLineOf(key, list)] };
  }
  return undefined;
}

function anomalyOfWrites(one: Transaction, lists: Lists): Anomaly | undefined {
  const { length } = writtenBy(one, lists);
  if (one.outcome !== 'refused' && length === one.appends.length) return undefined;
  const evidence = [lineOf(one), ...one.appends.map((key) => listLineOf(key, lists.get(key)))];
  if (one.outcome === 'refused') return { kind: 'refused write done', evidence };
  return { kind: length === 0 ? 'lost write' : 'half a transaction', evidence };
}

function anomalyOfReads(one: Transaction, lists: Lists): Anomaly | undefined {
  for (const [key, found] of one.reads) {
    const list = lists.get(key) ?? [];
    const isPrefix =
      typeof found === 'number' ? found === 0 || found - 1 in list : found.every((id, at) => list[at] === id);
    if (!isPrefix) return { kind: 'read of a lost value', evidence: [lineOf(one), listLineOf(key, list)] };
  }
  return undefined;
}

function holeBefore(one: Transaction, byId: ById, lists: Lists): Anomaly | undefined {
  const missing = (one.follows ?? [])
    .map((id) => byId.get(id))
    .find((before) => before.isCutOff === true && writtenBy(before, lists).length < before.appends.length);
  return (
    missing && { kind: 'hole in a pipeline', evidence: [lineOf(missing), '  is missing before', lineOf(one)] }
  );
}

const writeEdges = (lists: Lists): readonly Edge[] =>
  [...lists].flatMap(([key, list]) =>
    list.slice(1).map((to, at) => ({ from: list[at], to, why: `writes ${key} before` })),
  );

function* readEdges({ id, reads }: Transaction, lists: Lists): Generator<Edge> {
  for (const [key, found] of reads) {
    const list = lists.get(key) ?? [];
    const length = typeof found === 'number' ? found : found.length;
    if (length > 0) yield { from: list[length - 1], to: id, why: `is seen in ${key} by` };
    if (length < list.length && list[length] !== id)
      yield { from: id, to: list[length], why: `reads ${key} without the write of` };
  }
}

const pipelineEdges = ({ id, follows = [] }: Transaction, byId: ById): readonly Edge[] =>
  follows
    .filter((from) => byId.get(from).outcome === 'done' || byId.get(from).isCutOff === true)
    .map((from) => ({ from, to: id, why: 'is in a pipeline before' }));

/** Leaves out the edges that follow from others, so each transaction has about one for each client. */
function* timeEdges(effective: readonly Transaction[]): Generator<Edge> {
  const ending = effective.filter(({ outcome }) => outcome === 'done').sort((a, b) => b.ended - a.ended);
  let latest: readonly Transaction[] = [];
  for (const { id, began } of effective.toSorted((a, b) => a.began - b.began)) {
    while (ending.length > 0 && ending.at(-1).ended < began) {
      const next = ending.pop();
      latest = [...latest.filter(({ ended }) => ended >= next.began), next];
    }
    for (const before of latest) yield { from: before.id, to: id, why: 'ends before the start of' };
  }
}

/** Removes the transactions that can come first, one after the other. Any that remain are in a cycle, or behind one. */
function cycleIn(edges: readonly Edge[]): readonly Edge[] | undefined {
  const leaving = new Map<number, Edge[]>();
  const awaited = new Map<number, number>();
  for (const edge of edges) {
    addTo(leaving, edge.from, edge);
    awaited.set(edge.to, (awaited.get(edge.to) ?? 0) + 1);
  }
  const free = [...leaving.keys()].filter((id) => !awaited.has(id));
  for (const id of free) {
    for (const { to } of leaving.get(id) ?? []) {
      awaited.set(to, awaited.get(to) - 1);
      if (awaited.get(to) === 0) free.push(to);
    }
    leaving.delete(id);
  }
  const cycles = [...leaving.keys()].map((id) => shortestCycleThrough(id, leaving));
  return cycles.filter((cycle) => cycle !== undefined).sort((a, b) => a.length - b.length)[0];
}

function shortestCycleThrough(start: number, leaving: ReadonlyMap<number, Edge[]>): Edge[] | undefined {
  const paths = new Map<number, Edge[]>([[start, []]]);
  for (const [id, path] of paths) {
    for (const edge of leaving.get(id) ?? []) {
      if (edge.to === start) return [...path, edge];
      if (!paths.has(edge.to)) paths.set(edge.to, [...path, edge]);
    }
  }
  return undefined;
}
