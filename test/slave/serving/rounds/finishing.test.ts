import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { typeOfRecord } from '../../../../src/redis/datatypes/table.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { SEAL_KEY } from '../../../../src/redis/rounds/records.ts';
import { PreparedEffects } from '../../../../src/slave/replication/prepared.ts';
import { finishSeal } from '../../../../src/slave/serving/rounds/finishing.ts';

const SEALED = { round: '1', hasAllKeys: false, keys: [], effects: [], planted: [], staged: [] };

describe('the end of a seal', () => {
  it('stays visible among many uncommitted entries when an earlier one is committed', () => {
    const prepared = new PreparedEffects();
    for (let seq = 1; seq <= 100; seq += 1) {
      const base = new WriteSet({ find: () => undefined, now: 1, aheadMs: 0, random: prng(1), typeOfRecord });
      prepared.hold = { seal: SEALED };
      if (seq <= 2) finishSeal({ prepared }, base, false);
      const effects = prepared.effectsAt(seq);
      for (const effect of base.effects) effects.set(effect.key, effect);
    }
    prepared.dropUpTo(1);
    expect(prepared.get(SEAL_KEY)).to.deep.equal({ stored: undefined });
  });
});
