import { expect } from 'chai';

import type { SlaveState, Status } from '../../../src/common/message/admin.ts';
import { diagnose } from '../../../src/status/diagnosis/diagnosis.ts';
import type { Finding } from '../../../src/status/diagnosis/finding.ts';
import { partitionFindings } from '../../../src/status/diagnosis/partitions.ts';
import { observationsOf, statusOf } from './scenes.ts';

const alive = (count: number): readonly SlaveState[] => Array.from({ length: count }, () => 'alive');

function findingsOf(
  partitions: number,
  states: readonly SlaveState[],
  replicas: Status['replicas'] = 3,
): readonly Finding[] {
  const [slave] = statusOf().slaves;
  const slaves = states.map((state, index) => ({ ...slave, state, id: `s${index}` }));
  return partitionFindings(observationsOf({ status: { partitions, replicas, slaves } }));
}

describe('the diagnosis of the number of partitions', () => {
  it('finds 16 too few for 12 to 15 slaves, and for more than 16', () => {
    const counts = Array.from({ length: 18 }, (_, index) => index + 1);
    const outgrown = counts.filter((count) => findingsOf(16, alive(count)).length > 0);
    expect(outgrown).to.deep.equal([12, 13, 14, 15, 17, 18]);
  });

  it('says how uneven the load is, and how to grow', () => {
    const [{ text, advice }] = findingsOf(16, alive(12));
    expect(text).to.equal(
      '16 partitions are too few for 12 slaves: the fullest slave owns 1.5 times the mean',
    );
    expect(advice).to.match(/new ring with --partitions 64 or more, .*move-out/);
  });

  it('counts the slaves that own nothing', () => {
    expect(findingsOf(16, alive(17))[0]?.text).to.match(/: 1 slave owns nothing$/);
    expect(findingsOf(4, alive(6))[0]?.text).to.match(/: 2 slaves own nothing$/);
  });

  it('leaves out dead and draining slaves', () => {
    expect(findingsOf(16, [...alive(11), 'dead', 'draining'])).to.deep.equal([]);
  });

  it('says nothing of one Redis', () => {
    expect(findingsOf(1, alive(5))).to.deep.equal([]);
  });

  it('says nothing if all slaves hold all keys', () => {
    const findings = [findingsOf(2, alive(3)), findingsOf(4, alive(3)), findingsOf(2, alive(5), 'all')];
    expect(findings.flat()).to.deep.equal([]);
  });

  it('is a note, which leaves the cluster healthy', () => {
    const { headline, findings } = diagnose(observationsOf({ status: { partitions: 2, replicas: 2 } }));
    expect(findings.map(({ level, check }) => `${level} ${check}`)).to.deep.equal(['note partitions']);
    expect(headline.condition).to.equal('healthy');
  });
});
