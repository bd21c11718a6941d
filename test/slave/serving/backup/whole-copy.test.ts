/** Which slaves' stores can stand for the cluster in a last dump. */
import { expect } from 'chai';

import { viewOf } from '../../../../src/common/view.ts';
import { wholeCopyOf } from '../../../../src/slave/serving/backup/whole-copy.ts';
import { configuration, SETTINGS, SlaveBench, wireView } from '../../../support/fakes/slave-bench.ts';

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
