/**
 * Reads a base backup: all records, in parts that are read at different moments. Replaying the log from before the
 * first part makes them consistent, just as when a new replica is built (A4). So no snapshot is needed, and after a
 * failover reading continues at the partition's new owner.
 */
import type { Question } from '../common/message/archive.ts';
import { entriesIn } from './entries.ts';
import { ArchiveError } from './error.ts';
import type { Exchange, LogTailer } from './log-tailer.ts';
import type { Track } from './objects.ts';

export class BaseReader {
  /** Where the base backup's log begins in each partition. */
  readonly tracks: readonly Track[];
  /** For each partition, the log sequence number as of which its newest part was read. */
  readonly highest: number[];
  /** The partition being read. */
  partition = 0;
  readonly #tailer: LogTailer;
  #after: string | undefined;
  /** When the last part arrived. */
  #readAt = 0;

  /** Must be constructed right after a log segment is closed (`LogTailer.cut`). */
  constructor(tailer: LogTailer) {
    this.#tailer = tailer;
    this.tracks = [...tailer.tracks];
    this.highest = this.tracks.map(({ seq }) => seq);
  }

  get isRead(): boolean {
    return this.partition === this.tracks.length;
  }

  /** The earliest time that this base backup can restore. Undefined until the log has caught up with all parts. */
  get usableAt(): number | undefined {
    const { tracks } = this.#tailer;
    if (!this.isRead || tracks.some(({ seq }, at) => seq < (this.highest[at] ?? 0))) return undefined;
    // Wait until each partition's log is archived past the time of the last part. An operator may have reset a lost
    // partition to empty while its parts were read, and only reading its log reveals that.
    if (tracks.some(({ complete }) => complete < this.#readAt)) return undefined;
    return tracks.reduce((latest, { time }) => Math.max(latest, time), this.#readAt);
  }

  /** The next request, or undefined if there is no slave to ask now. */
  next(): { readonly slave: string; readonly question: Question } | undefined {
    const { partition } = this;
    const { cluster, tracks, routes } = this.#tailer;
    const slave = routes.slaveOf(partition);
    const track = tracks[partition];
    if (slave === undefined || track === undefined) return undefined;
    const from = { partition, epoch: track.epoch, seq: track.seq };
    return { slave, question: { cluster, part: { from, after: this.#after } } };
  }

  /** Handles the reply to the last request. Returns whether it contains a part. */
  onReply({ reply: { part }, entries, heardAt }: Exchange): boolean {
    if (part === undefined) return false;
    const { partition } = this;
    const [entry, ...more] = entriesIn(entries);
    if (entry?.partition !== partition || more.length > 0)
      throw new ArchiveError(`a part of partition ${partition} is not what was asked for`);
    this.highest[partition] = Math.max(this.highest[partition] ?? 0, entry.seq);
    this.#readAt = Math.max(this.#readAt, heardAt);
    this.#after = part.next;
    if (part.next === undefined) this.partition += 1;
    return true;
  }
}
