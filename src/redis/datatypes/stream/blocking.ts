/**
 * How the clients of XREAD and XREADGROUP block (`datatypes/blocking-rule.ts`).
 *
 * XREAD does not consume entries, so a new entry wakes every blocked XREAD. The consumers of a group compete for
 * entries, so they wait in a queue.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure, isList, type Reply } from '../../../common/reply.ts';
import { type BlockingRule, mayAddElements } from '../blocking-rule.ts';
import { argument } from '../../keyspace/data.ts';
import { ID_MIN, idText, isSign } from './id.ts';
import { firstStreamIn, readOptionsOf } from './read-options.ts';

const timeout: BlockingRule['timeout'] = (args) => {
  const options = readOptionsOf(args);
  return options instanceof Failure ? options : options.blockMs;
};

const LAST_ENTRY = ['+', '-', 'COUNT', '1'].map((arg) => Buffer.from(arg));

/** The id of the first entry in an XREVRANGE reply, or 0-0 if there is none. */
function topIdIn(reply: Reply): Buffer {
  const id = isList(reply) && isList(reply[0]) ? reply[0][0] : undefined;
  return Buffer.isBuffer(id) ? Buffer.from(id) : idText(ID_MIN);
}

/**
 * Replaces `$` with the id of the last entry, once, before blocking. If `$` were sent again on a retry, it would mean
 * the entry that woke the reader, which would then be skipped.
 */
const resolve: BlockingRule['resolve'] = (args, query, then) => {
  const options = readOptionsOf(args);
  if (options instanceof Failure) return then(options);
  const count = options.keys.length;
  const places = options.ids.flatMap((id, index) => (isSign(id, '$') ? [args.length - count + index] : []));
  const resolved = [...args];
  let open = places.length;
  let failure: Failure | undefined;
  if (open === 0) return then(args);
  for (const place of places) {
    noteWork();
    query('xrevrange', [argument(args, place - count), ...LAST_ENTRY], (reply) => {
      if (reply instanceof Failure) failure ??= reply;
      resolved[place] = topIdIn(reply);
      open -= 1;
      if (open === 0) then(failure ?? resolved);
    });
  }
};

const part: BlockingRule['part'] = (args, places) => {
  const first = firstStreamIn(args);
  const from = (start: number): readonly Buffer[] => places.map((at) => argument(args, start + at));
  return [...args.slice(0, first), ...from(first), ...from((first + args.length) / 2)];
};

export const readerBlocking: BlockingRule = {
  timeout,
  type: 'stream',
  wakes: 'all',
  isWokenBy: mayAddElements,
  resolve,
  part,
};

/**
 * Bounds for the polling interval with CLAIM. No write announces that an entry has become idle, so a consumer polls
 * four times per minimum idle time.
 */
const CLAIM_RETRY_MS = { min: 50, max: 1_000 };

/**
 * The keyspace events that do not wake a blocked consumer. As in Valkey, this holds even if XGROUP SETID has given the
 * group entries to read.
 */
const WAKES_NO_CONSUMER: ReadonlySet<string> = new Set(
  'xgroup-setid xgroup-createconsumer xgroup-delconsumer xgroup-create xsetid xdel xtrim expire persist'.split(
    ' ',
  ),
);

export const groupBlocking: BlockingRule = {
  timeout,
  type: 'stream',
  part,
  endsWithKey: true,
  wakes: 'first',
  // Reading, claiming and acknowledging wake nobody, or consumers would keep waking each other.
  isWokenBy: (events) => !events.every((event) => event === MODIFIED || WAKES_NO_CONSUMER.has(event)),
  queue(args) {
    const options = readOptionsOf(args);
    // Consumers with CLAIM get their own queue, because they can find entries when the others find none.
    return options instanceof Failure
      ? ''
      : `stream ${options.claimMs} group ${options.group?.toString('latin1')}`;
  },
  retryMs(args) {
    const options = readOptionsOf(args);
    if (options instanceof Failure || options.claimMs === undefined) return undefined;
    return Math.max(CLAIM_RETRY_MS.min, Math.min(options.claimMs / 4, CLAIM_RETRY_MS.max));
  },
};
