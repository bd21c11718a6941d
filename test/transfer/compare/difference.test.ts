import { expect } from 'chai';

import { differenceOf, libraryDifferences } from '../../../src/transfer/compare/difference.ts';
import { Digest } from '../../../src/transfer/compare/digest.ts';
import type { Part } from '../../../src/transfer/parts.ts';
import { encodeContents } from '../../../src/redis/keyspace/record.ts';
import { payloadOf } from '../../../src/redis/dumps/payload.ts';
import { EMPTY_HYPERLOGLOG, encoded } from '../../../src/redis/datatypes/hyperloglog/encoding.ts';
import { REGISTERS } from '../../../src/redis/datatypes/hyperloglog/registers.ts';
import { type CollectionType, typeWith } from '../../../src/redis/datatypes/table.ts';

const NOW = 1_000_000;

const part = (name: CollectionType, args: string, ...scores: number[]): Part => ({
  type: typeWith(name, scores),
  texts: args.split(' ').map((arg) => Buffer.from(arg)),
  scores,
});

function of(...parts: readonly Part[]): Digest {
  const digest = new Digest(undefined, NOW);
  for (const one of parts) digest.addPart(one);
  return digest;
}

function dumped(
  value: Buffer,
  { isCollection = false, expiresAtMs = undefined as number | undefined } = {},
): Digest {
  const digest = new Digest(expiresAtMs, NOW);
  digest.addPayload(payloadOf({ value, isCollection }));
  return digest;
}

const between = (here?: Digest, there?: Digest): string | undefined => differenceOf({ here, there });

describe('the difference between two values', () => {
  it('is none for another order, other pages, or a dump', () => {
    const whole = part('hash', 'a 1 b 2 c 3', 0, NOW + 5, 0);
    const pages = of(part('hash', 'c 3'), part('hash', 'b 2 a 1', NOW + 5, 0));
    expect(between(of(whole), pages)).to.equal(undefined);
    expect(between(dumped(encodeContents(whole.type, false, whole), { isCollection: true }), pages)).to.equal(
      undefined,
    );
    expect(between(of(part('list', 'a b c')), of(part('list', 'a'), part('list', 'b c')))).to.equal(
      undefined,
    );
  });

  it('is none for a later time here, if the source sends durations', () => {
    const at = (expiresAtMs?: number): Digest => dumped(Buffer.from('a'), { expiresAtMs });
    const [early, late] = [at(NOW + 1_000), at(NOW + 60_000)];
    const pairs = [
      [late, early],
      [early, late],
      [at(), early],
      [late, at()],
    ];
    const equal = pairs.map(([here, there]) => differenceOf({ here, there }, true) === undefined);
    expect(equal).to.deep.equal([true, false, false, false]);
    expect(between(late, early)).to.match(/^expires at/);
  });

  it('is none for a string that comes in chunks', () => {
    const chunked = new Digest(undefined, NOW);
    for (const chunk of ['ab', '', 'c']) chunked.addChunk(Buffer.from(chunk));
    expect(between(chunked, dumped(Buffer.from('abc')))).to.equal(undefined);
    expect(between(chunked, dumped(Buffer.from('abd')))).to.equal('another value');
  });

  const cases: readonly (readonly [Part, Part, string])[] = [
    [part('list', 'a b'), part('list', 'b a'), 'other elements in this list'],
    [part('hash', 'a 1 b 2'), part('hash', 'a 2 b 1'), 'other elements in this hash'],
    [part('hash', 'ab c'), part('hash', 'a bc'), 'other elements in this hash'],
    [part('zset', 'a', 0.1), part('zset', 'a', 0.1 + 2 ** -56), 'other elements in this zset'],
    [part('set', 'a'), part('set', 'a '), '1 element here, 2 there'],
    [part('set', 'a'), part('list', 'a'), 'type: set here, list there'],
    [part('hash', 'a 1', NOW + 1), part('hash', 'a 1', NOW + 1_001), 'other expiry times of fields'],
    [part('hash', 'a 1', NOW + 1), part('hash', 'a 1'), 'other expiry times of fields'],
  ];
  for (const [here, there, what] of cases)
    it(`is "${what}" for ${here.texts.join()} and ${there.texts.join()} ${there.scores.join()}`, () => {
      expect(between(of(here), of(there))).to.equal(what);
    });

  it('is found in the time of one field among many', () => {
    const args = Array.from({ length: 1_000 }, (_, index) => `f${index} v`).join(' ');
    const times = Array<number>(1_000).fill(NOW + 9);
    const other = of(part('hash', args, ...times.with(500, NOW + 10)));
    expect(between(of(part('hash', args, ...times)), other)).to.equal('other expiry times of fields');
  });

  it('allows times a little apart, and names others', () => {
    const at = (expiresAtMs?: number): Digest => dumped(Buffer.from('v'), { expiresAtMs });
    expect(between(at(NOW + 1), at(NOW + 900))).to.equal(undefined);
    expect(between(at(NOW + 1), at())).to.equal('expires at 1000001 here, never there');
    expect(between(of(part('hash', 'a 1', NOW + 1)), of(part('hash', 'a 1', NOW + 900)))).to.equal(undefined);
  });

  it('leaves out what has expired', () => {
    expect(between(of(part('hash', 'a 1 b 2', NOW, 0)), of(part('hash', 'b 2')))).to.equal(undefined);
    expect(of(part('hash', 'a 1', NOW)).isThere).to.equal(false);
    expect(dumped(Buffer.from('v'), { expiresAtMs: NOW }).isThere).to.equal(false);
  });

  it('takes a HyperLogLog by its registers', () => {
    const counted = (rank: number, isSparse: boolean): Digest =>
      dumped(encoded(EMPTY_HYPERLOGLOG, new Uint8Array(REGISTERS).fill(rank, 7, 8), isSparse));
    expect(between(counted(3, true), counted(3, false))).to.equal(undefined);
    expect(between(counted(3, true), counted(4, true))).to.equal('another value');
    expect(between(dumped(Buffer.from('HYLL a')), dumped(Buffer.from('HYLL b')))).to.equal('another value');
  });
});

describe('the differences between function libraries', () => {
  it('name each library', () => {
    const library = (name: string, body = ''): string => `#!lua name=${name}\n${body}`;
    const here = [library('a'), library('b'), library('same')];
    expect(libraryDifferences(here, [library('b', '--'), library('c'), library('same')])).to.deep.equal([
      'function library a: only here',
      'function library b: another text',
      'function library c: only there',
    ]);
  });
});
