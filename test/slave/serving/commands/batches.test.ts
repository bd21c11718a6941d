/** Writes that gather while an entry is open. */
import { expect } from 'chai';

import { CommandBatches } from '../../../../src/slave/serving/commands/batches.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { cluster, configuration, SETTINGS } from '../../../support/fakes/slave-bench.ts';

/** An owner whose follower has not acknowledged a write, and two more writes. */
function scene(partitions = 1) {
  const [owner] = cluster(configuration(3, 'ab'), { settings: { ...SETTINGS, partitions } });
  owner.run('SET f 0');
  const [clock, turns] = [new HandClock(), []];
  const batches = new CommandBatches({ state: owner.state, feedSoon: (take) => turns.push(take) }, { clock });
  const add = (line: string): void => batches.add(owner.request(line));
  add('SET f 1');
  add('SET f 2');
  const fed = (): readonly string[] =>
    turns.splice(0).flatMap((take) => take()?.requests.map(({ args }) => args.join(' ')) ?? []);
  return { batches, clock, add, fed };
}

describe('writes behind an open entry', () => {
  const both = ['SET f 1', 'SET f 2'];

  it('are fed together when it is answered', () => {
    const { batches, clock, fed } = scene();
    expect(fed()).to.deep.equal([]);
    batches.goOn(clock.now());
    expect(fed()).to.deep.equal(both);
  });

  it('go on soon if it is not, as behind a fence or a silent follower', () => {
    const { clock, fed } = scene();
    clock.ring();
    expect(fed()).to.deep.equal(both);
  });

  it('keep no read waiting, and stay before it', () => {
    const { add, fed } = scene();
    add('GET g');
    expect(fed()).to.deep.equal([...both, 'GET g']);
  });

  it('can be refused at a stop, and are then never fed', () => {
    const { batches, clock, fed } = scene();
    expect(batches.take()).to.have.length(2);
    clock.ring();
    expect(fed()).to.deep.equal([]);
  });

  it('do not wait in a ring, where most are for other partitions', () => {
    expect(scene(2).fed()).to.deep.equal(both);
  });
});
