/** One append-only file. */
import { expect } from 'chai';

import { AofReader } from '../../../../src/redis/dumps/aof/reader.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';

const logged = (...lines: readonly string[]): Buffer =>
  Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));

function read(file: Buffer, step = file.length): { items: string[]; end: number } {
  const reader = new AofReader({ bytesMax: 1_000 });
  const items: string[] = [];
  for (let at = 0; at < file.length; at += step)
    for (const item of reader.push(file.subarray(at, at + step)))
      items.push('args' in item ? item.args.join(' ') : `key ${item.key}`);
  return { items, end: reader.end() };
}

describe('an append-only file', () => {
  const writer = new DumpWriter();
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v') }];
  const preamble = Buffer.concat([writer.begin({ 'aof-base': '1' }), writer.records(records), writer.end()]);
  const first = logged('SET a 1');

  it('gives its preamble and its commands, in pieces of any size', () => {
    const file = Buffer.concat([
      preamble,
      Buffer.from('#TS:17\r\n'),
      logged('MULTI', 'SET a ', 'EXEC', 'DEL a'),
    ]);
    for (const step of [1, 2, 7, preamble.length, file.length])
      expect(read(file, step)).to.deep.equal({ items: ['key k', 'SET a ', 'DEL a'], end: file.length });
  });

  it('ends before a transaction that is cut off anywhere', () => {
    const file = Buffer.concat([first, logged('MULTI', 'SET b 2', 'EXEC')]);
    for (let length = first.length; length < file.length; length += 1)
      expect(read(file.subarray(0, length)).end).to.equal(first.length);
  });

  for (const [rest, offset] of [
    ['\0\0\0', 0],
    ['SET b 2\r\n', 0],
    ['*0\r\n', 0],
    ['*1\r\n+OK\r\n', 4],
    ['*1\r\n$x\r\n', 4],
    ['*1\r\n$2\r\nPING\r\n', 4],
    [`#${'x'.repeat(2_000)}`, 0],
  ] as const)
    it(`names the offset of ${JSON.stringify(rest.slice(0, 20))}`, () => {
      const file = Buffer.concat([first, Buffer.from(rest)]);
      expect(() => read(file, 3)).to.throw(`is damaged at offset ${first.length + offset}:`);
    });

  it('is refused if its preamble is cut off or damaged', () => {
    expect(() => read(preamble.subarray(0, -3))).to.throw('is cut off');
    expect(() => read(Buffer.from(preamble).fill('w', preamble.length - 10, preamble.length - 9))).to.throw(
      /checksum.*offset/,
    );
  });
});
