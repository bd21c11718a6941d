/**
 * The log of denied commands and failed logins, for `ACL LOG`. A denial that repeats within a minute increments the
 * existing entry's count.
 *
 * Each server keeps its own record for an entry, so concurrent increments are not lost. The records are merged when the
 * entry is shown.
 */
import { notAnInteger } from '../resp/errors.ts';
import { integerOf } from '../resp/parse/integer.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import { NumberedLog, type LogEntry } from '../../common/numbered-log.ts';
import { Double, OK, Pairs, type Reply } from '../../common/reply.ts';

export interface Refused {
  readonly reason: 'command' | 'key' | 'channel' | 'database' | 'auth';
  readonly context: 'toplevel' | 'multi' | 'lua';
  /** The denied command, key or channel, as latin1. */
  readonly object: string;
  readonly user: string;
  /** The client, as in CLIENT LIST. */
  readonly client: string;
  readonly nowMs: number;
}

interface Entry extends Readonly<Record<'reason' | 'context' | 'object' | 'user' | 'client', string>> {
  readonly count: number;
  readonly id: number;
  /** The times of the first and the last refusal. */
  readonly firstMs: number;
  readonly nowMs: number;
}

const SHOWN = 10;
const TOGETHER_MS = 60_000;

/** How many of the latest entries are searched for a duplicate of a new denial. */
const COMPARED = 10;

/** Names are cut to this length, since keys and other arguments can be much longer. */
const OBJECT_BYTES_MAX = 1_024;

/** The client's line is cut to this length, since a client can give itself a name of any length. */
const CLIENT_BYTES_MAX = 4_096;

export class AclLog {
  readonly log = new NumberedLog();
  /** `acllog-max-len` */
  entriesMax = 128;
  #nextId = 0;
  /** The number of refusals at this server since its start, by reason. */
  readonly counts = new Map<Refused['reason'], number>();

  note(refused: Refused): void {
    const { log } = this;
    const fresh = {
      ...refused,
      object: refused.object.slice(0, OBJECT_BYTES_MAX),
      user: refused.user.slice(0, OBJECT_BYTES_MAX),
      client: refused.client.slice(0, CLIENT_BYTES_MAX),
    };
    this.counts.set(refused.reason, (this.counts.get(refused.reason) ?? 0) + 1);
    const same = log.entries.slice(-COMPARED).findLast((record) => isSame(entryIn(record), fresh));
    const id = same?.key ?? log.entries.reduce((next, { key }) => Math.max(next, key + 1), this.#nextId);
    const own = log.entries.findLast(({ key, origin }) => key === id && origin === log.origin);
    const { count, firstMs } = own === undefined ? { count: 0, firstMs: fresh.nowMs } : entryIn(own);
    this.#nextId = Math.max(this.#nextId, id + 1);
    log.add(fieldsOf({ ...fresh, id, count: count + 1, firstMs }), this.entriesMax, id);
  }

  /** The entries with all servers' records merged, newest first. */
  get #entries(): readonly Entry[] {
    const found = new Map<string, Entry>();
    for (const entry of this.log.entries.toReversed().map(entryIn)) {
      // Two machines may give one id to different entries at once.
      const name = JSON.stringify([entry.id, entry.reason, entry.context, entry.object, entry.user]);
      const newer = found.get(name);
      const firstMs = Math.min(entry.firstMs, newer?.firstMs ?? Infinity);
      found.set(name, { ...(newer ?? entry), count: entry.count + (newer?.count ?? 0), firstMs });
    }
    return [...found.values()];
  }

  /** `ACL LOG [count | RESET]` */
  answer([, , arg]: readonly Buffer[], nowMs: number): Reply {
    if (arg !== undefined && isKeyword(arg, 'reset')) {
      this.log.reset();
      return OK;
    }
    const count = arg === undefined ? SHOWN : integerOf(arg);
    if (count === undefined) return notAnInteger;
    return this.#entries.slice(0, Math.max(0, Number(count))).map((entry) => shown(entry, nowMs));
  }
}

const fieldsOf = ({
  count,
  firstMs,
  nowMs,
  reason,
  context,
  object,
  user,
  client,
}: Entry): readonly Reply[] => [
  ...[count, firstMs, nowMs].map(Math.floor),
  ...[reason, context, object, user, client].map((text) => Buffer.from(text)),
];

function entryIn({ key: id, fields }: LogEntry): Entry {
  const [count = 0, firstMs = 0, nowMs = 0] = fields.filter((field) => typeof field === 'number');
  const [reason = '', context = '', object = '', user = '', client = ''] = fields
    .filter((field) => Buffer.isBuffer(field))
    .map(String);
  return { id, count, firstMs, nowMs, reason, context, object, user, client };
}

const isSame = (a: Entry, b: Refused): boolean =>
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
    ['age-seconds', new Double(Math.max(0, Math.floor(nowMs) - entry.nowMs) / 1_000)],
    ['client-info', Buffer.from(entry.client)],
    ['entry-id', entry.id],
    ['timestamp-created', Math.floor(entry.firstMs)],
    ['timestamp-last-updated', Math.floor(entry.nowMs)],
  ]);
