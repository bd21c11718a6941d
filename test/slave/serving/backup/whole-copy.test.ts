/** Which slaves' stores can stand for the cluster in a last dump, and how changes are counted. */
import { expect } from 'chai';

import { instant } from '../../../../src/common/time.ts';
import { viewOf } from '../../../../src/common/view.ts';
import { ChangeCount } from '../../../../src/redis/frontend/saving/change-count.ts';
import { knownDataOf, wasCurrent, wholeCopyOf } from '../../../../src/slave/serving/backup/whole-copy.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import {
  cluster,
  configuration,
  exchange,
  SETTINGS,
  SlaveBench,
  wireView,
} from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

function holdersWith(settings: Partial<typeof SETTINGS>): readonly string[] {
  const view = viewOf('cluster', wireView(configuration(1, 'ab'), { ...SETTINGS, ...settings }));
  return ['a', 'b', 'c'].filter((name) => wholeCopyOf({ view, config: new SlaveBench(name).state.config }));
}

describe('a whole copy', () => {
  it('is at every member, and not at a slave that was left out and may be behind', () => {
    expect(holdersWith({ partitions: 1 })).to.deep.equal(['a', 'b']);
  });

  it('is only at the owner where a majority acknowledges a write', () => {
    expect(holdersWith({ partitions: 1, replication: 'raft' })).to.deep.equal(['a']);
  });

  it('is at no slave that lacks a partition', () => {
    expect(holdersWith({ partitions: 2 })).to.deep.equal([]);
  });
});

describe('a store that is sure to be current', () => {
  it('is that of a member whom all others have answered, and not of one that is cut off', () => {
    const benches = cluster(configuration(1, 'abc'), { settings: { ...SETTINGS, partitions: 1 } });
    const currentAfterSilenceOf = (silent: string): string => {
      for (const bench of benches) bench.wait(2_000);
      const at = instant(benches[0]?.now ?? 0);
      for (const bench of benches) bench.tick();
      exchange(benches, (from) => from === silent);
      return benches.flatMap(({ name, state }) => (wasCurrent(state, at) ? name : [])).join('');
    };
    expect(currentAfterSilenceOf('nobody')).to.equal('abc');
    expect(currentAfterSilenceOf('c')).to.equal('');
  });
});

// What writes add to `rdb_changes_since_last_save`. The figures are those of Valkey 9.1.
describe('the count of changes', () => {
  function changesBy(blocking: string | undefined, ...lines: readonly string[]): number {
    const dispatcher = new SlaveDispatcher();
    const count = new ChangeCount();
    if (blocking !== undefined)
      new DispatcherClient(dispatcher.commands.dispatcher, { id: 99 }).say(blocking);
    dispatcher.say('PING');
    const before = count.of(knownDataOf(dispatcher.bench.state));
    dispatcher.say(...lines);
    return count.of(knownDataOf(dispatcher.bench.state)) - before;
  }

  it('has each write of a pipeline to one key', () => {
    expect(changesBy(undefined, 'INCR a', 'INCR a', 'INCR a', 'DEL none')).to.equal(3);
  });

  for (const blocking of ['BLPOP a 0', 'BLMOVE a b LEFT LEFT 0'])
    it(`has a push, and the ${blocking} that it serves`, () => {
      expect(changesBy(blocking, 'LPUSH a x')).to.equal(2);
    });
});
