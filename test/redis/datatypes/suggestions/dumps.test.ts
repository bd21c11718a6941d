/** Dictionaries of suggestions in dumps, payloads and exports. */
import { expect } from 'chai';

import { OK } from '../../../../src/common/reply.ts';
import { Crc64 } from '../../../../src/redis/rdb/crc64.ts';
import { exactLengthOf } from '../../../../src/redis/rdb/plain.ts';
import { MODULE_VALUE, moduleIdOf } from '../../../../src/redis/rdb/values/module.ts';
import {
  doublePart,
  END_PART,
  stringPart,
  unsignedPart,
} from '../../../../src/redis/rdb/values/module-writer.ts';
import { expectSafeRestores, expectToTravel, ModuleModel } from '../module-model.ts';

/** The reply of RediSearch 1.2.2 to DUMP, after `FT.SUGADD k Shoe 2 PAYLOAD p` and `FT.SUGADD k shirt 1`. */
const OF_REDISEARCH = Buffer.from(
  '0781b6b89eb72a5ed0010202050553686f650004000000000000004005027000050673686972740004000000000000f03f050100000e00515ed32b07176ed2',
  'hex',
);

function payloadOf(encoding: number, parts: readonly Buffer[]): Buffer {
  const id = exactLengthOf(moduleIdOf('trietype0', encoding));
  const bytes = Buffer.concat([Buffer.of(MODULE_VALUE), id, ...parts, END_PART, Buffer.of(9, 0)]);
  return Buffer.concat([bytes, new Crc64().update(bytes).bytes]);
}

const textPart = (text: string): Buffer => stringPart(Buffer.from(`${text}\0`));

function filled(count: number): ModuleModel {
  const model = new ModuleModel();
  const scores = ['0', '-inf', '0.1', '3e38'];
  const triples = Array.from({ length: count }, (_, at) => [
    `Ä${at}`,
    scores[at % 4],
    at % 3 ? `p${at}` : '',
  ]);
  expect(model.ask('FT._SUGRESTORE', 'k', Buffer.of(0xff), 1, Buffer.of(0), ...triples.flat())).to.equal(OK);
  return model;
}

describe('the dump of a dictionary of suggestions', () => {
  it('is read from RediSearch', () => {
    const model = new ModuleModel();
    expect(model.ask('RESTORE', 'k', 0, OF_REDISEARCH)).to.equal(OK);
    model.expect('FT.SUGGET k sh WITHPAYLOADS → ["Shoe" "p" "shirt" nil]');
  });

  it('is read in the encodings without payloads and with counts', () => {
    const head = [unsignedPart(1), textPart('abcd'), doublePart(3)];
    for (const payload of [payloadOf(0, head), payloadOf(2, [...head, textPart(''), unsignedPart(0)])]) {
      const model = new ModuleModel();
      expect(model.ask('RESTORE', 'k', 0, payload)).to.equal(OK);
      model.expect('FT.SUGGET k a WITHSCORES → ["abcd" "1.5"]');
    }
  });

  it('is refused if it has a text twice', () => {
    const twice = payloadOf(0, [unsignedPart(2), textPart('a'), doublePart(1), textPart('a'), doublePart(2)]);
    expect(new ModuleModel().ask('RESTORE', 'k', 0, twice)).to.have.property('text', 'ERR Bad data format');
  });

  it('gives the same dictionary again', () => expectToTravel(filled(12), 'k'));

  it('gives the same dictionary again from several parts', () => expectToTravel(filled(4_200), 'k'));

  it('is refused or usable, whatever bytes are changed', () =>
    expectSafeRestores(filled(4).dump('k'), ['FT.SUGGET k ä1 FUZZY WITHSCORES', 'FT.SUGDEL k Ä1', 'DUMP k']));
});
