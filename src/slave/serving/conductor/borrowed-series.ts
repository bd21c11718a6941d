/**
 * A label query, such as TS.MRANGE, in a tangled job (protocol, Y8). While all keys are held, the owners run it on
 * their series as they were before the round. The conductor runs it only on those that the round has changed, and on
 * those whose result depends on another series.
 */
import { databaseOf, type Key, key, keyIn, nameOf, type Partition } from '../../../common/ids.ts';
import type { Task } from '../../../common/task.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { sha256 } from '../../../common/util/sha256.ts';
import { type Match, MATCH_ELEMENTS, matchOf } from '../../../redis/datatypes/time-series/labels/matching.ts';
import { isSeries } from '../../../redis/datatypes/time-series/labels/notes.ts';
import { labelQueryIn } from '../../../redis/datatypes/time-series/labels/query.ts';
import { repliedBytesOf } from '../../../redis/datatypes/time-series/ranges/sample-list.ts';
import type { AllKeys } from '../../../redis/keyspace/entry.ts';
import { ResultBudget } from '../../../redis/keyspace/result-budget.ts';
import { type ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { encodeCommand } from '../../../redis/resp/writer.ts';
import { malformed } from '../../../redis/rounds/batches.ts';
import { originOf } from '../../../redis/rounds/databases.ts';
import type { FindSeries } from '../../../redis/rounds/steps.ts';
import type { RoundContext } from './round-context.ts';
import { type Borrowed, MISSING } from './borrowed.ts';
import { Setback } from './owners.ts';

interface Answered {
  readonly found: Match[];
  readonly deferred: Key[];
}

const NO_SERIES: Answered = { found: [], deferred: [] };

export class BorrowedSeries {
  readonly #context: RoundContext;
  readonly #borrowed: Borrowed;
  /** The owners' answers, by database and query. */
  readonly #answers = new Map<string, Answered>();
  #wanted: { readonly name: string; readonly order: FindSeries } | undefined;

  constructor(context: RoundContext, borrowed: Borrowed) {
    this.#context = context;
    this.#borrowed = borrowed;
  }

  /** All keys must be held. `viewAt` gives the data by a partition's clock. @throws Missing */
  matches(
    args: readonly Buffer[],
    { database, changed }: Pick<AllKeys, 'database' | 'changed'>,
    viewAt: (partition: Partition) => ReadView,
  ): readonly Match[] {
    const borrowed = this.#borrowed;
    const origin = originOf(borrowed.databases, database);
    const answered =
      origin === undefined ? NO_SERIES : this.#answerTo({ kind: 'series', database: origin, args });
    const isUnchanged = (name: Key): boolean => !changed.has(keyIn(database, name));
    const found = answered.found.filter(([name]) => isUnchanged(key(name)));
    const budget = new ResultBudget();
    for (const [name, labels, samples] of found)
      budget.add(name.length + labels.length + repliedBytesOf(samples.length), MATCH_ELEMENTS);
    const own = answered.deferred.filter(isUnchanged);
    for (const [stored, entry] of changed)
      if (databaseOf(stored) === database && isSeries(entry)) own.push(nameOf(stored));
    const query = labelQueryIn(args);
    for (const name of own)
      try {
        borrowed.pagesRead = 0;
        const data = new WriteSet(viewAt(borrowed.partitionOf(keyIn(database, name))), database);
        const match = matchOf(query, { name, data }, budget);
        if (match !== undefined) found.push(match);
      } catch (error) {
        // The other series go on, so that one fetch gets what all of them miss.
        if (error !== MISSING) throw error;
      }
    if (borrowed.isWanting) throw MISSING;
    return found;
  }

  #answerTo(order: FindSeries): Answered {
    const name = `${order.database} ${sha256(encodeCommand(order.args)).toString('latin1')}`;
    const answered = this.#answers.get(name);
    if (answered !== undefined) return answered;
    this.#wanted = { name, order };
    throw MISSING;
  }

  /** Gets what the last miss has wanted. */
  *fetch(): Task {
    const { owners, round } = this.#context;
    const wanted = this.#wanted;
    this.#wanted = undefined;
    if (wanted === undefined) return;
    const orders = new Map(Array.from(round.steps.keys(), (partition) => [partition, wanted.order]));
    const answered: Answered = { found: [], deferred: [] };
    for (const outcome of (yield* owners.ask(round, orders)).values()) {
      if (outcome.kind !== 'matched') throw new Setback({ kind: 'refused', failure: malformed });
      for (const { name, labels, samples } of outcome.found) {
        this.#borrowed.count(name.length + labels.length + samples.length);
        answered.found.push([name, labels, samples]);
      }
      addAll(answered.deferred, outcome.deferred.map(key));
    }
    this.#answers.set(wanted.name, answered);
  }
}
