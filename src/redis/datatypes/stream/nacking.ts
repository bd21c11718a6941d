/**
 * XNACK of Redis 8.8: a consumer releases pending entries. They then have no owner, and can be claimed at once.
 *
 *     XNACK key group SILENT|FAIL|FATAL IDS count id … [RETRYCOUNT count] [FORCE]
 */
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure } from '../../../common/reply.ts';
import { echoing, notAnInteger, textOf } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { INTEGER_MAX, integerOf } from '../../resp/parse/integer.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { noKeyOrGroup } from './replies.ts';
import { parseIds } from './id.ts';
import { streamAt } from './opening.ts';

/**
 * The new delivery count in each mode: SILENT takes back the last delivery, FAIL keeps it, and FATAL marks the entry as
 * permanently failed.
 */
const COUNTS = {
  silent: (count: bigint) => (count > 0n ? count - 1n : 0n),
  fail: (count: bigint) => count,
  fatal: () => INTEGER_MAX,
};

const MODES = ['silent', 'fail', 'fatal'] as const;

const badMode = new Failure('ERR mode must be SILENT, FAIL, or FATAL');
const badCount = new Failure('ERR numids must be a positive integer');
const fewIds = new Failure("ERR number of IDs doesn't match numids");
const noIds = new Failure('ERR syntax error, expected IDS keyword');
const badRetryCount = new Failure('ERR Invalid RETRYCOUNT value, must be >= 0');

interface Nack {
  countAfter: (count: bigint) => bigint;
  args: readonly Buffer[];
  /** FORCE: also give back entries that are not pending. */
  isForced: boolean;
}

function nackOf(args: readonly Buffer[]): Nack | Failure {
  const parser = new ArgumentParser(args, 3);
  const mode = parser.takeOneOf(MODES);
  if (mode === undefined) return badMode;
  const nack: Nack = { countAfter: COUNTS[mode], args: [], isForced: false };
  while (parser.hasMore) {
    if (parser.take('ids', 1)) nack.args = nextIds(parser);
    else if (parser.take('force')) nack.isForced = true;
    else if (parser.take('retrycount', 1)) {
      const count = BigInt(parser.check(integerOf(parser.bytes()) ?? notAnInteger) ?? 0);
      if (count < 0n) parser.fail(badRetryCount);
      nack.countAfter = () => count;
    } else parser.fail(echoing(`ERR Unrecognized XNACK option '${textOf(parser.bytes())}'`));
  }
  if (nack.args.length === 0) parser.fail(noIds);
  return parser.finish(nack);
}

function nextIds(parser: ArgumentParser): readonly Buffer[] {
  const count = parser.atLeast(1, badCount);
  if (count > parser.remaining) parser.fail(fewIds);
  return parser.several(count);
}

const xnack: Write = (args, writeSet) => {
  const stream = streamAt(args, writeSet);
  const group = stream.group(argument(args, 2));
  if (group === undefined) return noKeyOrGroup(argument(args, 1), argument(args, 2));
  const nack = nackOf(args);
  if (nack instanceof Failure) return nack;
  const ids = parseIds(nack.args);
  if (ids instanceof Failure) return ids;
  let nacked = 0;
  for (const id of ids) {
    const before = group.deliveryOf(id);
    if (before === undefined && !(nack.isForced && stream.has(id))) continue;
    group.nack(id, nack.countAfter(before?.count ?? 0n));
    nacked += 1;
  }
  return nacked;
};

export const nackingCommands: readonly Row[] = [
  write('xnack', xnack, 'Give pending entries back to their group', { event: MODIFIED }),
];
