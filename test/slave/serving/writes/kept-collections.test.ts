/** An owner keeps large collections decoded between writes. */
import { expect } from 'chai';

import { runOn } from '../../../../src/redis/commands/run.ts';
import { type Write, WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { cutAfter } from '../../../../src/slave/replication/history.ts';
import { cluster, configuration, K1, type SlaveBench } from '../../../support/fakes/slave-bench.ts';

const FILLER = 'x'.repeat(500);

/** An owner whose list `K1` is on pages, and begins with `a` and `b`. */
function ownerOfList(): SlaveBench {
  const [owner] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
  owner.run(`RPUSH ${K1} a b ${Array.from({ length: 20 }, () => FILLER).join(' ')}`);
  expect(owner.state.keptCollections.bytes).to.be.above(0);
  return owner;
}

/** Writes as the end of a cross-partition transaction does: with effects that were computed elsewhere. */
function writeElsewhere(owner: SlaveBench, line: string): void {
  const { run, args } = owner.request(line);
  const write: Write = (_, writeSet) => {
    const trial = new WriteSet(writeSet);
    const reply = runOn(trial, run, args);
    writeSet.replay({ effects: trial.effects });
    return reply;
  };
  owner.feed({ kind: 'requests', requests: [owner.request(line, { run: { kind: 'write', write } })] });
}

describe("an owner's kept collections", () => {
  it('do not change the reply to a read that waits behind a write (D6)', () => {
    const owner = ownerOfList();
    const [, read = 0] = owner.ask(`LSET ${K1} 0 c`, `LRANGE ${K1} 0 1`, `LSET ${K1} 1 later`);
    owner.persist();
    expect(owner.replies.get(read)).to.equal('c b');
  });

  it('are not used after the log was cut, though the key has the same record again (D8)', () => {
    const owner = ownerOfList();
    const { seq } = owner.replica.log.end;
    owner.ask(`LSET ${K1} 0 cut`);
    cutAfter(owner.replica, seq, owner.state.host);
    writeElsewhere(owner, `LSET ${K1} 0 new`);
    expect(owner.run(`LPOP ${K1}`)).to.equal('new');
  });
});
