/** The commands that add, trim and list the entries of a stream. */
import { fault } from '../../../common/fault.ts';
import { key, type Key } from '../../../common/ids.ts';
import { Failure, NO_LIST, OK } from '../../../common/reply.ts';
import { notAnInteger, wrongArity } from '../../resp/errors.ts';
import { VALUE_BYTES_MAX, withSpare } from '../../../common/limits.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { bytesOfElement } from '../../keyspace/packed.ts';
import { type Time, wallTimeOf } from '../../keyspace/time.ts';
import { listing } from '../listing.ts';
import { asEntries, noSuchKey } from './replies.ts';
import {
  hasSameTime,
  type Id,
  ID_MAX,
  ID_MIN,
  idAfter,
  idAtTime,
  idText,
  isBelow,
  isSign,
  parseEnd,
  parseId,
  parseStart,
} from './id.ts';
import { plausible } from './lag.ts';
import { encodeFields } from './layout.ts';
import { createWithDefaults, streamAt } from './opening.ts';
import { type Idempotence, messageNameOf, takeIdempotence } from './producer-commands.ts';
import type { Stream } from './stream.ts';
import { checkTrimming, noTrimming, takeTrimming, trim, type Trimming } from './trimming.ts';

const zeroId = new Failure('ERR The ID specified in XADD must be greater than 0-0');
const lowId = new Failure('ERR The ID specified in XADD is equal or smaller than the target stream top item');
const givenId = new Failure('ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs');
const exhausted = new Failure('ERR The stream has exhausted the last possible ID, unable to add more items');
const entryTooLarge = fault('LIMIT', 'the fields and values of an entry have at most 129 MiB together');

/** The id argument of XADD: `*`, `ms-*`, or a complete id. */
type WantedId = 'any' | { readonly id: Id; readonly isWhole: boolean };

interface Addition {
  readonly name: Key;
  readonly wanted: WantedId;
  readonly mayCreate: boolean;
  readonly trimming: Trimming;
  readonly idempotence: Idempotence | undefined;
  readonly fields: readonly Buffer[];
}

function wantedIdOf(arg: Buffer): WantedId | Failure {
  if (isSign(arg, '*')) return 'any';
  const isWhole = arg.indexOf('-') !== arg.length - 2 || !isSign(arg.subarray(-1), '*');
  const id = parseId(isWhole ? arg : arg.subarray(0, -2));
  return id instanceof Failure ? id : { id, isWhole };
}

/** `XADD key [NOMKSTREAM] [idempotence] [trimming] id field value …` */
function additionOf(args: readonly Buffer[], { isFromSource }: WriteSet): Addition | Failure {
  const parser = new ArgumentParser(args, 2);
  const trimming = noTrimming();
  let mayCreate = true;
  let idempotence: Idempotence | undefined;
  let wanted: WantedId | undefined;
  while (parser.hasMore && wanted === undefined) {
    const taken = takeIdempotence(parser, idempotence);
    if (taken !== undefined) idempotence = taken;
    else if (parser.take('nomkstream')) mayCreate = false;
    else if (!takeTrimming(parser, trimming)) wanted = parser.check(wantedIdOf(parser.bytes()));
  }
  // During a live migration from Redis, the source sends the id that it generated, so an explicit id is allowed.
  if (idempotence !== undefined && typeof wanted === 'object' && !isFromSource) parser.fail(givenId);
  parser.check(checkTrimming(trimming, false));
  const fields = takeFields(parser, wanted);
  return parser.finish({
    name: key(argument(args, 1)),
    wanted: wanted ?? 'any',
    mayCreate,
    trimming,
    idempotence,
    fields,
  });
}

function takeFields(parser: ArgumentParser, wanted: WantedId | undefined): readonly Buffer[] {
  const fields = parser.several(parser.remaining);
  if (fields.length === 0 || fields.length % 2 === 1) parser.fail(wrongArity('xadd'));
  if (typeof wanted === 'object' && wanted.isWhole && wanted.id.equals(ID_MIN)) parser.fail(zeroId);
  if (bytesOfElement(fields) > withSpare(VALUE_BYTES_MAX)) parser.fail(entryTooLarge);
  return fields;
}

/**
 * The id for a new entry, always above the stored last id. Ids follow the wall clock, because clients compute MINID
 * from it.
 */
function newId(wanted: WantedId, last: Id, time: Time): Id | Failure {
  if (last.equals(ID_MAX)) return exhausted;
  const id = wanted === 'any' ? idAtTime(Math.floor(wallTimeOf(time))) : wanted.id;
  if (isBelow(last, id)) return id;
  const next = idAfter(last) ?? ID_MAX;
  return wanted === 'any' || (!wanted.isWhole && hasSameTime(id, last) && hasSameTime(id, next))
    ? next
    : lowId;
}

const ADDED_AND_TRIMMED = ['xadd', 'xtrim'];

function add(stream: Stream, { name, wanted, fields, trimming }: Addition, writeSet: WriteSet): Id | Failure {
  const id = newId(wanted, stream.lastId, writeSet);
  if (id instanceof Failure) return id;
  createWithDefaults(stream, writeSet);
  stream.add(id, encodeFields(fields));
  if (trim(stream, trimming, writeSet.encodingLimits.streamNode) > 0) writeSet.tell(name, ADDED_AND_TRIMMED);
  return id;
}

/**
 * Adds an entry unless it is a duplicate. During a live migration from Redis, the source server has already checked for
 * duplicates, using its own clock. It sends `*` for a duplicate, and an explicit id otherwise.
 */
function addOnce(
  stream: Stream,
  addition: Addition,
  idempotence: Idempotence,
  writeSet: WriteSet,
): Id | Failure {
  const message = messageNameOf(idempotence, addition.fields);
  const known = stream.producers.idOf(message, writeSet);
  if (writeSet.isFromSource ? addition.wanted === 'any' : known !== undefined) {
    const id = Buffer.from(known ?? ID_MIN);
    if (stream.exists) stream.producers.noteDuplicate();
    writeSet.tell(addition.name, []);
    return id;
  }
  const id = add(stream, addition, writeSet);
  if (!(id instanceof Failure)) stream.producers.add({ id, ...message }, writeSet);
  return id;
}

const xadd: Write = (args, writeSet) => {
  const addition = additionOf(args, writeSet);
  if (addition instanceof Failure) return addition;
  const stream = streamAt(args, writeSet);
  if (!stream.exists && !addition.mayCreate) return undefined;
  const { idempotence } = addition;
  const id = idempotence ? addOnce(stream, addition, idempotence, writeSet) : add(stream, addition, writeSet);
  return id instanceof Failure ? id : idText(id);
};

const xtrim: Write = (args, writeSet) => {
  const parser = new ArgumentParser(args, 2);
  const trimming = noTrimming();
  while (parser.hasMore) if (!takeTrimming(parser, trimming)) parser.fail();
  return (
    parser.finish(checkTrimming(trimming, true)) ??
    trim(streamAt(args, writeSet), trimming, writeSet.encodingLimits.streamNode)
  );
};

/** `XRANGE key start end [COUNT count]`, and `XREVRANGE key end start [COUNT count]` */
const rangeOf =
  (isReversed: boolean): Read =>
  (args, data) => {
    const parser = new ArgumentParser(args, 4);
    const start = parser.check(parseStart(argument(args, isReversed ? 3 : 2))) ?? ID_MIN;
    const end = parser.check(parseEnd(argument(args, isReversed ? 2 : 3))) ?? ID_MAX;
    let wanted = Infinity;
    while (parser.take('count', 1)) wanted = parser.integer();
    const count = parser.finish(wanted);
    if (count instanceof Failure) return count;
    const stream = streamAt(args, data);
    if (!stream.exists) return [];
    if (count <= 0) return NO_LIST;
    const { items } = stream.rows;
    const low = stream.placeOf(start);
    const high = stream.placeBehind(end);
    const from = isReversed ? items.length - high : low;
    const to = from + Math.min(count, high - low);
    return listing(items, data.replyPart, asEntries, { from, to, isReversed });
  };

const negativeAdded = new Failure('ERR entries_added must be positive');
const tooSmall = (than: string): Failure =>
  new Failure(`ERR The ID specified in XSETID is smaller than ${than}`);
const fewAdded = new Failure(
  'ERR The entries_added specified in XSETID is smaller than the target stream length',
);

interface NewHead {
  readonly lastId: Id;
  readonly entriesAdded: bigint | undefined;
  /** 0-0 leaves the stream's highest deleted id unchanged. */
  readonly maxDeletedId: Id;
}

/** `XSETID key id [ENTRIESADDED count] [MAXDELETEDID id]` */
function newHeadOf(args: readonly Buffer[]): NewHead | Failure {
  const parser = new ArgumentParser(args, 2);
  const lastId = parser.check(parseId(parser.bytes())) ?? ID_MIN;
  let entriesAdded: bigint | undefined;
  let maxDeletedId = ID_MIN;
  while (parser.hasMore) {
    if (parser.take('entriesadded', 1)) {
      entriesAdded = BigInt(parser.check(integerOf(parser.bytes()) ?? notAnInteger) ?? 0);
      if (entriesAdded < 0n) parser.fail(negativeAdded);
    } else if (parser.take('maxdeletedid', 1)) {
      maxDeletedId = parser.check(parseId(parser.bytes())) ?? ID_MIN;
      if (isBelow(lastId, maxDeletedId)) parser.fail(tooSmall('the provided max_deleted_entry_id'));
    } else parser.fail();
  }
  return parser.finish({ lastId, entriesAdded, maxDeletedId });
}

function setHead(stream: Stream, { lastId, entriesAdded, maxDeletedId }: NewHead): Failure | undefined {
  if (!stream.exists) return noSuchKey;
  const { head, size } = stream;
  if (isBelow(lastId, head.maxDeletedId)) return tooSmall('current max_deleted_entry_id');
  if (isBelow(lastId, stream.topId)) return tooSmall('the target stream top item');
  if (entriesAdded !== undefined && entriesAdded < size) return fewAdded;
  stream.setHead({
    lastId,
    maxDeletedId: maxDeletedId.equals(ID_MIN) ? head.maxDeletedId : maxDeletedId,
    removed: entriesAdded === undefined ? head.removed : entriesAdded - BigInt(size),
  });
  if (entriesAdded !== undefined)
    for (const group of stream.groups) group.setPosition(plausible(stream.summary, group.position));
  return undefined;
}

const xsetid: Write = (args, writeSet) => {
  const head = newHeadOf(args);
  return head instanceof Failure ? head : (setHead(streamAt(args, writeSet), head) ?? OK);
};

export const entryCommands: readonly Row[] = [
  write('xadd', xadd, 'Add an entry to a stream', {
    event: 'xadd',
  }),
  write('xtrim', xtrim, 'Delete the oldest entries of a stream', {
    event: 'xtrim',
  }),
  write('xsetid', xsetid, 'Set the last id of a stream', { event: 'xsetid' }),
  read('xlen', (args, data) => streamAt(args, data).size, 'How many entries a stream has'),
  read('xrange', rangeOf(false), 'Read the entries between two ids', { lists: true }),
  read('xrevrange', rangeOf(true), 'Read the entries between two ids, the last one first', { lists: true }),
];
