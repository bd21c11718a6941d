import { expect } from 'chai';

import { ClientIds } from '../../../src/redis/mesh/client-ids.ts';
import { World } from './mesh-world.ts';

const NOON = Date.UTC(2030, 0, 1, 12);

const idsOf = (machine: number | undefined, wall: () => number): ClientIds =>
  new ClientIds({ name: 'a', machine, wall, share: () => undefined });

const some = (ids: ClientIds): readonly number[] => Array.from({ length: 200 }, () => ids.next());

describe('the ids of clients at several servers', () => {
  it('differ between machines that have not met, and between starts', () => {
    const starts = [0, 1, 15, undefined].flatMap((machine) =>
      [NOON, NOON + 50].map((ms) => idsOf(machine, () => ms)),
    );
    expect(new Set(starts.flatMap(some)).size).to.equal(8 * 200);
  });

  it('differ at the same instant once the servers have met, also if they began with the same tag', () => {
    const world = new World();
    const servers = Array.from({ length: 40 }, () => world.start());
    const distinct = (): number => new Set(servers.map(({ pubsub }) => pubsub.clientIds.next())).size;
    expect(distinct()).to.be.below(40);
    world.connect();
    expect(distinct()).to.equal(40);
  });

  it('are higher for a later client of another server', () => {
    expect(idsOf(0, () => NOON + 1).next()).to.be.above(idsOf(undefined, () => NOON).next());
  });

  it('rise while the clock is set back', () => {
    let ms = NOON;
    const ids = some(idsOf(2, () => (ms -= 1)));
    expect(ids).to.deep.equal([...new Set(ids)].sort((a, b) => a - b));
  });

  it('are exact as a double until 2094', () => {
    expect(Number.isSafeInteger(idsOf(undefined, () => Date.UTC(2094, 0)).next())).to.equal(true);
  });
});
