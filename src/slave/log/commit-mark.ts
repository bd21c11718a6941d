/**
 * The commit mark: a small record in the WAL store that says how far each partition's log is known to be committed
 * (N6).
 *
 * Without the mark, a killed slave would know only its last checkpoint to be committed. The mark piggybacks on other
 * commits, and no write waits for it. It names entries by epoch and sequence number, so it stays valid however the logs
 * change.
 */
import type { Partition } from '../../common/ids.ts';
import type { Change, OrderedStore } from '../../common/store/ordered-store.ts';
import { seal, unseal } from '../../common/store/sealed.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import type { Position } from './position.ts';
import { COMMIT_MARK_KEY } from './store-layout.ts';

/**
 * The minimum interval between marks. It grows with a mark's size, so that marks write at most about 20 KB a second.
 */
const PAUSE_MS = 100;
const PAUSE_MS_PER_ROW = 1;

type Row = readonly [partition: Partition, epoch: Position['epoch'], seq: number];

export interface Marked {
  readonly partition: Partition;
  readonly table: { readonly applied: Position; readonly checkpointed: Position };
}

export class CommitMarks {
  #dueAt: Instant = LONG_AGO;
  /** The committed sequence numbers in the last mark. */
  #marked: ReadonlyMap<Partition, number> = new Map();

  isDue(now: Instant): boolean {
    return now >= this.#dueAt;
  }

  /** Whether any partition has committed entries beyond both its checkpoint and the last mark. */
  isBehind(members: readonly Marked[]): boolean {
    return members.some(
      (member) => isAhead(member) && member.table.applied.seq !== this.#marked.get(member.partition),
    );
  }

  /** Adds a mark to the changes of a commit, unless it would say nothing new. */
  add(members: readonly Marked[], now: Instant, changes: Change[]): void {
    if (!this.isBehind(members)) return;
    const rows = members.filter(isAhead).map(rowOf);
    this.#dueAt = after(now, PAUSE_MS + PAUSE_MS_PER_ROW * rows.length);
    this.#marked = new Map(rows.map(([partition, , seq]) => [partition, seq]));
    changes.push({ kind: 'put', key: COMMIT_MARK_KEY, value: seal(rows) });
  }
}

const isAhead = ({ table }: Marked): boolean => table.applied.seq > table.checkpointed.seq;

const rowOf = ({ partition, table: { applied } }: Marked): Row => [partition, applied.epoch, applied.seq];

/**
 * The committed position of each partition. A position is valid only if the partition's log contains it.
 * @throws BrokenStore when the checksum does not match.
 */
export function readCommitMark(store: Pick<OrderedStore, 'get'>): ReadonlyMap<Partition, Position> {
  const bytes = store.get(COMMIT_MARK_KEY);
  const rows = bytes === undefined ? [] : (unseal(bytes, 'the commit mark') as readonly Row[]); // Written by `add`.
  return new Map(rows.map(([partition, epoch, seq]) => [partition, { epoch, seq }]));
}
