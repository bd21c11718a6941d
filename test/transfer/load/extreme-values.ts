/** For each type: payloads for RESTORE and commands, with counters, ids, scores and times from the corners. */
import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { exactLengthOf } from '../../../src/redis/rdb/plain.ts';
import { packNode } from '../../../src/redis/datatypes/stream/dumps/rdb-node.ts';
import { idOf } from '../../../src/redis/datatypes/stream/id.ts';
import * as layout from '../../../src/redis/datatypes/stream/layout.ts';
import { bytesOf, lengthOf, type Part } from '../../redis/rdb/dump-bytes.ts';
import type { Draw } from '../../redis/datatypes/random-commands.ts';

export type Args = readonly (string | Buffer | bigint)[];

export interface Extremes {
  /** Without version and checksum. */
  readonly content: () => Buffer;
  /** The format that a payload names. */
  readonly version?: number;
  /** Each changes the key `{k}`. */
  readonly changes: () => readonly Args[];
  /** Together they show all of it. */
  readonly reads: readonly string[];
}

const POWERS = [31n, 32n, 46n, 48n, 53n, 63n, 64n].flatMap((bits) =>
  [2n, 1n, 0n].map((less) => 2n ** bits - less),
);
const NUMBERS = [0n, 1n, 2n, 5_000n, 6_000n, ...POWERS.slice(0, -1)];
const SCORES = [0, -0, 0.1, -1, 5e-324, 1.797e308, -1.797e308, 2 ** 53, 2 ** 63, Infinity, -Infinity, NaN];
const NAMES = ['', 'a', 'b', '\0', '\0\x01', '0', '-0', '007', '-9223372036854775808', 'n'.repeat(5_000)];

const FIELDS = `FIELDS ${NAMES.length} ${NAMES.map((name) => name || "''").join(' ')}`;

export function eightBytesOf(number: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, number));
  return bytes;
}

export function payloadWith(content: Buffer, version = 12): Buffer {
  const bytes = bytesOf(content, version, 0);
  return bytesOf(bytes, new Crc64().update(bytes).bytes);
}

/** One byte is changed, or an extreme number takes the place of a length or of eight bytes. */
export function mutated(content: Buffer, draw: Draw): Buffer {
  const at = draw.pick([...content.subarray(0, 300).keys()]);
  const [bytes, replaced] = draw.pick([
    [Buffer.of(draw.pick([0, 1, 0x7f, 0x80, 0xff])), 1],
    [exactLengthOf(draw.pick(NUMBERS)), 1],
    [eightBytesOf(draw.pick(NUMBERS)), 8],
  ] as const);
  return bytesOf(content.subarray(0, at), bytes, content.subarray(at + replaced));
}

const counted = (rows: readonly (readonly Part[])[]): Buffer =>
  bytesOf(lengthOf(rows.length), ...rows.flat());

export function extremesOf(draw: Draw): Readonly<Record<string, Extremes>> {
  const [number, name] = [() => draw.pick(NUMBERS), () => draw.pick(NAMES)];
  const score = (): string => `${draw.pick(SCORES)}`.replace('Infinity', 'inf');
  const each = (row: (name: string) => readonly Part[]): Buffer =>
    counted(NAMES.filter(() => draw.chance(40)).map(row));
  const hash = (content: () => Buffer, version?: number): Extremes => ({
    content,
    ...(version && { version }),
    changes: () => [
      ['HSET', '{k}', name(), number()],
      ['HINCRBY', '{k}', name(), number()],
      ['HINCRBYFLOAT', '{k}', name(), score()],
      ['HDEL', '{k}', name()],
      [draw.pick(['HPEXPIREAT', 'HPEXPIRE', 'HEXPIRE']), '{k}', number(), 'FIELDS', '1', name()],
      ['HSETEX', '{k}', 'PXAT', number(), 'FIELDS', '1', name(), name()],
    ],
    reads: ['HLEN {k}', `HMGET {k} ${FIELDS}`, `HPEXPIRETIME {k} ${FIELDS}`],
  });
  const string = (text: () => string, changes: Extremes['changes']): Extremes => ({
    content: () => bytesOf(0, text()),
    changes,
    reads: ['GET {k}', 'PFCOUNT {k}'],
  });
  const sketch = (encoding: string, registers: string): string =>
    `HYLL${encoding}\0\0\0${eightBytesOf(number()).toString('latin1')}${registers}`;
  return {
    string: string(
      () => draw.pick([name(), `${number()}`, `-${number()}`]),
      () => [
        ['INCRBY', '{k}', number()],
        ['INCRBYFLOAT', '{k}', score()],
        ['APPEND', '{k}', name()],
      ],
    ),
    'long string': string(
      () => 'long'.repeat(draw.pick([1_024, 1_025, 20_000])),
      () => [
        ['APPEND', '{k}', name()],
        ['SETRANGE', '{k}', draw.pick(['0', '4095', '100000']), name()],
        ['BITFIELD', '{k}', 'INCRBY', 'i64', '32767', number()],
      ],
    ),
    HyperLogLog: string(
      () =>
        draw.chance(70)
          ? sketch('\x01', '\xfc\x7f\xfe')
          : sketch('\0', draw.pick(['\0', '\xff']).repeat(12_288)),
      () => [
        ['PFADD', '{k}', name(), number()],
        ['PFMERGE', '{k}', '{k}'],
      ],
    ),
    list: {
      content: () =>
        bytesOf(
          1,
          each((text) => [text]),
        ),
      changes: () => [
        ['LPUSH', '{k}', name(), number()],
        ['LSET', '{k}', '-1', name()],
        ['LREM', '{k}', number(), name()],
        ['RPOP', '{k}'],
      ],
      reads: ['LRANGE {k} 0 -1'],
    },
    set: {
      content: () =>
        bytesOf(
          2,
          each((text) => [text]),
        ),
      changes: () => [
        ['SADD', '{k}', name(), number()],
        ['SREM', '{k}', name()],
      ],
      reads: ['SORT {k} ALPHA'],
    },
    'sorted set': {
      content: () =>
        bytesOf(
          5,
          each((text) => [text, Buffer.from(Float64Array.of(draw.pick(SCORES)).buffer)]),
        ),
      changes: () => [
        ['ZADD', '{k}', score(), name()],
        ['ZINCRBY', '{k}', score(), name()],
        ['ZUNIONSTORE', '{k}', '2', '{k}', '{k}', 'WEIGHTS', score(), score()],
      ],
      reads: ['ZRANGE {k} 0 -1 WITHSCORES'],
    },
    hash: hash(() =>
      bytesOf(
        4,
        each((text) => [text, `${number()}`]),
      ),
    ),
    'hash with the field times of Redis': hash(() =>
      bytesOf(
        24,
        eightBytesOf(number()),
        each((text) => [exactLengthOf(number()), text, name()]),
      ),
    ),
    'hash with the field times of Valkey': hash(
      () =>
        bytesOf(
          22,
          each((text) => [text, name(), eightBytesOf(number())]),
        ),
      80,
    ),
    stream: streamExtremes(draw),
  };
}

function streamExtremes(draw: Draw): Extremes {
  const number = (): bigint => draw.pick(NUMBERS);
  const part = (): bigint => draw.pick([0n, 1n, 2n ** 63n, 2n ** 64n - 1n]);
  const name = (): string => draw.pick(['', 'a', '\0']);
  const id = (): string => `${part()}-${part()}`;
  const lengths = (...numbers: readonly bigint[]): Buffer => bytesOf(...numbers.map(exactLengthOf));
  const time = (): bigint => draw.pick([0n, -1n, 5_000n, 2n ** 53n - 1n, 1n - 2n ** 53n, number()]);
  const content = (): Buffer => {
    const first = idOf(part(), 1n);
    const node = packNode(first, [
      [first, layout.encodeFields([Buffer.from(name()), Buffer.from(`${number()}`)])],
    ]);
    const consumer = [name(), eightBytesOf(time()), eightBytesOf(time()), counted([[first]])];
    const pending = [first, eightBytesOf(time()), lengths(number())];
    const group = [name(), lengths(part(), part(), number()), counted([pending]), counted([consumer])];
    const nodes = counted([[first.toString('latin1'), node.toString('latin1')]]);
    return bytesOf(
      21,
      nodes,
      lengths(1n, part(), part(), 0n, 0n, part(), part(), number()),
      counted([group]),
    );
  };
  return {
    content,
    changes: () => [
      ['XADD', '{k}', draw.pick(['*', id(), `${part()}-*`]), name(), number()],
      ['XDEL', '{k}', id()],
      ['XTRIM', '{k}', 'MAXLEN', '0'],
      ['XSETID', '{k}', id(), 'ENTRIESADDED', number(), 'MAXDELETEDID', id()],
      ['XGROUP', draw.pick(['CREATE', 'SETID']), '{k}', name(), id(), 'ENTRIESREAD', number()],
      ['XGROUP', 'DELCONSUMER', '{k}', name(), name()],
      ['XREADGROUP', 'GROUP', name(), name(), 'STREAMS', '{k}', draw.pick(['>', '0'])],
      [
        'XCLAIM',
        '{k}',
        name(),
        name(),
        '0',
        `${part()}-1`,
        draw.pick(['IDLE', 'TIME']),
        time(),
        'RETRYCOUNT',
        number(),
        'FORCE',
      ],
      ['XAUTOCLAIM', '{k}', name(), name(), '0', '0'],
      ['XRESTORE', '{k}', ...rowOf()],
      ['XRESTORE', '{k}', ...rowOf()],
    ],
    reads: ['XINFO STREAM {k} FULL COUNT 0'],
  };

  function rowOf(): readonly Buffer[] {
    const { keyOf, withId, ROW } = layout;
    const [group, consumer] = [Buffer.from(name()), Buffer.from(name())];
    const raw = (): Buffer => idOf(part(), part());
    return draw.pick([
      [layout.HEAD_KEY, layout.encodeHead({ lastId: raw(), maxDeletedId: raw(), removed: number() })],
      [keyOf(ROW.group, group), layout.encodePosition({ lastId: raw(), entriesRead: number() })],
      [
        keyOf(ROW.consumer, group, consumer),
        layout.encodeActivity({ seenAt: Number(time()), activeAt: Number(time()) }),
      ],
      [
        withId(keyOf(ROW.pending, group), raw()),
        layout.encodeDelivery({ consumer, deliveredAt: Number(time()), count: number() }),
      ],
      [withId(layout.ENTRIES, raw()), layout.encodeFields([group, consumer])],
    ]);
  }
}
