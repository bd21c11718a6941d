/**
 * Linearizable ("strong") reads at every member of a partition, after CRAQ (Terrace and Freedman, USENIX ATC 2009).
 *
 *     no uncommitted entry touches the key    clean: the read is answered at once
 *     one does                                dirty: the member that is the first to know is asked how far the log is
 *                                             committed, and the read is answered from what is committed then
 *
 * The protocol determines which member learns of commits first; in a chain it is the tail. Any write that a client has
 * seen, or had acknowledged, is in every member's log. So a clean key has its latest version here, unless this member
 * has been removed. Live leases from all other members rule that out; they are checked after the read (P4).
 *
 * The reply to a commit query is valid only for its own epoch, and only for reads that arrived before the query was
 * sent.
 */
import { DATABASE_MAP_KEY, FLUSH_KEY } from '../../redis/keyspace/database-map.ts';
import { isOfTransaction, type Key, type SlaveId } from '../../common/ids.ts';
import { after, type Instant } from '../../common/time.ts';
import type { Configuration } from '../../common/view.ts';
import { effectsOf } from '../log/entry.ts';
import { advance } from './history.ts';
import type { CommitItem, EpochItem } from '../peers/messages.ts';
import type { PendingRead, Sent, StrongReads } from './protocol.ts';
import { type Host, isConfirmed, isFenced, isInSync, isCaughtUp, type Replica } from './replica.ts';

/** The retry interval of a commit query. A frame may have been lost, or the member to ask may have changed. */
const ASK_AGAIN_MS = 50;

/** How much of the log one read may search for its keys. */
const LOOKED_THROUGH_BYTES = 4 << 10;

export class CraqReads implements StrongReads<Replica, Host> {
  readonly #firstToKnow: (configuration: Configuration) => SlaveId | undefined;

  /** `firstToKnow`: the member of a configuration that is the first to know what is committed. */
  constructor(firstToKnow: (configuration: Configuration) => SlaveId | undefined) {
    this.#firstToKnow = firstToKnow;
  }

  isCurrent(replica: Replica, keys: readonly Key[], host: Host): boolean {
    return this.#knowsFirst(replica, host) || !isDirty(replica, keys);
  }

  ask(replica: Replica, read: PendingRead<Host>, host: Host): void {
    replica.reads.waiting.push(read);
    answerReads(replica, host);
    if (replica.reads.waiting.length > 0) this.#query(replica, host);
  }

  /** Asks again if no reply has come. */
  onTick(replica: Replica, host: Host): void {
    const { waiting, askedAt } = replica.reads;
    if (waiting.length > 0 && host.now >= after(askedAt, ASK_AGAIN_MS)) this.#query(replica, host);
  }

  onQuery(replica: Replica, { from, sentAt }: Sent, { partition, epoch }: EpochItem, host: Host): void {
    const isAsked = this.#knowsFirst(replica, host) && replica.configuration.epoch === epoch;
    if (!isAsked || !isInSync(replica) || isFenced(replica)) return;
    host.out.version(from, sentAt, { partition, epoch, committed: replica.committed });
  }

  onVersion(replica: Replica, askedAt: number, { epoch, committed }: CommitItem, host: Host): void {
    if (replica.configuration.epoch !== epoch || isFenced(replica) || !isInSync(replica)) return;
    advance(replica, Math.min(committed, replica.durable), host);
    answerReads(replica, host, askedAt);
  }

  /**
   * Whether this member's commit position is authoritative. It must be the member that learns of commits first. A
   * follower must also have committed the log of its last catch-up, and an owner must be serving. Before that, former
   * members may have shown clients entries that this member does not know to be committed.
   */
  #knowsFirst({ configuration, role, committed }: Replica, { self }: Host): boolean {
    if (this.#firstToKnow(configuration) !== self.slave) return false;
    return role.kind === 'owner'
      ? role.phase === 'open'
      : role.kind === 'follower' && committed >= role.caughtUpTo;
  }

  #query(replica: Replica, host: Host): void {
    const { partition, configuration, reads } = replica;
    const first = this.#firstToKnow(configuration);
    if (first === undefined || first === host.self.slave) return;
    reads.askedAt = host.now;
    host.out.query(first, host.now, { partition, epoch: configuration.epoch });
  }
}

/** Whether a follower may answer a strong read that came at `since` (W5). */
export const mayReadStrongly = (replica: Replica, now: Instant, since: Instant): boolean =>
  isCaughtUp(replica) && (now < replica.authorityUntil || isConfirmed(replica, since));

/**
 * Whether an uncommitted entry may touch one of the keys, or any key if `named` is empty. The owner tracks uncommitted
 * keys. A follower searches only a little of its log, since assuming "dirty" is always safe. A seal may name
 * any key (Y5).
 */
function isDirty({ role, log, committed, prepared, table }: Replica, named: readonly Key[]): boolean {
  if (log.end.seq === committed) return false;
  const map = table.databaseMap;
  if (named.length === 0 || map === undefined) return true;
  const keys = [DATABASE_MAP_KEY, FLUSH_KEY, ...named.map((key) => map.storedKey(key))];
  if (role.kind === 'owner') return keys.some((key) => prepared.has(key));
  let bytes = 0;
  for (let entry = log.entryAt(committed + 1); entry !== undefined; entry = log.entryAt(entry.seq + 1)) {
    bytes += entry.length;
    if (
      bytes > LOOKED_THROUGH_BYTES ||
      effectsOf(entry).some(({ key }) => keys.includes(key) || isOfTransaction(key))
    )
      return true;
  }
  return false;
}

/**
 * Answers waiting reads in order. A read is ready once everything logged before it is committed, or once a commit query
 * sent after its arrival is answered. `heardAt` is the send time of the answered query.
 */
export function answerReads(replica: Replica, host: Host, heardAt = -1): void {
  const { waiting } = replica.reads;
  for (let first = waiting.at(0); first !== undefined; first = waiting.at(0)) {
    if (first.seq > replica.committed && first.at > heardAt) return;
    const reply = first.read(host);
    if (reply === 'later') return;
    waiting.shift();
    host.out.answer(first.ticket, reply);
  }
}
