/**
 * An incremental parser for what a Redis master sends to its replica.
 *
 *     replies to the handshake ─┬─ +CONTINUE [id] ─────────────────────────────────────┬─ the stream
 *                               └─ +FULLRESYNC id offset ─┬─ $length, the dump ────────┤
 *                                                         └─ $EOF:mark, the dump, mark ┘
 *
 * The master may send bare newlines as keep-alives before any line.
 */
import { quoted } from '../../common/text/quoted.ts';
import { EMPTY } from '../../common/util/empty.ts';

export type Received =
  /** A reply other than +FULLRESYNC or +CONTINUE. `error` is undefined on success. */
  | { readonly kind: 'reply'; readonly error: string | undefined }
  | { readonly kind: 'full-resync'; readonly replicationId: string; readonly offset: number }
  | { readonly kind: 'continue'; readonly replicationId: string | undefined }
  | { readonly kind: 'dump'; readonly bytes: Buffer }
  | { readonly kind: 'dump-end' }
  | { readonly kind: 'stream'; readonly bytes: Buffer }
  /** Unparsable input, which ends the reading. `line` is quoted. */
  | { readonly kind: 'unknown'; readonly line: string };

type State =
  | { readonly kind: 'replies' | 'dump-head' | 'stream' | 'broken' }
  | { readonly kind: 'counted'; readonly left: number }
  | { readonly kind: 'marked'; readonly mark: Buffer };

const LINE_BYTES_MAX = 4_096;
const SHOWN_BYTES_MAX = 60;
const MARK_BYTES = 40;

export class SyncReader {
  #state: State = { kind: 'replies' };
  #rest: Buffer = EMPTY;

  *push(chunk: Buffer): Generator<Received> {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    for (let next = this.#next(); next !== undefined; next = this.#next()) yield next;
  }

  #next(): Received | undefined {
    const state = this.#state;
    if (state.kind === 'counted') return this.#counted(state.left);
    if (state.kind === 'marked') return this.#marked(state.mark);
    if (state.kind === 'broken' || this.#rest.length === 0) return undefined;
    return state.kind === 'stream' ? { kind: 'stream', bytes: this.#take(Infinity) } : this.#line();
  }

  #line(): Received | undefined {
    const start = this.#rest.findIndex((byte) => byte !== 0x0a);
    this.#take(start === -1 ? Infinity : start);
    const end = this.#rest.indexOf('\r\n');
    if (end === -1) return this.#rest.length > LINE_BYTES_MAX ? this.#unknown(this.#rest) : undefined;
    const line = this.#take(end + 2).subarray(0, end);
    const text = line.toString('latin1');
    if (text.startsWith('-')) return { kind: 'reply', error: text.slice(1).replaceAll(/[^ -~]/g, '?') };
    if (this.#state.kind === 'replies') return this.#reply(text) ?? this.#unknown(line);
    const [, length, mark] = /^\$(?:(\d{1,15})|EOF:(.{40}))$/s.exec(text) ?? [];
    if (mark !== undefined) this.#state = { kind: 'marked', mark: Buffer.from(mark, 'latin1') };
    else if (length !== undefined) this.#state = { kind: 'counted', left: Number(length) };
    else return this.#unknown(line);
    return this.#next();
  }

  #reply(text: string): Received | undefined {
    if (text === '+OK' || text === '+PONG') return { kind: 'reply', error: undefined };
    const [, replicationId, offset] = /^\+FULLRESYNC ([0-9a-f]{40}) (\d{1,15})$/.exec(text) ?? [];
    if (replicationId !== undefined) {
      this.#state = { kind: 'dump-head' };
      return { kind: 'full-resync', replicationId, offset: Number(offset) };
    }
    const resumed = /^\+CONTINUE(?: ([0-9a-f]{40}))?$/.exec(text);
    if (resumed === null) return undefined;
    this.#state = { kind: 'stream' };
    return { kind: 'continue', replicationId: resumed[1] };
  }

  #counted(left: number): Received | undefined {
    if (left === 0) return this.#endDump();
    const bytes = this.#take(left);
    this.#state = { kind: 'counted', left: left - bytes.length };
    return bytes.length === 0 ? undefined : { kind: 'dump', bytes };
  }

  /** Reads a dump that ends with an EOF mark. Trailing bytes that could be the start of the mark stay buffered. */
  #marked(mark: Buffer): Received | undefined {
    const at = this.#rest.indexOf(mark);
    if (at === 0) {
      this.#take(MARK_BYTES);
      return this.#endDump();
    }
    const sure = at === -1 ? this.#rest.length - (MARK_BYTES - 1) : at;
    return sure > 0 ? { kind: 'dump', bytes: this.#take(sure) } : undefined;
  }

  #endDump(): Received {
    this.#state = { kind: 'stream' };
    return { kind: 'dump-end' };
  }

  #unknown(line: Buffer): Received {
    this.#state = { kind: 'broken' };
    return { kind: 'unknown', line: quoted(line.subarray(0, SHOWN_BYTES_MAX)) };
  }

  #take(length: number): Buffer {
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(taken.length);
    return taken;
  }
}
