/** What users were refused, for `ACL LOG`. The same refusal within a minute is counted and not repeated. */
import { notAnInteger } from '../commands/errors.ts';
import { integerOf } from '../commands/parse/integer.ts';
import { isWord } from '../commands/parse/word.ts';
import { Double, OK, Pairs, type Reply } from '../../common/reply.ts';

export interface Refused {
  readonly reason: 'command' | 'key' | 'channel' | 'auth';
  readonly context: 'toplevel' | 'multi';
  /** The command, key or channel. Characters are bytes. */
  readonly object: string;
  readonly user: string;
  /** The client, as in CLIENT LIST. */
  readonly client: string;
  readonly nowMs: number;
}

interface Entry extends Refused {
  readonly count: number;
  readonly id: number;
  /** When it was first refused. `nowMs` is the last time. */
  readonly firstMs: number;
}

const ENTRIES_MAX = 128;
const SHOWN = 10;
const TOGETHER_MS = 60_000;

/** How many entries are compared with a new one. */
const COMPARED = 10;

/** A key may have a kilobyte, and other arguments much more. */
const OBJECT_BYTES_MAX = 1_024;

export class AccessLog {
  #entries: readonly Entry[] = [];
  #nextId = 0;
  /** Since the start, by reason. */
  readonly counts = new Map<Refused['reason'], number>();

  note(refused: Refused): void {
    const fresh = { ...refused, object: refused.object.slice(0, OBJECT_BYTES_MAX) };
    this.counts.set(refused.reason, (this.counts.get(refused.reason) ?? 0) + 1);
    const old = this.#entries.slice(0, COMPARED).find((entry) => isSame(entry, fresh));
    const { count, id, firstMs } = old ?? { count: 0, id: this.#nextId, firstMs: fresh.nowMs };
    if (old === undefined) this.#nextId += 1;
    const entry = { ...fresh, count: count + 1, id, firstMs };
    this.#entries = [entry, ...this.#entries.filter((one) => one !== old)].slice(0, ENTRIES_MAX);
  }

  /** `ACL LOG [count | RESET]` */
  answer([, , word]: readonly Buffer[], nowMs: number): Reply {
    if (word !== undefined && isWord(word, 'reset')) {
      this.#entries = [];
      return OK;
    }
    const count = word === undefined ? SHOWN : integerOf(word);
    if (count === undefined) return notAnInteger;
    return this.#entries.slice(0, Math.max(0, Number(count))).map((entry) => shown(entry, nowMs));
  }
}

const isSame = (a: Refused, b: Refused): boolean =>
  a.reason === b.reason &&
  a.context === b.context &&
  a.object === b.object &&
  a.user === b.user &&
  Math.abs(a.nowMs - b.nowMs) <= TOGETHER_MS;

const shown = (entry: Entry, nowMs: number): Reply =>
  new Pairs([
    ['count', entry.count],
    ['reason', Buffer.from(entry.reason)],
    ['context', Buffer.from(entry.context)],
    ['object', Buffer.from(entry.object, 'latin1')],
    ['username', Buffer.from(entry.user, 'latin1')],
    ['age-seconds', new Double((nowMs - entry.nowMs) / 1_000)],
    ['client-info', Buffer.from(entry.client)],
    ['entry-id', entry.id],
    ['timestamp-created', Math.floor(entry.firstMs)],
    ['timestamp-last-updated', Math.floor(entry.nowMs)],
  ]);
