/**
 * The judge of streams (`stream-client.ts`). Ids give the order, so it needs no search.
 *
 *     entries   each XADD has at most one id, and ids rise
 *     readers   get every entry behind their id, once and in order
 *     groups    give each entry to exactly one consumer; without NOACK it is pending until it is acknowledged
 *
 * An entry may be missing if somebody has begun to trim it. A copy may show less than was acknowledged, but no gap. What happens after
 * the data was forfeited is not judged.
 */
import { keysOf } from './command-facts.ts';
import type { Operation } from './history.ts';
import { ACKED, entriesIn, isOnStream, itemsOf, NOACK, textOf } from './stream-client.ts';

/** What cannot be, at most once for each stream. */
export interface Violation {
  readonly why: string;
  readonly failed: Operation;
}

interface Known {
  readonly id: string;
  readonly add: Operation;
  /** When a client first heard of it. */
  heardAt: number;
}

class Impossible extends Error {
  readonly failed: Operation;

  constructor(failed: Operation, why: string) {
    super(why);
    this.failed = failed;
  }
}

export function judgeStreams(history: readonly Operation[]): readonly Violation[] {
  const byKey = new Map<string, Operation[]>();
  for (const one of history.filter(({ command }) => isOnStream(command))) {
    const [key = ''] = keysOf(one.command);
    if (byKey.get(key)?.push(one) === undefined) byKey.set(key, [one]);
  }
  return [...byKey.values()].flatMap((operations) => {
    try {
      new Stream(beforeForfeit(operations)).check();
      return [];
    } catch (error) {
      if (!(error instanceof Impossible)) throw error;
      return [{ why: error.message, failed: error.failed }];
    }
  });
}

function beforeForfeit(operations: readonly Operation[]): readonly Operation[] {
  const at = Math.min(...named(operations, 'FORFEIT').map(({ began }) => began));
  return operations
    .filter(({ began }) => began < at)
    .map((one) => (one.ended < at ? one : { ...one, ended: Infinity, reply: undefined }));
}

const named = (operations: readonly Operation[], ...names: readonly string[]): readonly Operation[] =>
  operations.filter(({ command: [name = ''] }) => names.includes(name));

const isAnswered = ({ reply }: Operation): boolean => reply !== undefined;

const idsIn = ({ command, reply }: Operation): readonly string[] =>
  entriesIn(command, reply).map(({ id }) => id);

const countOf = ({ command }: Operation): number =>
  command.includes('COUNT') ? Number(command[command.indexOf('COUNT') + 1]) : Infinity;

/** Whether the entry was certainly there when the read began. */
const wasBefore = (entry: Known | undefined, { began, copy }: Operation): boolean =>
  entry !== undefined && copy === undefined && entry.heardAt < began;

/** The ids of these runs are exact as numbers. */
function compareIds(one: string, other: string): number {
  const [ms = 0, sequence = 0] = one.split('-').map(Number);
  const [otherMs = 0, otherSequence = 0] = other.split('-').map(Number);
  return ms - otherMs || sequence - otherSequence;
}

/** Every entry of which a client has heard, by id. */
function entriesOf(operations: readonly Operation[]): readonly Known[] {
  const adds = new Map(named(operations, 'XADD').map((add) => [add.command.at(-1), add]));
  const known = new Map<Operation, Known>();
  for (const one of operations.filter(isAnswered)) {
    const { command, reply, ended } = one;
    const shown =
      command[0] === 'XADD' ? [{ id: textOf(reply), value: command.at(-1) }] : entriesIn(command, reply);
    for (const { id, value } of shown) {
      const add = adds.get(value);
      if (add === undefined) throw new Impossible(one, `nobody has added ${id}`);
      const entry = known.get(add) ?? { id, add, heardAt: ended };
      if (entry.id !== id) throw new Impossible(one, `one XADD has added both ${entry.id} and ${id}`);
      entry.heardAt = Math.min(entry.heardAt, ended);
      known.set(add, entry);
    }
  }
  return [...known.values()].sort((one, other) => compareIds(one.id, other.id));
}

class Stream {
  readonly #operations: readonly Operation[];
  readonly #entries: readonly Known[];
  readonly #places: ReadonlyMap<string, number>;
  /** Each removes the entries before that place. */
  readonly #trims: readonly { readonly began: number; readonly place: number }[];

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.#entries = entriesOf(operations);
    this.#places = new Map(this.#entries.map(({ id }, place) => [id, place]));
    this.#trims = named(operations, 'XTRIM').map(({ command, began }) => ({
      began,
      place: this.#placeOf(command.at(-1)),
    }));
  }

  check(): void {
    this.#checkIds();
    for (const read of named(this.#operations, 'XREAD', 'XRANGE').filter(isAnswered)) this.#checkRead(read);
    for (const group of [ACKED, NOACK]) this.#checkGroup(this.#readsOf(group));
    this.#checkPending();
  }

  /** -1: no entry has this id. */
  #placeOf(id = ''): number {
    return this.#places.get(id) ?? -1;
  }

  /** The entries from this place on are not trimmed until then. */
  #firstKept(until: number): number {
    return this.#trims.reduce(
      (first, { began, place }) => (began <= until ? Math.max(first, place) : first),
      0,
    );
  }

  #readsOf(group: string): readonly Operation[] {
    return named(this.#operations, 'XREADGROUP').filter(({ command }) => command[2] === group);
  }

  #checkIds(): void {
    let latest: Known | undefined;
    for (const [place, entry] of this.#entries.entries()) {
      if (this.#placeOf(entry.id) !== place)
        throw new Impossible(entry.add, `two entries have the id ${entry.id}`);
      if (latest !== undefined && entry.heardAt < latest.add.began)
        throw new Impossible(latest.add, `it has the id ${latest.id}, although ${entry.id} was there`);
      if (latest === undefined || entry.add.began > latest.add.began) latest = entry;
    }
  }

  /** The place of the first entry in its reply, if any. The others must follow without a gap. */
  #startOf(read: Operation): number | undefined {
    const places = idsIn(read).map((id) => this.#placeOf(id));
    const [start] = places;
    if (places.some((place, index) => place - index !== start))
      throw new Impossible(read, 'its entries have a gap, or are out of order');
    return start;
  }

  #checkRead(read: Operation): void {
    const from = read.command.at(-1);
    const start = this.#startOf(read);
    if (from === '$') return this.#checkNew(read, this.#entries[start ?? -1]);
    const next = this.#placeOf(from) + 1;
    const due = Math.max(next, this.#firstKept(read.ended));
    if (start === undefined) return this.#checkEnd(read, due);
    if (start < next) throw new Impossible(read, 'an entry comes twice');
    if (start > due) throw new Impossible(read, `${this.#entries[due]?.id} is left out`);
    const count = idsIn(read).length;
    if (count < countOf(read)) this.#checkEnd(read, Math.max(due, start + count));
  }

  #checkNew(read: Operation, first: Known | undefined): void {
    if (wasBefore(first, read)) throw new Impossible(read, `${first?.id} is not new`);
  }

  /** It says that the stream ends before this place. */
  #checkEnd(read: Operation, place: number): void {
    const entry = this.#entries[place];
    if (wasBefore(entry, read)) throw new Impossible(read, `${entry?.id} is missing`);
  }

  /** Entries that no consumer has heard of must have gone to one whose outcome is not known. */
  #checkGroup(reads: readonly Operation[]): void {
    const unknown = reads.filter((read) => !isAnswered(read)).sort((one, other) => other.began - one.began);
    const deliveries = reads
      .map((read) => ({ read, start: this.#startOf(read) ?? -1 }))
      .filter(({ start }) => start >= 0)
      .sort((one, other) => one.start - other.start);
    let next = 0;
    for (const { read, start } of deliveries) {
      if (start < next) throw new Impossible(read, `${this.#entries[start]?.id} is delivered twice`);
      next = Math.max(next, this.#firstKept(read.ended));
      while (next < start) {
        const taker = unknown.pop();
        if (taker === undefined || taker.began > read.ended)
          throw new Impossible(read, `${this.#entries[next]?.id} has reached no consumer`);
        next += countOf(taker);
      }
      next = start + idsIn(read).length;
    }
  }

  #checkPending(): void {
    const acks = new Map<string, Pick<Operation, 'began' | 'ended'>>();
    for (const ack of named(this.#operations, 'XACK')) {
      for (const id of ack.command.slice(3)) {
        const { began, ended } = acks.get(id) ?? ack;
        acks.set(id, { began: Math.min(began, ack.began), ended: Math.min(ended, ack.ended) });
      }
    }
    const reads = this.#readsOf(ACKED).map((read) => ({
      ended: read.ended,
      end: this.#placeOf(idsIn(read).at(-1)) + 1,
    }));
    for (const one of named(this.#operations, 'XPENDING', 'XAUTOCLAIM')) {
      if (!isAnswered(one) || one.copy !== undefined) continue;
      const isList = one.command[0] === 'XPENDING';
      const ids = isList ? itemsOf(one.reply).map((row) => textOf(itemsOf(row)[0])) : idsIn(one);
      const back = ids.find((id) => (acks.get(id)?.ended ?? Infinity) < one.began);
      if (back !== undefined) throw new Impossible(one, `${back} was acknowledged, and is pending again`);
      if (!isList) continue;
      const delivered = reads.reduce(
        (most, { ended, end }) => (ended < one.began ? Math.max(most, end) : most),
        0,
      );
      const lost = this.#entries
        .slice(this.#firstKept(one.ended), delivered)
        .find(({ id }) => !ids.includes(id) && (acks.get(id)?.began ?? Infinity) > one.ended);
      if (lost !== undefined) throw new Impossible(one, `${lost.id} is neither pending nor acknowledged`);
    }
  }
}
