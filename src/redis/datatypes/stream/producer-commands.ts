/** Idempotent producers: the options `IDMP producer message` and `IDMPAUTO producer` of XADD, XCFGSET and XIDMPRECORD. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { fault } from '../../../common/fault.ts';
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { xxh128 } from '../../../common/util/xxh3.ts';
import { noSuchKey } from './replies.ts';
import { parseId } from './id.ts';
import { NAME_BYTES_MAX } from './layout.ts';
import { streamAt } from './opening.ts';
import { type MessageName, MESSAGES_MAX, SECONDS_MAX } from './producer-layout.ts';

/** The IDMP or IDMPAUTO option. IDMPAUTO gives no `name`, so the message is identified by its fields. */
export interface Idempotence {
  readonly producer: Buffer;
  readonly name: Buffer | undefined;
}

const twice = new Failure('ERR syntax error, IDMP/IDMPAUTO specified multiple times');
const tooLong = fault('LIMIT', 'the id of a producer or of its message has at most 64 KiB');

const isTooLong = (name: Buffer | undefined): boolean => (name?.length ?? 0) > NAME_BYTES_MAX;

/** Parses IDMP or IDMPAUTO, if it comes next. */
export function takeIdempotence(
  parser: ArgumentParser,
  earlier: Idempotence | undefined,
): Idempotence | undefined {
  const isNamed = parser.take('idmp', 2);
  if (!isNamed && !parser.take('idmpauto', 1)) return undefined;
  const producer = parser.bytes();
  const name = isNamed ? parser.bytes() : undefined;
  const lacks = (what: string): Failure =>
    new Failure(`ERR syntax error, ${isNamed ? 'IDMP' : 'IDMPAUTO'} requires a non-empty ${what} ID`);
  if (earlier !== undefined) parser.fail(twice);
  if (producer.length === 0) parser.fail(lacks('producer'));
  if (name?.length === 0) parser.fail(lacks('idempotent'));
  if (isTooLong(producer) || isTooLong(name)) parser.fail(tooLong);
  return { producer, name };
}

export const messageNameOf = ({ producer, name }: Idempotence, fields: readonly Buffer[]): MessageName => ({
  producer,
  name: name ?? fingerprintOf(fields),
});

const low = (bits: bigint): bigint => BigInt.asUintN(64, bits);

const rotated = (arg: bigint): bigint => low(arg << 1n) | (arg >> 63n);

/** Hashes a message for IDMPAUTO, regardless of the order of its fields. The bytes are the same as in Redis's dumps. */
function fingerprintOf(fields: readonly Buffer[]): Buffer {
  let lowSum = 0n;
  let highSum = 0n;
  let xor = 0n;
  const length = Buffer.alloc(8);
  for (let at = 0; at < fields.length; at += 2) {
    noteWork();
    length.writeUInt32LE(argument(fields, at).length);
    const hash = xxh128(Buffer.concat([argument(fields, at), length, argument(fields, at + 1)]));
    lowSum += low(hash);
    highSum += hash >> 64n;
    xor ^= hash;
  }
  const bytes = Buffer.alloc(16);
  bytes.writeBigUInt64LE(low(lowSum) ^ rotated(xor >> 64n), 0);
  bytes.writeBigUInt64LE(low(highSum) ^ rotated(low(xor)), 8);
  return bytes;
}

const noParameter = new Failure('ERR At least one parameter must be specified');

const PARAMETERS = {
  'idmp-duration': { field: 'seconds', max: SECONDS_MAX, unit: 'seconds' },
  'idmp-maxsize': { field: 'messagesMax', max: MESSAGES_MAX, unit: 'entries' },
} as const;

type Parameters = Partial<Record<'seconds' | 'messagesMax', number>>;

function parametersOf(args: readonly Buffer[]): Parameters | Failure {
  const parser = new ArgumentParser(args, 2);
  const given: Parameters = {};
  if (!parser.hasMore) return noParameter;
  for (let name; (name = parser.takeOneOf(['idmp-duration', 'idmp-maxsize'], 1)) !== undefined;) {
    const { field, max, unit } = PARAMETERS[name];
    if (field in given) parser.fail(new Failure(`ERR ${name.toUpperCase()} specified multiple times`));
    const value = (given[field] = parser.integer());
    if (value < 1 || value > max)
      parser.fail(new Failure(`ERR ${name.toUpperCase()} must be between 1 and ${max} ${unit}`));
  }
  return parser.finish(given);
}

/**
 * `XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE count]`. Changing either value makes the stream forget all
 * messages.
 */
const xcfgset: Write = (args, writeSet) => {
  const { exists, producers } = streamAt(args, writeSet);
  if (!exists) return noSuchKey;
  const given = parametersOf(args);
  if (given instanceof Failure) return given;
  const before = producers.settings;
  const after = { ...before, ...given };
  if (after.seconds !== before.seconds || after.messagesMax !== before.messagesMax) producers.forgetAll();
  producers.setSettings(after);
  return OK;
};

const noProducer = new Failure('ERR producer ID must be non-empty');
const noName = new Failure('ERR idempotent ID must be non-empty');
const noMessage = new Failure('ERR No such message in stream');
const otherId = new Failure('ERR IID already exists for this producer with a different stream ID');

function flawOf({ producer, name }: MessageName): Failure | undefined {
  if (producer.length === 0) return noProducer;
  if (name.length === 0) return noName;
  return isTooLong(producer) || isTooLong(name) ? tooLong : undefined;
}

/** `XIDMPRECORD key producer message id`, which Redis emits when it rewrites its append-only file. */
const xidmprecord: Write = (args, writeSet) => {
  const producer = argument(args, 2);
  const name = argument(args, 3);
  const id = parseId(argument(args, 4));
  if (id instanceof Failure) return id;
  const flaw = flawOf({ producer, name });
  if (flaw !== undefined) return flaw;
  const stream = streamAt(args, writeSet);
  if (!stream.exists) return noSuchKey;
  // In a live migration the entry may be missing, because the source Redis keeps the message ids of trimmed entries.
  if (!stream.has(id) && !writeSet.isFromSource) return noMessage;
  const known = stream.producers.idOf({ producer, name }, writeSet);
  if (known?.equals(id) === true) return OK;
  if (known !== undefined && !writeSet.isFromSource) return otherId;
  stream.producers.add({ producer, name, id }, writeSet);
  return OK;
};

export const producerCommands: readonly Row[] = [
  write('xcfgset', xcfgset, 'Set how much a stream remembers of idempotent producers', { event: MODIFIED }),
  write('xidmprecord', xidmprecord, "Make a stream remember a producer's message", { event: MODIFIED }),
];
