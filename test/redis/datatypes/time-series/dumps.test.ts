/** Time series in dumps and exports. */
import { expect } from 'chai';
import fc from 'fast-check';

import { compressed, decompress } from '../../../../src/redis/datatypes/time-series/dumps/gorilla.ts';
import type { Sample } from '../../../../src/redis/datatypes/time-series/layout.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { expectSafeRestores, expectToTravel, ModuleModel } from '../module-model.ts';

function filled(options: string, count: number): ModuleModel {
  const model = new ModuleModel().expect(`
    TS.CREATE k ${options} → OK
    TS.CREATE to → OK
    TS.CREATERULE k to AGGREGATION twa 100 → OK
  `);
  if (count > 0)
    model.ask('TS.MADD', ...Array.from({ length: count }, (_, at) => ['k', at * at, at / 7]).flat());
  return model;
}

describe('a time series in a dump', () => {
  it('has compressed chunks that give the same samples again', () => {
    const distance = fc.oneof(fc.bigInt(1n, 300n), fc.bigInt(1n, 2n ** 58n));
    const value = fc.oneof(fc.double(), fc.nat(3));
    const property = fc.property(fc.array(fc.tuple(distance, value), { maxLength: 20 }), (steps) => {
      let timestamp = 0n;
      const first = { timestamp, value: 1 };
      const others = steps.map(([step, value]) => ({ timestamp: (timestamp += step), value }));
      const found: Sample[] = [];
      decompress(compressed(first, others).bytes, first, 1 + others.length, (one) => found.push(one) > 0);
      expect(found).to.deep.equal([first, ...others]);
    });
    fc.assert(property);
  });

  for (const encoding of ['compressed', 'uncompressed'])
    it(`travels ${encoding}, with its settings, labels and links`, () => {
      for (const count of [0, 1, 4_200]) {
        const model = filled(`ENCODING ${encoding} DUPLICATE_POLICY last IGNORE 0 0.5 LABELS a b`, count);
        expectToTravel(model, 'k');
        if (count < 2) expectToTravel(model, 'to');
      }
    });

  it('repeats its key, by which Redis finds its rules', () => {
    const record = { key: Buffer.from('its key'), value: filled('', 1).recordOf('k'), isCollection: true };
    expect(
      new DumpWriter()
        .records([record])
        .toString('latin1')
        .match(/its key/g),
    ).to.have.length(2);
  });

  it('is refused or usable if the dump is damaged', () => {
    const lines = [
      'TS.ADD k 999 1',
      'TS.DEL k 5 9',
      'TS.INFO k',
      'TS.RANGE k - + AGGREGATION twa 9',
      'DUMP k',
    ];
    for (const encoding of ['compressed', 'uncompressed'])
      expectSafeRestores(filled(`ENCODING ${encoding} LABELS a b`, 6).dump('k'), lines);
  });
});
