/** Lends records and pages to the conductor (protocol, Y4). */
import { databaseOf, isHidden, type Key, nameOf, PAGES } from '../../../common/ids.ts';
import { RECORD_BYTES_MAX } from '../../../common/limits.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { Failure } from '../../../common/reply.ts';
import { stamp } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { prng } from '../../../common/util/prng.ts';
import { qualifiedKeysOf } from '../../../redis/commands/part.ts';
import { runOf } from '../../../redis/commands/registry.ts';
import { runOn } from '../../../redis/commands/run.ts';
import { CommandError, DAMAGED } from '../../../redis/keyspace/command-error.ts';
import { isGone, lifetimeOf } from '../../../redis/keyspace/field-times.ts';
import { FIRST_FREQUENCY } from '../../../redis/keyspace/lookups.ts';
import { isLargeEntry, rootsAt } from '../../../redis/keyspace/pages/large.ts';
import { idsBelow, type PageId } from '../../../redis/keyspace/pages/page.ts';
import { pageKey } from '../../../redis/keyspace/pages/write-set-pages.ts';
import { isPast } from '../../../redis/keyspace/time.ts';
import { type Entry, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { crossSlot } from '../../../redis/resp/errors.ts';
import { commandOfPiece } from '../../../redis/rounds/batches.ts';
import type { DryRun, Lend, Lent, Loan, PageLoan, Usage } from '../../../redis/rounds/steps.ts';
import { usesOf } from '../reads/owners-uses.ts';
import { committedOf } from '../scans/scan.ts';
import { enter, leave } from '../guards/evaluation.ts';
import { fingerprintOf } from '../../quarantine/fingerprints.ts';
import type { Transactions } from '../commands/transactions.ts';
import { PartitionReadView } from '../reads/read-view.ts';
import type { Doing } from './doing.ts';
import { stepViewOf } from './step-view.ts';

const END_OF_TIME = stamp(Number.MAX_VALUE);

/** A step lends no further pages or long strings beyond this size. The conductor then asks again. */
const LENT_BYTES_MAX = 8 << 20;

/** A page above this size has one huge element, and is not lent unasked. */
const EDGE_BYTES_MAX = 16 << 10;

const ENOUGH = new CommandError(new Failure('ERR enough was lent'));

export function lend(
  doing: Doing,
  order: Lend,
  transactions: Transactions,
): { readonly keys: readonly Key[]; readonly lent: Omit<Lent, 'isCommitted'> } {
  const { base, replica, hold } = doing;
  const lender = new Lender(doing);
  const loans: Loan[] = [];
  for (const id of order.pages) if (lender.hasRoom) lender.lendPage(id, true);
  for (const key of order.strings) if (lender.hasRoom) loans.push(lender.loanOf(key, Infinity));
  for (const key of order.keys) loans.push(lender.loanOf(key, RECORD_BYTES_MAX));
  for (const dryRun of order.dryRuns) if (lender.hasRoom) lender.runDry(dryRun);
  const watched = order.watches.map((check) => transactions.unchangedKeys(check, replica.partition, base));
  const keys = [...loans.map(({ entry }) => entry.key), ...watched.flatMap((some) => some ?? [])];
  return {
    keys: keys.map((key) => base.databaseMap.storedKey(key)),
    lent: { kind: 'lent', time: hold.time, loans, pages: lender.pages, watched },
  };
}

class Lender {
  readonly pages: PageLoan[] = [];
  readonly #doing: Doing;
  #bytes = 0;

  constructor(doing: Doing) {
    this.#doing = doing;
  }

  get hasRoom(): boolean {
    return this.#bytes < LENT_BYTES_MAX;
  }

  loanOf(key: Key, stringBytesMax: number): Loan {
    const { base } = this.#doing;
    if (isHidden(key) || !base.holds(key)) throw new CommandError(crossSlot);
    const stored = base.databaseMap.storedKey(key);
    const found = this.#find(stored);
    if (found === undefined) return this.#absent(key, stored);
    const { isCollection, expiresAt } = found;
    if (isGone(found, END_OF_TIME)) (this.#doing.hold.lentMortals ??= new KeyMap()).set(stored, true);
    const deferredBytes = !isCollection && found.value.length > stringBytesMax ? found.value.length : 0;
    const value = deferredBytes > 0 ? EMPTY : found.value;
    this.#count(value);
    // The conductor may report fields as expired, which a later owner must not revive (H1).
    if (isPast(lifetimeOf(found).first, base.now)) base.noteLapse(base.now);
    for (const root of rootsAt(found)) this.#lendEdges(root);
    return {
      entry: { kind: 'put', key, value, isCollection, expiresAt },
      deferredBytes,
      isCounted: false,
      ...this.#usesOf(stored),
    };
  }

  #absent(key: Key, stored: Key): Loan {
    const { state, replica, hold } = this.#doing;
    const isCounted = hold.cutAt !== undefined && committedOf(state, replica).has(stored);
    return {
      entry: { kind: 'delete', key },
      deferredBytes: 0,
      isCounted,
      idleMs: 0,
      frequency: FIRST_FREQUENCY,
    };
  }

  /** A key that is held already has not expired since (Y3). */
  #find(stored: Key): Entry | undefined {
    const { state, replica, base, hold } = this.#doing;
    const found = base.find(stored);
    const heldAt = hold.keys.has(stored) ? hold.time.now : hold.cutAt;
    if (found !== undefined || heldAt === undefined) return found;
    const expired = new PartitionReadView(state, replica, hold.time, 'everything').find(stored);
    return expired === undefined || isGone(expired, heldAt) ? undefined : expired;
  }

  #usesOf(stored: Key): Usage {
    const { state, replica } = this.#doing;
    const { now } = state.host;
    const uses = usesOf(state, replica, now);
    return {
      idleMs: uses?.idleMsOf(stored, now) ?? 0,
      frequency: uses?.frequencyOf(stored, now) ?? FIRST_FREQUENCY,
    };
  }

  /** Lends the paths to the first and the last element, which is all that queues need. */
  #lendEdges(root: PageId): void {
    for (const edge of [0, -1])
      for (let id: PageId | undefined = root; id !== undefined && this.hasRoom;) {
        const bytes = this.#read(id);
        if (bytes.length > EDGE_BYTES_MAX) break;
        this.#add(id, bytes);
        id = idsBelow(bytes).at(edge);
      }
  }

  lendPage(id: PageId, isAsked: boolean): void {
    if (isAsked) this.#doing.hold.lentPages?.delete(id);
    this.#add(id, this.#read(id));
  }

  /** Lends the pages that a command reads. It sees the data from before the round, so the conductor may need others. */
  runDry({ piece, seed }: DryRun): void {
    const { state, base } = this.#doing;
    const command = commandOfPiece(piece);
    const run = command instanceof Failure ? undefined : runOf(command.spec);
    if (command instanceof Failure || run === undefined) return;
    const isPaged = (key: Key): boolean =>
      base.holds(key) && hasPages(base.find(base.databaseMap.storedKey(key)));
    if (!qualifiedKeysOf(command).some(isPaged)) return;
    const found = (key: Key, entry: Entry | undefined): void => {
      if (!this.hasRoom) throw ENOUGH;
      if (entry !== undefined && databaseOf(key) === PAGES) this.#add(nameOf(key), entry.value);
    };
    const view = stepViewOf(base, { wantsChanges: false, random: prng(seed), found });
    if (enter(state, fingerprintOf(command.args, state.config.scripts.scriptCache)) !== undefined) return;
    try {
      const dry = { ...view, pageRandom: state.host.random, layouts: undefined, dumpedKeys: () => undefined };
      runOn(new WriteSet(dry, command.database), run, command.args);
    } finally {
      leave(state);
    }
  }

  #read(id: PageId): Buffer {
    const page = this.#doing.base.find(pageKey(id));
    if (page === undefined) throw DAMAGED;
    return page.value;
  }

  #add(id: PageId, bytes: Buffer): void {
    const lent = (this.#doing.hold.lentPages ??= new Set());
    if (lent.has(id)) return;
    lent.add(id);
    this.#count(bytes);
    this.pages.push({ id, bytes });
  }

  #count({ length }: Buffer): void {
    draw(length);
    this.#bytes += length;
  }
}

const hasPages = (entry: Entry | undefined): boolean => entry !== undefined && isLargeEntry(entry);
