/**
 * Serves an archiver's requests (`common/message/archive.ts`) for committed log entries, and for base backup records.
 *
 * Replies never wait, and the slave never waits for the archiver, which is not a member and may vanish at any time
 * (A6).
 */
import { lossEpochOf } from '../../../common/view.ts';
import { epoch } from '../../../common/ids.ts';
import {
  type ArchiveReply,
  decodeQuestion,
  type LogReply,
  type LogHead,
  type LogPosition,
  type Question,
} from '../../../common/message/archive.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { noView, syntaxError, textOf } from '../../../redis/resp/errors.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import { digestsOf } from '../../integrity/digests.ts';
import { encodeProposals, type Entry, entryBytes } from '../../log/entry.ts';
import type { Position } from '../../log/position.ts';
import { DATA_KEY_BYTES_MAX, isDataKey } from '../../log/store-layout.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { type Host, isAuthority, isOpen, type Replica } from '../../replication/replica.ts';
import { noteArchived } from '../../persistence/retention.ts';
import type { Timed } from '../../state.ts';
import { snapshotPart } from '../../tables/snapshot-part.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import { ReplyPieces } from './pieces.ts';
import { BackupThrottle } from './backup-throttle.ts';
import type { SnapshotHost } from './open-snapshot.ts';

/** The maximum log bytes per reply, since other clients wait while it is built. A single entry may be larger. */
const LOG_BYTES_MAX = 1 << 20;

const elsewhere = new Failure('ERR this is another slave, or another cluster');

type ArchiveHost = Omit<SnapshotHost, 'checkpoint' | 'whenSure'>;

interface ArchiveRead extends Omit<ArchiveReply, 'wall'> {
  readonly entries: readonly Entry[];
}

const NOTHING: ArchiveRead = { entries: [] };

export class ArchiveReads {
  readonly #host: ArchiveHost;
  readonly #pieces = new ReplyPieces();
  readonly #throttle = new BackupThrottle();
  /** The number of commands received from archivers. */
  #taken = 0;

  constructor(host: ArchiveHost) {
    this.#host = host;
  }

  /** `args`: what follows `PIAZZA ARCHIVE`. */
  answer([step = EMPTY, slave, arg = EMPTY, from]: readonly Buffer[]): Reply {
    const { view, config } = this.#host.state;
    const at = { now: this.#host.now(), wall: this.#host.wall() };
    this.#taken += 1;
    if (view === undefined) return noView;
    if (textOf(slave) !== config.self.slave) return elsewhere;
    if (isKeyword(step, 'more')) return this.#pieces.next(textOf(arg), Number(textOf(from)), at.now);
    const question = isKeyword(step, 'read') ? decodeQuestion(arg.toString()) : undefined;
    if (question === undefined) return syntaxError;
    if (question.cluster !== view.clusterId) return elsewhere;
    const { entries, ...found } = this.#find(question, at);
    const reply: ArchiveReply = { wall: at.wall, ...found };
    const name = `${config.nonce}-${this.#taken}`;
    return [Buffer.from(JSON.stringify(reply)), ...this.#pieces.begin(name, entries.map(entryBytes), at.now)];
  }

  /** To be called from time to time. */
  review(): void {
    this.#pieces.forgetUnread(this.#host.now());
  }

  #find({ log, part, keep }: Question, at: Timed): ArchiveRead {
    if (keep !== undefined) noteArchived(this.#host.state, keep, at.now);
    if (log !== undefined) return this.#log(log.after, Math.min(log.bytes, LOG_BYTES_MAX), at);
    return part === undefined ? NOTHING : this.#part(part, at);
  }

  #log(positions: readonly LogPosition[], bytesMax: number, at: Timed): ArchiveRead {
    const { replicas, host } = this.#host.state;
    // Count this request as activity, so that leases are renewed. Without a lease, the owner of an idle partition could
    // not report where its log ends.
    this.#host.tellUse(at.now);
    const entries: Entry[] = [];
    let left = bytesMax;
    const log = positions.map((position): LogReply => {
      const { partition } = position;
      const replica = replicas[partition];
      if (replica === undefined) return { partition, isFound: false, hasMore: false, bytes: 0, clock: 0 };
      const found = committedAfter(replica, positionOf(position), left, host);
      const bytes = found?.reduce((sum, { length }) => sum + length, 0) ?? 0;
      addAll(entries, found ?? []);
      left -= bytes;
      const isFound = found !== undefined;
      const hasMore = isFound && position.seq + found.length < replica.committed;
      return {
        partition,
        isFound,
        hasMore,
        bytes,
        clock: ownersTime(replica, at),
        head: headOf(replica, at),
      };
    });
    // After a system suspend, leases may have expired although the local clock shows them as valid (P5).
    return { entries, log: this.#host.isAwake() ? log : log.map(({ head: _, ...rest }) => rest) };
  }

  /**
   * Reads part of a base backup. Only a serving owner may: another replica may have records that are newer than its
   * table's log position (A4).
   */
  #part({ from, after }: NonNullable<Question['part']>, at: Timed): ArchiveRead {
    const { replicas, host } = this.#host.state;
    const replica = replicas[from.partition];
    const place = after === undefined ? undefined : Buffer.from(after, 'base64');
    if (replica === undefined || !isOpen(replica) || host.damage !== undefined || !isPlace(place))
      return NOTHING;
    const { partition, table } = replica;
    if (table.applied.seq < from.seq || !hasPosition(replica, positionOf(from), host)) return NOTHING;
    const read = unlessBroken(host, table, () => snapshotPart(host.tables, table, place, host.pace.part));
    if (read === undefined) return NOTHING;
    const effects = read.records.map(({ key, stored }) => ({ kind: 'put', key, ...stored }) as const);
    const { applied, stamp } = table;
    const entries = encodeProposals([
      { partition, ...applied, previousEpoch: applied.epoch, stamp, effects },
    ]);
    const now = this.#host.now();
    this.#throttle.made(at.now, now, this.#host.commandCount() - this.#taken);
    return { entries, part: { next: read.next?.toString('base64'), restMs: this.#throttle.leftMs(now) } };
  }
}

const positionOf = ({ epoch: number, seq }: LogPosition): Position => ({ epoch: epoch(number), seq });

const isPlace = (place: Buffer | undefined): boolean =>
  place === undefined || (isDataKey(place) && place.length <= DATA_KEY_BYTES_MAX);

const hasPosition = (replica: Replica, position: Position, { backlog }: Host): boolean =>
  replica.log.has(position) || backlog?.has(replica, position) === true;

/** The committed entries after `position`, or undefined if this log does not continue from there (A1). */
function committedAfter(
  replica: Replica,
  position: Position,
  bytes: number,
  host: Host,
): readonly Entry[] | undefined {
  const { log, committed } = replica;
  if (log.has(position)) return bytes > 0 ? log.between(position.seq, committed, bytes) : [];
  // Checking the position's epoch needs a disk read, so it waits until entries are actually requested.
  if (bytes <= 0) return (host.backlog?.nextBytes(replica, position.seq) ?? 0) > 0 ? [] : undefined;
  const earlier = host.backlog?.after(replica, position.seq, bytes);
  return earlier?.[0]?.previousEpoch === position.epoch ? earlier : undefined;
}

function headOf(replica: Replica, at: Timed): LogHead | undefined {
  if (!isAuthority(replica, at.now)) return undefined;
  const { epoch: last, seq } = replica.table.applied;
  const { aheadMs } = timeOf(ownersTime(replica, at), at.wall);
  const checksum = digestsOf(replica)[0]?.digests.at(-1);
  return { epoch: last, seq, since: lossEpochOf(replica.configuration), aheadMs, checksum };
}
