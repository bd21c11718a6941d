/** The steps of a round that write nothing: lending, cuts, listings, reads and confirmations (protocol, Y3 and Y8). */
import { type Key, nameOf } from '../../../common/ids.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import { orMemoryFailure } from '../../../common/memory/drawing.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { isGone } from '../../../redis/keyspace/field-times.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { KeyUse, List, Listed, Order, Outcome, Run } from '../../../redis/rounds/steps.ts';
import type { HoldingStep } from '../../request.ts';
import type { State } from '../../state.ts';
import { databaseMapOf } from '../../tables/tables.ts';
import { noteCut } from '../backup/cut.ts';
import { usesOf } from '../reads/owners-uses.ts';
import { failureAfterBug } from '../guards/evaluation.ts';
import { committedOf } from '../scans/scan.ts';
import type { Transactions } from '../commands/transactions.ts';
import type { Doing } from './doing.ts';
import { lend } from './lending.ts';
import { PlainWork } from './plain-work.ts';
import { matched } from './series-step.ts';

export interface Stepping {
  /** Returns undefined, and has answered, if the step must not be done. */
  begin(base: WriteSet): Doing | undefined;
  answer(outcome: Outcome): void;
  answerWhenCommitted(outcome: Outcome): void;
}

export const STEP = Buffer.from('ROUND');

/** What a step has found: the keys to hold, and how its outcome is given. */
interface Found {
  readonly keys?: readonly Key[];
  readonly now?: () => Outcome;
  readonly whenCommitted?: () => Outcome;
}

const atOnce = (outcome: Outcome): Found => ({ now: () => outcome });

export function holdingStepOf(stepping: Stepping, order: Order, transactions: Transactions): HoldingStep {
  let doing: Doing | undefined;
  let found: Found = {};
  return {
    kind: 'step',
    read(base) {
      const begun = (doing = stepping.begin(base));
      const result =
        begun === undefined ? {} : unlessRefused(begun.state, () => foundBy(begun, order, transactions));
      found = result instanceof Failure ? atOnce({ kind: 'failed', error: result.text }) : result;
    },
    hold() {
      for (const key of found.keys ?? []) doing?.hold.keys.set(key, key);
      if (found.now !== undefined) stepping.answer(found.now());
    },
    look() {
      // A hold that was dropped meanwhile has not kept the data still.
      if (found.whenCommitted !== undefined && doing?.replica.prepared.hold === doing?.hold)
        stepping.answerWhenCommitted(found.whenCommitted());
      return OK;
    },
  };
}

function unlessRefused(state: State, work: () => Found): Found | Failure {
  try {
    return orMemoryFailure(work);
  } catch (error) {
    return error instanceof CommandError ? error.failure : failureAfterBug(state, [STEP], error);
  }
}

function foundBy(doing: Doing, order: Order, transactions: Transactions): Found {
  switch (order.kind) {
    case 'lend': {
      const { keys, lent } = lend(doing, order, transactions);
      const { prepared, committed, log } = doing.replica;
      const isSettled = (): boolean =>
        doing.base.lapsedAt === 0 && prepared.isEmpty && committed === log.end.seq;
      return { keys, now: () => ({ isCommitted: isSettled(), ...lent }) };
    }
    case 'cut':
      return { whenCommitted: cutAt(doing, order.name) };
    case 'list':
      return atOnce(listed(doing, order));
    case 'series': {
      const outcome = matched(doing, order);
      return { whenCommitted: () => outcome };
    }
    case 'run':
      return readBy(doing, order);
    case 'confirm':
      noteUses(doing, order.uses);
      // The finish of a seal still needs the events that its hold has.
      if (doing.hold.seal === undefined) doing.replica.prepared.hold = undefined;
      else doing.hold.hasAllKeys = false;
      return atOnce({ kind: 'ok' });
    case 'header':
    case 'stage':
      return {};
  }
}

export function noteUses(
  { state, replica, base }: Doing,
  uses: readonly KeyUse[],
  map = base.databaseMap,
): void {
  const { now } = state.host;
  for (const { key, restored, isTouched } of uses) {
    const own = usesOf(state, replica, now);
    const stored = map.storedKey(key);
    if (restored !== undefined) own?.restore(stored, now, restored.idleMs, restored.frequency);
    if (isTouched) own?.touch(stored, now);
  }
}

function readBy(doing: Doing, { pieces }: Run): Found {
  const work = new PlainWork(doing);
  const ran = work.run(pieces);
  if (work.effects.length > 0) throw new CommandError(new Failure('ERR a round that only reads has written'));
  return { keys: work.usedKeys, whenCommitted: () => ran };
}

/** Holds all keys. They are counted when all earlier writes are committed, so that later steps can read the table. */
function cutAt({ state, replica, hold, base }: Doing, name: string | undefined): () => Outcome {
  hold.hasAllKeys = true;
  hold.cutAt ??= base.now;
  return () => {
    const refusal = name === undefined ? undefined : noteCut(state, replica, name);
    if (refusal !== undefined) return { kind: 'failed', error: refusal.text };
    const committed = committedOf(state, replica);
    const map = databaseMapOf(replica.table);
    const counts = committed
      .databases()
      .filter((stored) => !map.isDiscarded(stored))
      .map((stored) => ({ database: map.selected(stored), keys: committed.countIn(stored) }));
    const seq = replica.committed;
    return { kind: 'counted', time: hold.time, epoch: replica.log.epochAt(seq) ?? 0, seq, counts };
  };
}

/** A listing ends early when its names have this size. */
const LISTED_BYTES_MAX = 4 << 20;

function listed({ state, replica, hold }: Doing, { database, slot, after, match, count }: List): Listed {
  const matches = matcherOf(match);
  const found: Listed['found'][number][] = [];
  let left = count;
  let bytes = 0;
  const map = databaseMapOf(replica.table);
  const entries = committedOf(state, replica).entriesIn(map.stored(database), slot, after && nameOf(after));
  for (const [stored, entry] of entries) {
    const key = map.selectedKey(stored);
    const isAlive = !isGone(entry, hold.cutAt ?? hold.time.now) || hold.lentMortals?.has(stored) === true;
    if (isAlive && matches(nameOf(key))) {
      found.push({ key, code: entry.isCollection ? entry.value[0] : undefined });
      bytes += key.length;
    }
    if ((left -= 1) <= 0 || bytes > LISTED_BYTES_MAX) return { kind: 'listed', found, last: key };
  }
  return { kind: 'listed', found, last: undefined };
}
