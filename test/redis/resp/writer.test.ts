import { expect } from 'chai';

import {
  Double,
  Failure,
  Members,
  NO_LIST,
  OK,
  Pairs,
  type Reply,
  Rows,
  Simple,
} from '../../../src/common/reply.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import {
  encodeCommand,
  encodeReply,
  RespWriter,
  SegmentPool,
  weightOf,
} from '../../../src/redis/resp/writer.ts';
import { scannedFrom } from '../../support/resp-bytes.ts';

interface Row {
  readonly title: string;
  readonly reply: Reply;
  readonly in2: string;
  readonly in3?: string;
}

const buffer = (text: string): Buffer => Buffer.from(text, 'latin1');

const rows: readonly Row[] = [
  { title: 'OK', reply: OK, in2: '+OK\r\n' },
  { title: 'a simple string', reply: new Simple('PONG'), in2: '+PONG\r\n' },
  { title: 'an error', reply: new Failure('ERR no'), in2: '-ERR no\r\n' },
  { title: 'an error with line ends', reply: new Failure('ERR a\r\n+OK'), in2: '-ERR a  +OK\r\n' },
  { title: 'an error in Greek', reply: new Failure('ERR λ'), in2: '-ERR \xce\xbb\r\n' },
  { title: 'zero', reply: 0, in2: ':0\r\n' },
  { title: 'a small integer', reply: 255, in2: ':255\r\n' },
  { title: 'a larger integer', reply: 256, in2: ':256\r\n' },
  { title: 'the largest integer', reply: Number.MAX_SAFE_INTEGER, in2: ':9007199254740991\r\n' },
  { title: 'a negative integer', reply: -2, in2: ':-2\r\n' },
  { title: 'nothing', reply: undefined, in2: '$-1\r\n', in3: '_\r\n' },
  { title: 'no list', reply: NO_LIST, in2: '*-1\r\n', in3: '_\r\n' },
  { title: 'an empty string', reply: buffer(''), in2: '$0\r\n\r\n' },
  { title: 'a string of any bytes', reply: buffer('\0\r\n\xff'), in2: '$4\r\n\0\r\n\xff\r\n' },
  { title: 'a string of 100', reply: buffer('x'.repeat(100)), in2: `$100\r\n${'x'.repeat(100)}\r\n` },
  { title: 'a long string', reply: buffer('y'.repeat(5000)), in2: `$5000\r\n${'y'.repeat(5000)}\r\n` },
  { title: 'an empty array', reply: [], in2: '*0\r\n' },
  {
    title: 'arrays in an array',
    reply: [1, [buffer('a'), undefined], OK],
    in2: '*3\r\n:1\r\n*2\r\n$1\r\na\r\n$-1\r\n+OK\r\n',
    in3: '*3\r\n:1\r\n*2\r\n$1\r\na\r\n_\r\n+OK\r\n',
  },
  {
    title: 'a map',
    reply: new Pairs([
      ['proto', 3],
      ['id', undefined],
    ]),
    in2: '*4\r\n$5\r\nproto\r\n:3\r\n$2\r\nid\r\n$-1\r\n',
    in3: '%2\r\n$5\r\nproto\r\n:3\r\n$2\r\nid\r\n_\r\n',
  },
  { title: 'a double', reply: new Double(1.5), in2: '$3\r\n1.5\r\n', in3: ',1.5\r\n' },
  { title: 'an infinite double', reply: new Double(Infinity), in2: '$3\r\ninf\r\n', in3: ',inf\r\n' },
  { title: 'a double below all', reply: new Double(-Infinity), in2: '$4\r\n-inf\r\n', in3: ',-inf\r\n' },
  { title: 'no number', reply: new Double(NaN), in2: '$3\r\nnan\r\n', in3: ',nan\r\n' },
];

describe('reply writer', () => {
  for (const { title, reply, in2, in3 } of rows) {
    it(`puts ${title} on the wire`, () => {
      expect(encodeReply(reply, 2).toString('latin1')).to.equal(in2);
      expect(encodeReply(reply, 3).toString('latin1')).to.equal(in3 ?? in2);
    });

    it(`weighs ${title} at least at what it takes`, () => {
      expect(weightOf(reply)).to.be.at.least(Math.max(encodeReply(reply, 2).length, 1) - 3);
    });
  }

  it('gives everything at once, in order, and knows its size', () => {
    const writer = new RespWriter();
    for (const { reply } of rows) writer.write(reply, 2);
    const expected = rows.map(({ in2 }) => in2).join('');
    expect(writer.size).to.equal(expected.length);
    expect(Buffer.concat(writer.take()).toString('latin1')).to.equal(expected);
    expect(writer.size).to.equal(0);
    expect(writer.take()).to.deep.equal([]);
  });

  it('makes room for the longest text, of any letters', () => {
    const text = `ERR ${'λ'.repeat(32_765)}`;
    expect(encodeReply(new Failure(text), 2).toString('utf8')).to.equal(`-${text}\r\n`);
  });

  it('puts many small replies into one piece', () => {
    const writer = new RespWriter();
    for (let index = 0; index < 1_000; index += 1) writer.write(OK, 2);
    expect(writer.take()).to.have.length(1);
  });

  it('does not copy a large value', () => {
    const writer = new RespWriter();
    const value = Buffer.alloc(100_000, 'v');
    writer.write(value, 2);
    expect(writer.take()[1]).to.equal(value);
  });

  it('keeps writers apart that share a pool and write by turns', () => {
    const pool = new SegmentPool();
    const writers = [new RespWriter(pool), new RespWriter(pool)];
    const expected = ['', ''];
    for (let turn = 0; turn < 30_000; turn += 1) {
      const index = turn % 7 === 0 ? 1 : 0;
      writers[index]?.write(turn, 2);
      expected[index] = `${expected[index] ?? ''}:${turn}\r\n`;
    }
    const written = writers.map((writer) => Buffer.concat(writer.take()).toString());
    expect(written).to.deep.equal(expected);
  });

  it('never writes again where a slow socket may still read', () => {
    const writer = new RespWriter();
    const taken: Buffer[] = [];
    for (let turn = 0; turn < 20_000; turn += 1) {
      writer.writeRaw(Buffer.from(`+${turn}\r\n`));
      taken.push(...writer.take());
    }
    expect(taken.map((piece) => piece.toString()).join('')).to.equal(
      Array.from({ length: 20_000 }, (_, turn) => `+${turn}\r\n`).join(''),
    );
  });

  it('takes bytes of any length as they are', () => {
    const writer = new RespWriter();
    const lengths = [0, 1, 24, 25, 4096, 4097, 70_000];
    for (const length of lengths) writer.writeRaw(Buffer.alloc(length, 'r'));
    expect(Buffer.concat(writer.take())).to.have.length(lengths.reduce((sum, length) => sum + length, 0));
  });

  it('writes an error for a number that is no integer, so that our mistake ends no server', () => {
    for (const value of [1.5, NaN, 2 ** 53])
      expect(String(encodeReply([value, 7], 2))).to.match(/^\*2\r\n-ERR internal error.*\r\n:7\r\n$/);
  });
});

describe('command', () => {
  it('is an array of bulk strings', () => {
    expect(encodeCommand(['SET', 'a', Buffer.from('λ')]).toString()).to.equal(
      '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\nλ\r\n',
    );
  });

  it('counts bytes, not characters', () => {
    expect(encodeCommand(['λ', 'x'.repeat(1000)]).toString()).to.equal(
      `*2\r\n$2\r\nλ\r\n$1000\r\n${'x'.repeat(1000)}\r\n`,
    );
  });
});

describe('a reply with a form of its own', () => {
  const scored = new Rows([[Buffer.from('a'), new Double(0.5)]]);
  const wire = (protocol: 2 | 3, reply: Parameters<typeof encodeReply>[0]): string =>
    encodeReply(reply, protocol).toString('latin1').replaceAll('\r\n', ' ');

  it('is a set, a map or a list of lists only in RESP3', () => {
    expect([wire(2, new Members([1])), wire(3, new Members([1]))]).to.deep.equal(['*1 :1 ', '~1 :1 ']);
    expect([wire(2, scored), wire(3, scored)]).to.deep.equal(['*2 $1 a $3 0.5 ', '*1 *2 $1 a ,0.5 ']);
  });

  it('is the same after it was read, also if a name in a map is no text', () => {
    const all = encodeReply([new Pairs([[Buffer.from([0xff]), new Members([1])]]), scored], 3);
    expect(encodeReply(decodeReply(all), 3).equals(all)).to.equal(true);
  });
});

describe('a reply that is too long for a line', () => {
  const texts = ['x'.repeat(65_535), 'x'.repeat(65_536), 'λ'.repeat(40_000), '😀'.repeat(100_000)];

  it('passes a gateway, and weighs no more than estimated', () => {
    for (const reply of texts.flatMap((text) => [new Failure(text), new Simple(text)])) {
      const bytes = encodeReply(reply, 2);
      expect(scannedFrom([bytes])).to.deep.equal([bytes.toString('latin1')]);
      expect(bytes.length).to.be.at.most(weightOf(reply));
    }
  });

  it('is cut between characters if it is an error', () => {
    const bytes = encodeReply(new Failure(`NOGROUP ${'λ'.repeat(40_000)}`), 2);
    expect(bytes.toString()).to.equal(`-NOGROUP ${'λ'.repeat(32_763)}\r\n`);
  });

  it('stays whole as a bulk string if it is a status', () => {
    const text = 'x'.repeat(65_536);
    expect(encodeReply(new Simple(text), 2).toString()).to.equal(`$65536\r\n${text}\r\n`);
  });
});
