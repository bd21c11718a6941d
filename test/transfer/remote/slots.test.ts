import { expect } from 'chai';

import { shardsIn, slotsText } from '../../../src/transfer/remote/slots.ts';

const node = (host: string, port: number) => [Buffer.from(host), port, Buffer.from('id')];

describe('the shards of a Redis Cluster', () => {
  it('are in the order of their slots, with ranges that touch joined', () => {
    const reply = [
      [200, 200, node('b', 2)],
      [100, 199, node('', 1), node('c', 3)],
      [300, 400, node('b', 2)],
      [0, 99, node('?', 1), node('c', 3)],
    ];
    const shards = shardsIn(reply, 'a')?.map(({ master, replicas, slots }) => [
      master,
      replicas,
      slotsText(slots),
    ]);
    expect(shards).to.deep.equal([
      [{ host: 'a', port: 1 }, [{ host: 'c', port: 3 }], '0-199'],
      [{ host: 'b', port: 2 }, [], '200 300-400'],
    ]);
  });

  it('are not found in another reply', () => {
    expect([shardsIn(7, 'a'), shardsIn([[0, 1]], 'a')]).to.deep.equal([undefined, undefined]);
  });
});
