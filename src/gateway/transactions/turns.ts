/**
 * Which turns a transaction takes at its gateway before it locks anything (protocol, Y14).
 *
 * A gateway cannot refuse a decision that it has no memory for. So the decisions of concurrent transactions get shares
 * of that memory, and transactions whose decisions need more run one at a time.
 */
import { usableBytes } from '../../common/memory/drawing.ts';
import { noteProgress } from '../../common/progress.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { decisionKeyOf } from '../../redis/keyspace/locks/records.ts';
import { type Awaited, isBeyondShare, isOutcome, type StepResult } from './procedure.ts';
import { noteConflicts } from './setbacks.ts';
import type { Txn } from './txn.ts';

/** Large decisions queue at this key, which no client can name. */
const LARGE_DECISIONS = decisionKeyOf('');

/** The nth of concurrent decisions gets 1/n of this share of the memory. Ten thousand then take less than a third. */
const DECISIONS_SHARE = 1 / 32;
const DECISION_BYTES_MIN = 4_096;

export const decisionBytesMaxOf = ({ context, hasLargeDecision }: Txn): number =>
  hasLargeDecision
    ? Infinity
    : Math.max(DECISION_BYTES_MIN, (DECISIONS_SHARE * usableBytes()) / context.running.size);

export function turnOf({ pieces, host, sharding, sharesHost, hasLargeDecision }: Txn): Awaited {
  const all = new KeyMap<boolean>();
  for (const { keys, partition } of pieces)
    for (const key of keys) {
      noteProgress();
      all.set(key, !sharesHost || (partition ?? partitionOfKey(key, sharding)) !== host);
    }
  if (hasLargeDecision) all.set(LARGE_DECISIONS, true);
  return { kind: 'turn', keys: all };
}

/** Notes whether these results call for a more exclusive turn. Their attempt has released all its locks. */
export function widensTurn(txn: Txn, setbacks: readonly StepResult[]): boolean {
  if (!txn.hasLargeDecision && setbacks.some(isBeyondShare)) {
    txn.hasLargeDecision = true;
    return true;
  }
  // Transactions that may lock their host (Y16) would keep refusing each other in a shared turn.
  if (!txn.sharesHost || txn.discoveries === 0 || !setbacks.every((result) => isOutcome(result, 'busy')))
    return false;
  txn.sharesHost = false;
  noteConflicts(txn, setbacks);
  return true;
}
