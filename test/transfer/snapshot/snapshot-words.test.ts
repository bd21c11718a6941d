import { expect } from 'chai';

import { reportDone } from '../../../src/transfer/snapshot/snapshot-words.ts';
import { RefusedError } from '../../../src/client/errors.ts';

async function complaintsAfter(refusal: string): Promise<readonly string[]> {
  const complaints: string[] = [];
  const cluster = { command: () => Promise.reject(new RefusedError('ERR', refusal)) };
  await reportDone({ cluster, call: {}, world: { complain: (line) => complaints.push(line) } });
  return complaints;
}

describe('a backup that is complete', () => {
  it('only warns if the cluster does not record it', async () => {
    expect(await complaintsAfter('try again soon')).to.deep.equal([
      'the backup is complete, but the cluster may not have recorded that: try again soon',
    ]);
  });

  it('says nothing if the leader or the gateway is of an earlier version', async () => {
    expect(await complaintsAfter("unknown subcommand 'SNAPSHOT'")).to.deep.equal([]);
    expect(await complaintsAfter('no such partition')).to.deep.equal([]);
  });
});
