/** Vector sets in dumps, payloads and exports. */
import { expect } from 'chai';

import { OK } from '../../../../src/common/reply.ts';
import { prng } from '../../../../src/common/util/prng.ts';
import { DumpGraph } from '../../../../src/redis/datatypes/vector-set/dumps/graph.ts';
import { Crc64 } from '../../../../src/redis/rdb/crc64.ts';
import { expectSafeRestores, expectToTravel, ModuleModel } from '../module-model.ts';
import { blobOf, clustered } from './random-vectors.ts';

/** The reply of Redis 8.8 to DUMP, after `VADD k VALUES 3 1 -2 3 a BIN`. */
const OF_REDIS = Buffer.from(
  '0781bde72da2bb1eb40002030201025002020005016105080500000000000000020602010280010000000200022002000280406f7751000e00559b0f67374a5928',
  'hex',
);

function filled(count: number, before: readonly string[] = [], after: readonly string[] = []): ModuleModel {
  const model = new ModuleModel();
  const next = clustered(prng(count), 6, 4);
  for (let at = 0; at < count; at += 1)
    model.ask(
      'VADD',
      'k',
      ...before,
      'FP32',
      blobOf(next()),
      `m${at}`,
      'SETATTR',
      at % 3 ? `{"a":${at}}` : '',
      ...after,
    );
  return model;
}

/** The payload with the last occurrence of some bytes replaced, and with a correct checksum. */
function altered(payload: Buffer, from: Buffer, to: Buffer): Buffer {
  const bytes = Buffer.from(payload.subarray(0, -8));
  to.copy(bytes, bytes.lastIndexOf(from));
  return Buffer.concat([bytes, new Crc64().update(bytes).bytes]);
}

describe('the dump of a vector set', () => {
  it('is read from Redis', () => {
    const model = new ModuleModel();
    expect(model.ask('RESTORE', 'k', 0, OF_REDIS)).to.equal(OK);
    model.expect('VEMB k a → ["1" "-1" "1"]');
  });

  it('gives the same set again, with each quantization and with a projection', () => {
    for (const kind of ['Q8', 'NOQUANT', 'BIN']) expectToTravel(filled(40, [], [kind]), 'k');
    expectToTravel(filled(40, ['REDUCE', '3'], ['M', '5']), 'k');
  });

  it('gives the same set again from several parts', () => expectToTravel(filled(4_200), 'k'));

  it('is refused if it has a name twice', () => {
    const payload = altered(filled(2).dump('k'), Buffer.from('\x02m1'), Buffer.from('\x02m0'));
    expect(new ModuleModel().ask('RESTORE', 'k', 0, payload)).to.have.property('text', 'ERR Bad data format');
  });

  it('is refused by name if further vectors would be projected differently', () => {
    const payload = altered(filled(1, ['REDUCE', '2']).dump('k'), blobOf([1 / Math.sqrt(6)]), blobOf([1]));
    expect(new ModuleModel().ask('RESTORE', 'k', 0, payload)).to.have.property(
      'text',
      'ERR this vector set with an unusual projection cannot be restored',
    );
  });

  it('is refused or usable, whatever bytes are changed', () => {
    const lines = ['VINFO k', 'VSIM k ELE m1 WITHSCORES FILTER .a', 'VEMB k m0', 'VREM k m2', 'DUMP k'];
    for (const before of [[], ['REDUCE', '1']]) expectSafeRestores(filled(3, before).dump('k'), lines);
  });
});

describe('the graph of a dump', () => {
  const next = clustered(prng(1), 70, 10);

  for (const [kind, vectorOf, placedMax] of [
    ['clustered vectors', next, Infinity],
    ['equal vectors', () => [1, 2], Infinity],
    ['vectors without a direction', () => [NaN, 0], Infinity],
    ['more vectors than it places', next, 300],
  ] as const)
    it(`is connected by distinct links in both directions, with ${kind}`, () => {
      const graph = new DumpGraph(vectorOf().length, placedMax);
      while (graph.size < 600) graph.add(Float32Array.from(vectorOf()));
      const nodes = Array.from({ length: graph.size }, (_, node) => graph.layersOf(node));
      for (const [node, layers] of nodes.entries())
        for (const [layer, links] of layers.entries()) {
          expect(new Set([node, ...links]).size).to.equal(1 + links.length);
          expect(links.every((other) => nodes[other][layer].includes(node))).to.equal(true);
        }
      const reached = new Set([0]);
      for (const node of reached) for (const other of nodes[node][0]) reached.add(other);
      expect(reached.size).to.equal(graph.size);
    });
});
