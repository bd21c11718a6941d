/** The arguments of `XREAD [COUNT count] [BLOCK ms] STREAMS key … id …`. XREADGROUP also has `GROUP group consumer [CLAIM ms] [NOACK]`. */
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

export interface ReadOptions {
  /** The maximum number of entries per stream. */
  count: number;
  /** How long to block; 0 means for ever. Undefined if the command does not block. */
  blockMs: number | undefined;
  group: Buffer | undefined;
  consumer: Buffer;
  isNoAck: boolean;
  /** CLAIM: pending entries that have been idle for this long are delivered before new ones. */
  claimMs: number | undefined;
  keys: readonly Buffer[];
  /** One id for each key. The ids are the command's last arguments. */
  ids: readonly Buffer[];
}

const badTimeout = new Failure('ERR timeout is not an integer or out of range');
const negativeTimeout = new Failure('ERR timeout is negative');
const longTimeout = new Failure('ERR timeout is out of range');
const badIdleTime = new Failure('ERR min-idle-time is not an integer or out of range');
const negativeIdleTime = new Failure('ERR min-idle-time must be a positive integer');
const missingGroup = new Failure('ERR Missing GROUP option for XREADGROUP');

const onlyInGroups = (option: string): Failure =>
  new Failure(`ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);

const unbalanced = (isOfGroup: boolean): Failure =>
  new Failure(
    `ERR Unbalanced '${isOfGroup ? 'xreadgroup' : 'xread'}' list of streams: ` +
      `for each stream key an ID or '${isOfGroup ? '>' : '$'}' must be specified.`,
  );

/** The longest timeout. Redis adds the current time to it, and the sum must fit a signed 64-bit integer. */
const BLOCK_MS_MAX = 2 ** 63 - 2 ** 40;

export function readOptionsOf(args: readonly Buffer[]): ReadOptions | Failure {
  const isOfGroup = isKeyword(args[0] ?? EMPTY, 'xreadgroup');
  const parser = new ArgumentParser(args, 1);
  const options: ReadOptions = {
    count: Infinity,
    blockMs: undefined,
    group: undefined,
    consumer: EMPTY,
    isNoAck: false,
    claimMs: undefined,
    keys: [],
    ids: [],
  };
  while (parser.hasMore && !parser.take('streams', 1)) takeOption(parser, options, isOfGroup);
  if (!parser.hasMore) parser.fail();
  if (parser.remaining % 2 === 1) parser.fail(unbalanced(isOfGroup));
  if (isOfGroup && options.group === undefined) parser.fail(missingGroup);
  options.keys = parser.several(parser.remaining / 2);
  options.ids = parser.several(parser.remaining);
  return parser.finish(options);
}

function takeOption(parser: ArgumentParser, options: ReadOptions, isOfGroup: boolean): void {
  if (parser.take('block', 1)) {
    options.blockMs = parser.atLeast(0, negativeTimeout, badTimeout);
    if (options.blockMs > BLOCK_MS_MAX) parser.fail(longTimeout);
  } else if (parser.take('count', 1)) options.count = Math.max(0, parser.integer()) || Infinity;
  else if (parser.take('group', 2)) {
    if (!isOfGroup) parser.fail(onlyInGroups('GROUP'));
    [options.group, options.consumer] = [parser.bytes(), parser.bytes()];
  } else if (parser.take('noack')) {
    if (!isOfGroup) parser.fail(onlyInGroups('NOACK'));
    options.isNoAck = true;
  } else if (parser.take('claim', 1)) {
    if (!isOfGroup) parser.fail(onlyInGroups('CLAIM'));
    options.claimMs = parser.atLeast(0, negativeIdleTime, badIdleTime);
  } else parser.fail();
}

/** The index of the first key, or 0 if there is no STREAMS. Skips GROUP's arguments, which may be `streams`, too. */
export function firstStreamIn(args: readonly Buffer[]): number {
  for (let place = 1; place < args.length; place += 1) {
    const arg = args[place] ?? EMPTY;
    if (isKeyword(arg, 'streams')) return place + 1;
    if (isKeyword(arg, 'group')) place += 2;
  }
  return 0;
}
