/** The logs of several machines, over a mesh that the test moves by hand. */
import { expect } from 'chai';

import { NumberedLog } from '../../../../src/common/numbered-log.ts';
import { SharedLogs } from '../../../../src/redis/frontend/info/shared-logs.ts';
import { TICK_MS } from '../../../../src/redis/mesh/mesh.ts';
import { World } from '../../mesh/mesh-world.ts';

const ENTRIES_MAX = 150;

describe('a log of several machines', () => {
  let world: World;
  let logs: NumberedLog[];

  function start(): NumberedLog {
    const { name, pubsub } = world.start();
    const log = new NumberedLog();
    const shared = new SharedLogs({ slow: { log, entriesMax: () => ENTRIES_MAX } }, name, pubsub.machines);
    pubsub.machines.join({
      allShared: () => shared.items,
      heard: (item) => shared.heard(item),
      answer: () => 0,
      lost: () => undefined,
    });
    logs.push(log);
    return log;
  }

  /** What all have, once nothing moves any more. */
  function agreed(): readonly unknown[] {
    world.pass(2 * TICK_MS);
    const [first = [], ...others] = logs.map(({ entries }) => entries.map(({ fields }) => fields[0]));
    for (const other of others) expect(other).to.deep.equal(first);
    return first;
  }

  beforeEach(() => {
    world = new World();
    logs = [];
  });

  it('has the same latest entries everywhere after a flood at two, also at one that starts later', () => {
    const [a, b] = [start(), start()];
    world.connect();
    for (let count = 0; count < 1_000; count += 1) {
      a.add([count], ENTRIES_MAX);
      b.add([-count], ENTRIES_MAX);
    }
    const before = agreed();
    expect(before).to.have.length(ENTRIES_MAX).and.include.members([999, -999]);
    start();
    world.connect();
    expect(agreed()).to.deep.equal(before);
  });

  it('puts a new entry above those that its machine has seen of others', () => {
    const [a, b] = [start(), start()];
    world.connect();
    for (const value of [1, 2, 3]) a.add([value], ENTRIES_MAX);
    agreed();
    b.add([4], ENTRIES_MAX);
    expect(agreed()).to.deep.equal([1, 2, 3, 4]);
  });

  it('does not get back from a machine that was away what has been reset since', () => {
    const [a, b] = [start(), start()];
    world.connect();
    b.add([1], ENTRIES_MAX);
    expect(agreed()).to.deep.equal([1]);
    const old = [...b.entries];
    a.reset();
    a.add([2], ENTRIES_MAX);
    a.merge(old, ENTRIES_MAX);
    expect(agreed()).to.deep.equal([2]);
  });

  it('keeps only the last form of an entry', () => {
    const [a] = [start(), start()];
    world.connect();
    for (const [value, key] of [
      [1, 7],
      [2, 8],
      [3, 7],
    ] as const)
      a.add([value], ENTRIES_MAX, key);
    expect(agreed()).to.deep.equal([2, 3]);
  });
});
