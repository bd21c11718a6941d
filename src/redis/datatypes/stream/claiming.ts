/**
 * XCLAIM and XAUTOCLAIM: a consumer takes over pending entries. An id whose entry was deleted is removed from the
 * pending list.
 */
import { key } from '../../../common/ids.ts';
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { echoing, textOf } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import type { Time } from '../../keyspace/time.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { checkName, entryReply, noKeyOrGroup } from './replies.ts';
import type { Group } from './group.ts';
import { type Id, ID_MIN, idText, isBelow, parseId, parseStart } from './id.ts';
import { countedOnce, type Delivery } from './layout.ts';
import { noteVisit, nowOf, streamAt } from './opening.ts';
import { sizeOf } from '../sorted-rows.ts';
import type { Stream } from './stream.ts';

type Args = readonly Buffer[];

interface Terms {
  readonly idleMsMin: number;
  /** The delivery time that claimed entries get. */
  deliveredAt: number;
  /** The new delivery count. If negative, the count is incremented instead, or with JUSTID left unchanged. */
  retryCount: bigint;
  isJustId: boolean;
  /** FORCE: also claim entries that are not pending. */
  isForced: boolean;
}

const invalid = (what: string, command = 'XCLAIM'): Failure =>
  new Failure(`ERR Invalid ${what} argument for ${command}`);

const badCount = new Failure('ERR COUNT must be > 0');

/** Parses `min-idle-time`, and sets the other claim options to their defaults. */
const termsOf = (parser: ArgumentParser, command: string, time: Time): Terms => ({
  idleMsMin: parser.integer(invalid('min-idle-time', command)),
  deliveredAt: nowOf(time),
  retryCount: -1n,
  isJustId: false,
  isForced: false,
});

/** Claims entries for one XCLAIM or XAUTOCLAIM command, and collects the results for its reply. */
class Claims {
  readonly claimed: Reply[] = [];
  readonly deleted: Buffer[] = [];
  readonly #stream: Stream;
  readonly #group: Group;
  readonly #consumer: Buffer;
  readonly #terms: Terms;
  readonly #budget = new ResultBudget();

  constructor(stream: Stream, group: Group, consumer: Buffer, terms: Terms) {
    this.#stream = stream;
    this.#group = group;
    this.#consumer = consumer;
    this.#terms = terms;
  }

  claim(id: Id, now: number): void {
    const { deliveredAt, retryCount, isJustId } = this.#terms;
    const before = this.#group.deliveryOf(id);
    const fields = this.#stream.get(id);
    if (fields === undefined) {
      if (this.#group.acknowledge(id)) this.deleted.push(idText(id));
    } else if (this.#isDue(before, now)) {
      this.#budget.add(isJustId ? 0 : fields.length, 1);
      const known = before?.count ?? 1n;
      const count = retryCount >= 0n ? retryCount : isJustId ? known : countedOnce(known);
      this.#group.deliver(id, { consumer: this.#consumer, deliveredAt, count });
      this.claimed.push(isJustId ? idText(id) : entryReply(id, fields));
    }
  }

  end(name: Buffer, writeSet: WriteSet): void {
    const isActive = this.claimed.length > 0;
    noteVisit(this.#group, { key: name, consumer: this.#consumer, isActive }, writeSet);
    if (isActive || this.deleted.length > 0) writeSet.tell(key(name), [MODIFIED]);
  }

  #isDue(delivery: Delivery | undefined, now: number): boolean {
    const { idleMsMin, isForced } = this.#terms;
    return delivery === undefined ? isForced : idleMsMin <= 0 || now - delivery.deliveredAt >= idleMsMin;
  }
}

interface Claim {
  readonly terms: Terms;
  readonly ids: readonly Id[];
  readonly lastId: Id;
}

/** `min-idle-time id … [IDLE ms] [TIME instant] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]` */
function claimOf(args: Args, time: Time): Claim | Failure {
  const parser = new ArgumentParser(args, 4);
  const terms = termsOf(parser, 'XCLAIM', time);
  const ids = leadingIds(args.slice(5));
  parser.several(ids.length);
  const now = nowOf(time);
  let lastId = ID_MIN;
  while (parser.hasMore) {
    if (parser.take('force')) terms.isForced = true;
    else if (parser.take('justid')) terms.isJustId = true;
    else if (parser.take('idle', 1)) terms.deliveredAt = now - parser.integer(invalid('IDLE option'));
    else if (parser.take('time', 1))
      terms.deliveredAt = parser.integer(invalid('TIME option')) + time.aheadMs;
    else if (parser.take('retrycount', 1)) terms.retryCount = retryCountOf(parser);
    else if (parser.take('lastid', 1)) lastId = parser.check(parseId(parser.bytes())) ?? ID_MIN;
    else parser.fail(echoing(`ERR Unrecognized XCLAIM option '${textOf(parser.bytes())}'`));
  }
  // A delivery time out of range is not an error, because the client's clock may be ahead.
  if (terms.deliveredAt < time.aheadMs || terms.deliveredAt > now) terms.deliveredAt = now;
  return parser.finish({ terms, ids, lastId });
}

const retryCountOf = (parser: ArgumentParser): bigint =>
  BigInt(parser.check(integerOf(parser.bytes()) ?? invalid('RETRYCOUNT option')) ?? 0);

function leadingIds(args: Args): readonly Id[] {
  const ids: Id[] = [];
  for (const arg of args) {
    const id = parseId(arg);
    if (id instanceof Failure) break;
    ids.push(id);
  }
  return ids;
}

const groupOf = (stream: Stream, args: Args): Group | Failure =>
  checkName(argument(args, 3)) ??
  stream.group(argument(args, 2)) ??
  noKeyOrGroup(argument(args, 1), argument(args, 2));

const xclaim: Write = (args, writeSet) => {
  const stream = streamAt(args, writeSet);
  const group = groupOf(stream, args);
  if (group instanceof Failure) return group;
  const claim = claimOf(args, writeSet);
  if (claim instanceof Failure) return claim;
  const { position } = group;
  if (isBelow(position.lastId, claim.lastId)) {
    group.setPosition({ ...position, lastId: claim.lastId });
    writeSet.tell(key(argument(args, 1)), [MODIFIED]);
  }
  const claims = new Claims(stream, group, argument(args, 3), claim.terms);
  for (const id of claim.ids) claims.claim(id, nowOf(writeSet));
  claims.end(argument(args, 1), writeSet);
  return claims.claimed;
};

const DEFAULT_COUNT = 100;
const COUNT_MAX = 2 ** 59;

/** The number of pending ids that XAUTOCLAIM examines for each one that it may claim. */
const ATTEMPTS = 10;

interface Search {
  readonly terms: Terms;
  readonly start: Id;
  readonly count: number;
}

/** `min-idle-time start [COUNT count] [JUSTID]` */
function searchOf(args: Args, time: Time): Search | Failure {
  const parser = new ArgumentParser(args, 4);
  const terms = termsOf(parser, 'XAUTOCLAIM', time);
  const start = parser.check(parseStart(parser.bytes())) ?? ID_MIN;
  let count = DEFAULT_COUNT;
  while (parser.hasMore) {
    if (parser.take('count', 1)) count = parser.atLeast(1, badCount);
    else if (parser.take('justid')) terms.isJustId = true;
    else parser.fail();
    if (count >= COUNT_MAX) parser.fail(badCount);
  }
  return parser.finish({ terms, start, count });
}

const xautoclaim: Write = (args, writeSet) => {
  const search = searchOf(args, writeSet);
  if (search instanceof Failure) return search;
  const stream = streamAt(args, writeSet);
  const group = groupOf(stream, args);
  if (group instanceof Failure) return group;
  const { terms, start, count } = search;
  const claims = new Claims(stream, group, argument(args, 3), terms);
  const { claimed, deleted } = claims;
  const range = group.pendingRange({ start });
  // Each deleted entry has been removed from the pending list, which shifts the later ids down. Nothing else that
  // claiming does changes their positions.
  const idAt = (seen: number): Id => stream.idAt(range.from + seen - deleted.length);
  const most = Math.min(sizeOf(range), ATTEMPTS * count);
  let seen = 0;
  for (; seen < most && claimed.length + deleted.length < count; seen += 1)
    claims.claim(idAt(seen), nowOf(writeSet));
  const next = idText(seen < sizeOf(range) ? idAt(seen) : ID_MIN);
  claims.end(argument(args, 1), writeSet);
  return [next, claimed, deleted];
};

export const claimingCommands: readonly Row[] = [
  write('xclaim', xclaim, 'Give pending entries to a consumer', { event: [], takes: true }),
  write('xautoclaim', xautoclaim, 'Give a consumer the pending entries that are idle', {
    event: [],
    takes: true,
  }),
];
