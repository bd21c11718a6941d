import { expect } from 'chai';

import { keyBytes } from '../../../src/common/ids.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { copiedValuesOf, valuesForRedisOf } from '../../../src/transfer/remote/copied-values.ts';
import { ModuleModel } from '../../redis/datatypes/module-model.ts';

describe('a move that copies keys one by one', () => {
  async function outcomeOf(name: string, valuesOf = copiedValuesOf, members = 1): Promise<string> {
    const model = new ModuleModel().expect(`
      TS.CREATE plain LABELS rules sourceKey → OK
      TS.CREATE from → OK
      TS.CREATE to → OK
      TS.CREATERULE from to AGGREGATION sum 10 → OK
      BF.ADD filter a → 1
      VADD vectors VALUES 2 1 2 a → 1
    `);
    const database = {
      abilities: {},
      demand: (command, key) =>
        Promise.resolve(
          command === 'VCARD' ? members : decodeReply(encodeReply(model.ask(command, keyBytes(key)), 2)),
        ),
    };
    return valuesOf(database, [name], () => 0)
      .next()
      .then(
        ({ value }) => value[0].key,
        ({ message }) => message,
      );
  }

  it('takes filters, and time series without rules', async () => {
    for (const name of ['plain', 'filter']) expect(await outcomeOf(name)).to.equal(name);
  });

  it('stops at a vector set that only Piazza would search whole', async () => {
    expect(await outcomeOf('vectors', valuesForRedisOf, 8_193)).to.include('"vectors" has more than 8192');
    expect(await outcomeOf('vectors', valuesForRedisOf, 8_192)).to.equal('vectors');
    expect(await outcomeOf('vectors', copiedValuesOf, 8_193)).to.equal('vectors');
  });

  it('stops at both series of a compaction rule', async () => {
    for (const name of ['from', 'to'])
      expect(await outcomeOf(name)).to.include(`"${name}" has a compaction rule`);
  });
});
