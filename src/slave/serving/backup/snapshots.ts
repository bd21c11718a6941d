/**
 * The commands with which a backup client (the reader) takes a snapshot of a partition that this slave owns (leads),
 * and reads it page by page. On OPEN, the other replicas first confirm that this slave is still the owner. The table
 * below shows each command and its replies; WAIT, AGAIN and GONE are explained further down.
 *
 *     OPEN ─► others confirm the owner ─► what is committed now is checkpointed ─► the store's snapshot ─► a page for each READ
 *
 *     PIAZZA SNAPSHOT OPEN partition backup [partition …]   the snapshot's name
 *     PIAZZA SNAPSHOT READ partition name slot [key [element]]
 *                                                           a page from this slot on, after this key, or from this element of
 *                                                           the key on; WAIT; AGAIN; or GONE. Covers one database (`PIAZZA IN`)
 *     PIAZZA SNAPSHOT REST partition name                   for how many milliseconds nothing should be read
 *     (`backup-throttle.ts`) PIAZZA SNAPSHOT SALVAGE partition name                SALVAGED: this damaged slave has the
 *     last replica, and READ
 *                                                           gives what is intact (`salvage.ts`); or OK
 *     PIAZZA SNAPSHOT CLOSE partition name                  OK
 *
 * For a backup of all slaves at one instant, writes are paused briefly (`pause.ts`). FILL checkpoints the tables in
 * advance, HOLD pauses the writes, and TAKE takes the snapshot and resumes them. These commands come between OPEN and
 * the first READ:
 *
 *     PIAZZA SNAPSHOT FILL partition name                   FILLED: a pause would be short; WAIT; or GONE
 *     PIAZZA SNAPSHOT HOLD partition name                   HELD: no write is answered from now on; or why not
 *     PIAZZA SNAPSHOT TAKE partition name                   TAKEN: the pause was held until now, and is over; or why not
 *
 * Once a cross-partition transaction has written to a partition, READ needs either that pause or a barrier
 * (`barrier-commands.ts`), unless the reader salvages. A reader asks in advance:
 *
 *     PIAZZA SNAPSHOT PARTICIPATED partition -              1 if that holds for any partition at this slave, or 0
 *
 * The partition is the first argument, since the gateway routes by it. Replies on a link are ordered, so only HOLD may
 * wait for the disk; the other commands reply WAIT, and the reader retries. AGAIN means that the page is only partly
 * built, and the reader must retry at once. GONE means that this slave does not own the partition, or that the snapshot
 * has ended. The reader then opens a new snapshot.
 *
 * The snapshot contains every write acknowledged before OPEN arrived: once ownership is confirmed, those writes are in
 * this slave's log, and the snapshot waits until the table is checkpointed to the end of that log. A later change of
 * owner does not affect this, unless the table is wiped.
 *
 * A snapshot uses disk space for records that change before they are read. So only a few may be open, and each ends
 * when its reader goes silent or the disk is nearly full.
 */
import { countOf } from '../../../redis/resp/parse/count.ts';
import { textOf, wrongArity } from '../../../redis/resp/errors.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { partitionIn, slotIn } from '../../../redis/resp/parse/partition-args.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key, type Partition } from '../../../common/ids.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { after, type Instant } from '../../../common/time.ts';
import { isAuthority, isOpen } from '../../replication/replica.ts';
import { isOwnerNow } from '../requests/authority.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import { isReplaceable, refusalForDamage } from '../requests/damage-replies.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { isHeldNow, TOO_SHORT } from './pause.ts';
import { BackupThrottle } from './backup-throttle.ts';
import { badPlace, GONE, type StoredPlace, WAIT } from '../reads/scan.ts';
import { type PartRequest, StoredSnapshot } from './stored-snapshot.ts';
import { StoredDatabases } from './stored-databases.ts';
import { Salvage } from './salvage.ts';
import { backupPageOf } from './backup-page.ts';
import { scanStartOf, slotOf } from '../../../common/slot.ts';
import {
  checkpointAll,
  type Link,
  no,
  type Part,
  type Snapshot,
  type SnapshotHost,
  TAKEN,
} from './open-snapshot.ts';
import { capture, liftIfBroken, quiesce, release } from './barrier-commands.ts';
import { hasLocks, hasParticipated } from './lock-barrier.ts';
import { NEEDS_BARRIER, TOO_MANY_BACKUPS } from '../../../common/message/snapshot.ts';

/**
 * The maximum number of open snapshots. Saving an RDB file also reads from a snapshot, so this lets all servers of a
 * three-server cluster save at once while one backup is running.
 */
const SNAPSHOTS_MAX = 4;
/**
 * A snapshot's maximum lifetime. A partition must be read from a single snapshot, so this must outlast a slow read of
 * the largest partition.
 */
const LIFE_MS = 48 * 3_600_000;
/** A snapshot ends after this long without use, since a reader may leave without closing it. */
const UNREAD_MS = 60_000;

const BACKUP = /^[0-9a-f]{16}$/;

const badBackup = new Failure('ERR a backup is named by 16 hex digits');
const tooMany = new Failure(`ERR ${TOO_MANY_BACKUPS}`);
const nearlyFull = new Failure('ERR a slave has too little free disk space for a backup');
const needsBarrier = new Failure(`ERR ${NEEDS_BARRIER}`);

const FILLED = new Simple('FILLED');
const HELD = new Simple('HELD');
const SALVAGED = new Simple('SALVAGED');

export class Snapshots {
  readonly #host: SnapshotHost;
  readonly #open = new Map<string, Snapshot>();
  #count = 0;
  readonly #throttle = new BackupThrottle();
  /** The number of `PIAZZA SNAPSHOT` commands received. */
  #taken = 0;

  constructor(host: SnapshotHost) {
    this.#host = host;
  }

  get #partitions(): number | undefined {
    return this.#host.state.view?.settings.partitions;
  }

  /** Answers `PIAZZA SNAPSHOT …`. The snapshot ends with its link. */
  take(link: Link, args: readonly Buffer[]): void {
    const from = this.#host.now();
    const reply = this.#answer(link, args);
    if (reply !== 'later') link.reply(reply);
    this.#taken += 1;
    if (Array.isArray(reply))
      this.#throttle.made(from, this.#host.now(), this.#host.commandCount() - this.#taken);
  }

  #answer(link: Link, [arg = EMPTY, index, name, ...rest]: readonly Buffer[]): Reply | 'later' {
    if (name === undefined) return wrongArity('piazza|snapshot');
    const partition = partitionIn(index, this.#partitions);
    if (partition instanceof Failure) return partition;
    const subcommand = textOf(arg).toLowerCase();
    switch (subcommand) {
      case 'open':
        return this.#begin(link, partition, textOf(name), rest);
      case 'read':
        return this.#read({ partition, database: link.database }, textOf(name), rest);
      case 'salvage':
        return this.#salvage(partition, textOf(name));
      case 'rest':
        return this.#rest(textOf(name));
      case 'participated':
        return Number(this.#host.state.replicas.some(hasParticipated));
      case 'close':
        this.#end(textOf(name));
        return OK;
      default:
        return this.#answerJoint(link, subcommand, textOf(name), rest);
    }
  }

  /** Answers the commands by which all slaves take their snapshots together. */
  #answerJoint(link: Link, subcommand: string, name: string, rest: readonly Buffer[]): Reply | 'later' {
    switch (subcommand) {
      case 'fill':
        return this.#checkpoint(name);
      case 'hold':
        return this.#hold(link, name);
      case 'take':
        return this.#takeHeld(name);
      case 'quiesce':
        return quiesce(this.#host, this.#open.get(name), rest);
      case 'capture':
        return capture(this.#host, this.#open.get(name));
      case 'release':
        return release(this.#host, this.#open.get(name));
      default:
        return wrongArity('piazza|snapshot');
    }
  }

  closed(link: object): void {
    for (const { name, link: its } of this.#open.values()) if (its === link) this.#end(name);
  }

  /** Ends old or idle snapshots, and all snapshots if disk space is low. Call it periodically. */
  review(): void {
    if (this.#open.size === 0) return;
    const now = this.#host.now();
    const { isLowOnSpace } = this.#host.state.host;
    for (const { name, openedAt, usedAt } of this.#open.values()) {
      const isOver = now >= after(openedAt, LIFE_MS);
      if (isLowOnSpace || isOver || now >= after(usedAt, UNREAD_MS)) this.#end(name);
    }
    for (const snapshot of this.#open.values()) liftIfBroken(this.#host, snapshot);
  }

  /** Reports that a snapshot's pause is held or, if `why` is given, broken. */
  paused(name: string, why: string | undefined): void {
    const snapshot = this.#open.get(name);
    if (snapshot === undefined) return;
    snapshot.why = why;
    snapshot.held?.answer(why === undefined ? HELD : no(this.#host.state, why));
    snapshot.held = undefined;
  }

  /** Answers REST. This also keeps the snapshot alive while the reader is blocked on writing the backup. */
  #rest(name: string): Reply {
    const now = this.#host.now();
    const snapshot = this.#open.get(name);
    if (snapshot !== undefined) snapshot.usedAt = now;
    return this.#throttle.leftMs(now);
  }

  #checkpoint(name: string): Reply {
    const snapshot = this.#open.get(name);
    if (snapshot === undefined) return GONE;
    const { parts, size } = snapshot;
    const now = this.#host.now();
    snapshot.usedAt = now;
    if (parts === undefined) return WAIT;
    if (this.#host.state.host.damage !== undefined) return this.#refusalOf([...parts.values()]);
    const isReady = checkpointAll(this.#host, parts);
    const replicas = Array.from(parts.values(), ({ replica }) => replica);
    // A partition that was handed over since OPEN could still be read here, but its writes cannot be paused.
    if (parts.size < size || !replicas.every(isOpen)) return GONE;
    // A paused snapshot is valid only while this slave holds its ownership leases, so renew them before the pause.
    this.#host.tellUse(now);
    return isReady && replicas.every((replica) => isAuthority(replica, now)) ? FILLED : WAIT;
  }

  /** Handles HOLD. The reply comes within `PAUSE_MS`. */
  #hold(link: Link, name: string): Reply | 'later' {
    const snapshot = this.#open.get(name);
    if (snapshot?.parts === undefined || snapshot.held !== undefined || snapshot.isExact) return GONE;
    snapshot.held = link.defer();
    this.#host.submit({ kind: 'pause', name, partitions: [...snapshot.parts.keys()] });
    return 'later';
  }

  /** Handles TAKE, which may be repeated if its reply is lost. */
  #takeHeld(name: string): Reply {
    const snapshot = this.#open.get(name);
    if (snapshot?.parts === undefined) return GONE;
    if (snapshot.isExact) return TAKEN;
    const now = this.#host.now();
    const isLocked = [...snapshot.parts.values()].some(({ replica }) =>
      hasLocks(replica, snapshot.barrier?.lost),
    );
    if (isLocked) snapshot.why = 'was in the middle of a transaction';
    const isHeld = !isLocked && isHeldNow(this.#host.state, name, now) && this.#host.isAwake();
    if (isHeld) {
      snapshot.stored?.store.close();
      snapshot.stored = new StoredSnapshot(this.#host.state.host.tables, snapshot.parts.values());
      snapshot.isExact = true;
      snapshot.usedAt = now;
    }
    this.#host.submit({ kind: 'resume', name });
    return isHeld ? TAKEN : no(this.#host.state, snapshot.why ?? TOO_SHORT);
  }

  /** Handles OPEN. A backup has one snapshot per slave, so an OPEN repeated after a lost reply replaces the first. */
  #begin(link: object, first: Partition, backup: string, others: readonly Buffer[]): Reply {
    const { state } = this.#host;
    if (!BACKUP.test(backup)) return badBackup;
    const partitions = [first];
    for (const index of others) {
      const partition = partitionIn(index, this.#partitions);
      if (partition instanceof Failure) return partition;
      partitions.push(partition);
    }
    for (const one of this.#open.values()) if (one.backup === backup) this.#end(one.name);
    if (state.host.isLowOnSpace) return nearlyFull;
    if (this.#open.size >= SNAPSHOTS_MAX) this.#endTransferred();
    if (this.#open.size >= SNAPSHOTS_MAX) return tooMany;
    this.#count += 1;
    const now = this.#host.now();
    const name = `${state.config.nonce}-${this.#count}`;
    const times = { openedAt: now, usedAt: now };
    const snapshot: Snapshot = {
      name,
      backup,
      link,
      size: partitions.length,
      parts: undefined,
      stored: undefined,
      ...times,
      held: undefined,
      why: undefined,
      isExact: false,
      salvaged: new Map(),
    };
    this.#open.set(name, snapshot);
    this.#host.whenSure((since) => {
      snapshot.parts = this.#ownedAmong(partitions, since);
    });
    return Buffer.from(name);
  }

  /**
   * Ends snapshots whose partitions have all been reconfigured, since their CLOSE may have been routed to a new owner.
   */
  #endTransferred(): void {
    const { replicas } = this.#host.state;
    for (const { name, parts } of this.#open.values()) {
      const isKept = ([partition, { replica, role }]: [Partition, Part]): boolean =>
        replicas[partition] === replica && replica.role === role;
      if (parts !== undefined && ![...parts].some(isKept)) this.#end(name);
    }
  }

  #ownedAmong(partitions: readonly Partition[], since: Instant): Map<Partition, Part> {
    const now = this.#host.now();
    const wall = this.#host.wall();
    const parts = new Map<Partition, Part>();
    for (const partition of partitions) {
      const replica = this.#host.state.replicas[partition];
      if (replica === undefined || !isOwnerNow(replica, now, since)) continue;
      const time = timeOf(ownersTime(replica, { now, wall }), wall);
      parts.set(partition, {
        replica,
        role: replica.role,
        table: replica.table,
        seq: replica.log.end.seq,
        time,
      });
    }
    // After a system suspend, leases may have expired although the local clock shows them as valid (P5).
    return this.#host.isAwake() ? parts : new Map<Partition, Part>();
  }

  #read(place: Omit<PartRequest, 'time'>, name: string, rest: readonly Buffer[]): Reply {
    const { partition } = place;
    const from = placeIn(rest, partition, this.#partitions);
    if (from === undefined) return badPlace;
    const snapshot = this.#open.get(name);
    if (snapshot === undefined) return GONE;
    snapshot.usedAt = this.#host.now();
    if (snapshot.parts === undefined) return WAIT;
    const { host } = this.#host.state;
    if (snapshot.stored === undefined && checkpointAll(this.#host, snapshot.parts))
      snapshot.stored = new StoredSnapshot(host.tables, snapshot.parts.values());
    const part = snapshot.parts.get(partition);
    if (part === undefined) return GONE;
    const asked = { time: part.time, ...place };
    if (snapshot.salvaged.get(partition) === true) return this.#salvagedPage(part, asked, from);
    const read = (): Reply => storedPage(snapshot, asked, from);
    const page = host.damage === undefined ? unlessBroken(host, part.table, read) : undefined;
    return page ?? this.#refusalOf([part], snapshot.salvaged.has(partition));
  }

  /** Handles SALVAGE, which must precede the partition's first READ. If damage is found later, READ answers GONE. */
  #salvage(partition: Partition, name: string): Reply {
    const { state } = this.#host;
    const replica = state.replicas[partition];
    const isNeeded =
      state.host.damage !== undefined && replica !== undefined && !isReplaceable(state, replica);
    this.#open.get(name)?.salvaged.set(partition, isNeeded);
    return isNeeded ? SALVAGED : OK;
  }

  #salvagedPage(part: Part, asked: PartRequest, from: StoredPlace): Reply {
    if (part.replica.table !== part.table) return GONE;
    if (part.table.applied.seq < part.seq) return WAIT;
    const store = (part.salvage ??= new Salvage(this.#host.state.host.tables, part.table));
    const databases = (part.databases ??= new StoredDatabases(store, part.table.id, part.table.databaseMap));
    return backupPageOf({ store, id: part.table.id, check: undefined, databases, ...asked }, from);
  }

  /**
   * The reply of a slave with damaged data. After GONE, the reader starts over at the next owner, or sends SALVAGE to
   * read what is still intact here.
   */
  #refusalOf(parts: readonly Part[], maySalvage = false): Reply {
    const { state } = this.#host;
    const last = parts.find(({ replica }) => !isReplaceable(state, replica));
    return last === undefined || maySalvage ? GONE : refusalForDamage(state, last.replica);
  }

  #end(name: string): void {
    const snapshot = this.#open.get(name);
    if (snapshot === undefined) return;
    this.#open.delete(name);
    snapshot.stored?.store.close();
    snapshot.held?.answer(GONE);
    const isPaused = snapshot.held !== undefined || this.#host.state.pauses.has(name);
    if (isPaused || snapshot.barrier !== undefined) this.#host.submit({ kind: 'resume', name });
  }
}

function storedPage(snapshot: Snapshot, asked: PartRequest, from: StoredPlace): Reply {
  const { stored, isExact, barrier, salvaged, usedAt } = snapshot;
  if (stored === undefined) return WAIT;
  const isAllowed = isExact || barrier?.stage === 'released' || salvaged.has(asked.partition);
  return stored.hasParticipated && !isAllowed ? needsBarrier : stored.pageOf(asked, from, usedAt);
}

/** `slot [key [element]]` */
export function placeIn(
  [slotArg, after, elementArg]: readonly Buffer[],
  partition: Partition,
  partitions: number | undefined,
): StoredPlace | undefined {
  // A key alone says where to go on. Under a slot rule, the slot that comes with it may be of another partition.
  const slot = after === undefined ? slotIn(slotArg, partition, partitions) : slotOf(key(after));
  const element = elementArg === undefined ? 0 : countOf(elementArg, 0);
  if (slot === undefined || element === undefined || (after?.length ?? 0) > KEY_BYTES_MAX) return undefined;
  return { slot: scanStartOf(slot, partitions), after: after && key(after), element };
}
