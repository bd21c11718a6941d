import { expect } from 'chai';

import { itemsIn } from '../../../src/redis/dumps/indexes/catalog-item.ts';
import { StoreDestination } from '../../../src/transfer/scan/store-destination.ts';

const definitionOf = (name: string): Buffer[] =>
  `FT.CREATE ${name} SCHEMA n NUMERIC`.split(' ').map((arg) => Buffer.from(arg));

describe('the target of a move by scan', () => {
  it('drops the indexes that the source lacks, except those that the move skips', async () => {
    const changed: string[] = [];
    const store = { catalog: () => Promise.resolve(itemsIn(['gone', 'skipped'].map(definitionOf))) };
    const writer = { changeIndex: ([, name]) => Promise.resolve(void changed.push(String(name))) };
    await new StoreDestination(store, writer, (name) => name === 'skipped').setCatalog([]);
    expect(changed).to.deep.equal(['gone']);
  });
});
