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
 *                                                           (`backup-throttle.ts`)
 *     PIAZZA SNAPSHOT SALVAGE partition name                SALVAGED: this damaged slave has the last replica, and READ
 *                                                           gives what is intact (`salvage.ts`); or OK
 *     PIAZZA SNAPSHOT CLOSE partition name                  OK
 *
 * A backup of a ring opens a snapshot at each owner, and sends `PIAZZA CUT backup`, which fixes all partitions at one
 * instant (`cut.ts`). That needs no checkpoint. Before the first READ, it names the positions of the cut's reply:
 *
 *     PIAZZA SNAPSHOT TAKE partition name partition seq …   TAKEN: READ shows these positions; or GONE
 *
 * The gateway routes by the name, or else by the partition. Replies on a link are ordered, so no command may wait for
 * the disk: READ replies WAIT instead, and the reader retries. AGAIN means that the page is only partly
 * built, and the reader must retry at once. GONE means that this slave does not own the partition, or that the snapshot
 * has ended. The reader then opens a new snapshot.
 *
 * Without a cut, too, the snapshot contains every write acknowledged before OPEN arrived: once ownership is confirmed,
 * those writes are in this slave's log, and the snapshot waits until the table is checkpointed to the end of that log.
 * A later change of owner does not affect this, unless the table is wiped.
 *
 * A snapshot uses disk space for records that change before they are read. So only a few may be open, and each ends
 * when its reader goes silent or the disk is nearly full.
 */
import { countOf } from '../../../redis/resp/parse/count.ts';
import { syntaxError, textOf, wrongArity } from '../../../redis/resp/errors.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { partitionIn, slotIn } from '../../../redis/resp/parse/partition-args.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key, type Partition } from '../../../common/ids.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { after, type Instant } from '../../../common/time.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import { isOwnerNow } from '../guards/authority.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import { isReplaceable, refusalForDamage } from '../guards/damage-replies.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { BackupThrottle } from './backup-throttle.ts';
import { badPlace } from '../scans/scan.ts';
import { type PartRequest, StoredSnapshot } from './stored-snapshot.ts';
import { StoredDatabases } from './stored-databases.ts';
import { Salvage } from './salvage.ts';
import { backupPageOf, GONE, type StoredPlace, WAIT } from './backup-page.ts';
import { scanStartOf, slotOf } from '../../../common/slot.ts';
import { checkpointAll, type Part, type SnapshotHost } from './open-snapshot.ts';
import { Cut } from './cut.ts';
import { snapshotNameOf, TOO_MANY_BACKUPS } from '../../../common/message/snapshot.ts';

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

const TAKEN = new Simple('TAKEN');
const SALVAGED = new Simple('SALVAGED');

type Link = Pick<Answering, 'context' | 'reply'>;

interface Snapshot {
  readonly name: string;
  readonly backup: string;
  readonly link: object;
  readonly openedAt: Instant;
  usedAt: Instant;
  /** Undefined until this slave's ownership is confirmed, or a cut is taken. */
  parts: Map<Partition, Part> | undefined;
  /** The snapshot of the store, once all parts are checkpointed. A cut has its own. */
  stored: StoredSnapshot | undefined;
  readonly cut: Cut;
  isCut: boolean;
  /** The partitions for which the reader has sent SALVAGE, each with whether the reply was SALVAGED. */
  readonly salvaged: Map<Partition, boolean>;
}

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
    link.reply(reply);
    this.#taken += 1;
    if (Array.isArray(reply))
      this.#throttle.made(from, this.#host.now(), this.#host.commandCount() - this.#taken);
  }

  #answer(link: Link, [arg = EMPTY, index, name, ...rest]: readonly Buffer[]): Reply {
    if (name === undefined) return wrongArity('piazza|snapshot');
    const partition = partitionIn(index, this.#partitions);
    if (partition instanceof Failure) return partition;
    switch (textOf(arg).toLowerCase()) {
      case 'open':
        return this.#begin(link, partition, textOf(name), rest);
      case 'read':
        return this.#read({ partition, database: link.context.database }, textOf(name), rest);
      case 'salvage':
        return this.#salvage(partition, textOf(name));
      case 'rest':
        return this.#rest(textOf(name));
      case 'take':
        return this.#takeCut(textOf(name), rest);
      case 'close':
        this.#end(textOf(name));
        return OK;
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
  }

  /** Answers REST. This also keeps the snapshot alive while the reader is blocked on writing the backup. */
  #rest(name: string): Reply {
    const now = this.#host.now();
    const snapshot = this.#open.get(name);
    if (snapshot !== undefined) snapshot.usedAt = now;
    return this.#throttle.leftMs(now);
  }

  /** Handles TAKE, which may be repeated if its reply is lost. */
  #takeCut(name: string, args: readonly Buffer[]): Reply {
    const seqs = seqsIn(args, this.#partitions);
    if (seqs === undefined) return syntaxError;
    const snapshot = this.#open.get(name);
    const parts = snapshot?.cut.partsAt(seqs);
    if (snapshot === undefined || parts === undefined) return GONE;
    const { state } = this.#host;
    if (state.host.damage !== undefined) return this.#refusalOf([...parts.values()]);
    // A late repetition of the cut must not change what is being read.
    state.cuts.delete(snapshot.backup);
    snapshot.parts = parts;
    snapshot.isCut = true;
    snapshot.usedAt = this.#host.now();
    return TAKEN;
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
    if (this.#open.size >= SNAPSHOTS_MAX) return tooMany;
    this.#count += 1;
    const now = this.#host.now();
    const name = snapshotNameOf(`${state.config.nonce}-${this.#count}`, state.config.self.slave);
    const times = { openedAt: now, usedAt: now };
    const snapshot: Snapshot = {
      name,
      backup,
      link,
      parts: undefined,
      stored: undefined,
      ...times,
      cut: new Cut(state),
      isCut: false,
      salvaged: new Map(),
    };
    this.#open.set(name, snapshot);
    state.cuts.set(backup, snapshot.cut);
    this.#host.whenSure((since) => {
      snapshot.parts ??= this.#ownedAmong(partitions, since);
    });
    return Buffer.from(name);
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
        table: replica.table,
        seq: replica.log.end.seq,
        time,
      });
    }
    // After a system suspend, leases may have expired although the local clock shows them as valid (P5).
    return this.#host.isAwake() ? parts : new Map<Partition, Part>();
  }

  #read(place: Pick<PartRequest, 'partition' | 'database'>, name: string, rest: readonly Buffer[]): Reply {
    const { partition } = place;
    const from = placeIn(rest, partition, this.#partitions);
    if (from === undefined) return badPlace;
    const snapshot = this.#open.get(name);
    if (snapshot === undefined) return GONE;
    snapshot.usedAt = this.#host.now();
    if (snapshot.parts === undefined) return WAIT;
    const { host } = this.#host.state;
    if (!snapshot.isCut && snapshot.stored === undefined && checkpointAll(this.#host, snapshot.parts))
      snapshot.stored = new StoredSnapshot(
        host.tables,
        Array.from(snapshot.parts.values(), ({ replica }) => replica),
      );
    const part = snapshot.parts.get(partition);
    if (part === undefined) return GONE;
    const asked = { time: part.time, memtables: part.memtables, ...place };
    if (snapshot.salvaged.get(partition) === true) return this.#salvagedPage(part, asked, from);
    const read = (): Reply => (part.stored ?? snapshot.stored)?.pageOf(asked, from, snapshot.usedAt) ?? WAIT;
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
    this.#host.state.cuts.delete(snapshot.backup);
    snapshot.stored?.close();
    snapshot.cut.close();
  }
}

/** `partition seq [partition seq …]` */
function seqsIn(args: readonly Buffer[], partitions: number | undefined): Map<Partition, number> | undefined {
  const seqs = new Map<Partition, number>();
  for (let at = 0; at < args.length; at += 2) {
    const partition = partitionIn(args[at], partitions);
    const seq = countOf(args[at + 1] ?? EMPTY, 0);
    if (partition instanceof Failure || seq === undefined) return undefined;
    seqs.set(partition, seq);
  }
  return seqs.size > 0 ? seqs : undefined;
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
