import { expect } from 'chai';

import { partition } from '../../src/common/ids.ts';
import { type Join, joinedReply, splitOf } from '../../src/gateway/split-commands.ts';
import { encodeCommand, encodeReply, type Protocol } from '../../src/redis/resp/writer.ts';

function split(line: string, partitions: readonly number[]): ReturnType<typeof splitOf> {
  const args = line.split(' ').map((arg) => Buffer.from(arg));
  return splitOf(line.slice(0, line.indexOf(' ')), args, partitions.map(partition));
}

describe('splitting a command', () => {
  const cases: readonly (readonly [string, readonly string[]])[] = [
    ['mget a b c', ['mget a c', 'mget b']],
    ['json.mget a b c $.x', ['json.mget a c $.x', 'json.mget b $.x']],
    ['mset a 1 b 22 c 333', ['mset a 1 c 333', 'mset b 22']],
    ['ts.madd a 1 2 b 3 4 c 5 6', ['ts.madd a 1 2 c 5 6', 'ts.madd b 3 4']],
    ['xread streams a b c 1 2 3', ['xread streams a 1', 'xread streams b 2', 'xread streams c 3']],
  ];
  for (const [line, wanted] of cases)
    it(`gives each key of "${line}" its own arguments, and repeats the others`, () => {
      const subcommands = split(line, [7, 3, 7])?.subcommands.map(({ bytes }) => bytes);
      expect(subcommands).to.deep.equal(wanted.map((one) => encodeCommand(one.split(' '))));
    });

  it('leaves it whole if its keys depend on each other, or its arguments are invalid', () => {
    for (const line of ['msetnx a 1 b 2', 'mset a 1 b', 'ts.madd a 1 2 b 3', 'xread streams a b 1'])
      expect(split(line, [0, 1]), line).to.equal(undefined);
  });

  it('leaves it whole if the repeated arguments would be many times its size', () => {
    const partitions = [...Array(64).keys()];
    expect(split(`json.mget ${partitions.join(' ')} ${'x'.repeat(10_000)}`, partitions)).to.equal(undefined);
  });

  it('takes one buffer of about its own size, however many keys it has', () => {
    const keys = [...Array(20_000).keys()];
    const args = ['mget', ...keys.map(String)].map((arg) => Buffer.from(arg));
    const subcommands =
      splitOf(
        'mget',
        args,
        keys.map((key) => partition(key % 256)),
      )?.subcommands ?? [];
    const buffers = [...new Set(subcommands.map(({ bytes }) => bytes.buffer))];
    expect([subcommands.length, buffers.length]).to.deep.equal([256, 1]);
    expect(buffers[0]?.byteLength).to.be.below(encodeCommand(args).length + 256 * 20);
  });
});

describe('joining the replies of subcommands', () => {
  const PLACES = [[0, 2], [1]];

  /** Blanks stand for line ends. */
  function joined(join: Join, texts: readonly string[], protocol: Protocol = 2): string | undefined {
    const raws = texts.map((text) => Buffer.from(`${text} `.replaceAll(' ', '\r\n')));
    const reply = joinedReply(
      join,
      raws.map((raw, index) => ({ raw, places: PLACES[index] ?? [] })),
      protocol,
    );
    return reply === undefined
      ? undefined
      : encodeReply(reply, protocol).toString().replaceAll('\r\n', ' ').trim();
  }

  it('puts values and results in the order of their keys', () => {
    expect(joined('values', ['*2 $1 a $-1', '*1 $1 b'])).to.equal('*3 $1 a $1 b $-1');
    expect(joined('values', ['*2 $1 a _', '*1 $1 b'], 3)).to.equal('*3 $1 a $1 b _');
    expect(joined('results', ['*2 :9007199254740993 :1', '*1 -ERR'])).to.equal(
      '*3 :9007199254740993 -ERR :1',
    );
  });

  it('leaves out streams without entries, and is null if all are', () => {
    expect(joined('members', ['*1 *1 :1', '*-1', '*1 :2'])).to.equal('*2 *1 :1 :2');
    expect(joined('members', ['_', '%1 +a :1', '%1 +b :2'], 3)).to.equal('%2 +a :1 +b :2');
    expect(joined('members', ['*-1', '*-1'])).to.equal('*-1');
  });

  it('refuses a reply of another form', () => {
    const cases: readonly (readonly [Join, ...string[]])[] = [
      ['values', '*1 $1 a', '*1 $1 b'],
      ['values', '*2 $1 a :1', '*1 $1 b'],
      ['values', '*2 $1 a $1 c', '*1 $1 b $1 d'],
      ['results', '*2 :1 *0', '*1 :1'],
      ['members', '*1 :1', '*2 :1 :2'],
      ['members', '$1 a', '$1 b'],
      ['sum', ':1', '+OK'],
      ['ok', '+OK', ':1'],
    ];
    for (const [join, ...texts] of cases) expect(joined(join, texts), texts.join()).to.equal(undefined);
  });
});
