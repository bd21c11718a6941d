/** The parsers of JSON text and of paths: examples, and a fuzzer that compares with `JSON.parse`. */
import { isUtf8 } from 'node:buffer';

import { expect } from 'chai';
import fc from 'fast-check';

import { Failure } from '../../../../src/common/reply.ts';
import { below, type Prng, prng } from '../../../../src/common/util/prng.ts';
import { compact } from '../../../../src/redis/datatypes/json/text/compact.ts';
import { indented } from '../../../../src/redis/datatypes/json/text/indentation.ts';
import { unquoted } from '../../../../src/redis/datatypes/json/text/strings.ts';
import { Model } from '../model.ts';
import * as tree from './tree-model.ts';

const CASES = 100 * Number(process.env['FC_RUNS'] ?? 100);

function compacted(text: string | Buffer): string {
  const found = compact(Buffer.from(text));
  return found instanceof Failure ? found.text : found.text.toString();
}

/** Inserts, replaces or deletes at one to three places. */
function mutated(random: Prng, text: string, words: readonly string[]): Buffer {
  let bytes = Buffer.from(text);
  for (let left = 1 + below(random, 3); left > 0; left -= 1) {
    const at = below(random, bytes.length + 1);
    const added =
      below(random, 8) === 0 ? Buffer.of(below(random, 256)) : Buffer.from(tree.pick(random, words));
    bytes = Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + below(random, 3))]);
  }
  return bytes;
}

/** Undefined where we refuse: bytes that are no UTF-8, lone surrogates, and numbers beyond doubles. */
function parsedByNode(bytes: Buffer): unknown {
  const text = bytes.toString();
  try {
    const value: unknown = JSON.parse(text);
    const tokens = text.match(/"(?:[^"\\]|\\.)*"|[-\d][\d.eE+-]*/gs) ?? [];
    const isKept = (token: unknown): boolean =>
      typeof token === 'string' ? !/\p{Cs}/u.test(token) : Number.isFinite(token);
    return isUtf8(bytes) && tokens.every((token) => isKept(JSON.parse(token))) ? value : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

describe('JSON text', () => {
  const examples = {
    ' { "b" : 1 ,\r\n\t"a" : [ ] } ': '{"b":1,"a":[]}',
    '\ufeff{"saved":"by Windows"}': '{"saved":"by Windows"}',
    '{"a":1,"b":2,"\\u0061":{"c":1,"c":3}}': '{"a":{"c":3},"b":2}',
    '"\\u00e9\\/\\ud83d\\ude00\\u001F\\u000a\\u0022\\u007f"': '"é/😀\\u001f\\n\\"\x7f"',
    '[1.0,1.50,1e2,-0,-0.0,0.00001,0.000001,1e15,1e16,1.5E+300]':
      '[1.0,1.5,100.0,-0.0,-0.0,0.00001,1e-6,1000000000000000.0,1e16,1.5e300]',
    '[9007199254740993,-9223372036854775808,18446744073709551615,18446744073709551616]':
      '[9007199254740993,-9223372036854775808,18446744073709551615,1.8446744073709552e19]',
    '': 'EOF while parsing a value at line 1 column 0',
    '{"a":1,\n b}': 'key must be a string at line 2 column 2',
    '[1,]': 'trailing comma at line 1 column 4',
    '{"a":1} x': 'trailing characters at line 1 column 9',
    '[01]': 'invalid number at line 1 column 4',
    '1e999': 'number out of range at line 1 column 5',
    '"abc': 'EOF while parsing a string at line 1 column 4',
  };
  for (const [text, expected] of Object.entries(examples))
    it(`makes ${expected} of ${JSON.stringify(text)}`, () => expect(compacted(text)).to.equal(expected));

  it('names UTF-16 as the cause', () => {
    expect(compacted(Buffer.from('\ufeff{}', 'utf16le'))).to.include('UTF-16');
  });

  it('nests 127 containers, and no more', () => {
    const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
    expect(compacted(nested(127))).to.equal(nested(127));
    expect(compacted(nested(1_000_000))).to.equal('recursion limit exceeded at line 1 column 128');
  });

  it('finds a repeated name among many', () => {
    const members = Array.from({ length: 100_000 }, (_, index) => `"user:${index}":0`);
    const expected = members.with(77, '"user:77":1');
    expect(compacted(`{${members.join(',')},"user:77":1}`) === `{${expected.join(',')}}`).to.equal(true);
  });

  it('gives each double one text, however it is written, which reads back as that double', () => {
    const short = fc.tuple(fc.integer(), fc.nat(14)).map(([digits, point]) => Number(`${digits}e-${point}`));
    fc.assert(
      fc.property(fc.oneof(short, fc.double({ noNaN: true, noDefaultInfinity: true })), (value) => {
        const text = compacted(value.toExponential());
        expect(Number(text) === value).to.equal(true);
        for (const other of [text, value.toFixed(7), value.toFixed(12)])
          if (Number(other) === value && value !== 0) expect(compacted(other)).to.equal(text);
      }),
    );
  });

  it('writes strings and indents as JSON.stringify does', () => {
    const [indent, newline, space] = ['\t', '\n', ' '].map((text) => Buffer.from(text));
    const string = fc.string({
      unit: fc.oneof(fc.string({ unit: 'binary' }), fc.string({ unit: 'binary-ascii' })),
    });
    fc.assert(
      fc.property(string, fc.jsonValue(), (text, value) => {
        const escaped = text.replace(
          /[^]/g,
          (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
        );
        expect(compacted(`"${escaped}"`)).to.equal(JSON.stringify(text));
        expect(unquoted(Buffer.from(JSON.stringify(text))).toString()).to.equal(text);
        const laidOut = indented(Buffer.from(JSON.stringify(value)), { indent, newline, space });
        expect(laidOut.toString()).to.equal(JSON.stringify(value, undefined, '\t'));
      }),
    );
  });

  it('takes of mutated texts what JSON.parse takes, with the same value', () => {
    const random = prng(1);
    const words = [
      '',
      ...'"\\{}[]:, \n.-+e0'.split(''),
      '\\u',
      '\\ud83d',
      '\\ude00',
      '1e400',
      '"a":',
      'null',
      '😀',
    ];
    for (let count = 0; count < CASES; count += 1) {
      const bytes = mutated(random, tree.print(tree.randomBox(random, 2)), words);
      const found = compact(bytes);
      const value: unknown = found instanceof Failure ? undefined : JSON.parse(found.text.toString());
      expect(value, bytes.toString('latin1')).to.deep.equal(parsedByNode(bytes));
      if (!(found instanceof Failure)) expect(compacted(found.text)).to.equal(found.text.toString());
    }
  });
});

describe('a mutated JSON path', () => {
  it('gives an error of one line, or leaves a compact document', () => {
    const random = prng(2);
    const words = [
      '',
      ...'$@.*[]():,\'"\\ -1'.split(''),
      '?(',
      '..',
      '&&',
      '||',
      '==',
      '=~',
      '<=',
      'null',
      '"a"',
    ];
    const model = new Model();
    const ask = (...args: readonly (string | Buffer)[]): unknown =>
      model.answer(args.map((word) => Buffer.from(word)));
    for (let count = 0; count < CASES / 2; count += 1) {
      ask('JSON.SET', 'k', '$', '{"a":[1,{"a":"x","b":[]},"x"],"b":{"a":2.5,"c":null}}');
      const path = mutated(
        random,
        `$${tree
          .randomSteps(random)
          .map(({ text }) => text)
          .join('')}`,
        words,
      );
      const reply = ask(
        tree.pick(random, ['JSON.SET', 'JSON.MERGE', 'JSON.ARRAPPEND']),
        'k',
        path,
        '{"a":1}',
      );
      if (reply instanceof Failure) expect(reply.text).not.to.match(/[\r\n]/);
      const text = (ask('JSON.GET', 'k') as Buffer).toString();
      expect(compacted(text), path.toString('latin1')).to.equal(text);
    }
  });
});
