/** Sends long replies to archivers in pieces, since a gateway waits only seconds for one reply. */
import { Failure, type Reply } from '../../../common/reply.ts';
import { after, type Instant } from '../../../common/time.ts';

const PIECE_BYTES = 4 << 20;

/**
 * The maximum number of replies kept, enough for the log and base backup reads of two archivers. Beyond that, the
 * oldest reply is evicted, and its archiver repeats the request.
 */
const KEPT_MAX = 4;
const UNREAD_MS = 30_000;

const forgotten = new Failure('ERR no such answer is kept any more');

interface Kept {
  readonly buffers: readonly Buffer[];
  readonly bytes: number;
  readAt: Instant;
}

export class ReplyPieces {
  readonly #kept = new Map<string, Kept>();

  /** Returns `[total length, name, first piece]`. */
  begin(name: string, buffers: readonly Buffer[], now: Instant): readonly Reply[] {
    const bytes = buffers.reduce((sum, { length }) => sum + length, 0);
    if (bytes > PIECE_BYTES) this.#kept.set(name, { buffers, bytes, readAt: now });
    const [oldest] = this.#kept.keys();
    if (oldest !== undefined && this.#kept.size > KEPT_MAX) this.#kept.delete(oldest);
    return [bytes, Buffer.from(name), pieceOf(buffers, 0)];
  }

  next(name: string, from: number, now: Instant): Reply {
    const kept = this.#kept.get(name);
    if (kept === undefined || !Number.isInteger(from) || from < 0) return forgotten;
    kept.readAt = now;
    if (from + PIECE_BYTES >= kept.bytes) this.#kept.delete(name);
    return pieceOf(kept.buffers, from);
  }

  forgetUnread(now: Instant): void {
    for (const [name, { readAt }] of this.#kept) if (now >= after(readAt, UNREAD_MS)) this.#kept.delete(name);
  }
}

function pieceOf(buffers: readonly Buffer[], from: number): Buffer {
  const slices: Buffer[] = [];
  let at = 0;
  for (const buffer of buffers) {
    if (at >= from + PIECE_BYTES) break;
    if (at + buffer.length > from)
      slices.push(buffer.subarray(Math.max(0, from - at), from + PIECE_BYTES - at));
    at += buffer.length;
  }
  return Buffer.concat(slices);
}
