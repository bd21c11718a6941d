/** The writes with which `former-attempts.ts` ends an attempt. Each may run any number of times. */
import { type Key, keyElsewhere, TRANSACTIONS } from '../../../common/ids.ts';
import type { Entry } from '../../../redis/keyspace/entry.ts';
import type { Inquiry, InquiryMessage } from '../../../redis/keyspace/locks/inquiries.ts';
import {
  attemptOf,
  commitKeyOf,
  type CopiedWrites,
  DECISION,
  decisionKeyOf,
  isLockKey,
  LOCK,
  lockKeyOf,
  PREPARED,
} from '../../../redis/keyspace/locks/records.ts';
import { isPast, type Time } from '../../../redis/keyspace/time.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { shiftedEntry } from '../../../redis/rounds/clocks.ts';
import { recordIn } from '../../../redis/rounds/records.ts';

/** This key is never stored. Its deletion gives an inquiry a log entry. */
const INQUIRY_KEY = keyElsewhere(TRANSACTIONS, 'i' as Key); // Any bytes can be a key.

/**
 * Returns the finding, which holds once the write is committed: only an entry of this epoch rules out that an earlier
 * owner's decision still appears. A lock that is still there is not reported.
 */
export function inquire(base: WriteSet, inquiry: Inquiry): InquiryMessage | undefined {
  const { asker, record } = inquiry;
  const attempt = attemptOf(record);
  if (!isLockKey(record) && base.find(lockKeyOf(attempt)) !== undefined) return undefined;
  base.replay({ effects: [{ kind: 'delete', key: INQUIRY_KEY }] });
  const decision = isLockKey(record) ? base.find(decisionKeyOf(attempt)) : undefined;
  if (decision === undefined) return { kind: 'finding', inquiry, decided: undefined };
  const copied = recordIn(DECISION, decision.value).writes.find(({ partition }) => partition === asker);
  return { kind: 'finding', inquiry, decided: copied ?? { partition: asker, effects: [], changes: [] } };
}

/** Removes a record, and returns whether it was there. A lock whose attempt is decided is applied first. */
export function endRecord(base: WriteSet, record: Key, decided?: CopiedWrites): boolean {
  const lock = decided && base.find(record);
  if (decided !== undefined && lock !== undefined) {
    base.writeWhole();
    base.replay(recordIn(PREPARED, recordIn(LOCK, lock.value).prepared));
    storeCopies(base, decided);
    // An archive that spans the upgrade needs this mark to cut its logs.
    base.replay({ effects: [{ kind: 'delete', key: commitKeyOf(attemptOf(record)) }] });
  }
  return base.delete(record);
}

function storeCopies(base: WriteSet, { effects, changes }: CopiedWrites): void {
  for (const effect of effects)
    if (effect.kind === 'put') base.put(effect.key, imported(effect, base));
    else base.replay({ effects: [effect] });
  base.replay({ changes });
}

/** A copy has its times by the wall clock. It arrives alive, and then expires like any key, with its event. */
function imported(copy: Entry, { now, aheadMs }: Time): Entry {
  const entry = shiftedEntry(copy, aheadMs);
  return isPast(entry.expiresAt, now) ? { ...entry, expiresAt: Math.floor(now) + 1 } : entry;
}
