/**
 * Decides where each piece of a transaction runs in one attempt, and which keys are copied to the host.
 *
 * Invariant: all pieces that use a key run at one partition, in their order. So a piece runs at the host if it names a
 * copied key. Once anything is copied, so does every piece that may use keys without naming them.
 */
import type { Key, Partition } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { partitionOf, partitionOfKey, type Sharding } from '../../common/slot.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { piecesOf } from '../../redis/frontend/transactions/packed-commands.ts';
import type { Copy, Share } from '../../redis/keyspace/locks/steps.ts';
import { type Job, mayStray } from './job.ts';
import type { Piece } from './pieces.ts';
import { unknown } from '../refusal.ts';

/** What one partition does in an attempt. */
export interface Assignment {
  readonly partition: Partition;
  readonly pieces: Piece[];
  readonly wanted: Key[];
  readonly watches: number[];
}

export interface Plan {
  readonly host: Assignment;
  readonly others: readonly Assignment[];
  /** The keys that the host gets copies of. */
  readonly copied: KeyMap<Key>;
}

export interface Planned {
  readonly sharding: Sharding;
  readonly pieces: readonly Piece[];
  readonly job: Pick<Job, 'watches'>;
  readonly host: Partition;
  /** The keys that earlier attempts have needed, although no piece named them there. */
  readonly found: KeyMap<Key>;
  readonly isRead: boolean;
}

/** Pieces can pull each other to the host in a chain of any length. After this many passes, all run there. */
const PASSES_MAX = 4;

export function planOf(planned: Planned): Plan {
  const { sharding, pieces, job, host } = planned;
  const { hosted, copied } = hostedOf(planned);
  const assignments = new Map<Partition, Assignment>();
  const at = (partition: Partition): Assignment => {
    noteProgress();
    const assignment = assignments.get(partition) ?? { partition, pieces: [], wanted: [], watches: [] };
    assignments.set(partition, assignment);
    return assignment;
  };
  for (const piece of pieces) at(hosted.has(piece) ? host : (piece.partition ?? host)).pieces.push(piece);
  for (const key of copied.list()) at(partitionOfKey(key, sharding)).wanted.push(key);
  for (const { number, slot } of job.watches) at(partitionOf(slot, sharding.partitions)).watches.push(number);
  return {
    host: at(host),
    others: [...assignments.values()].filter(({ partition }) => partition !== host),
    copied,
  };
}

/** A change of functions has no keys, but applies to the calls that follow it (L12). */
const needsHost = ({ partition, keys, command }: Piece): boolean =>
  partition === undefined && (keys.length > 0 || command.spec.name === 'function');

function hostedOf({ sharding, pieces, host, found, isRead }: Planned): {
  readonly hosted: ReadonlySet<Piece>;
  readonly copied: KeyMap<Key>;
} {
  const hosted = new Set<Piece>();
  const copied = new KeyMap<Key>();
  const copy = (keys: readonly Key[]): void => {
    for (const key of keys) if (partitionOfKey(key, sharding) !== host) copied.set(key, key);
  };
  // A read without locks can check only the keys that the gateway knows (Y8).
  const hostsStraying = isRead || found.size > 0 || pieces.some(needsHost);
  const belongs = (piece: Piece): boolean =>
    needsHost(piece) ||
    (hostsStraying && mayStray(piece.command.spec)) ||
    piece.keys.some((key) => copied.has(key));
  copy(found.list());
  for (let pass = 1, before = -1; copied.size > before; pass += 1) {
    before = copied.size;
    for (const piece of pieces) {
      noteProgress();
      if (hosted.has(piece) || (pass <= PASSES_MAX && !belongs(piece))) continue;
      hosted.add(piece);
      copy(piece.keys);
    }
  }
  return { hosted, copied };
}

export const shareOf = (
  { partition, pieces, wanted, watches }: Assignment,
  copies: readonly Copy[] = [],
): Share => ({
  partition,
  commands: piecesOf(pieces.map(({ command }) => command)),
  wanted,
  watches,
  copies,
});

export function noteReplies({ pieces }: Assignment, replies: readonly Buffer[]): void {
  pieces.forEach((piece, place) => (piece.reply = replies[place] ?? unknown('invalid-reply')));
}
