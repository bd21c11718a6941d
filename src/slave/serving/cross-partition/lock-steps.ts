/** `LOCK` and `DECIDE`, the steps that run a transaction's commands for its commit (protocol, Y2 to Y5, Y14 and Y16). */
import { fault, noGoodReplicas } from '../../../common/fault.ts';
import { isHidden, type Key, type Partition } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { VALUE_BYTES_MAX } from '../../../common/limits.ts';
import { draw, noteWork } from '../../../common/memory/drawing.ts';
import { readOnlyDuring } from '../../../common/move.ts';
import { Failure } from '../../../common/reply.ts';
import { partitionOfKey, UNSHARDED } from '../../../common/slot.ts';
import { after } from '../../../common/time.ts';
import { hash32 } from '../../../common/util/hash.ts';
import { prng } from '../../../common/util/prng.ts';
import { encoded, type Layout } from '../../../common/wire/layout.ts';
import { ANYWHERE } from '../../../redis/frontend/scripting/calls.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import {
  type CopiedWrites,
  DECISION,
  decisionKeyOf,
  LOCK,
  lockKeyOf,
  type Prepared,
  PREPARED,
} from '../../../redis/keyspace/locks/records.ts';
import type { Outcome, RunMessage } from '../../../redis/keyspace/locks/steps.ts';
import { isLargeEntry } from '../../../redis/keyspace/pages/large.ts';
import type { Effect, Scripts, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { oom } from '../../../redis/resp/errors.ts';
import type { Lock } from '../../log/lock-table.ts';
import { lockAmong, lockWith } from '../../replication/locks.ts';
import { isStarving } from '../requests/lock-waits.ts';
import { exported } from './copies.ts';
import { barOf, noteParticipation } from './settling-steps.ts';
import { isForeign } from './step-view.ts';
import { replicaAt, type RunStep, type Trial, trialOf } from './trial.ts';
import { holdsLocksBack } from '../backup/lock-barrier.ts';

type Decide = RunMessage & { readonly kind: 'decide' };

const RECORD_TOO_LARGE = new CommandError(
  fault('LIMIT', 'a transaction over several partitions writes or reads at most 128 MiB in each of them'),
);

export function lockStep(step: RunStep, base: WriteSet): Outcome | Failure {
  const { state } = step;
  if (holdsLocksBack(state)) return atBarrier(base);
  const trial = trialOf(step, base);
  const { writeSet, effects, keys, replies, copies } = trial;
  const obstacle = busyFor(step, base, keys, isContended(step, keys)) ?? refusalOfTrial(step, trial);
  if (obstacle !== undefined) return obstacle;
  if (writeSet.hasChangedVariables) return toHost(keys);
  const { planted, changes = [], messages } = writeSet;
  putLock(step, base, keys, { effects, planted, changes, messages });
  const refusalToGrow = copies.length > 0 ? base.scripts?.refusalToGrow?.text : undefined;
  return { kind: 'ran', seq: 0, replies, copies, refusalToGrow };
}

/**
 * A lock may be released after other calls have seen a function's variables, which then cannot be put back (L9). Once
 * any key is needed, the gateway runs all scripts at the host, whose run is final.
 */
const toHost = (keys: readonly Key[]): Outcome => ({
  kind: 'needs',
  keys: [keys.find((key) => !isHidden(key)) ?? ANYWHERE],
});

const atBarrier = ({ now }: WriteSet): Outcome => ({ kind: 'busy', priority: now, isAtBarrier: true });

/** The lock that the step takes over from the attempt before (Y16). */
const inheritedLockOf = ({ state, share, attempt: { predecessor } }: RunStep): Lock | undefined =>
  predecessor === undefined ? undefined : lockWith(replicaAt(state, share), lockKeyOf(predecessor));

/** A lock that replaces an inherited one is as old as that, but its `ttlMs` begins anew. */
function putLock(step: RunStep, base: WriteSet, keys: readonly Key[], done: Prepared): void {
  const { name, host, ttlMs } = step.attempt;
  const inherited = inheritedLockOf(step);
  const at = inherited?.at ?? base.now;
  const prepared = recordOf(PREPARED, done);
  const record = recordOf(LOCK, { host, at, ttlMs: ttlMs + (base.now - at), keys, prepared });
  if (inherited !== undefined) base.delete(inherited.record);
  base.set(lockKeyOf(name), record);
}

/** Whether others go first, although they hold no lock on the keys. */
function isContended(step: RunStep, keys: readonly Key[]): boolean {
  if (inheritedLockOf(step) !== undefined) return false;
  const { state, share, attempt, claims } = step;
  const { transaction, priority = Infinity } = attempt;
  return isStarving(state, replicaAt(state, share)) || claims.isOutranked({ transaction, priority }, keys);
}

/** Returns `busy` if the step must give way. A transaction that has ever been refused claims its keys. */
function busyFor(
  step: RunStep,
  { now }: WriteSet,
  keys: readonly Key[],
  mustYield: boolean,
): Outcome | undefined {
  const { state, share, attempt, claims } = step;
  const isBusy = mustYield || lockAmong(replicaAt(state, share), keys, inheritedLockOf(step)) !== undefined;
  const priority = isBusy ? Math.min(now, attempt.priority ?? now) : attempt.priority;
  if (priority === undefined) return undefined;
  claims.claim({ transaction: attempt.transaction, priority }, keys, after(state.host.now, attempt.ttlMs));
  return isBusy ? { kind: 'busy', priority, isAtBarrier: false } : undefined;
}

const refusalOfTrial = ({ state: { move } }: RunStep, { obstacle, effects }: Trial): Trial['obstacle'] =>
  obstacle ??
  (move !== undefined && effects.some(({ key }) => !isHidden(key)) ? readOnlyDuring(move) : undefined);

function recordOf<T>(layout: Layout<T>, value: T): Buffer {
  const size = layout.sizeOf(value);
  if (size > VALUE_BYTES_MAX) throw RECORD_TOO_LARGE;
  draw(size);
  return encoded(layout, value);
}

export function decideStep(
  step: RunStep,
  { others, refusalToGrow }: Decide,
  base: WriteSet,
): Outcome | Failure {
  const { name, locksHost } = step.attempt;
  if (name <= barOf(name, base).closed) return { kind: 'barred' };
  const inherited = inheritedLockOf(step);
  const trial = trialAtHost(step, base, scriptsUnder(refusalToGrow, base));
  const { keys } = trial;
  const obstacle =
    busyFor(step, base, keys, locksHost && isContended(step, keys)) ?? refusalOfTrial(step, trial);
  if (obstacle !== undefined) return locksHost ? lockedIfNeeding(step, base, keys, obstacle) : obstacle;
  const writes = copiedWritesOf(step, trial, base);
  if (typeof writes === 'string') return { kind: 'needs', keys: [writes] };
  const decision = { at: base.now, others, replies: trial.replies, writes };
  const refusal = step.budget.charge(step.share, { copied: 0, replied: DECISION.sizeOf(decision) });
  if (refusal !== undefined) return refusal;
  applyOwn(trial, base);
  noteParticipation(base);
  if (inherited !== undefined) base.delete(inherited.record);
  base.set(decisionKeyOf(name), recordOf(DECISION, decision));
  return { kind: 'decided', decision };
}

/** Commands get the time of the inherited lock only if they need further keys at the present time (Y16). */
function trialAtHost(step: RunStep, base: WriteSet, scripts: Scripts | undefined): Trial {
  const { transaction, locksHost } = step.attempt;
  if (!locksHost) return trialOf(step, base, { scripts, random: base.random });
  const trialAt = (now: () => number): Trial =>
    trialOf(step, base, {
      scripts,
      random: prng(hash32(transaction)),
      repetition: { now, pageRandom: base.random },
    });
  let clockReadings = 0;
  const trial = trialAt(() => {
    clockReadings += 1;
    return base.now;
  });
  const inherited = inheritedLockOf(step);
  if (inherited === undefined || clockReadings === 0 || !isNeeding(trial.obstacle)) return trial;
  trial.writeSet.undoVariables();
  return trialAt(() => inherited.at);
}

const isNeeding = (obstacle: Trial['obstacle']): boolean =>
  !(obstacle instanceof Failure) && obstacle?.kind === 'needs';

const NO_WRITES: Prepared = { effects: [], planted: [], changes: [], messages: [] };

/** Keeps the host's keys as they are, so that the next attempt needs the same foreign keys (Y16). */
function lockedIfNeeding(
  step: RunStep,
  base: WriteSet,
  keys: readonly Key[],
  obstacle: Outcome | Failure,
): Outcome | Failure {
  if (!isNeeding(obstacle)) return obstacle;
  if (holdsLocksBack(step.state)) return atBarrier(base);
  putLock(step, base, keys, NO_WRITES);
  return obstacle;
}

/** Scripts tell the reasons for a refusal apart by identity, which the wire does not keep. */
function scriptsUnder(refusal: string | undefined, { scripts }: WriteSet): Scripts | undefined {
  if (refusal === undefined) return scripts;
  return scripts?.under?.(
    [oom, noGoodReplicas].find(({ text }) => text === refusal) ?? new Failure(refusal, 'definite'),
  );
}

/** What the commands have done to the copies. Returns a key instead if its new value is too large to be copied back. */
function copiedWritesOf(
  { state, share, budget }: RunStep,
  { writeSet, effects }: Trial,
  base: WriteSet,
): readonly CopiedWrites[] | Key {
  const all = new Map<Partition, CopiedWrites & { effects: Effect[]; changes: KeyChange[] }>();
  const left = budget.copiesFor(share);
  const writesFor = (key: Key): { effects: Effect[]; changes: KeyChange[] } => {
    noteWork();
    const partition = partitionOfKey(key, state.view?.settings ?? UNSHARDED);
    const writes = all.get(partition) ?? { partition, effects: [], changes: [] };
    all.set(partition, writes);
    return writes;
  };
  for (const effect of effects.filter(({ key }) => isForeign(key, base))) {
    const copy = effect.kind === 'put' ? exported(effect, writeSet, left) : effect;
    if (copy === undefined) return effect.key;
    writesFor(effect.key).effects.push({ ...effect, ...copy });
  }
  for (const change of writeSet.changes ?? [])
    if (isForeign(change.key, base)) writesFor(change.key).changes.push(change);
  return [...all.values()];
}

/**
 * Applies the effects on the host's own keys. The pages of copies stay only if one of those keys may use them, as after
 * RENAME. The write batch abandons every tree that no key uses (D2).
 */
function applyOwn({ writeSet, effects }: Trial, base: WriteSet): void {
  const own = effects.filter(({ key }) => !isForeign(key, base));
  const hasPages = own.some((effect) => effect.kind === 'put' && isLargeEntry(effect));
  base.replay({
    effects: hasPages ? own : own.filter(({ key }) => !isHidden(key)),
    planted: hasPages ? writeSet.planted : [],
    changes: writeSet.changes?.filter(({ key }) => !isForeign(key, base)),
    messages: writeSet.messages,
  });
}
