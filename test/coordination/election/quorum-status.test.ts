import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import { quorumText } from '../../../src/status/text/quorum-text.ts';
import { quorumStatusOf } from '../../../src/coordination/election/quorum-status.ts';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (voter: StoreId): string => Buffer.from(voter, 'hex').toString().replaceAll('\0', '');

/** `votes`: 'PPab'. `machines`: what each of those that can be reached is on. */
const quorumStatus = (votes: string, machines: Readonly<Record<string, string>>) =>
  quorumStatusOf(
    [[...votes].map(store)],
    (voter) => {
      const [name, machine] = [nameOf(voter), machines[nameOf(voter)]];
      return machine === undefined ? undefined : { name, machine };
    },
    undefined,
  );

describe('what must not be lost now', () => {
  it('is no single machine, as long as a majority is left without it', () => {
    expect(quorumStatus('PQR', { P: '1', Q: '2', R: '3' }).critical).to.deep.equal([]);
    expect(quorumStatus('PQR', { P: '1', Q: '2' })).to.deep.include({ critical: ['P', 'Q'], away: 1 });
  });

  it('is a machine whose directories are a majority only together', () => {
    const status = quorumStatus('PPQab', { P: '1', a: '1', Q: '2', b: '2' });
    expect(status.critical).to.deep.equal(['P']);
    expect(quorumText(status)).to.equal(
      'the metadata log is kept by P, Q, a and b; do not lose the machine of P now',
    );
  });

  it('is a directory, if there is only one machine', () => {
    const status = quorumStatus('PPa', { P: '', a: '' });
    expect(quorumText(status)).to.equal(
      'the metadata log is kept by P and a; do not lose the directory of P now',
    );
  });
});
