/** `FINISH`, `CLOSE` and `FORGET`, the steps that end an attempt. Each may arrive at any time, and often (protocol, Y4 to Y7). */
import type { Key } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { decoded, encoded, type Layout } from '../../../common/wire/layout.ts';
import {
  BAR,
  barKeyOf,
  type BarRecord,
  commitKeyOf,
  type CopiedWrites,
  DECISION,
  decisionKeyOf,
  LOCK,
  lockKeyOf,
  PARTICIPATION_KEY,
  PREPARED,
} from '../../../redis/keyspace/locks/records.ts';
import type { FinishStep, NamedStep, Outcome } from '../../../redis/keyspace/locks/steps.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { imported } from './copies.ts';
import { EMPTY } from '../../../common/util/empty.ts';

function recordAt<T>(key: Key, layout: Layout<T>, writeSet: WriteSet): T | undefined {
  const entry = writeSet.find(key);
  return entry && valueOf(layout, entry.value);
}

function valueOf<T>(layout: Layout<T>, record: Buffer): T {
  const value = decoded(layout, record);
  invariant(value !== undefined, 'a record of a transaction has its layout');
  return value;
}

/** The bar for the gateway of this attempt. */
export const barOf = (name: string, writeSet: WriteSet): BarRecord =>
  recordAt(barKeyOf(name), BAR, writeSet) ?? { closed: '', forgotten: '' };

function raiseBar(field: keyof BarRecord, name: string, writeSet: WriteSet): void {
  const bar = barOf(name, writeSet);
  if (name > bar[field]) writeSet.set(barKeyOf(name), encoded(BAR, { ...bar, [field]: name }));
}

/** If a commit has written anything here, backups need a barrier from now on (Y9). */
export function noteParticipation(writeSet: WriteSet): void {
  if (writeSet.effects.length > 0 && writeSet.find(PARTICIPATION_KEY) === undefined)
    writeSet.set(PARTICIPATION_KEY, EMPTY);
}

export function finishStep({ name, isCommitted, writes }: FinishStep, writeSet: WriteSet): Outcome {
  const lock = isCommitted ? recordAt(lockKeyOf(name), LOCK, writeSet) : undefined;
  if (lock !== undefined) {
    writeSet.replay(valueOf(PREPARED, lock.prepared));
    if (writes !== undefined) storeCopies(writes, writeSet);
    noteParticipation(writeSet);
    writeSet.replay({ effects: [{ kind: 'delete', key: commitKeyOf(name) }] });
  }
  writeSet.delete(lockKeyOf(name));
  return { kind: 'ok' };
}

function storeCopies({ effects, changes }: CopiedWrites, writeSet: WriteSet): void {
  for (const effect of effects)
    if (effect.kind === 'put') writeSet.put(effect.key, imported(effect, writeSet));
    else writeSet.replay({ effects: [effect] });
  writeSet.replay({ changes });
}

export function closeStep({ name }: NamedStep, writeSet: WriteSet): Outcome {
  const decision = recordAt(decisionKeyOf(name), DECISION, writeSet);
  if (decision !== undefined) return { kind: 'decided', decision };
  raiseBar('closed', name, writeSet);
  return { kind: name <= barOf(name, writeSet).forgotten ? 'forgotten' : 'barred' };
}

export function forgetStep({ name }: NamedStep, isHeard: boolean, writeSet: WriteSet): Outcome {
  if (writeSet.delete(decisionKeyOf(name)) && !isHeard) raiseBar('forgotten', name, writeSet);
  return { kind: 'ok' };
}
