/** What the coordination server makes of slaves that are busy (B2), or hang in a command (B4). */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { cast, restarted } from '../../support/fakes/coordinator-scenes.ts';

describe('a slave that is busy', () => {
  it('is named to all slaves', () => {
    const { bench, owner, copy } = cast();
    bench.beat(owner, [], { isBusy: true });
    expect(bench.sent(copy, 'busy')).to.deep.equal([{ kind: 'busy', slaves: [slaveId(owner)] }]);
  });

  it('is not left out of a fence that it answers late', () => {
    const { bench, owner, copy } = restarted();
    bench.answers(owner);
    const { configurations } = bench.state.view;
    for (let passed = 0; passed < 10_000; passed += 100) {
      bench.beat(copy, [], { isBusy: true });
      bench.wait(100);
    }
    expect(bench.state.fences.size).to.equal(1);
    expect(bench.state.view.configurations).to.deep.equal(configurations);
  });
});

describe('a slave that dies', () => {
  it('of a command has it refused by the others', () => {
    const { bench, owner, copy } = cast();
    bench.beat(owner, [], { suspect: 77 });
    bench.kill(owner);
    expect(bench.sent(copy, 'quarantine')).to.deep.equal([
      { kind: 'quarantine', slave: slaveId(owner), command: 77 },
    ]);
  });

  it('with its leader has had the others warned, however lately they were told that it is busy', () => {
    const { bench, owner, copy } = cast();
    bench.beat(owner, [], { isBusy: true });
    bench.beat(owner, [], { isBusy: true, suspect: 77 });
    expect(bench.lastSent(copy, 'busy').suspects).to.deep.equal([{ slave: slaveId(owner), command: 77 }]);
    bench.beat(owner);
    expect(bench.lastSent(copy, 'busy').suspects).to.equal(undefined);
  });

  it('unannounced has the command refused when it is back', () => {
    const { bench, owner, copy } = cast();
    bench.says(owner, { kind: 'fatal-command', command: 77 });
    expect(bench.lastSent(copy, 'quarantine').command).to.equal(77);
  });

  it('after such a command has ended blames none', () => {
    const { bench, owner, copy } = cast();
    bench.beat(owner, [], { suspect: 77 });
    bench.beat(owner);
    bench.kill(owner);
    expect(bench.sent(copy, 'quarantine')).to.deep.equal([]);
  });
});
